"""Finding out whom a typed line or an imported row means."""
