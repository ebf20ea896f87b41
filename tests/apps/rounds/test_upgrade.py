"""What earlier versions stored of visits becomes attempts and contacts.

In `street`, 高立群 lives at door 101 of building 3, 贺敏 at 102, 段建军 at 103 and 程嘉敏 at 201. `list_walk` returns
the doors at which a worker has not tried yet.
"""

from __future__ import annotations

from hashlib import sha256
from importlib import import_module

import pytest
from django.apps import apps
from django.db import connection
from django.db.migrations.loader import MigrationLoader
from django.utils import timezone

from mulin.apps.rounds.models import Round, Stop
from mulin.core.access.models import TakenTask
from mulin.core.access.viewers import build_login_viewer
from mulin.core.records.tasks import list_open_tasks
from tests.contact_pages import list_urgent_tasks, mark_as_alone, read_last_visit
from tests.new_street import NOW, NewStreet, street
from tests.roll_pages import get_person
from tests.round_pages import list_walk, read_table, start_round

__all__ = ["street"]


def test_the_results_of_an_earlier_round_stay_and_can_be_taken_back(street: NewStreet) -> None:
    now = timezone.now()
    mark_as_alone("贺敏")  # missing somebody who lives alone is normally urgent, but the migration raises no alarm
    round_ = Round.objects.create(kind="visit", title="春节走访", place_path="BG/GH/", due_on=now.date(), made_at=now)
    for name, outcome in (("高立群", "reached"), ("贺敏", "missed"), ("段建军", "skipped")):
        Stop.objects.create(round=round_, person=get_person(name), outcome=outcome, noted_at=now)
    Stop.objects.create(round=round_, person=get_person("程嘉敏"))

    migration = import_module("mulin.apps.rounds.migrations.0003_attempts_of_stops")
    migration.write_attempts(apps, connection.schema_editor())

    table = street.open(f"/desk/rounds/{round_.uuid}/")
    expected_states = ("联系上本人", "未联系上", "无需上门", "未登记")
    for row, expected_state in zip(read_table(table).values(), expected_states, strict=True):
        _door, state, *_other_cells = row.split()
        assert state.startswith(expected_state)
    assert read_last_visit(street, "高立群") == "今天"
    assert read_last_visit(street, "贺敏") == "无走访记录"
    assert list_walk(street) == ["201"]  # only 程嘉敏 has no outcome
    assert list_urgent_tasks(street) == []

    # The first row is that of 高立群.
    first_withdrawal_url = table.main.xpath('.//button[starts-with(normalize-space(), "撤回")]/@formaction')[0]
    table.client.post(first_withdrawal_url)
    assert list_walk(street) == ["101", "201"]
    assert read_last_visit(street, "高立群") == "无走访记录"


def test_an_earlier_note_counts_for_its_author_only(street: NewStreet) -> None:
    """The migration reads no text, so any note at a door counts as a visit, even one that says nobody answered."""
    street.open("/desk/diary/note/", "worker").submit(text="敲门没人应", door="3-101")
    mark_as_alone("高立群")

    migration = import_module("mulin.apps.diary.migrations.0005_private_contacts")
    migration.write_contacts(apps, connection.schema_editor())

    assert read_last_visit(street, "高立群", "worker") == "今天"
    assert read_last_visit(street, "高立群", "secretary") == "无走访记录"
    assert list_urgent_tasks(street) == []


@pytest.mark.both_databases
def test_a_table_whose_review_was_open_goes_to_the_secretary(street: NewStreet) -> None:
    waiting, passed, _plain = (
        Round.objects.create(kind="table", title=title, place_path="BG/GH/", made_at=NOW)
        for title in ("陪同看病", "视力矫正", "春节走访")
    )
    with connection.cursor() as cursor:
        cursor.execute("CREATE TABLE rounds_doubt (round_id bigint, passed_by text)")
        cursor.execute("INSERT INTO rounds_doubt VALUES (%s, ''), (%s, 'login:x')", [waiting.pk, passed.pk])

    name = "0015_tables_seen_by_the_secretary"
    earlier_apps = MigrationLoader(None).project_state(("rounds", name)).apps
    migration = import_module(f"mulin.apps.rounds.migrations.{name}")
    migration.suggest_tables_under_review(earlier_apps, connection.schema_editor())

    secretary = build_login_viewer(street.logins["secretary"], today=NOW.date())
    assert [task.text for task in list_open_tasks(secretary, now=timezone.now(), only="rounds.new")] == ["陪同看病"]


def test_a_call_stays_with_the_worker_who_had_taken_it(street: NewStreet) -> None:
    """A `TakenTask` records who has claimed a task, under a `mark` that is the hash of the task's kind and key.

    A call used to be a task of the kind "rounds.call" and is now one of "rounds.visit", so the migration has to
    rewrite the mark.
    """
    start_round(street, "call", "高立群", handler="")  # the round is given to no named worker
    viewer = build_login_viewer(street.logins["worker"], today=NOW.date())
    (task,) = list_open_tasks(viewer, now=timezone.now(), only="rounds.visit")
    earlier_mark = sha256(f"rounds.call {task.key}".encode()).hexdigest()
    TakenTask.objects.create(mark=earlier_mark, login=street.logins["colleague"], at=timezone.now())

    migration = import_module("mulin.apps.rounds.migrations.0003_attempts_of_stops")
    migration.move_claims(apps, connection.schema_editor())

    assert "我的 1" in street.open("/desk/", "colleague").text
