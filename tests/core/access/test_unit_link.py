"""One-time links of units.

`town.at_counter` is a worker of the unit's community, and may create its links. `town.by` is the steward, who
administers logins but has no permission for links. A unit `answers` if it handles matters.
"""

from __future__ import annotations

import threading
from datetime import timedelta

import pytest
from django.db import connection
from django.http import Http404

from mulin.core.access import actions, queries, refusals, tokens
from mulin.core.access.models import Login, OneTimeLink
from mulin.core.records.models import Entry

db = pytest.mark.django_db


@db
def test_link_works_only_once(town, now):
    issued = actions.create_unit_sign_in_link(town.unit, by=town.at_counter, now=now)
    link = find_link(issued.token)
    login = actions.redeem_unit_sign_in_link(link, now=now)

    assert town.viewer(login).groups == {str(town.unit.uuid)}
    assert town.viewer(login).grants == ()

    with pytest.raises(refusals.LinkSpent):
        actions.redeem_unit_sign_in_link(link, now=now)


@db
def test_two_links_open_the_same_login_and_a_closed_one_stays_closed(town, now):
    first, second, third = (actions.create_unit_sign_in_link(town.unit, by=town.at_counter, now=now) for _ in range(3))

    first_login = actions.redeem_unit_sign_in_link(first.link, now=now)
    second_login = actions.redeem_unit_sign_in_link(second.link, now=now)
    assert first_login == second_login

    actions.disable_login(Login.objects.get(kind="unit"), by=town.by, now=now)
    with pytest.raises(refusals.LinkSpent):
        actions.redeem_unit_sign_in_link(third.link, now=now)


@db
def test_link_is_valid_for_three_days(town, now):
    early, late = (actions.create_unit_sign_in_link(town.unit, by=town.at_counter, now=now) for _ in range(2))
    login = actions.redeem_unit_sign_in_link(early.link, now=now + timedelta(hours=72) - timedelta(seconds=1))
    assert login

    with pytest.raises(refusals.LinkSpent):
        actions.redeem_unit_sign_in_link(late.link, now=now + timedelta(hours=72))


@db
def test_unknown_links_open_nothing_and_no_token_is_stored(town, now):
    issued = actions.create_unit_sign_in_link(town.unit, by=town.at_counter, now=now)

    assert find_link("x" * 22) is None

    with pytest.raises(refusals.LinkSpent):
        actions.redeem_unit_sign_in_link(None, now=now)

    stored_links = " ".join(str(value) for row in OneTimeLink.objects.values() for value in row.values())
    stored_payloads = " ".join(Entry.objects.values_list("payload", flat=True))
    assert issued.token not in stored_links + stored_payloads + repr(issued)


@db
def test_link_is_made_once_per_form_only_for_a_unit_that_answers_and_not_by_the_steward(town, now):
    actions.create_unit_sign_in_link(town.unit, by=town.at_counter, now=now, key="l")
    with pytest.raises(refusals.ShownOnce):
        actions.create_unit_sign_in_link(town.unit, by=town.at_counter, now=now, key="l")

    town.unit.answers = False
    with pytest.raises(refusals.BadLogin):
        actions.create_unit_sign_in_link(town.unit, by=town.at_counter, now=now)

    with pytest.raises(Http404):
        actions.create_unit_sign_in_link(town.unit, by=town.by, now=now)


@pytest.mark.both_databases
@pytest.mark.django_db(transaction=True)
def test_only_one_of_two_simultaneous_redemptions_succeeds(town, now):
    issued = actions.create_unit_sign_in_link(town.unit, by=town.at_counter, now=now)
    outcomes: list[str] = []
    barrier = threading.Barrier(2)

    def redeem_link() -> None:
        link = find_link(issued.token)
        barrier.wait()
        try:
            login = actions.redeem_unit_sign_in_link(link, now=now)
            outcomes.append(login.username)
        except refusals.LinkSpent:
            outcomes.append("spent")
        finally:
            connection.close()

    threads = [threading.Thread(target=redeem_link) for _ in range(2)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()

    assert sorted(outcomes) == ["spent", f"unit-{town.unit.uuid}"]


def find_link(token):
    return queries.find_sign_in_link_by_hmacs(tokens.compute_macs_for_all_keys("link", token))
