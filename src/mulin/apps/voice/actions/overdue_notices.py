"""Telling that matters are overdue: each speaker once, and each unit once a day for all of its own."""

from __future__ import annotations

from datetime import datetime

from django.db import transaction
from django.utils.translation import gettext_lazy

from mulin.apps.voice.actions.consequences import derive_consequences
from mulin.apps.voice.actions.dispatch_sending import send_to_unit
from mulin.apps.voice.models import Dispatch, Matter, Voice, VoiceLink
from mulin.apps.voice.queries.dispatch_messages import build_overdue_message
from mulin.apps.voice.queries.dispatches import get_unit_reach, load_unit_reaches, map_dispatch_addresses
from mulin.core import jobs
from mulin.core.dates import end_of_day, to_local_date
from mulin.core.gate import SYSTEM
from mulin.core.groups.models import Group
from mulin.core.jobs.work import JobRun
from mulin.core.notifications.rules import skip_quiet_hours

JOB = "voice.overdue_reminder"


def notify_of_overdue_matters(*, now: datetime) -> None:
    """Queue the messages that a passed deadline calls for. Runs every minute; safe to repeat."""
    _notify_speakers(now)
    if skip_quiet_hours(now) == now:
        _queue_unit_reminders(now)


def _notify_speakers(now: datetime) -> None:
    due_voices = Voice.objects.filter(overdue_notice_at__lte=now)
    if not due_voices.exists():
        return

    links = VoiceLink.objects.filter(voice__in=due_voices.exclude(state__in=Voice.GONE), undone_at=None)
    for matter in Matter.objects.filter(pk__in=links.values("matter")).order_by("pk"):
        derive_consequences(matter, by=SYSTEM, now=now)
    due_voices.update(overdue_notice_at=None)  # those that are left were withdrawn or unlinked


def _queue_unit_reminders(now: datetime) -> None:
    due = Dispatch.objects.filter(remind_from__lte=now)
    dispatches = list(due.select_related("unit").order_by("pk"))
    if not dispatches:
        return

    today = to_local_date(now)
    reaches = load_unit_reaches({dispatch.unit for dispatch in dispatches})
    reachable = [dispatch for dispatch in dispatches if map_dispatch_addresses(dispatch, reaches[dispatch.unit_id])]
    with transaction.atomic():
        for unit in dict.fromkeys(dispatch.unit for dispatch in reachable):
            jobs.enqueue_job(JOB, by=SYSTEM, now=now, key=f"{JOB}:{unit.pk}:{today}", facts={"unit": unit.pk})
        due.filter(pk__in=[dispatch.pk for dispatch in dispatches]).update(remind_from=end_of_day(today))


def _list_overdue_dispatches(unit: Group, now: datetime) -> list[Dispatch]:
    """Return the overdue work of which a unit has heard, the longest overdue first."""
    running = Dispatch.objects.filter(unit=unit, ended_at=None, told_facts__isnull=False, matter__due_at__lte=now)
    overdue = []
    for dispatch in running.select_related("unit", "matter__thread", "matter__place").order_by("matter__due_at", "pk"):
        facts = dispatch.present_facts
        if facts and facts.running_due and facts.running_due <= now:
            overdue.append(dispatch)
    return overdue


def send_overdue_reminder(work: JobRun) -> None:
    """Remind a unit of all its overdue matters. No proof is awaited, as a worker follows up each of them anyway."""
    now = work.now()
    unit = Group.objects.get(pk=work.facts["unit"])
    reach = get_unit_reach(unit)

    dispatches_by_address: dict[tuple[str, str], list[Dispatch]] = {}
    for dispatch in _list_overdue_dispatches(unit, now):
        for way_and_address in map_dispatch_addresses(dispatch, reach).items():
            dispatches_by_address.setdefault(way_and_address, []).append(dispatch)

    for (way, address), dispatches in dispatches_by_address.items():
        with work.keep_lease_alive():
            send_to_unit(unit, reach, way, build_overdue_message(dispatches, way, address, now), now)


def register_overdue_reminder_job() -> None:
    jobs.register(JOB, send_overdue_reminder, title=gettext_lazy("提醒承办单位事项已逾期"))
