"""The template tags of `reports`."""
