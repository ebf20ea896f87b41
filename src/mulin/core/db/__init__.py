"""Database helpers: a lookup, the choices of fields, stable model labels, and coordination between servers."""
