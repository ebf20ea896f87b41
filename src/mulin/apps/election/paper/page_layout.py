"""The header and footer shared by an election's printouts."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date
from functools import cached_property
from typing import Any

from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.election.queries.election_file import ElectionFile
from mulin.core.i18n.date_formats import format_full_date
from mulin.core.i18n.language import is_english_active
from mulin.core.places.queries import choose_duty_phone, find_subdistrict
from mulin.engines.typeset import Block, Column, ListSheet, Poster, Record


@dataclass
class ElectionLetterhead:
    """The shared data of an election's printouts."""

    file: ElectionFile  # the `Election` (`file.row`) with its current state and rules (`file.state`)
    link: str  # the URL of the election's public page
    counting_url: str  # the URL at which the counting staff enter their codes
    day: date
    day_code: str  # the register's latest daily checksum

    @cached_property
    def head(self) -> dict[str, Any]:
        """Return the keyword arguments that every election printout takes: community, phone, date and language."""
        place = self.file.row.place
        return {
            "community": place.title,
            "phone": choose_duty_phone(place, find_subdistrict()),
            "day": self.day,
            "english": is_english_active(),
        }

    @property
    def when(self) -> str:
        """Return the date and time of the vote as text."""
        state = self.file.state
        return f"{format_full_date(state.day)} {timezone.localtime(state.starts_at):%H:%M}"

    def build_poster(self, kind: object, blocks: Sequence[Block], **options: Any) -> Poster:
        """Build a wall notice, set on one page if it stays legible."""
        election = self.file.row
        # A Party branch (the election's `group`) signs for its own election. Any other has an election committee.
        is_party_branch_election = self.file.state.rules.party
        if is_party_branch_election:
            signer = election.group.title
        else:
            signer = _("%(place)s选举委员会") % {"place": election.place.title}

        options |= {"link": self.link, "day_code": self.day_code, "number": self.file.number, "signed": signer}
        return Poster(kind=str(kind), title=str(election), blocks=blocks, dense=True, **self.head, **options)

    def build_record_sheet(self, title: object, blocks: Sequence[Block], **options: Any) -> Record:
        """Build an election printout that is to be filled in by hand or filed."""
        options.setdefault("standing", str(self.file.row))  # the line below the title; by default the election's name
        return Record(title=str(title), number=self.file.number, blocks=blocks, **self.head, **options)

    def build_list_sheet(
        self, title: object, columns: Sequence[Column], rows: list[list[str]], intro: list[str], **options: Any
    ) -> ListSheet:
        """Build an election printout that holds a numbered list."""
        intro = [f"{self.file.row} {self.file.number}", *intro]
        return ListSheet(title=str(title), columns=columns, rows=rows, intro=intro, **self.head, **options)
