"""What a new installation does not know is not stated, and a community's own data come before the street's."""

from __future__ import annotations

from datetime import timedelta

import pytest
from django.core.cache import cache
from django.test import Client
from django.utils import timezone

from mulin.apps.nearby.queries.coverage import list_facility_changes
from mulin.core.access.capabilities import PERMISSIONS
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM, Grant, Viewer
from mulin.core.places.actions import rename_place
from mulin.core.places.models import Place
from mulin.core.practices.actions import disable_optional_features, switch_feature
from mulin.core.practices.registry import list_switchable_features
from mulin.core.publications.news import NewsPeriod
from mulin.core.records import tasks as records_tasks
from tests import street_map
from tests.browsers import signed_in
from tests.news_stories import list_stories
from tests.world import World, build_world

pytestmark = pytest.mark.django_db


@pytest.fixture
def world() -> World:
    cache.clear()
    return build_world()


def test_the_hotline_is_named_until_a_telephone_is_entered(world, client, django_capture_on_commit_callbacks) -> None:
    """Without a telephone, the sign-in page names the public hotline 12345, but never as the street's own number."""
    Place.objects.update(phone="")
    worker = signed_in("gh-worker", "worker", world.gh)

    assert '打 政务服务热线 <span class="nowrap">12345' in client.get("/in/").text
    assert "打街道" not in worker.get("/desk/say/").text  # of 拨打街道电话, "call the street's telephone"
    assert "12345" not in client.get("/open311/discovery.json").json()["contact"]  # the street's own contact

    with django_capture_on_commit_callbacks(execute=True):
        rename_place(place=world.street, name="百果街道", phone="0571-88000000", by=SYSTEM, now=timezone.now())
    assert "12345" not in client.get("/in/").text


def test_a_page_about_a_community_gives_its_telephone(world: World, client: Client) -> None:
    """The street has the telephone 000-12345678. A community without one of its own, such as YX, gives that."""
    Place.objects.filter(code="GH").update(phone="0571-88001234")
    fields = {"community": world.gh.pk, "kind": "complaint", "key": "a" * 32, "words": "路灯不亮了"}
    slip_url = client.post("/say/", fields)["Location"]

    for url in (slip_url, "/governance/GH/", "/nearby/?community=GH", "/news/board/?place=BG/GH/"):
        assert "tel:00012345678" not in client.get(url).text, url
        assert "tel:057188001234" in client.get(url).text, url
    assert "tel:00012345678" in client.get("/governance/YX/").text


def test_the_day_of_an_import_is_no_opening_or_closing(world: World) -> None:
    now = timezone.now()
    today = to_local_date(now)
    day = today - timedelta(days=1)
    # Only an imported facility has a `key`, so the first two come from an import and the third was entered by hand.
    street_map.add_map_facility("market", "老菜场", east=0, key="list", starts_on=day)
    street_map.add_map_facility("pharmacy", "早关了的药店", east=0, key="list", starts_on=day, ends_on=day)
    street_map.add_map_facility("canteen", "新食堂", east=0, starts_on=day)

    changed_facilities = list_facility_changes(today - timedelta(days=9), today)
    assert [facility.name for facility in changed_facilities] == ["新食堂"]

    period = NewsPeriod("BG/GH/", now - timedelta(days=9), now)
    assert list_stories("", period) == []  # it may have stood there for years
    changed_facilities.update(opened_on=day)
    assert [piece.title for piece in list_stories("", period)] == ["生活圈新添新食堂"]


def test_staff_pages_of_a_new_street_state_no_default(world: World) -> None:
    disable_optional_features(street=world.street, now=timezone.now())
    office = signed_in("office-1", "office", world.street)

    # The rules that Mulin ships are stored as beginning on 1 January 2000, which is only a placeholder.
    assert "2000年" not in office.get("/desk/rules/").text + office.get("/desk/rules/danger/").text

    # Meetings are switched off, so the overview has no count of matters that wait for one.
    assert "待上会" not in office.get("/office/").text

    # The report of a month without records says that 0 only means "not recorded", and does not claim "0 meetings".
    month = office.get("/office/month/2020-01/").text
    assert "0 仅表示未登记" in month
    assert "召开会议0次" not in month

    # An empty list that is opened from the menu explains its purpose (`data-purpose`), as the running matters do. An
    # empty result of any other filter, such as the late matters, does not.
    assert "data-purpose" in office.get("/desk/matters/?state=running").text
    assert "data-purpose" not in office.get("/desk/matters/?state=late").text


def test_nothing_is_overdue_on_the_first_day_with_every_practice_on(world: World) -> None:
    now = timezone.now()
    # A new installation starts with its optional practices off. The day on which one is switched on is recorded, and
    # its regular meetings are owed only from then on.
    disable_optional_features(street=world.street, now=now)
    for feature in list_switchable_features():
        if not feature.always:
            switch_feature(code=feature.code, place=world.street, on=True, by=SYSTEM, now=now)

    grants = tuple(Grant(verb, path) for verb in PERMISSIONS for path in ("BG/", "BG/GH/"))
    tasks = records_tasks.list_open_tasks(Viewer(ref="login:1", grants=grants), now=now)

    # The appraisal is such a regular meeting. Its task shows that the next assertion has something to check.
    assert "governance.appraisal" in {task.kind.name for task in tasks}
    assert [(task.kind.name, task.due) for task in tasks if task.due < to_local_date(now)] == []
