"""What `core.people` declares about its own models, through the points that it offers to every app."""
