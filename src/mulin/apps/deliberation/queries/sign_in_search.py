"""Finding people to sign in to a meeting, by name, initials, door or card."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import date, datetime
from uuid import UUID

from django.utils.translation import gettext as _

from mulin.core.access.person_lookup import find_scanned_or_typed_card, name_matches_typed_text
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.groups.models import Office
from mulin.core.groups.queries import list_local_offices
from mulin.core.meetings import queries as meetings
from mulin.core.meetings.models import Capacity, Listed, Meeting
from mulin.core.people.forms.disambiguation import MOST
from mulin.core.people.matching.pieces import UNREGISTERED
from mulin.core.people.matching.reader import TypedName
from mulin.core.people.matching.resolver import MatchDoubt, Scope
from mulin.core.people.matching.typed_person import resolve_typed_person
from mulin.core.people.models import Person
from mulin.core.places.normalization import build_name_key
from mulin.core.places.queries import get_current_community_path


@dataclass(frozen=True)
class SignInMatch:
    """A person who can be signed in: from the meeting's list, an office holder, or a local resident."""

    name: str
    note: str
    person: Person | None = None
    office: Office | None = None
    listed: UUID | None = None

    @property
    def key(self) -> str:
        """Return the value by which a form identifies this match."""
        if self.listed is not None:
            return f"listed:{self.listed}"
        if self.office is not None:
            return f"office:{self.office.uuid}"
        return f"person:{self.person.uuid}" if self.person else ""


def _list_matches(
    query: str, meeting: Meeting, viewer: Viewer, residents: list[Person], day: date
) -> list[SignInMatch]:
    """Return matches from the meeting's list, then office holders, then the other `residents`; each person once."""
    office_holders = _find_office_holders(query, meeting, day)

    # An office holder may also be on the meeting's list, and must not be offered twice. There are two cases.
    # 1. The list has them because of the office, as a committee member or supervisor. That entry is dropped. Names are
    #    compared because an office holder need not have a resident's record.
    roll = meetings.list_visible_meeting_roll(meeting, viewer).exclude(
        capacity__in=(Capacity.COMMITTEE, Capacity.SUPERVISOR), name__in=[holder.name for holder in office_holders]
    )
    roll_matches = _match_roll_entries(query, list(roll), residents)

    # 2. The list has them in another capacity, such as a member who counts towards the quorum. The office is dropped.
    people_matched_on_roll = {match.person for match in roll_matches if match.person}
    other_office_holders = [holder for holder in office_holders if holder.person not in people_matched_on_roll]

    matches = [*roll_matches, *other_office_holders]
    matched_person_ids = {match.person.pk for match in matches if match.person}
    matches += [
        SignInMatch(resident.name, note=resident.place.title, person=resident)
        for resident in residents
        if resident.pk not in matched_person_ids
    ]
    return matches


def _match_card_holder(person: Person, meeting: Meeting, viewer: Viewer) -> SignInMatch:
    roll_entry = meetings.list_visible_meeting_roll(meeting, viewer).filter(person=person).first()
    if roll_entry:
        return SignInMatch(roll_entry.name, note="", person=person, listed=roll_entry.uuid)
    return SignInMatch(person.name, note="", person=person)


def _list_named_residents(query: str, meeting: Meeting, viewer: Viewer, now: datetime) -> list[Person]:
    """Return whom a text names on the meeting's day. A lone match is signed in at once, so a doubtful one is left out.

    Somebody who had died or left is kept, because signing in asks about her.
    """
    day = to_local_date(meeting.starts_at or now)
    resolution = resolve_typed_person(query, Scope(viewer, get_current_community_path(meeting.place_path)), on=day)
    if resolution.person:
        return [resolution.person]
    if resolution.why not in {MatchDoubt.LEFT, MatchDoubt.SEVERAL}:
        return []
    return [person for person in resolution.candidates if person.name_key == build_name_key(resolution.mention.name)]


def find_people_to_sign_in(query: str, meeting: Meeting, viewer: Viewer, now: datetime) -> list[SignInMatch]:
    """Return the people who match a name, part of one, initials, a door or a card; entitled ones first, once each."""
    card = find_scanned_or_typed_card(query)
    if card is not None:
        return [_match_card_holder(card.person, meeting, viewer)]

    residents = _list_named_residents(query, meeting, viewer, now)
    residents = residents or meetings.search_possible_attendees(query, meeting, viewer)
    matches = _list_matches(query, meeting, viewer, residents, to_local_date(now))

    name_key = build_name_key(query)
    exact_matches = [match for match in matches if build_name_key(match.name) == name_key]
    # One more than the limit, so that the caller can tell when there are too many to offer.
    return (exact_matches or matches)[: MOST + 1]


def list_sheet_matches(
    name: TypedName, person: Person | None, meeting: Meeting, viewer: Viewer, now: datetime
) -> list[SignInMatch]:
    """Return the ways in which a name on a sheet can attend; `person` is the record that it means, if any.

    A line of the roll or an office holder may have no record, and is then found by the name alone.
    """
    mention = name.mention
    query = person.name if person else mention.name
    matches = _list_matches(query, meeting, viewer, [person] if person else [], to_local_date(now))
    name_keys = {build_name_key(text) for text in (query, mention.label, query + UNREGISTERED)}
    namesakes = [match for match in matches if build_name_key(match.name) in name_keys]

    if person is not None:
        own_matches = [match for match in matches if match.person == person][:1]
        rivals = [] if mention.address else [match for match in namesakes if match.person is None]
        return own_matches + rivals
    if name.is_unregistered:
        return [match for match in namesakes if match.person is None or match.person.guest]

    # The roll may have a door after the name where the sheet has none.
    return namesakes or [match for match in matches if not mention.address and match.name.startswith(f"{query} ")]


def describe_listed_person_address(roll_entry: Listed) -> str:
    """Return a listed person's address, or a note of having moved away, to tell namesakes apart."""
    if roll_entry.person is None:
        return ""
    return _("居民档案显示已不在此居住") if roll_entry.person.left_on else str(roll_entry.person.place.title)


def _match_roll_entries(query: str, roll: list[Listed], residents: list[Person]) -> list[SignInMatch]:
    """Return a match for each entry of the meeting's list whose name fits the query or who is among `residents`."""
    return [
        SignInMatch(
            roll_entry.name,
            f"{roll_entry.get_capacity_display()} {describe_listed_person_address(roll_entry)}".strip(),
            roll_entry.person,
            listed=roll_entry.uuid,
        )
        for roll_entry in roll
        if name_matches_typed_text(roll_entry.name, query) or roll_entry.person in residents
    ]


def _find_office_holders(query: str, meeting: Meeting, day: date) -> list[SignInMatch]:
    offices = list_local_offices(meeting.place_path, day).select_related("group", "person")
    return [
        SignInMatch(office.holder_name, f"{office.group.title} {_(office.title)}", office.person, office=office)
        for office in offices
        if name_matches_typed_text(office.holder_name, query)
    ]
