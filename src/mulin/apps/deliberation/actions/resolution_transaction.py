"""The transaction of one step of a resolution: lock, check the rules, write the entry, update the rows."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import datetime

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
    """Lock a resolution for somebody who may call meetings; its rows and its thread are updated at the end.

    Without `check_permission` the caller checks who may act.
    """

    def lock_resolution(writer: RegisterWriter) -> ResolutionTransaction:
        row = lock_row_or_404(Resolution, "thread", "meeting__thread", thread__number=number)
        state = rules.compute_resolution_state(writer.list_thread_entries(row.thread))
        assert state is not None  # noqa: S101  the row exists only behind its first entry
        return ResolutionTransaction(writer, state, row)

    def require_resolution_permission(held: ResolutionTransaction) -> None:
        require_permission_at(by, "meeting.call", held.row.place_path)

    check = require_resolution_permission if check_permission else None
    with action_transaction(lock_resolution, check, by=by, now=now, key=key, default_result=number) as held:
        yield held
        if not held.is_replay:
            save_resolution_rows(held)


COLUMNS = ("state", "text", "posted_at", "posted_where", "posted_until", "in_force_at")


def save_resolution_rows(held: ResolutionTransaction) -> None:
    """Write a resolution's state to its rows and to the summary columns of its thread."""
    row = held.row
    state = held.state
    writer = held.writer
    for name in COLUMNS:
        setattr(row, name, getattr(state, name))
    row.revoked_why = state.why
    row.save(update_fields=[*COLUMNS, "revoked_why"])
    for number, where in state.matters.items():
        ResolvedMatter.objects.update_or_create(resolution=row, number=number, defaults={"state": where})
    owners = {
        str(group.uuid): group for group in Group.objects.filter(uuid__in={d.owner for d in state.duties.values()})
    }
    # Duties can be struck only until the resolution is posted.
    if state.state == Resolution.State.PASSED:
        row.duties.exclude(uuid__in=state.duties).delete()
    for name, duty in state.duties.items():
        found, _new = Duty.objects.update_or_create(
            uuid=name,
            defaults={
                "resolution": row,
                "owner": owners[duty.owner],
                "number": duty.number,
                "what": duty.what,
                "due_on": duty.due,
                "budget": duty.budget,
            },
        )
        if (found.done_at is not None) != duty.done:
            found.done_at = writer.now if duty.done else None
            found.save(update_fields=["done_at"])
    for order in row.objections.filter(answer="").exclude(order__in=state.unanswered).values_list("order", flat=True):
        one = state.objections[order]
        row.objections.filter(order=order).update(answer=one.answer, reason=one.reason, answered_at=one.answered_at)
    left = sorted(state.left, key=lambda duty: duty.due)
    first = owners[left[0].owner] if left else None
    writer.update_thread(
        row.thread,
        state=state.state,
        holder=first.name if first else "",
        holder_ref=str(first.uuid) if first else "",
        due=end_of_day(left[0].due) if left and state.state == "in_force" else None,
    )


def list_resolution_mismatches(row: Resolution, state: rules.Resolution) -> Iterator[str]:
    """Yield the Chinese name of each part of a resolution whose rows differ from its entries."""
    words = dict(zip(COLUMNS, ("状态", "原文", "张贴时间", "张贴地点", "公示期", "生效时间"), strict=True))
    for name in COLUMNS:
        if getattr(row, name) != getattr(state, name):
            yield words[name]
    if {one.number: one.state for one in row.matters.all()} != dict(state.matters):
        yield "决议的事项"
    duties = {
        str(one.uuid): rules.Duty(
            str(one.owner.uuid), one.number, one.what, one.due_on, one.budget, one.done_at is not None
        )
        for one in row.duties.all()
    }
    if duties != dict(state.duties):
        yield "决议的责任"
    objections = {
        one.order: rules.Objection(
            str(one.text.uuid), one.channel, one.at, one.due_on, one.answer, one.reason, one.answered_at
        )
        for one in row.objections.all()
    }
    if objections != dict(state.objections):
        yield "对决议的异议"
