"""The queries of rounds."""
