import re
from datetime import timedelta

import pytest
from django.urls import include, path
from django.utils import timezone

from mulin.core.gate import SYSTEM
from mulin.core.meetings.actions import add_agenda_item, call_meeting, request_meeting, sign_in_attendee
from mulin.core.meetings.models import Meeting
from mulin.core.people.actions import add_person
from mulin.core.records import checks
from mulin.core.records.writing import write_to_register
from mulin.project.urls import urlpatterns as root
from tests.core.street_setup import NOW, build, sign_in_with_role
from tests.queries import no_query_per_row

handler404 = "mulin.portal.errors.handle_not_found"
urlpatterns = [path("", include("mulin.core.meetings.urls")), *root]
pytestmark = [pytest.mark.django_db, pytest.mark.urls(__name__)]


@pytest.fixture
def town():
    return build()


@pytest.fixture
def secretary(town):
    return sign_in_with_role("secretary", town.gh)


@pytest.fixture
def matter(town):
    with write_to_register(by=SYSTEM, now=NOW) as writer:
        thread = writer.open_thread(
            kind="matter",
            place_code="GH",
            place_path="BG/GH/",
            state="meeting",
            year=2026,
            title="三幢的路灯",
            public=True,
        )
        writer.add_entry(thread, "noted", {})

    return thread.number


@pytest.fixture
def number(town, matter):
    """A meeting that began an hour ago."""
    now = timezone.now()
    number = request_meeting(number=matter, title="路灯", place_path="BG/GH/", now=now).thread.number
    call_meeting(number=number, starts_at=now - timedelta(hours=1), room="二楼", notice="都来", by=SYSTEM, now=now)
    return number


def get_body(page):
    return page.content.decode()


def read_form_version(page):
    return re.search(r'name="based_on" value="(\w{16})"', get_body(page)).group(1)


@pytest.mark.parametrize("rows", [5, 25])
def test_meeting_pages_make_no_query_per_row(town, number, secretary, rows):
    for index in range(rows):
        person = add_person(name=f"王{index:02}", place=town.at(f"3-{301 + index}"), by=SYSTEM, now=NOW)
        sign_in_attendee(number=number, person=person, by=SYSTEM, now=timezone.now())
        add_agenda_item(number=number, title=f"议题{index}", by=SYSTEM, now=timezone.now())

    secretary.get("/desk/meetings/")  # warms the one-minute caches of the duty telephone and the user's seat
    with no_query_per_row():
        assert secretary.get(f"/desk/meetings/{number}/?q=王").status_code == 200

    with no_query_per_row():
        assert secretary.get("/desk/meetings/").status_code == 200


def test_a_meeting_without_a_procedure_is_called_and_leads_to_the_room(town, secretary):
    response = secretary.post(
        "/desk/meetings/new/", {"way": "free:talk", "title": "春季恳谈", "place": town.gh.pk, "key": "a"}
    )
    number = Meeting.objects.get().thread.number

    assert response["Location"] == f"/desk/meetings/{number}/call/"

    address = f"/desk/meetings/{number}/"
    an_hour_ago = timezone.localtime() - timedelta(hours=1)
    form_data = {
        "way": "free:talk",
        "title": "春季恳谈",
        "starts_at": an_hour_ago.strftime("%Y-%m-%dT%H:%M"),
        "room": "活动室",
    }
    called = secretary.post(f"{address}call/", form_data)
    assert called.status_code == 302

    item_added = secretary.post(f"{address}item/", {"title": "停车"})
    assert item_added.status_code == 302

    page = get_body(secretary.get(address))
    assert f'href="{address}room/"' in page
    assert "未选规程" in page
    _before, _marker, from_steps_on = page.partition('class="steps')
    steps, _end_tag, _rest = from_steps_on.partition("</ol>")
    assert "张贴通知" not in steps, "no notice is asked for"

    cancelled = secretary.post(f"{address}cancel/", {"reason": "下雨"})
    assert cancelled.status_code == 302

    cancelled_again = secretary.post(f"{address}cancel/", {"reason": "晚了"})
    assert cancelled_again.status_code == 422
    assert list(checks.run_integrity_checks()) == []


@pytest.mark.parametrize(
    ("act", "typed", "words"),
    [
        ("item/", {"title": "停车", "about": "GH-2026-000777-0"}, "关联事项编号"),
        ("cancel/", {"reason": ""}, "取消原因"),
    ],
)
def test_invalid_form_shows_the_error_and_keeps_the_input(number, secretary, act, typed, words):
    page = secretary.post(f"/desk/meetings/{number}/{act}", typed)
    assert page.status_code == 422
    assert words in get_body(page)
    for value in typed.values():
        assert value in get_body(page)


@pytest.mark.parametrize("year", ["1899", "2999"])
def test_mistyped_year_is_refused(town, number, secretary, year):
    form_data = {"way": "free:talk", "title": "会", "starts_at": f"{year}-01-01T09:00", "room": "活动室"}
    page = secretary.post(f"/desk/meetings/{number}/call/", form_data)

    assert page.status_code == 422
    assert re.search("请(检查|核对).*年份", get_body(page))


def test_concurrent_call_is_refused_until_it_is_resubmitted(town, number, secretary):
    address = f"/desk/meetings/{number}/call/"
    first_version = read_form_version(secretary.get(address))
    starts_at = f"{timezone.localdate() + timedelta(days=20)}T09:00"
    form_data = {"way": "free:talk", "title": "会", "starts_at": starts_at, "room": "活动室", "based_on": first_version}

    first_response = secretary.post(address, form_data)
    assert first_response.status_code == 302

    stale_response = secretary.post(address, {**form_data, "room": "二楼大厅"})
    assert stale_response.status_code == 422
    assert "活动室" in get_body(stale_response)
    assert 'value="二楼大厅"' in get_body(stale_response)

    current_version = read_form_version(stale_response)
    resubmitted = secretary.post(address, {**form_data, "room": "二楼大厅", "based_on": current_version})
    assert resubmitted.status_code == 302
    assert Meeting.objects.get().room == "二楼大厅"


def test_only_the_communitys_secretary_opens_the_meeting_pages(town, number):
    worker = sign_in_with_role("worker", town.gh)
    stranger = sign_in_with_role("secretary", town.yx)
    for browser in (worker, stranger):
        for address in (f"/desk/meetings/{number}/", f"/desk/meetings/{number}/call/"):
            assert browser.get(address).status_code == 404
        for act in ("call", "item", "cancel"):
            response = browser.post(f"/desk/meetings/{number}/{act}/")
            assert response.status_code == 404

    assert worker.get("/desk/meetings/").status_code == 404
    assert number not in get_body(stranger.get("/desk/meetings/"))
