"""What a street answers to its district's key, and method cards on their way between streets.

`create_sample_matters` opens three matters, each promised for the day after tomorrow: two of the category "shared" and
a third, "河边的树", of "green". `build_card_file` exports the card `UUID`, whose home is 青石街道河东社区.

`start(name)` starts a mock of a street's server. Its `add()` connects it to the district, polls it once and returns the
district's row for it. Its `files` are the cards that it shares, and `received` those that the district has sent to it.
"""

from __future__ import annotations

from datetime import timedelta

import pytest
import time_machine
from django.test import Client
from django.utils import timezone

from mulin.apps.press.models import Method
from mulin.apps.reports.queries.overview import TOTAL, compute_overview
from mulin.apps.voice.actions import evaluations, unit_actions
from mulin.apps.voice.models import Commitment
from mulin.core.access.actions import create_api_key, revoke_api_key
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.indicators import compute
from mulin.core.jobs import running
from mulin.core.records.indicator_definitions import list_indicators_in_force
from mulin.core.records.models import Thread
from mulin.district import api_schemas, validation
from mulin.district.models import Delivery, MethodCard, Offer, Street
from mulin.district.totals import DistrictIndicator
from tests.browsers import signed_in
from tests.district.method_cards import UUID, build_card_file
from tests.district.mock_streets import poll_all_streets
from tests.drawn_map import add_scaled_picture
from tests.portal.api.sample_data import NAME, PHONE, WORDS, create_sample_matters
from tests.world import build_jpeg

PARTS = ("status", "history", "figures", "distances", "methods")


def issue_api_key(world, scope="district.read"):
    api_key = create_api_key(world.street, name="区里", scope=scope, by=SYSTEM, now=timezone.now())
    return api_key, Client(headers={"Authorization": f"Bearer {api_key.token}"})


def build_api_client(world, scope="district.read"):
    _api_key, client = issue_api_key(world, scope)
    return client


def collect_statuses(client):
    return {client.get(f"{api_schemas.ROOT}/{part}").status_code for part in PARTS}


def test_only_a_valid_district_key_opens_the_api_and_its_use_is_shown(world, office):
    api_key, district = issue_api_key(world)

    assert collect_statuses(Client()) == {401}
    assert collect_statuses(office) == {401}
    client_with_other_scope = build_api_client(world, scope="open311.post")
    assert collect_statuses(client_with_other_scope) == {401}
    assert collect_statuses(district) == {200}

    headers = district.get(f"{api_schemas.ROOT}/status").headers
    assert headers["Cache-Control"] == "private, no-store"
    assert "Access-Control-Allow-Origin" not in headers

    steward = signed_in("gh-colleague", "steward", world.street)
    assert "来自 127.0.0.1，累计 6 次" in steward.get("/desk/keys/").text  # the five parts, and the status again

    revoke_api_key(api_key.row, world.street, by=SYSTEM, now=timezone.now())
    assert collect_statuses(district) == {401}
    assert api_schemas.ROOT not in Client().get("/api/").text


def test_the_counts_equal_the_overview_include_private_matters_and_hold_no_words(world):
    # Of three matters, the first is delivered and judged solved, and the third is private.
    numbers = create_sample_matters(world)
    now = timezone.now()
    promise = Commitment.objects.get(matter__thread__number=numbers[0])
    photos = [unit_actions.Photo(build_jpeg())]
    unit_actions.deliver_commitment(
        number=numbers[0], commitment=promise.uuid, text="换了", photos=photos, by=world.unit, now=now
    )

    speaker = Viewer(slips=frozenset(numbers))
    evaluations.record_evaluation(
        voice=numbers[0], heard=True, solved=True, satisfied=5, how="slip", by=speaker, now=now, key="j"
    )
    Thread.objects.filter(number=numbers[2]).update(public=False)

    district = build_api_client(world)

    # A month later, the two matters that were not delivered are late.
    with time_machine.travel(now + timedelta(days=31)):
        compute.store_monthly_indicators(now=timezone.now())
        responses = {part: district.get(f"{api_schemas.ROOT}/{part}") for part in PARTS}
        overview = compute_overview(world.clerk, span=12, now=timezone.now())

    months = [month.text for month in overview.year.months]
    figures = validation.validate_matter_statistics_response(responses["figures"].json(), months)

    # The API's counts are spread over rows, by month and category.
    def sum_rows(table, name):
        return sum(row[name] for row in figures[table])

    assert sum_rows("monthly", "opened") == overview.sum_period("opened") == 3
    assert sum_rows("monthly", "delivered") == overview.sum_period("delivered") == 1
    assert sum_rows("monthly", "judged") == overview.sum_period("judged") == 1
    assert sum_rows("monthly", "solved") == overview.sum_period("solved") == 1
    assert sum_rows("monthly", "due") == overview.counts["due", TOTAL] == 3
    assert sum_rows("monthly", "on_time") == overview.counts["on-time", TOTAL] == 1
    assert sum_rows("standing", "running") == overview.counts["running", TOTAL] == 2
    assert sum_rows("standing", "late") == overview.counts["late", TOTAL] == 2
    assert {row["category"]: row["opened"] for row in figures["monthly"] if row["opened"]} == {"green": 1, "shared": 2}

    distances = validation.validate_indicators_response(responses["distances"].json(), latest="2999-01")
    assert {row["distance"] for row in distances["figures"]} == {"voice", "care", "culture", "contact"}

    # No answer holds a resident's words, name or phone, or the private matter's title.
    for response in responses.values():
        for private_text in (WORDS, NAME, PHONE, "河边的树"):
            assert private_text not in response.text

    # An earlier period can be asked for.
    past_figures = district.get(f"{api_schemas.ROOT}/figures?last=2020-02&months=3").json()
    assert past_figures["months"] == ["2019-12", "2020-01", "2020-02"]
    assert past_figures["monthly"] == []


