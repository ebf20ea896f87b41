"""Tools, vehicles and rooms by the day; skills.

An item is at the station `town.city` unless it is added to `town.village`. Wang (王桂芳), Li and "gh-worker" belong to
the city's community. `town.keeper`, 周守书, is a resident of the village and keeps its station.

Each date of a request is a `Loan`. It is "asked" until it is approved and then "ready". It ends as "back" if it was
used, as "missed" if it could not be granted, and as "dropped" if it was given up.
"""

from __future__ import annotations

from datetime import datetime, time
from typing import Any

import pytest
from django.test import Client
from django.urls import reverse

from mulin.apps.sharing.actions import lending, request_expiry, reservations, waiting_list
from mulin.apps.sharing.actions.reservations import RequestedPeriod
from mulin.apps.sharing.models import Copy, Loan
from mulin.apps.timebank.models import Help, Skill
from mulin.core.dates import ZONE, to_local_date
from mulin.core.meetings import actions as meetings
from mulin.core.notifications.models import Notification
from mulin.core.people.models import Person
from mulin.core.places.models import Facility
from mulin.core.refusals import Refusal
from tests.apps.sharing.station_setup import (
    DAY,
    Town,
    as_resident,
    create_facility,
    get_card_number,
    is_register_consistent,
    sign_in_with_card,
)
from tests.browsers import signed_in
from tests.browsing import Page
from tests.pending_notifications import deliver_all_notifications
from tests.world import build_jpeg


def request_reservation(
    town: Town, copy: Copy, person: Person, days: int, *, hours: tuple[int, ...] = (), weeks: int = 1
) -> list[Loan]:
    """Ask for an item `days` from now, for the whole day or from the first to the second of `hours`."""
    day = to_local_date(town.now) + days * DAY
    period = RequestedPeriod(day, day, *map(time, hours), weeks=weeks)
    return reservations.reserve_item(item=copy.item, person=person, wish=period, by=as_resident(person), now=town.now)


def approve_reservation(town: Town, loans: list[Loan]) -> reservations.ApprovalResult:
    return reservations.approve_reservation(loan=loans[0], **town.how)


def add_hall(town: Town) -> Copy:
    return town.add_item("礼堂", kind="room", facility=create_facility("礼堂", town.world.gh, "activity"))


def call_meeting_in_hall(town: Town, days: int, hour: int) -> None:
    """Call a meeting that books the hall for two hours."""
    number = meetings.create_meeting(kind="talk", title="停车", place=town.world.gh, **town.how).thread.number
    starts = datetime.combine(to_local_date(town.now) + days * DAY, time(hour), ZONE)
    meetings.call_meeting(number=number, starts_at=starts, room="礼堂", **town.how)


def test_meetings_and_borrowers_never_share_the_room(town: Town) -> None:
    room = add_hall(town)

    # The choir asks for days 3, 10, 17 and 24; a meeting already has the room on day 10.
    call_meeting_in_hall(town, days=10, hour=15)
    choir_loans = request_reservation(town, room, town.world.wang, days=3, hours=(14, 16), weeks=4)

    first_week, second_week, *_later_weeks = choir_loans
    assert first_week.state == "asked"
    assert "停车" not in first_week.answer
    assert second_week.state == "missed"  # a date that is taken is turned down at once
    assert "停车" in second_week.answer

    # Another meeting takes day 17 before the choir is approved.
    call_meeting_in_hall(town, days=17, hour=13)
    approval = approve_reservation(town, choir_loans)
    assert len(approval.approved) == 2
    assert len(approval.unavailable) == 1

    # On day 3 the room can be had after the choir, but not for the whole day.
    whole_day_loans = request_reservation(town, room, town.world.li, days=3)
    assert [loan.state for loan in whole_day_loans] == ["missed"]

    evening_loans = request_reservation(town, room, town.world.li, days=3, hours=(16, 21))
    evening_approval = approve_reservation(town, evening_loans)
    assert evening_approval.approved

    with pytest.raises(Refusal, match="居民借用"):
        call_meeting_in_hall(town, days=3, hour=19)
    assert is_register_consistent()

    # The check notices a change made behind the register's back.
    Loan.objects.filter(state="missed").update(state="ready")
    assert not is_register_consistent()


