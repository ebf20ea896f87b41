"""The effect of departures and merges on the time bank; `actions/departures.py` cancels and restores help."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from django.db.models import Q, QuerySet
from django.utils.translation import gettext as _

from mulin.apps.timebank.actions import notices
from mulin.apps.timebank.actions.helping import UNMATCHED_STATES
from mulin.apps.timebank.models import Help
from mulin.core.people import availability
from mulin.core.people.life_events import DepartureContext, DepartureUndoContext
from mulin.core.people.models import Person
from mulin.core.refusals import Refusal

State = Help.State
TIMES = ("planned_at", "planned_from", "planned_until")


def select_upcoming_help(now: datetime) -> QuerySet[Help]:
    return Help.objects.filter(Q(state__in=UNMATCHED_STATES) | Q(state=State.PLANNED, planned_from__gt=now))


def save_appointments_for_undo(work: DepartureContext) -> None:
    """Save the appointments of a departing helper that will become open requests again.

    If the recipient (`served`) had asked for the help (`requested`), it goes back to waiting for another helper,
    which clears its helper, insurance and times. Other help is only marked as dropped and keeps them, so it can be
    restored without a note.
    """
    appointments = select_upcoming_help(work.now).filter(
        helper=work.person, state=State.PLANNED, requested=True, served__isnull=False
    )
    for help_session in appointments.order_by("pk"):
        times = [getattr(help_session, name).isoformat() for name in TIMES]
        work.add_undo_note([help_session.pk, work.person.pk, help_session.insurance, times])


def _try_restore_appointment(
    help_session: Help, helper_id: int, insurance: str, times: list[str], now: datetime
) -> bool:
    """Give a request back to its helper; return False if it is arranged otherwise, past, or the helper is busy."""
    planned_at, planned_from, planned_until = (datetime.fromisoformat(timestamp) for timestamp in times)
    if help_session.state != State.ASKED or planned_from <= now:
        return False

    try:
        availability.require_helpers_available([availability.BusyPeriod(helper_id, planned_from, planned_until)])
        help_session.state = State.PLANNED
        help_session.helper_id = helper_id
        help_session.insurance = insurance
        help_session.planned_at = planned_at
        help_session.planned_from = planned_from
        help_session.planned_until = planned_until
        help_session.save()
        notices.notify_help_planned(help_session, now)
    except Refusal:
        return False
    return True


def restore_help_appointments(work: DepartureUndoContext) -> None:
    for help_id, helper_id, insurance, times in work.notes:  # as saved by `save_appointments_for_undo`
        help_session = Help.objects.select_for_update(of=("self",)).filter(pk=help_id, served__left_on=None).first()
        if help_session is None or help_session.helper_id == helper_id:
            continue

        if not _try_restore_appointment(help_session, helper_id, insurance, times, work.now):
            warning = _("该居民原定提供的“%(what)s”服务已另作安排或时间已过，未能恢复。")
            work.add_warning(warning % {"what": help_session.get_service_display()})


def preview_help_lost_on_departure(person: Person, now: datetime) -> Iterator[str]:
    if upcoming_count := select_upcoming_help(now).filter(Q(helper=person) | Q(served=person)).count():
        yield _("已安排或待安排的服务：%(n)s 次") % {"n": upcoming_count}
