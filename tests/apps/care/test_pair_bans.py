"""Bans on pairing two people: recorded beforehand from either side, or during a visit."""

from __future__ import annotations

import pytest
from django.urls import reverse

from mulin.apps.care.actions import pair_ending, pairing, visits
from mulin.apps.care.models import Ban, Visit
from mulin.apps.care.queries import my_care
from mulin.core import gate
from mulin.core.refusals import Refusal
from tests.apps.care.town import add_neighbour, build_card_viewer, enlist_as_helper, pair_everybody, record_need
from tests.browsers import signed_in
from tests.world import NOON, World, build_world, later

pytestmark = pytest.mark.django_db


@pytest.fixture
def world() -> World:
    return build_world()


@pytest.mark.parametrize("first", ["home", "helper"])
def test_two_who_were_never_proposed_are_kept_apart_from_either_side(world: World, first: str) -> None:
    """`first` says on whose page the ban is entered: the household's ("home") or the helper's."""
    record_need(world.wang, world.worker)
    enlist_as_helper(world.li, world.worker)
    subject, other_person = (world.wang, world.li) if first == "home" else (world.li, world.wang)
    desk = signed_in("gh-worker", "worker", world.gh)
    url = reverse("care:apart_from", args=[subject.uuid])
    # `side` says who asked for the ban, which is the household on either page.
    form_data = {"name": other_person.name, "side": "home", "reason": "两家为了晒台吵过。"}

    for wrong_values in ({"name": "没有人"}, {"name": subject.name}, {"reason": " "}, {"door": "99-1"}):
        response = desk.post(url, {**form_data, **wrong_values})
        assert response.status_code == 422
    assert not Ban.objects.exists()

    response = desk.post(url, form_data)
    assert response.status_code == 302

    ban = Ban.objects.get()
    assert (ban.helper.person, ban.person) == (world.li, world.wang)
    # The reason is confidential: the secretary and the office (`world.clerk`) read it, but no worker does.
    assert "晒台" not in desk.get(reverse("care:person", args=[world.wang.uuid])).content.decode()
    assert not gate.filter_visible(Ban.objects.all(), world.worker, "read").exists()
    assert gate.filter_visible(Ban.objects.all(), world.clerk, "read").get().reason.text == form_data["reason"]

    run = pairing.create_pairing_run(path="BG/GH/", by=world.worker, now=NOON)
    (unpaired,) = pairing.load_pairing_proposal(run).alone
    assert (unpaired.reason, unpaired.counts) == ("no_candidates", {"banned": 1})

    run_page = desk.get(reverse("care:run", args=[run.uuid])).content.decode()
    assert "王桂芳" in run_page
    assert "没有合适的帮扶人（已设置回避 1）" in run_page, "which household has nobody, and why"


def test_ban_needs_one_of_the_two_to_be_a_helper(world: World) -> None:
    with pytest.raises(Refusal, match="都不是帮扶人"):
        pair_ending.ban_pairing_between_people(
            one=world.wang, other=add_neighbour(world, "周阿婆"), side="home", reason="x", by=world.worker, now=NOON
        )


def test_a_helper_kept_away_in_mid_visit_earns_nothing_and_sees_nothing(world: World) -> None:
    record_need(world.wang, world.worker)
    helper = enlist_as_helper(world.li, world.worker)
    (pair,) = pair_everybody(world)
    li = build_card_viewer(world.li)
    start = later(hours=1)
    visit = visits.plan_visit(pair=pair, starts_at=start, minutes=60, service="company", by=li, now=NOON)
    visits.begin_visit(visit=visit, how="code", by=li, now=start)
    pair_ending.ban_pairing(
        helper=helper, person=world.wang, side="home", reason="喝了酒来", by=world.worker, now=start
    )

    assert my_care.list_own_helping_pairs(li) == []
    assert my_care.find_pair_by_door_code(li, my_care.derive_door_code(world.wang)) is None

    with pytest.raises(Refusal, match="走访已取消"):
        visits.end_visit(visit=visit, outcome="well", by=li, now=later(hours=2))

    visit.refresh_from_db()
    assert visit.state == Visit.State.CANCELLED
