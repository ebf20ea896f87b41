"""The checklist that takes the first administrator from an empty installation to the first report."""
