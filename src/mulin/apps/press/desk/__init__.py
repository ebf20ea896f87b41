"""Staff pages of the press."""
