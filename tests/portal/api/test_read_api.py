"""The read API: filters, parts of long lists, ETags, what may be read by everybody and what is never in it.

`create_sample_matters` opens three matters in BG/GH/, and returns their numbers in this order: `=1+1 楼道灯` and
`路灯，"一排"不亮` in the category "shared", and `河边的树` in "green". The property company has promised 修好 in each.
"""

from __future__ import annotations

import codecs
import csv
import io
import json
from itertools import pairwise

import pytest
from django.core.cache import cache
from django.db import connection
from django.test import Client
from django.test.utils import CaptureQueriesContext
from django.utils import timezone

from mulin.apps.culture.actions.dates import cancel_activity_occasion
from mulin.apps.culture.models import Activity
from mulin.apps.voice.actions import matter_merging
from mulin.core.records.models import Entry
from mulin.portal.api import endpoints
from mulin.portal.api.endpoints import list_endpoints
from tests.apps.culture.activity_setup import Class, build_card_viewer
from tests.browsers import signed_in
from tests.portal.api.sample_data import NAME, PHONE, WORDS, create_matter, create_sample_matters
from tests.world import NOON, World, build_world

API = "/api/v1"


@pytest.fixture
def world(db: None) -> World:
    cache.clear()
    return build_world()


def fetch_json(path: str, client: Client | None = None, **headers: str) -> dict[str, object]:
    response = (client or Client()).get(f"{API}/{path}", headers=headers)
    assert response.status_code == 200, response.content
    return json.loads(response.content)


def count_queries(path: str) -> int:
    with CaptureQueriesContext(connection) as queries:
        assert Client().get(f"{API}/{path}").status_code == 200
    return len(queries)


def list_matter_numbers(path: str) -> list[str]:
    return [matter["number"] for matter in fetch_json(path)["items"]]


def get_next_path(page: dict[str, object]) -> str:
    """Return the path of a list's next part as `fetch_json` takes it, or "" after the last."""
    next_url = page["next"] or ""
    return next_url.removeprefix(f"{API}/")


def test_matters_are_filtered_by_category_text_place_and_state(world: World) -> None:
    first, second, tree = create_sample_matters(world)

    assert list_matter_numbers("matters") == [tree, second, first]
    assert list_matter_numbers("matters?category=green") == [tree]
    assert list_matter_numbers("matters?q=%E8%B7%AF%E7%81%AF") == [second]  # 路灯
    assert list_matter_numbers("matters?place=BG/GH/&state=running") == [tree, second, first]
    assert list_matter_numbers("matters?place=BG/YX/") == []
    assert list_matter_numbers("matters?state=solved") == []


def test_paging_returns_each_row_once_while_the_list_grows(world: World) -> None:
    created_numbers = [create_matter(world, f"第 {index} 件") for index in range(5)]
    numbers = []
    path = "matters?limit=2"
    while path:
        page = fetch_json(path)
        numbers += [matter["number"] for matter in page["items"]]
        path = get_next_path(page)
        if len(numbers) == 2:
            create_matter(world, "后来的")

    assert numbers == list(reversed(created_numbers))

    seqs = []
    path = "register?limit=7"
    while path:
        page = fetch_json(path)
        seqs += [entry["seq"] for entry in page["items"]]
        path = get_next_path(page)
    assert seqs == list(range(Entry.objects.count(), 0, -1))


def test_each_register_entry_names_the_previous_hash(world: World) -> None:
    create_sample_matters(world)
    entries = fetch_json("register?limit=100")["items"]
    assert all(later["previous"] == earlier["hash"] for later, earlier in pairwise(entries))


def test_a_resident_who_organises_an_activity_is_not_called_a_reporter(world: World) -> None:
    course = Class(world.gh)
    Activity.objects.update(leader=world.wang)
    as_leader = course.build_arguments(by=build_card_viewer(world.wang))
    cancel_activity_occasion(order=1, why="下雨", **as_leader)

    assert fetch_json("register?limit=1")["items"][0]["who"] == "组织活动的居民"


