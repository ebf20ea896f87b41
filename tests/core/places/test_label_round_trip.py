"""Every label that is printed for a building or door is read back as that place."""

from __future__ import annotations

import pytest
from django.apps import apps
from django.utils import timezone, translation

from mulin.core.gate import SYSTEM
from mulin.core.imports.place_index import PlaceIndex
from mulin.core.places.actions import get_or_create_door, rename_place
from mulin.core.places.apps import _relabel_places
from mulin.core.places.gazetteer import load_gazetteer
from mulin.core.places.list_filters import build_door_search
from mulin.core.places.mentions import find_places_in_line, find_searched_homes
from mulin.core.places.models import Kind, Place
from mulin.core.places.queries import format_full_address
from mulin.core.places.removal import delete_unused_places
from mulin.core.refusals import Refusal
from tests.core.places.awkward_tree import plant_awkward_tree
from tests.world import _create_place, build_world

pytestmark = pytest.mark.django_db


@pytest.fixture
def community() -> Place:
    return plant_awkward_tree(build_world())


def get_place(path: str) -> Place:
    return Place.objects.get(path=f"BG/DD/{path}/")


def list_labels(community: Place) -> list[tuple[str, Place]]:
    labels = []
    for place in Place.objects.filter(path__below=community.path, kind__in=[Kind.BUILDING, Kind.DOOR]):
        for language in ("zh-hans", "en"):
            with translation.override(language):
                texts = (place.title, place.title_with_area, place.exported_address, format_full_address(place))
            labels += [(text, place) for text in texts]
    return list(dict.fromkeys(labels))


@pytest.mark.usefixtures("community")
def test_a_label_names_the_area_where_two_could_be_meant() -> None:
    labels = {
        "TQ/1/101": ("天勤家园1幢101", "天勤家园 Building 1-101"),
        "TE/1/101": ("天勤家园二期1号楼101", "Tianqin Gardens Phase 2 Building 1-101"),
        "TQ/2/1-101": ("2幢1单元101", "Building 2-1-101"),
        "TQ/J/202": ("天勤家园敬老楼202", "天勤家园 敬老楼202"),
        "XT/5/101": ("新天勤家园5幢101", "新天勤家园5幢101"),
        "GG/1/101": ("公馆1912 1幢101", "公馆1912 Building 1-101"),
        "LZ/6/1": ("李庄6组1号", "李庄 Group 6-1"),
        "7/101": ("东大街社区7幢101", "东大街社区 Building 7-101"),
        "RM/18": ("人民路18号", "人民路18号"),
    }
    for path, (chinese, english) in labels.items():
        assert str(get_place(path)) == chinese
        with translation.override("en"):
            assert str(get_place(path)) == english


def test_every_label_is_read_back_alone_and_in_a_line(community: Place) -> None:
    gazetteer = load_gazetteer(community.path)
    labels = list_labels(community)

    assert [label for label, place in labels if gazetteer.find_place(label) != place] == []
    assert [
        label
        for label, place in labels
        if [(span.text, span.places) for span in find_places_in_line(f"张三 {label} 13800000000", gazetteer)]
        != [(label, (place,))]
    ] == []


def test_door_fields_searches_and_imports_read_every_label(community: Place) -> None:
    import_index = PlaceIndex()
    list_search = build_door_search("", [], doors=[""])

    for label, place in list_labels(community):
        assert get_or_create_door(community=community, text=label, by=SYSTEM, now=timezone.now()) == place, label
        assert import_index.resolve_address(community, label, "door").path == place.path, label
        assert find_searched_homes(label, community.path) == [place], label
        assert place in list_search.filter_rows(Place.objects.all(), {"q": label}), label


def test_typed_houses_on_roads_are_doors(community: Place) -> None:
    names = {
        "经三路20号": "经三路20号",
        "人民路十八号": "人民路18号",
        "人民路22号201室": "人民路22号201",
        "人民路 18": "人民路18号",
        "人民路18号附2号": "人民路18-2号",
        "中山路25弄4号": "中山路25弄4号",
        "Building 1-101, 天勤家园": "天勤家园1幢101",
    }
    _create_place(Kind.BUILDING, "RM22", "人民路22号", community)

    for text, name in names.items():
        assert get_or_create_door(community=community, text=text, by=SYSTEM, now=timezone.now()).title == name


def test_no_door_is_guessed(community: Place) -> None:
    messages = {
        "18号": "有多个地点相符：18幢、经三路、人民路",
        "敬老楼2单元301": "有多个地点相符：天勤家园二期敬老楼、天勤家园敬老楼",
        "1幢1101": "有多个地点相符",
        "东大街18号": "未找到“东大街”",
        "东人民路18号": "未找到“东人民路”",
        "人民路22号201室": "“人民路22号”尚未登记为楼栋",
        "人民路18、20号": "无法识别",
        "天勤家园5幢101": "“天勤家园”没有 5 幢",
        "阳光花园18幢101": "“阳光花园”没有 18 幢",
    }
    for text, message in messages.items():
        with pytest.raises(Refusal, match=message):
            get_or_create_door(community=community, text=text, by=SYSTEM, now=timezone.now())


@pytest.mark.both_databases
@pytest.mark.usefixtures("community")
def test_labels_follow_the_tree() -> None:
    now = timezone.now()

    namesake = _create_place(Kind.BUILDING, "18", "18栋", get_place("TE"))
    assert get_place("TQ/18/101").title == "天勤家园18幢101"

    rename_place(place=get_place("TQ"), name="天勤一期", by=SYSTEM, now=now)
    assert get_place("TQ/18/101").title == "天勤一期18幢101"

    delete_unused_places(places=[namesake], by=SYSTEM, now=now)
    assert get_place("TQ/18/101").title == "18幢101"


@pytest.mark.usefixtures("community")
def test_an_upgrade_labels_the_stored_doors() -> None:
    Place.objects.update(area_name="", area_name_en="", needs_area=False)

    _relabel_places(using="default", apps=apps)

    assert get_place("TQ/1/101").title == "天勤家园1幢101"
