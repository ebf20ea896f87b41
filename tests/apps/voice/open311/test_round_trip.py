"""Open311 GeoReport v2 over a real connection, with a client made from the specification, in XML and in JSON."""

from __future__ import annotations

from collections.abc import Callable
from datetime import timedelta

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


def test_discovery_names_both_endpoints(client_of: MakeClient, live_server: LiveServer) -> None:
    discovery = Client(f"{live_server.url}/open311", client_of().form).get("discovery").get_valid_body("discovery")
    assert [endpoint["type"] for endpoint in discovery["endpoints"]] == ["production", "test"]
    assert {*discovery["endpoints"][0]["formats"]} == {"text/xml", "application/json"}
    assert discovery["endpoints"][0]["url"] == f"{live_server.url}/open311/v2"


def test_services_and_their_attributes_are_listed(client_of: MakeClient) -> None:
    client = client_of()
    services = client.get("services").get_valid_body("services")

    assert len(services) == 16

    codes_with_questions = {service["service_code"] for service in services if service["metadata"]}
    assert codes_with_questions == {"shared", "utilities", "noise"}

    for code in codes_with_questions:
        definition = client.get(f"services/{code}").get_valid_body("service_definition")
        assert definition["service_code"] == code
        assert [attribute["order"] for attribute in definition["attributes"]] == list(
            range(1, len(definition["attributes"]) + 1)
        )
    assert client.get("services/clean").get_valid_body("service_definition")["attributes"] == []


def test_a_category_of_the_street_s_own_is_a_service_until_it_ends(client_of: MakeClient, town: World) -> None:
    client = client_of(create_api_token())
    now = timezone.now()
    create_or_reword_category(
        code="well", name="老井", name_en="Old well", words="井台 井水", order=99, by=town.clerk, now=now
    )
    services_by_code = {
        service["service_code"]: service for service in client.get("services").get_valid_body("services")
    }

    assert (services_by_code["well"]["service_name"], services_by_code["well"]["keywords"]) == ("老井", "井台, 井水")

    [receipt] = client.post(service_code="well", address_string="桂花新村社区").get_valid_body("posted")
    [service_request] = client.get("requests", service_code="well").get_valid_body("service_requests")
    assert service_request["service_request_id"] == receipt["service_request_id"]

    parameters = Browser().get("/api/openapi.json").json()["paths"]["/api/v1/matters"]["get"]["parameters"]
    assert "well" in next(parameter for parameter in parameters if parameter["name"] == "category")["schema"]["enum"]

    Category.objects.filter(code="well").update(ends_on=to_local_date(now) - timedelta(days=1))
    cache.clear()
    assert client.post(service_code="well", address_string="桂花新村社区").status == 404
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

    [receipt] = response.get_valid_body("posted")
    number = receipt["service_request_id"]
    voice = Voice.objects.select_related("thread", "words", "place").get(thread__number=number)
    assert voice.words.text == WORDS
    assert (voice.channel, voice.place.path) == ("open311", "BG/GH/3/")
    assert (voice.speaker_name, voice.speaker_phone) == ("赵小满", "00000002002")

    post_record = Posted.objects.get(voice=voice)
    assert (post_record.lat_e7, post_record.lon_e7) == (311050000, 1211050000)
    assert post_record.attributes == '{"parts": ["light", "stairs"]}'

    [waiting_request] = client.get(f"requests/{number}").get_valid_body("service_requests")
    assert (waiting_request["status"], waiting_request["description"]) == ("open", None)
    assert (waiting_request["service_code"], waiting_request["address"], waiting_request["lat"]) == (
        "shared",
        "桂花新村社区",
        31.105,
    )
    assert waiting_request["expected_datetime"] is not None
    assert client.get(f"tokens/{number}").get_valid_body("token") == [{"service_request_id": number, "token": number}]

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
    [assigned_request] = client.get(f"requests/{number}").get_valid_body("service_requests")
    assert assigned_request["description"] == "三幢楼道灯\n二楼到三楼不亮"
    assert assigned_request["agency_responsible"] == "桂花新村物业"

    unit_actions.make_commitment(
        number=number, what="换灯", due=to_local_date(now) + timedelta(days=2), by=town.unit, now=now
    )
    promise = Commitment.objects.get(matter__thread__number=number)
    unit_actions.deliver_commitment(
        number=number, commitment=promise.uuid, text="换好了", photos=[Photo(build_jpeg())], by=town.unit, now=now
    )
    assert client.get(f"requests/{number}").value[0]["status"] == "open"  # done is not solved

    secret = receipt["service_notice"].split("查询码 ")[1][:9]  # the secret lets the speaker evaluate
    assert receipts.is_receipt_secret_valid(Voice.objects.select_related("thread").get(pk=voice.pk), secret)
    speaker = Viewer(slips=frozenset({number}))
    evaluations.record_evaluation(voice=number, heard=True, solved=True, satisfied=5, how="slip", by=speaker, now=now)
    [solved_request] = client.get(f"requests/{number}").get_valid_body("service_requests")
    assert (solved_request["status"], solved_request["expected_datetime"]) == ("closed", None)
    assert "解决" in solved_request["status_notes"]
    assert number in {
        service_request["service_request_id"] for service_request in client.get("requests", status="closed").value
    }
    assert client.get("requests", status="open").value == []

    public_bodies = client.get("requests").body + client.get(f"requests/{number}").body
    for private_text in (WORDS, "赵小满", "00000002002", "a@example.org", "example.org/a.jpg", "3 幢"):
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

    assert (first_response.status, repeated_response.status, other_device_response.status) == (201, 200, 201)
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

    [receipt] = client.post(
        service_code="other", description="说不清在哪", address_string="河边那棵大树下"
    ).get_valid_body("posted")
    assert "无法确定所属社区" in receipt["service_notice"]


