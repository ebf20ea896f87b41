"""Ending, moving and merging places through their page, and taking that back."""

from __future__ import annotations

import re
from datetime import date, timedelta
from typing import Any
from urllib.parse import urlencode

import pytest
from django.utils import timezone

from mulin.apps.voice.actions.intake import answer_voice_directly, record_voice
from mulin.apps.voice.actions.matters import open_matter
from mulin.apps.voice.models import Matter, Voice
from mulin.core.access.actions import create_staff_login, grant_role
from mulin.core.access.actions.grids import create_grid
from mulin.core.access.actions.stand_ins import appoint_stand_in
from mulin.core.access.models import RoleGrant, SavedView
from mulin.core.access.viewers import build_login_viewer
from mulin.core.gate import SYSTEM
from mulin.core.groups.models import Group
from mulin.core.imports.place_index import PlaceIndex
from mulin.core.imports.plan import Wrong
from mulin.core.people.actions import add_person, record_departure, undo_departure
from mulin.core.people.matching.lines import resolve_lines
from mulin.core.people.matching.resolver import Scope
from mulin.core.people.models import Change, Dwelling, Person
from mulin.core.people.rules.choices import DoorUse
from mulin.core.places.actions import add_place, rename_place
from mulin.core.places.doors import group_doors_by_building
from mulin.core.places.models import Grid, Place
from mulin.core.places.queries import find_place_by_address, list_communities
from mulin.core.records.indicator_definitions import MonthRange
from mulin.core.records.models import Entry
from tests.browsing import Page
from tests.new_street import NewStreet, list_verify_findings
from tests.new_street import street as street  # noqa: PLC0414 - a fixture
from tests.roll_pages import get_person, import_list
from tests.round_pages import start_round

pytestmark = pytest.mark.both_databases


def as_system() -> dict[str, Any]:
    return {"by": SYSTEM, "now": timezone.now()}


def get_place(path: str) -> Place:
    return Place.objects.get(path=path)


def add(parent: str, kind: str, code: str, name: str) -> Place:
    return add_place(parent=get_place(parent), kind=kind, code=code, name=name, **as_system())


def open_changes(street: NewStreet, path: str, role: str = "office") -> Page:
    return street.open(f"/desk/places/{get_place(path).uuid}/changes/", role)


def undo_last_change(street: NewStreet, path: str) -> Page:
    return open_changes(street, path).follow("撤销变更").send()


def report(street: NewStreet, door: str, *, answered: bool = False) -> Voice:
    """Record a request at a door, and answer it on 1 December or open a matter."""
    worker = {"by": build_login_viewer(street.logins["worker"], today=timezone.localdate()), "now": timezone.now()}
    record_voice(words="楼道灯不亮", channel="visit", place=get_place(door), **worker)
    voice = Voice.objects.latest("pk")
    if answered:
        Voice.objects.filter(pk=voice.pk).update(heard_at=voice.heard_at.replace(2026, 12, 1))
        answer_voice_directly(number=voice.thread.number, text="已修好", on=date(2026, 12, 1), **worker)
    else:
        texts = {"title": "楼道灯不亮", "description": "", "category": "other", "klass": "ordinary"}
        open_matter(number=voice.thread.number, **texts, **worker)
    return voice


def count_doors(month: int) -> dict[str, int]:
    span = MonthRange(date(2026, month, 1), date(2026, month, 30))
    return {path: len(doors) for path, doors in group_doors_by_building(span).items()}


@pytest.fixture
def town(street: NewStreet) -> NewStreet:
    """The new street with a second community, 荷塘社区."""
    add("BG/", "community", "HT", "荷塘社区")
    return street


