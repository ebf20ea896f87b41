"""Open311 GeoReport v2 over a real connection, with a client made from the specification, in XML and in JSON.

`INSIDE` is latitude 31.105 and longitude 121.105, the centre of the community 桂花新村社区 ("BG/GH/"). `OUTSIDE` is
Paris, at latitude 48.8566. Coordinates are stored as degrees times 10**7. The services are the 16 default categories.

`client_of` makes clients for the endpoint /open311/v2. A test that uses it runs twice, with JSON and with XML.
"""

from __future__ import annotations

from collections.abc import Callable
from datetime import timedelta
from typing import Any

import pytest
from django.core.cache import cache
from django.test import Client as Browser
from django.utils import timezone
from georeport import GeoReport
from pytest_django.live_server_helper import LiveServer

from mulin.apps.voice.actions import evaluations, intake, linking, matters, receipts, unit_actions
from mulin.apps.voice.actions.categories import create_or_reword_category
from mulin.apps.voice.actions.unit_actions import Photo
from mulin.apps.voice.models import Category, Commitment, Posted, Voice
from mulin.core.access.models import ApiKey
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.records import checks
from mulin.core.records.models import Entry
from tests.apps.voice.open311.conftest import INSIDE, OUTSIDE, create_api_token
from tests.apps.voice.open311.spec import Client
from tests.world import World, build_jpeg

pytestmark = pytest.mark.django_db(transaction=True)
MakeClient = Callable[..., Client]
WORDS = "三幢二楼的灯不亮，我妈晚上不敢下楼 🌙"


def get_service_request(client: Client, number: str) -> dict[str, Any]:
    [service_request] = client.get(f"requests/{number}").get_valid_body("service_requests")
    return service_request


def index_by_number(service_requests: list[dict[str, Any]]) -> dict[str, dict[str, Any]]:
    return {service_request["service_request_id"]: service_request for service_request in service_requests}


def test_discovery_names_both_endpoints(client_of: MakeClient, live_server: LiveServer) -> None:
    # Discovery lies above the endpoint of `client_of`, so it needs a client of its own in this run's format.
    response_format = client_of().form  # "json" or "xml"
    root_client = Client(f"{live_server.url}/open311", response_format)

    discovery = root_client.get("discovery").get_valid_body("discovery")

    production_endpoint, test_endpoint = discovery["endpoints"]
    assert production_endpoint["type"] == "production"
    assert test_endpoint["type"] == "test"
    assert set(production_endpoint["formats"]) == {"text/xml", "application/json"}
    assert production_endpoint["url"] == f"{live_server.url}/open311/v2"


def test_services_and_their_attributes_are_listed(client_of: MakeClient) -> None:
    client = client_of()
    services = client.get("services").get_valid_body("services")

    assert len(services) == 16

    codes_with_questions = {service["service_code"] for service in services if service["metadata"]}
    assert codes_with_questions == {"shared", "utilities", "noise"}

    for code in codes_with_questions:
        definition = client.get(f"services/{code}").get_valid_body("service_definition")
        assert definition["service_code"] == code
        orders = [attribute["order"] for attribute in definition["attributes"]]
        assert orders == list(range(1, len(orders) + 1))
    assert client.get("services/clean").get_valid_body("service_definition")["attributes"] == []


def test_a_category_of_the_street_s_own_is_a_service_until_it_ends(client_of: MakeClient, town: World) -> None:
    client = client_of(create_api_token())
    now = timezone.now()
    create_or_reword_category(
        code="well", name="老井", name_en="Old well", words="井台 井水", order=99, by=town.clerk, now=now
    )
    services = client.get("services").get_valid_body("services")
    well = next(service for service in services if service["service_code"] == "well")

    assert (well["service_name"], well["keywords"]) == ("老井", "井台, 井水")

    [receipt] = client.post(service_code="well", address_string="桂花新村社区").get_valid_body("posted")
    [service_request] = client.get("requests", service_code="well").get_valid_body("service_requests")
    assert service_request["service_request_id"] == receipt["service_request_id"]

    parameters = Browser().get("/api/openapi.json").json()["paths"]["/api/v1/matters"]["get"]["parameters"]
    category_parameter = next(parameter for parameter in parameters if parameter["name"] == "category")
    assert "well" in category_parameter["schema"]["enum"]

    # Once it has ended, nothing new is taken, but what was posted is still listed.
    Category.objects.filter(code="well").update(ends_on=to_local_date(now) - timedelta(days=1))
    cache.clear()
    too_late = client.post(service_code="well", address_string="桂花新村社区")
    assert too_late.status == 404
    assert client.get("requests", service_code="well").get_valid_body("service_requests") == [service_request]