def test_walks_on_a_drawing_reach_the_district_as_estimates(world):
    now = timezone.now()
    create_sample_matters(world)
    district = build_api_client(world)

    def read_figures():
        answer = district.get(f"{api_schemas.ROOT}/distances").json()
        return {row["key"]: row for row in validation.validate_indicators_response(answer, "2999-01")["figures"]}

    with time_machine.travel(now + timedelta(days=31)):
        compute.store_monthly_indicators(now=timezone.now())
        measured = read_figures()
        add_scaled_picture(world.gh)
        drawn = read_figures()

    assert [key for key, row in measured.items() if "estimated" in row] == []
    assert {key: row["estimated"] for key, row in drawn.items() if "estimated" in row} == {"nearby": True, "walk": True}

    definition = next(definition for definition in list_indicators_in_force(now.date()) if definition.key == "nearby")
    figures = {Street(pk=1): measured["nearby"]}
    assert DistrictIndicator(definition, figures).title == "步行十分钟内有活动的住户"

    figures[Street(pk=2)] = drawn["nearby"]
    assert DistrictIndicator(definition, figures).title == "估计步行十分钟内有活动的住户"


@pytest.mark.parametrize("query", ["last=2026-13", "last=x", "months=0", "last=2999-12&months=25"])
def test_invalid_period_is_a_bad_request(world, query):
    district = build_api_client(world)
    response = district.get(f"{api_schemas.ROOT}/figures?{query}")

    assert response.status_code == 400


def test_an_offered_card_is_published_only_by_the_street_and_keeps_its_origin(world, office):
    district = build_api_client(world)

    def post_offer(body):
        return district.post(f"{api_schemas.ROOT}/offers", body, content_type="application/json")

    for invalid_body in ("{", {}, {"file": "{}"}):
        response = post_offer(invalid_body)
        assert response.status_code == 400

    # A card offered twice waits once, unpublished.
    response = post_offer({"file": build_card_file()})
    assert response.status_code == 200
    response = post_offer({"file": build_card_file()})
    assert response.json() == {"card": UUID, "revision": 1, "state": "waiting"}

    url = f"/desk/method-offers/{Offer.objects.get().uuid}/"
    assert url in office.get("/desk/?suggestions=1").text
    assert Method.objects.count() == 0

    # Once a second revision has come, only that one can be accepted.
    post_offer({"file": build_card_file(revision=2)})
    response = office.post(url, {"do": "accept", "place": "BG", "revision": 1})
    assert response.status_code == 422
    response = office.post(url, {"do": "accept", "place": "BG", "revision": 2}, follow=True)
    assert "青石街道河东社区" in response.text

    methods = district.get(f"{api_schemas.ROOT}/methods").json()
    assert methods == {"files": [], "offers": [{"card": UUID, "revision": 2, "state": "taken"}]}


def test_the_district_passes_a_card_on_and_drops_a_withdrawn_one(start, office):
    source = start("青石街道")
    target = start("乙街道")
    source.files = ["not a card", build_card_file()]
    source.add()
    stored_target = target.add()
    url = f"/desk/district/methods/{MethodCard.objects.get().uuid}/"

    assert url in office.get("/desk/district/methods/").text
    for _twice in range(2):
        response = office.post(url, {"do": "send", "streets": [stored_target.uuid]})
        assert response.status_code == 302

    running.run_next_job(timezone.now)
    poll_all_streets()
    assert target.received == [build_card_file()]
    assert Delivery.objects.get().state == "waiting"

    source.files = []
    poll_all_streets()
    assert office.get(url).status_code == 404
