"""The template tags of `nearby`."""
