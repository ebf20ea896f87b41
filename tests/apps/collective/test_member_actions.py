"""From and until which day a stake holds, who has a vote, and how long a bank account is kept."""

from __future__ import annotations

from dataclasses import replace

import pytest

from mulin.apps.collective import queries
from mulin.apps.collective.actions import members, resolutions
from mulin.apps.collective.models import Stake
from mulin.core.records import checks, retention
from mulin.core.records.day_corrections import correct_record_dates
from mulin.core.refusals import Changed, Refusal
from tests.apps.collective.cooperative import as_system_on, iso, moment


def list_shares_on(day):
    return [stake.shares for stake in queries.filter_stakes_held_on_day(Stake.objects.all(), iso(day))]


def list_collective_findings():
    return [finding for finding in checks.run_integrity_checks() if "集体资产" in finding.what]


@pytest.mark.parametrize(
    ("typed", "digits"), [("", ""), ("1234 5678", "12345678"), ("１２-" + "3" * 30, "12" + "3" * 30)]
)
def test_an_account_has_8_to_32_digits(typed, digits):
    assert members.parse_bank_account(typed) == digits


@pytest.mark.parametrize("typed", ["1234567", "1" * 33, "12345678X"])
def test_any_other_account_is_refused(typed):
    with pytest.raises(Refusal, match="8 至 32 位"):
        members.parse_bank_account(typed)


def test_a_changed_stake_holds_from_the_next_day(coop):
    stake = coop.add_member("荷大", shares=100, since="2026-02-01")

    members.change_member_shares(stake=stake, shares=250, why="继承", **as_system_on("2026-03-31"))

    assert list_shares_on("2026-01-31") == []
    assert list_shares_on("2026-02-01") == [100]
    assert list_shares_on("2026-03-31") == [100]
    assert list_shares_on("2026-04-01") == [250]


def test_changing_a_stake_that_has_not_begun_does_not_bring_it_forward(coop):
    stake = coop.add_member("荷大", shares=100, since="2026-06-01")

    members.change_member_shares(stake=stake, shares=250, why="写错了", **as_system_on("2026-03-31"))

    assert list_shares_on("2026-05-31") == []
    assert list_shares_on("2026-06-01") == [250]


def test_a_membership_ends_between_its_first_day_and_today(coop):
    leaving = {"reason": "left", "why": "申请书", **as_system_on("2026-03-31")}
    for accepted, refused in (("2026-02-01", "2026-01-31"), ("2026-03-31", "2026-04-01")):
        stake = coop.add_member(f"到{accepted}", since="2026-02-01")
        with pytest.raises(Refusal, match="终止日期"):
            members.end_membership(stake=stake, on=iso(refused), **leaving)
        members.end_membership(stake=stake, on=iso(accepted), **leaving)

    member_counts = {"2026-02-01": 2, "2026-02-02": 1, "2026-03-31": 1, "2026-04-01": 0}
    assert {day: len(list_shares_on(day)) for day in member_counts} == member_counts


def test_former_member_returns_no_earlier_than_the_day_after_leaving(coop):
    first_stake = coop.add_member("荷大")
    members.end_membership(
        stake=first_stake, on=iso("2026-03-31"), reason="left", why="申请书", **as_system_on("2026-03-31")
    )

    def admit(day):
        stake = Stake(person=first_stake.person, name="荷大", shares=300, starts_on=iso(day), why="重新确认")
        members.admit_members(books=coop.books, rows=[stake], **as_system_on("2026-04-10"))

    with pytest.raises(Refusal, match="在该日期已是成员"):
        admit("2026-03-31")

    admit("2026-04-01")
    assert list_shares_on("2026-04-01") == [300]


def test_members_vote_from_the_year_after_they_turn_eighteen_without_being_asked(coop):
    for name, born in (("十九岁", 2007), ("今年十八", 2008), ("不知哪年生", None)):
        coop.add_member(name, born=born)
    coop.add_member("以后加入", since="2027-01-01")

    def voters(day):
        return [member.name for member in resolutions.list_voting_members(str(coop.books.group.uuid), iso(day))]

    assert voters("2026-12-31") == ["十九岁", "不知哪年生"]
    assert voters("2027-01-01") == ["十九岁", "今年十八", "不知哪年生", "以后加入"]


