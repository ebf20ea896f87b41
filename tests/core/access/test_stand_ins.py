"""A stand-in has an absent colleague's role from the first day of the absence to the last."""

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
from tests.world import NOON, World, build_world

pytestmark = pytest.mark.django_db
TODAY = to_local_date(NOON)
TRUST = "care.trust"


@pytest.fixture
def world() -> World:
    return build_world()


def appoint_secretary(world: World) -> tuple[RoleGrant, Viewer]:
    login = Login.objects.get(username="gh-colleague")
    grant = grant_role(login, role="secretary", place=world.gh, by=SYSTEM, now=NOON)
    return grant, build_login_viewer(login, today=TODAY)


def has_trust_permission(username: str, day: date) -> bool:
    return build_login_viewer(Login.objects.get(username=username), today=day).can(TRUST, "BG/GH/")


def test_stand_in_has_the_role_only_for_the_given_days(world: World) -> None:
    grant, by = appoint_secretary(world)
    login = Login.objects.get(username="gh-worker")
    first_day = TODAY + timedelta(days=1)
    last_day = TODAY + timedelta(days=8)

    with pytest.raises(Http404):
        appoint_stand_in(grant=grant, login=login, starts_on=first_day, ends_on=last_day, by=world.worker, now=NOON)

    invalid_periods = (
        (last_day, first_day),
        (TODAY - timedelta(days=1), last_day),
        (first_day, first_day + timedelta(days=60)),  # 61 days, since both ends count
    )
    for starts_on, ends_on in invalid_periods:
        with pytest.raises(BadGrant):
            appoint_stand_in(grant=grant, login=login, starts_on=starts_on, ends_on=ends_on, by=by, now=NOON)

    stand_in_grant = appoint_stand_in(grant=grant, login=login, starts_on=first_day, ends_on=last_day, by=by, now=NOON)

    assert has_trust_permission("gh-worker", TODAY) is False
    assert has_trust_permission("gh-worker", first_day) is True
    assert has_trust_permission("gh-worker", last_day) is True
    assert has_trust_permission("gh-worker", last_day + timedelta(days=1)) is False

    with pytest.raises(BadGrant, match="已有此角色"):
        appoint_stand_in(grant=grant, login=login, starts_on=last_day, ends_on=last_day, by=by, now=NOON)

    with pytest.raises(BadGrant, match="不能代行"):  # a stand-in cannot pass the role on
        appoint_stand_in(
            grant=stand_in_grant,
            login=Login.objects.get(username="yx-worker"),
            starts_on=first_day,
            ends_on=last_day,
            by=build_login_viewer(login, today=first_day),
            now=NOON,
        )
    assert not list(checks.run_integrity_checks())

    end_stand_in(grant=stand_in_grant, by=by, now=NOON)
    assert not has_trust_permission("gh-worker", first_day)
    assert not list(checks.run_integrity_checks())


@pytest.mark.parametrize("what_ends", ["role", "login"])
def test_stand_in_ends_with_the_colleagues_role_or_login(world: World, what_ends: str) -> None:
    grant, by = appoint_secretary(world)
    login = Login.objects.get(username="gh-worker")
    appoint_stand_in(grant=grant, login=login, starts_on=TODAY, ends_on=TODAY, by=by, now=NOON)

    assert has_trust_permission("gh-worker", TODAY)

    if what_ends == "role":
        revoke_role(grant, by=SYSTEM, now=NOON)
    else:
        grant.login.is_active = False
        Login.objects.filter(pk=grant.login.pk).update(is_active=False)
    assert not has_trust_permission("gh-worker", TODAY)


def test_steward_cannot_appoint_a_stand_in(world: World) -> None:
    login = Login.objects.get(username="office-1")
    grant = grant_role(login, role="steward", place=world.street, by=SYSTEM, now=NOON)
    by = build_login_viewer(login, today=TODAY)
    other_login = Login.objects.get(username="gh-worker")

    with pytest.raises(BadGrant, match="不能代行"):
        appoint_stand_in(grant=grant, login=other_login, starts_on=TODAY, ends_on=TODAY, by=by, now=NOON)


def test_only_the_absent_colleague_appoints_and_ends_a_stand_in_on_the_page(world: World) -> None:
    appoint_secretary(world)
    absent_client = signed_in("gh-colleague", None, world.gh)
    stand_in_client = signed_in("gh-worker", "worker", world.gh)
    url = reverse("access:away")
    form = absent_client.get(f"{url}?do=ask").context["form"]
    grant = RoleGrant.objects.get(role="secretary")
    today = form.initial["starts_on"]
    form_data = {"grant": grant.uuid, "login": Login.objects.get(username="gh-worker").uuid, "starts_on": today}

    response = absent_client.post(url, {**form_data, "ends_on": today - timedelta(days=1)})
    assert response.status_code == 422

    response = absent_client.post(url, {**form_data, "ends_on": today})
    assert response.status_code == 302
    assert "结束代岗" in absent_client.get(url).content.decode()
    assert stand_in_client.get(url).context["page"].paginator.count == 1
    assert "结束代岗" not in stand_in_client.get(url).content.decode()

    stand_in_grant = RoleGrant.objects.exclude(stands_for=None).get()
    end_url = reverse("access:back", args=[stand_in_grant.uuid])
    response = stand_in_client.post(end_url)
    assert response.status_code == 404

    response = absent_client.post(end_url)
    assert response.status_code == 302
    assert stand_in_client.get(url).context["page"].paginator.count == 0
