"""The template tags of `election`."""
