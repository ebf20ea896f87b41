"""The calendar of an election on 20 December 2026, reckoned back from that day."""

from __future__ import annotations

import pytest

from mulin.apps.election.queries import schedule
from tests.apps.election.states import hang, iso, one_seat_open, open_box, opened, printed, ready, seal, step


def with_objection():
    return step(hang(opened(), "list", "2026-11-25"), "list_objected", on="2026-11-26")


def with_proxy(**figures):
    return step(opened(**figures), "proxy_changed", by=1, on="2026-12-01")


@pytest.mark.parametrize(
    ("make", "title", "day"),
    [
        (opened, "选举日公告", "2026-11-20"),
        (opened, "选民名单", "2026-11-30"),
        (opened, "选民名单申诉截止", "2026-12-05"),
        (opened, "申诉处理结果", None),
        (opened, "候选人公告", "2026-12-15"),
        (opened, "投票公告", "2026-12-17"),
        (opened, "委托投票办理截止", "2026-12-19"),
        (opened, "委托投票名单", None),
        (opened, "投票并当场计票", "2026-12-20"),
        (opened, "选举结果公告", "2026-12-20"),
        (opened, "工作移交截止", "2026-12-30"),
        (with_objection, "选民名单申诉截止", "2026-11-30"),
        (with_objection, "申诉处理结果", "2026-12-03"),
        (with_proxy, "委托投票名单", "2026-12-19"),
        (lambda: with_proxy(proxy_days=5), "委托投票名单", "2026-12-19"),
        (lambda: with_proxy(proxy_days=5), "委托投票办理截止", "2026-12-15"),
        (lambda: with_proxy(proxy_days=0), "委托投票名单", "2026-12-20"),
        (lambda: opened("party"), "选举日公告", "2026-12-07"),
        (lambda: opened("party"), "选民名单", "2026-12-17"),
        (lambda: opened("party"), "选民名单申诉截止", None),
        (lambda: opened("party"), "委托投票办理截止", None),
        (lambda: opened("party"), "工作移交截止", None),
    ],
)
def test_the_day_of_each_step(make, title, day):
    dates = schedule.list_election_dates(make())
    assert {step_date.title: str(step_date.day) for step_date in dates}.get(title) == day
    assert [step_date.day for step_date in dates] == sorted(step_date.day for step_date in dates)


@pytest.mark.parametrize(
    ("title", "before", "due"),
    [
        ("选举日公告", "2026-11-19", "2026-11-20"),
        ("候选人公告", "2026-12-14", "2026-12-15"),
        ("投票公告", "2026-12-16", "2026-12-17"),
    ],
)
def test_a_notice_is_named_as_missing_from_its_day(title, before, due):
    assert [title in schedule.list_overdue_notices(ready(), iso(day)) for day in (before, due)] == [False, True]


def test_no_notice_is_missing_once_a_box_is_open():
    assert len(schedule.list_overdue_notices(printed(ready()), iso("2026-12-20"))) == 3
    for state in (open_box(seal(printed(ready())), (12, 0, 13, 12)), one_seat_open()):
        assert schedule.list_overdue_notices(state, iso("2026-12-20")) == []
