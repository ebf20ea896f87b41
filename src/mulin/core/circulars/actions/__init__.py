"""Actions on circulars, their answers and their files."""
