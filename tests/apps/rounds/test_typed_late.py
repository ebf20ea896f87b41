"""Answers that are typed late, and tables that are repeated after their places have changed.

In `street` it is 28 December 2026. 高立群 lives at 3幢101, 贺敏 at 102, 段建军 at 103, 程嘉敏 at 201 and 陆文华 at 202.
"""

from __future__ import annotations

import re
from datetime import date, timedelta
from urllib.parse import urlencode
from uuid import uuid4

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.urls import reverse
from django.utils import timezone
from time_machine import TimeMachineFixture

from mulin.apps.rounds.models import Attempt, Row, Table
from mulin.apps.voice.models import Voice
from mulin.core.gate import SYSTEM
from mulin.core.people.actions import move_person
from mulin.core.people.actions.marks import add_resident_mark
from mulin.core.people.actions.moves import record_departure
from mulin.core.people.models import Change, ContactRecord, Mark
from mulin.portal.places.actions import merge_communities, move_place, undo_place_change
from tests.browsing import Page
from tests.new_street import NOW, NewStreet, list_verify_findings, street
from tests.roll_pages import add_neighbouring_community, get_person
from tests.round_pages import (
    answer_door,
    get_row,
    open_row_door,
    press_row_button,
    read_table,
    start_round,
    type_cell,
)

__all__ = ["street"]
VISIT_DAY = date(2026, 12, 28)
JANUARY = date(2027, 1, 5)


def send_from_phone(street: NewStreet, row: Row, waited: timedelta, answers: dict[str, str]) -> str:
    """Send a door's answers that have waited on the worker's phone, by its own clock; return the remarks."""
    client = street.open("/desk/", "worker").client
    fields = {"stop": row.uuid.hex} | {f"{row.uuid.hex}-{key}": value for key, value in answers.items()}
    envelope = {
        "owner": client.get(reverse("rounds:who")).json()["owner"],
        "uuid": uuid4(),
        "heard_at": 0,
        "sent_at": waited // timedelta(milliseconds=1),
        "fields": SimpleUploadedFile("fields", urlencode(fields).encode()),
    }
    return str(client.post(reverse("rounds:send"), envelope).json()["remarks"])


@pytest.mark.parametrize("is_typed_late", [False, True])
def test_answers_typed_five_weeks_late_give_the_same_figures(
    street: NewStreet, time_machine: TimeMachineFixture, *, is_typed_late: bool
) -> None:
    """In January 高立群 moves to another community, 贺敏 dies, and 陆文华 moves in with 段建军."""
    for name in ("段建军", "程嘉敏"):
        add_resident_mark(person=get_person(name), kind="alone", by=SYSTEM, now=NOW - timedelta(days=100))
    check_url = start_round(street, "check", "高立群", "贺敏", "段建军", "程嘉敏").url
    start_round(street, "inspection", "陆文华")
    start_round(street, "handout", targets="homes")
    handouts = {name: Row.objects.get(place=get_person(name).place) for name in ("段建军", "陆文华")}

    def type_december() -> None:
        table = street.open(f"{check_url}?day={VISIT_DAY}", "worker")
        assert read_table(table)["高立群 已迁出" if is_typed_late else "高立群"].startswith("3幢101")
        assert "error" not in type_cell(table, "高立群", "contact", "高小军")
        press_row_button(table, "高立群", "联系上本人")
        type_cell(table, "贺敏", "alone", "yes")
        type_cell(table, "段建军", "alone", "no", was="yes")
        press_row_button(table, "程嘉敏", "无变化")

        answer_door(open_row_door(street, "陆文华", kind="inspection"), {"燃气": "有隐患"}, day=str(VISIT_DAY))
        for row in handouts.values():
            send_from_phone(street, row, timezone.now() - NOW, {"received": "已领取", "answered-by": "met"})

    if not is_typed_late:
        type_december()

    other = add_neighbouring_community(street)
    time_machine.move_to(NOW + timedelta(days=8), tick=True)
    in_january = {"on": JANUARY, "by": SYSTEM, "now": timezone.now()}
    move_person(person=get_person("高立群"), to=other, **in_january)
    record_departure(person=get_person("贺敏"), died=True, **in_january)
    move_person(person=get_person("陆文华"), to=get_person("段建军").place, **in_january)

    time_machine.move_to(NOW + timedelta(weeks=5), tick=True)
    street.sign_everybody_out()
    if is_typed_late:
        type_december()

    assert "完成 4 / 4" in street.open(check_url, "worker").text
    assert "完成 4 / 4" in street.open(f"{check_url}?day=2026-12-28", "worker").text
    summary = street.open("/desk/worklog/summary/?period=last_year&place=BG/GH/", "office")
    assert set(re.findall(r"入户走访\d+户次", summary.text)) == {"入户走访3户次"}
    assert sorted(ContactRecord.objects.values_list("person__name", "place__code", "channel", "at__date")) == [
        ("段建军", "103", "visit", VISIT_DAY),
        ("陆文华", "202", "visit", VISIT_DAY),
        ("高立群", "101", "visit", VISIT_DAY),
    ]
    tags = Mark.objects.filter(kind="alone").values_list("person__name", "starts_on", "ends_on", "checked_on")
    assert sorted(tags) == [
        ("段建军", None, date(2026, 12, 27), VISIT_DAY),
        ("程嘉敏", None, None, VISIT_DAY),
        ("贺敏", VISIT_DAY, None, VISIT_DAY),
    ]
    assert set(Change.objects.filter(edit__source="round").values_list("on", flat=True)) == {VISIT_DAY}
    assert Voice.objects.values_list("spot__code", "heard_at__date").get() == ("202", VISIT_DAY)
    assert list_verify_findings() == []


