"""What is typed or imported after places have changed, for a day before that."""

from __future__ import annotations

from datetime import date, timedelta
from typing import Any

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.utils import timezone
from time_machine import TimeMachineFixture

from mulin.apps.diary.actions.entries import DiaryInput, save_diary_entry
from mulin.apps.diary.models import DiaryEntry
from mulin.apps.mediation.models import Case
from mulin.apps.voice.actions.matters import open_matter
from mulin.apps.voice.models import Matter, Voice
from mulin.apps.voice.queries.past_places import select_place_at
from mulin.core.access.viewers import build_login_viewer
from mulin.core.gate import SYSTEM
from mulin.core.groups.actions import create_group
from mulin.core.places.actions import add_place, rename_place
from mulin.core.places.models import Place
from mulin.portal.places.actions import end_place, merge_communities, move_place, undo_place_change
from tests.browsing import Page
from tests.new_street import NOW, NewStreet, finish_import, list_verify_findings
from tests.new_street import street as street  # noqa: PLC0414 - a fixture
from tests.roll_pages import get_person, preview_list


def as_system() -> dict[str, Any]:
    return {"by": SYSTEM, "now": timezone.now()}


def get_place(path: str) -> Place:
    return Place.objects.get(path=path)


def add(parent: str, kind: str, code: str, name: str) -> Place:
    return add_place(parent=get_place(parent), kind=kind, code=code, name=name, **as_system())


def list_places_when_heard() -> list[str]:
    voices = Voice.objects.annotate(counted_in=select_place_at("heard_at")).order_by("pk")
    return [path[:6] for path in voices.values_list("counted_in", flat=True)]


def preview_tickets(street: NewStreet, table: str) -> Page:
    return street.open("/desk/import/voices/", "office").submit(file=SimpleUploadedFile("12345.csv", table.encode()))


@pytest.mark.parametrize("is_typed_late", [False, True])
def test_work_before_a_merger_counts_for_the_community_of_its_day(
    street: NewStreet,
    time_machine: TimeMachineFixture,
    django_capture_on_commit_callbacks: Any,
    *,
    is_typed_late: bool,
) -> None:
    def type_the_28th() -> None:
        worker = {"by": build_login_viewer(street.logins["worker"], today=timezone.localdate()), "now": timezone.now()}
        for door in ("3-101", ""):
            street.open("/desk/say/", "worker").press("保存", words="楼道灯不亮", door=door, heard_on="2026-12-28")
            texts = {"title": "楼道灯不亮", "description": "", "category": "other", "klass": "ordinary"}
            open_matter(number=Voice.objects.latest("pk").thread.number, on=date(2026, 12, 28), **texts, **worker)

        street.write_up(day="2026-12-28", names="贺敏")
        dispute = {"first": "贺敏", "second": "段建军", "text": "漏水", "on": "2026-12-28"}
        street.open("/desk/mediation/new/", "worker").submit(**dispute)
        community = get_place("BG/HT/" if is_typed_late else "BG/GH/")
        save_diary_entry(note=DiaryInput("3-102 水管漏", community, NOW, NOW, is_visit=True), **worker)
        finish_import(preview_tickets(street, "时间,社区,事发地址,内容\n2026-12-28 09:00,桂花社区,北门,路灯不亮"))

    other = add("BG/", "community", "HT", "荷塘社区")
    create_group(key="HT:committee", kind="committee", name="荷塘社区居委会", place=other, **as_system())
    if not is_typed_late:
        type_the_28th()

    time_machine.move_to(NOW + timedelta(weeks=5), tick=True)
    street.sign_everybody_out()
    with django_capture_on_commit_callbacks(execute=True):
        merger = merge_communities(place=street.community, into=other, on=date(2027, 1, 1), **as_system())
    if is_typed_late:
        type_the_28th()

    assert list_places_when_heard() == ["BG/GH/"] * 3
    matters = Matter.objects.annotate(counted_in=select_place_at("opened_at")).order_by("pk")
    assert list(matters.values_list("counted_in", "place_path", "holder__key")) == [
        ("BG/GH/3/", "BG/HT/3/", "GH:committee"),
        ("BG/GH/", "BG/HT/", "GH:committee"),
    ]
    assert Case.objects.get().place.path == "BG/GH/"
    assert list(DiaryEntry.objects.values_list("place__path", "people__name")) == [("BG/GH/3/102/", "贺敏")]
    for path, is_listed in (("BG/GH/", True), ("BG/HT/", False)):
        summary = street.open(f"/desk/worklog/summary/?period=last_year&place={path}", "office")
        assert ("电动车充电恳谈会" in summary.text) == is_listed

    undo_place_change(change=merger, **as_system())
    assert list(Matter.objects.order_by("pk").values_list("place_path", flat=True)) == ["BG/GH/3/", "BG/GH/"]
    assert list_verify_findings() == []


