"""Proposing what fills each slot of a form from its headings, never filling a third party's column."""