def test_an_ended_building_leaves_rounds_lists_and_counts_and_comes_back(street: NewStreet) -> None:
    add("BG/GH/", "building", "1", "1幢")
    preview = street.open("/desk/buildings/").follow("3幢").follow("拆除或停用")
    assert "在住居民 11 门牌 11" in preview.text
    preview.submit(on="2026-12-20")

    assert "3幢" not in start_round(street, "inspection", targets="buildings").text
    assert "3幢" not in street.open("/desk/buildings/").text
    assert (count_doors(11), count_doors(12)) == ({"BG/GH/3/": 11}, {})
    assert (
        "3幢已停用（自 2026-12-20 起）"
        in street.open("/desk/people/new/", "worker").send(name="贺丽", door="3幢101").text
    )
    old_page = street.open("/desk/buildings/?ended=1").follow("3幢")
    assert "自 2026-12-20 起已拆除或停用" in old_page.text
    assert "高立群" in old_page.text
    for address in ("", "sheet/", "sheet.pdf"):
        poster_page = street.open(f"/nearby/{get_place('BG/GH/3/').uuid}/{address}", "")
        assert "已拆除或停用。请选择您现在住的楼栋" in poster_page.text
    assert poster_page.follow("选择其他楼栋").url == "/nearby/?community=GH"

    undo_last_change(street, "BG/GH/3/")

    assert not Place.objects.exclude(ended_on=None).exists()
    assert list(Entry.objects.filter(thread__kind="places").order_by("seq").values_list("verb", flat=True)) == [
        "place.ended",
        "place.change_undone",
    ]


def test_a_list_builds_anew_on_a_freed_number_which_bars_the_way_back(street: NewStreet) -> None:
    open_changes(street, "BG/GH/3/").follow("拆除或停用").submit()
    add("BG/GH/", "building", "3", "3幢")

    import_list(street, "姓名,门牌\n贺丽,3幢101")

    assert get_person("贺丽").place_path == "BG/GH/3~2/101/"
    assert "桂花社区已有3幢" in undo_last_change(street, "BG/GH/3/").text


def test_a_late_entry_may_name_an_address_that_has_ended_since(street: NewStreet) -> None:
    open_changes(street, "BG/GH/3/").follow("拆除或停用").submit(on="2026-12-20")
    add(add("BG/GH/", "building", "3", "3幢").path, "door", "102", "102")

    for day, door in (("2026-12-19", "3-102"), ("2026-12-20", "3-102"), ("2026-12-19", "3-501")):
        street.open("/desk/say/", "worker").press("保存", words="楼道灯不亮", door=door, heard_on=day)
    street.open("/desk/people/new/", "worker").submit(
        name="马兰", door="3-501", arrival="迁入", arrived_on="2026-12-01"
    )
    [line] = resolve_lines(["贺敏 3102"], Scope(None, "BG/GH/"), on=date(2026, 12, 19))

    paths = Voice.objects.order_by("pk").values_list("place_path", flat=True)
    assert list(paths) == ["BG/GH/3/102/", "BG/GH/3~2/102/", "BG/GH/3/501/"]
    assert (get_person("马兰").place_path, get_person("马兰").place.ended_on) == ("BG/GH/3/501/", date(2026, 12, 20))
    assert line.resolutions[0].person == get_person("贺敏")

    rename_place(place=get_place("BG/GH/3~2/"), name="5幢", **as_system())
    undo_last_change(street, "BG/GH/3/")
    assert not Place.objects.exclude(ended_on=None).exists()


def test_nobody_is_filed_at_an_ended_door(street: NewStreet) -> None:
    open_changes(street, "BG/GH/3/101/", "secretary").follow("拆除或停用").submit()

    assert "3幢101已停用" in street.open("/desk/people/new/", "worker").send(name="贺丽", door="3-101").text
    with pytest.raises(Wrong, match="3幢101已停用"):
        PlaceIndex().resolve_address(street.community, "3-101", "door")


