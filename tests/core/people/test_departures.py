"""Offices, cards, logins and delegations end with their person, come back after a mistake, and are verified."""

from __future__ import annotations

from datetime import date, timedelta

import pytest
from django.test import Client
from django.utils import timezone

from mulin.core.access.actions import issue_neighbour_card
from mulin.core.access.models import Card, Login
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM
from mulin.core.groups import actions as groups
from mulin.core.groups.models import Group, Membership, Office
from mulin.core.groups.queries import list_office_holders
from mulin.core.imports.steps.state_words import is_death_remark
from mulin.core.notifications.models import Notification
from mulin.core.people import actions, queries
from mulin.core.people.changes import departures
from mulin.core.people.models import Delegation, Merge, Person, Vacancy
from mulin.core.records import checks, tasks
from mulin.core.refusals import Refusal
from mulin.portal.contacts import list_public_phone_contacts
from tests.browsers import signed_in
from tests.world import build_world

SINCE = date(2020, 1, 1)
A_DAY = timedelta(days=1)
NOTHING_ENDED = {"office": None, "team": None, "branch": None, "delegation": None}


@pytest.fixture
def world(db):
    return build_world()


@pytest.fixture
def by_and_now():
    return {"by": SYSTEM, "now": timezone.now()}


@pytest.fixture
def today():
    return to_local_date(timezone.now())


@pytest.fixture
def chair(world, by_and_now):
    """李志强 chairs the committee, has a card, belongs to a team and a branch, and is 王桂芳's proxy."""
    for kind in ("team", "branch"):
        group = groups.create_group(key=kind, kind=kind, name=kind, place=world.gh, **by_and_now)
        groups.add_group_member(group=group, person=world.li, on=SINCE, **by_and_now)
    actions.create_delegation(
        principal=world.wang, delegate=world.li, purposes=["voice"], starts_on=SINCE, **by_and_now
    )
    groups.appoint_to_office(group=world.committee, title="主任", person=world.li, starts_on=SINCE, **by_and_now)
    return issue_neighbour_card(world.li, **by_and_now)


def read_end_dates():
    """Return the last days of what the `chair` fixture made."""
    team, branch = Membership.objects.order_by("pk")
    return {
        "office": Office.objects.get().ends_on,
        "team": team.ends_on,
        "branch": branch.ends_on,
        "delegation": Delegation.objects.get().ends_on,
    }


def sign_in(card):
    client = Client()
    response = client.post("/card/", {"number": card.card.number, "pin": card.pin})
    return client if response.status_code == 302 else None


def list_vacancy_tasks(viewer):
    return sorted(task.text for task in tasks.list_open_tasks(viewer, now=timezone.now(), only="people.vacancy"))


def filter_resident_findings(findings):
    return [finding.what for finding in findings if finding.where.startswith("居民档案")]


@pytest.mark.parametrize("died", [False, True])
def test_everything_ends_and_a_mistake_restores_it(world, chair, by_and_now, today, died):
    session = sign_in(chair)
    last_day = today - A_DAY
    actions.record_departure(person=world.li, died=died, **by_and_now)

    branch_end = last_day if died else None  # moving away does not end it
    assert read_end_dates() == {"office": last_day, "team": last_day, "branch": branch_end, "delegation": last_day}

    new_session = sign_in(chair)
    assert new_session is None
    assert session.get("/me/").status_code == 302
    assert list_vacancy_tasks(world.worker) == ["委托代办的人", f"{world.committee.name} 主任"]
    assert list_vacancy_tasks(world.stranger) == []
    assert "已无法继续代办" in Notification.objects.get(person=world.wang, done_at=None).text
    assert not list(checks.run_integrity_checks())

    actions.undo_departure(person=world.li, **by_and_now)
    assert read_end_dates() == NOTHING_ENDED

    new_session = sign_in(chair)
    assert new_session.get("/me/").status_code == 200
    assert list_vacancy_tasks(world.worker) == []
    assert Notification.objects.filter(done_at=None).count() == 0


def test_whoever_moves_back_has_her_card_again_but_not_her_office(world, chair, by_and_now, today):
    actions.record_departure(person=world.li, **by_and_now)
    actions.move_person(person=world.li, to=world.door, **by_and_now)
    session = sign_in(chair)

    assert session is not None
    assert list(list_office_holders(world.committee, today)) == []
    assert len(list_vacancy_tasks(world.worker)) == 2


def test_a_corrected_day_moves_the_last_day_and_tells_nobody_again(world, chair, by_and_now, today):
    actions.record_departure(person=world.li, **by_and_now)
    actions.record_departure(person=world.li, on=today - 10 * A_DAY, died=True, **by_and_now)
    last_day = today - 11 * A_DAY

    assert read_end_dates() == {"office": last_day, "team": last_day, "branch": last_day, "delegation": last_day}
    assert Vacancy.objects.count() == 2
    assert Notification.objects.count() == 1

    actions.undo_departure(person=world.li, **by_and_now)
    assert read_end_dates() == NOTHING_ENDED


