"""The names of a group's officers on the register entries that they made for it."""

from __future__ import annotations

from collections.abc import Sequence

from django.db.models.functions import Coalesce

from mulin.apps.culture.models import Activity, Association
from mulin.core.access.actor_names import parse_ref_uuids
from mulin.core.access.models import Login
from mulin.core.groups.models import Office
from mulin.core.records.models import Entry

_THREAD_KINDS = ("activity", "association")


def map_officer_names(entries: Sequence[Entry]) -> dict[int, str]:
    """Return, by sequence number, who made the entries of a group's affairs as its officer; the threads are loaded.

    An office makes its holder's name public, and an erasure takes it from the office. A resident who only teaches a
    course holds none, and stays unnamed.
    """
    group_entries = [entry for entry in entries if entry.thread.kind in _THREAD_KINDS]
    login_uuids = parse_ref_uuids({entry.actor for entry in group_entries}, "login:")
    logins = Login.objects.filter(uuid__in=login_uuids, kind=Login.Kind.RESIDENT)
    holders = logins.values_list("uuid", Coalesce("person__merged_into", "person"))
    person_ids = {f"login:{login_uuid}": person_id for login_uuid, person_id in holders}
    if not person_ids:
        return {}

    thread_ids = {entry.thread_id for entry in group_entries}
    activities = Activity.objects.filter(thread__in=thread_ids)
    group_ids = dict(activities.values_list("thread", Coalesce("group", "parent__group")))
    group_ids |= dict(Association.objects.filter(thread__in=thread_ids).values_list("thread", "group"))
    offices = Office.objects.filter(person__in=person_ids.values()).values_list("group", "person", "holder_name")
    holder_names: dict[tuple[int | None, int | None], str] = {
        (group_id, person_id): name for group_id, person_id, name in offices
    }

    names = {}
    for entry in group_entries:
        office_key = (group_ids.get(entry.thread_id), person_ids.get(entry.actor))
        if office_key in holder_names:
            names[entry.seq] = holder_names[office_key]
    return names
