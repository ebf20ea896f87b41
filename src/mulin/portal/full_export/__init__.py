"""The export of all of one community's data: a ZIP of spreadsheets and attachments, with a description."""
