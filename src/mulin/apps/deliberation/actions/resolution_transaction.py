"""The transaction of one step of a resolution: lock, check the rules, write the entry, update the rows."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import datetime

from django.db.models import Q

from mulin.apps.deliberation.actions import duty_notices
from mulin.apps.deliberation.models import Duty, Resolution, ResolvedMatter
from mulin.apps.deliberation.rules import resolution as rules
from mulin.core.dates import end_of_day
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group
from mulin.core.places.permission import require_permission_at
from mulin.core.records.locking import lock_row_or_404
from mulin.core.records.models import Thread
from mulin.core.records.transaction import FoldedTransaction, action_transaction
from mulin.core.records.writing import EntryData, RegisterWriter


@dataclass
class ResolutionTransaction(FoldedTransaction[rules.Resolution]):
    """A locked resolution with its state."""

    row: Resolution

    @property
    def thread(self) -> Thread:
        """Return the resolution's thread."""
        return self.row.thread

    def check_entry(self, entry: EntryData) -> rules.Resolution:
        """Validate a register entry against the resolution's rules and return the new state."""
        return rules.apply_resolution_entry(self.state, entry)


@contextmanager
def resolution_transaction(
    number: str, *, by: Viewer, now: datetime, key: str = "", check_permission: bool = True
) -> Iterator[ResolutionTransaction]:
    """Lock a resolution for somebody who may call meetings; at the end its rows are updated and its units told.

    Without `check_permission` the caller checks who may act.
    """

    def lock_resolution(writer: RegisterWriter) -> ResolutionTransaction:
        resolution = lock_row_or_404(Resolution, "thread", "meeting__thread", thread__number=number)
        state = rules.compute_resolution_state(writer.list_thread_entries(resolution.thread))
        assert state is not None  # noqa: S101  a resolution always has its first entry
        return ResolutionTransaction(writer, state, resolution)

    def require_resolution_permission(locked: ResolutionTransaction) -> None:
        require_permission_at(by, "meeting.call", locked.row.place_path)

    check = require_resolution_permission if check_permission else None
    with action_transaction(lock_resolution, check, by=by, now=now, key=key, default_result=number) as locked:
        duty_notices.adopt_unknown_standings(Q(resolution=locked.row), now)
        yield locked
        if not locked.is_replay:
            save_resolution_rows(locked)
            duty_notices.reconcile_duty_notices(locked.row, now)


COLUMNS = ("state", "text", "posted_at", "posted_where", "posted_until", "in_force_at")


def save_resolution_rows(locked: ResolutionTransaction) -> None:
    """Write a resolution's state to its rows and to the summary columns of its thread."""
    resolution = locked.row
    state = locked.state
    for column in COLUMNS:
        setattr(resolution, column, getattr(state, column))

    resolution.revoked_why = state.why
    resolution.save(update_fields=[*COLUMNS, "revoked_why"])
    for number, matter_state in state.matters.items():
        ResolvedMatter.objects.update_or_create(resolution=resolution, number=number, defaults={"state": matter_state})

    owner_uuids = {duty.owner for duty in state.duties.values()}
    owners = {str(group.uuid): group for group in Group.objects.filter(uuid__in=owner_uuids)}
    _save_duties(locked, owners)
    _save_objection_answers(resolution, state)
    _update_resolution_thread(locked, owners)


def _save_duties(locked: ResolutionTransaction, owners: dict[str, Group]) -> None:
    resolution = locked.row
    state = locked.state
    # Duties can be struck only until the resolution is posted.
    if state.state == Resolution.State.PASSED:
        resolution.duties.exclude(uuid__in=state.duties).delete()

    for duty_uuid, duty in state.duties.items():
        stored_duty, _created = Duty.objects.update_or_create(
            uuid=duty_uuid,
            defaults={
                "resolution": resolution,
                "owner": owners[duty.owner],
                "number": duty.number,
                "what": duty.what,
                "due_on": duty.due,
                "budget": duty.budget,
            },
        )
        is_stored_as_done = stored_duty.done_at is not None
        if is_stored_as_done != duty.done:
            stored_duty.done_at = locked.writer.now if duty.done else None
            stored_duty.save(update_fields=["done_at"])


def _save_objection_answers(resolution: Resolution, state: rules.Resolution) -> None:
    newly_answered = resolution.objections.filter(answer="").exclude(order__in=state.unanswered)
    for order in newly_answered.values_list("order", flat=True):
        objection = state.objections[order]
        resolution.objections.filter(order=order).update(
            answer=objection.answer, reason=objection.reason, answered_at=objection.answered_at
        )


def _update_resolution_thread(locked: ResolutionTransaction, owners: dict[str, Group]) -> None:
    """Show on the thread the unit whose open duty is due first and, once the resolution is in force, its deadline."""
    state = locked.state
    open_duties = state.left
    holder = holder_ref = ""
    due = None
    if open_duties:
        next_duty = min(open_duties, key=lambda duty: duty.due)
        next_owner = owners[next_duty.owner]
        holder = next_owner.name
        holder_ref = str(next_owner.uuid)
        if state.state == "in_force":
            due = end_of_day(next_duty.due)
    locked.writer.update_thread(locked.row.thread, state=state.state, holder=holder, holder_ref=holder_ref, due=due)


def list_resolution_mismatches(resolution: Resolution, state: rules.Resolution) -> Iterator[str]:
    """Yield the Chinese name of each part of a resolution whose rows differ from its entries."""
    labels = dict(zip(COLUMNS, ("状态", "原文", "张贴时间", "张贴地点", "公示期", "生效时间"), strict=True))
    for column in COLUMNS:
        if getattr(resolution, column) != getattr(state, column):
            yield labels[column]

    if {matter.number: matter.state for matter in resolution.matters.all()} != dict(state.matters):
        yield "决议的事项"

    duties = {
        str(duty.uuid): rules.Duty(
            owner=str(duty.owner.uuid),
            number=duty.number,
            what=duty.what,
            due=duty.due_on,
            budget=duty.budget,
            done=duty.done_at is not None,
        )
        for duty in resolution.duties.all()
    }
    if duties != dict(state.duties):
        yield "决议的责任"

    objections = {
        objection.order: rules.Objection(
            str(objection.text.uuid),
            objection.channel,
            objection.at,
            objection.due_on,
            objection.answer,
            objection.reason,
            objection.answered_at,
        )
        for objection in resolution.objections.all()
    }
    if objections != dict(state.objections):
        yield "对决议的异议"
