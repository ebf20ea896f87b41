"""Which residents, households or places the lines of a pasted or uploaded list mean."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import date, datetime
from typing import NamedTuple

from django.utils.translation import gettext as _

from mulin.apps.rounds.models import Table
from mulin.apps.rounds.queries.targets import Target, TargetList
from mulin.apps.rounds.rules.imported_cells import clean_row_label, require_row_count
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.people.matching.cells import resolve_cells
from mulin.core.people.matching.lines import resolve_lines
from mulin.core.people.matching.mention import Mention
from mulin.core.people.matching.name_lists import build_candidate_choice
from mulin.core.people.matching.remarks import list_line_remarks, report_remarks
from mulin.core.people.matching.resolver import MatchDoubt, Resolution, Scope
from mulin.core.people.models import Person
from mulin.core.places.gazetteer import load_gazetteer
from mulin.core.places.models import Kind, Place

PLACE_TARGETS = (Table.Target.DOORS, Table.Target.SHOPS, Table.Target.BUILDINGS)
MOST_CANDIDATES = 8
_BETWEEN_ADDRESSES = re.compile("[、，,；;]")


class Candidate(NamedTuple):
    """A target that a line may mean, with the resident or place by which it is offered."""

    target: Target
    record: Person | Place

    @property
    def choice(self) -> tuple[str, str]:
        """The candidate's value and label in a form."""
        if isinstance(self.record, Person):
            return build_candidate_choice(self.record)
        return str(self.record.uuid), self.record.title


@dataclass(frozen=True)
class ListedRow:
    """A line's name and door as written, with its `match`, or else the `candidates` about which the user is asked."""

    name: str = ""
    door: str = ""
    match: Candidate | None = None
    candidates: tuple[Candidate, ...] = ()
    question: str = ""
    why: MatchDoubt | None = None
    is_repeated: bool = False  # an earlier line has taken its match

    @property
    def label(self) -> str:
        """The name with the door."""
        return f"{self.name} {self.door}".strip()

    @property
    def is_number_unchecked(self) -> bool:
        """Whether one resident has the name, but no identity number to compare."""
        return self.why is MatchDoubt.UNCHECKED and len(self.candidates) == 1

    @property
    def has_other_number(self) -> bool:
        """Whether the line's identity number speaks against its name."""
        return self.why in {MatchDoubt.OTHER_NUMBER, MatchDoubt.OTHER_NAME}

    def find_candidate(self, answer: str) -> Candidate | None:
        """Return the candidate whom a form's value chooses."""
        if not answer:
            return None
        return next((candidate for candidate in self.candidates if candidate.choice[0] == answer), None)

    def build_target(self, community: Place) -> Target:
        """Return the line's match, or else a target that keeps what was written."""
        if self.match:
            return self.match.target

        name = self.name if self.label else _("未填写姓名")
        return Target(community.path, place_id=community.pk, typed_name=name, typed_door=self.door)


def _build_row(mention: Mention, candidates: Sequence[Candidate], question: str = "") -> ListedRow:
    row = ListedRow(clean_row_label(mention.name), clean_row_label(mention.address))
    if len(candidates) == 1 and not question:
        return replace(row, match=candidates[0])
    return replace(row, candidates=tuple(candidates[:MOST_CANDIDATES]), question=question)


def _list_candidates(people: Sequence[Person], target_kind: str, within: str) -> list[Candidate]:
    """Return these people or their households, each once. A table has no row for a home in another community."""
    candidates: dict[Target, Candidate] = {}
    for person in people:
        if not person.place_path.startswith(within):
            continue

        if target_kind != Table.Target.HOUSEHOLDS:
            target = Target(person.place_path, person_id=person.pk)
        elif person.place.kind == Kind.DOOR:
            target = Target(person.place_path, place_id=person.place_id, household_id=person.household_id)
        else:
            continue
        candidates.setdefault(target, Candidate(target, person))
    return list(candidates.values())


def _build_resolved_row(mention: Mention, resolution: Resolution, target_kind: str, within: str) -> ListedRow:
    candidates = _list_candidates(resolution.candidates, target_kind, within)
    row = _build_row(mention, candidates, resolution.question)
    return replace(row, why=resolution.why)


def find_written_places(mentions: Sequence[Mention], kind: str, within: str) -> dict[str, list[Place]]:
    """Return the places of one kind that each written address may mean."""
    addresses = {mention.address for mention in mentions} - {""}
    gazetteer = load_gazetteer(within)
    gazetteer.prefetch_doors(addresses)
    return {text: [place for place in gazetteer.find_places(text) if place.kind == kind] for text in addresses}


