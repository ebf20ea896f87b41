"""The `mulin import` commands."""
