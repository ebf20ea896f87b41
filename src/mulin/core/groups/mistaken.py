"""Taking back groups that were entered or ended by mistake. Writes no register entry: no thread runs through one."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from django.db import transaction

from mulin.core.gate import Viewer
from mulin.core.groups.models import Group
from mulin.core.groups.queries import NAMES
from mulin.core.places.permission import need_at
from mulin.core.records.used import used


def remove_groups(*, groups: Sequence[Group], by: Viewer, now: datetime) -> dict[int, str]:  # noqa: ARG001
    """Remove groups that nobody joined and nobody asked anything; gives what stays, and the model that uses it."""
    for path in {group.place_path for group in groups}:
        need_at(by, "places.edit", path)
    with transaction.atomic():
        stay = used(groups)
        Group.objects.filter(pk__in=[group.pk for group in groups if group.pk not in stay]).delete()
        NAMES.changed()
    return stay


def reopen_group(*, group: Group, by: Viewer, now: datetime) -> None:  # noqa: ARG001
    """Take back that a group was dissolved. Memberships and offices that ended with it stay ended."""
    need_at(by, "places.edit", group.place_path)
    Group.objects.filter(pk=group.pk).update(ended_on=None)
