"""Matching staff accounts to their seats at a meeting."""

from __future__ import annotations

from collections.abc import Collection
from itertools import chain

from django.db.models import Q

from mulin.core.access.actor_names import parse_ref_uuids
from mulin.core.access.models import Login
from mulin.core.gate import Viewer
from mulin.core.meetings.models import Attendance, Meeting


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
