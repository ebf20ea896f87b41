"""Running an installation: installing, serving, checking, backing up and moving it, and its timed work."""