def test_posted_request_is_followed_to_its_evaluated_result(client_of: MakeClient, town: World) -> None:
    client = client_of(create_api_token())
    response = client.post(
        ("attribute[parts][]", "light"),
        ("attribute[parts][]", "stairs"),
        service_code="shared",
        description=WORDS,
        address_string="桂花新村社区 3幢",
        first_name="小满",
        last_name="赵",
        phone="00000002002",
        email="a@example.org",
        media_url="https://example.org/a.jpg",
        **INSIDE,
    )
    assert response.status == 201

    # Everything that was posted is stored.
    [receipt] = response.get_valid_body("posted")
    number = receipt["service_request_id"]
    voice = Voice.objects.select_related("thread", "words", "place").get(thread__number=number)
    assert voice.words.text == WORDS
    assert (voice.channel, voice.place.path) == ("open311", "BG/GH/3/")
    assert (voice.speaker_name, voice.speaker_phone) == ("赵小满", "00000002002")

    post_record = Posted.objects.get(voice=voice)
    assert (post_record.lat_e7, post_record.lon_e7) == (311050000, 1211050000)
    assert post_record.attributes == '{"parts": ["light", "stairs"]}'

    # It waits for a worker, and its words are not public.
    waiting_request = get_service_request(client, number)
    assert waiting_request["status"] == "open"
    assert waiting_request["description"] is None
    assert waiting_request["service_code"] == "shared"
    assert waiting_request["address"] == "桂花新村社区"
    assert waiting_request["lat"] == 31.105
    assert waiting_request["expected_datetime"] is not None
    assert client.get(f"tokens/{number}").get_valid_body("token") == [{"service_request_id": number, "token": number}]

    # It becomes a matter with a public description.
    now = timezone.now()
    matters.open_matter(
        number=number,
        title="三幢楼道灯",
        description="二楼到三楼不亮",
        category="shared",
        klass="ordinary",
        ask=town.property,
        by=town.worker,
        now=now,
    )
    assigned_request = get_service_request(client, number)
    assert assigned_request["description"] == "三幢楼道灯\n二楼到三楼不亮"
    assert assigned_request["agency_responsible"] == "桂花新村物业"

    # The unit delivers, but done is not solved.
    unit_actions.make_commitment(
        number=number, what="换灯", due=to_local_date(now) + timedelta(days=2), by=town.unit, now=now
    )
    promise = Commitment.objects.get(matter__thread__number=number)
    unit_actions.deliver_commitment(
        number=number, commitment=promise.uuid, text="换好了", photos=[Photo(build_jpeg())], by=town.unit, now=now
    )
    assert get_service_request(client, number)["status"] == "open"

    # The secret in the receipt lets the speaker evaluate, which closes it.
    _before, _label, after_label = receipt["service_notice"].partition("查询码 ")
    secret = after_label[: len("XXXX-XXXX")]
    assert receipts.is_receipt_secret_valid(Voice.objects.select_related("thread").get(pk=voice.pk), secret)
    speaker = Viewer(slips=frozenset({number}))
    evaluations.record_evaluation(voice=number, heard=True, solved=True, satisfied=5, how="slip", by=speaker, now=now)
    solved_request = get_service_request(client, number)
    assert (solved_request["status"], solved_request["expected_datetime"]) == ("closed", None)
    assert "解决" in solved_request["status_notes"]
    assert number in index_by_number(client.get("requests", status="closed").value)
    assert client.get("requests", status="open").value == []

    public_bodies = client.get("requests").body + client.get(f"requests/{number}").body
    building_name = "3 幢"  # as stored for the place that the posted "3幢" was matched to
    for private_text in (WORDS, "赵小满", "00000002002", "a@example.org", "example.org/a.jpg", building_name):
        assert private_text.encode() not in public_bodies
    assert list(checks.run_integrity_checks()) == []


