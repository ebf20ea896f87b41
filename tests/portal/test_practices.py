"""Switching practices, and what follows the switches.

A practice is a feature that is switched on or off for the street or for one community. "basics" is always on, and
"notices" and "rounds" are on from the start. "election" and "governance" require "meetings", so switching one of them
on switches that on too, and switching "meetings" off switches them off.
"""

from __future__ import annotations

import re
from dataclasses import replace
from datetime import UTC, date, datetime, timedelta

import pytest
from django.db.models import Value
from django.test import Client
from django.utils import timezone

from mulin.apps.governance.rules import compute_next_meeting_deadline
from mulin.apps.press.actions.permits import create_printing_permit
from mulin.apps.press.models import Permit
from mulin.core.access.actions import create_staff_login, grant_role
from mulin.core.access.capabilities import PERMISSIONS
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM, Grant, Viewer
from mulin.core.people.actions import add_person
from mulin.core.places.actions import add_place
from mulin.core.places.models import Place
from mulin.core.practices import state
from mulin.core.practices.actions import disable_optional_features, switch_feature
from mulin.core.practices.registry import find_owning_feature, list_switchable_features
from mulin.core.records import checks
from mulin.core.records import tasks as records_tasks
from mulin.core.records.models import Entry
from mulin.core.web import menu
from mulin.operations.create_admin import create_or_reset_admin
from mulin.portal.navigation import build_staff_menu
from mulin.portal.search.sources import FOR_ALL, FOR_STAFF
from tests import world
from tests.core.access.sign_in_steps import sign_in
from tests.laws.test_press import INTERNAL
from tests.queries import record_statements

pytestmark = pytest.mark.django_db
READ_VERSION = state._read_feature_switch_version  # the real one; in tests, tests/conftest.py makes it return 0


@pytest.fixture
def town() -> world.World:
    return world.build_world()


def switch_practice(code: str, place: Place, *, on: bool) -> None:
    switch_feature(code=code, place=place, on=on, by=SYSTEM, now=timezone.now())


def sign_in_as(role: str, place: Place) -> Client:
    now = timezone.now()
    login = create_staff_login(username=f"the-{role}", display_name="周敏", place=place, by=SYSTEM, now=now)
    grant_role(login, role=role, place=place, by=SYSTEM, now=now - timedelta(days=1))
    return sign_in(Client(), login)


def test_every_menu_entry_task_kind_and_search_section_has_a_practice() -> None:
    names = [entry.url_name for entry in menu.list_menu_entries()]
    names += [kind.name for kind in records_tasks.list_task_types()]
    names += [f"search.{source.code}" for source in (*FOR_ALL, *FOR_STAFF)]

    unowned_names = [name for name in names if find_owning_feature(name) is None]
    assert unowned_names == [], "name it in portal/practices/catalogue.py"


def test_a_community_overrides_the_street_until_the_street_is_switched(town: world.World) -> None:
    disable_optional_features(street=town.street, now=timezone.now())
    switch_practice("election", town.gh, on=True)
    switches = state.get_feature_switches()

    def list_enabled_codes(path: str) -> list[str]:
        return [feature.code for feature in list_switchable_features() if switches.is_on(feature.code, path)]

    assert list_enabled_codes("BG/NEW/") == ["basics", "notices", "rounds"]
    assert list_enabled_codes("BG/GH/3/") == ["basics", "notices", "rounds", "meetings", "election"]

    switch_practice("meetings", town.street, on=False)
    assert not state.get_feature_switches().is_on_within("election", path="")  # anywhere in the street
    assert list(checks.run_integrity_checks()) == []


def test_menu_shows_practices_that_are_on_in_any_of_the_viewers_communities(town: world.World) -> None:
    def list_entries(*paths: str) -> set[str]:
        viewer = Viewer(ref="login:x", grants=tuple(Grant("things.lend", path) for path in paths))
        return {item.entry.url_name for section in build_staff_menu(viewer, "").sections for item in section.items}

    switch_practice("sharing", town.gh, on=False)
    assert "sharing:line" not in list_entries("BG/GH/")
    assert "sharing:line" in list_entries("BG/GH/", "BG/YX/")


