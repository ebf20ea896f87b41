"""Staff pages of `nearby`."""
