"""The verbs of each role, and the viewer that a login, its grants and its session give."""

from __future__ import annotations

from datetime import date, timedelta

import pytest
from django.contrib.auth.models import AnonymousUser
from django.http import Http404, HttpResponse
from django.test import RequestFactory

from mulin.core.access import sessions
from mulin.core.access.capabilities import PERMISSIONS, ROLES
from mulin.core.access.models import Login, RoleGrant, SecondFactor
from mulin.core.access.viewers import RECEIPTS_SESSION_KEY, ViewerMiddleware, build_login_viewer, get_viewer_by_ref
from mulin.core.gate import ANONYMOUS, Grant, Viewer
from tests.access.town import HOUR, LONG_AGO, NOW, TODAY, Town

VERBS_OF_ROLES = """
                        worker  secretary  office  callback  deputy  steward  election  accountant  supervisor
    voice.record          x        x         x        .        .       .         .          .           .
    voice.read            x        x         x        .        .       .         .          .           .
    voice.judge           x        x         x        x        .       .         .          .           .
    matter.open           x        x         x        .        .       .         .          .           .
    matter.steer          .        .         x        .        .       .         .          .           .
    survey.run            .        x         x        .        .       .         .          .           .
    brief.write           .        .         x        .        x       .         .          .           .
    people.read           x        x         x        .        .       x         x          x           .
    people.edit           x        x         x        .        .       .         .          .           .
    people.sensitive      x        x         x        .        .       .         .          .           .
    marks.approve         .        x         x        .        .       .         .          .           .
    people.erase          .        x         x        .        .       .         .          .           .
    data.export           .        x         x        .        .       .         .          .           .
    places.edit           .        x         x        .        .       x         .          .           .
    map.edit              x        x         x        .        .       .         .          .           .
    meeting.call          .        x         x        .        .       .         .          .           .
    election.run          .        x         x        .        .       .         x          .           .
    election.oversee      .        .         x        .        .       .         .          .           .
    collective.keep       .        x         x        .        .       .         .          x           .
    care.work             x        x         x        .        .       .         .          .           .
    care.confirm          x        x         x        x        .       .         .          .           .
    care.trust            .        x         x        .        .       .         .          .           .
    task.assign           .        x         x        .        .       .         .          .           .
    card.issue            x        x         x        .        .       .         .          .           .
    hours.keep            x        x         x        .        .       .         .          .           .
    activity.run          x        x         x        .        .       .         .          .           .
    association.file      .        .         x        .        .       .         .          .           .
    things.lend           x        x         x        .        .       .         .          .           .
    press.write           x        x         x        .        .       .         .          .           .
    press.publish         .        x         x        .        .       .         .          .           .
    access.manage         .        .         .        .        .       x         .          .           .
    community.see         .        x         x        .        .       .         .          .           .
    office.see            .        .         x        .        .       .         .          .           .
    rules.set             .        .         x        .        .       x         .          .           .
    system.run            .        .         .        .        .       x         .          .           .
    step.take             .        .         .        .        .       .         .          .           x
"""


@pytest.fixture
def town(db, time_machine) -> Town:
    time_machine.move_to(NOW, tick=False)
    return Town()


def create_grant(town: Town, role: str, **overrides: object) -> RoleGrant:
    """Grant a role in the resident's community to a new login."""
    login = town.make(Login, kind="staff", place=town.here)
    return town.make(RoleGrant, **{"login": login, "role": role, "starts_on": LONG_AGO, **overrides})


def list_days_with_powers(login: Login) -> list[int]:
    """Return those of the first six days of March on which the login has any grant."""
    return [day for day in range(1, 7) if build_login_viewer(login, today=date(2026, 3, day)).grants]


def test_each_role_gives_the_verbs_of_its_column_at_its_place(town):
    roles, *lines = (line.split() for line in VERBS_OF_ROLES.strip().splitlines())

    assert set(roles) == ROLES.keys()
    assert {verb for verb, *_marks in lines} == PERMISSIONS.keys()

    for column, role in enumerate(roles):
        expected = {Grant(verb, "BG/GH/") for verb, *marks in lines if marks[column] == "x"}
        viewer = build_login_viewer(create_grant(town, role).login, today=TODAY)
        assert set(viewer.grants) == expected, role


def test_a_grant_holds_from_its_first_day_to_its_last_unless_it_is_taken_away(town):
    march_2 = date(2026, 3, 2)
    march_4 = date(2026, 3, 4)

    limited_grant = create_grant(town, "worker", starts_on=march_2, ends_on=march_4)
    open_grant = create_grant(town, "worker", starts_on=march_4)
    withdrawn_grant = create_grant(town, "worker", ends_on=march_4, ended_at=NOW)
    unknown_role_grant = create_grant(town, "abolished role")

    assert list_days_with_powers(limited_grant.login) == [2, 3, 4]
    assert list_days_with_powers(open_grant.login) == [4, 5, 6]
    assert list_days_with_powers(withdrawn_grant.login) == []
    assert list_days_with_powers(unknown_role_grant.login) == []


