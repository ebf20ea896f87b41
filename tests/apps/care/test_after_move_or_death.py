"""A helper who moves away and goes on under her own record, and a guest who dies.

In `street` it is 28 December 2026.
"""

from __future__ import annotations

from datetime import date, timedelta

import pytest
from django.utils import timezone

from mulin.apps.care.actions.pair_ending import end_pairs_of_departed_people
from mulin.apps.care.models import FollowUp, Pair, Visit
from mulin.apps.timebank.actions.accounts import get_account_balance
from mulin.apps.timebank.actions.departures import cancel_help_of_departed
from mulin.apps.timebank.actions.helping import HelpPlan, schedule_help_session
from mulin.apps.timebank.models import Help, Holder
from mulin.apps.timebank.queries.cards import select_cards_to_close
from mulin.core.access.viewers import build_login_viewer
from mulin.core.gate import SYSTEM
from mulin.core.groups.actions import add_group_member, create_group
from mulin.core.groups.models import Membership
from mulin.core.notifications.models import Notification, build_recipient_filter
from mulin.core.people.actions import create_data_request, record_departure
from mulin.core.people.actions.merging import merge_people
from mulin.core.people.changes.departures import end_rows_of_departed_people
from mulin.core.people.guests import list_guests
from mulin.core.people.models import Person
from mulin.core.people.retention import list_long_departed_people
from mulin.core.refusals import Refusal
from tests.apps.care.test_entered_afterwards import confirm_and_approve, confirm_visit, enter_pair, enter_visits
from tests.apps.care.test_guests_and_colleagues import enter_hours
from tests.browsing import Page
from tests.new_street import NOW, NewStreet, list_verify_findings
from tests.new_street import street as street  # noqa: PLC0414 - a fixture


def open_record(street: NewStreet, person: Person) -> Page:
    return street.open(f"/desk/people/{person.uuid}/")


def join_choir_and_plan_help(street: NewStreet, person: Person) -> None:
    now = timezone.now()
    choir = create_group(key="GH:choir", kind="association", name="合唱团", place=street.community, by=SYSTEM, now=now)
    add_group_member(group=choir, person=person, on=date(2026, 1, 1), by=SYSTEM, now=now)

    starts = NOW + timedelta(days=3)
    plan = HelpPlan(
        helper=person,
        recipient=street.people["孙国平"],
        service="company",
        starts=starts,
        ends=starts + timedelta(hours=1),
    )
    schedule_help_session(
        plan=plan, place_path="BG/GH/", by=build_login_viewer(street.logins["worker"], today=NOW.date()), now=now
    )


def read_open_work() -> tuple[str, str, date | None]:
    """Return the states of the first pair and planned help, and the membership's end, after the tick's sweeps."""
    for sweep in (end_rows_of_departed_people, end_pairs_of_departed_people, cancel_help_of_departed):
        sweep(now=timezone.now())
    return Pair.objects.earliest("pk").state, Help.objects.earliest("pk").state, Membership.objects.get().ends_on


def count_cards_to_close(street: NewStreet) -> int:
    return select_cards_to_close(build_login_viewer(street.logins["worker"], today=NOW.date())).count()


def move_away_and_go_on(street: NewStreet) -> Person:
    helper = street.people["贺敏"]
    enter_pair(street, helper="贺敏")
    join_choir_and_plan_help(street, helper)

    form = open_record(street, helper).follow("迁出或去世登记")
    form.submit(on="2026-12-01", **form.choose("本人同意迁出后继续参加"))
    return helper


def test_a_move_ends_nothing_that_a_guest_may_do_if_she_goes_on(street: NewStreet) -> None:
    helper = move_away_and_go_on(street)

    assert read_open_work() == ("active", "planned", None)
    assert not FollowUp.objects.exists()
    assert Notification.objects.filter(build_recipient_filter(), person=helper).exists()
    assert "贺敏" in street.open("/desk/care/helpers/").text
    assert Person.objects.filter(left_on=None).count() == 10
    assert list_verify_findings() == []

    enter_visits(street, {"person": "钱美芳", "helper": "贺敏", "day": "2026-12-27", "clock": "14:00", "minutes": 90})
    confirm_visit(street, "colleague", Visit.objects.get())
    assert confirm_and_approve(street, Help.objects.latest("pk")).minutes == 90
    assert count_cards_to_close(street) == 0

    street.add_members("贺敏")
    assert street.branch.memberships.get().person == helper

    # What needs a resident still asks.
    assert "已迁出" in enter_pair(street, helper="高立群", person="贺敏").text


def test_her_work_ends_when_she_stops(street: NewStreet) -> None:
    helper = move_away_and_go_on(street)
    open_record(street, helper).follow("不再继续参加").submit()

    assert list_verify_findings() == []
    assert Pair.objects.get().state == "ended"
    assert read_open_work() == ("ended", "dropped", date(2026, 12, 27))


def test_her_work_ends_when_she_dies(street: NewStreet) -> None:
    helper = move_away_and_go_on(street)
    open_record(street, helper).follow("更正迁出或去世日期").submit(on="2026-12-20", died="on")

    assert read_open_work() == ("ended", "dropped", date(2026, 12, 19))
    assert not Notification.objects.filter(build_recipient_filter(), person=helper).exists()
    assert "已去世" in enter_hours(street, "贺敏", "2026-12-26").text
    assert street.open(f"/desk/people/{helper.uuid}/back/?do=take_part").status == 404