def test_two_old_sheets_are_typed_in_turn_without_a_conflict(
    street: NewStreet, time_machine: TimeMachineFixture
) -> None:
    url = start_round(street, "check", "高立群").url
    time_machine.move_to(NOW + timedelta(weeks=5), tick=True)
    street.sign_everybody_out()

    type_cell(street.open(f"{url}?day=2026-12-28", "worker"), "高立群", "alone", "yes")
    type_cell(street.open(f"{url}?day=2027-01-05", "colleague"), "高立群", "alone", "no", was="yes")

    assert Mark.objects.values_list("starts_on", "ends_on").get() == (VISIT_DAY, date(2027, 1, 4))


def test_a_phones_clock_never_dates_a_visit_before_its_table(street: NewStreet) -> None:
    start_round(street, "welfare", "高立群", "贺敏")

    remarks = [
        send_from_phone(street, get_row("高立群"), timedelta(minutes=40), {"well": "还好"}),
        send_from_phone(street, get_row("贺敏"), -timedelta(days=9000), {"well": "还好"}),
    ]

    assert remarks == ["", "手机时间有误，已按上传时间登记。"]
    assert Attempt.objects.filter(at__gte=Table.objects.get().made_at).count() == 2


def test_a_repeated_table_follows_its_places(street: NewStreet) -> None:
    building = get_person("高立群").place.parent
    by_area = start_round(street, "welfare", targets="people", areas=[building.path])
    residents = set(Row.objects.values_list("person", flat=True))
    by_hand = start_round(street, "welfare", "高立群")
    Table.objects.update(closed_at=timezone.now())
    other = add_neighbouring_community(street)
    today = {"on": VISIT_DAY, "by": SYSTEM, "now": timezone.now()}

    def repeat(page: Page) -> tuple[str, set[int]]:
        street.open(page.url, "office").follow("复制为新表").submit()
        table = Table.objects.latest("pk")
        return table.place_path, set(table.rows.values_list("person", flat=True))

    move = move_place(place=building, to=other, **today)
    assert repeat(by_area) == (other.path, residents)

    undo_place_change(change=move, by=SYSTEM, now=timezone.now())
    assert repeat(by_area) == ("BG/GH/", residents)

    merge_communities(place=street.community, into=other, **today)
    assert repeat(by_area) == (other.path, residents)
    assert repeat(by_hand) == (other.path, {get_person("高立群").pk})
