"""Actions on articles, issues, methods, logos and signs."""
