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
from mulin.core.people import actions, departures, queries
from mulin.core.people.models import Delegation, Merge, Person, Vacancy
from mulin.core.records import checks, tasks
from mulin.core.refusals import Refusal
from mulin.portal.community import list_public_phone_contacts
from tests.browsers import signed_in
from tests.world import build

SINCE = date(2020, 1, 1)
A_DAY = timedelta(days=1)


@pytest.fixture
def world(db):
    return build()


@pytest.fixture
def how():
    return {"by": SYSTEM, "now": timezone.now()}


@pytest.fixture
def today():
    return to_local_date(timezone.now())


@pytest.fixture
def chair(world, how):
    """李志强 chairs the committee, has a card, belongs to a team and a branch, and is 王桂芳's proxy."""
    for kind in ("team", "branch"):
        group = groups.create_group(key=kind, kind=kind, name=kind, place=world.gh, **how)
        groups.add_group_member(group=group, person=world.li, on=SINCE, **how)
    actions.create_delegation(principal=world.wang, delegate=world.li, purposes=["voice"], starts_on=SINCE, **how)
    groups.appoint_to_office(group=world.committee, title="主任", person=world.li, starts_on=SINCE, **how)
    return issue_neighbour_card(world.li, **how)


def terms():
    return [
        list(model.objects.order_by("pk").values_list("ends_on", flat=True))
        for model in (Office, Membership, Delegation)
    ]


def sign_in(card):
    client = Client()
    return client if client.post("/card/", {"number": card.card.number, "pin": card.pin}).status_code == 302 else None


def vacancies(viewer):
    return sorted(task.text for task in tasks.list_open_tasks(viewer, now=timezone.now(), only="people.vacancy"))


def own(findings):
    return [finding.what for finding in findings if finding.where.startswith("居民档案")]


@pytest.mark.parametrize("died", [False, True])
def test_everything_ends_and_a_mistake_restores_it(world, chair, how, today, died):
    session = sign_in(chair)
    last_day = today - A_DAY
    actions.record_departure(person=world.li, died=died, **how)

    assert terms() == [[last_day], [last_day, last_day if died else None], [last_day]]
    assert (sign_in(chair), session.get("/me/").status_code) == (None, 302)
    assert vacancies(world.worker) == ["委托代办的人", f"{world.committee.name} 主任"]
    assert vacancies(world.stranger) == []
    assert "已无法继续代办" in Notification.objects.get(person=world.wang, done_at=None).text
    assert not list(checks.run_integrity_checks())

    actions.undo_departure(person=world.li, **how)
    assert terms() == [[None], [None, None], [None]]
    assert sign_in(chair).get("/me/").status_code == 200
    assert (vacancies(world.worker), Notification.objects.filter(done_at=None).count()) == ([], 0)


def test_whoever_moves_back_has_her_card_again_but_not_her_office(world, chair, how, today):
    actions.record_departure(person=world.li, **how)
    actions.move_person(person=world.li, to=world.door, **how)

    assert sign_in(chair) is not None
    assert (list(list_office_holders(world.committee, today)), len(vacancies(world.worker))) == ([], 2)


def test_a_corrected_day_moves_the_last_day_and_tells_nobody_again(world, chair, how, today):
    actions.record_departure(person=world.li, **how)
    actions.record_departure(person=world.li, on=today - 10 * A_DAY, died=True, **how)
    last_day = today - 11 * A_DAY

    assert terms() == [[last_day], [last_day, last_day], [last_day]]
    assert (Vacancy.objects.count(), Notification.objects.count()) == (2, 1)

    actions.undo_departure(person=world.li, **how)
    assert terms() == [[None], [None, None], [None]]


def test_a_successor_ends_the_task_and_keeps_the_office(world, chair, how, today):
    actions.record_departure(person=world.li, **how)
    groups.appoint_to_office(group=world.committee, title="主任", person=world.wang, starts_on=today, **how)

    assert vacancies(world.worker) == ["委托代办的人"]

    page = signed_in("gh-worker", "worker", world.gh).post(
        f"/desk/people/{world.li.uuid}/back/", {"do": "mistake"}, follow=True
    )
    assert "主任已由王桂芳接任，原职务未恢复" in page.text
    assert [office.person for office in list_office_holders(world.committee, today)] == [world.wang]


def test_a_worker_may_say_that_no_successor_is_needed(world, chair, how):
    actions.record_departure(person=world.li, **how)
    desk = signed_in("gh-worker", "worker", world.gh)

    for task in tasks.list_open_tasks(world.worker, now=timezone.now(), only="people.vacancy"):
        assert "李志强" in desk.get(task.url).text
        assert desk.post(task.url, {"do": "close"})["Location"] == "/desk/"
    assert vacancies(world.worker) == []


@pytest.mark.parametrize("died", [False, True])
def test_a_work_login_ends_with_a_death_and_a_steward_is_asked_either_way(world, how, died):
    work_login = Login.objects.filter(username=world.colleague.name)
    work_login.update(resident=world.wang, place=world.gh)
    actions.record_departure(person=world.wang, died=died, **how)

    assert (work_login.get().is_active, Vacancy.objects.get().verb) == (not died, "access.manage")

    actions.undo_departure(person=world.wang, **how)
    assert work_login.get().is_active


