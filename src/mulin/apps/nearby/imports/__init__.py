"""The import of facilities, from a list or from the map."""
