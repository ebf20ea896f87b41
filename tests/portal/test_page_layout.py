"""The frame of every page: telephone number, navigation and sign-out."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from django.core.cache import cache
from django.test import Client
from django.urls import reverse
from django.utils import translation

from mulin.core.gate import Grant, Viewer
from mulin.core.places.models import Place
from mulin.portal import context_processors
from mulin.portal.templatetags import mulin as tags
from tests import world
from tests.browsers import signed_in

pytestmark = pytest.mark.django_db


@pytest.fixture(autouse=True)
def _nothing_remembered() -> Iterator[None]:
    cache.clear()
    yield
    cache.clear()


def test_public_line_stands_in_until_the_street_has_a_number(client: Client) -> None:
    assert context_processors.get_site_contact() == context_processors.SiteContact(phone="12345")
    assert 'href="tel:12345"' in client.get("/gallery/").content.decode()


@pytest.mark.parametrize("path", ["/gallery/", "/gallery/?density=desk", "/there-is-no-such-page/"])
def test_telephone_of_the_street_is_on_every_page(client: Client, path: str) -> None:
    world.build()
    assert 'href="tel:00012345678"' in client.get(path).content.decode()


def test_the_street_is_asked_once_a_minute(django_assert_num_queries: object) -> None:
    world.build()
    with django_assert_num_queries(1):
        first = context_processors.get_site_contact()
    with django_assert_num_queries(0):
        assert context_processors.get_site_contact() == first == context_processors.get_last_known_site_contact()


def test_english_name_only_where_there_is_one() -> None:
    with translation.override("en"):
        assert context_processors.SiteContact("百果街道", "Baiguo").title() == "Baiguo"
        assert context_processors.SiteContact("百果街道").title() == "百果街道"
    assert context_processors.SiteContact("百果街道", "Baiguo").title() == "百果街道"


@pytest.mark.parametrize("entry", [*context_processors.TABS, *context_processors.FOOTER], ids=lambda entry: entry.name)
def test_every_door_leads_somewhere(entry: context_processors._NavEntry) -> None:
    assert reverse(entry.name)


def test_door_without_a_page_is_not_shown() -> None:
    known = context_processors._NavEntry("gallery", "样本")
    unknown = context_processors._NavEntry("no:such", "没有")
    assert [link.title for link in context_processors.build_nav_links((known, unknown), "/")] == ["样本"]


def test_where_one_is_is_marked_once() -> None:
    at_home = [link.here for link in context_processors.build_nav_links(context_processors.TABS, "/")]
    assert at_home == [True, False, False]

    at_matters = [link.here for link in context_processors.build_nav_links(context_processors.TABS, "/matters/")]
    assert at_matters == [False, False, True]


def test_a_worker_sits_where_her_grant_is() -> None:
    world.build()
    place = Place.objects.get(path="BG/GH/")

    assert context_processors._get_workplace_name(Viewer(grants=(Grant("voice.read", place.path),))) == place.name
    assert context_processors._get_workplace_name(Viewer()) == "百果街道"


def test_the_way_out_is_on_every_page_of_somebody_who_is_in(client: Client) -> None:
    town = world.build()
    sign_out_url = reverse("access:sign_out")

    assert sign_out_url not in client.get("/privacy/").content.decode()

    worker = signed_in("gh-worker", "worker", town.gh)
    page = worker.get("/privacy/").content.decode()
    assert f'action="{sign_out_url}"' in page
    assert "csrfmiddlewaretoken" in page


@pytest.mark.parametrize(("language", "mark", "listed"), [("zh-hans", "：", "电话、门牌"), ("en", ": ", "电话, 门牌")])
def test_marks_follow_the_language(language: str, mark: str, listed: str) -> None:
    with translation.override(language):
        assert tags.mark("：") == mark
        assert tags.listed(["电话", "门牌"]) == listed


@pytest.mark.parametrize(
    ("name", "role", "desk"), [("gh-worker", "worker", "/desk/"), ("unit-gh-property", None, "/desk/")]
)
def test_from_a_page_for_everybody_the_way_back_to_ones_work(
    client: Client, name: str, role: str | None, desk: str
) -> None:
    desk_link = f'<a href="{desk}">进入工作台</a>'
    place = world.build().gh

    assert desk_link in signed_in(name, role, place).get("/matters/").content.decode()
    assert "进入工作台" not in client.get("/matters/").content.decode()
