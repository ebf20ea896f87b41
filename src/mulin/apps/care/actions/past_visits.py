"""Entering home visits afterwards, booked or not. A helper's visit still waits for somebody else to confirm it.

A stored `Visit` has two periods: `starts_at` to `ends_at` is what was booked, and `began_at` to `ended_at` is what
happened. A visit whose length is unknown has `minutes=0` and is stored with `began_at == ended_at`.
"""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime, timedelta

from django.db import transaction
from django.db.models import F, Q, QuerySet
from django.utils import translation
from django.utils.translation import gettext as _

from mulin.apps.care.actions import follow_ups, notices
from mulin.apps.care.actions.assessments import CARE_PERMISSION
from mulin.apps.care.actions.single_visits import create_single_visit_pair
from mulin.apps.care.actions.visit_contacts import update_visit_contacts
from mulin.apps.care.actions.visits import MAX_VISIT_LENGTH, require_no_overlapping_visit, update_next_visit_due
from mulin.apps.care.models import Helper, Pair, Visit
from mulin.apps.care.rules.codes import DANGER, NOT_MET, OUTCOMES
from mulin.apps.care.rules.participants import get_actor_uuid, is_actor_among_people
from mulin.core import events
from mulin.core.dates import end_of_day, start_of_day, to_local_date
from mulin.core.events import publish_event
from mulin.core.gate import Viewer
from mulin.core.people.models import Person
from mulin.core.people.queries.act_places import locate_permitted_act
from mulin.core.people.rules.presence import require_not_departed
from mulin.core.places.models import Place
from mulin.core.refusals import require

MAX_AGE = timedelta(days=366)
State = Visit.State


@dataclass(frozen=True, kw_only=True)
class PastVisit:
    """One visit from paper. Without a `helper` the visitor was the worker; midnight means that the time is unknown."""

    person: Person
    began_at: datetime
    helper: Person | None = None
    minutes: int = 0
    outcome: str = "well"


def _validate_past_visit(visit: PastVisit, by: Viewer, now: datetime) -> None:
    require(visit.outcome in {"", *OUTCOMES}, _("请选择走访结果。"))
    require(visit.helper != visit.person, _("帮扶人和帮扶对象不能是同一个人。"))
    require(not (visit.helper and is_actor_among_people(by, visit.helper)), _("您本人的走访须由他人登记。"))

    length = timedelta(minutes=visit.minutes)
    require(length <= MAX_VISIT_LENGTH, _("走访时长须在十分钟至八小时之间。"))
    require(visit.began_at + length <= now, _("补记的时间不能晚于当前时间，请核对日期和时间。"))
    require(visit.began_at >= now - MAX_AGE, _("该日期已超过一年，请核对年份。"))

    require_not_departed(visit.person, helper=visit.helper, before=to_local_date(visit.began_at))


def _get_or_create_pair(visit: PastVisit, visitor: Person, by: Viewer, now: datetime) -> Pair:
    """Return the pair to which the visit will belong, since every stored `Visit` needs one.

    That is the two people's active pair, or else the latest of their pairs that ever began. If there is none, a pair
    is created for this visit alone. It is created as ended, so that it gives the visitor no access.
    """
    pairs = Pair.objects.select_related("person", "helper__person").filter(helper__person=visitor, person=visit.person)
    pair = pairs.filter(state=Pair.State.ACTIVE).first()
    if pair is None:
        pair = pairs.exclude(began_at=None).order_by("pk").last()
    if pair:
        return pair

    # A visitor who is no registered helper gets a record that has ended, so that no plan uses it.
    inactive_fields = {"added_at": now, "added_by": by.ref, "left_at": now}
    helper, _is_new = Helper.objects.get_or_create(
        person=visitor, defaults={"kind": Helper.Kind.NEIGHBOUR, **inactive_fields}
    )
    return create_single_visit_pair(helper, visit.person, visit.began_at, visit.began_at, now)


