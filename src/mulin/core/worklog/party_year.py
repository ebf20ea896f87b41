"""A branch's year: its meetings, lectures and party days, held beside due, by quarter."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date

from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.core import gate
from mulin.core.dates import add_months, last_day_of_month
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group, Membership
from mulin.core.meetings.queries.procedures import list_rule_versions
from mulin.core.parsing import convert_chinese_numerals
from mulin.core.places.queries import get_community_path
from mulin.core.worklog import party_rules, queries
from mulin.core.worklog.models import PartyForm
from mulin.core.worklog.periods import QUARTER, Period, get_period_of_day
from mulin.core.worklog.sources import Event, EventQuery

COMMITTEE_MIN_MEMBERS = 7  # a smaller branch has a secretary and no committee (article 20 of the regulations)


@dataclass(frozen=True)
class QuarterCount:
    """One cell of the table: records and meetings due, and the months that are due and have no record."""

    held: int
    due: int
    empty_months: tuple[int, ...]
    url: str


@dataclass(frozen=True)
class PartyYearRow:
    """One kind of meeting; a quarter that has not begun is None."""

    label: str
    interval: str
    quarters: list[QuarterCount | None]


def _is_member_on(membership: Membership, day: date) -> bool:
    has_joined = membership.start_unknown or membership.starts_on <= day
    has_left = membership.ends_on is not None and membership.ends_on < day
    return has_joined and not has_left


def _count_bodies(code: str, memberships: Sequence[Membership], day: date) -> int:
    """Return how many bodies must hold a kind of meeting: each subgroup, the committee if any, or the branch."""
    members = [member for member in memberships if _is_member_on(member, day)]
    if code == PartyForm.SUBGROUP:
        # 第一党小组 and 1组 are the same subgroup.
        names = [convert_chinese_numerals(member.subgroup) for member in members if member.subgroup]
        return len({re.sub("[第党小组]", "", name) for name in names})
    if code == PartyForm.COMMITTEE:
        is_known_to_be_small = 0 < len(members) < COMMITTEE_MIN_MEMBERS
        return 0 if is_known_to_be_small else 1

    return 1


def _get_rules_on(versions: Sequence[party_rules.BranchRules], day: date) -> party_rules.BranchRules:
    """Return the rules in force on a day, or else the oldest; `versions` are newest first."""
    return next((rules for rules in versions if rules.starts_on <= day), versions[-1])


@dataclass(frozen=True)
class _BranchRecords:
    """What a branch's table is counted from."""

    branch: Group
    events: Sequence[Event]
    memberships: Sequence[Membership]
    rule_versions: Sequence[party_rules.BranchRules]
    today: date

    def count_quarter(self, code: str, quarter: Period) -> QuarterCount:
        """Count one cell for the kind of meeting `code`.

        The rules ask for one meeting in every interval of 1, 3, 6 or 12 months. An interval is counted in the quarter
        of its last month, and only once it has begun. For example, a half-yearly meeting is due in the second quarter
        (January to June) and in the fourth. Empty months are listed only for a kind that is due every month.
        """
        event_days = [event.day for event in self.events if code in event.counts_as]
        due_count = 0
        empty_months = []

        for month in (add_months(quarter.first, offset) for offset in range(3)):
            interval_months = getattr(_get_rules_on(self.rule_versions, month), code)  # the rules have a field per kind
            is_last_month_of_interval = month.month % interval_months == 0
            interval_start = add_months(month, -(interval_months - 1))
            if not is_last_month_of_interval or interval_start > self.today:
                continue

            month_end = last_day_of_month(month)
            body_count = _count_bodies(code, self.memberships, min(month_end, self.today))
            due_count += body_count

            is_due_monthly = body_count > 0 and interval_months == 1
            if is_due_monthly and not any(month <= day <= month_end for day in event_days):
                empty_months.append(month.month)

        held_count = sum(quarter.first <= day <= quarter.last for day in event_days)
        url = reverse("worklog:list", query={**quarter.query, "group": self.branch.uuid, "counts_as": code})
        return QuarterCount(held_count, due_count, tuple(empty_months), url)


def list_quarters(year: int) -> list[Period]:
    return [get_period_of_day(date(year, month, 1), QUARTER) for month in (1, 4, 7, 10)]


def build_party_year(branch: Group, year: int, viewer: Viewer, today: date) -> list[PartyYearRow]:
    """Return the table of a branch's year, each month under the rules that were in force when it began."""
    query = EventQuery(viewer=viewer, first_day=date(year, 1, 1), last_day=date(year, 12, 31), group=branch)
    versions = list_rule_versions(party_rules.CODE, get_community_path(branch.place_path))
    memberships = list(gate.filter_visible(branch.memberships.all(), viewer, "list"))
    records = _BranchRecords(branch, queries.list_events(query), memberships, versions, today)

    quarters = list_quarters(year)
    latest_rules = _get_rules_on(versions, min(today, date(year, 12, 31)))

    rows = []
    for code, label in party_rules.LABELS.items():
        interval_months = getattr(latest_rules, code)
        interval_label = str(party_rules.INTERVALS[interval_months])
        if code == PartyForm.SUBGROUP:
            interval_label = _("每组%(interval)s") % {"interval": interval_label}
        counts = [records.count_quarter(code, quarter) if quarter.first <= today else None for quarter in quarters]
        rows.append(PartyYearRow(str(label), interval_label, counts))
    return rows
