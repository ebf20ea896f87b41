"""Totals of hours given, per person, community, team and year, computed from the ledger itself."""

from __future__ import annotations

import json
from collections import defaultdict
from collections.abc import Mapping
from dataclasses import dataclass, replace
from datetime import date
from functools import reduce
from operator import add
from typing import NamedTuple

from django.db.models import Case, Count, Exists, F, OuterRef, Q, QuerySet, Sum, TextField, When

from mulin.apps.timebank import ledger_store
from mulin.apps.timebank.models import Account, Help, Holder, Posting
from mulin.apps.timebank.queries.helps import parse_year
from mulin.core.dates import choose_default_year, end_of_day, start_of_day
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
    def publishable(self) -> HoursTotal | None:
        """Return this total, or None if so few people helped that one could be identified."""
        return self if self.helpers >= MIN_PUBLIC_HELPERS else None


def choose_year_of_totals(requested: str, today: date) -> int:
    """Return the year that a page of totals is asked for, or else its default."""
    if requested:
        return parse_year(requested, today)
    return choose_default_year(
        today, lambda year: select_credited_postings(date(year, 1, 1), date(year, 12, 31)).exists()
    )


def compute_totals_by_home(first: date, last: date) -> dict[tuple[int | None, str], HoursTotal]:
    """Return the help between two days by the helper's account and the community in which she lived at the time."""
    postings = select_credited_postings(first, last).order_by()
    communities = {
        account: get_community_path(path) for account, path in Holder.objects.values_list("account", "place_path")
    }

    # A card follows its holder. Only the few sessions of those who have moved, or were erased, are looked up singly.
    sessions = Help.objects.filter(began__gte=start_of_day(first), began__lt=end_of_day(last)).exclude(home_path="")
    of_former_homes = sessions.exclude(helper__place_path__startswith=F("home_path"))
    former_homes = {str(uuid): path for uuid, path in of_former_homes.values_list("uuid", "home_path")}
    former_session = Case(When(visit__in=former_homes, then="visit"), default=None, output_field=TextField())

    totals: dict[tuple[int | None, str], HoursTotal] = {}
    sums = postings.annotate(session=former_session).values_list("dst", "session")  # `dst` is the credited account
    for account, session, times, minutes in sums.annotate(times=Count("number"), all=Sum("minutes")):
        key = (account, former_homes.get(session) or communities.get(account, ""))
        totals[key] = totals.get(key, HoursTotal(helpers=1)) + HoursTotal(times, minutes)
    return totals


def add_up_totals(totals: Mapping[tuple[int | None, str], HoursTotal], path: str = "") -> HoursTotal:
    """Add up the totals of a place's helpers; one who has moved within it counts once."""
    local_totals = {key: total for key, total in totals.items() if key[1].startswith(path)}
    accounts = {account for account, _community in local_totals}
    return replace(reduce(add, local_totals.values(), HoursTotal()), helpers=len(accounts))


def compute_yearly_help_totals(year: int) -> tuple[HoursTotal | None, list[tuple[str, HoursTotal]]]:
    """Return a year's publishable totals of help: overall, and by the helper's community."""
    totals = compute_totals_by_home(date(year, 1, 1), date(year, 12, 31))
    totals_by_community: dict[str, HoursTotal] = defaultdict(HoursTotal)
    for (_account, community_path), total in totals.items():
        totals_by_community[community_path] += total

    publishable_totals = filter_publishable_totals(totals_by_community)
    overall_total = add_up_totals(totals)
    community_totals = [
        (place.title, publishable_totals[place.path])
        for place in list_communities(ended=True)
        if place.path in publishable_totals
    ]
    return overall_total.publishable, community_totals


def filter_publishable_totals(totals: dict[str, HoursTotal]) -> dict[str, HoursTotal]:
    """Return the totals that identify nobody: subtracted from the overall total they leave 0 or 10+ helpers.

    >>> totals = {"a": HoursTotal(9, 9, 12), "b": HoursTotal(9, 9, 30), "c": HoursTotal(1, 1, 3)}
    >>> sorted(filter_publishable_totals(totals))
    ['b']
    """
    publishable = {path: total for path, total in totals.items() if total.publishable}
    hidden_helpers = sum(total.helpers for path, total in totals.items() if path not in publishable)

    # A few hidden helpers could be worked out by subtraction, so hide the smallest totals too until they are enough.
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
    """The public pool's inflows and outflows in a year; `recipient_count` is None if too small to publish."""

    donated: int
    surplus: int
    granted: int
    recipient_count: int | None


