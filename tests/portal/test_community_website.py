"""社区网: a community's page, what is found by words, what programs read, and copies that are kept."""

from __future__ import annotations

import gzip
import re
from collections.abc import Iterator
from datetime import timedelta
from pathlib import Path
from urllib.parse import quote, urlsplit

import pytest
from django.contrib.staticfiles import finders
from django.core.cache import cache
from django.test import Client
from django.utils import timezone

from mulin.core.gate import SYSTEM
from mulin.core.groups import actions as groups
from mulin.core.meetings.actions import call_meeting, create_meeting
from mulin.core.places.models import Place
from mulin.core.records import fragment_cache
from tests import world
from tests.browsers import signed_in
from tests.browsing import Page
from tests.queries import no_query_per_row

pytestmark = pytest.mark.django_db

MAX_PAGE_BYTES = 60 * 1024  # the first page with everything it needs, but photos


@pytest.fixture
def town() -> Iterator[world.World]:
    cache.clear()
    town = world.build_world()
    type(town.committee).objects.filter(pk=town.committee.pk).update(phone="000-0000-0011", hours="每天 8:30 到 17:30")
    groups.appoint_to_office(
        group=town.committee, title="主任", holder_name="方素琴", starts_on=world.NOON.date(), by=SYSTEM, now=world.NOON
    )
    yield town
    cache.clear()


def fetch_text(address: str, browser: Client | None = None) -> str:
    response = (browser or Client()).get(address)
    assert response.status_code == 200, address
    return response.content.decode()


def fetch_main(address: str) -> str:
    """Return a page from its `<main>` on."""
    _head, _tag, main = fetch_text(address).partition("<main")
    return main


def schedule_talk(town: world.World, title: str = "晾衣绳放在哪里", ahead: timedelta = timedelta(days=9)) -> str:
    now = timezone.now()
    number = create_meeting(kind="talk", title=title, place=town.gh, by=SYSTEM, now=now).thread.number
    call_meeting(number=number, starts_at=now + ahead, room="二楼", by=SYSTEM, now=now)
    return number


def test_community_page_shows_its_contacts_and_events(town: world.World) -> None:
    schedule_talk(town)
    text = fetch_main("/community/GH/")

    assert "tel:00000000011" in text
    assert "晾衣绳放在哪里" in text
    assert "方素琴，主任" in text
    assert "每天 8:30 到 17:30" in text
    assert "晾衣绳" not in fetch_text("/community/YX/")
    assert Client().get("/community/BG/").status_code == 404, "the street's own page is the first page"


def test_a_community_says_what_belongs_to_it_and_how_to_get_back(town: world.World) -> None:
    for code, name in (("B", "桂花北院"), ("N", "桂花南院")):
        Place.objects.create(kind="compound", parent=town.gh, code=code, path=f"BG/GH/{code}/", name=name, name_key="-")
    _before, _id, sheet = fetch_text("/community/GH/").partition('id="where"')

    assert sheet.index("桂花北院") < sheet.index("切换社区") < sheet.index(f"/place/{town.yx.uuid}/")


def test_what_comes_next_stands_on_the_first_page_today_included(town: world.World) -> None:
    schedule_talk(town)
    schedule_talk(town, "车棚的钥匙")
    text = fetch_main("/")

    assert text.index('id="coming"') < text.index("晾衣绳放在哪里") < text.index("车棚的钥匙")


def test_the_first_page_leads_to_every_community(town: world.World) -> None:
    for community in (town.gh, town.yx):
        assert Page(Client(), "/").follow(community.name).url == f"/community/{community.code}/"


def _measure_transfer_size(asset_url: str) -> int:
    """Return the bytes sent: static files are gzipped, and generated ones are sent as they are."""
    if asset_url.startswith("/face/"):
        return len(Client().get(asset_url).content)
    path = Path(str(finders.find(asset_url.removeprefix("/static/"))))
    return len(gzip.compress(path.read_bytes()))


