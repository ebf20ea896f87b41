"""A unit's two answers to a danger: that it goes at once, and that it cannot go."""

from __future__ import annotations

from datetime import datetime
from uuid import UUID

from mulin.apps.voice.actions import assistance, attention, unit_actions
from mulin.apps.voice.actions.locking import lock_voice
from mulin.apps.voice.actions.transition import matter_transaction
from mulin.apps.voice.models import Voice
from mulin.apps.voice.queries.job_sheet import JobSheet
from mulin.apps.voice.rules.state import Phase
from mulin.core.danger.words import Danger
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer

_GOING = "马上去现场。"
_CANNOT_GO = "现在去不了"


def _report_progress(job: JobSheet, text: str, viewer: Viewer, now: datetime) -> None:
    number = job.dispatch.matter.thread.number
    if job.is_assisting:
        assistance.report_assistance(number=number, unit=job.dispatch.unit, text=text, done=False, by=viewer, now=now)
    else:
        unit_actions.report_matter_progress(number=number, text=text, by=viewer, now=now)


def report_going_at_once(*, job: JobSheet, by: Viewer, now: datetime, key: str = "") -> None:
    """Record that a unit sets out now: as its acceptance, as its appointment brought forward, or as progress."""
    number = job.dispatch.matter.thread.number
    today = to_local_date(now)
    with matter_transaction(number, "work", by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        visit = job.commitment if job.commitment and job.commitment.is_appointment else None
        if locked.state.phase is Phase.ASKED and locked.state.holder == job.unit:
            unit_actions.accept_matter(number=number, text=_GOING, by=by, now=now)
        elif visit and visit.due > today:
            unit_actions.propose_commitment_date(
                number=number, commitment=UUID(visit.id), due=today, text=_GOING, by=by, now=now
            )
        else:
            _report_progress(job, _GOING, by, now)


def report_unable_to_go(*, job: JobSheet, text: str, by: Viewer, now: datetime, key: str = "") -> None:
    """Record that a unit cannot go, give the matter back if it still may, and raise the duty worker's alarm."""
    matter = job.dispatch.matter
    number = matter.thread.number
    reason = "。".join(part for part in (_CANNOT_GO, text.strip()) if part)
    with matter_transaction(number, "work", by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        if job.may_decline:
            unit_actions.decline_matter(number=number, reason=reason, by=by, now=now)
        else:
            _report_progress(job, reason, by, now)

        voices = Voice.objects.filter(links__matter=matter, links__undone_at=None).exclude(state__in=Voice.GONE)
        if most_urgent := voices.order_by("-danger", "pk").values_list("thread__number", flat=True).first():
            voice = lock_voice(most_urgent)
            attention.note_unit_cannot_go(voice, voice.danger or Danger.STATED, reason, now)
