"""The template tags of `care`."""
