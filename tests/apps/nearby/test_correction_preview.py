"""A mark on the map is tried out before it is saved.

The map's one road, 桂花路, runs 3,000 m east from the town's corner. Its only crossing is at 600 m, where stairs lead
40 m north to the pharmacy. The two residents live at 500 m, and the market and the canteen lie west of them.

The first post of a mark shows a preview. The mark is saved once the post returns that preview's token as `seen`.
"""

from __future__ import annotations

import pytest
from django.core.cache import cache
from django.test import Client
from django.urls import reverse

from mulin.apps.nearby.rules.points import format_map_points
from mulin.core.places.models import Kind, Place, WayEdit
from tests import street_map
from tests.browsers import signed_in
from tests.world import build_world

pytestmark = pytest.mark.django_db


@pytest.fixture
def worker() -> Client:
    world = build_world()
    street_map.build_street_map(world.gh)
    cache.clear()
    return signed_in("gh-worker", "worker", world.gh)


def format_spot(east: int, north: int) -> str:
    """Format the point that lies so many metres from the town's corner."""
    point = street_map.build_point(east, north)
    return format_map_points([(point["lon_e7"], point["lat_e7"])])


def post_mark(client: Client, kind: str, *, east: int, north: int = 0, seen: str = "no", **extra_fields: str):
    points = format_spot(east, north)
    form_values = {"community": "GH", "source": "去看过", "points": points, "seen": seen, **extra_fields}
    return client.post(reverse("nearby:mark", args=[kind]), form_values)


def get_preview_changes(response) -> dict[str, tuple[int, int]]:
    """Return, by need, how many people are out of its reach before and after the mark."""
    return {old.need.code: (old.people, new.people) for old, new in response.context["preview"].changes}


def test_works_beyond_the_crossing_take_nothing_away(worker: Client) -> None:
    response = post_mark(worker, "closed", east=2000)

    assert get_preview_changes(response) == {}
    # The mark closes the whole stretch from the crossing to the road's end, which is about 3,000 - 600 m.
    assert "桂花路将有 2408 米无法通行" in response.text
    assert not WayEdit.objects.exists()

    confirmed_response = post_mark(worker, "closed", east=2000, seen=response.context["seen"])
    assert confirmed_response.status_code == 302
    assert WayEdit.objects.get().kind == "closed"


def test_a_point_moved_after_the_preview_is_previewed_again(worker: Client) -> None:
    preview_token = post_mark(worker, "closed", east=2000).context["seen"]

    response = post_mark(worker, "closed", east=600, north=20, seen=preview_token)  # on the stairs

    assert get_preview_changes(response) == {"pharmacy": (0, 2)}
    assert not WayEdit.objects.exists()


def test_a_gate_is_tried_while_shut_and_a_ramp_with_a_wheelchair(worker: Client) -> None:
    # The gate stands between the residents and the stairs, and the ramp is on the stairs.
    open_gate = post_mark(worker, "gate", east=550)
    gate_with_hours = post_mark(worker, "gate", east=550, hours="每天 6点到18点")
    ramp = post_mark(worker, "ramp", east=600, north=20)

    assert get_preview_changes(open_gate) == {}
    assert get_preview_changes(gate_with_hours) == {"pharmacy": (0, 2)}
    assert get_preview_changes(ramp) == {"pharmacy": (2, 0)}


def test_a_mark_far_from_any_way_is_refused(worker: Client) -> None:
    response = post_mark(worker, "closed", east=2000, north=500)

    assert response.status_code == 422
    assert "离道路太远" in response.text
    assert "去看过" in response.text


def test_a_point_can_be_given_by_door_number(worker: Client) -> None:
    house = Place.objects.filter(kind=Kind.BUILDING, lon_e7__isnull=False).earliest("path")
    point = format_map_points([(house.lon_e7, house.lat_e7)])
    url = reverse("nearby:mark", args=["path"])
    # `zoom="same"` is the button that only shows the typed position on the map. An empty `zoom` submits the form.
    form_values = {"community": "GH", "source": "去看过", "zoom": "same"}
    response = worker.post(url, {**form_values, "points": f"{house.code}幢；{point}"})

    assert response.context["form"]["points"].value() == f"{point}; {point}"
    assert response.context["placing"].centre_text == point

    # Two numbers without decimals are read as an address, not as degrees: door 12 of building 98, which does not exist.
    for zoom in ("same", ""):
        not_found_response = worker.post(url, {**form_values, "points": "98 12", "zoom": zoom})
        assert "未找到 98 幢" in not_found_response.text
        assert not_found_response.context["form"]["points"].value() == "98 12"


def test_enter_on_the_map_puts_no_point_into_its_corner(worker: Client) -> None:
    """The map is an image input named "spot560". Pressing Enter on it makes a browser send the pixel (0, 0)."""
    response = worker.post(
        reverse("nearby:mark", args=["gate"]), {"community": "GH", "spot560.x": "0", "spot560.y": "0"}
    )
    assert response.context["placing"].points == []


def test_a_raised_or_circled_digit_is_no_width_of_the_map(worker: Client) -> None:
    at = format_spot(east=0, north=0)

    for half, expected_status in (("200", 200), ("²", 404), ("①", 404)):
        response = worker.get(reverse("nearby:map"), {"at": at, "half": half})
        assert response.status_code == expected_status
