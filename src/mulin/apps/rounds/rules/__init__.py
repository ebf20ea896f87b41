"""The rules of rounds, as pure functions."""
