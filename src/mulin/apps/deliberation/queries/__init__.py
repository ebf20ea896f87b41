"""Queries about deliberation. Reads never open a transaction."""