def compute_public_pool_yearly_totals(year: int) -> PoolYear:
    """Return the public pool's donations, surpluses and grants in a year, without reversed postings."""
    is_reversed = Exists(Posting.objects.filter(reverses=OuterRef("number")))
    year_start = ledger_store.to_ledger_timestamp(start_of_day(date(year, 1, 1)))
    year_end = ledger_store.to_ledger_timestamp(end_of_day(date(year, 12, 31)))
    postings = Posting.objects.filter(
        kind__in=["donate", "surplus", "grant"], phase="posted", at__gte=year_start, at__lt=year_end
    )
    postings_by_kind = postings.exclude(is_reversed).order_by().values_list("kind")

    minutes_by_kind = defaultdict[str, int](int)
    recipients_by_kind = defaultdict[str, int](int)
    for kind, minutes, recipients in postings_by_kind.annotate(all=Sum("minutes"), people=Count("dst", distinct=True)):
        minutes_by_kind[kind] = minutes
        recipients_by_kind[kind] = recipients

    helped_count = recipients_by_kind["grant"]
    return PoolYear(
        donated=minutes_by_kind["donate"],
        surplus=minutes_by_kind["surplus"],
        granted=minutes_by_kind["grant"],
        recipient_count=helped_count if helped_count >= MIN_PUBLIC_HELPERS else None,
    )


class TeamTotal(NamedTuple):
    """A volunteer team with its number of members and their total of help."""

    team: Group
    member_count: int
    total: HoursTotal


def _compute_totals_by_helper(first_day: date, last_day: date) -> dict[str, HoursTotal]:
    """Return each helper's total by the person's uuid, with the help of merged records included."""
    postings = select_credited_postings(first_day, last_day).order_by().values_list("helper")
    # The ledger still holds the uuids of records that were merged into others.
    merges = Person.records.exclude(merged_into=None).values_list("uuid", "merged_into__uuid")
    kept_uuids = {str(merged_uuid): str(kept_uuid) for merged_uuid, kept_uuid in merges}

    totals_by_helper: dict[str, HoursTotal] = {}
    for helper, times, minutes in postings.annotate(times=Count("number"), all=Sum("minutes")):
        recorded_uuid = helper or ""
        helper_uuid = kept_uuids.get(recorded_uuid, recorded_uuid)
        # A person counts as one helper, however many records were merged.
        running_total = totals_by_helper.get(helper_uuid, HoursTotal(helpers=1))
        totals_by_helper[helper_uuid] = running_total + HoursTotal(times, minutes, helpers=0)
    return totals_by_helper


def compute_team_totals(year: int, groups: QuerySet[Group] | list[Group]) -> list[TeamTotal]:
    """Return each volunteer team with its member count and a year's total; never individual hours."""
    first_day = date(year, 1, 1)
    last_day = date(year, 12, 31)
    totals_by_helper = _compute_totals_by_helper(first_day, last_day)

    memberships = Membership.objects.filter(group__in=groups, starts_on__lte=last_day)
    memberships = memberships.filter(Q(ends_on=None) | Q(ends_on__gte=first_day))
    members_by_team: dict[int, set[str]] = defaultdict(set)
    for team_id, person_uuid in memberships.values_list("group", "person__uuid"):
        members_by_team[team_id].add(str(person_uuid))

    team_totals = []
    for team in groups:
        members = members_by_team[team.pk]
        member_totals = (totals_by_helper.get(member, HoursTotal()) for member in members)
        team_totals.append(TeamTotal(team, len(members), reduce(add, member_totals, HoursTotal())))
    return team_totals


def compute_totals_by_service(person: Person, year: int) -> dict[str, HoursTotal]:
    """Return a helper's credited help of a year by the code of its service, as her certificate counts it."""
    postings = select_credited_postings(date(year, 1, 1), date(year, 12, 31), str(person.uuid))
    totals: dict[str, HoursTotal] = defaultdict(HoursTotal)
    for basis, minutes in postings.order_by("number").values_list("basis", "minutes"):
        service = json.loads(basis)["visit"]["service"]
        totals[service] += HoursTotal(times=1, minutes=minutes)
    return dict(totals)
