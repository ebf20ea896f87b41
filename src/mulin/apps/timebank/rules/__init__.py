"""Rules and wording of the time bank, as pure functions."""
