"""The frame of every page: telephone number, navigation and sign-out."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from django.core.cache import cache
from django.test import Client
from django.urls import reverse
from django.utils import timezone, translation

from mulin.core.access.actions.cards import get_or_create_resident_login
from mulin.core.gate import Grant, Viewer
from mulin.core.places.models import Place
from mulin.portal import context_processors
from mulin.portal.templatetags import mulin as tags
from tests import world
from tests.browsers import signed_in
from tests.browsing import Page

pytestmark = pytest.mark.django_db


@pytest.fixture(autouse=True)
def _empty_cache() -> Iterator[None]:
    cache.clear()
    yield
    cache.clear()


def test_public_line_stands_in_until_the_street_has_a_number(client: Client) -> None:
    assert context_processors.get_site_contact() == context_processors.SiteContact(phone="12345")
    assert 'href="tel:12345"' in client.get("/gallery/").content.decode()


@pytest.mark.parametrize("path", ["/gallery/", "/gallery/?density=desk", "/there-is-no-such-page/"])
def test_telephone_of_the_street_is_on_every_page(client: Client, path: str) -> None:
    world.build_world()
    assert 'href="tel:00012345678"' in client.get(path).content.decode()


def test_site_contact_is_cached(django_assert_num_queries: object) -> None:
    world.build_world()
    with django_assert_num_queries(1):
        first = context_processors.get_site_contact()
    with django_assert_num_queries(0):
        assert context_processors.get_site_contact() == first == context_processors.get_last_known_site_contact()


def test_english_name_only_where_there_is_one() -> None:
    with translation.override("en"):
        assert context_processors.SiteContact("百果街道", "Baiguo").title() == "Baiguo"
        assert context_processors.SiteContact("百果街道").title() == "百果街道"
    assert context_processors.SiteContact("百果街道", "Baiguo").title() == "百果街道"


@pytest.mark.parametrize("entry", context_processors.TABS, ids=lambda entry: entry.name)
def test_every_navigation_entry_has_a_url(entry: context_processors._NavEntry) -> None:
    assert reverse(entry.name)


def test_navigation_entry_without_a_page_is_hidden() -> None:
    known = context_processors._NavEntry("gallery", "样本")
    unknown = context_processors._NavEntry("no:such", "没有")
    links = context_processors.build_nav_links((known, unknown), "/")
    assert [link.title for link in links] == ["样本"]


def test_only_the_current_tab_is_marked() -> None:
    at_home = [link.is_current for link in context_processors.build_nav_links(context_processors.TABS, "/")]
    assert at_home == [True, False, False, False]

    at_matters = [link.is_current for link in context_processors.build_nav_links(context_processors.TABS, "/matters/")]
    assert at_matters == [False, False, True, False]


def test_workplace_is_the_place_of_the_grant() -> None:
    world.build_world()
    place = Place.objects.get(path="BG/GH/")
    worker = Viewer(grants=(Grant("voice.read", place.path),))

    assert context_processors._get_workplace_name(worker) == place.name
    assert context_processors._get_workplace_name(Viewer()) == "百果街道"


def test_sign_out_is_offered_only_when_signed_in(client: Client) -> None:
    town = world.build_world()
    sign_out_url = reverse("access:sign_out")

    assert sign_out_url not in client.get("/mine/").content.decode()

    client.force_login(get_or_create_resident_login(town.wang, now=timezone.now()))
    page = client.get("/mine/").content.decode()
    assert f'action="{sign_out_url}"' in page
    assert "csrfmiddlewaretoken" in page


def test_my_page_leads_staff_to_the_page_that_signs_them_out() -> None:
    worker = signed_in("gh-worker", "worker", world.build_world().gh)

    assert Page(worker, "/mine/").follow("我的账号").url == "/in/"
    assert 'action="/in/out/"' in worker.get("/in/").text


@pytest.mark.parametrize(("language", "mark", "listed"), [("zh-hans", "：", "电话、门牌"), ("en", ": ", "电话, 门牌")])
def test_punctuation_follows_the_language(language: str, mark: str, listed: str) -> None:
    with translation.override(language):
        assert tags.mark("：") == mark
        assert tags.listed(["电话", "门牌"]) == listed


@pytest.mark.parametrize(
    ("name", "role", "desk"), [("gh-worker", "worker", "/desk/"), ("unit-gh-property", None, "/desk/")]
)
def test_public_page_links_signed_in_staff_back_to_the_desk(
    client: Client, name: str, role: str | None, desk: str
) -> None:
    desk_link = f'<a href="{desk}">进入工作台</a>'
    place = world.build_world().gh

    assert desk_link in signed_in(name, role, place).get("/matters/").content.decode()
    assert "进入工作台" not in client.get("/matters/").content.decode()
