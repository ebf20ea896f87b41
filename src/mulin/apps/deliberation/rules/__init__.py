"""Rules of the meeting room and of resolutions, as pure functions."""