def test_reminders_go_and_urgent_or_promised_tasks_stay(town: world.World) -> None:
    secretary = Viewer(ref="login:x", grants=(Grant("meeting.call", "BG/GH/"),))

    # A community must hold its delegates' meeting regularly, so even a new one has this reminder.
    tasks = records_tasks.list_open_tasks(secretary, now=timezone.now())
    assert "governance.delegates" in {task.kind.name for task in tasks}

    switch_practice("governance", town.gh, on=False)
    assert records_tasks.list_open_tasks(secretary, now=timezone.now()) == []

    # Tasks of these kinds are listed even while their practice is off.
    always_listed_kinds = {
        kind.name for kind in records_tasks.list_task_types() if records_tasks.is_always_listed_task(kind)
    }
    assert always_listed_kinds >= {
        "care.danger",  # urgent
        "reporting.report",  # urgent
        "people.request",  # belongs to "basics"
        "sharing.late",  # named as `lasting` in the catalogue of practices
        "governance.demanded",  # likewise
    }


def test_a_permit_is_to_be_renewed_while_the_newspaper_is_off(town: world.World) -> None:
    create_printing_permit(permit=Permit(place=town.gh, **INTERNAL), by=town.clerk, now=world.NOON)
    switch_practice("newspaper", town.street, on=False)

    # The permit ends on 28 February 2027, and day 320 is 16 January.
    tasks = records_tasks.list_open_tasks(town.clerk, now=world.later(days=320), only="press.permit")
    assert [task.due for task in tasks] == [date(2027, 1, 29)]


def test_a_secretary_switches_her_own_community_only(town: world.World) -> None:
    client = sign_in_as("secretary", town.gh)

    # The page names the open tasks of what would be switched off, here one of "governance", which requires "meetings".
    assert "召开代表会议" in client.get("/desk/practices/?practice=meetings&do=off").text
    assert client.get("/desk/practices/?practice=sharing&do=off").status_code == 200
    for query in (
        "place=BG&practice=care",  # the whole street
        "place=YX&practice=care",  # another community
        "practice=basics",  # always on
        "practice=none",  # no such practice
    ):
        response = client.post(f"/desk/practices/?{query}", {"do": "off"})
        assert response.status_code == 404

    for _press in range(2):
        response = client.post("/desk/practices/?practice=care", {"do": "off"})
        assert response.status_code == 302

    assert Entry.objects.filter(verb="practices.off").count() == 1
    assert "“结对帮扶”未启用" in client.get("/desk/care/").text

    other_community_worker = sign_in_as("worker", town.yx)
    assert "”未启用" not in other_community_worker.get("/desk/care/").text
    assert "停用了功能：结对帮扶" in Client().get("/register/").text


