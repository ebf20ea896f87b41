"""Rules and text formats of the press, as pure functions."""
