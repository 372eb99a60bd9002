"""Drills on emulated servers."""
