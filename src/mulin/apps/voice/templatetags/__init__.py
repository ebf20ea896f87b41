"""Template tags of `voice`."""