def test_third_party_client_reads_the_same_data(live_server: LiveServer, town: World) -> None:
    client = Client(f"{live_server.url}/open311/v2", "json", create_api_token())
    [receipt] = client.post(service_code="clean", description="垃圾桶满了", **INSIDE).value
    number = receipt["service_request_id"]

    for form in ("json", "xml"):
        third_party_client = GeoReport(f"{live_server.url}/open311/v2", output_format=form)
        assert len(third_party_client.get_service_list()) == 16
        assert third_party_client.get_service_definition("utilities")["service_code"] == "utilities"
        assert number in str(third_party_client.get_service_request(number))
        assert number in str(third_party_client.get_service_requests())


def test_the_same_post_again_is_the_same_voice(client_of: MakeClient) -> None:
    client = client_of(create_api_token())
    first_response = client.post(service_code="green", description="树倒了", **INSIDE)
    repeated_response = client.post(service_code="green", description="树倒了", **INSIDE)
    other_device_response = client.post(service_code="green", description="树倒了", device_id="another", **INSIDE)

    assert first_response.status == 201
    assert repeated_response.status == 200
    assert other_device_response.status == 201
    assert first_response.value == repeated_response.value
    assert other_device_response.value != first_response.value
    assert Voice.objects.count() == 2

    Voice.objects.update(recorded_at=timezone.now() - timedelta(days=1, minutes=1))
    next_day_response = client.post(service_code="green", description="树倒了", **INSIDE)
    assert next_day_response.status == 201
    assert Voice.objects.count() == 3


def test_post_from_outside_the_street_is_kept_with_a_notice(client_of: MakeClient) -> None:
    client = client_of(create_api_token())
    [receipt] = client.post(service_code="other", description="在外地看到的", **OUTSIDE).get_valid_body("posted")

    assert "不在百果街道辖区内" in receipt["service_notice"]

    voice = Voice.objects.select_related("place", "posted").get(thread__number=receipt["service_request_id"])
    assert (voice.place.path, voice.posted.lat_e7) == ("BG/", 488566000)

    vague_response = client.post(service_code="other", description="说不清在哪", address_string="河边那棵大树下")
    [receipt] = vague_response.get_valid_body("posted")
    assert "无法确定所属社区" in receipt["service_notice"]


def test_the_test_endpoint_checks_everything_and_keeps_nothing(client_of: MakeClient) -> None:
    test_key = create_api_token(ApiKey.Scope.TEST)
    entry_count = Entry.objects.count()
    test_client = client_of(test_key, way="test/v2")
    test_response = test_client.post(service_code="clean", description="试一试", **INSIDE)

    assert test_response.status == 201
    [receipt] = test_response.get_valid_body("posted")
    assert receipt["service_request_id"].startswith("TEST-")

    invalid_response = test_client.post(service_code="clean", description="", lat="x", long="y")
    assert invalid_response.status == 400

    production_response = client_of(test_key).post(service_code="clean", description="试一试", **INSIDE)
    assert production_response.status == 403
    production_response.get_valid_body("errors")

    assert Voice.objects.count() == 0
    assert Entry.objects.count() == entry_count


def test_linked_voices_lead_to_their_matter(client_of: MakeClient, town: World) -> None:
    client = client_of(create_api_token())
    now = timezone.now()
    numbers = []
    for index in range(3):
        [receipt] = client.post(service_code="green", description=f"树要倒了 {index}", **INSIDE).value
        numbers.append(receipt["service_request_id"])

    matter_number, linked_number, answered_number = numbers
    matters.open_matter(
        number=matter_number,
        title="河边的树",
        description="要倒",
        category="green",
        klass="ordinary",
        by=town.worker,
        now=now,
    )
    linking.link_voice_to_matter(voice=linked_number, matter=matter_number, by=town.worker, now=now)
    intake.answer_voice_directly(number=answered_number, text="已经去看了", by=town.worker, now=now)

    requests_by_number = index_by_number(client.get("requests", service_code="green").value)

    assert matter_number in requests_by_number[linked_number]["status_notes"]
    assert requests_by_number[linked_number]["description"].startswith("河边的树")
    assert [requests_by_number[number]["status"] for number in numbers] == ["open", "open", "closed"]

    # Numbers override every other filter.
    selection = client.get("requests", service_request_id=f"{matter_number},{linked_number}", status="closed")
    assert set(index_by_number(selection.value)) == {matter_number, linked_number}
    assert len(client.get("requests", page="2", page_size="2").value) == 1
