"""The residents' pages of collective assets."""
