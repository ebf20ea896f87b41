"""What one typed line or imported row says about one person."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import date


@dataclass(frozen=True, slots=True)
class Mention:
    """The details by which somebody is named; whatever was not given is empty.

    `name` is as written, without the rest of the line. It may be a form of address (王阿姨), pinyin initials (wgf),
    part of a name, or masked (王*芳).

    `address` is as written, and `place_paths` are the places that it may mean: doors, buildings, estates or
    communities. An address without any such place fits nobody's door.

    `card` is the number of a card. `remark` holds the line's other words. `doubt` is a sentence
    that says why the line needs a question whomever it fits, as when it was written for somebody else.
    `is_unregistered` is the mark 不在册: no resident is meant, but a guest may be.
    """

    name: str = ""
    address: str = ""
    place_paths: tuple[str, ...] = ()
    phone: str = ""
    identity_number: str = ""
    birth_year: int | None = None
    birth_date: date | None = None
    sex: str = ""
    card: str = ""
    remark: str = ""
    doubt: str = ""
    is_unregistered: bool = False

    @property
    def label(self) -> str:
        """The name with the address that was written beside it, or else the telephone."""
        return f"{self.name} {self.address}".strip() or self.phone
