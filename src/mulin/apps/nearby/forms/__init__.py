"""Forms of `nearby`."""
