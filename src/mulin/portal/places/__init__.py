"""Ending, moving and merging places, which touches the rows of every app."""