def _refuse_possible_duplicate(visit: PastVisit, visits_that_day: QuerySet[Visit]) -> None:
    """Refuse a pair's second visit on one day if it might be the first one entered again.

    If all the visits have a length, a repeated entry shows as an overlap, which `require_no_overlapping_visit`
    refuses later. That check cannot be relied on when a time is unknown, so the second visit is refused here.
    """
    finished_visits = visits_that_day.exclude(ended_at=None)
    # DENIED means that the helper did not come, and NOT_MET that the helper found nobody at home.
    visits_that_took_place = finished_visits.exclude(state=State.DENIED).exclude(outcome=NOT_MET)

    lacks_times = Q(began_at=F("ended_at")) | Q(how=Visit.How.OWN)  # a helper's own report names no hour
    is_any_time_unknown = not visit.minutes or visits_that_took_place.filter(lacks_times).exists()
    if is_any_time_unknown:
        require(not visits_that_took_place.exists(), _("当天已登记过这次走访。"))


def _get_booked_or_new_visit(visit: PastVisit, pair: Pair, by: Viewer, now: datetime) -> Visit:
    """Return the row in which to record a past visit: that day's unused booking, or a new one. The caller saves it."""
    day = to_local_date(visit.began_at)
    visits_that_day = pair.visits.select_for_update().filter(
        starts_at__gte=start_of_day(day), starts_at__lt=end_of_day(day)
    )
    _refuse_possible_duplicate(visit, visits_that_day)

    # A database constraint requires `ends_at` to be after `starts_at`, so an unknown length counts as one minute.
    actual_start = visit.began_at
    actual_end = actual_start + timedelta(minutes=visit.minutes or 1)

    # A `lapsed` booking was cancelled only because no report of the visit had come in.
    booking = visits_that_day.filter(Q(state=State.PLANNED) | Q(lapsed=True)).first()
    if booking and booking.starts_at < actual_end and actual_start < booking.ends_at:
        return booking

    # The time bank credits a helper only for time in or close to the booked period. For example, a visit booked for
    # 9:00-10:00 but made at 15:00-16:00 would earn nothing. A booking that the visit does not overlap is therefore
    # given the actual times and marked `unbooked`, just like a new row.
    stored_visit = booking or Visit(pair=pair, service="company", planned_at=now, planned_by=by.ref)
    stored_visit.unbooked = True
    stored_visit.starts_at = actual_start
    stored_visit.ends_at = actual_end
    return stored_visit


def _record_helper_visit(visit: PastVisit, visitor: Person, place: Place, by: Viewer, now: datetime) -> None:
    pair = _get_or_create_pair(visit, visitor, by, now)
    stored_visit = _get_booked_or_new_visit(visit, pair, by, now)

    stored_visit.state = State.CANCELLED if visit.outcome == NOT_MET else State.ENDED
    stored_visit.how = Visit.How.SLIP
    stored_visit.began_at = visit.began_at
    stored_visit.ended_at = visit.began_at + timedelta(minutes=visit.minutes)
    stored_visit.outcome = visit.outcome
    stored_visit.began_by = stored_visit.recorder = get_actor_uuid(by)
    stored_visit.lapsed = False
    require_no_overlapping_visit(stored_visit, pair.helper_id, stored_visit.began_at, stored_visit.ended_at)
    stored_visit.save()

    notices.withdraw_pending_notices([stored_visit], now)
    update_next_visit_due(pair, now)
    follow_ups.create_follow_up_for_outcome(stored_visit, now)
    update_visit_contacts([stored_visit], now, area=place)


def record_past_visit(*, visit: PastVisit, by: Viewer, now: datetime) -> None:
    """Record one visit that has taken place; a worker's own visit goes into the worker's diary."""
    place = locate_permitted_act(visit.person, to_local_date(visit.began_at), CARE_PERMISSION, by)
    _validate_past_visit(visit, by, now)

    with transaction.atomic():
        if visit.helper:
            _record_helper_visit(visit, visit.helper, place, by, now)
            return

        with translation.override("zh-hans"):
            text = f"走访{visit.person.name}：{OUTCOMES[visit.outcome]}。" if visit.outcome else ""
        publish_event(
            events.HomeVisitNoted(
                person=str(visit.person.uuid),
                text=text,
                needs_follow_up=visit.outcome not in {"", "well"},
                visited_at=visit.began_at,
                by=by.ref,
                at=now,
                met=visit.outcome != NOT_MET,
                in_danger=visit.outcome == DANGER,
                place_path=place.path,
            )
        )
