"""Queries of an activity's sign-up list: parties, lottery tickets, the draw and free places.

A `SignUp` with `occasion=None` is for a seat at the activity. One with an occasion is a helper's shift on that date.
A party is the people who signed up together and share one `code`.

`Activity.places` is the number of seats, and `Activity.kept` is how many of them are reserved. `SignUp.kept` is a
flag that says the person has one of the reserved seats.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable
from datetime import date, datetime
from typing import Any, NamedTuple

from django.db.models import Count, Exists, Max, OuterRef, Q, QuerySet, Subquery

from mulin.apps.culture.models import Activity, Occasion, Presence, SignUp
from mulin.apps.culture.queries.activities import ACTIVE
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.records.models import Day
from mulin.engines import sample

State = SignUp.State


def group_sign_ups_into_parties(sign_ups: Iterable[SignUp]) -> list[list[SignUp]]:
    """Group sign-ups by activity and code, keeping their order."""
    parties: dict[tuple[int, str], list[SignUp]] = {}
    for sign_up in sign_ups:
        parties.setdefault((sign_up.activity_id, sign_up.code), []).append(sign_up)
    return list(parties.values())


def _find_last_no_show_days(people: QuerySet[Any, Any]) -> dict[int, date]:
    """Return, for each of these people who won a seat and never came, the day on which the last such activity ended.

    A no-show was never excused and came to none of the dates, although attendance was recorded for all of them.
    """
    occasions = Occasion.objects.filter(activity=OuterRef("activity"), cancelled=False)
    presences = Presence.objects.filter(person=OuterRef("person"), occasion__activity=OuterRef("activity"))
    never_came = ~Exists(presences)
    all_dates_recorded = ~Exists(occasions.filter(rolled_at=None))
    somebody_came = Exists(occasions.filter(came__gt=0))

    unexcused_seats = SignUp.objects.filter(person__in=people, occasion=None, state=State.IN, excused="")
    no_shows = unexcused_seats.filter(never_came, all_dates_recorded, somebody_came)
    activity_end = Subquery(occasions.order_by("-ends_at").values("ends_at")[:1])
    last_ends = no_shows.values_list("person").annotate(at=Max(activity_end))
    return {person_id: to_local_date(at) for person_id, at in last_ends}


def count_lost_seat_lotteries(people: Iterable[int] | QuerySet[Any, Any]) -> dict[int, int]:
    """Return the number of lost seat lotteries that count for each person; each gives an extra chance in a draw.

    A person who wins a seat and then never comes, without being excused, forfeits the losses up to that time.
    A person who has forfeited all of them is listed with 0.
    """
    lost_sign_ups = SignUp.objects.filter(person__in=people, lost=True)
    last_no_show_on = _find_last_no_show_days(lost_sign_ups.values("person"))

    # The losses are grouped by the day on which sign-up closed, so that each can be compared with the no-show's day.
    losses_by_day = lost_sign_ups.values_list("person", "activity__closed_on").annotate(
        n=Count("activity", distinct=True)
    )
    loss_counts = Counter[int]()
    for person_id, closed_on, loss_count in losses_by_day:
        still_counts = person_id not in last_no_show_on or closed_on > last_no_show_on[person_id]
        loss_counts[person_id] += loss_count if still_counts else 0

    return loss_counts


def list_lottery_tickets(activity: Activity) -> list[sample.Ticket]:
    """Return the lottery tickets of the closed list, including people who have left or been erased since.

    Each party has one ticket, and `slips` is its number of chances in the draw. Everybody on the list is given at
    least one slip when it closes, so a sign-up with `slips=0` is not in the draw.
    """
    rows = activity.sign_ups.filter(slips__gt=0).values_list("code", "slips").annotate(people=Count("pk"))
    return sorted(sample.Ticket(code, people, slips) for code, slips, people in rows)


def find_sealed_sign_up_closing_day(activity: Activity) -> Day | None:
    """Return the register's record of the day an activity's sign-up closed, or None until that day is sealed."""
    return Day.objects.filter(date=activity.closed_on).first() if activity.closed_on else None


def compute_lottery_result(activity: Activity, tickets: Iterable[sample.Ticket]) -> list[sample.Lot]:
    """Compute an activity's seat lottery from its published tickets, seed phrase and the register's day code.

    `drawn_for` is the number of seats in the draw: those that were not reserved when the list closed.
    """
    return sample.draw_lots(tickets, activity.drawn_for, f"{activity.words}\n{activity.day_code}")


def count_free_seats(activity: Activity) -> int:
    """Count an activity's unreserved seats that are neither taken nor on offer."""
    taken_count = activity.sign_ups.filter(occasion=None, kept=False, state__in=(State.IN, State.OFFERED)).count()
    return (activity.places or 0) - activity.kept - taken_count


