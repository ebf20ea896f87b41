"""Every kind of task is narrowed to the viewer's places, or is named here with what narrows it instead."""

from __future__ import annotations

import pytest
from django.core.exceptions import EmptyResultSet

from mulin.core.access.capabilities import ROLES
from mulin.core.gate import Grant, Viewer
from mulin.core.records import tasks
from tests.world import NOON

PLACE = "BG/ZZ/"
UNIT = "0123456789abcdef0123456789abcdef"
LOGIN_UUID = "fedcba9876543210fedcba9876543210"
LOGIN = f"login:{LOGIN_UUID}"
ALL_VERBS = {verb for role in ROLES.values() for verb in role.verbs}
VIEWER = Viewer(
    ref=LOGIN,
    groups=frozenset({UNIT}),
    grants=tuple(Grant(verb, PLACE) for verb in sorted(ALL_VERBS)),
)
NARROWED_BY = {
    "meetings.attend": UNIT,
    "resolutions.announced": UNIT,
    "steps.handed": LOGIN_UUID,
    "voice.diary_follow": LOGIN,
    "voice.diary_watched": LOGIN,
}
WHOLE_STREET = {
    "hours.rules": "rules.set",
    "privacy.audit": "rules.set",
    "privacy.sheet": "rules.set",
    "records.appraise": "rules.set",
    "records.approve": "rules.set",
    "records.holidays": "rules.set",
    "upkeep.channel": "system.run",
    "upkeep.key": "system.run",
    "upkeep.locked_disk": "system.run",
    "upkeep.night": "system.run",
}


def is_narrowed(kind: tasks.TaskType) -> bool:
    """Whether the query for these tasks mentions the viewer's place, or what `NARROWED_BY` names instead."""
    try:
        _sql, values = kind.rows(VIEWER, NOON).query.sql_with_params()
    except EmptyResultSet:
        return True

    narrowing_value = NARROWED_BY.get(kind.name, PLACE)
    # UNIT is a UUID written without hyphens.
    return any(narrowing_value in str(value).replace("-", "") for value in values)


@pytest.mark.django_db
def test_only_tasks_of_the_whole_street_ignore_where_the_viewer_works(settings) -> None:
    settings.MULIN_SMS = "console"  # without any channel, the query for failing ones is empty
    assert {kind.name: kind.verb for kind in tasks.list_task_types() if not is_narrowed(kind)} == WHOLE_STREET