def test_what_her_proxy_agreed_to_still_counts_when_the_proxy_is_gone(world, how, today):
    actions.create_delegation(principal=world.wang, delegate=world.li, purposes=["photo"], starts_on=SINCE, **how)
    actions.record_consent(person=world.wang, purpose="photo", wording="可以", given_by=world.li, **how)
    actions.record_departure(person=world.li, on=today - 5 * A_DAY, **how)

    assert queries.has_consented(world.wang, "photo", now=how["now"])
    assert queries.list_delegates(world.wang, "photo", on=today) == []


def test_nobody_who_is_gone_gets_a_card(world, how):
    departed_person = actions.record_departure(person=world.li, **how)
    with pytest.raises(Refusal, match="无法发放邻里卡"):
        issue_neighbour_card(departed_person, **how)


def test_verify_finds_a_card_that_outlived_its_person(world, chair, how):
    actions.record_departure(person=world.li, **how)
    Card.objects.update(revoked_at=None)
    assert own(checks.run_integrity_checks()) == ["已迁出或去世，access.Card.person 里还有没结束的记录"]


def test_what_an_older_version_left_running_is_a_note_and_the_tick_ends_it(world, chair, how, today):
    Person.objects.filter(pk=world.li.pk).update(left_on=today - 30 * A_DAY)

    assert (own(checks.run_integrity_checks()), len(own(checks.list_check_notes()))) == ([], 4)

    for _twice in range(2):
        departures.end_rows_of_departed_people(now=how["now"])
    assert (own(checks.run_integrity_checks()), own(checks.list_check_notes()), len(vacancies(world.worker))) == (
        [],
        [],
        2,
    )


@pytest.mark.parametrize("older", [False, True])
def test_verify_finds_two_memberships_of_a_merged_person(world, how, older):
    for person in (world.wang, world.li):
        groups.add_group_member(group=world.committee, person=person, on=SINCE, **how)
    actions.merge_people(keep=world.wang, other=world.li, **how)

    assert own(checks.run_integrity_checks()) == []

    Membership.objects.update(ends_on=None)
    Merge.objects.update(one_of_each=not older)
    assert [len(own(checks.run_integrity_checks())), len(own(checks.list_check_notes()))] == [not older, older]


def test_a_merge_leaves_one_office(world, how, today):
    for person in (world.wang, world.li):
        groups.appoint_to_office(group=world.committee, title="委员", person=person, starts_on=today, **how)

    actions.merge_people(keep=world.li, other=world.wang, **how)

    assert [office.person for office in list_office_holders(world.committee, today)] == [world.li]

    actions.unmerge_people(merge=Merge.objects.get(), **how)
    assert [(office.person, office.ends_on) for office in list_office_holders(world.committee, today)] == [
        (world.wang, None),
        (world.li, None),
    ]


@pytest.mark.parametrize("left_before", [False, True])
def test_whoever_was_merged_with_somebody_gone_has_everything_again_when_they_are_parted(
    world, chair, how, left_before
):
    twin = actions.add_person(name="李志强", place=world.door, **how)
    if left_before:
        actions.record_departure(person=twin, **how)

    how["now"] += timedelta(minutes=1)
    actions.merge_people(keep=twin, other=world.li, **how)
    if not left_before:
        actions.record_departure(person=twin, **how)

    assert sign_in(chair) is None
    assert not list(checks.run_integrity_checks())

    actions.unmerge_people(merge=Merge.objects.get(), **how)
    assert terms() == [[None], [None, None], [None]]
    assert sign_in(chair) is not None


def test_the_home_page_and_the_search_stop_naming_whoever_is_gone(world, how, today):
    Group.objects.filter(pk=world.committee.pk).update(phone="000-87654321")
    groups.appoint_to_office(group=world.committee, title="主任", person=world.li, starts_on=today, **how)

    def named():
        people = [name for desk in list_public_phone_contacts(world.gh.path, today) for name, _title in desk.people]
        return ["李志强" in people, "主任" in Client().get("/search/", {"q": "李志强"}).text]

    assert named() == [True, True]

    actions.record_departure(person=world.li, **how)
    assert named() == [False, False]


def test_the_form_says_what_will_end_and_asks_whether_she_died(world, chair, today):
    desk = signed_in("gh-worker", "worker", world.gh)
    url = f"/desk/people/{world.li.uuid}/left/"
    html = desk.get(url).text

    assert [f"职务：{world.committee.name} 主任" in html, "受托代办：1 人" in html] == [True, True]
    assert desk.post(url, {"on": today, "died": "on", "to": world.yx.pk}).status_code == 422

    desk.post(url, {"on": today, "died": "on"})
    assert departures.has_died(world.li)


@pytest.mark.parametrize(
    ("words", "died"), [("已故", True), ("2025年3月去世，已销户", True), ("老伴去世后迁出", False), ("是", False)]
)
def test_a_list_may_say_that_she_died(words, died):
    assert is_death_remark(words) == died
