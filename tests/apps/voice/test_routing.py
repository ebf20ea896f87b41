"""Which unit is responsible for what and where, and how one unit hands a matter over to another.

`world.property` (the property company) and `world.water` (the water works) are groups, which are passed as `unit=`.
`world.unit` and `world.water_unit` are the viewers who work for them, in that order, and are passed as `by=`.
"""

from __future__ import annotations

import json
from dataclasses import dataclass
from datetime import date, timedelta

import pytest
from django.core.cache import cache
from django.http import Http404
from django.utils import translation
from hypothesis import given
from hypothesis import strategies as st

from mulin.apps.voice.actions import intake, matters, unit_actions
from mulin.apps.voice.actions.routes import add_assignment_route, end_assignment_route
from mulin.apps.voice.models import Matter, Route
from mulin.apps.voice.queries import categories as category_queries
from mulin.apps.voice.queries import routes
from mulin.apps.voice.queries.timeline import build_thread_history
from mulin.apps.voice.rules.routing import choose_assignment_route
from mulin.core.dates import to_local_date
from mulin.core.groups.queries import list_units_for_place
from mulin.core.places.models import Place
from mulin.core.records import checks
from mulin.core.records.models import Entry
from mulin.core.refusals import Refusal
from tests.browsers import signed_in
from tests.world import NOON, World, later

TODAY = to_local_date(NOON)


@pytest.fixture(autouse=True)
def empty_cache():
    cache.clear()
    yield
    cache.clear()


@dataclass(frozen=True)
class Way:
    place_path: str
    category: str


PATHS = ["BG/", "BG/GH/", "BG/GH/3/", "BG/YX/"]
ways = st.lists(
    st.builds(Way, st.sampled_from(PATHS), st.sampled_from(["", "noise", "clean"])), max_size=8, unique=True
)


@given(candidates=ways, path=st.sampled_from(["BG/GH/3/201/", "BG/GH/4/", "BG/YX/1/"]))
def test_nearest_place_wins_and_then_the_matching_category(candidates: list[Way], path: str) -> None:
    chosen_route = choose_assignment_route(candidates, path, "noise")
    fitting_routes = [way for way in candidates if path.startswith(way.place_path) and way.category in {"", "noise"}]
    if not fitting_routes:
        assert chosen_route is None
        return

    assert chosen_route in fitting_routes

    longest_path = max(len(way.place_path) for way in fitting_routes)
    assert len(chosen_route.place_path) == longest_path

    nearest_categories = {way.category for way in fitting_routes if len(way.place_path) == longest_path}
    if "noise" in nearest_categories:
        assert chosen_route.category == "noise"


def suggest_unit(world: World, category: str, day: date = TODAY) -> routes.UnitSuggestion:
    cache.clear()
    units = list_units_for_place(world.door.path)
    category_names = category_queries.get_current_category_names()
    suggestions = routes.suggest_responsible_units(world.door.path, category_names, units=units, day=day)
    return suggestions[category]


def add_route(world: World, place: Place, category: str, unit, *, day: date = TODAY) -> Route:
    return add_assignment_route(
        place=place, category=category, unit=unit, starts_on=day, source="街道会议", by=world.clerk, now=NOON
    )


def record_counter_voice(world: World, words: str) -> str:
    """Record a voice and return its number."""
    receipt = intake.record_voice(by=world.worker, now=NOON, words=words, channel="counter", place=world.door)
    return receipt.voice.thread.number


def test_the_office_is_the_fallback_and_routes_come_and_go_by_day(world: World) -> None:
    assert suggest_unit(world, "utilities").unit == world.office
    assert "兜底" in suggest_unit(world, "utilities").explanation

    add_route(world, world.street, "utilities", world.water)
    add_route(world, world.gh, "", world.property, day=TODAY + timedelta(days=2))
    assert suggest_unit(world, "utilities").unit == world.water
    assert "自来水营业所" in suggest_unit(world, "utilities").explanation
    assert "街道会议" in suggest_unit(world, "utilities").explanation
    assert suggest_unit(world, "noise").unit == world.office
    assert suggest_unit(world, "utilities", TODAY + timedelta(days=2)).unit == world.property

    end_assignment_route(route=Route.objects.get(category=""), by=world.clerk, now=NOON)
    assert suggest_unit(world, "utilities", TODAY + timedelta(days=2)).unit == world.water


def test_a_later_route_ends_the_one_before_and_nonsense_is_refused(world: World) -> None:
    first_route = add_route(world, world.gh, "noise", world.property)
    add_route(world, world.gh, "noise", world.committee, day=TODAY + timedelta(days=5))
    first_route.refresh_from_db()

    assert first_route.ends_on == TODAY + timedelta(days=4)

    with pytest.raises(Refusal, match="停用原分工"):
        add_route(world, world.gh, "noise", world.property, day=TODAY + timedelta(days=3))

    with pytest.raises(Refusal, match="今天"):
        add_route(world, world.gh, "clean", world.property, day=TODAY - timedelta(days=1))

    with pytest.raises(Http404):
        add_assignment_route(
            place=world.gh, category="", unit=world.property, starts_on=TODAY, source="x", by=world.worker, now=NOON
        )


def test_gaps_are_named_place_by_place(world: World) -> None:
    add_route(world, world.street, "utilities", world.water)
    add_route(world, world.gh, "noise", world.committee)
    cache.clear()
    categories = category_queries.get_current_category_names().items()
    gaps = {gap.category: gap for gap in routes.find_categories_lacking_unit(categories, day=TODAY)}

    assert "utilities" not in gaps
    assert [place.name for place in gaps["noise"].places] == ["银杏里社区"]
    assert gaps["clean"].everywhere

    office = signed_in("office-1", "office", world.street)
    page = office.get("/desk/routes/").text
    assert "银杏里社区未设置承办单位" in page


