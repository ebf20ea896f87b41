"""The types that a table's column can have besides those of a survey's question."""

MONEY = "money"
DATE = "date"
YES_NO = "yesno"
PERSON = "person"
PHOTO = "photo"

# `Answer.number` holds numbers and amounts in ten-thousandths, and a date as its ordinal.
NUMBER_SCALE = 10_000