def test_a_helper_who_moved_earlier_goes_on_with_her_pairs_and_hours(street: NewStreet) -> None:
    helper = street.people["贺敏"]
    enter_pair(street, helper="贺敏")
    enter_hours(street, "贺敏", "2026-11-14")
    confirm_and_approve(street, Help.objects.get())
    open_record(street, helper).follow("迁出或去世登记").submit(on="2026-12-01")
    assert count_cards_to_close(street) == 1

    open_record(street, helper).follow("迁出后继续参加").submit()
    enter_pair(street, helper="贺敏")
    enter_hours(street, "贺敏")
    confirm_and_approve(street, Help.objects.latest("pk"))
    end_pairs_of_departed_people(now=timezone.now())

    assert list(helper.helper.pairs.order_by("pk").values_list("state", flat=True)) == ["ended", "active"]
    assert get_account_balance(Holder.objects.get(person=helper).account) == 240
    assert count_cards_to_close(street) == 0
    assert not list_guests().exists()
    assert list_verify_findings() == []


def test_her_record_is_kept_for_as_long_as_a_guest_s(street: NewStreet) -> None:
    names = ("贺敏", "高立群", "段建军")
    member, idle, gone = (street.people[name] for name in names)
    street.add_members("贺敏\n段建军")
    for person in (member, idle, gone):
        record_departure(person=person, on=date(2024, 1, 1), by=SYSTEM, now=timezone.now())
    for person in (member, idle):
        open_record(street, person).follow("迁出后继续参加").submit()

    assert set(list_long_departed_people(timezone.now(), 731)) == {idle, gone}


def test_a_guest_s_death_ends_her_work_and_can_be_undone(street: NewStreet) -> None:
    enter_pair(street, helper="祝晓东 13900001111")
    guest = list_guests().get()
    join_choir_and_plan_help(street, guest)

    form = open_record(street, guest).follow("去世登记")
    assert "担任帮扶人：1 户" in form.text
    record = form.submit(on="2026-12-21").follow("更正去世日期").submit(on="2026-12-20")

    assert "12月20日去世" in record.text
    assert "祝晓东 已去世" in street.open("/desk/people/guests/").text
    assert read_open_work() == ("ended", "dropped", date(2026, 12, 19))
    assert list_verify_findings() == []

    record.follow("撤销去世登记").submit()
    assert read_open_work() == ("active", "planned", None)
    assert list_verify_findings() == []


def test_a_dead_guest_is_asked_about_and_keeps_her_earlier_hours(street: NewStreet) -> None:
    enter_hours(street, "祝晓东 13900001111", "2026-12-12")
    guest = list_guests().get()
    open_record(street, guest).follow("去世登记").submit(on="2026-12-20")

    for typed in ("祝晓东", "祝晓东 13900001111", "祝晓东 13900001111 不在册"):
        assert "已去世" in enter_hours(street, typed, "2026-12-26").text, typed
    enter_hours(street, "祝晓东")

    assert [help_record.helper for help_record in Help.objects.all()] == [guest, guest]
    confirm_and_approve(street, Help.objects.latest("pk"))
    assert count_cards_to_close(street) == 1
    assert street.open(f"/desk/hours/card/{guest.uuid}/").status == 200

    with pytest.raises(Refusal, match="该来宾已登记去世"):
        merge_people(keep=street.people["贺敏"], other=guest, by=SYSTEM, now=timezone.now())
    with pytest.raises(Refusal, match="无需登记迁出"):
        record_departure(person=guest, by=SYSTEM, now=timezone.now())


def test_an_erasure_does_not_offer_to_keep_the_notices_that_it_deletes(street: NewStreet) -> None:
    helper = move_away_and_go_on(street)
    Pair.objects.update(next_due=NOW.date())
    week = street.open("/desk/care/week/")
    week.submit(**week.choose("已约定"))
    notices = Notification.objects.filter(text__contains="贺敏").exclude(person=helper)
    assert {notice.person.name for notice in notices} == {"钱美芳", "孙国平"}

    worker = build_login_viewer(street.logins["worker"], today=NOW.date())
    request = create_data_request(person=helper, kind="erasure", proof="known", by=worker, now=timezone.now())
    preview = street.open(f"/desk/rights/{request.uuid}/?do=erase")
    assert "给居民的通知" in preview.text
    assert "可能是同名的人" not in preview.text

    preview.submit(**preview.choose("已向本人宣读"))
    assert not notices.all()
    assert list_verify_findings() == []


def test_a_dead_guest_is_marked_in_an_open_mediation(street: NewStreet) -> None:
    form = street.open("/desk/mediation/new/")
    case = form.submit(first="高立群", second="祝晓东 13900001111", text="漏水", mediator="桂明月")
    open_record(street, list_guests().get()).follow("去世登记").submit(on="2026-12-20")

    assert "祝晓东 来宾 · 已去世" in street.open(case.url).text
