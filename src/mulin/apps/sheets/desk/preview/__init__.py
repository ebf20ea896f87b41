"""The preview of a filled form: its first rows, missing values, warnings and the source of each column."""
