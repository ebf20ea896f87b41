"""The import of a reading room's books."""
