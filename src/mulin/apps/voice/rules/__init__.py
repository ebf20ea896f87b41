"""Rules of `voice`: pure functions without database or clock."""
