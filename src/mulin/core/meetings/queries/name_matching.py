"""Matching typed or pasted names to residents, and staff accounts to their seats at a meeting."""

from __future__ import annotations

import re
from collections.abc import Collection
from itertools import chain

from django.db.models import Q
from django.utils.translation import gettext as _

from mulin.core.access.actor_names import parse_ref_uuids
from mulin.core.access.models import Login
from mulin.core.gate import Viewer
from mulin.core.meetings.models import Attendance, Meeting
from mulin.core.meetings.rules.pasted_lines import extract_name_and_door
from mulin.core.people import queries as people
from mulin.core.people.guests import split_name_and_phone
from mulin.core.people.models import Person
from mulin.core.places.models import Kind
from mulin.core.refusals import Refusal

MOST_COLUMNS = 8
UNREGISTERED = "不在册"  # typed after a name: this person is not the resident of that name
_MAX_DOORS_SHOWN = 8
_WORD_BETWEEN_SEPARATORS = re.compile(r"[^\s,，、;；()（）]+")


def _strip_remarks_from_name(line: str, viewer: Viewer) -> str:
    """Reduce a pasted line with extra words to name and flat, if exactly one of its words is a known name."""
    words = _WORD_BETWEEN_SEPARATORS.findall(line)
    door_words = [word for word in words if any(map(str.isdigit, word))]
    other_words = [word for word in words if word not in door_words]
    if not door_words or not 1 < len(other_words) <= MOST_COLUMNS:
        return line

    names = []
    for word in other_words:
        _name, matches = people.find_people_by_typed_name(word, viewer)
        if matches:
            names.append(word)

    return " ".join([*names, *door_words]) if len(names) == 1 else line


def parse_unregistered_name(typed: str) -> str | None:
    """Return the name from a text marked "not registered" in either language, or None without the mark."""
    for mark in (UNREGISTERED, "not registered"):
        if mark in typed:
            name, _mark, _rest = typed.partition(mark)
            return name.rstrip(" （(，,“")
    return None


def _find_name_and_matching_residents(line: str, viewer: Viewer) -> tuple[str, list[Person]]:
    """Return the name in a line, and the residents of that name who fit the flat that the line gives, if any."""
    name, matches = people.find_people_by_typed_name(line, viewer)
    if matches:
        return name, matches

    bare_line = _strip_remarks_from_name(line, viewer)
    if bare_line == line:
        return name, matches
    return people.find_people_by_typed_name(bare_line, viewer)


def find_resident_by_typed_name(line: str, meeting: Meeting, viewer: Viewer) -> Person | None:
    """Find the resident meant by a name, or a name and flat; None if nobody has it, a refusal if in doubt.

    A line with the mark `UNREGISTERED` is not looked up. Unlike `parse_unregistered_name`, this function does not
    recognise the English "not registered".
    """
    if UNREGISTERED in line:
        return None

    def filter_to_meeting_place(residents: list[Person]) -> list[Person]:
        return [resident for resident in residents if resident.place_path.startswith(meeting.place_path)]

    name, matches = _find_name_and_matching_residents(line, viewer)
    candidates = filter_to_meeting_place(matches)
    if len(candidates) == 1:
        return candidates[0]

    has_more_than_name = name != line  # usually a flat, as in "王桂芳 3-201"
    if not candidates and has_more_than_name:
        # Nobody of this name lives at that flat, so those who have the name are considered instead.
        _name, namesakes = people.find_people_by_typed_name(name, viewer)
        candidates = filter_to_meeting_place(namesakes)

        # A resident who is registered at a door or a building has an address, and it did not fit the typed one. One
        # who is registered only in a larger place, such as the community, has no address that could contradict it.
        if len(candidates) == 1 and candidates[0].place.kind not in {Kind.DOOR, Kind.BUILDING}:
            return candidates[0]

    if candidates:
        doors = "、".join(candidate.place.title for candidate in candidates[:_MAX_DOORS_SHOWN])
        message = _("居民档案中%(name)s的住址为 %(doors)s，请核对门牌。如为另一人，请在姓名后注明“不在册”。")
        raise Refusal(message % {"name": name, "doors": doors})
    if filter_to_meeting_place(people.list_former_residents_by_name(name, viewer)):
        raise Refusal(_("居民档案显示%(name)s已不在此居住。如为另一人，请在姓名后注明“不在册”。") % {"name": name})
    return None


def _clean_pasted_line(pasted_line: str) -> tuple[str, str]:
    """Return a pasted line reduced to its name and door, and the telephone number that it contains."""
    without_phone, phone = split_name_and_phone(pasted_line)
    # `without_phone` may have lost a door that stood beside the number, and a resident is matched by that door. A guest
    # needs none, and `extract_name_and_door` alone would leave a spaced number (138 0000 1234) in the guest's name.
    is_guest = UNREGISTERED in without_phone
    return extract_name_and_door(without_phone if is_guest else pasted_line), phone


def match_pasted_names(text: str, meeting: Meeting, viewer: Viewer) -> list[tuple[str, Person | None, str]]:
    """Return each line of a pasted name list, except its heading, with the matching resident and telephone."""
    matched_lines = []
    doubts = []
    for pasted_line in text.splitlines():
        line, phone = _clean_pasted_line(pasted_line)
        is_heading = "姓名" in line.split()
        if not line or is_heading:
            continue

        try:
            matched_lines.append((line, find_resident_by_typed_name(line, meeting, viewer), phone))
        # Collect the doubtful lines, so that one refusal reports all of them.
        except Refusal as doubt:
            doubts.append(_("%(line)s：%(why)s") % {"line": line, "why": doubt})

    if doubts:
        raise Refusal(" ".join(doubts))

    return matched_lines


def list_meeting_sign_ins_of_logins(meeting: Meeting, refs: Collection[str]) -> set[str]:
    """Return the meeting sign-ins of the people behind the given logins, matched as residents or else by name.

    An attendee signs in as a resident, as the holder of an office (such as the committee's director), or by name alone.
    The last two kinds need not have a resident record, so they are also compared with the login's display name.
    `login.owner` is the resident behind a login, if any: the `person` whose card opens it, or else a worker's own
    `resident` record.
    """
    matches_login = Q(pk__in=[])  # matches nothing
    is_matched_by_name = Q(person=None) | Q(office__isnull=False)
    for login in Login.objects.filter(uuid__in=parse_ref_uuids(refs, "login:")).select_related("person", "resident"):
        matches_login |= Q(name=login.display_name) & is_matched_by_name
        if login.owner:
            matches_login |= Q(person=login.owner)

    return {str(seat) for seat in meeting.attendance.filter(matches_login).values_list("uuid", flat=True)}


def list_logins_named_like_attendee(seat: Attendance) -> set[str]:
    """Return the logins named like an attendee who has no resident record or signed in as an office holder."""
    if seat.person_id and not seat.office_id:
        return set()
    return {f"login:{uuid}" for uuid in Login.objects.filter(display_name=seat.name).values_list("uuid", flat=True)}


def list_viewer_names(viewer: Viewer) -> set[str]:
    """Return the viewer's display name and the names on the viewer's resident records."""
    logins = Login.objects.filter(uuid__in=parse_ref_uuids([viewer.ref], "login:"))
    name_rows = logins.values_list("display_name", "person__name", "resident__name")
    return {name for name in chain.from_iterable(name_rows) if name}
