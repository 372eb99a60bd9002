"""Seeded histories of faults on real workloads, followed until the cluster is protected again."""
