"""Pages for signing in, cards and links, one's own data, and the administrator."""