def test_a_moved_building_takes_the_living_along_and_leaves_the_past(town: NewStreet) -> None:
    running, answered = report(town, "BG/GH/3/101/"), report(town, "BG/GH/3/102/", answered=True)
    for community, places in (("BG/GH/", [get_place("BG/GH/3/")]), ("BG/HT/", [])):
        create_grid(community=get_place(community), name="第一网格", places=places, **as_system())
    record_departure(person=get_person("孙国平"), on=date(2026, 12, 1), **as_system())
    query = "community=BG%2FGH%2F&building=BG%2FGH%2F3%2F"
    view = SavedView.objects.create(login=town.logins["office"], name="三幢", path="/desk/people/", query=query)
    old_url = f"/desk/buildings/{get_place('BG/GH/3/').uuid}/"

    preview = open_changes(town, "BG/GH/3/").follow("调整归属")
    assert "在住居民 10 门牌 11 网格 1 在办事项 1" in preview.text
    preview.submit(target="荷塘社区", on="2026-12-20")

    her = get_person("贺敏")
    assert (her.place_path, her.household.door.path) == ("BG/HT/3/102/", "BG/HT/3/102/")
    move = Change.objects.get(person=her, field=Change.PLACE)
    assert (move.old_place.path, move.on) == ("BG/GH/3/102/", date(2026, 12, 20))
    assert get_person("孙国平").place_path == "BG/GH/3/303/"
    assert list(Matter.objects.values_list("place_path", "thread__place_path")) == [("BG/HT/3/", "BG/HT/3/")]
    assert Voice.objects.get(pk=running.pk).place_path == "BG/HT/3/101/"
    assert Voice.objects.get(pk=answered.pk).place_path == "BG/GH/3/102/"
    assert Grid.objects.get(links__place__path="BG/HT/3/", place_path="BG/HT/").name == "桂花社区第一网格"
    assert (count_doors(11), count_doors(12)) == ({"BG/GH/3/": 11}, {"BG/HT/3/": 11})
    assert "贺敏" in town.open("/desk/people/", "office").follow(view.name).text
    newcomer = {"name": "贺丽", "door": "3-101", "arrival": "迁入", "arrived_on": "2026-12-01"}
    assert "3幢自 2026-12-20 起为荷塘社区 3幢" in town.open("/desk/people/new/", "worker").send(**newcomer).text
    assert "荷塘社区 3幢" in town.open(f"/nearby/{get_place('BG/GH/3/').uuid}/", "").text
    assert "贺敏" in town.open(old_url, "office").follow("查看现地点").text
    assert "自 2026-12-20 起为荷塘社区 3幢" in town.open(old_url, "worker").text
    assert town.open(f"/desk/people/{her.uuid}/", "worker").status == 404
    assert list_verify_findings() == []

    undo_departure(person=get_person("孙国平"), **as_system())
    assert get_person("孙国平").place_path == "BG/HT/3/303/"


def test_a_merged_community_keeps_its_population_figures_up_to_its_last_day(town: NewStreet) -> None:
    Person.objects.update(added_at=timezone.now() - timedelta(days=60))
    open_changes(town, "BG/GH/").follow("社区合并").submit(target="荷塘社区", on="2026-12-20")

    def read_first_and_last_figure(path: str) -> list[str]:
        query = urlencode({"period": "2026-12-01..2026-12-28", "area": urlencode({"community": path})})
        page = town.open(f"/desk/people/population/?{query}", "office")
        first, *_changes, last = page.main.xpath("//ol[@class='balance']")[0]
        return [re.findall(r"\d+", figure.text_content())[-1] for figure in (first, last)]

    assert read_first_and_last_figure("BG/GH/") == ["11", "0"]
    assert read_first_and_last_figure("BG/HT/") == ["0", "11"]


