"""Correcting what was recorded while the clock was wrong, once the date is believed again."""

from __future__ import annotations

import logging
from collections import defaultdict
from datetime import date, datetime

from django.db.models import DateField, DateTimeField, Model, Q

from mulin.apps.sharing.actions.redating import redate_loans
from mulin.apps.voice.actions.redating import THREAD_KINDS, redate_thread
from mulin.core.access.actions.passwords import INITIAL_PASSWORD_LIFETIME
from mulin.core.access.models import Login
from mulin.core.clock import JUMP_THRESHOLD
from mulin.core.dates import to_local_date
from mulin.core.db import servers
from mulin.core.gate import SYSTEM
from mulin.core.records import day_corrections
from mulin.core.records.day_corrections import CorrectableDate
from mulin.core.records.misdating import ClockCorrection, Redating, find_clock_correction, write_clock_correction
from mulin.core.records.models import Entry, Thread
from mulin.core.records.writing import write_to_register
from mulin.core.refusals import Refusal

log = logging.getLogger(__name__)


def _correct_thread(thread: Thread, seqs: list[int], correction: ClockCorrection) -> None:
    """Recompute a report or matter. Any other thread, or one whose rules refuse, is only marked for the staff."""
    if thread.kind in THREAD_KINDS:
        try:
            with write_to_register(by=SYSTEM, now=correction.now) as writer:
                redate_thread(writer, thread, correction)
        except Refusal as refusal:
            log.warning("%s keeps its dates: %s", thread.number, refusal)
        else:
            return

    with write_to_register(by=SYSTEM, now=correction.now) as writer:
        for seq in seqs:
            write_clock_correction(writer, thread, seq, correction.by_seq[seq])


def _correct_threads(correction: ClockCorrection) -> None:
    seqs_by_thread = defaultdict(list)
    entries = Entry.objects.filter(at__gt=correction.horizon).order_by("seq")
    for seq, thread_id in entries.values_list("seq", "thread"):
        if seq in correction.by_seq:
            seqs_by_thread[thread_id].append(seq)

    for thread_id, seqs in seqs_by_thread.items():
        _correct_thread(Thread.objects.get(pk=thread_id), seqs, correction)


def _find_right_date(day: CorrectableDate, correction: ClockCorrection) -> date | None:
    """Return the right value of a date on which something is said to have happened, if the wrong clock showed it."""
    if day.planned:
        return None
    if not isinstance(day.value, datetime):
        return correction.find_right_day(day.value)

    was_shown = day.value > correction.horizon and correction.find_right_day(to_local_date(day.value))
    return correction.correct_moment(day.value) if was_shown else None


def _correct_typed_dates(model: type[Model], correction: ClockCorrection) -> None:
    """Do what a worker would do with 更正日期, so that each app's own rules check the dates and follow them."""
    source = day_corrections.get_correctable_date_source(model)
    is_ahead = Q(pk__in=[])
    for field in model._meta.fields:
        if isinstance(field, DateField):
            limit = correction.horizon if isinstance(field, DateTimeField) else to_local_date(correction.now)
            is_ahead |= Q(**{f"{field.name}__gt": limit})

    for row in model._default_manager.filter(is_ahead).order_by("pk"):
        days = {day.name: right for day in source.list_days(row) if (right := _find_right_date(day, correction))}
        if not days:
            continue
        try:
            day_corrections.correct_record_dates(row=row, days=days, by=SYSTEM, now=correction.now)
        except Refusal as refusal:
            log.warning("%s %s keeps its dates: %s", model._meta.label, row.pk, refusal)


def _correct_future_records(correction: ClockCorrection) -> None:
    last_expiry = correction.now + INITIAL_PASSWORD_LIFETIME
    Login.objects.filter(first_until__gt=last_expiry + JUMP_THRESHOLD).update(first_until=last_expiry)

    _correct_threads(correction)
    redate_loans(correction)
    for model in day_corrections.list_models_with_correctable_dates():
        _correct_typed_dates(model, correction)


def correct_misdated_records(now: datetime, last_stamp: Redating | None) -> bool:
    """Correct all that is known to be misdated, and return whether that is done; safe to repeat.

    A failure is logged, because it must not hold up the minute's other work.
    """
    try:
        with servers.hold_cross_server_lock(servers.TICK):
            correction = find_clock_correction(now, last_stamp)
            if correction and correction.was_behind:
                # Other forms were given back, and what else has that date may really be of it.
                _correct_threads(correction)
                correction = find_clock_correction(now, None)  # the clock may have been ahead as well
            if correction:
                _correct_future_records(correction)
    except Exception:
        log.exception("misdated records were not corrected")
        return False
    return True
