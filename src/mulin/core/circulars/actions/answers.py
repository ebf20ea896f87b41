"""Reading a circular, answering it, and taking an answer back or returning it."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass
from datetime import datetime
from uuid import UUID

from django.db import transaction
from django.utils.translation import gettext as _

from mulin.core import gate
from mulin.core.circulars import rules
from mulin.core.circulars.actions.files import set_files
from mulin.core.circulars.kinds import Submission, get_circular_kind
from mulin.core.circulars.models import Answer, Circular
from mulin.core.circulars.policies import is_own_answer
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.records.calendar import get_cached_calendar
from mulin.core.records.locking import lock_row_or_404
from mulin.core.refusals import require


@dataclass(frozen=True, kw_only=True)
class Reply:
    """What comes with an answer. With None as `file_uuids`, its files stay as they are."""

    is_nil: bool = False
    words: str = ""
    told_by: str = ""
    file_uuids: Collection[UUID] | None = None


def mark_answer_read(answer: Answer, viewer: Viewer) -> None:
    """Note that a community has read a circular, if the viewer is of its staff."""
    if answer.state == Answer.State.UNREAD and is_own_answer(viewer, answer):
        Answer.objects.filter(pk=answer.pk, state=Answer.State.UNREAD).update(state=Answer.State.READ)
        answer.state = Answer.State.READ


def _lock_answer(answer: Answer, based_on: int | None) -> Answer:
    """Reload an answer under its circular's lock, so that the office cannot end that meanwhile."""
    circular = lock_row_or_404(Circular, pk=answer.circular_id)
    stored = lock_row_or_404(Answer, "place", pk=answer.pk)
    stored.circular = circular
    rules.require_unchanged(stored, based_on)
    return stored


def _save_step(answer: Answer, state: str, by: Viewer, now: datetime) -> None:
    answer.state = state
    get_circular_kind(answer.circular.kind).release_submission(answer)
    answer.changed_by = by.ref
    answer.changed_at = now
    answer.version += 1
    answer.reminded_on = None
    answer.save()


def submit_answer(
    *,
    answer: Answer,
    reply: Reply,
    by: Viewer,
    now: datetime,
    based_on: int | None = None,
    store: Submission | None = None,
) -> None:
    """Give or change a community's answer; the office records one under both names (代录).

    `store` keeps what a form's answer holds. Without it, that is what the answer's page shows.
    """
    gate.require_permission(by, "answer", answer)
    today = to_local_date(now)
    rules.require_answerable(answer.circular, today)
    is_own = is_own_answer(by, answer)
    require(is_own or reply.told_by, _("请填写是社区的哪位同事告知的。"))

    if store is None and not reply.is_nil:
        store = get_circular_kind(answer.circular.kind).prepare_submission(answer, by, now)

    with transaction.atomic():
        stored = _lock_answer(answer, based_on)
        rules.require_running(stored.circular, today)
        if not is_own:
            rules.require_recordable(stored, today)

        stored.is_nil = reply.is_nil
        stored.words = reply.words
        stored.told_by = "" if is_own else reply.told_by
        stored.returned_for = ""
        _save_step(stored, Answer.State.SUBMITTED, by, now)
        if reply.file_uuids is not None:
            set_files(stored, reply.file_uuids, by, now)
        if store:
            store(stored)


def take_back_answer(*, answer: Answer, by: Viewer, now: datetime, based_on: int | None = None) -> None:
    """Take an answer back, so that it is owed again. The office takes back only one that it has recorded itself."""
    gate.require_permission(by, "answer", answer)
    with transaction.atomic():
        stored = _lock_answer(answer, based_on)
        rules.require_submitted(stored, to_local_date(now))
        require(is_own_answer(by, stored) or stored.told_by, _("社区自己报送的，请用“退回”并说明原因。"))

        stored.told_by = ""
        _save_step(stored, Answer.State.READ, by, now)


def return_answer(*, answer: Answer, reason: str, by: Viewer, now: datetime, based_on: int | None = None) -> None:
    """Send an answer back to its community, which gets at least one working day."""
    gate.require_permission(by, "steer", answer.circular)
    today = to_local_date(now)
    require(reason.strip(), _("请填写退回原因。"))

    with transaction.atomic():
        stored = _lock_answer(answer, based_on)
        rules.require_submitted(stored, today)

        due_on = rules.compute_deadline_after_return(stored.circular.due_on, today, get_cached_calendar())
        Circular.objects.filter(pk=stored.circular_id, last_day__lt=due_on).update(last_day=due_on)
        stored.due_on = due_on
        stored.returned_for = reason
        _save_step(stored, Answer.State.RETURNED, by, now)
