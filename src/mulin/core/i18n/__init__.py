"""Showing dates and stored Chinese text in the visitor's language."""
