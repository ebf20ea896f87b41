"""Queries of sign-ups made without a card: those awaiting a check, their limit, and matching residents."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from datetime import datetime
from typing import Any, NamedTuple

from django.db.models import Exists, Min, OuterRef, Q, QuerySet
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.culture.models import Activity, Occasion, Presence, SignUp
from mulin.apps.culture.queries.activities import ACTIVE
from mulin.apps.culture.rules import kinds
from mulin.apps.culture.rules.cardless_limits import compute_unverified_sign_up_limit
from mulin.core.gate import Viewer
from mulin.core.people.forms.disambiguation import MOST
from mulin.core.people.matching.mention import Mention
from mulin.core.people.matching.reader import read_lines
from mulin.core.people.matching.resolver import Resolution, Scope, resolve_mentions
from mulin.core.people.models import Person
from mulin.core.people.rules import phone

State = SignUp.State


def count_public_seats(activity: Activity, shift: Occasion | None, now: datetime) -> int | None:
    """Return how many unreserved seats an activity or shift has, or None if it is unlimited."""
    if shift:
        return shift.helpers_wanted
    if activity.places is not None:
        return activity.places - activity.kept
    upcoming_occasions = activity.occasions.filter(cancelled=False, ends_at__gt=now)
    return upcoming_occasions.aggregate(seats=Min("room__capacity"))["seats"] or None


def find_unverified_sign_up_limit(activity: Activity, shift: Occasion | None, now: datetime) -> int | None:
    """Return how many sign-ups of unverified identity may be active on a list, or None if there is no limit."""
    places = count_public_seats(activity, shift, now)
    return None if places is None else compute_unverified_sign_up_limit(places)


def _build_upcoming_dates_subquery(now: datetime) -> QuerySet[Occasion]:
    return Occasion.objects.filter(activity=OuterRef("activity"), cancelled=False, ends_at__gt=now)


def _build_upcoming_sign_ups_filter(now: datetime) -> Q:
    is_upcoming_shift = Q(occasion__cancelled=False, occasion__ends_at__gt=now)
    is_for_upcoming_activity = Q(Exists(_build_upcoming_dates_subquery(now)), occasion=None)
    return is_upcoming_shift | is_for_upcoming_activity


def list_unverified_sign_ups(now: datetime) -> QuerySet[SignUp]:
    """Return the sign-ups whose identity a worker can still verify, the earliest first."""
    sign_ups = SignUp.objects.filter(unchecked=True, person__isnull=False, person__left_on=None)
    is_still_pending = Q(_build_upcoming_sign_ups_filter(now), state=State.PENDING)
    return sign_ups.filter(Q(state__in=ACTIVE) | is_still_pending).order_by("pk")


def list_sign_ups_needing_verification(now: datetime) -> QuerySet[SignUp]:
    """Return the unverified sign-ups on which admission, a seat, a shift or time-bank hours depend."""
    is_scarce = Q(activity__places__isnull=False) | Q(occasion__isnull=False) | Q(state=State.PENDING)
    is_scarce |= Q(Exists(_build_upcoming_dates_subquery(now).filter(room__capacity__gt=0)))
    has_helped = Exists(Presence.objects.filter(sign_up=OuterRef("pk"), helped=True))
    return list_unverified_sign_ups(now).filter(
        (_build_upcoming_sign_ups_filter(now) & is_scarce)
        | Q(has_helped, activity__kind__in=kinds.list_kinds_with_trait("earns"))
    )


def list_unverified_guest_ids() -> QuerySet[Any, Any]:
    """Return the ids of the guests known only from a sign-up whose identity is not yet verified."""
    return SignUp.objects.filter(unchecked=True, person__isnull=False).values("person")


class ResidentMatch(NamedTuple):
    """The residents a sign-up may refer to; an exact match has the same name, address and telephone."""

    row: SignUp
    exact_match: Person | None
    candidates: tuple[Person, ...]
    remark: str


def _check_match_by_phone(match: Resolution, typed_phone: str) -> tuple[Person | None, str]:
    """Return the resident matched by name and address if the telephone matches too, and the remark for the worker."""
    resident = match.person
    if resident and not resident.phone:
        return None, _("姓名和门牌一致，档案中无电话。")
    if resident and phone.extract_phone_digits(resident.phone) != typed_phone:
        return None, _("电话与档案不一致。")
    if not match.candidates:
        return resident, match.question or _("未找到对应的居民档案。")
    return resident, match.question


def match_sign_ups_to_residents(sign_ups: Sequence[SignUp], within: str, viewer: Viewer) -> list[ResidentMatch]:
    """Propose matching residents for each sign-up whose identity is not yet verified.

    Name and address alone are not a clear match, because any neighbour knows both.
    """
    lines = read_lines([f"{sign_up.who} {sign_up.door}" for sign_up in sign_ups], within)
    mentions = []
    for sign_up, line in zip(sign_ups, lines, strict=True):
        mention = line.mentions[0] if len(line.names) == 1 else Mention(sign_up.who, sign_up.door)
        typed_phone = sign_up.person.phone if sign_up.person else ""
        mentions.append(replace(mention, phone=phone.extract_phone_digits(typed_phone)))
    matches = resolve_mentions(mentions, Scope(viewer, within), on=timezone.localdate())

    proposals = []
    seen_phones = set()
    for sign_up, match in zip(sign_ups, matches, strict=True):
        if sign_up.person and sign_up.is_resident:  # merged into a resident's record meanwhile
            proposals.append(
                ResidentMatch(sign_up, exact_match=sign_up.person, candidates=(sign_up.person,), remark="")
            )
            continue

        exact_match, remark = _check_match_by_phone(match, match.mention.phone)
        if not exact_match and (sign_up.occasion_id, match.mention.phone) in seen_phones:
            remark += _("电话与上方一条报名相同。")

        seen_phones.add((sign_up.occasion_id, match.mention.phone))
        proposals.append(ResidentMatch(sign_up, exact_match, match.candidates[:MOST], remark))

    return proposals
