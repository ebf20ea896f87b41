"""The staff pages of collective assets."""