class SignUpTotals(NamedTuple):
    """The numbers of people on a sign-up list: in all, with a seat, waiting, and on reserved seats."""

    all: int
    placed: int
    waiting: int
    reserved: int


def compute_sign_up_totals(activity: Activity) -> SignUpTotals:
    """Count the people on an activity's list by state, without reading any name."""
    counts = activity.sign_ups.filter(occasion=None, state__in=ACTIVE).aggregate(
        listed=Count("pk"),
        placed=Count("pk", filter=Q(state__in=(State.IN, State.OFFERED))),
        waiting=Count("pk", filter=Q(state=State.WAITING)),
        reserved=Count("pk", filter=Q(kept=True)),
    )
    return SignUpTotals(counts["listed"], counts["placed"], counts["waiting"], counts["reserved"])


class SignUpParty(NamedTuple):
    """The sign-ups that share one code, and those of them whose names the viewer may read."""

    rows: list[SignUp]
    visible_sign_ups: list[SignUp]

    @property
    def active(self) -> list[SignUp]:
        """Return the still active sign-ups of these people who signed up together."""
        return [sign_up for sign_up in self.rows if sign_up.state in ACTIVE]

    @property
    def shown_names(self) -> dict[SignUp, str]:
        """Return the name to show for each visible sign-up.

        A viewer who may not read the sign-up itself gets the name as it was typed, because the record's spelling
        would reveal that the person is a resident.
        """
        return {
            sign_up: sign_up.name if sign_up.name and not _is_readable(sign_up) else sign_up.who
            for sign_up in self.visible_sign_ups
        }

    @property
    def head(self) -> SignUp:
        """Return the sign-up whose state stands for all the people who signed up together."""
        offered = [sign_up for sign_up in self.rows if sign_up.state == State.OFFERED]
        best_candidates = offered or self.active or self.rows
        return best_candidates[0]


def _is_readable(sign_up: SignUp) -> bool:
    return bool(vars(sign_up)["seen"])  # an annotation, which the model does not declare


def _has_typed_name(sign_up: SignUp) -> bool:
    return bool(sign_up.name or not sign_up.person)


def _group_sign_ups_for_viewer(sign_ups: QuerySet[SignUp], viewer: Viewer) -> list[SignUpParty]:
    """Group sign-ups into parties and mark the names that the viewer may read.

    Whoever may read a party's first person may also read its typed names, having written or been told them.
    """
    readable = gate.filter_visible(SignUp.objects.filter(pk=OuterRef("pk")), viewer, "read")
    annotated_sign_ups = (
        sign_ups.select_related("person", "occasion", "activity__thread").annotate(seen=Exists(readable)).order_by("pk")
    )

    parties = []
    for members in group_sign_ups_into_parties(annotated_sign_ups):
        may_read_first = _is_readable(members[0])
        shown = [member for member in members if _is_readable(member) or (may_read_first and _has_typed_name(member))]
        parties.append(SignUpParty(members, shown))
    return parties


def find_sign_up_parties_for_viewer(activity: Activity, viewer: Viewer, code: str) -> list[SignUpParty]:
    """Return the sign-up group with this public code, and the viewer's own in the activity and sub-activities."""
    condition = Q(activity=activity, code=code) if code else Q()
    if viewer.person:
        own_sign_ups = SignUp.objects.filter(person__uuid=viewer.person, state__in=ACTIVE)
        for activity_id, parent_id, own_code in own_sign_ups.values_list("activity", "activity__parent", "code"):
            if activity.pk in (activity_id, parent_id):
                condition |= Q(activity=activity_id, code=own_code)
    if not condition:
        return []
    return _group_sign_ups_for_viewer(SignUp.objects.filter(condition), viewer)


def list_own_upcoming_sign_ups(viewer: Viewer, now: datetime) -> QuerySet[SignUp]:
    """Return the viewer's own sign-ups for activities and shifts that are still to come."""
    upcoming_occasions = Occasion.objects.filter(activity=OuterRef("activity"), cancelled=False, ends_at__gt=now)
    is_upcoming = Q(occasion__ends_at__gt=now) | Q(Exists(upcoming_occasions), occasion=None)
    sign_ups = SignUp.objects.filter(is_upcoming, person__uuid=viewer.person, state__in=ACTIVE)
    return sign_ups.select_related("activity__thread", "occasion").order_by("pk")
