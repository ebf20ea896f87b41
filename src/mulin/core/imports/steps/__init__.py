"""The steps that ask about a whole list before its rows are validated, for every type of import."""
