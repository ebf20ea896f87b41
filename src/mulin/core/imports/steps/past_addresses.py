"""The step that reads the addresses of dated rows by the places and numbers of their day."""

from __future__ import annotations

import json
from collections.abc import Callable, Sequence
from contextlib import suppress
from datetime import date
from functools import cache
from typing import NamedTuple

from django.utils.translation import gettext as _

from mulin.core.imports.place_index import ResolvedHome
from mulin.core.imports.plan import ImportRow, Wrong
from mulin.core.imports.questions import ImportDraft, ImportQuestion, format_line_numbers
from mulin.core.places.address import Address
from mulin.core.places.gazetteer import AddressMatch, load_gazetteer
from mulin.core.places.models import Place
from mulin.core.places.past_addresses import PastAddresses, describe_match, match_first_spelling, means_another_home
from mulin.core.refusals import Refusal
from mulin.core.spreadsheet import SheetRow

PAST_HOME = "past_home"  # a row's text, as JSON: the path of a place, and the entrance and number of a new door in it
_THEN = "then"
_TODAY = "today"


class DatedAddress(NamedTuple):
    """A row's address in the ways that it may be read, the likeliest first, and the row's day."""

    community: Place
    spellings: Sequence[str]
    day: date


def read_addresses_of_their_day(draft: ImportDraft, read_row: Callable[[SheetRow], DatedAddress | None]) -> None:
    """Give each row the home that its address meant on its day; ask first where it means another one today."""
    past_addresses = PastAddresses()
    get_gazetteer = cache(load_gazetteer)
    doubtful_matches: dict[int, AddressMatch] = {}
    example = ""
    for line in draft.sheet.lines:
        row = None
        with suppress(Refusal, Wrong, OverflowError):  # reported when the row is checked
            row = read_row(line)
        if row is None:
            continue
        if not past_addresses.changes:  # asked only now, so that a list without days sends no query
            return

        past = past_addresses.match_address(row.community.path, row.spellings, row.day)
        if past is None or len(past.doors) > 1:
            continue

        present = match_first_spelling(get_gazetteer(row.community.path), row.spellings)
        if len(present) != 1 or _has_only_door_gone(past, present[0]):
            _set_past_home(draft, line.number, past)
        elif means_another_home(past, present[0]):
            doubtful_matches[line.number] = past
            example = example or _describe_example(row, past, present[0])

    if doubtful_matches and _ask_for_numbering(draft, list(doubtful_matches), example) == _THEN:
        for line_number, past in doubtful_matches.items():
            _set_past_home(draft, line_number, past)


def _has_only_door_gone(past: AddressMatch, present: AddressMatch) -> bool:
    return past.building == present.building and bool(past.doors) and not present.doors


def _describe_example(row: DatedAddress, past: AddressMatch, present: AddressMatch) -> str:
    values = {"text": row.spellings[0], "past": describe_match(past), "present": describe_match(present)}
    return _("例如“%(text)s”：按当时的编号是现在的%(past)s，按现在的编号是%(present)s。") % values


def _ask_for_numbering(draft: ImportDraft, lines: Sequence[int], example: str) -> str:
    text = _("%(lines)s的日期在楼栋或门牌变更之前，其中的地址按哪种编号填写？") % {"lines": format_line_numbers(lines)}
    choices = ((_THEN, _("按当时的编号")), (_TODAY, _("按现在的编号")))
    question = ImportQuestion("numbering", text, choices, evidence=example, default=_TODAY, remember=False)
    return draft.ask_question(question)


def _set_past_home(draft: ImportDraft, line_number: int, match: AddressMatch) -> None:
    new_door = ["", ""] if match.places else [match.address.unit, match.address.door]
    place = match.places[0] if match.places else match.building
    draft.set_text(line_number, PAST_HOME, json.dumps([place.path, *new_door]))


def find_past_home(row: ImportRow) -> ResolvedHome | None:
    """Return the home that the step gave a row, or None if its address is read as of today."""
    if not row.text(PAST_HOME):
        return None

    path, unit, door = json.loads(row.text(PAST_HOME))
    place = Place.objects.get(path=path)
    return ResolvedHome(place, Address(place.number, door=door, unit=unit) if door else None)
