"""Rules of care, as pure functions."""