def test_rates_give_no_share_for_too_few_matters(world: World) -> None:
    create_sample_matters(world)
    rates = fetch_json("rates?months=1")

    assert set(rates) >= {"answered", "solved", "satisfied", "places", "least"}
    assert rates["answered"]["share"] is None, "a share of too few"
    # A community is listed only if one of its matters counts towards a rate, which depends on the matters' dates.
    # Only BG/GH/ has matters, so no other may be listed.
    listed_places = [place_rates["place"] for place_rates in fetch_json("rates")["places"]]
    assert listed_places in ([], ["BG/GH/"])


def test_one_matter_with_its_timeline(world: World) -> None:
    first = create_sample_matters(world)[0]
    detail = fetch_json(f"matters/{first}")

    assert (detail["state"], detail["place"], detail["holder"]) == ("running", "BG/GH/", "桂花新村物业")
    assert [promise["what"] for promise in detail["promises"]] == ["修好"]
    assert detail["timeline"][0]["verb"] == "heard"

    english = fetch_json(f"matters/{first}?lang=en")
    assert english["category_name"] != detail["category_name"]


def test_a_merged_matter_says_where_it_went(world: World) -> None:
    first, second, _tree = create_sample_matters(world)
    matter_merging.merge_matters(number=second, into=first, by=world.worker, now=timezone.now(), reason="同一件")

    assert fetch_json(f"matters/{second}")["merged_into"] == first
    assert second not in list_matter_numbers("matters")


def test_nothing_private_is_in_any_answer_whoever_asks(world: World) -> None:
    first = create_sample_matters(world)[0]
    paths = ["matters", f"matters/{first}", "places", "rates", "register?limit=100", "meetings", "matters.csv"]
    passer_by = Client()
    worker = signed_in("gh-worker", "worker", world.gh)

    def read_body(response) -> bytes:
        return b"".join(response) if response.streaming else response.content

    for path in paths:
        public_response = passer_by.get(f"{API}/{path}")
        public_body = read_body(public_response)
        for private in (WORDS, NAME, PHONE, "3 幢 201", "GH/3/"):
            assert private.encode() not in public_body, path
        # Only the passer-by's cookies are checked, because a worker's session cookie may be renewed by any request.
        assert not public_response.cookies

        workers_body = read_body(worker.get(f"{API}/{path}"))
        assert workers_body == public_body, "a cookie changed the answer"


def test_unchanged_resource_returns_304(world: World) -> None:
    first = create_sample_matters(world)[0]
    response = Client().get(f"{API}/matters/{first}")
    for header, value in (("If-None-Match", response["ETag"]), ("If-Modified-Since", response["Last-Modified"])):
        repeat_response = Client().get(f"{API}/matters/{first}", headers={header: value})
        assert (repeat_response.status_code, repeat_response.content) == (304, b"")
        assert repeat_response["Access-Control-Allow-Origin"] == "*"

    list_response = Client().get(f"{API}/matters")
    create_matter(world, "新的一件")

    changed_response = Client().get(f"{API}/matters", headers={"If-None-Match": list_response["ETag"]})
    assert changed_response.status_code == 200


@pytest.mark.parametrize(
    ("path", "status"),
    [
        ("matters?limit=0", 400),
        ("matters?limit=101", 400),
        ("matters?limit=1&limit=2", 400),
        ("matters?limit=%C2%B2", 400),
        ("matters?state=", 400),
        ("matters?state=lost", 400),
        ("matters?q=%00", 400),
        ("matters?place=BG/GH/3/201/", 400),  # no asking from door to door
        ("matters?cursor=GH-2026-999999-9", 404),
        ("matters?cursor=1", 400),
        ("register?cursor=-1", 400),
        ("matters/GH-2026-999999-9", 404),
        ("meetings/none", 404),
    ],
)
def test_bad_request_gets_an_error_message(world: World, path: str, status: int) -> None:
    response = Client().get(f"{API}/{path}")
    assert response.status_code == status
    assert json.loads(response.content)["error"]


