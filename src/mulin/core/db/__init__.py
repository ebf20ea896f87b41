"""Database helpers: a lookup, stable model labels, and coordination between servers."""