@pytest.mark.django_db(transaction=True)
def test_another_process_sees_a_change_at_once_and_asks_only_then(
    town: world.World, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Each process caches the switches in `state._memory`, and reloads them when their shared version has changed."""
    monkeypatch.setattr(state, "_read_feature_switch_version", READ_VERSION)
    state.get_feature_switches()
    with record_statements() as queries:
        assert state.get_feature_switches().is_on("care", "BG/GH/")
    assert queries == []

    # A switch that is made with a cache of its own leaves this process's cache untouched, as another process would.
    with monkeypatch.context() as other_process:
        other_process.setattr(state, "_memory", state._SwitchCache())
        switch_practice("care", town.street, on=False)
    assert not state.get_feature_switches().is_on("care", "BG/GH/")


@pytest.mark.parametrize("role", ["", "secretary", "office"])
def test_with_everything_off_no_page_links_into_a_practice(town: world.World, role: str) -> None:
    disable_optional_features(street=town.street, now=timezone.now())
    switch_practice("notices", town.street, on=False)
    if role:
        place = town.gh if role == "secretary" else town.street
        client = sign_in_as(role, place)
    else:
        client = Client()

    pages = {"/", "/services/", "/community/GH/", "/sitemap.xml"}
    if role:
        pages |= {"/desk/", f"/desk/people/{town.wang.uuid}/"}

    def find_links(page: str) -> set[str]:
        html = client.get(page).content.decode(errors="replace")
        links = re.findall(r'(?:<a [^>]*href="|formaction="|<loc>http://testserver)(/[^"<?#]*)', html)
        return {
            link for link in links if link.endswith("/") and not link.startswith(("/size/", "/language/", "/place/"))
        }

    linked_pages = {link for page in pages for link in find_links(page)}
    pages |= linked_pages
    is_enabled = state.get_feature_switches().is_url_enabled
    assert len(pages) > 10

    stray_links = []
    for page in sorted(pages):
        stray_links += [f"{page} {link}" for link in find_links(page) if not is_enabled(link, SYSTEM)]
    assert not stray_links, "\n".join(stray_links)


@pytest.mark.parametrize("day", ["2027-01-01", "2027-04-01", "2027-06-30", "2027-12-31", "2028-02-29"])
def test_nothing_is_overdue_on_the_first_day(day: str) -> None:
    now = datetime.fromisoformat(day).replace(hour=2, tzinfo=UTC)
    create_or_reset_admin(name="周敏", username="steward", street_name="百果街道", code="BG", now=now)
    street = Place.objects.get()

    assert not state.get_feature_switches().is_on_within("care", "")

    for kind, code in (("community", "GH"), ("village", "HT")):
        home = add_place(parent=street, kind=kind, code=code, name=code, by=SYSTEM, now=now)
        add_person(name="王小宝", place=home, birth_year=2020, by=SYSTEM, now=now)

    for practice in list_switchable_features():
        if not practice.always:
            switch_feature(code=practice.code, place=street, on=True, by=SYSTEM, now=now)

    grants = tuple(Grant(verb, path) for verb in PERMISSIONS for path in ("BG/", "BG/GH/", "BG/HT/"))
    tasks = records_tasks.list_open_tasks(Viewer(ref="login:x", grants=grants), now=now)
    assert "governance.assembly" in {task.kind.name for task in tasks}
    assert [task.kind.name for task in tasks if task.due < to_local_date(now)] == []


@records_tasks._KINDS.override(clear=True)
def test_a_hidden_task_is_not_overdue_on_the_day_it_returns(town: world.World) -> None:
    """A practice's tasks are hidden while it is off, and are due no earlier than the day it is switched on again.

    The exceptions are the kinds that the catalogue of practices names as `lasting`, because somebody is waiting for
    them. "care.ask" is one of those, and "care.assess" is not.
    """

    def build_kind(name: str) -> records_tasks.TaskType:
        """Return a kind with one task for each of two communities, due on 5 January.

        `rows` gives the tasks' rows, and `text`, `key` and `place` name columns of them. `url` turns a key into a link.
        """
        places = Place.objects.filter(path__in=["BG/GH/", "BG/YX/"])
        return records_tasks.TaskType(
            name=name,
            title="",
            verb="",
            rows=lambda *_: places,
            day=Value(date(2026, 1, 5)),
            text="code",
            key="code",
            url=str,
            place="path",
        )

    def switch_care(place: Place, *, month: int, on: bool) -> None:
        switch_feature(code="care", place=place, on=on, by=SYSTEM, now=datetime(2026, month, 1, tzinfo=UTC))

    def list_due() -> list[tuple[str, str, str]]:
        tasks = records_tasks.list_open_tasks(SYSTEM, now=datetime(2026, 6, 1, tzinfo=UTC))
        return sorted((task.kind.name, task.key, str(task.due)) for task in tasks)

    records_tasks.register(build_kind("care.assess"), build_kind("care.ask"))
    promised_tasks = [("care.ask", "GH", "2026-01-05"), ("care.ask", "YX", "2026-01-05")]

    switch_care(town.street, month=3, on=False)
    assert list_due() == promised_tasks

    switch_care(town.gh, month=4, on=True)
    assert list_due() == [*promised_tasks, ("care.assess", "GH", "2026-04-01")]

    switch_care(town.street, month=6, on=True)
    assert list_due() == [*promised_tasks, ("care.assess", "GH", "2026-04-01"), ("care.assess", "YX", "2026-06-01")]

    # The time that a step is allowed runs from that day too.
    records_tasks.register(replace(build_kind("care.confirm"), due=lambda day: day + timedelta(days=3)))
    assert ("care.confirm", "YX", "2026-06-04") in list_due()


def test_a_regular_meeting_is_not_owed_for_periods_before_the_switch() -> None:
    last_meeting_on = date(2025, 2, 10)
    today = date(2027, 5, 20)

    # One meeting is owed in each calendar quarter. The last was in the first quarter, so the next is due by 30 June.
    assert compute_next_meeting_deadline(last_meeting_on, months=3, today=today) == date(2025, 6, 30)
    # `since` is the day on which the practice was switched on. Only the quarters from then on count.
    assert compute_next_meeting_deadline(last_meeting_on, months=3, today=today, since=today) == date(2027, 6, 30)