def test_an_undone_move_brings_back_what_was_entered_since(town: NewStreet) -> None:
    report(town, "BG/GH/3/101/")
    create_grid(community=town.community, name="第一网格", places=[get_place("BG/GH/3/")], **as_system())
    open_changes(town, "BG/GH/3/").follow("调整归属").submit(target="荷塘社区")
    add_person(name="贺丽", place=get_place("BG/HT/3/102/"), **as_system())
    add_person(name="马兰", place=add("BG/HT/3/", "door", "501", "501"), **as_system())

    assert undo_last_change(town, "BG/HT/3/").status == 200

    assert not Person.objects.exclude(place_path__startswith="BG/GH/3/").exists()
    assert get_person("贺丽").household == get_person("贺敏").household
    assert get_person("马兰").place == find_place_by_address("BG/GH/", "3幢501")
    assert not Change.objects.standing().filter(field=Change.PLACE, on__isnull=False).exists()
    assert list(Place.objects.standing().filter(path__startswith="BG/HT/").values_list("name")) == [("荷塘社区",)]
    assert Matter.objects.get().thread.place_path == "BG/GH/3/"
    assert Grid.objects.get(links__place__path="BG/GH/3/").place_path == "BG/GH/"
    assert list_verify_findings() == []

    open_changes(town, "BG/GH/3/").follow("调整归属").submit(target="荷塘社区")
    assert get_person("贺敏").place == find_place_by_address("BG/HT/", "3幢102")


def test_a_move_is_refused_onto_a_namesake_twice_or_with_people_left_behind(town: NewStreet) -> None:
    add("BG/HT/", "building", "3", "3幢")
    add("BG/HT/", "compound", "DX", "稻香园")
    form = open_changes(town, "BG/GH/3/").follow("调整归属")
    assert "荷塘社区已有3幢" in form.send(target="荷塘社区").text

    open_changes(town, "BG/GH/3/101/").follow("拆除或停用").submit()
    assert "仍登记有居民（1 人）" in form.send(target="荷塘社区 稻香园").text

    record_departure(person=get_person("高立群"), **as_system())
    other_tab = form.open(form.url)
    form.submit(target="荷塘社区 稻香园")
    assert "3幢已停用" in other_tab.send(target="荷塘社区 稻香园").text
    assert get_person("贺敏").place.title == "稻香园3幢102"
    assert "请先撤销此后的变更" in undo_last_change_of_kind(town, "BG/GH/3/101/", "拆除或停用").text
    assert "调整归属" not in open_changes(town, "BG/GH/3/", "secretary").main.xpath(".//a//text()")


def undo_last_change_of_kind(street: NewStreet, path: str, kind: str) -> Page:
    page = open_changes(street, path)
    return page.open(page.main.xpath(".//li[div/b=$kind]//a/@href", kind=kind)[0]).send()


def test_a_double_is_merged_with_its_past_and_parted_again(street: NewStreet) -> None:
    add("BG/GH/", "building", "J", "敬老楼")
    for name, number in (("贺丽", "102"), ("马兰", "501")):
        add_person(name=name, place=add("BG/GH/J/", "door", number, number), **as_system())
    answered = report(street, "BG/GH/J/102/", answered=True)
    for path, use in (("BG/GH/J/102/", DoorUse.LET), ("BG/GH/3/102/", DoorUse.OWNER_OCCUPIED)):
        Dwelling.objects.create(door=get_place(path), use=use)

    open_changes(street, "BG/GH/J/", "secretary").follow("合并重复登记").submit(target="3幢")

    assert [get_person(name).place.name for name in ("贺丽", "马兰")] == ["3幢102", "3幢501"]
    assert get_place("BG/GH/3/102/").dwelling.use == DoorUse.OWNER_OCCUPIED
    assert get_person("贺丽").household.label == "第2户"
    assert Voice.objects.get(pk=answered.pk).place_path == "BG/GH/3/102/"
    assert find_place_by_address("BG/GH/", "敬老楼102").path == "BG/GH/3/102/"
    assert not Change.objects.filter(field=Change.PLACE, on__isnull=False).exists()
    assert list_verify_findings() == []
    add_person(name="马小兰", place=get_place("BG/GH/3/501/"), **as_system())

    undo_last_change(street, "BG/GH/3/")

    homes = [get_person(name).place_path for name in ("贺敏", "贺丽", "马兰", "马小兰")]
    assert homes == ["BG/GH/3/102/", "BG/GH/J/102/", "BG/GH/J/501/", "BG/GH/J/501/"]
    assert Voice.objects.get(pk=answered.pk).place_path == "BG/GH/J/102/"
    assert get_place("BG/GH/3/").former_names == ""
    assert find_place_by_address("BG/GH/", "3幢501") is None


