"""Queries of associations: lists, filing requirements in force, and annual figures."""

from __future__ import annotations

import json
from collections.abc import Iterable
from dataclasses import dataclass
from datetime import date, datetime, timedelta

from django.db.models import Count, Exists, OuterRef, Q, QuerySet, Sum
from django.utils.translation import gettext as _

from mulin.apps.culture.models import Activity, Association, FilingRule, Occasion, Presence, YearAccount
from mulin.apps.culture.rules import associations
from mulin.core import gate
from mulin.core.dates import start_of_day
from mulin.core.gate import Viewer
from mulin.core.groups.models import Membership
from mulin.core.parsing import amounts
from mulin.core.people.former_residents import build_taking_part_filter
from mulin.core.records.models import Entry, Money
from mulin.core.records.search import build_column_search_filter

UPCOMING_SHOWN = 5
UNDO_PERIOD = timedelta(days=30)


def get_association_queryset() -> QuerySet[Association]:
    """Return all associations with their thread, group and place loaded."""
    return Association.objects.select_related("thread", "group__place")


def list_visible_associations(
    viewer: Viewer, purpose: str, *, words: str = "", kind: str = "", place: str = ""
) -> QuerySet[Association]:
    """Return matching associations by community and kind; sub-district ones appear under every community."""
    matches = gate.filter_visible(get_association_queryset(), viewer, purpose)
    if place:
        matches = matches.filter(Q(group__place_path__startswith=place) | Q(group__place__parent=None))
    if kind:
        matches = matches.filter(kind=kind)
    if words.strip():
        matches = matches.filter(build_column_search_filter(words, ["group__name_key", "purpose"]))
    return matches.order_by("group__place_path", "kind", "pk")


def get_filing_requirements(
    step: str, day: date, rules: Iterable[FilingRule] | None = None
) -> associations.FilingRequirements:
    """Return the requirements for filing or registration on a day; pass all `rules` to avoid repeated queries."""
    if rules is None:
        rules = FilingRule.objects.all()
    started_rules = [rule for rule in rules if rule.starts_on <= day and rule.step == step]
    latest_rule = max(started_rules, key=lambda rule: (rule.starts_on, rule.pk), default=None)
    return latest_rule.terms if latest_rule else associations.DEFAULT_REQUIREMENTS[step]


def list_current_memberships(association: Association) -> QuerySet[Membership]:
    """Return an association's current members who still live here; the caller decides who sees the names."""
    return Membership.objects.filter(build_taking_part_filter(column="person"), group=association.group, ends_on=None)


def list_next_occasions(association: Association, now: datetime) -> QuerySet[Occasion]:
    """Return the next few dates of an association's activities."""
    occasions = Occasion.objects.filter(activity__group=association.group, ends_at__gt=now, cancelled=False)
    return occasions.select_related("activity__thread", "room").order_by("starts_at")[:UPCOMING_SHOWN]


def list_recent_admissions(association: Association, now: datetime) -> QuerySet[Membership]:
    """Return the memberships that were entered lately enough to be taken back, except those of officers."""
    officers = association.group.offices.exclude(person=None).values("person")
    memberships = list_current_memberships(association).filter(added_at__gte=now - UNDO_PERIOD)
    return memberships.exclude(person__in=officers).order_by("-added_at", "-pk")


def list_recent_leavings(association: Association, now: datetime) -> QuerySet[Membership]:
    """Return the memberships whose end was entered lately enough to be taken back, and not by a death or a move."""
    memberships = Membership.objects.filter(
        build_taking_part_filter(column="person"), group=association.group, end_recorded_at__gte=now - UNDO_PERIOD
    )
    current_members = list_current_memberships(association).values("person")
    return memberships.exclude(person__in=current_members).order_by("-end_recorded_at", "-pk")


def build_annual_account_due_filter(year: int) -> Q:
    """Build the filter for associations that must post a year's account: active, and entered before that July."""
    earlier_entries = Entry.objects.filter(thread=OuterRef("thread"), at__lt=start_of_day(date(year, 7, 1)))
    return Q(Exists(earlier_entries), state__in=associations.ACTIVE)


def filter_owing_account(rows: QuerySet[Association], year: int) -> QuerySet[Association]:
    """Narrow associations to those that must post a year's account, and have not since that year ended."""
    posted_accounts = YearAccount.objects.filter(association=OuterRef("pk"), year=year, whole=True)
    return rows.filter(build_annual_account_due_filter(year), ~Exists(posted_accounts))


