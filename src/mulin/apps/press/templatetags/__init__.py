"""The template tags of `press`."""
