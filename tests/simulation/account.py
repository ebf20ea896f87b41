"""What the walker knows to be true because it did it. The promises are checked against this, not against Mulin."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, field
from datetime import date


@dataclass
class Secret:
    """A text that only some users may read, on some pages."""

    kind: str
    text: str
    may_read: Callable[[str, str], bool]  # takes the user and the name of the page


@dataclass
class Death:
    name: str
    person_id: int
    day: date


@dataclass
class Account:
    residents: list[str]  # whom forms may name
    spare_residents: list[str]  # to whom a life event can still happen; only such events change their records
    record_urls: dict[str, str] = field(default_factory=dict)  # of the residents who began as spare
    deaths: list[Death] = field(default_factory=list)
    secrets: list[Secret] = field(default_factory=list)
    numbers: list[str] = field(default_factory=list)  # reference numbers that staff have read
    codes: list[str] = field(default_factory=list)  # barcodes that were typed, and codes that pages gave out
    sought_fields: set[str] = field(default_factory=set)  # whose stored text has been looked for on other pages

    def release_secrets(self, sent_text: str) -> None:
        """Forget the secrets that a user has just sent on in a form, such as a public title made of private words."""
        self.secrets = [secret for secret in self.secrets if secret.text not in sent_text]