def test_a_successor_ends_the_task_and_keeps_the_office(world, chair, by_and_now, today):
    actions.record_departure(person=world.li, **by_and_now)
    groups.appoint_to_office(group=world.committee, title="主任", person=world.wang, starts_on=today, **by_and_now)

    assert list_vacancy_tasks(world.worker) == ["委托代办的人"]

    desk = signed_in("gh-worker", "worker", world.gh)
    page = desk.post(f"/desk/people/{world.li.uuid}/back/", {"do": "mistake"}, follow=True)
    assert "主任已由王桂芳接任，原职务未恢复" in page.text
    assert [office.person for office in list_office_holders(world.committee, today)] == [world.wang]


def test_a_worker_may_say_that_no_successor_is_needed(world, chair, by_and_now):
    actions.record_departure(person=world.li, **by_and_now)
    desk = signed_in("gh-worker", "worker", world.gh)

    for task in tasks.list_open_tasks(world.worker, now=timezone.now(), only="people.vacancy"):
        assert "李志强" in desk.get(task.url).text
        response = desk.post(task.url, {"do": "close"})
        assert response["Location"] == "/desk/"

    assert list_vacancy_tasks(world.worker) == []


@pytest.mark.parametrize("died", [False, True])
def test_a_work_login_ends_with_a_death_and_a_steward_is_asked_either_way(world, by_and_now, died):
    work_login = Login.objects.filter(username=world.colleague.name)
    work_login.update(resident=world.wang, place=world.gh)
    actions.record_departure(person=world.wang, died=died, **by_and_now)

    assert work_login.get().is_active == (not died)
    assert Vacancy.objects.get().verb == "access.manage"

    actions.undo_departure(person=world.wang, **by_and_now)
    assert work_login.get().is_active


def test_what_her_proxy_agreed_to_still_counts_when_the_proxy_is_gone(world, by_and_now, today):
    actions.create_delegation(
        principal=world.wang, delegate=world.li, purposes=["photo"], starts_on=SINCE, **by_and_now
    )
    actions.record_consent(person=world.wang, purpose="photo", wording="可以", given_by=world.li, **by_and_now)
    actions.record_departure(person=world.li, on=today - 5 * A_DAY, **by_and_now)

    assert queries.has_consented(world.wang, "photo", now=by_and_now["now"])
    assert queries.list_delegates(world.wang, "photo", on=today) == []


@pytest.mark.parametrize(("role", "died"), [("principal", True), ("delegate", True), ("delegate", False)])
def test_a_delegation_typed_after_a_departure_does_not_outlast_it(world, by_and_now, today, role, died):
    people = {"principal": world.wang, "delegate": world.li}
    left_on = today - 5 * A_DAY
    people[role] = actions.record_departure(person=people[role], died=died, on=left_on, **by_and_now)
    terms = {"purposes": ["voice"], "starts_on": SINCE, **people, **by_and_now}

    for ends_on in (None, left_on + A_DAY):
        with pytest.raises(Refusal, match="请填写结束日期"):
            actions.create_delegation(ends_on=ends_on, **terms)

    actions.create_delegation(ends_on=left_on, **terms)
    assert list(checks.run_integrity_checks()) == []


def test_whoever_has_moved_away_may_still_have_a_delegate(world, by_and_now, today):
    principal = actions.record_departure(person=world.wang, on=today - 5 * A_DAY, **by_and_now)

    delegation = actions.create_delegation(
        principal=principal, delegate=world.li, purposes=["voice"], starts_on=SINCE, **by_and_now
    )

    assert delegation.ends_on is None


def test_nobody_who_is_gone_gets_a_card(world, by_and_now):
    departed_person = actions.record_departure(person=world.li, **by_and_now)
    with pytest.raises(Refusal, match=r"已迁出.+无法办理"):
        issue_neighbour_card(departed_person, **by_and_now)


def test_verify_finds_a_card_that_outlived_its_person(world, chair, by_and_now):
    actions.record_departure(person=world.li, **by_and_now)
    Card.objects.update(revoked_at=None)
    assert filter_resident_findings(checks.run_integrity_checks()) == [
        "已迁出或去世，但 access.Card.person 中仍有未结束的记录"
    ]