def test_less_frequent_borrower_gets_the_tool_and_the_page_says_so(town: Town) -> None:
    ladder = town.add_item("梯子", kind="tool")
    wang = town.world.wang
    li = town.world.li
    town.lend(ladder, wang)
    town.return_copy(ladder)
    wang_loans = request_reservation(town, ladder, wang, days=2)
    town.advance_clock(minutes=5)
    li_loans = request_reservation(town, ladder, li, days=2)
    page = signed_in("gh-worker", "worker", town.world.gh).get(reverse("sharing:loan", args=[wang_loans[0].uuid]))

    assert [(loan.person, turns) for loan, turns in page.context["rivals"]] == [(li, 0), (wang, 1)]

    wang_approval = approve_reservation(town, wang_loans)
    li_approval = approve_reservation(town, li_loans)

    assert wang_approval.behind_other_request == wang_loans
    assert li_approval.approved == li_loans
    assert "今年借用较少者优先" in sign_in_with_card(wang).get("/borrow/mine/").content.decode()
    assert "今年借用较少者优先" in Notification.objects.get(person=wang).text


def test_two_ladders_serve_two_people_and_a_reservation_shortens_a_desk_loan(town: Town) -> None:
    ladder = town.add_item("梯子", kind="tool", count=2)
    wang_loans = request_reservation(town, ladder, town.world.wang, days=3)
    li_loans = request_reservation(town, ladder, town.world.li, days=3)

    for loans in (li_loans, wang_loans):
        approval = approve_reservation(town, loans)
        assert approval.approved

    desk_loan = town.lend(ladder, town.keeper).loan
    assert desk_loan.due_on == to_local_date(town.now) + 2 * DAY


def test_weekly_reservation_must_be_confirmed_each_quarter(town: Town) -> None:
    """A weekly reservation holds for 91 days from its approval or last confirmation.

    A reminder is due 14 days before that time ends, and the borrower has 14 days from its delivery to answer.
    """
    loans = request_reservation(town, add_hall(town), town.world.wang, days=1, hours=(9, 11), weeks=40)
    approve_reservation(town, loans)
    approved_at = town.now

    def expire_requests_on(day_number: int) -> None:
        town.now = approved_at + day_number * DAY
        request_expiry.expire_loan_requests(now=town.now)

    expire_requests_on(day_number=80)  # the reminder has been due since day 91 - 14 = 77
    assert Notification.objects.filter(text__contains="如需继续使用").count() == 1

    # Confirmed on day 80, it outlasts the first quarter and holds until day 80 + 91 = 171.
    reservations.confirm_weekly_reservation(loan=loans[-1], by=as_resident(town.world.wang), now=town.now)
    for day_number in (95, 160):
        expire_requests_on(day_number)
        assert not Loan.objects.filter(state="dropped").exists()

    # The next reminder is delivered on day 160, but not answered by day 174.
    deliver_all_notifications(town.now)
    expire_requests_on(day_number=175)
    assert set(Loan.objects.values_list("state", "why")) == {
        ("back", ""),  # the past dates: a reserved room counts as used
        ("dropped", "silent"),  # the dates to come
    }


