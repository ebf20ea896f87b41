"""What is typed or imported after places have changed, for a day before that."""

from __future__ import annotations

from datetime import date, timedelta
from typing import Any

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.urls import reverse
from django.utils import timezone
from time_machine import TimeMachineFixture

from mulin.apps.culture.models import Activity, SignUp
from mulin.apps.diary.actions.entries import DiaryInput, save_diary_entry
from mulin.apps.diary.models import DiaryEntry
from mulin.apps.governance.models import Demand
from mulin.apps.mediation.models import Case
from mulin.apps.reporting.models import Report
from mulin.apps.voice.actions.matters import open_matter
from mulin.apps.voice.models import Matter, Voice
from mulin.apps.voice.queries.past_places import select_place_at
from mulin.core.access.actions import create_staff_login, grant_role
from mulin.core.access.viewers import build_login_viewer
from mulin.core.gate import SYSTEM
from mulin.core.groups.actions import create_group
from mulin.core.meetings.models import Meeting
from mulin.core.people.actions import add_person
from mulin.core.people.matching.cells import resolve_cells
from mulin.core.people.matching.lines import resolve_lines
from mulin.core.people.matching.mention import Mention
from mulin.core.people.matching.scope import Scope
from mulin.core.people.models import ContactRecord
from mulin.core.places.actions import add_place, rename_place
from mulin.core.places.models import Place
from mulin.core.places.past_addresses import PastAddresses
from mulin.core.places.queries import clear_community_cache
from mulin.portal.places.actions import end_place, merge_communities, move_place, undo_place_change
from tests.apps.culture.activity_setup import Class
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


def test_names_are_read_by_the_numbers_of_their_day_and_of_today(rebuilt: NewStreet) -> None:
    def list_homes(name: str, door: str, day: int) -> list[str]:
        scope = Scope(None)
        [line] = resolve_lines([f"{name} {door}"], scope, on=date(2026, 12, day))
        [row] = resolve_cells([Mention(name, address=door)], scope, on=date(2026, 12, day))
        assert line.resolutions[0].person == row.person
        return [row.person.place_path] if row.person else ["?", *sorted(person.place_path for person in row.candidates)]

    add_person(name="贺敏", place=get_place("BG/GH/2/102/"), **as_system())

    for door in ("3幢401", "3401", "4-401"):
        assert list_homes("王建国", door, 10) == ["BG/GH/3/401/"]
    assert list_homes("王建国", "3幢401", 28) == ["?", "BG/GH/3/401/", "BG/GH/3/402/"]
    assert list_homes("贺敏", "3幢102", 10) == ["?", "BG/GH/2/102/", "BG/GH/3/102/"]
    assert list_homes("贺敏", "3幢102", 28) == ["BG/GH/2/102/"]


def test_a_renaming_holds_from_its_day_and_a_wrong_day_is_taken_back(street: NewStreet) -> None:
    def count_numberings(day: int) -> int:
        return 1 + len(PastAddresses().load_former_gazetteers("BG/GH/", date(2026, 12, day)))

    form = street.open("/desk/buildings/").follow("3幢").follow("编辑楼栋")
    changes = form.submit(name="4幢", on="2026-12-15").follow("变更登记")
    assert "12月28日补记" in changes.text
    assert (count_numberings(14), count_numberings(16)) == (2, 1)
    assert "不能早于上次更名的日期（2026-12-15）" in form.open(form.url).send(name="5幢", on="2026-12-05").text

    changes.follow("撤销变更").submit()
    form.open(form.url).submit(name="4幢", on="2026-12-05")

    assert (count_numberings(4), count_numberings(14)) == (2, 1)


@pytest.fixture
def merged(street: NewStreet) -> NewStreet:
    """桂花社区 went into 荷塘社区, where only 何莲 lived, on 20 December."""
    other = add("BG/", "community", "HT", "荷塘社区")
    create_group(key="HT:committee", kind="committee", name="荷塘社区居委会", place=other, **as_system())
    add_person(name="何莲", place=other, **as_system())
    merge_communities(place=get_place("BG/GH/"), into=other, on=date(2026, 12, 20), **as_system())
    clear_community_cache()
    return street


