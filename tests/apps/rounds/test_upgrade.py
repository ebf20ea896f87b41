"""What earlier versions stored of visits becomes attempts and contacts.

In `street`, 高立群 lives at door 101 of building 3, 贺敏 at 102, 段建军 at 103 and 程嘉敏 at 201. `list_walk` returns
the doors at which a worker has not tried yet.
"""

from __future__ import annotations

import json
from datetime import date
from hashlib import sha256
from importlib import import_module
from typing import Any

import pytest
from django.db import connection
from django.db.migrations.loader import MigrationLoader
from django.utils import timezone

from mulin.apps.rounds.actions.answers import AnswerInput
from mulin.apps.rounds.actions.attempts import DoorVisit, RowInput, VisitTime, record_door_visit
from mulin.apps.rounds.actions.projection import refresh_rows
from mulin.apps.rounds.models import HandOut, Row, Table
from mulin.apps.rounds.rules.columns import Column
from mulin.core.access.models import TakenTask
from mulin.core.access.viewers import build_login_viewer
from mulin.core.records.tasks import list_open_tasks
from tests.apps.rounds.former_names import add_dropped_columns, build_apps_before_0023, build_former_apps
from tests.apps.rounds.running_tables import PAID, act_now, create_table, type_payment
from tests.contact_pages import list_urgent_tasks, mark_as_alone, read_last_visit
from tests.new_street import NOW, NewStreet, street
from tests.roll_pages import get_person
from tests.round_pages import get_row, list_walk, read_table, start_round

__all__ = ["street"]

hand_outs_migration = import_module("mulin.apps.rounds.migrations.0022_rounds_become_hand_outs")


def test_the_results_of_an_earlier_table_stay_and_can_be_taken_back(street: NewStreet) -> None:
    now = timezone.now()
    mark_as_alone("贺敏")  # missing somebody who lives alone is normally urgent, but the migration raises no alarm
    table = Table.objects.create(kind="visit", title="春节走访", place_path="BG/GH/", made_at=now)
    for name, outcome in (("高立群", "reached"), ("贺敏", "missed"), ("段建军", "skipped")):
        Row.objects.create(table=table, person=get_person(name), outcome=outcome, noted_at=now)
    Row.objects.create(table=table, person=get_person("程嘉敏"))

    migration = import_module("mulin.apps.rounds.migrations.0003_attempts_of_stops")
    migration.write_attempts(build_former_apps(), connection.schema_editor())
    hand_outs_migration.hand_out_rounds(build_apps_before_0023(), connection.schema_editor())

    page = street.open(f"/desk/rounds/{table.uuid}/")
    expected_states = ("联系上本人", "未联系上", "无需上门", "待办")
    for row, expected_state in zip(read_table(page).values(), expected_states, strict=True):
        _door, state, *_other_cells = row.split()
        assert state.startswith(expected_state)
    assert read_last_visit(street, "高立群") == "今天"
    assert read_last_visit(street, "贺敏") == "无走访记录"
    assert list_walk(street) == ["201"]  # only 程嘉敏 has no outcome
    assert list_urgent_tasks(street) == []

    # The first row is that of 高立群.
    first_withdrawal_url = page.main.xpath('.//button[starts-with(normalize-space(), "撤回")]/@formaction')[0]
    page.client.post(first_withdrawal_url)
    assert list_walk(street) == ["101", "201"]
    assert read_last_visit(street, "高立群") == "无走访记录"


def test_an_earlier_note_counts_for_its_author_only(street: NewStreet) -> None:
    """The migration reads no text, so any note at a door counts as a visit, even one that says nobody answered."""
    street.open("/desk/diary/note/", "worker").submit(text="敲门没人应", door="3-101")
    mark_as_alone("高立群")

    migration = import_module("mulin.apps.diary.migrations.0005_private_contacts")
    migration.write_contacts(build_former_apps(), connection.schema_editor())

    assert read_last_visit(street, "高立群", "worker") == "今天"
    assert read_last_visit(street, "高立群", "secretary") == "无走访记录"
    assert list_urgent_tasks(street) == []


