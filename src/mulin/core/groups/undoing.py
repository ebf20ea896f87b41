"""Actions that undo the mistaken creation or dissolution of a group. They write no register entry."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from django.db import transaction

from mulin.core.gate import Viewer
from mulin.core.groups.models import Group
from mulin.core.groups.queries import NAMES
from mulin.core.places.permission import require_permission_at
from mulin.core.records.references import find_referenced_rows


def delete_unused_groups(*, groups: Sequence[Group], by: Viewer, now: datetime) -> dict[int, str]:
    """Delete the groups that nothing refers to; return the others with the model that refers to each."""
    for path in {group.place_path for group in groups}:
        require_permission_at(by, "places.edit", path)

    with transaction.atomic():
        referenced = find_referenced_rows(groups)
        Group.objects.filter(pk__in=[group.pk for group in groups if group.pk not in referenced]).delete()
        NAMES.invalidate_cache()

    return referenced


def reopen_group(*, group: Group, by: Viewer, now: datetime) -> None:
    """Undo a group's dissolution; memberships and offices that ended with it stay ended."""
    require_permission_at(by, "places.edit", group.place_path)
    Group.objects.filter(pk=group.pk).update(ended_on=None, end_recorded_at=None)