@pytest.mark.both_databases
def test_a_proposal_from_before_a_merger_is_counted_by_the_roll_of_its_community(merged: NewStreet) -> None:
    page = merged.open("/governance/HT/demand/", "office").submit(who="高立群", topic="加装电梯", on="2026-12-01")
    sheet = page.follow("登记签名")
    assert "不在本次会议范围内" in sheet.send(names="何莲", on="2026-12-05").text
    sheet.submit(names="王建国 3-401", on="2026-12-05")

    demand = Demand.objects.get()
    assert (demand.place.path, demand.state) == ("BG/GH/", "reached")
    assert [(count.signed, count.total) for count in demand.support] == [(2, 11), (2, 11)]
    assert "加装电梯" in merged.open("/governance/?list=demands", "office").text


def test_a_merged_communitys_appraisal_is_entered_with_its_own_residents(merged: NewStreet) -> None:
    form = merged.open(reverse("meetings:new"))
    form = form.submit(way="yearly_appraisal", title="年度评议", place="桂花社区（合并前）")
    form.submit(starts_at="2026-12-10T14:00", room="礼堂")

    meeting = Meeting.objects.get()
    roll = merged.open(reverse("meetings:roll", args=[meeting.thread.number]))
    roll.follow("新增人员").submit(names="王建国 3-401", capacity="representative")

    assert (meeting.place_path, meeting.convenor.key) == ("BG/GH/", "GH:committee")
    assert meeting.roll.get().person.place_path == "BG/HT/3/401/"


def test_a_mandatory_report_belongs_to_the_community_of_its_day(merged: NewStreet) -> None:
    for place, name, day in (("HT", "贺敏", 19), ("HT", "何莲", 19), ("GH", "", 19), ("GH", "贺敏", 20)):
        form = merged.open(reverse("reporting:new"), "office")
        form.submit(kind="hardship", place=f"BG/{place}/", name=name, text="断粮", on=f"2026-12-{day}")

    reports = Report.objects.order_by("pk").values_list("place__code", "person__name")
    assert list(reports) == [("GH", "贺敏"), ("HT", "何莲"), ("GH", None), ("HT", "贺敏")]


def test_the_office_says_for_which_of_two_merged_communities_a_request_was(merged: NewStreet) -> None:
    form = merged.open("/desk/say/", "office")
    form = form.press("保存", community="桂花社区（合并前）", words="路灯不亮", heard_on="2026-12-19")
    form = form.press("保存", words="井盖松动")
    form = form.press("保存", words="水管漏", name="贺敏", door="3-102")
    form.press("保存", words="树枝挡路", heard_on="2026-12-20")

    assert list_places_when_heard() == ["BG/GH/", "BG/GH/", "BG/GH/", "BG/HT/"]
    assert Voice.objects.exclude(speaker=None).get().speaker == merged.people["贺敏"]


def test_the_office_says_for_which_of_two_merged_communities_a_diary_entry_was(merged: NewStreet) -> None:
    for day, door in ((19, ""), (19, "3-102"), (20, ""), (20, "3-102")):
        form = merged.open("/desk/diary/", "office")
        form.submit(community="桂花社区（合并前）", text="路灯不亮", door=door, heard_at=f"2026-12-{day}T10:00")

    paths = DiaryEntry.objects.order_by("pk").values_list("place__path", flat=True)
    assert list(paths) == ["BG/GH/", "BG/GH/3/102/", "BG/HT/", "BG/HT/3/102/"]

    page = merged.open(f"/desk/diary/{DiaryEntry.objects.earliest('pk').uuid}/", "office")
    page.follow("更正日期").submit(heard_at="2026-12-21T10:00")
    assert paths.all().first() == "BG/HT/"


