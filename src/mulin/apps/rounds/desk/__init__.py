"""The staff pages of tables."""