def test_what_an_older_version_left_running_is_a_note_and_the_tick_ends_it(world, chair, by_and_now, today):
    # Older versions only set `left_on`. What they left running is reported as a note, and not as a failed check.
    Person.objects.filter(pk=world.li.pk).update(left_on=today - 30 * A_DAY)

    assert filter_resident_findings(checks.run_integrity_checks()) == []
    # One note each for the office, the card, the team and the delegation. Moving away does not end the branch's.
    assert len(filter_resident_findings(checks.list_check_notes())) == 4

    # The periodic tick calls this function again and again, so a second call must add no further tasks.
    for _twice in range(2):
        departures.end_rows_of_departed_people(now=by_and_now["now"])

    assert filter_resident_findings(checks.run_integrity_checks()) == []
    assert filter_resident_findings(checks.list_check_notes()) == []
    assert len(list_vacancy_tasks(world.worker)) == 2  # for the office and the delegation


@pytest.mark.parametrize(
    ("one_of_each", "finding_count", "note_count"), [(True, 1, 0), (False, 0, 1)], ids=["current_merge", "older_merge"]
)
def test_verify_finds_two_memberships_of_a_merged_person(world, by_and_now, one_of_each, finding_count, note_count):
    """`Merge.one_of_each` records that the merge reduced duplicate rows to one, which older versions did not do.

    A duplicate membership is therefore a finding after such a merge, but only a note after an older one.
    """
    for person in (world.wang, world.li):
        groups.add_group_member(group=world.committee, person=person, on=SINCE, **by_and_now)
    actions.merge_people(keep=world.wang, other=world.li, **by_and_now)

    assert filter_resident_findings(checks.run_integrity_checks()) == []

    Membership.objects.update(ends_on=None)
    Merge.objects.update(one_of_each=one_of_each)
    assert len(filter_resident_findings(checks.run_integrity_checks())) == finding_count
    assert len(filter_resident_findings(checks.list_check_notes())) == note_count


def test_a_merge_leaves_one_office(world, by_and_now, today):
    for person in (world.wang, world.li):
        groups.appoint_to_office(group=world.committee, title="委员", person=person, starts_on=today, **by_and_now)

    actions.merge_people(keep=world.li, other=world.wang, **by_and_now)

    assert [office.person for office in list_office_holders(world.committee, today)] == [world.li]

    actions.unmerge_people(merge=Merge.objects.get(), **by_and_now)
    assert [(office.person, office.ends_on) for office in list_office_holders(world.committee, today)] == [
        (world.wang, None),
        (world.li, None),
    ]


@pytest.mark.parametrize("left_before", [False, True])
def test_unmerging_from_a_departed_record_restores_everything(world, chair, by_and_now, left_before):
    twin = actions.add_person(name="李志强", place=world.door, **by_and_now)
    if left_before:
        actions.record_departure(person=twin, **by_and_now)

    by_and_now["now"] += timedelta(minutes=1)
    actions.merge_people(keep=twin, other=world.li, **by_and_now)
    if not left_before:
        actions.record_departure(person=twin, **by_and_now)

    session = sign_in(chair)
    assert session is None
    assert not list(checks.run_integrity_checks())

    actions.unmerge_people(merge=Merge.objects.get(), **by_and_now)
    assert read_end_dates() == NOTHING_ENDED

    session = sign_in(chair)
    assert session is not None


def test_the_home_page_and_the_search_stop_naming_whoever_is_gone(world, by_and_now, today):
    Group.objects.filter(pk=world.committee.pk).update(phone="000-87654321")
    groups.appoint_to_office(group=world.committee, title="主任", person=world.li, starts_on=today, **by_and_now)

    def list_names_on_home_page():
        return [name for desk in list_public_phone_contacts(world.gh.path, today) for name, _title in desk.people]

    def read_search_page():
        return Client().get("/search/", {"q": "李志强"}).text

    assert "李志强" in list_names_on_home_page()
    assert "主任" in read_search_page()

    actions.record_departure(person=world.li, **by_and_now)
    assert "李志强" not in list_names_on_home_page()
    assert "主任" not in read_search_page()


def test_the_form_says_what_will_end_and_asks_whether_she_died(world, chair, today):
    desk = signed_in("gh-worker", "worker", world.gh)
    url = f"/desk/people/{world.li.uuid}/left/"
    html = desk.get(url).text

    assert f"职务：{world.committee.name} 主任" in html
    assert "受托代办：1 人" in html

    died_and_moved_response = desk.post(url, {"on": today, "died": "on", "to": world.yx.pk})
    assert died_and_moved_response.status_code == 422

    desk.post(url, {"on": today, "died": "on"})
    assert departures.has_died(world.li)


@pytest.mark.parametrize(
    ("words", "died"), [("已故", True), ("2025年3月去世，已销户", True), ("老伴去世后迁出", False), ("是", False)]
)
def test_a_list_may_say_that_she_died(words, died):
    assert is_death_remark(words) == died
