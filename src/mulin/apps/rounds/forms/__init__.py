"""The forms of tables."""
