"""The roll as it was on an earlier day, and its changes over a period, read from the journal."""
