"""Spreadsheet imports: read, map columns, validate, then write; repeating one creates no duplicates."""
