"""The drills, run by pytest."""