def test_merged_communities_keep_their_numbers_and_staff_and_can_be_parted(
    town: NewStreet, django_capture_on_commit_callbacks: Any
) -> None:
    add("BG/HT/", "building", "3", "3幢")
    running, answered = report(town, "BG/GH/3/101/"), report(town, "BG/GH/3/102/", answered=True)
    assert "社区合并" not in open_changes(town, "BG/GH/", "secretary").text
    town.logins["host"] = create_staff_login(
        username="host", display_name="何田", place=get_place("BG/HT/"), **as_system()
    )
    host_role = grant_role(town.logins["host"], role="worker", place=get_place("BG/HT/"), **as_system())
    days = {"starts_on": date(2026, 12, 28), "ends_on": date(2027, 1, 8)}
    secretary = build_login_viewer(town.logins["secretary"], today=timezone.localdate())
    secretarys_role = town.logins["secretary"].role_grants.get()
    appoint_stand_in(grant=secretarys_role, login=town.logins["colleague"], **days, by=secretary, now=timezone.now())
    view = SavedView.objects.create(
        login=town.logins["office"], name="桂花", path="/desk/people/", query="community=BG/GH/"
    )

    with django_capture_on_commit_callbacks(execute=True):
        open_changes(town, "BG/GH/").follow("社区合并").submit(target="荷塘社区")

    her = get_person("贺敏")
    assert (her.place_path, her.place.title) == ("BG/HT/GH/3/102/", "原桂花社区3幢102")
    assert [community.code for community in list_communities()] == ["HT"]
    assert dict(Group.objects.filter(key__startswith="GH").values_list("kind", "place_path")) == {
        "committee": "BG/GH/",
        "branch": "BG/HT/",
    }
    assert Voice.objects.get(pk=answered.pk).place_path == "BG/GH/3/102/"
    assert "贺敏" in town.open(f"/desk/people/{her.uuid}/", "worker").text
    for voice in (running, answered):
        assert voice.thread.number.startswith("GH-")
        for role in ("worker", "host"):
            assert town.open(f"/desk/voice/{voice.thread.number}/", role).status == 200
    assert town.open("/desk/say/", "worker").main.xpath(".//option[@selected][.='荷塘社区']")
    assert build_login_viewer(town.logins["colleague"], today=date(2027, 1, 8)).can("meeting.call", "BG/HT/")
    assert not build_login_viewer(town.logins["colleague"], today=date(2027, 1, 9)).can("meeting.call", "BG/HT/")
    assert SavedView.objects.get().query == "community=BG%2FHT%2F"
    assert "荷塘社区 2026年12月 月报" in town.open("/office/month/").text
    assert town.open("/community/GH/", "").url == "/community/HT/"
    assert town.open("/nearby/?community=GH", "").main.xpath(".//option[@selected][.='荷塘社区']")
    import_list(town, "姓名,社区,门牌\n贺丽,桂花社区,桂花社区3幢102")
    assert get_person("贺丽").place == her.place
    assert list_verify_findings() == []

    with django_capture_on_commit_callbacks(execute=True):
        undo_last_change(town, "BG/HT/")

    assert town.open(f"/desk/voice/{answered.thread.number}/", "host").status == 404
    assert SavedView.objects.get().query == view.query
    assert {get_person(name).place_path for name in ("贺敏", "贺丽")} == {"BG/GH/3/102/"}
    assert [community.code for community in list_communities()] == ["GH", "HT"]
    assert list(RoleGrant.objects.filter(place__path="BG/HT/", ended_at=None)) == [host_role]
    assert get_place("BG/HT/").former_names == ""
    assert list_verify_findings() == []
