"""Tables (登记表): a community's own tables, which follow the roll and can be walked from door to door."""
