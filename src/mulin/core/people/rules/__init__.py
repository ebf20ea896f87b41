"""Pure rules and choices about people; none reads the database."""
