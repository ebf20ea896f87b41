"""Queries of care, limited to what the viewer may see."""
