"""The two ways in which parsing opening hours fails. `parse_opening_hours` has a message to the user for each."""


class UnparsableHoursError(Exception):
    """Raised when a word of the opening hours, or its position, cannot be understood."""


class AmbiguousTimeError(UnparsableHoursError):
    """Raised when a time may be in the morning or in the afternoon."""