@pytest.mark.both_databases
def test_child_cannot_borrow_a_vehicle_and_keeper_cannot_decide_own_request(town: Town) -> None:
    tricycle = town.add_item("电动三轮车", town.village, kind="vehicle")
    child = town.add_resident("小满", town.now.year - 15)
    with pytest.raises(Refusal, match="年满 18 岁"):
        request_reservation(town, tricycle, child, days=1)
    lending_result = town.lend(tricycle, child, override=True)
    assert lending_result.cannot_override

    keeper_loans = request_reservation(town, tricycle, town.keeper, days=1)
    wang_loans = request_reservation(town, tricycle, town.world.wang, days=1)
    as_keeper: dict[str, Any] = {"by": as_resident(town.keeper), "now": town.now}
    with pytest.raises(Refusal, match="您本人的申请"):
        reservations.approve_reservation(loan=keeper_loans[0], **as_keeper)

    with pytest.raises(Refusal, match="您本人也申请了同一天"):
        reservations.decline_reservation(loan=wang_loans[0], answer="不行", **as_keeper)

    with pytest.raises(Refusal, match="不能为本人办理借出"):
        lending.lend_copy(copy=tricycle, person=town.keeper, station=town.village, override=True, **as_keeper)


def test_declining_a_request_that_was_cancelled_meanwhile_is_refused(town: Town) -> None:
    drill = town.add_item("电钻", town.village, kind="tool")
    (loan,) = request_reservation(town, drill, town.world.wang, days=1)
    waiting_list.cancel_loan_request(loan=loan, whole_series=True, **town.how)

    with pytest.raises(Refusal, match="已不在等待中"):
        reservations.decline_reservation(loan=loan, answer="要检修", **town.how)


def test_tool_returned_broken_is_not_lent_and_its_photo_is_restricted(town: Town) -> None:
    drill = town.add_item("电钻", town.village, kind="tool")
    requested_loans = request_reservation(town, drill, town.world.wang, days=1)
    (loan,) = approve_reservation(town, requested_loans).approved
    lending.hand_over_reservation(loan=loan, copy=drill, condition_note="少一个钻头", **town.how)
    lending.record_return_condition(
        loan=loan, condition_note="线断了", photo=build_jpeg(), broken=True, **town.advance_clock(days=1).how
    )

    assert Loan.objects.values_list("state", "look_out", "look_back").get() == ("back", "少一个钻头", "线断了")

    lending_result = town.lend(drill, town.world.li)
    assert lending_result.objections == ["该件损坏待修。"]

    path = reverse("sharing:photo", args=[loan.uuid])
    assert sign_in_with_card(town.keeper).get(path).status_code == 200
    assert sign_in_with_card(town.world.li).get(path).status_code == 404
    assert is_register_consistent()


def test_skill_is_listed_with_consent_and_requested_as_ordinary_help(town: Town) -> None:
    keeper_client = sign_in_with_card(town.keeper)
    fields = {"key": "a", "called": "老周", "service": "repairs", "words": "修收音机"}

    without_consent = keeper_client.post("/hours/skills/", fields)
    with_phone_number = keeper_client.post(
        "/hours/skills/", fields | {"agreed": "on", "words": "打１３８００００１２３４"}
    )
    assert without_consent.status_code == 422
    assert with_phone_number.status_code == 422

    keeper_client.post("/hours/skills/", fields | {"agreed": "on"})
    page = Client().get("/hours/skills/").content.decode()
    assert "修收音机" in page
    assert "周守书" not in page  # the keeper's real name; the page has only the name that he chose

    path = reverse("timebank:skill", args=[Skill.objects.get().uuid])
    wang_client = sign_in_with_card(town.world.wang)
    for key in ("b", "c"):  # asking twice makes one request
        wang_client.post(path, {"key": key})
    assert Help.objects.values_list("state", "helper", "served").get() == ("asked", town.keeper.pk, town.world.wang.pk)

    withdrawal_by_asker = wang_client.post(path, {"withdraw": "1"})
    withdrawal_by_owner = keeper_client.post(path, {"withdraw": "1"})
    assert withdrawal_by_asker.status_code == 404
    assert withdrawal_by_owner.status_code == 302


def test_worker_reserves_only_for_own_residents_at_any_station(town: Town) -> None:
    mortar = town.add_item("石臼", town.village, kind="tool")
    path = reverse("sharing:item", args=[mortar.item.uuid])
    desk = signed_in("gh-worker", "worker", town.world.gh)
    day = to_local_date(town.now) + DAY

    own_resident_response = desk.post(path, {"reader": "王桂芳", "first": day})
    other_resident_response = desk.post(path, {"reader": get_card_number(town.keeper), "first": day})

    assert own_resident_response.status_code == 302
    assert other_resident_response.status_code == 422
    assert Loan.objects.get().person == town.world.wang


