"""Proposing what fills each slot of a form from its headings."""
