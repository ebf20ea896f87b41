"""The calendar of an election on 20 December 2026, reckoned back from that day.

The election is a village's unless "party" is given, which is that of a party branch.
"""

from __future__ import annotations

import pytest

from mulin.apps.election.queries import schedule
from tests.apps.election.states import (
    apply_entry,
    build_opened_state,
    build_ready_state,
    build_state_with_open_seat,
    iso,
    open_box,
    post_notice,
    print_ballots,
    seal_box,
)


def build_state_with_objection():
    """The voter list was posted on 25 November, five days early, and somebody has objected to it."""
    return apply_entry(post_notice(build_opened_state(), "list", "2026-11-25"), "list_objected", on="2026-11-26")


def build_state_with_proxy(**figures):
    """One voter has appointed a proxy. `figures` replace the election's default rules."""
    return apply_entry(build_opened_state(**figures), "proxy_changed", by=1, on="2026-12-01")


@pytest.mark.parametrize(
    ("build_state", "title", "day"),
    [
        # The voter list is due 20 days before the election, and the notice of election day 10 days before the list.
        (build_opened_state, "选举日公告", "2026-11-20"),
        (build_opened_state, "选民名单", "2026-11-30"),
        # Objections may be made for 5 days after the list. With no objection, there are no rulings to post.
        (build_opened_state, "选民名单申诉截止", "2026-12-05"),
        (build_opened_state, "申诉处理结果", None),
        # The candidates are announced 5 days before the election, and the notice of voting is due 3 days before.
        (build_opened_state, "候选人公告", "2026-12-15"),
        (build_opened_state, "投票公告", "2026-12-17"),
        # Proxies may be appointed until `proxy_days` before, by default 1. With no proxy, there is no list of them.
        (build_opened_state, "委托投票办理截止", "2026-12-19"),
        (build_opened_state, "委托投票名单", None),
        # The vote and its result fall on election day, and the handover is due 10 days later.
        (build_opened_state, "投票并当场计票", "2026-12-20"),
        (build_opened_state, "选举结果公告", "2026-12-20"),
        (build_opened_state, "工作移交截止", "2026-12-30"),
        # Once the list is posted, the 5 days run from that day, 25 November. The rulings are due 3 days later.
        (build_state_with_objection, "选民名单申诉截止", "2026-11-30"),
        (build_state_with_objection, "申诉处理结果", "2026-12-03"),
        # The list of proxies is posted on the eve of the election, however early appointing them ends.
        (build_state_with_proxy, "委托投票名单", "2026-12-19"),
        (lambda: build_state_with_proxy(proxy_days=5), "委托投票名单", "2026-12-19"),
        (lambda: build_state_with_proxy(proxy_days=5), "委托投票办理截止", "2026-12-15"),
        # If they may still be appointed on election day, the list waits for that day.
        (lambda: build_state_with_proxy(proxy_days=0), "委托投票名单", "2026-12-20"),
        # A branch posts its list only 3 days before, and the notice of election day 10 days before that.
        (lambda: build_opened_state("party"), "选举日公告", "2026-12-07"),
        (lambda: build_opened_state("party"), "选民名单", "2026-12-17"),
        # It has no period for objections, no proxies and no handover.
        (lambda: build_opened_state("party"), "选民名单申诉截止", None),
        (lambda: build_opened_state("party"), "委托投票办理截止", None),
        (lambda: build_opened_state("party"), "工作移交截止", None),
    ],
)
def test_each_step_falls_on_its_day_and_the_days_are_in_order(build_state, title, day):
    dates = schedule.list_election_dates(build_state())

    day_by_title = {step_date.title: str(step_date.day) for step_date in dates}
    assert day_by_title.get(title) == day

    days = [step_date.day for step_date in dates]
    assert days == sorted(days)


@pytest.mark.parametrize(
    ("title", "day_before", "due"),
    [
        ("选举日公告", "2026-11-19", "2026-11-20"),
        ("候选人公告", "2026-12-14", "2026-12-15"),
        ("投票公告", "2026-12-16", "2026-12-17"),
    ],
)
def test_a_notice_is_named_as_missing_from_its_day(title, day_before, due):
    state = build_ready_state()

    assert title not in schedule.list_overdue_notices(state, iso(day_before))
    assert title in schedule.list_overdue_notices(state, iso(due))


def test_no_notice_is_missing_once_a_box_is_open():
    with_ballots = print_ballots(build_ready_state())
    # The notices of election day, of the candidates and of voting were never posted.
    assert len(schedule.list_overdue_notices(with_ballots, iso("2026-12-20"))) == 3

    with_open_box = open_box(seal_box(with_ballots), papers=(12, 0, 13, 12))  # issued, spoiled, left, returned
    assert schedule.list_overdue_notices(with_open_box, iso("2026-12-20")) == []

    # They do not come back when the box has been counted and a further vote is still to be held.
    after_first_vote = build_state_with_open_seat()
    assert schedule.list_overdue_notices(after_first_vote, iso("2026-12-20")) == []
