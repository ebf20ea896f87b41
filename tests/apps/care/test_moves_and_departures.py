"""What becomes of pairs, help and cards when somebody moves, leaves by mistake, or comes back."""

from __future__ import annotations

import pytest

from mulin.apps.care.actions import visits
from mulin.apps.care.models import Pair
from mulin.apps.care.queries import pairs
from mulin.apps.timebank.actions import helping
from mulin.apps.timebank.actions.accounts import get_or_open_account_atomically
from mulin.apps.timebank.models import Help
from mulin.core.people.actions import move_person, record_departure, undo_departure
from mulin.core.people.models import Person
from mulin.core.places.models import Place
from mulin.core.records import checks
from mulin.core.refusals import Refusal
from tests.apps.care.town import add_neighbour, enlist_as_helper, pair_everybody, record_need
from tests.apps.timebank.test_earning import create_planned_help
from tests.browsers import signed_in
from tests.world import NOON, World, build_world, later

pytestmark = pytest.mark.django_db


@pytest.fixture
def world() -> World:
    return build_world()


@pytest.fixture
def pair(world: World) -> Pair:
    """Zhou is helped by Chen."""
    record_need(add_neighbour(world, "周阿婆"), world.worker)
    enlist_as_helper(add_neighbour(world, "陈大姐"), world.worker)
    return pair_everybody(world)[0]


def reload_rows(*rows: Pair | Person | Help) -> None:
    for row in rows:
        row.refresh_from_db()


@pytest.mark.parametrize("side", ["helper", "home"])
def test_undoing_a_departure_restores_pair_visit_and_help(world: World, pair: Pair, side: str) -> None:
    resident = pair.person if side == "home" else pair.helper.person
    start = later(days=3)
    visit = visits.plan_visit(pair=pair, starts_at=start, minutes=30, service="company", by=world.worker, now=NOON)
    planned_help = create_planned_help(world)  # a time-bank visit to `world.wang`, who is not in `pair`
    help_request = helping.request_or_offer_help(
        person=resident, service="visit", words="", is_offer=False, by=world.worker, now=NOON
    )

    record_departure(person=resident, by=world.worker, now=later(hours=1))
    record_departure(person=world.wang, by=world.worker, now=later(hours=1))
    reload_rows(pair, planned_help, help_request)

    assert pair.state == "ended"
    assert planned_help.state == "dropped"
    assert help_request.state == "dropped"
    assert pair.visits.get(pk=visit.pk).state == "cancelled"

    for departed in (resident, world.wang):
        departed.refresh_from_db()
        undo_departure(person=departed, by=world.worker, now=later(hours=2))

    reload_rows(pair, planned_help, help_request, resident)
    assert pair.state == "active"
    assert planned_help.state == "planned"
    assert help_request.state == "asked"
    assert resident.left_on is None
    assert pair.visits.get(pk=visit.pk).state == "planned"
    assert not list(checks.run_integrity_checks())

    with pytest.raises(Refusal, match="当前登记为在住"):
        undo_departure(person=resident, by=world.worker, now=later(hours=3))


def test_a_pair_that_somebody_else_took_over_stays_ended(world: World, pair: Pair) -> None:
    record_departure(person=pair.person, by=world.worker, now=later(hours=1))
    record_need(add_neighbour(world, "吴大爷"), world.worker)

    active_pairs = pair_everybody(world)
    assert [active_pair.person.name for active_pair in active_pairs] == ["吴大爷"]

    undo_departure(person=Person.objects.get(pk=pair.person_id), by=world.worker, now=later(hours=2))
    reload_rows(pair)
    assert pair.state == "ended"
    assert not list(checks.run_integrity_checks())


