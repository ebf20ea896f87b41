"""The steps that actions share when they change the roll or write about a resident."""