def read_last_notification(person: Person) -> str:
    return Notification.objects.filter(person=person).latest("pk").text


def test_borrower_is_notified_when_a_reserved_item_is_lent_to_another(town: Town) -> None:
    book = town.add_item("老街")
    ladder = town.add_item("梯子", kind="tool")
    wang = town.world.wang
    waiting_list.request_book(item=book.item, person=wang, station=town.city, by=as_resident(wang), now=town.now)
    approve_reservation(town, request_reservation(town, ladder, wang, days=0))

    for copy, words in ((book, "为您预留的图书目前不在"), (ladder, "“梯子”仍被他人借用，可能无法按时还回")):
        lending_result = town.lend(copy, town.world.li, override=True)
        assert lending_result.loan
        assert words in read_last_notification(wang)


def test_keeper_cannot_cancel_a_competing_request_and_cancelling_notifies_the_borrower(town: Town) -> None:
    ladder = town.add_item("梯子", town.village, kind="tool")
    wang = town.world.wang
    (wang_loan,) = request_reservation(town, ladder, wang, days=2)
    (keeper_loan,) = request_reservation(town, ladder, town.keeper, days=2)
    as_keeper = {"by": as_resident(town.keeper), "now": town.now}

    with pytest.raises(Refusal, match="您本人也申请了同一天"):
        waiting_list.cancel_loan_request(loan=wang_loan, **as_keeper)

    for loan in (keeper_loan, wang_loan):
        waiting_list.cancel_loan_request(loan=loan, **as_keeper)

    assert "已取消" in read_last_notification(wang)
    assert not Notification.objects.filter(person=town.keeper).exists()


def test_closed_room_is_not_lent_and_its_borrowers_are_notified(town: Town) -> None:
    room = add_hall(town)
    wang = town.world.wang
    approve_reservation(town, request_reservation(town, room, wang, days=1, hours=(9, 11), weeks=3))
    Facility.objects.filter(name="礼堂").update(ends_on=to_local_date(town.now) + DAY)

    with pytest.raises(Refusal, match="届时已停用"):
        request_reservation(town, room, town.world.li, days=2)

    request_expiry.expire_loan_requests(now=town.now)

    assert list(Loan.objects.order_by("starts_at").values_list("state", flat=True)) == ["ready", "missed", "missed"]
    assert "届时已停用" in read_last_notification(wang)


def test_marking_a_reserved_tool_broken_shows_who_reserved_it(town: Town) -> None:
    ladder = town.add_item("梯子", kind="tool")
    approve_reservation(town, request_reservation(town, ladder, town.world.wang, days=2))
    fields = {"do": "copy", "copy": ladder.uuid, "state": "broken"}
    desk = signed_in("gh-worker", "worker", town.world.gh)
    page = desk.post(reverse("sharing:edit", args=[ladder.item.uuid]), fields, follow=True).text

    assert "还有已同意的预约" in page
    assert "王桂芳" in page


def test_a_hand_over_that_is_typed_late_counts_from_its_day(town: Town, time_machine: Any) -> None:
    ladder = town.add_item("梯子", kind="tool")
    (loan,) = town.reserve_and_approve(ladder, town.world.wang, "2027-03-01", "2027-03-03")
    time_machine.move_to(datetime(2027, 3, 2, 10, tzinfo=ZONE))

    form = Page(signed_in("gh-worker", "worker", town.world.gh), f"/desk/lend/loan/{loan.uuid}/?do=hand")

    assert "日期更正记录" in form.submit(on="2027-03-01").text
    assert Loan.objects.get(pk=loan.pk).out_at == datetime(2027, 3, 1, tzinfo=ZONE)
