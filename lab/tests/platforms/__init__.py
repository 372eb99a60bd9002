"""Forewarn under Kubernetes and Slurm."""