def test_the_test_endpoint_checks_everything_and_keeps_nothing(client_of: MakeClient) -> None:
    test_key = create_api_token(ApiKey.Scope.TEST)
    entry_count = Entry.objects.count()
    test_response = client_of(test_key, "test/v2").post(service_code="clean", description="试一试", **INSIDE)

    assert test_response.status == 201
    assert test_response.get_valid_body("posted")[0]["service_request_id"].startswith("TEST-")
    assert client_of(test_key, "test/v2").post(service_code="clean", description="", lat="x", long="y").status == 400

    production_response = client_of(test_key).post(service_code="clean", description="试一试", **INSIDE)
    assert production_response.status == 403

    production_response.get_valid_body("errors")
    assert (Voice.objects.count(), Entry.objects.count()) == (0, entry_count)


def test_linked_voices_lead_to_their_matter(client_of: MakeClient, town: World) -> None:
    client = client_of(create_api_token())
    now = timezone.now()
    numbers = [
        client.post(service_code="green", description=f"树要倒了 {index}", **INSIDE).value[0]["service_request_id"]
        for index in range(3)
    ]
    matters.open_matter(
        number=numbers[0],
        title="河边的树",
        description="要倒",
        category="green",
        klass="ordinary",
        by=town.worker,
        now=now,
    )
    linking.link_voice_to_matter(voice=numbers[1], matter=numbers[0], by=town.worker, now=now)
    intake.answer_voice_directly(number=numbers[2], text="已经去看了", by=town.worker, now=now)
    requests_by_number = {
        service_request["service_request_id"]: service_request
        for service_request in client.get("requests", service_code="green").value
    }

    assert numbers[0] in requests_by_number[numbers[1]]["status_notes"]
    assert requests_by_number[numbers[1]]["description"].startswith("河边的树")
    assert [requests_by_number[number]["status"] for number in numbers] == ["open", "open", "closed"]

    selected_requests = client.get("requests", service_request_id=",".join(numbers[:2]), status="closed").value
    assert {service_request["service_request_id"] for service_request in selected_requests} == {
        *numbers[:2]
    }  # numbers override everything else
    assert len(client.get("requests", page="2", page_size="2").value) == 1
