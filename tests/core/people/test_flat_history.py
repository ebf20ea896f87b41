"""A flat's use and owner in the journal: their history, its undo, and their values on an earlier day."""

from __future__ import annotations

import json
import random
from datetime import date, timedelta
from importlib import import_module
from types import SimpleNamespace

import pytest
from django.apps import apps
from django.db import connection
from django.utils import timezone

from mulin.core.gate import SYSTEM
from mulin.core.imports.models import Changed, Import
from mulin.core.imports.undo.undoing import list_unreverted_rows, undo_whole_import
from mulin.core.people.actions.dwellings import update_dwelling
from mulin.core.people.actions.journal import undo_change
from mulin.core.people.changes.erasure import erase_person
from mulin.core.people.guests import GuestDetails
from mulin.core.people.journal import record_edit
from mulin.core.people.models import Dwelling, DwellingChange, Edit, Person
from mulin.core.people.past.dwellings import build_use_filter, load_dwellings
from mulin.core.people.past.roll import PastRoll
from mulin.core.refusals import Refusal
from mulin.portal.places.actions import move_place
from tests.core.people.journal_guard import journal_guard as journal_guard  # noqa: PLC0414 - a fixture
from tests.core.people.test_journal import remove_expired
from tests.core.people.test_journal_pages import read_rows
from tests.new_street import street as street  # noqa: PLC0414 - a fixture
from tests.roll_pages import add_neighbouring_community, get_person, import_list, open_door, save_cell

pytestmark = pytest.mark.usefixtures("street")
guarded = pytest.mark.usefixtures("journal_guard")
MARCH = date(2026, 3, 1)
JUNE = date(2026, 6, 1)


def record_flat(on: date | None = None, **values) -> None:
    with record_edit(Edit.Source.FORM, by=SYSTEM, now=timezone.now(), on=on):
        update_dwelling(door=get_person("贺敏").place, by=SYSTEM, now=timezone.now(), **values)


def read_flat() -> tuple[str, str | None]:
    return Dwelling.objects.values_list("use", "owner__name").get()


def undo_last_change() -> None:
    undo_change(change=DwellingChange.objects.filter(undone=None).latest("pk"), by=SYSTEM, now=timezone.now())


@guarded
def test_a_letting_typed_late_is_shown_redated_and_undone_as_a_whole(street):
    record_flat(MARCH, use="empty")
    form = open_door(street, "102").follow("编辑房屋信息")

    page = form.submit(use="let", owner="沈国良", phone="13900000001", on="2026-11-09")
    assert read_rows(page) == [
        ["2026年11月9日", "房东", "未填", "沈国良"],
        ["2026年11月9日", "房屋使用", "空置", "出租"],
        ["2026年3月1日", "房屋使用", "未填", "空置"],
    ]
    assert "王芳 · 编辑档案 · 补记" in page.text

    day_form = page.follow("2026年11月9日")
    assert "日期不能早于上一次变动（2026年3月1日）。" in day_form.send(on="2026-02-01").text
    page = day_form.submit(on="2026-10-09")
    assert [row[0] for row in read_rows(page)] == ["2026年10月9日", "2026年10月9日", "2026年3月1日"]
    assert "原为 2026年11月9日，更正为 2026年10月9日" in page.text

    confirmation = page.follow("撤销")
    other_tab = confirmation.open(confirmation.url)
    add_neighbouring_community(street)
    assert street.open(confirmation.url, "neighbour").status == 404
    assert "已撤销 王芳" in confirmation.submit().text
    assert read_flat() == ("empty", None)
    assert not Person.records.filter(name="沈国良").exists()
    assert "这次登记已撤销。" in other_tab.submit().text


@guarded
def test_the_undo_restores_the_number_that_was_typed_with_the_use():
    record_flat(use="empty", owner=GuestDetails("沈国良", "13900000001"))
    record_flat(use="let", owner=GuestDetails("沈国良", "13900000002"))

    undo_last_change()

    assert Dwelling.objects.values_list("use", "owner__phone").get() == ("empty", "13900000001")


@guarded
def test_an_undone_cell_never_happened(street):
    table = street.open("/desk/people/", "worker")
    token = save_cell(table, "贺敏", "use", "let")["token"]

    assert save_cell(table, "贺敏", "use", "", was="let", token=token)["value"] == ""
    assert DwellingChange.objects.values_list("edit__source", "undone__source").get() == ("table", "undo")


