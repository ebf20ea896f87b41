"""Correcting the recorded arrival and departure times of a past visit."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime
from operator import attrgetter
from typing import Any

from django.utils.translation import gettext_lazy as _

from mulin.apps.care.actions.assessments import CARE_PERMISSION
from mulin.apps.care.actions.visit_contacts import update_visit_contacts
from mulin.apps.care.actions.visits import CHECK_OUT_LIMIT, require_no_overlapping_visit, update_next_visit_due
from mulin.apps.care.models import Visit
from mulin.apps.care.rules.participants import get_actor_uuid, is_actor_among_people
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.events import VisitMoved, publish_event
from mulin.core.people.rules.presence import require_not_departed
from mulin.core.records.day_corrections import (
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
    require(
        not is_actor_among_people(by, visit.pair.person, visit.pair.helper.person),
        _("此事与您本人有关，请交由同事办理。"),
    )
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


register(
    Visit,
    CorrectableDateSource(
        may_correct=lambda visit, by: gate.has_permission(by, CARE_PERMISSION, visit),
        list_days=lambda visit: list_column_dates(visit, **LABELS) if visit.ended_at else [],
        follow=_apply_visit_time_correction,
        note=_("下次走访日期将重新计算。已计入的时长将全部冲销，更正后重新核实、审核。"),
        shown_on=attrgetter("pair"),
    ),
)
