"""The form field for a home address."""

from __future__ import annotations

from typing import Any

from mulin.core.forms.fields import ParsedTextField
from mulin.core.places import address


class DoorField(ParsedTextField):
    """An address field that returns the typed text, since only a community's places can resolve it.

    With `dictated`, fewer inputs need confirming: at a counter, reports are typed or dictated by the dozen.
    """

    def __init__(self, *, dictated: bool = False, **kwargs: Any) -> None:
        super().__init__(max_length=address.LONGEST, empty="", **kwargs)
        self.dictated = dictated

    def read(self, text: str) -> str:
        """Return the address as it was typed."""
        return text

    def describe(self, text: str, value: str) -> str:
        """Return building, entrance and door for confirmation, or "" if they were typed as plain numbers."""
        parsed_address = address.parse_address(value)
        if parsed_address is None or address.is_address_parsed_literally(text, dictated=self.dictated):
            return ""
        return address.describe_address(parsed_address)
