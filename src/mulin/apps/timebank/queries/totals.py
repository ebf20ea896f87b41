"""Totals of hours given, per person, community, team and year, computed from the ledger itself."""

from __future__ import annotations

from collections import defaultdict
from dataclasses import dataclass
from datetime import date
from functools import reduce
from operator import add

from django.db.models import Count, Exists, OuterRef, Q, QuerySet, Sum

from mulin.apps.timebank import ledger_store
from mulin.apps.timebank.models import Account, Holder, Posting
from mulin.core.dates import end_of_day, start_of_day
from mulin.core.groups.models import Group, Membership
from mulin.core.people.models import Person
from mulin.core.places.queries import get_community_path, list_communities

MIN_PUBLIC_HELPERS = 10  # figures about fewer people are not shown to everybody


def select_credited_postings(first: date, last: date, person: str = "") -> QuerySet[Posting]:
    """Return the ledger postings of credited help that began between two days, for everybody or one person.

    Reversed postings do not count, and held ones count only once they were settled.
    """
    is_reversed = Exists(Posting.objects.filter(reverses=OuterRef("number")))
    settling_postings = Posting.objects.filter(settles=OuterRef("number"), phase="settled").exclude(is_reversed)
    postings = Posting.objects.filter(kind__in=["earn", "exchange"], visit__isnull=False).exclude(is_reversed)
    postings = postings.filter(Q(phase="posted") | Exists(settling_postings))
    postings = postings.filter(
        began__gte=ledger_store.to_ledger_timestamp(start_of_day(first)),
        began__lt=ledger_store.to_ledger_timestamp(end_of_day(last)),
    )
    if not person:
        return postings

    # The ledger still holds the uuids of records that were merged into this person.
    merged_uuids = Person.records.filter(merged_into__uuid=person).values_list("uuid", flat=True)
    return postings.filter(helper__in=[person, *map(str, merged_uuids)])


@dataclass(frozen=True)
class HoursTotal:
    """A total of help given: how many times, how many minutes, and by how many helpers."""

    times: int = 0
    minutes: int = 0
    helpers: int = 0

    def __add__(self, other: HoursTotal) -> HoursTotal:
        return HoursTotal(self.times + other.times, self.minutes + other.minutes, self.helpers + other.helpers)

    @property
    def hours(self) -> int:
        """Return the total in whole hours."""
        return self.minutes // 60

    @property
    def shown(self) -> HoursTotal | None:
        """Return this total, or None if so few people helped that one could be identified."""
        return self if self.helpers >= MIN_PUBLIC_HELPERS else None


def compute_yearly_help_totals(number: int) -> tuple[HoursTotal | None, list[tuple[str, HoursTotal]]]:
    """Return a year's publishable totals of help: overall, and by the helper's community."""
    postings = select_credited_postings(date(number, 1, 1), date(number, 12, 31)).order_by().values_list("dst")
    home_paths = dict(Holder.objects.values_list("account", "place_path"))
    totals_by_community: dict[str, HoursTotal] = defaultdict(HoursTotal)
    for account, times, minutes in postings.annotate(times=Count("number"), all=Sum("minutes")):
        totals_by_community[get_community_path(home_paths[account]) if account in home_paths else ""] += HoursTotal(
            times, minutes, 1
        )

    publishable_totals = filter_publishable_totals(totals_by_community)
    return reduce(add, totals_by_community.values(), HoursTotal()).shown, [
        (place.title, publishable_totals[place.path])
        for place in list_communities()
        if place.path in publishable_totals
    ]


def filter_publishable_totals(found: dict[str, HoursTotal]) -> dict[str, HoursTotal]:
    """Return the totals that identify nobody: subtracted from the overall total they leave 0 or 10+ helpers.

    >>> totals = {"a": HoursTotal(9, 9, 12), "b": HoursTotal(9, 9, 30), "c": HoursTotal(1, 1, 3)}
    >>> sorted(filter_publishable_totals(totals))
    ['b']
    """
    publishable = {path: total for path, total in found.items() if total.shown}
    hidden_helpers = sum(total.helpers for path, total in found.items() if path not in publishable)
    for path in sorted(publishable, key=lambda path: (publishable[path].helpers, path)):
        if hidden_helpers == 0 or hidden_helpers >= MIN_PUBLIC_HELPERS:
            break
        hidden_helpers += publishable.pop(path).helpers
    return publishable


def get_public_pool_balance() -> int:
    """Return the minutes now in the time bank's public pool of donated hours."""
    return Account.objects.filter(kind="pool").aggregate(all=Sum("posted"))["all"] or 0


@dataclass(frozen=True)
class PoolYear:
    """The public pool's inflows and outflows in a year; `helped` is None if the recipients are too few to publish."""

    donated: int
    surplus: int
    granted: int
    helped: int | None


def compute_public_pool_yearly_totals(number: int) -> PoolYear:
    """Return the public pool's donations, surpluses and grants in a year, without reversed postings."""
    is_reversed = Exists(Posting.objects.filter(reverses=OuterRef("number")))
    year_start = ledger_store.to_ledger_timestamp(start_of_day(date(number, 1, 1)))
    year_end = ledger_store.to_ledger_timestamp(end_of_day(date(number, 12, 31)))
    postings = Posting.objects.filter(
        kind__in=["donate", "surplus", "grant"], phase="posted", at__gte=year_start, at__lt=year_end
    )
    found = {
        kind: (minutes, people)
        for kind, minutes, people in postings.exclude(is_reversed)
        .order_by()
        .values_list("kind")
        .annotate(all=Sum("minutes"), people=Count("dst", distinct=True))
    }
    none = (0, 0)
    granted, helped = found.get("grant", none)
    return PoolYear(
        found.get("donate", none)[0],
        found.get("surplus", none)[0],
        granted,
        helped if helped >= MIN_PUBLIC_HELPERS else None,
    )


def compute_team_totals(number: int, groups: QuerySet[Group] | list[Group]) -> list[tuple[Group, int, HoursTotal]]:
    """Return each volunteer team with its member count and a year's total; never individual hours."""
    first = date(number, 1, 1)
    last = date(number, 12, 31)
    hers: dict[str, HoursTotal] = {}
    rows = select_credited_postings(first, last).order_by().values_list("helper")
    merged = Person.records.exclude(merged_into=None).values_list("uuid", "merged_into__uuid")
    kept = {str(other): str(one) for other, one in merged}  # the ledger keeps both
    for helper, times, minutes in rows.annotate(times=Count("number"), all=Sum("minutes")):
        whose = kept.get(helper or "", helper or "")
        so_far = hers.get(whose, HoursTotal(helpers=1))
        hers[whose] = so_far + HoursTotal(times, minutes)

    belong = Membership.objects.filter(group__in=groups, starts_on__lte=last)
    belong = belong.filter(Q(ends_on=None) | Q(ends_on__gte=first))
    members: dict[int, set[str]] = defaultdict(set)
    for group, person in belong.values_list("group", "person__uuid"):
        members[group].add(str(person))

    return [
        (
            group,
            len(members[group.pk]),
            reduce(add, (hers.get(one, HoursTotal()) for one in members[group.pk]), HoursTotal()),
        )
        for group in groups
    ]
