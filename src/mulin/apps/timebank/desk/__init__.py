"""Staff pages of the time bank."""
