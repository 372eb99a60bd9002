"""Real Kubernetes and Slurm clusters around standalone servers. lab/platform gives them their own namespaces."""