def test_a_report_at_a_moved_building_counts_where_that_lay_on_its_day(street: NewStreet) -> None:
    other = add("BG/", "community", "HT", "荷塘社区")
    move_place(place=get_place("BG/GH/3/"), to=other, on=date(2026, 12, 20), **as_system())

    for day, door in (("2026-12-19", "3-101"), ("2026-12-19", "3-501"), ("2026-12-20", "3-101"), ("2026-12-19", "")):
        form = street.open("/desk/say/", "office")
        form.press("保存", community="荷塘社区", words="楼道灯不亮", door=door, heard_on=day)

    assert list_places_when_heard() == ["BG/GH/", "BG/GH/", "BG/HT/", "BG/HT/"]


@pytest.fixture
def rebuilt(street: NewStreet) -> NewStreet:
    """1幢 was pulled down on 20 December; today 2幢 and 3幢 have become 3幢 and 4幢."""
    for number in ("1", "2"):
        add(add("BG/GH/", "building", number, f"{number}幢").path, "door", "102", "102")
    end_place(place=get_place("BG/GH/1/"), on=date(2026, 12, 20), **as_system())
    rename_place(place=get_place("BG/GH/3/"), name="4幢", **as_system())
    rename_place(place=get_place("BG/GH/2/"), name="3幢", **as_system())
    return street


@pytest.mark.parametrize(("answer", "path"), [("按当时的编号", "BG/GH/3/102/"), ("按现在的编号", "BG/GH/2/102/")])
def test_a_list_of_earlier_tickets_is_asked_which_numbers_it_uses(rebuilt: NewStreet, answer: str, path: str) -> None:
    rows = [("10", "3幢102"), ("10", "1幢102门口"), ("10", "4幢102"), ("28", "3幢102")]
    lines = [f"2026-12-{day} 09:0{index},桂花社区,{spot},漏水{index}" for index, (day, spot) in enumerate(rows)]

    preview = preview_tickets(rebuilt, "\n".join(["时间,社区,事发地址,内容", *lines]))
    assert "第 2 行的日期在楼栋或门牌变更之前" in preview.text
    finish_import(preview.press("按以上选择重新检查", **preview.choose(answer)))

    spots = Voice.objects.order_by("pk").values_list("spot__path", flat=True)
    assert list(spots) == [path, "BG/GH/1/102/", "BG/GH/3/102/", "BG/GH/2/102/"]


def test_those_who_left_are_imported_at_the_doors_of_their_day(rebuilt: NewStreet) -> None:
    table = "姓名,门牌,迁出日期\n马兰,3幢102,2026-12-01\n白露,1幢102,2026-12-20\n田野,1幢501,2026-12-01\n贺丽,3幢102,"

    preview = preview_list(rebuilt, table)
    preview = preview.press("按以上选择重新检查", **preview.choose("导入，并登记"))
    finish_import(preview.press("按以上选择重新检查", **preview.choose("按当时的编号")))

    homes = [get_person(name).place_path for name in ("马兰", "白露", "田野", "贺丽")]
    assert homes == ["BG/GH/3/102/", "BG/GH/1/102/", "BG/GH/1/501/", "BG/GH/2/102/"]
    assert get_person("田野").place.ended_on == date(2026, 12, 20)


def test_a_form_asks_about_an_address_that_meant_another_door_on_its_day(rebuilt: NewStreet) -> None:
    newcomer = {"name": "贺丽", "door": "3幢102", "arrival": "迁入", "arrived_on": "2026-12-10"}
    question = rebuilt.open("/desk/people/new/", "worker").send(**newcomer)
    assert "“3幢102”在 2026-12-10 指现在的4幢102" in question.text
    question.submit(**question.choose("已核对"))
    assert get_person("贺丽").place_path == "BG/GH/2/102/"

    report = {"words": "楼道灯不亮", "where": "3幢门口", "heard_on": "2026-12-10"}
    page = rebuilt.open("/desk/say/", "worker")
    [form] = page.main.xpath(".//form[@data-draft]")
    assert "“3幢门口”在 2026-12-10 指现在的4幢" in Page(page.client, page.url, dict(form.form_values()) | report).text


def test_a_late_diary_entry_is_filed_at_no_renumbered_door_until_its_writer_says_which(rebuilt: NewStreet) -> None:
    worker = build_login_viewer(rebuilt.logins["worker"], today=timezone.localdate())
    note = DiaryInput("水管漏", rebuilt.community, NOW - timedelta(days=9), NOW, door="3幢102", is_visit=True)

    entry = save_diary_entry(note=note, by=worker, now=timezone.now())
    assert list(DiaryEntry.objects.values_list("door", "place__path", "people__name")) == [("3幢102", "BG/GH/", None)]

    question = rebuilt.open(f"/desk/diary/{entry.uuid}/?do=change", "worker").send()
    assert "“3幢102”在 2026-12-19 指现在的4幢102" in question.text

    question.submit(door="4幢102")
    assert DiaryEntry.objects.get().place.path == "BG/GH/3/102/"
