"""A mark on the map is tried out before it is saved."""

from __future__ import annotations

import pytest
from django.core.cache import cache
from django.test import Client
from django.urls import reverse

from mulin.apps.nearby.rules.points import format_map_points
from mulin.core.places.models import Kind, Place, WayEdit
from tests import street_map
from tests.browsers import signed_in
from tests.world import build

pytestmark = pytest.mark.django_db


@pytest.fixture
def worker() -> Client:
    world = build()
    street_map.build(world.gh)
    cache.clear()
    return signed_in("gh-worker", "worker", world.gh)


def send(client: Client, kind: str, *spot: int, seen: str = "no", **more: str):
    points = format_map_points([tuple(street_map.at(*spot).values())])
    data = {"community": "GH", "source": "去看过", "points": points, "seen": seen, **more}
    return client.post(reverse("nearby:mark", args=[kind]), data)


def changes(answer) -> dict[str, tuple[int, int]]:
    return {old.need.code: (old.people, new.people) for old, new in answer.context["preview"].changes}


def test_works_beyond_the_crossing_take_nothing_away(worker: Client) -> None:
    answer = send(worker, "closed", 2000)
    assert changes(answer) == {}
    assert "桂花路将有 2408 米无法通行" in answer.text
    assert not WayEdit.objects.exists()
    assert send(worker, "closed", 2000, seen=answer.context["seen"]).status_code == 302
    assert WayEdit.objects.get().kind == "closed"


def test_a_point_moved_after_the_preview_is_previewed_again(worker: Client) -> None:
    seen = send(worker, "closed", 2000).context["seen"]
    assert changes(send(worker, "closed", 600, 20, seen=seen)) == {"pharmacy": (0, 2)}
    assert not WayEdit.objects.exists()


def test_a_gate_is_tried_while_shut_and_a_ramp_with_a_wheelchair(worker: Client) -> None:
    assert changes(send(worker, "gate", 550)) == {}
    assert changes(send(worker, "gate", 550, hours="每天 6点到18点")) == {"pharmacy": (0, 2)}
    assert changes(send(worker, "ramp", 600, 20)) == {"pharmacy": (2, 0)}


def test_a_mark_far_from_any_way_is_refused(worker: Client) -> None:
    answer = send(worker, "closed", 2000, 500)
    assert (answer.status_code, "离道路太远" in answer.text, "去看过" in answer.text) == (422, True, True)


def test_a_point_can_be_given_by_door_number(worker: Client) -> None:
    house = Place.objects.filter(kind=Kind.BUILDING, lon_e7__isnull=False).earliest("path")
    point = format_map_points([(house.lon_e7, house.lat_e7)])
    there = reverse("nearby:mark", args=["path"])
    said = {"community": "GH", "source": "去看过", "zoom": "same"}
    shown = worker.post(there, {**said, "points": f"{house.code}幢；{point}"})
    assert shown.context["form"]["points"].value() == f"{point}; {point}"
    assert shown.context["placing"].at == point
    for zoom in ("same", ""):
        missed = worker.post(there, {**said, "points": "98 12", "zoom": zoom})
        assert "未找到 98 幢" in missed.text
        assert missed.context["form"]["points"].value() == "98 12"


def test_enter_on_the_map_puts_no_point_into_its_corner(worker: Client) -> None:
    shown = worker.post(reverse("nearby:mark", args=["gate"]), {"community": "GH", "spot560.x": "0", "spot560.y": "0"})
    assert shown.context["placing"].points == []


def test_a_raised_or_circled_digit_is_no_width_of_the_map(worker: Client) -> None:
    asked = {"at": format_map_points([tuple(street_map.at(0, 0).values())])}
    answers = [worker.get(reverse("nearby:map"), {**asked, "half": half}).status_code for half in ("200", "²", "①")]
    assert answers == [200, 404, 404]