@pytest.mark.parametrize("address", ["/", "/community/GH/", "/calendar/"])
def test_public_page_needs_few_queries_and_is_small(town: world.World, address: str) -> None:
    schedule_talk(town)
    reader = signed_in("gh-colleague", "secretary", town.gh)
    reader.get(address)
    with no_query_per_row():
        text = fetch_text(address, reader)

    asset_urls = set(re.findall(r'(?:href|src)="(/(?:static|face)/[^"#]+)', text))

    assert len(asset_urls) > 4

    asset_sizes = [_measure_transfer_size(asset_url) for asset_url in asset_urls]
    assert len(text.encode()) + sum(asset_sizes) < MAX_PAGE_BYTES


def test_a_page_that_did_not_change_is_not_sent_again(town: world.World) -> None:
    first_response = Client().get("/community/GH/")

    assert first_response["Cache-Control"] == "no-cache"
    assert "Cookie" in first_response["Vary"]

    with_etag = {"headers": {"If-None-Match": first_response["ETag"]}}
    assert Client().get("/community/GH/", **with_etag).status_code == 304

    in_english = Client()
    in_english.cookies["language"] = "en"
    assert in_english.get("/community/GH/", **with_etag).status_code == 200

    schedule_talk(town)
    assert Client().get("/community/GH/", **with_etag).status_code == 200

    staff_response = signed_in("gh-colleague", "secretary", town.gh).get("/community/GH/")
    assert "no-store" in staff_response["Cache-Control"]


@pytest.mark.parametrize("address", ["/", "/community/GH/", "/calendar/"])
def test_a_page_that_did_not_change_is_not_built_again(
    town: world.World, address: str, django_assert_num_queries: object, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(fragment_cache, "SECONDS", 60)
    first_response = Client().get(address)
    with django_assert_num_queries(2):  # type: ignore[operator]  # whether anything was written since
        conditional_response = Client().get(address, headers={"If-None-Match": first_response["ETag"]})
        plain_response = Client().get(address)
    assert (conditional_response.status_code, conditional_response["Cache-Control"]) == (304, "no-cache")
    assert (plain_response.content, plain_response["ETag"]) == (first_response.content, first_response["ETag"])

    schedule_talk(town, "新的一件事", ahead=timedelta(minutes=1))  # within the month that the calendar shows
    changed_response = Client().get(address, headers={"If-None-Match": first_response["ETag"]})
    assert "新的一件事" in changed_response.content.decode()


def test_everybody_finds_places_meetings_and_matters(town: world.World) -> None:
    number = schedule_talk(town)
    talk_results = fetch_text(f"/search/?q={quote('晾衣绳')}")
    resident_results = fetch_text(f"/search/?q={quote('王桂芳')}")

    assert f"/meetings/{number}/" in talk_results
    assert "/desk/" not in talk_results
    assert "未找到相关内容" in resident_results, "a neighbour is found by nobody who does not work there"
    assert Client().get("/search/", {"q": number})["Location"] == f"/meetings/{number}/"


def test_search_engines_are_kept_from_what_may_be_taken_back(town: world.World) -> None:
    number = schedule_talk(town)
    disallowed_paths = re.findall(r"^Disallow: (.+)$", fetch_text("/robots.txt"), re.MULTILINE)
    sitemap_paths = [urlsplit(url).path for url in re.findall("<loc>(.+?)</loc>", fetch_text("/sitemap.xml"))]

    assert {"/", "/community/GH/", f"/meetings/{number}/"} <= set(sitemap_paths)
    assert [path for path in sitemap_paths if path.startswith(tuple(disallowed_paths))] == []
    assert [path for path in sitemap_paths if Client().get(path).status_code != 200] == []
    assert {"/t/", "/slip/", "/desk/"} <= set(disallowed_paths)


def test_news_feed_is_filtered_by_community(town: world.World) -> None:
    schedule_talk(town)
    response = Client().get("/news.atom?place=BG/GH/")
    titles = re.findall("<title>(.+?)</title>", response.content.decode())

    assert titles == ["桂花新村社区：最新动态", "会议：晾衣绳放在哪里"]
    assert "晾衣绳" not in fetch_text("/news.atom?place=BG/YX/")
    assert Client().get("/news.atom", headers={"If-Modified-Since": response["Last-Modified"]}).status_code == 304
    assert Client().get("/news.atom?place=BG/GH/3/").status_code == 404
