"""The import of residents, and the columns that other lists of people share with it."""
