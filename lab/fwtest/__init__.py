"""The pytest plugins that run the drills."""
