"""Who handles an open follow-up, and who recorded the result of a finished one."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from uuid import UUID

from django.db.models import Q

from mulin.apps.care.models import FollowUp
from mulin.apps.care.policies import CARE_PERMISSION
from mulin.core.access.models import Login
from mulin.core.access.task_assignment import Assignee, find_task_handlers
from mulin.core.gate import SYSTEM
from mulin.core.parsing import parse_uuid
from mulin.core.people.models import Person
from mulin.core.records.tasks import list_open_tasks

_TASK_TYPES = ("care.danger", "care.follow_up", "care.found")


def find_follow_up_handlers(person: Person, now: datetime) -> dict[UUID, Assignee]:
    """Return the handlers of the open follow-ups at a resident's door, by uuid; the stored owner may be away."""
    # A worker who is involved does not have the task in her own list, but has to know whom to leave it to.
    observer = SYSTEM.with_grant(CARE_PERMISSION, person.place_path)
    tasks = list_open_tasks(observer, now=now, only=_TASK_TYPES)
    return {UUID(key): handler for key, handler in find_task_handlers(tasks, observer, now).items()}


def _load_recorder_names(follow_ups: Sequence[FollowUp]) -> dict[str, str]:
    """Return names by `done_by`, which is a login's uuid, or that of the resident record tied to the login."""
    uuids = {parse_uuid(follow_up.done_by) for follow_up in follow_ups} - {None}
    logins = Login.objects.filter(Q(uuid__in=uuids) | Q(resident__uuid__in=uuids))

    names = {}
    for login_uuid, resident_uuid, name in logins.values_list("uuid", "resident__uuid", "display_name"):
        names[str(login_uuid)] = name
        if resident_uuid:
            names[str(resident_uuid)] = name
    return names


def load_handler_names(follow_ups: Sequence[FollowUp], person: Person, now: datetime) -> dict[UUID, str]:
    """Return who handles or has finished each of a resident's follow-ups, by uuid; "" stands for nobody."""
    recorder_names = _load_recorder_names(follow_ups)
    is_any_open = any(follow_up.done_at is None for follow_up in follow_ups)
    handlers = find_follow_up_handlers(person, now) if is_any_open else {}

    names = {}
    for follow_up in follow_ups:
        handler = handlers.get(follow_up.uuid)
        names[follow_up.uuid] = handler.name if handler else recorder_names.get(follow_up.done_by, "")
    return names