def get_account_due_day(year: int) -> date:
    """Return the last day for posting a year's account: the end of the next March, by local custom."""
    return date(year + 1, 3, 31)


def owes_annual_account(association: Association, year: int) -> bool:
    """Return whether an association must post an account for the year."""
    return Association.objects.filter(build_annual_account_due_filter(year), pk=association.pk).exists()


@dataclass(frozen=True)
class AnnualFigures:
    """An association's figures for one year; only occasions with recorded attendance count as held."""

    members: int
    held: int  # occasions
    minutes: int
    came: int  # attendances
    people: int  # distinct attendees
    helped_minutes: int
    fen_before: int
    fen_in: int
    fen_out: int

    @property
    def lines(self) -> list[tuple[str, str]]:
        """Return the figures as label and text pairs for the page and the poster."""
        balance = self.fen_before + self.fen_in - self.fen_out
        return [
            (_("成员人数"), str(self.members)),
            (_("活动次数"), str(self.held)),
            (_("活动时长（小时）"), _format_hours(self.minutes)),
            (_("到场人次"), str(self.came)),
            (_("参加居民人数"), str(self.people)),
            (_("志愿服务（小时）"), _format_hours(self.helped_minutes)),
            (_("上年结余"), _format_signed_yuan(self.fen_before)),
            (_("收入"), _format_signed_yuan(self.fen_in)),
            (_("支出"), _format_signed_yuan(self.fen_out)),
            (_("结余"), _format_signed_yuan(balance)),
        ]


def _format_hours(minutes: int) -> str:
    tenths_of_hour = (minutes * 10 + 30) // 60  # rounded to the nearest
    return amounts.format_hundredths(tenths_of_hour * 10)


def _format_signed_yuan(fen: int) -> str:
    return f"−{amounts.format_amount(-fen)}" if fen < 0 else amounts.format_amount(fen)


def parse_posted_figures(account: YearAccount) -> AnnualFigures:
    """Return the figures stored in a posted annual account."""
    return AnnualFigures(**json.loads(account.figures))


def list_association_money(association: Association) -> QuerySet[Money]:
    """Return the actual, not planned, lines of money of an association and its activities."""
    activity_threads = Activity.objects.filter(group=association.group).values("thread")
    return Money.objects.filter(Q(thread=association.thread) | Q(thread__in=activity_threads), planned=False)


def compute_annual_figures(association: Association, year: int, today: date) -> AnnualFigures:
    """Compute an association's figures for a year from the records, in four queries.

    Members are counted on the year's last day, or today if the year is not over.
    """
    group = association.group
    first_day = date(year, 1, 1)
    next_year_start = date(year + 1, 1, 1)
    last_day = min(date(year, 12, 31), today)

    held_occasions = Occasion.objects.filter(
        activity__group=group,
        starts_at__gte=start_of_day(first_day),
        starts_at__lt=start_of_day(next_year_start),
        cancelled=False,
    ).exclude(rolled_at=None)
    occasions = list(held_occasions.annotate(helped=Count("presences", filter=Q(presences__helped=True))))

    memberships = Membership.objects.filter(group=group, starts_on__lte=last_day)
    # A dissolved association is counted with the members it had on its last day.
    if group.ended_on and group.ended_on <= last_day:
        memberships = memberships.filter(ends_on=group.ended_on)
    else:
        memberships = memberships.exclude(ends_on__lte=last_day).filter(build_taking_part_filter(last_day, "person"))

    sums = (
        list_association_money(association)
        .filter(day__lt=next_year_start)
        .aggregate(
            came=Sum("fen", filter=Q(incoming=True, day__gte=first_day), default=0),
            went=Sum("fen", filter=Q(incoming=False, day__gte=first_day), default=0),
            came_before=Sum("fen", filter=Q(incoming=True, day__lt=first_day), default=0),
            went_before=Sum("fen", filter=Q(incoming=False, day__lt=first_day), default=0),
        )
    )
    return AnnualFigures(
        members=memberships.aggregate(n=Count("person", distinct=True))["n"],
        held=len(occasions),
        minutes=sum(occasion.minutes for occasion in occasions),
        came=sum(occasion.came for occasion in occasions),
        people=Presence.objects.filter(occasion__in=held_occasions).aggregate(n=Count("person", distinct=True))["n"],
        helped_minutes=sum(occasion.minutes * occasion.helped for occasion in occasions),
        fen_before=sums["came_before"] - sums["went_before"],
        fen_in=sums["came"],
        fen_out=sums["went"],
    )
