"""Correcting the typed days of care: a visit's times, an assessment, a pair's end, a follow-up, a call back."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import date, datetime, timedelta
from functools import partial
from operator import attrgetter
from typing import Any

from django.utils.translation import gettext_lazy as _

from mulin.apps.care.actions.assessments import CARE_PERMISSION
from mulin.apps.care.actions.contacts import require_answer_time
from mulin.apps.care.actions.existing_pairs import require_possible_start
from mulin.apps.care.actions.follow_ups import is_involved_in_follow_up
from mulin.apps.care.actions.visit_contacts import update_visit_contacts
from mulin.apps.care.actions.visits import CHECK_OUT_LIMIT, require_no_overlapping_visit, update_next_visit_due
from mulin.apps.care.models import Ask, Assessment, FollowUp, Pair, Visit
from mulin.apps.care.rules.participants import get_actor_uuid, is_actor_among_people
from mulin.core import gate
from mulin.core.dates import UNKNOWN_DAY, get_precision, start_of_day, to_local_date
from mulin.core.events import VisitMoved, publish_event
from mulin.core.people.rules.presence import require_not_departed
from mulin.core.records.act_days import compute_act_moment, require_day_since
from mulin.core.records.day_corrections import (
    CorrectableDate,
    CorrectableDateSource,
    list_column_dates,
    record_date_correction,
    register,
)
from mulin.core.records.writing import RegisterWriter
from mulin.core.refusals import require

LABELS = {"began_at": _("到达时间"), "ended_at": _("离开时间")}


def _validate_and_save_times(visit: Visit, now: datetime) -> None:
    began = visit.began_at or now
    ended = visit.ended_at or now
    pair = visit.pair
    require(began <= ended, _("离开时间不能早于到达时间。"))
    require(ended - began <= CHECK_OUT_LIMIT, _("%(name)s：走访时间过长，请核对回条。") % {"name": pair.person.name})
    require_not_departed(pair.person, helper=pair.helper.person, before=to_local_date(began))

    require_no_overlapping_visit(visit, pair.helper_id, began, ended)
    visit.save()
    update_visit_contacts([visit], now)
    update_next_visit_due(pair, now)


def _apply_visit_time_correction(visit: Visit, _was: Mapping[str, Any], writer: RegisterWriter) -> None:
    """Check and save a visit whose times were corrected, and have it confirmed again.

    The date correction form calls this with the new times already set on `visit`, but not saved. An earlier
    confirmation was of the old times, so it is cleared.
    """
    by = writer.by
    now = writer.now
    _require_uninvolved(is_involved=is_actor_among_people(by, visit.pair.person, visit.pair.helper.person))
    if visit.state in {Visit.State.ENDED, Visit.State.CONFIRMED}:
        # The time bank handles this event by reversing the hours that it credited for the visit.
        publish_event(VisitMoved(help=str(visit.uuid), by=by.ref, person=get_actor_uuid(by), at=now))
        visit.state = Visit.State.ENDED
        visit.recorder = get_actor_uuid(by)
        visit.confirmer = ""
        visit.confirmed_at = None

    _validate_and_save_times(visit, now)


def update_visit_times(visit: Visit, times: tuple[datetime, datetime], ref: str, now: datetime) -> None:
    """Set a visit's times to those that its time-bank hours were corrected to."""
    for (name, label), value in zip(LABELS.items(), times, strict=True):
        record_date_correction(visit, label, getattr(visit, name), value, ref=ref, now=now)
        setattr(visit, name, value)
    _validate_and_save_times(visit, now)


def _require_uninvolved(*, is_involved: bool) -> None:
    require(not is_involved, _("此事与您本人有关，请交由同事办理。"))


def _list_assessment_days(assessment: Assessment) -> list[CorrectableDate]:
    day = CorrectableDate("assessed_on", _("评估日期"), assessment.assessed_on, typed_at=assessment.recorded_at)
    end = list_column_dates(assessment, ended_at=_("结束时间"))
    return [day, *end] if assessment.expires_on else end


def _save_assessment_days(assessment: Assessment, was: Mapping[str, Any], writer: RegisterWriter) -> None:
    """Check and save an assessment's days, and move the ends of the assessment and the pairs that depend on them."""
    _require_uninvolved(is_involved=is_actor_among_people(writer.by, assessment.person))
    day = assessment.known_assessed_on or UNKNOWN_DAY
    require(day < (assessment.expires_on or date.max), _("评估有效期最长一年，到期须重新评估。"))
    if assessment.ended_at:
        require_day_since(to_local_date(assessment.ended_at), start_of_day(day), writer.now)
    assessment.save(update_fields=["assessed_on", "ended_at"])

    pairs = Pair.objects.filter(person=assessment.person)
    if "assessed_on" in was:
        _move_end_of_previous_assessment(assessment, was["assessed_on"], writer.now)
        latest_due = day + timedelta(days=assessment.every)
        # Only a due day that the old day of the assessment had set follows it.
        old_due = was["assessed_on"] + timedelta(days=assessment.every)
        pairs.filter(state=Pair.State.ACTIVE, next_due=old_due, next_due__gt=latest_due).update(next_due=latest_due)

    if "ended_at" in was and assessment.ended_at:
        for pair in pairs.filter(ended_at=was["ended_at"]):
            pair.ended_at = max(assessment.ended_at, pair.earliest_end)
            record_date_correction(
                pair, _("结束时间"), was["ended_at"], pair.ended_at, ref=writer.by.ref, now=writer.now
            )
            _save_pair_end(pair, was, writer)


