"""Choosing a community's logo and colours, and where they appear."""

from __future__ import annotations

import io
import zipfile
from unittest import mock

import pytest
from django.http import Http404
from django.test import Client
from django.urls import reverse

from mulin.apps.press.actions import street_signs
from mulin.apps.press.actions.branding import choose_logo
from mulin.apps.press.models import Identity
from mulin.apps.press.paper.print_shop_kit import build_print_shop_kit
from mulin.apps.press.queries.street_signs import SignPosition
from mulin.core.records import checks
from mulin.core.records.models import Entry
from mulin.core.refusals import Changed, Refusal
from mulin.engines import typeset
from tests import street_map
from tests.apps.care.town import sign_in_by_card
from tests.apps.timebank.test_earning import create_planned_help
from tests.browsers import signed_in
from tests.world import NOON, World

CHOICES = {"name": "桂花新村社区", "name_en": "Guihua Xincun Community", "hue": 65, "motif": "osmanthus"}


def choose_test_logo(world: World, **changes: object) -> Identity:
    return choose_logo(place=world.gh, by=world.clerk, now=NOON, **{**CHOICES, **changes})  # type: ignore[arg-type]


def test_logo_choice_is_registered_once(world: World) -> None:
    first_choice = choose_test_logo(world)
    same_choice = choose_test_logo(world)
    other_choice = choose_test_logo(world, hue=180)

    assert first_choice.version == 1
    assert same_choice.version == 1
    assert other_choice.version == 2
    assert Entry.objects.filter(verb="face_chosen").count() == 2
    assert not list(checks.run_integrity_checks())

    Identity.objects.update(hue=3)
    assert [finding.what for finding in checks.run_integrity_checks()] == ["社区标识与台账不一致"]


def test_logo_choice_based_on_an_older_version_is_refused(world: World) -> None:
    choose_test_logo(world, based_on=0)
    with pytest.raises(Changed):
        choose_test_logo(world, hue=180, based_on=0)


def test_logo_choice_needs_a_publisher_and_a_known_motif(world: World) -> None:
    with pytest.raises(Http404):
        choose_logo(place=world.gh, by=world.worker, now=NOON, **CHOICES)  # type: ignore[arg-type]
    with pytest.raises(Refusal, match="图案"):
        choose_test_logo(world, motif="cat")


def test_logo_too_similar_to_another_communitys_is_refused(world: World) -> None:
    choose_test_logo(world)
    other_community = {**CHOICES, "name": "桂花苑社区", "place": world.yx, "by": world.clerk, "now": NOON}
    with pytest.raises(Refusal, match="桂花新村社区已使用"):
        choose_logo(**{**other_community, "hue": 85})  # type: ignore[arg-type]

    # A hue that is far enough from 65, or another motif, is enough.
    choose_logo(**{**other_community, "hue": 200})  # type: ignore[arg-type]
    choose_logo(**{**other_community, "motif": "tea"})  # type: ignore[arg-type]


def test_the_print_shop_gets_everything_in_one_parcel(world: World) -> None:
    """The kit has a plate for each building, floor and indoor facility of the community, and its street signs.

    `build_street_map` adds the buildings and facilities, among them the canteen 老年食堂. README.txt lists each
    drawing with its size and title, and a door plate's title is the name of its facility.
    """
    street_map.build_street_map(world.gh)
    choose_test_logo(world)
    spot = SignPosition(heading=90, **street_map.build_point(east=700))
    street_signs.plan_street_sign(
        place=world.gh, kind="post", name="北门", spot=spot, needs=["market"], by=world.worker, now=NOON
    )

    kit = build_print_shop_kit(world.gh, "http://mulin.example/", NOON)

    with zipfile.ZipFile(io.BytesIO(kit)) as archive:
        names = archive.namelist()
        assert {"README.txt", "logo.pdf", "paper.pdf", "wall.pdf", "web/theme.css", "web/favicon.svg"} <= set(names)
        assert {"wall/door-01.svg", "house/001.svg", "stairs/02.svg", "street/post-01.svg", "street.pdf"} <= set(names)
        assert "老年食堂" in archive.read("README.txt").decode()  # the canteen's door plate


def test_theme_and_logo_are_served_and_cacheable(world: World, client: Client) -> None:
    default_theme = client.get("/face/GH/theme.css")

    assert default_theme.status_code == 200

    choose_test_logo(world)
    theme = client.get("/face/GH/theme.css")
    assert theme.content != default_theme.content
    assert theme["Cache-Control"] == "public, max-age=3600"

    cached_response = client.get("/face/GH/theme.css", headers={"if-none-match": theme["ETag"]})
    assert cached_response.status_code == 304

    for name in ("favicon", "mark", "lying", "standing"):
        picture = client.get(f"/face/GH/{name}.svg")
        assert (picture.status_code, picture["Content-Type"]) == (200, "image/svg+xml")
    assert client.get("/face/GH/other.svg").status_code == 404
    assert client.get("/face/XX/theme.css").status_code == 404


def test_printouts_for_a_resident_use_their_communitys_branding(world: World) -> None:
    choose_test_logo(world)
    desk = signed_in("gh-worker", "worker", world.gh)
    phone = sign_in_by_card(world.wang)
    help_session = create_planned_help(world)

    with mock.patch.object(typeset, "sheet", wraps=typeset.sheet) as sheet_spy:
        desk.get(reverse("timebank:slip_pdf", args=[help_session.uuid]))
        phone.get(reverse("access:looks_sheet"))

    slip_call, looks_sheet_call = sheet_spy.call_args_list
    assert slip_call.kwargs["look"] is not None
    assert looks_sheet_call.kwargs["look"] is not None