def test_other_sites_may_read_and_nobody_may_write(world: World) -> None:
    write_response = Client(enforce_csrf_checks=True).post(f"{API}/matters")
    assert (write_response.status_code, write_response["Allow"]) == (405, "GET, HEAD")

    read_response = Client().get(f"{API}/places", headers={"Origin": "https://example.org"})
    assert read_response["Access-Control-Allow-Origin"] == "*"
    assert "Access-Control-Allow-Credentials" not in read_response


def test_too_many_requests_get_429(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(endpoints, "REQUESTS_PER_MINUTE", 3)
    monkeypatch.setattr(endpoints.timezone, "now", lambda: NOON)
    responses = [Client().get(f"{API}/places") for _ in range(5)]

    assert [response.status_code for response in responses] == [200, 200, 200, 429, 429]
    assert responses[-1]["Retry-After"] == "60"
    assert Client().get(f"{API}/matters.csv").status_code == 429
    assert Client(REMOTE_ADDR="192.0.2.7").get(f"{API}/places").status_code == 200


def test_query_count_does_not_grow_with_the_rows(world: World) -> None:
    create_sample_matters(world)
    query_counts = [count_queries(path) for path in ("matters", "register?limit=100", "matters.csv")]
    for index in range(6):
        create_matter(world, f"再一件 {index}")

    assert [count_queries(path) for path in ("matters", "register?limit=100", "matters.csv")] == query_counts
    assert max(query_counts) <= 6


def test_csv_export_has_a_bom_and_escapes_formulas(world: World) -> None:
    create_sample_matters(world)
    response = Client().get(f"{API}/matters.csv")
    body = b"".join(response)

    assert body.startswith(codecs.BOM_UTF8)

    rows = list(csv.DictReader(io.StringIO(body.decode("utf-8-sig"))))
    assert [row["title"] for row in rows] == ["河边的树", '路灯，"一排"不亮', "'=1+1 楼道灯"]
    assert {row["place_name"] for row in rows} == {"桂花新村社区"}


def test_csv_export_is_built_once_for_each_register_head(world: World) -> None:
    create_sample_matters(world)
    first_response = Client().get(f"{API}/matters.csv")

    assert first_response.streaming
    assert count_queries("matters.csv") == 1

    etag_header = {"If-None-Match": first_response["ETag"]}
    assert Client().get(f"{API}/matters.csv", headers=etag_header).status_code == 304

    create_matter(world, "新的一件")
    changed_response = Client().get(f"{API}/matters.csv", headers=etag_header)
    assert "新的一件" in changed_response.getvalue().decode()


@pytest.mark.parametrize("path", ["/api/v1/matters", "/api/v1/matters.csv", "/open311/v2/requests.json", "/matters/"])
def test_search_engines_are_kept_from_matters(world: World, client: Client, path: str) -> None:
    rules = client.get("/robots.txt").content.decode().splitlines()
    top_folder, _slash, _rest = path.removeprefix("/").partition("/")
    assert f"Disallow: /{top_folder}/" in rules

    response = client.get(path)
    assert response.status_code == 200
    assert "noindex" in response["X-Robots-Tag"]
    assert "X-Robots-Tag" not in client.get("/")


@pytest.mark.django_db
def test_openapi_document_lists_every_endpoint() -> None:
    document = json.loads(Client().get("/api/openapi.json").content)
    assert document["openapi"] == "3.1.0"
    assert {endpoint.path for endpoint in list_endpoints()} <= set(document["paths"])

    operations = [operation["operationId"] for path in document["paths"].values() for operation in path.values()]
    assert len(operations) == len(set(operations))  # each id is unique
    assert len(operations) == 20  # how many the API has at present; this changes when one is added or removed