def _move_end_of_previous_assessment(assessment: Assessment, old_day: date, now: datetime) -> None:
    previous = Assessment.objects.filter(person=assessment.person, pk__lt=assessment.pk).order_by("pk").last()
    if previous is None or previous.ended_at is None:
        return

    was_replaced = to_local_date(previous.ended_at) == old_day
    if was_replaced:
        previous.ended_at = compute_act_moment(
            assessment.assessed_on, since=start_of_day(previous.known_assessed_on or UNKNOWN_DAY), now=now
        )
        previous.save(update_fields=["ended_at"])
    else:
        require_day_since(assessment.assessed_on, previous.ended_at, now)


def _list_pair_end(pair: Pair) -> list[CorrectableDate]:
    if pair.began_at is None or pair.ended_at is None:
        return []
    return [CorrectableDate("ended_at", _("结束时间"), pair.ended_at, typed_at=pair.end_recorded_at or pair.ended_at)]


def _save_pair_end(pair: Pair, was: Mapping[str, Any], writer: RegisterWriter) -> None:
    """Check and save a pair's end. The time of typing stays, because an undo finds the end's effects by it."""
    _require_uninvolved(is_involved=is_actor_among_people(writer.by, pair.person, pair.helper.person))
    began_at = pair.earliest_end
    ended_at = pair.ended_at or writer.now
    require_day_since(to_local_date(ended_at), began_at, writer.now)

    pair.ended_at = max(ended_at, began_at)
    pair.end_recorded_at = pair.end_recorded_at or was["ended_at"]
    pair.began_at = pair.began_at and min(pair.began_at, pair.ended_at)
    pair.save(update_fields=["began_at", "ended_at", "end_recorded_at"])


def _list_pair_days(pair: Pair) -> list[CorrectableDate]:
    start = CorrectableDate("began_at", _("结对日期"), pair.start, typed_at=pair.made_at, may_be_rough=True)
    return [start, *_list_pair_end(pair)] if pair.is_entered else _list_pair_end(pair)


def _save_pair_days(pair: Pair, was: Mapping[str, Any], writer: RegisterWriter) -> None:
    if "began_at" in was:
        start: date = pair.began_at or UNKNOWN_DAY  # the form has put a day there
        latest_start = min(pair.made_at, pair.ended_at or pair.made_at)
        require_possible_start(start, to_local_date(latest_start))
        pair.began_at = latest_start if start == UNKNOWN_DAY else start_of_day(start)
        pair.start_precision = get_precision(start)
        pair.save(update_fields=["began_at", "start_precision"])

    if "ended_at" in was:
        _save_pair_end(pair, was, writer)


def _list_follow_up_day(follow_up: FollowUp) -> list[CorrectableDate]:
    if follow_up.done_at is None:
        return []
    day = follow_up.done_on or to_local_date(follow_up.done_at)
    return [CorrectableDate("done_on", _("处理日期"), day, typed_at=follow_up.done_at)]


def _save_follow_up_day(follow_up: FollowUp, _was: Mapping[str, Any], writer: RegisterWriter) -> None:
    _require_uninvolved(is_involved=is_involved_in_follow_up(follow_up, writer.by))
    require_day_since(follow_up.done_on, follow_up.caused_at, writer.now)
    follow_up.save(update_fields=["done_on"])


def _list_call_back_time(ask: Ask) -> list[CorrectableDate]:
    if ask.answered_at is None:
        return []
    return [
        CorrectableDate(
            "answered_at", _("回电时间"), ask.answered_at, typed_at=ask.answer_recorded_at or ask.answered_at
        )
    ]


def _save_call_back_time(ask: Ask, was: Mapping[str, Any], writer: RegisterWriter) -> None:
    require_answer_time(ask, ask.answered_at or writer.now, writer.now)
    ask.answer_recorded_at = ask.answer_recorded_at or was["answered_at"]
    ask.save(update_fields=["answered_at", "answer_recorded_at"])


_source = partial(CorrectableDateSource, may_correct=lambda row, by: gate.has_permission(by, CARE_PERMISSION, row))
register(Assessment, _source(list_days=_list_assessment_days, follow=_save_assessment_days))
register(Ask, _source(list_days=_list_call_back_time, follow=_save_call_back_time, shown_on=attrgetter("person")))
register(Pair, _source(list_days=_list_pair_days, follow=_save_pair_days))
register(FollowUp, _source(list_days=_list_follow_up_day, follow=_save_follow_up_day))
register(
    Visit,
    _source(
        list_days=lambda visit: list_column_dates(visit, **LABELS) if visit.ended_at else [],
        follow=_apply_visit_time_correction,
        note=_("下次走访日期将重新计算。已计入的时长将全部冲销，更正后重新核实、审核。"),
        shown_on=attrgetter("pair"),
    ),
)
