"""The place picker: what it offers, and what its answers mean."""

from __future__ import annotations

from typing import Any

import pytest
from django import forms
from lxml import html

from mulin.apps.voice.forms.place_picker import PlacePickerField
from mulin.apps.voice.queries.picked_place import PickedPlace, refine_picked_place
from mulin.core.places.models import Kind, Place
from tests.apps.voice.estates import NORTH, SOUTH, create_estates, create_place
from tests.world import World


class PlaceForm(forms.Form):
    place = PlacePickerField(home_label="我家里")

    def __init__(self, *args: Any, community: str = "BG/GH/", **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["place"].set_community(community)


@pytest.fixture(autouse=True)
def _estates(world: World) -> None:
    create_estates(world)


def pick(community: str = "BG/GH/", **answers: str) -> PickedPlace:
    form = PlaceForm({f"place_{part}": answer for part, answer in answers.items()}, community=community)
    assert form.is_valid(), form.errors
    return form.cleaned_data["place"]


def list_labels(form: PlaceForm, selector: str = "//label") -> list[str]:
    return [label.text_content() for label in html.fromstring(str(form["place"])).xpath(selector)]


def test_estates_come_with_their_buildings_in_order_and_no_door_is_listed() -> None:
    assert list_labels(PlaceForm()) == [
        *("桂花北院", "3幢", "5幢", "10幢", "院子里", "桂花南院", "3幢", "院子里", "桂花新村社区", "3 幢", "院子里"),
        *("别处", "哪条路，靠近什么", "楼道、外面", "我家里", "门牌"),
    ]


def test_community_without_places_is_asked_in_words(world: World) -> None:
    assert list_labels(PlaceForm(community=world.yx.path))[0] == "哪个小区、哪条路，靠近什么"
    assert pick(world.yx.path, words=" 菜场  门口").location == "菜场 门口"


def test_village_offers_its_groups(world: World) -> None:
    hamlet = create_place(create_place(world.street, Kind.VILLAGE, "HT", "荷塘村"), Kind.HAMLET, "Z", "朱家湾")
    create_place(hamlet, Kind.BUILDING, "6", "六组")

    form = PlaceForm(community="BG/HT/")
    assert list_labels(form, "//legend | //label")[:4] == ["朱家湾", "哪一组", "六组", "村里"]
    assert pick("BG/HT/", area=hamlet.path, building=hamlet.path).location == "朱家湾"


@pytest.mark.parametrize(
    ("answers", "path", "location"),
    [
        ({}, None, ""),
        ({"area": NORTH}, NORTH, "桂花北院"),
        ({"area": NORTH, "building": NORTH}, NORTH, "桂花北院院子里"),
        ({"area": NORTH, "building": f"{NORTH}3/", "words": "菜场"}, f"{NORTH}3/", "桂花北院3幢"),
        ({"area": SOUTH, "building": f"{NORTH}3/"}, SOUTH, "桂花南院"),
        ({"area": "elsewhere", "building": f"{NORTH}3/", "words": "菜场门口"}, None, "菜场门口"),
        ({"area": "BG/YX/"}, None, ""),
        ({"area": NORTH, "building": f"{NORTH}5/2-302/"}, NORTH, "桂花北院"),
    ],
)
def test_only_the_answers_that_were_shown_count(answers: dict[str, str], path: str | None, location: str) -> None:
    picked = pick(**answers)

    assert (picked.place and picked.place.path, picked.location) == (path, location)


@pytest.mark.parametrize(
    ("building", "door", "is_registered"),
    [("5/", "2单元302", True), ("5/", "5幢2单元302", True), ("5/", "5-2-302", True), ("", "5幢302", True),
     ("3/", "2单元302", False), ("3/", "5-2-302", False)],
)  # fmt: skip
def test_door_is_looked_up_in_the_picked_place(building: str, door: str, *, is_registered: bool) -> None:
    found = pick(area=NORTH, building=NORTH + building, home="on", door=door).find_door("BG/GH/")

    assert (found and found.path) == (f"{NORTH}5/2-302/" if is_registered else None)


@pytest.mark.parametrize(
    ("words", "location"),
    [
        ("3幢的楼道灯不亮了", "桂花北院3幢"),
        ("我住3幢，大门口的灯不亮了", "桂花北院"),
        ("桂花南院3幢太吵", "桂花北院"),
        ("3幢和5幢之间有坑", "桂花北院"),
    ],
)
def test_building_in_the_words_refines_the_estate(words: str, location: str) -> None:
    assert refine_picked_place(pick(area=NORTH), words).location == location


def test_initial_door_is_shown_as_its_building() -> None:
    form = PlaceForm(initial={"place": PickedPlace.from_place(Place.objects.get(path=f"{NORTH}5/2-302/"))})

    assert list_labels(form, "//input[@checked]/following-sibling::label[1]") == ["桂花北院", "5幢", "楼道、外面"]
