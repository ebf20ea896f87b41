"""Forms of the press."""
