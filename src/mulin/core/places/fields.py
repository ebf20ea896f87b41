"""The form field for a door."""

from __future__ import annotations

from typing import Any

from mulin.core.fields import ReadField
from mulin.core.places import address


class DoorField(ReadField):
    """A door that will be registered. It gives the text, which only the places of a community can resolve.

    With `dictated`, less is read back: at a counter, slips are typed or dictated by the dozen.
    """

    def __init__(self, *, dictated: bool = False, **kwargs: Any) -> None:
        super().__init__(max_length=40, empty="", **kwargs)
        self.dictated = dictated

    def read(self, text: str) -> str:
        """As it was typed."""
        return text

    def describe(self, text: str, value: str) -> str:
        """Building, entrance and door, unless they were typed as figures."""
        written = address.parse(value)
        return "" if written is None or address.is_plain(text, dictated=self.dictated) else address.said(written)
