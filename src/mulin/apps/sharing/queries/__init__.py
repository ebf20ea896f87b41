"""Queries about things and loans. Reads never open a transaction."""
