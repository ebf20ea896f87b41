"""Downloads: spreadsheets, PDFs and calendar feeds, and the declaration of whose data they disclose."""
