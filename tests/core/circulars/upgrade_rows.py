"""Collections and shared tables as the former version stored them, upgraded and taken back, in a process of its own."""

from __future__ import annotations

import hashlib
import json
from datetime import date, datetime
from typing import Any
from uuid import UUID

from django.db import connection
from django.db.migrations.executor import MigrationExecutor
from django.db.models import TextField
from django.db.models.functions import Cast
from django.utils import timezone

from mulin.core.access.models import Login
from mulin.core.access.viewers import build_login_viewer
from mulin.core.circulars.models import Answer, Circular
from mulin.core.dates import ZONE
from mulin.core.jobs.models import Job
from mulin.core.notifications.models import Notification
from mulin.core.records import appendonly
from mulin.portal.todo.rows import list_task_items
from tests.new_street import NewStreet
from tests.roll_pages import add_neighbouring_community

FORMER = [("sheets", "0007_written_cells"), ("rounds", "0024_repeating_hand_outs")]
SENT_AT = datetime(2020, 3, 2, 10, tzinfo=ZONE)
DUE_ON = date(2020, 3, 9)  # long past, yet what nobody has ended runs on
SERIES = UUID(int=7)


def _migrate(targets: list[tuple[str, str]] | None = None) -> None:
    appendonly.remove_append_only_triggers()
    executor = MigrationExecutor(connection)
    executor.migrate(targets or executor.loader.graph.leaf_nodes())


def _load_former_models() -> Any:
    loader = MigrationExecutor(connection).loader
    others = [node for node in loader.graph.leaf_nodes() if node[0] not in dict(FORMER)]
    return loader.project_state([*FORMER, *others]).apps


def _claim(apps: Any, type_name: str, row: Any, login: Login) -> None:
    key = type(row).objects.filter(pk=row.pk).values_list(Cast("uuid", TextField()), flat=True).get()
    mark = hashlib.sha256(f"{type_name} {key}".encode()).hexdigest()
    apps.get_model("access", "TakenTask").objects.create(mark=mark, login_id=login.pk, at=SENT_AT)


def _store_collections(apps: Any, street: NewStreet) -> None:
    places = list(apps.get_model("places", "Place").objects.filter(kind="community").order_by("path"))
    sender = f"login:{street.logins['office'].uuid}"
    for title, closed_at in (("低保名册", None), ("人口表", SENT_AT)):
        collection = apps.get_model("sheets", "Collection").objects.create(
            place_path="BG/", title=title, note="周五前报", file_name="表.xlsx", blank=b"PK", setup="{}", day=DUE_ON,
            due_on=DUE_ON, sent_by=sender, sent_at=SENT_AT, closed_at=closed_at,
        )  # fmt: skip
        here, there = (collection.answers.create(place=place, place_path=place.path) for place in places)
        if closed_at:
            continue

        here.returned_for = "少了一位"
        here.save()
        _claim(apps, "sheets.answer", here, street.logins["colleague"])
        there.fill = apps.get_model("sheets", "Fill").objects.create(
            collection=collection, place=there.place, place_path=there.place_path, title=title, setup="{}", day=DUE_ON,
            made_by="login:x", made_at=SENT_AT, done_at=SENT_AT, rows=4, submitted_rows=b"rows",
        )  # fmt: skip
        there.save()


def _store_tables(apps: Any, street: NewStreet) -> None:
    tables = apps.get_model("rounds", "Table").objects
    made = {"made_at": SENT_AT, "made_by": f"login:{street.logins['office'].uuid}"}
    common = {"kind": "table", "target": "free", "title": "用印登记", **made}
    running = tables.create(place_path="BG/GH/", series=SERIES, **common)
    running.hand_outs.create(way="none", due_on=DUE_ON, **made)
    _claim(apps, "rounds.table", running, street.logins["worker"])

    # The other community has ended its table, and opened a second period by itself.
    tables.create(place_path="BG/YX/", series=SERIES, closed_at=SENT_AT, period_key=SERIES, **common)
    tables.create(place_path="BG/YX/", series=UUID(int=8), period_key=SERIES, **common)


def _describe_upgraded(street: NewStreet) -> dict[str, object]:
    now = timezone.now()
    secretary = build_login_viewer(street.logins["secretary"], today=timezone.localdate(now))
    items = [item for item in list_task_items(secretary, now) if item.task.kind.name.startswith(("circ", "rounds"))]
    circulars = Circular.objects.order_by("kind", "-pk")
    answers = Answer.objects.order_by("circular__kind", "-circular", "place_path")
    with connection.cursor() as cursor:
        cursor.execute("SELECT a.place_path, f.rows FROM sheets_fill f JOIN circulars_answer a ON a.id = f.answer_id")
        submissions = cursor.fetchall()
    return {
        "circulars": [
            f"{each.title} {each.kind} {each.due_on} {each.ended_at is None} {each.text}" for each in circulars
        ],
        "answers": [f"{each.circular} {each.place_path} {each.state} {each.returned_for}" for each in answers],
        "tasks": sorted(f"{item.task.kind.name} {item.task.text} {item.hand.name}" for item in items),
        "submissions": submissions,
        "messages": Notification.objects.count() + Job.objects.filter(kind__startswith="circulars").count(),
    }


def _describe_former(apps: Any) -> list[object]:
    collections = apps.get_model("sheets", "Collection").objects.order_by("title").values()
    answers = apps.get_model("sheets", "Answer").objects.order_by("uuid")
    return [
        [{**collection, "blank": bytes(collection["blank"])} for collection in collections],
        list(answers.values("uuid", "collection", "place", "fill", "returned_for")),
        sorted(apps.get_model("access", "TakenTask").objects.values_list("mark", "login")),
        list(apps.get_model("rounds", "Table").objects.order_by("pk").values()),
        apps.get_model("circulars", "Circular").objects.count(),
    ]


def print_upgrade_report() -> None:
    street = NewStreet()
    add_neighbouring_community(street)
    _migrate(FORMER)
    apps = _load_former_models()
    _store_collections(apps, street)
    _store_tables(apps, street)
    former_rows = _describe_former(apps)

    _migrate()
    report = _describe_upgraded(street)

    _migrate(FORMER)
    print(json.dumps({**report, "is_restored": _describe_former(apps) == former_rows}))  # noqa: T201 - the test reads it