@pytest.mark.both_databases
def test_the_use_on_any_day_agrees_with_a_plain_model():
    chance = random.Random(7)
    door_id = get_person("贺敏").place_id
    days = [MARCH + timedelta(days=offset) for offset in range(8)]
    typed = []

    def get_use_on(day: date) -> str:
        uses = [use for on, use in sorted(typed, key=lambda entry: entry[0]) if on <= day]
        return uses[-1] if uses else ""

    for _step in range(30):
        if typed and chance.random() < 0.35:
            typed.pop()
            undo_last_change()
        else:
            use = chance.choice(sorted({"let", "empty", "shop"} - {get_use_on(date.max)}))
            typed.append((chance.choice(days), use))
            record_flat(typed[-1][0], use=use)

        past = PastRoll(chance.choice(days))
        assert read_flat()[0] == get_use_on(date.max)
        assert load_dwellings([door_id], past)[door_id].use == get_use_on(past.day)
        assert Person.objects.filter(build_use_filter(["let"], past)).exists() == (get_use_on(past.day) == "let")


def test_the_list_of_a_day_has_its_uses_after_the_building_has_changed_communities(street):
    record_flat(MARCH, use="let")
    record_flat(JUNE, use="shop")
    building = get_person("贺敏").place.parent
    move_place(place=building, to=add_neighbouring_community(street), on=JUNE, by=SYSTEM, now=timezone.now())

    page = street.open("/desk/people/?on=2026-05-31&door_use=let", "worker")

    (row,) = page.main.xpath(".//tbody/tr")
    assert "贺敏" in row.text_content()
    assert "出租" in row.text_content()


@guarded
def test_an_erased_owner_leaves_a_line_without_her_name(street):
    record_flat(MARCH, owner=get_person("钱美芳"))
    record_flat(JUNE, owner=get_person("孙国平"))
    door_id = get_person("贺敏").place_id
    assert load_dwellings([door_id], PastRoll(MARCH))[door_id].owner.name == "钱美芳"

    erase_person(person=get_person("钱美芳"), by=SYSTEM, now=timezone.now())

    assert read_rows(open_door(street, "102"))[0] == ["2026年6月1日", "房东", "（档案已删除）", "孙国平"]
    with pytest.raises(Refusal, match="原房东已被删除"):
        undo_last_change()


def test_the_history_of_a_flat_has_its_own_period():
    record_flat(use="let")

    remove_expired("people.former_values", days=733)
    remove_expired("people.dwelling_changes", days=730)
    assert DwellingChange.objects.count() == 1

    remove_expired("people.dwelling_changes", days=733)
    assert not Edit.objects.exists()
    assert read_flat() == ("let", None)


@guarded
def test_an_imports_undo_leaves_the_fact_that_was_changed_since(street):
    record_flat(use="empty", by_hand=False)
    import_list(street, "姓名,门牌,房屋性质,房东\n贺敏,3-102,出租,沈国良\n")
    assert read_flat() == ("let", "沈国良")
    assert not Changed.objects.exists()
    record_flat(use="shop")

    source = undo_whole_import(Import.objects.get(), by=SYSTEM, now=timezone.now())

    assert read_flat() == ("shop", None)
    assert Dwelling.objects.get().corrected_by_hand
    assert list(list_unreverted_rows(source)) == [("3幢102", "相关内容此后又被修改，无法恢复原值。")]


@pytest.mark.both_databases
@pytest.mark.parametrize(("present_use", "restored_use"), [("let", "empty"), ("shop", "shop")])
def test_an_import_of_an_earlier_version_is_undone_through_the_journal(present_use, restored_use):
    dwelling = Dwelling.objects.create(door=get_person("贺敏").place, use=present_use, owner=get_person("孙国平"))
    source = Import.objects.create(kind="people", by=SYSTEM.ref, at=timezone.now(), state=Import.State.DONE)
    old = json.dumps({"use": "empty", "owner_id": get_person("钱美芳").pk})
    new = json.dumps({"use": "let", "owner_id": dwelling.owner_id})
    Changed.objects.create(source=source, model="people.Dwelling", key=dwelling.pk, old=old, new=new)

    migration = import_module("mulin.core.imports.migrations.0006_flat_changes_into_journal")
    migration.move_flat_changes(apps, SimpleNamespace(connection=connection))
    undo_whole_import(source, by=SYSTEM, now=timezone.now())

    assert list(dwelling.changes.values_list("on", flat=True)) == [None, None]
    assert read_flat() == (restored_use, "钱美芳")