def test_moving_takes_the_card_along_and_lists_the_pair_as_far(world: World, pair: Pair) -> None:
    zhou = pair.person
    today = NOON.date()
    card = get_or_open_account_atomically(zhou, by=world.worker, now=NOON)

    assert pairs.count_managed_pairs(world.worker, today).living_far_apart == 0

    move_person(person=zhou, to=world.yx, by=world.worker, now=later(hours=1))
    reload_rows(pair, zhou)
    card.refresh_from_db()
    assert card.place_path == zhou.place_path == world.yx.path
    assert pairs.count_managed_pairs(world.worker, today).living_far_apart == 0
    assert pairs.count_managed_pairs(world.stranger, today).living_far_apart == 1  # the worker of her new community
    assert list(pairs.select_pairs_for_staff_list(world.stranger, pairs.FAR, today)) == [pair]


def test_return_is_recorded_through_the_page(world: World) -> None:
    desk = signed_in("gh-worker", "worker", world.gh)
    url = f"/desk/people/{world.wang.uuid}/"
    record_departure(person=world.wang, by=world.worker, now=NOON)

    assert "撤销迁出或去世登记" in desk.get(url).content.decode()

    # An English page fills in the door's English label, which door fields read back.
    # The fixture's names have spaces ("3 幢 201") and are not translated. "3幢201" becomes "Building 3-201".
    Place.objects.filter(pk=world.wang.place_id).update(name="3幢201")
    desk.cookies["language"] = "en"
    english_page = desk.get(f"{url}back/").content.decode()
    del desk.cookies["language"]
    assert "Record move back" in english_page
    assert 'name="door" value="Building 3-201"' in english_page

    response = desk.post(f"{url}back/", {"do": "mistake"})
    assert response.status_code == 302

    # She leaves again and comes back to another door.
    record_departure(person=world.wang, by=world.worker, now=NOON)
    refused_response = desk.post(f"{url}back/", {"community": world.gh.pk, "door": "99-1"})
    assert refused_response.status_code == 422
    assert 'value="99-1"' in refused_response.content.decode()

    response = desk.post(f"{url}back/", {"community": world.gh.pk, "door": "3-202"})
    assert response.status_code == 302

    reload_rows(world.wang)
    assert world.wang.left_on is None
    assert world.wang.place.title == "3 幢 202"  # the fixture's name for door 3-202

    strangers_response = signed_in("yx-worker", "worker", world.yx).post(f"{url}back/", {"do": "mistake"})
    assert strangers_response.status_code == 404


def test_move_to_another_community_is_recorded_through_the_page(world: World, pair: Pair) -> None:
    old_desk = signed_in("gh-worker", "worker", world.gh)
    new_desk = signed_in("yx-worker", "worker", world.yx)
    zhou = pair.person
    chen = pair.helper.person
    url = f"/desk/people/{zhou.uuid}/"
    card = get_or_open_account_atomically(zhou, by=world.worker, now=NOON)

    assert new_desk.get(url).status_code == 404

    same_community_response = old_desk.post(f"{url}left/", {"on": "2026-03-01", "to": world.gh.pk})
    assert same_community_response.status_code == 422

    response = old_desk.post(f"{url}left/", {"on": "2026-03-01", "to": world.yx.pk}, follow=True)
    assert "银杏里社区" in response.content.decode()
    assert old_desk.get(url).status_code == 404
    assert new_desk.get(url).status_code == 200
    assert new_desk.get(f"/desk/people/{chen.uuid}/").status_code == 404

    reload_rows(pair, zhou)
    card.refresh_from_db()
    assert pair.state == "active"
    assert zhou.left_on is None
    assert card.place_path == world.yx.path

    # Chen is first recorded as having left; only later does somebody learn where to.
    record_departure(person=chen, by=world.worker, now=later(hours=1))
    old_desk.post(f"/desk/people/{chen.uuid}/back/", {"community": world.yx.pk, "door": "3-202"})
    assert new_desk.get(f"/desk/people/{chen.uuid}/").status_code == 200
    assert old_desk.get(f"/desk/people/{chen.uuid}/").status_code == 404
    assert not list(checks.run_integrity_checks())
