"""Drills on cluster nodes in namespaces."""
