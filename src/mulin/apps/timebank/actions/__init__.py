"""Actions of the time bank."""
