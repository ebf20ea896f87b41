"""The wiring: settings, the URL map and the entry of the `mulin` command."""
