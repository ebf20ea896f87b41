"""The rules of tables, as pure functions."""
