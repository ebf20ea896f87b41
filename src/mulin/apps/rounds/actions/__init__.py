"""The actions of rounds. They write no register entry, because their data must be erasable."""
