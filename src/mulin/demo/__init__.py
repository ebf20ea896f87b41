"""The demo: an invented sub-district with a year of history, seeded by calling the real actions."""