def test_a_stand_in_loses_her_powers_with_the_colleague(town):
    active_grant = create_grant(town, "worker")
    ended_grant = create_grant(town, "worker", ended_at=NOW)
    disabled_login_grant = create_grant(town, "worker")
    Login.objects.filter(pk=disabled_login_grant.login_id).update(is_active=False)

    for colleagues_grant, days in ((active_grant, [1, 2]), (ended_grant, []), (disabled_login_grant, [])):
        stand_in = create_grant(town, "worker", stands_for=colleagues_grant, ends_on=TODAY).login  # until 2 March
        assert list_days_with_powers(stand_in) == days


def test_a_viewer_names_her_login_person_home_and_unit(town):
    for role, person, home, groups in (
        ("resident", str(town.resident.uuid), "BG/GH/", set()),
        ("worker", str(town.people["worker"].uuid), "BG/GH/", set()),
        ("office", "", "", set()),
        ("unit", "", "", {str(town.unit.uuid)}),
    ):
        viewer = town.viewers[role]
        assert (viewer.ref, viewer.name) == (town.ref(role), role)
        assert (viewer.person, viewer.home, viewer.groups) == (person, home, groups), role
        assert viewer.slips == set(), role


def test_the_login_of_a_merged_record_is_the_person_who_was_kept(town):
    kept_person = town.add_person(at=town.there)
    merged_person = town.add_person(merged_into=kept_person)
    login = town.make(Login, kind="resident", person=merged_person)
    viewer = build_login_viewer(login, today=TODAY)

    assert (viewer.person, viewer.home) == (str(kept_person.uuid), "BG/GHX/")


def test_a_job_runs_with_the_powers_that_its_asker_has_on_that_day(town):
    # In `Town`, the secretary's role ends today.
    assert get_viewer_by_ref(town.ref("secretary"), today=TODAY).can("meeting.call", "BG/GH/")
    assert get_viewer_by_ref(town.ref("secretary"), today=TODAY + timedelta(days=1)).grants == ()

    Login.objects.filter(username="secretary").update(is_active=False)
    with pytest.raises(Http404):
        get_viewer_by_ref(town.ref("secretary"), today=TODAY)


def open_session(client, login: Login | None, how: str = sessions.PASSWORD, factor: SecondFactor | None = None):
    """A request in a new session, in which the secret of one slip was shown."""
    request = RequestFactory().get("/")
    request.session = client.session
    request.user = AnonymousUser()
    if login:
        sessions.start_session(request, Login.objects.get(pk=login.pk), method=how, factor=factor)
    request.session[RECEIPTS_SESSION_KEY] = ["slip"]
    return request


def find_viewer(request) -> Viewer:
    """Run the request through the middleware, and return its viewer.

    `request.viewer` is lazy. Once the view has read it, the middleware stores the result as `request.found_viewer`.
    """
    middleware = ViewerMiddleware(lambda passed_request: HttpResponse(passed_request.viewer.ref))
    middleware(request)
    return request.found_viewer


def test_a_worker_has_her_powers_only_after_her_own_second_factor_and_never_by_card(town, client):
    worker = town.logins["worker"]
    own_factor = SecondFactor.objects.create(user=worker, confirmed=True)
    other_factor = SecondFactor.objects.create(user=town.logins["office"], confirmed=True)

    def get_session_verbs(**session_options):
        viewer = find_viewer(open_session(client, worker, **session_options))
        assert (viewer.ref, viewer.slips) == (town.ref("worker"), {"slip"})
        return viewer.verbs

    # In `Town`, the worker's role begins today. `NOW` is 07:00 local time, when it is still yesterday in UTC, so the
    # first assertion also checks that the middleware goes by the local date.
    assert "voice.read" in get_session_verbs(factor=own_factor)
    assert get_session_verbs() == set()
    assert get_session_verbs(factor=other_factor) == set()
    assert get_session_verbs(how=sessions.CARD, factor=own_factor) == set()


def test_card_session_does_not_act_for_a_unit(town, client):
    unit = town.logins["unit"]

    password_request = open_session(client, unit)
    assert find_viewer(password_request).groups == {str(town.unit.uuid)}

    card_request = open_session(client, unit, how=sessions.CARD)
    assert find_viewer(card_request).groups == set()


def test_without_a_login_only_slips_count_and_an_expired_session_keeps_nothing(town, client, time_machine):
    anonymous_request = open_session(client, login=None)
    assert find_viewer(anonymous_request) == Viewer(slips=frozenset({"slip"}))

    request = open_session(client, town.logins["unit"])
    time_machine.move_to(NOW + 12 * HOUR, tick=False)  # a unit's session lasts 12 hours at most
    assert find_viewer(request) == ANONYMOUS
    assert not request.user.is_authenticated
