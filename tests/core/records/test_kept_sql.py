"""When a task's SQL is compiled again, and that its results never are kept."""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime, timedelta
from typing import Any
from unittest.mock import Mock

import pytest
from django.db.models import QuerySet
from django.utils import timezone, translation
from time_machine import TimeMachineFixture

from mulin.core.access.models import Login
from mulin.core.gate import Grant, Viewer
from mulin.core.records import kept_sql, tasks
from tests.world import NOON

pytestmark = [pytest.mark.django_db, pytest.mark.both_databases]

HOUR = timedelta(hours=1)
WORKER = Viewer(ref="login:1", grants=(Grant("people.read", "BG/GH/"),))


def select_idle_logins(_viewer: Viewer, now: datetime) -> QuerySet[Login, Any]:
    return Login.objects.filter(last_login__lt=now - HOUR).order_by().values_list("username")


def fetch(build_query: kept_sql.QueryBuilder, now: datetime, viewer: Viewer = WORKER) -> list[tuple[str]]:
    return kept_sql.fetch_rows(kept_sql.ViewerStatements(viewer, now).prepare("idle", build_query))


def test_one_compilation_serves_the_day_and_sees_each_write_and_the_clock() -> None:
    build_query = Mock(wraps=select_idle_logins)
    assert fetch(build_query, NOON + 2 * HOUR) == []

    Login.objects.create(username="wang", created_at=NOON, last_login=NOON)

    assert fetch(build_query, NOON + HOUR) == []
    assert fetch(build_query, NOON + HOUR + timedelta(microseconds=1)) == [("wang",)]
    assert build_query.call_count == 1


def test_another_day_permission_or_language_is_compiled_anew() -> None:
    build_query = Mock(wraps=select_idle_logins)

    fetch(build_query, NOON)
    fetch(build_query, NOON + 24 * HOUR)
    fetch(build_query, NOON, replace(WORKER, grants=()))
    with translation.override("en"):
        fetch(build_query, NOON)

    assert build_query.call_count == 4


def test_a_query_that_reads_the_clock_itself_is_not_kept(time_machine: TimeMachineFixture) -> None:
    def build_query(viewer: Viewer, _now: datetime) -> QuerySet[Login, Any]:
        return select_idle_logins(viewer, timezone.now())

    Login.objects.create(username="wang", created_at=NOON, last_login=NOON)
    time_machine.move_to(NOON.replace(microsecond=500))
    assert fetch(build_query, NOON) == []

    time_machine.shift(2 * HOUR)
    assert fetch(build_query, NOON) == [("wang",)]


def test_another_packages_type_may_depend_on_anything() -> None:
    Login.objects.create(username="wang", created_at=NOON, last_login=NOON)
    wanted_names = ["li"]
    kind = tasks.TaskType(
        name="other.wanted",
        title="联系",
        verb="",
        rows=lambda _viewer, _now: Login.objects.filter(username__in=wanted_names),
        day="last_login",
        text="username",
        key="username",
        url=str,
    )

    with tasks._KINDS.override({kind.name: kind}, clear=True):
        assert tasks.list_open_tasks(WORKER, now=NOON) == []
        wanted_names.append("wang")
        assert [task.key for task in tasks.list_open_tasks(WORKER, now=NOON)] == ["wang"]


def test_more_statements_than_one_union_holds_keep_their_order() -> None:
    Login.objects.create(username="wang", created_at=NOON, last_login=NOON)
    statements = kept_sql.ViewerStatements(WORKER, NOON + 2 * HOUR)
    idle = statements.prepare("idle", select_idle_logins)
    nobody = statements.prepare("nobody", lambda _viewer, _now: Login.objects.none())

    assert kept_sql.fetch_columns_together([nobody, idle] * 501) == [set(), {"wang"}] * 501