def test_a_matter_lies_where_it_was_closed_whenever_that_is_typed(street: NewStreet) -> None:
    def list_paths() -> list[str]:
        return [*Matter.objects.values_list("place_path", "thread__place_path").get(), Voice.objects.get().place_path]

    street.open("/desk/say/", "worker").press("保存", words="楼道灯不亮", door="3-101", heard_on="2026-12-18")
    number = Voice.objects.get().thread.number
    url = f"/desk/matter/{number}/"
    form = street.open(f"/desk/voice/{number}/?do=open", "worker")
    form.submit(title="楼道灯不亮", category="other", klass="ordinary", on="2026-12-18")
    form = street.open(f"{url}?do=deliver", "worker")
    form.submit(without_photo="on", text="修好了", told_by="duty", told_at="2026-12-19T13:00")
    other = add("BG/", "community", "HT", "荷塘社区")
    move = move_place(place=get_place("BG/GH/3/"), to=other, on=date(2026, 12, 21), **as_system())
    street.logins["other"] = create_staff_login(username="other", display_name="何莲", place=other, **as_system())
    grant_role(street.logins["other"], role="worker", place=other, **as_system())

    call = street.open(f"/desk/judge/{number}/", "other")
    call.press("保存回访", solved="yes", how="phone", on="2026-12-20")

    assert list_paths() == ["BG/GH/3/", "BG/GH/3/", "BG/GH/3/101/"]
    assert "由原社区保管" in call.open(url).text
    assert "楼道灯不亮" in street.open("/desk/matters/?view=all", "worker").text
    for path, is_listed in (("BG/GH/", True), ("BG/HT/", False)):
        assert (number in call.client.get(f"/api/v1/matters?place={path}").text) == is_listed
    assert list_verify_findings() == []

    street.open(f"{url}?do=correct", "office").follow("日期").submit(judged_0="2026-12-22")
    assert list_paths() == ["BG/HT/3/", "BG/HT/3/", "BG/HT/3/101/"]

    undo_place_change(change=move, **as_system())
    assert list_paths() == ["BG/GH/3/", "BG/GH/3/", "BG/GH/3/101/"]


@pytest.mark.both_databases
def test_a_merger_that_is_recorded_late_takes_along_the_work_since_its_day(street: NewStreet) -> None:
    def list_communities() -> list[list[str]]:
        columns = [(model, "place__path") for model in (DiaryEntry, ContactRecord, Case, Meeting, Activity)]
        return [
            [path[3:5] for path in model.objects.order_by("pk").values_list(column, flat=True)]
            for model, column in (*columns, (Case, "thread__place_path"))
        ]

    for day in ("2026-12-19", "2026-12-20"):
        note = street.open("/desk/diary/note/?visit=door&door=3-102", "worker")
        note.submit(text="都好", result="seen", heard_at=f"{day}T10:00")
        street.write_up(day=day, title=f"恳谈{day[-2:]}")
        street.write_up(day=day, category="activity", title=f"包饺子{day[-2:]}")
        street.open("/desk/mediation/new/", "worker").submit(first="贺敏", second="段建军", text="漏水", on=day)
    add("BG/", "community", "HT", "荷塘社区")

    changes = street.open(f"/desk/places/{street.community.uuid}/changes/", "office")
    changes.follow("社区合并").submit(target="荷塘社区", on="2026-12-20")

    assert list_communities() == [["GH", "HT"]] * 6
    assert list_verify_findings() == []

    changes.open(changes.url).follow("撤销变更").submit()
    assert list_communities() == [["GH", "GH"]] * 6


@pytest.mark.parametrize("part", ["sign-ups", "1"])
def test_a_pasted_sign_up_list_is_read_and_stored_by_its_day(rebuilt: NewStreet, part: str) -> None:
    course = Class(rebuilt.community, day=-10, helpers=2)
    preview = rebuilt.open(f"/desk/activities/{course.number}/{part}/paste/").submit(text="1. 王建国 3幢401")
    assert "1 行待确认" in preview.text

    preview = preview.submit(on="2026-12-19")
    assert "0 行待确认" in preview.text
    preview.submit()

    sign_ups = SignUp.objects.values_list("person__place_path", "signed_at__date")
    assert list(sign_ups) == [("BG/GH/3/401/", date(2026, 12, 19))]
