"""Somebody is away: her colleague sees and does what she does, from the first day to the last, and nothing after."""

from __future__ import annotations

from datetime import date, timedelta

import pytest
from django.http import Http404
from django.urls import reverse

from mulin.core.access.actions import appoint_stand_in, end_stand_in, grant_role, revoke_role
from mulin.core.access.models import Login, RoleGrant
from mulin.core.access.refusals import BadGrant
from mulin.core.access.viewers import build_login_viewer
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.records import checks
from tests.browsers import signed_in
from tests.world import NOON, World, build

pytestmark = pytest.mark.django_db
TODAY = to_local_date(NOON)
TRUST = "care.trust"


@pytest.fixture
def world() -> World:
    return build()


def secretary(world: World) -> tuple[RoleGrant, Viewer]:
    login = Login.objects.get(username="gh-colleague")
    grant = grant_role(login, role="secretary", place=world.gh, by=SYSTEM, now=NOON)
    return grant, build_login_viewer(login, today=TODAY)


def can(name: str, day: date) -> bool:
    return build_login_viewer(Login.objects.get(username=name), today=day).can(TRUST, "BG/GH/")


def test_a_colleague_has_her_role_for_those_days_only(world: World) -> None:
    grant, by = secretary(world)
    login = Login.objects.get(username="gh-worker")
    first = TODAY + timedelta(days=1)
    last = TODAY + timedelta(days=8)
    with pytest.raises(Http404):
        appoint_stand_in(grant=grant, login=login, starts_on=first, ends_on=last, by=world.worker, now=NOON)
    for wrong in ((last, first), (TODAY - timedelta(days=1), last), (first, first + timedelta(days=61))):
        with pytest.raises(BadGrant):
            appoint_stand_in(grant=grant, login=login, starts_on=wrong[0], ends_on=wrong[1], by=by, now=NOON)
    row = appoint_stand_in(grant=grant, login=login, starts_on=first, ends_on=last, by=by, now=NOON)
    days = (TODAY, first, last, last + timedelta(days=1))
    assert [can("gh-worker", day) for day in days] == [False, True, True, False]
    with pytest.raises(BadGrant, match="已有此角色"):
        appoint_stand_in(grant=grant, login=login, starts_on=last, ends_on=last, by=by, now=NOON)
    with pytest.raises(BadGrant, match="不能代行"):  # what one was lent is not lent on
        appoint_stand_in(
            grant=row,
            login=Login.objects.get(username="yx-worker"),
            starts_on=first,
            ends_on=last,
            by=build_login_viewer(login, today=first),
            now=NOON,
        )
    assert not list(checks.run_integrity_checks())
    end_stand_in(grant=row, by=by, now=NOON)
    assert not can("gh-worker", first)
    assert not list(checks.run_integrity_checks())


@pytest.mark.parametrize("how", ["role", "login"])
def test_it_ends_with_her_own(world: World, how: str) -> None:
    grant, by = secretary(world)
    login = Login.objects.get(username="gh-worker")
    appoint_stand_in(grant=grant, login=login, starts_on=TODAY, ends_on=TODAY, by=by, now=NOON)
    assert can("gh-worker", TODAY)
    if how == "role":
        revoke_role(grant, by=SYSTEM, now=NOON)
    else:
        grant.login.is_active = False
        Login.objects.filter(pk=grant.login.pk).update(is_active=False)
    assert not can("gh-worker", TODAY)


def test_who_opens_logins_hands_that_to_nobody(world: World) -> None:
    login = Login.objects.get(username="office-1")
    grant = grant_role(login, role="steward", place=world.street, by=SYSTEM, now=NOON)
    by = build_login_viewer(login, today=TODAY)
    other = Login.objects.get(username="gh-worker")
    with pytest.raises(BadGrant, match="不能代行"):
        appoint_stand_in(grant=grant, login=other, starts_on=TODAY, ends_on=TODAY, by=by, now=NOON)


def test_on_the_page(world: World) -> None:
    secretary(world)
    away = signed_in("gh-colleague", None, world.gh)
    here = signed_in("gh-worker", "worker", world.gh)
    page = reverse("access:away")
    form = away.get(f"{page}?do=ask").context["form"]
    grant = RoleGrant.objects.get(role="secretary")
    today = form.initial["starts_on"]
    said = {"grant": grant.uuid, "login": Login.objects.get(username="gh-worker").uuid, "starts_on": today}
    assert away.post(page, {**said, "ends_on": today - timedelta(days=1)}).status_code == 422
    assert away.post(page, {**said, "ends_on": today}).status_code == 302
    assert "结束代岗" in away.get(page).content.decode()
    assert here.get(page).context["page"].paginator.count == 1
    assert "结束代岗" not in here.get(page).content.decode()
    row = RoleGrant.objects.exclude(stands_for=None).get()
    assert here.post(reverse("access:back", args=[row.uuid])).status_code == 404
    assert away.post(reverse("access:back", args=[row.uuid])).status_code == 302
    assert here.get(page).context["page"].paginator.count == 0
