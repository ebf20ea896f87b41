"""The template tags of `deliberation`."""
