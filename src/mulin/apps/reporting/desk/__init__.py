"""The staff pages of mandatory reports."""
