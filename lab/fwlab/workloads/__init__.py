"""Real workloads that a drill adds to the running cluster and removes again, and their clients."""
