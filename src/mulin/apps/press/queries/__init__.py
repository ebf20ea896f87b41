"""Queries of the press."""