def test_a_bank_account_is_kept_for_two_years_after_the_stake_ended(coop):
    ended_stake = coop.add_member("荷大")
    coop.add_member("荷二")  # stays a member
    Stake.objects.update(account="12345678")
    members.end_membership(
        stake=ended_stake, on=iso("2026-01-31"), reason="left", why="申请书", **as_system_on("2026-03-31")
    )

    def list_expired_on(day):
        return list(
            retention.list_expired_rows(retention.find_retention_category("collective.accounts"), now=moment(day))
        )

    assert list_expired_on("2028-01-31") == []
    assert list_expired_on("2028-02-01") == [ended_stake]


def test_last_day_of_a_membership_is_corrected_but_not_into_the_next_membership(coop):
    stake = coop.add_member("荷大")
    members.end_membership(stake=stake, on=iso("2026-02-10"), reason="left", why="申请书", **as_system_on("2026-03-31"))
    correct_record_dates(row=stake, days={"ends_on": iso("2026-02-20")}, **as_system_on("2026-03-31"))

    assert len(list_shares_on("2026-02-20")) == 1
    assert list_shares_on("2026-02-21") == []
    assert not list_collective_findings()

    stake_fields = {"books": stake.books, "person": stake.person, "name": stake.name, "shares": 100}
    Stake.objects.create(starts_on=iso("2026-03-01"), **stake_fields)
    with pytest.raises(Refusal, match="重新登记"):
        correct_record_dates(row=stake, days={"ends_on": iso("2026-03-01")}, **as_system_on("2026-03-31"))


def test_first_day_of_a_membership_is_corrected_but_not_into_the_previous_membership(coop):
    earlier_stake = coop.add_member("荷大", since="2026-01-01")
    members.end_membership(
        stake=earlier_stake, on=iso("2026-01-20"), reason="left", why="申请书", **as_system_on("2026-03-31")
    )
    stake = Stake(person=earlier_stake.person, name="荷大", shares=100, starts_on=iso("2026-02-10"), why="重新加入")
    members.admit_members(books=earlier_stake.books, rows=[stake], **as_system_on("2026-03-31"))

    def correct(row, day):
        correct_record_dates(row=row, days={"starts_on": iso(day)}, **as_system_on("2026-03-31"))

    correct(stake, "2026-02-20")
    assert list_shares_on("2026-02-19") == []
    assert list_shares_on("2026-02-20") == [100]

    with pytest.raises(Refusal, match="在该日期已是成员"):
        correct(stake, "2026-01-20")

    correct(stake, "2026-01-21")
    with pytest.raises(Refusal, match="不能早于份额起始日期"):
        correct(earlier_stake, "2026-01-21")

    members.change_member_shares(stake=stake, shares=250, why="继承", **as_system_on("2026-03-31"))
    # A change of shares ends the `Stake` and continues it in a new row. The first day of that row is not among its
    # correctable dates, and a request for such a date raises `Changed`, as if it came from an outdated form.
    continuing_stake = Stake.objects.get(shares=250)
    with pytest.raises(Changed):
        correct(continuing_stake, "2026-03-01")
    assert not list_collective_findings()


def test_the_last_day_of_a_changed_stake_is_not_corrected(coop):
    """The row that continues it depends on that day, so it is not a correctable date, and `Changed` is raised."""
    stake = coop.add_member("荷大")
    members.change_member_shares(stake=stake, shares=250, why="继承", **as_system_on("2026-03-31"))
    with pytest.raises(Changed):
        correct_record_dates(row=stake, days={"ends_on": iso("2026-03-01")}, **as_system_on("2026-04-10"))
    assert list_shares_on("2026-03-15") == [100]


@pytest.mark.parametrize(
    ("act", "more"), [(members.end_membership, {"reason": "left"}), (members.leave_deceased_stake_to_household, {})]
)
def test_keeper_cannot_end_their_own_stake(coop, act, more):
    stake = coop.add_member("荷大")
    acting_arguments = as_system_on("2026-03-31")
    members.set_member_household(stake=stake, household="1", **acting_arguments)
    as_the_member = acting_arguments | {"by": replace(acting_arguments["by"], name="荷大")}

    with pytest.raises(Refusal, match="须由其他工作人员登记"):
        act(stake=stake, on=iso("2026-03-01"), why="证明", **more, **as_the_member)
    assert Stake.objects.get().ends_on is None