def test_opening_by_the_table_asks_its_unit_and_says_why(world: World) -> None:
    today = date.today()  # noqa: DTZ011 - the page reads the clock
    Route.objects.create(
        place=world.gh,
        place_path=world.gh.path,
        category="shared",
        unit=world.property,
        starts_on=today - timedelta(days=2),
        source="街道会议",
        set_by="x",
        set_at=NOON,
    )
    number = record_counter_voice(world, "灯")
    client = signed_in("gh-worker", "worker", world.gh)

    assert "街道会议" in client.get(f"/desk/voice/{number}/?do=open").content.decode()

    fields = {
        "title": "灯",
        "description": "坏了",
        "category": "shared",
        "klass": "ordinary",
        "ask": "routed",
        "key": "k",
    }
    response = client.post(f"/desk/voice/{number}/open/", fields)
    assert response.status_code == 302

    matter = Matter.objects.get()
    assert matter.holder == world.property

    def read_asked_line() -> str:
        return next(line.text for line in build_thread_history(matter.thread) if line.verb == "asked")

    assert "按分工表：桂花新村社区的楼道与公共设施由桂花新村物业负责" in read_asked_line()

    with translation.override("en"):
        english_text = read_asked_line()
    assert "桂花新村社区" in english_text, "names without an English one stay"
    assert "按分工表" not in english_text

    payload = json.loads(Entry.objects.get(verb="asked").payload)
    assert payload["why"] == {
        "by": "table",
        "place": "桂花新村社区",
        "category": "shared",
        "unit": "桂花新村物业",
        "source": "街道会议",
    }


def test_stored_reason_does_not_depend_on_the_workers_language(world: World) -> None:
    with translation.override("en"):
        assert suggest_unit(world, "utilities").why == {
            "by": "fallback",
            "category": "utilities",
            "office": "街道办事处",
        }
        assert "兜底" not in suggest_unit(world, "utilities").explanation


def test_reason_stored_as_text_by_an_earlier_version_is_shown_as_it_is() -> None:
    with translation.override("en"):
        description = routes.describe_assignment_reason("按分工表：桂花新村社区的噪音归物业（街道会议）")
        assert description.startswith("按分工表")
    assert routes.describe_assignment_reason("") == ""

    meeting_reason = routes.build_meeting_assignment_reason("GH-2026-000002-9")
    assert "GH-2026-000002-9" in routes.describe_assignment_reason(meeting_reason)


def create_accepted_matter(world: World) -> str:
    number = record_counter_voice(world, "水")
    matters.open_matter(
        number=number,
        title="水",
        description="漏",
        category="utilities",
        klass="ordinary",
        ask=world.property,
        by=world.worker,
        now=NOON,
    )
    unit_actions.accept_matter(number=number, by=world.unit, now=later(hours=1))
    return number


def load_matter(number: str) -> Matter:
    return Matter.objects.select_related("thread", "holder").get(thread__number=number)


def test_who_received_it_first_stays_responsible_until_the_other_agrees(world: World) -> None:
    number = create_accepted_matter(world)
    deadline = load_matter(number).due_at

    # The property company proposes a handover, which neither it nor a stranger can accept.
    unit_actions.propose_matter_handover(
        number=number, unit=world.water, text="是总管", by=world.unit, now=later(hours=2)
    )
    matter = load_matter(number)
    assert (matter.holder, matter.due_at) == (world.property, deadline)
    latest_line = build_thread_history(matter.thread)[-1]
    assert "对方接单前仍由桂花新村物业负责" in latest_line.what

    for outsider in (world.unit, world.stranger):
        with pytest.raises((Refusal, Http404)):
            unit_actions.accept_or_refuse_handover(number=number, agreed=True, text="", by=outsider, now=later(hours=3))
    assert load_matter(number).holder == world.property

    # The water works refuse.
    unit_actions.accept_or_refuse_handover(
        number=number, agreed=False, text="是户内的管", by=world.water_unit, now=later(hours=3)
    )
    matter = load_matter(number)
    assert (matter.holder, matter.handover) == (world.property, "")

    # Asked again, they agree, and take over the same deadline.
    unit_actions.propose_matter_handover(
        number=number, unit=world.water, text="看过了，是总管", by=world.unit, now=later(hours=4)
    )
    unit_actions.accept_or_refuse_handover(number=number, agreed=True, text="", by=world.water_unit, now=later(hours=5))
    matter = load_matter(number)
    assert (matter.holder, matter.phase, matter.due_at) == (world.water, "accepted", deadline)

    with pytest.raises(Http404):
        unit_actions.make_commitment(number=number, what="修", due=TODAY, by=world.unit, now=later(hours=6))
    assert not list(checks.run_integrity_checks())


def test_a_promise_ends_a_handover_and_the_other_unit_sees_what_is_offered(world: World) -> None:
    number = create_accepted_matter(world)
    unit_actions.propose_matter_handover(
        number=number, unit=world.water, text="是总管", by=world.worker, now=later(hours=2)
    )
    client = signed_in("unit-water", None, world.street)

    assert number in client.get("/unit/").content.decode()

    page = client.get(f"/unit/matter/{number}/").content.decode()
    assert f'button--primary" href="/unit/matter/{number}/?do=take"' in page

    unit_actions.make_commitment(
        number=number, what="先堵上", due=TODAY + timedelta(days=1), by=world.unit, now=later(hours=3)
    )
    assert load_matter(number).handover == ""

    with pytest.raises(Refusal):
        unit_actions.accept_or_refuse_handover(
            number=number, agreed=True, text="", by=world.water_unit, now=later(hours=4)
        )
    assert number not in client.get("/unit/").content.decode()
    assert not list(checks.run_integrity_checks())