@pytest.mark.both_databases
def test_a_table_whose_review_was_open_goes_to_the_secretary(street: NewStreet) -> None:
    waiting, passed, _plain = (
        Table.objects.create(kind="table", title=title, place_path="BG/GH/", made_at=NOW)
        for title in ("陪同看病", "视力矫正", "春节走访")
    )
    with connection.cursor() as cursor:
        cursor.execute("CREATE TABLE rounds_doubt (round_id bigint, passed_by text)")
        cursor.execute("INSERT INTO rounds_doubt VALUES (%s, ''), (%s, 'login:x')", [waiting.pk, passed.pk])

    add_dropped_columns()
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
    start_round(street, "call", "高立群", handler="")  # the table is given to no named worker
    viewer = build_login_viewer(street.logins["worker"], today=NOW.date())
    (task,) = list_open_tasks(viewer, now=timezone.now(), only="rounds.visit")
    earlier_mark = sha256(f"rounds.call {task.key}".encode()).hexdigest()
    TakenTask.objects.create(mark=earlier_mark, login=street.logins["colleague"], at=timezone.now())

    migration = import_module("mulin.apps.rounds.migrations.0003_attempts_of_stops")
    migration.move_claims(build_former_apps(), connection.schema_editor())

    assert "我的 1" in street.open("/desk/", "colleague").text


def store_as_earlier_table(table: Table, **terms: Any) -> None:
    """Give a plain table the terms that it had itself, and its column 备注 no 必填."""
    columns = [column | {"optional": column["key"] == "remark"} for column in json.loads(table.stored_columns)]
    former_tables = build_apps_before_0023().get_model("rounds", "Table").objects
    former_tables.filter(pk=table.pk).update(stored_columns=json.dumps(columns), review_due_on=None, **terms)


@pytest.mark.both_databases
def test_the_same_rows_wait_in_a_running_round_and_a_phone_still_completes_one(street: NewStreet) -> None:
    mark_as_alone("高立群", "贺敏", "段建军")
    remark = Column("remark", "text", "备注")
    table = create_table(way="none", columns=[remark, PAID])
    type_payment(get_row("高立群"), "已缴费")
    type_payment(get_row("贺敏"), "未缴费")
    Row.objects.filter(person__name="贺敏").update(outcome="partial")
    colleague = f"login:{street.logins['colleague'].uuid}"
    store_as_earlier_table(table, way="visit", handler=colleague, due_on=date(2026, 12, 31))
    heard_at = timezone.now()

    hand_outs_migration.hand_out_rounds(build_apps_before_0023(), connection.schema_editor())
    refresh_rows(Row.objects.values_list("pk", flat=True), timezone.now())

    terms = HandOut.objects.values_list("way", "handler", "due_on", "asked_keys", "takes_newcomers")
    assert list(terms) == [("visit", colleague, date(2026, 12, 31), "paid remark", True)]
    assert list_walk(street, "colleague") == ["102", "103"]

    answer = RowInput(get_row("贺敏").uuid, answers={"paid": AnswerInput("未缴费")})
    record_door_visit(visit=DoorVisit(time=VisitTime(heard_at, heard_at), rows=[answer]), strict=False, **act_now())
    assert list_walk(street, "colleague") == ["103"]

    former_apps = build_apps_before_0023()
    hand_outs_migration.restore_rounds(former_apps, connection.schema_editor())
    former_terms = former_apps.get_model("rounds", "Table").objects.values_list("way", "handler", "due_on")
    assert list(former_terms) == [("visit", colleague, date(2026, 12, 31))]
    assert not HandOut.objects.exists()


def test_a_table_without_contacts_becomes_plain_unless_residents_can_answer(street: NewStreet) -> None:
    mark_as_alone("高立群")
    plain, opened = create_table(way="none"), create_table(way="none", title="自填")
    store_as_earlier_table(plain, way="none", due_on=date(2027, 3, 1))
    store_as_earlier_table(opened, way="none", opened_columns=PAID.wording_digest, link_code="code")

    hand_outs_migration.hand_out_rounds(build_apps_before_0023(), connection.schema_editor())

    assert list(HandOut.objects.values_list("table", "way")) == [(opened.pk, "none")]
    assert Table.objects.get(pk=plain.pk).review_due_on == date(2027, 3, 1)
    assert "缴费情况" in street.open("/rounds/link/code/").text
    assert list_walk(street) == []
