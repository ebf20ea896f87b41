"""Deriving what follows from a matter's state, after any write that may have changed it.

`save_and_notify` and `matter_transaction` do this for every action on a matter. A write on one of its reports or
dispatches gets it from the transactions here, which lock the matter first, as every action on it does.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from datetime import datetime
from functools import partial

from mulin.apps.voice.actions.dispatch_news import reconcile_dispatches
from mulin.apps.voice.actions.next_steps import save_next_steps
from mulin.apps.voice.actions.resident_dates import reconcile_resident_dates
from mulin.apps.voice.models import Dispatch, Matter
from mulin.apps.voice.rules.matter import compute_matter_state_from_entries
from mulin.apps.voice.rules.state import LIVE, MatterState
from mulin.core.events import GroupDissolved
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.records.locking import lock_row, lock_row_or_404
from mulin.core.records.writing import RegisterWriter, write_to_register


def derive_consequences(matter: Matter, *, by: Viewer, now: datetime, state: MatterState | None = None) -> None:
    """Bring all that follows from a matter's state up to date; safe to repeat.

    A caller that has locked and saved the matter gives its `state`. Otherwise the matter is locked and read anew.
    """
    with write_to_register(by=by, now=now, savepoint=False) as writer:
        if state is None:
            matter = lock_row_or_404(Matter, "thread", "holder", pk=matter.pk)
            state = compute_matter_state_from_entries(writer.list_thread_entries(matter.thread))
        assert state is not None  # noqa: S101  a row is created only with an `opened` entry

        reconcile_dispatches(writer, matter, state)
        reconcile_resident_dates(matter, state, now)
        save_next_steps(matter, state, partial(writer.list_thread_entries, matter.thread))


@contextmanager
def voice_transaction(number: str, *, by: Viewer, now: datetime) -> Iterator[RegisterWriter]:
    """Write on a report, and then derive the consequences for the matter that it is in, if any."""
    with write_to_register(by=by, now=now) as writer:
        matter = lock_row(Matter, links__voice__thread__number=number, links__undone_at=None)
        yield writer
        if matter is not None:
            derive_consequences(matter, by=by, now=now)


@contextmanager
def dispatch_transaction(dispatch: Dispatch, *, now: datetime) -> Iterator[None]:
    """Write on a dispatch outside an action, such as its proof, and then derive the consequences for its matter."""
    with write_to_register(by=SYSTEM, now=now):
        matter = lock_row_or_404(Matter, pk=dispatch.matter_id)
        yield
        derive_consequences(matter, by=SYSTEM, now=now)


def on_group_dissolved(event: GroupDissolved) -> None:
    """Have the open matters of a unit that was dissolved given to another."""
    for matter in Matter.objects.filter(holder__uuid=event.group, phase__in=[*LIVE]).order_by("thread__number"):
        derive_consequences(matter, by=SYSTEM, now=event.at)
