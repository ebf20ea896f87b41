"""Queries of the time bank."""
