"""The actions of tables. They write no register entry, because their data must be erasable."""
