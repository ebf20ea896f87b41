"""Actions on the books of a collective."""
