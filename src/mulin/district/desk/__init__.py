"""The staff pages of a district installation."""