def _match_places(mentions: Sequence[Mention], target_kind: str, within: str) -> list[ListedRow]:
    kind = Kind.BUILDING if target_kind == Table.Target.BUILDINGS else Kind.DOOR
    places_by_address = find_written_places(mentions, kind, within)

    rows = []
    for mention in mentions:
        places = places_by_address.get(mention.address, [])
        rows.append(_build_row(mention, [Candidate(Target(place.path, place_id=place.pk), place) for place in places]))
    return rows


def _match_households_by_door(mentions: Sequence[Mention], scope: Scope) -> dict[Mention, ListedRow]:
    doors_by_address = find_written_places(mentions, Kind.DOOR, scope.within)
    door_ids = {door.pk for doors in doors_by_address.values() for door in doors}
    residents = scope.select_people().filter(place__in=door_ids, left_on=None, merged_into=None)
    residents_by_door = defaultdict(list)
    for person in residents.select_related("place").order_by("pk"):
        residents_by_door[person.place_id].append(person)

    rows = {}
    for mention in mentions:
        people = [person for door in doors_by_address[mention.address] for person in residents_by_door[door.pk]]
        rows[mention] = _build_row(mention, _list_candidates(people, Table.Target.HOUSEHOLDS, scope.within))
    return rows


def _match_residents(answers: Sequence[tuple[Mention, Resolution]], target_kind: str, scope: Scope) -> list[ListedRow]:
    """Turn the resolver's answers into rows. A door alone names no resident, but it may name a household."""
    rows_of_bare_doors = {}
    if target_kind == Table.Target.HOUSEHOLDS:
        bare_doors = [mention for mention, _resolution in answers if mention.address and not mention.name]
        rows_of_bare_doors = _match_households_by_door(bare_doors, scope)

    return [
        rows_of_bare_doors.get(mention) or _build_resolved_row(mention, resolution, target_kind, scope.within)
        for mention, resolution in answers
    ]


def match_listed_rows(mentions: Sequence[Mention], target_kind: str, scope: Scope, day: date) -> list[ListedRow]:
    """Return what each row of cells means in a community. For free rows that is the resident whom they name."""
    distinct_mentions = [mention for mention in dict.fromkeys(mentions) if mention != Mention()]
    if not distinct_mentions:
        rows = []
    elif target_kind in PLACE_TARGETS:
        rows = _match_places(distinct_mentions, target_kind, scope.within)
    else:
        resolutions = resolve_cells(distinct_mentions, scope, on=day)
        rows = _match_residents(list(zip(distinct_mentions, resolutions, strict=True)), target_kind, scope)

    rows_by_mention = dict(zip(distinct_mentions, rows, strict=True))
    return [rows_by_mention.get(mention) or ListedRow() for mention in mentions]


def find_pasted_targets(text: str, target_kind: str, community_path: str, viewer: Viewer, now: datetime) -> TargetList:
    """Return the targets of a pasted list, each once; a doubtful or unknown line stays as it was written."""
    lines = [line.strip() for line in text.splitlines() if line.strip()]
    require_row_count(len(lines))

    if target_kind in PLACE_TARGETS:
        addresses = [address.strip() for line in lines for address in _BETWEEN_ADDRESSES.split(line)]
        mentions = [Mention(address=address) for address in addresses if address]
        rows = _match_places(mentions, target_kind, community_path)
    else:
        scope = Scope(viewer, community_path)
        resolved_lines = resolve_lines(lines, scope, on=to_local_date(now))
        report_remarks(list_line_remarks(line.typed for line in resolved_lines))
        answers = [(name.mention, resolution) for line in resolved_lines for name, resolution in line.list_answers()]
        rows = _match_residents(answers, target_kind, scope)
        if any(mention.phone and not resolution.person for mention, resolution in answers):
            report_remarks([_("未匹配人员的电话没有保存。如需保留，请新增一列填写，或用 Excel 更新本表。")])

    community = Place.objects.get(path=community_path)
    matches = dict.fromkeys(row.match.target for row in rows if row.match)
    # Two equal lines that match nobody may be namesakes, so both stay.
    unmatched_targets = [row.build_target(community) for row in rows if not row.match]
    return TargetList(target_kind, [*matches, *unmatched_targets])
