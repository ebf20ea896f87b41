"""The staff pages of rounds."""
