"""Forms for residents' records, and the questions that any form asks about a person."""
