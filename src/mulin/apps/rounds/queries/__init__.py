"""The queries of tables."""
