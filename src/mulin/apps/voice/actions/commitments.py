"""Commitments and their due dates: who may set which date, and what the community must approve.

A unit sets an earlier date by itself. A later date is a request that counts only once a community worker
agrees; so is a date further from the unit's first commitment or plan than the response class allows.
"""

from __future__ import annotations

import json
import uuid
from datetime import date, datetime, timedelta
from typing import Any

from django.utils.translation import gettext as _

from mulin.apps.voice.actions.deadlines import clean_due_date, get_matter_response_class
from mulin.apps.voice.actions.projection import save_commitment_dates
from mulin.apps.voice.actions.transition import MatterTransaction
from mulin.apps.voice.models import Commitment
from mulin.apps.voice.rules import deadlines, handovers
from mulin.apps.voice.rules.commitments import NEAREST
from mulin.apps.voice.rules.matter import CommitmentState, Phase
from mulin.core import gate
from mulin.core.events import MatterPromised, publish_event
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group
from mulin.core.i18n.language import format_short_date
from mulin.core.parsing import normalize_input
from mulin.core.records.days import to_local_date
from mulin.core.refusals import Refusal

RESTARTING_EVENT_TYPES = frozenset(
    {"asked", "handover_accepted", "reopened", "met", "released"}
)  # after these the holder answers anew


def create_commitment(
    transition: MatterTransaction, *, name: str, owner: Group, what: str, due: date, **more: Any
) -> None:
    """Record that a group owes a piece of work on a matter by a date."""
    number, now = transition.matter.thread.number, transition.writer.now
    fact = {"id": name, "owner": str(owner.uuid), "owner_name": owner.name, "what": what, "due": due.isoformat()}
    transition.apply_entry("promised", {**fact, **NEAREST, **more})
    Commitment.objects.create(
        uuid=name,
        matter=transition.matter,
        round=transition.state.round,
        owner=owner,
        what=what,
        due_on=due,
        promised_at=now,
    )
    publish_event(MatterPromised(number, owner.name, what, due, now))


def _get_first_commitment_day(transition: MatterTransaction, now: datetime) -> date:
    """Return the day on which the current holder first named a due date, or today if it has not yet."""
    first = before = None
    for line in transition.writer.list_thread_entries(transition.matter.thread):
        if line.verb in handovers.ACCEPTANCE_EVENT_TYPES:
            before = first
        if line.verb == handovers.ACCEPTANCE_UNDONE:
            first = before
        elif line.verb in RESTARTING_EVENT_TYPES:
            first = None
        elif first is None and line.verb in {"promised", "milestone"} and "resolution" not in line.payload:
            first = line.at
    return to_local_date(first or now)


def is_same_wording(one: str, other: str) -> bool:
    """Return whether two commitment or milestone texts differ only in spaces and punctuation.

    >>> is_same_wording("修凳", "修 凳。"), is_same_wording("修凳", "修门")
    (True, False)
    """
    return [*filter(str.isalnum, normalize_input(one))] == [*filter(str.isalnum, normalize_input(other))]


def compute_latest_unapproved_date(transition: MatterTransaction, now: datetime) -> date:
    """Return the latest due date that a unit may set without the community's approval.

    A unit that is late with its answer or its plan is held to the missed date. The limit counts from the day
    the unit first named a date, or one step after another could put the result off for ever.
    """
    state = transition.state
    if state.phase is not Phase.PROMISED and state.due is not None and state.due <= now:
        return deadlines.to_deadline_day(state.due)
    standing = [one.due for one in state.open_promises]
    if state.phase is Phase.PLANNED and state.own_due is not None:
        standing.append(deadlines.to_deadline_day(state.own_due))
    today, most = to_local_date(now), timedelta(days=get_matter_response_class(transition).promise_days)
    return min(today + most, max(_get_first_commitment_day(transition, now) + most, today, *standing))


def add_or_reschedule_commitment(transition: MatterTransaction, *, what: str, due: date, now: datetime) -> None:
    """Add a commitment of the holder, or change the date of its open one with the same wording."""
    clean_due_date(due, now)
    holder = transition.matter.holder
    for known in transition.state.open_promises:
        if known.owner == str(holder.uuid) and is_same_wording(known.what, what):
            reschedule_commitment(transition, known, due, "", now)
            return
    name, last = str(uuid.uuid4()), compute_latest_unapproved_date(transition, now)
    late = {"late": True} if last < to_local_date(now) else {}
    create_commitment(transition, name=name, owner=holder, what=what, due=min(due, last), **late)
    if due > last:
        why = _("已经过了最迟的日子") if late else _("超过了单位自己能答应的日子")
        reschedule_commitment(transition, transition.state.promises[-1], due, why, now)


def reschedule_commitment(
    transition: MatterTransaction, known: CommitmentState, due: date, text: str, now: datetime
) -> None:
    """Bring a commitment's due date forward, or request a later one."""
    fact = {
        "id": known.id,
        "what": known.what,
        "was": known.due.isoformat(),
        "due": clean_due_date(due, now),
        "text": text,
    }
    if due == known.due:
        raise Refusal(_("本来说好的就是%(day)s。") % {"day": format_short_date(due)})
    if due < known.due:
        transition.apply_entry("brought_forward", {**fact, **NEAREST})
    else:
        transition.apply_entry("date_proposed", fact)
    save_commitment_dates(transition.matter, transition.state)


def get_commitment_to_reschedule(
    transition: MatterTransaction, commitment: uuid.UUID | None, by: Viewer
) -> CommitmentState:
    """Return the named commitment or else the last one due, preferring those of the viewer's own units."""
    rows = transition.state.open_promises
    if commitment is not None:
        rows = tuple(row for row in rows if row.id == str(commitment))
    if not rows:
        raise Refusal(_("还没有承诺，没有日子可改。"))
    mine = [row for row in rows if row.owner in by.groups]
    if mine:
        return max(mine, key=lambda row: row.due)
    last = max(rows, key=lambda row: row.due)
    if not gate.has_permission(by, "matter.open", transition.matter):
        owner = Group.objects.get(uuid=last.owner)
        raise Refusal(_("这一项是%(unit)s承诺的，延期由他们来申请。") % {"unit": owner.title})
    transition.writer.on_behalf_of = f"unit:{last.owner}"
    return last


def find_extension_request(transition: MatterTransaction, commitment: uuid.UUID | None) -> CommitmentState | None:
    """Return the commitment awaiting an extension, the named one or else the latest; None for a planned matter."""
    state = transition.state
    if state.phase is Phase.PLANNED:
        return None
    waiting = [row for row in state.open_promises if row.wanted]
    if state.proposal and state.open_promises:  # asked for before each promise had a day of its own
        waiting = [max(state.open_promises, key=lambda row: row.due)]
    if commitment is not None:
        waiting = [row for row in waiting if row.id == str(commitment)]
    if not waiting:
        raise Refusal(_("没有待审核的延期申请。"))
    return max(waiting, key=lambda row: row.wanted or row.due)


def find_extension_requester(transition: MatterTransaction, known: CommitmentState | None) -> str | None:
    """Return the actor who last requested a later date for a commitment, or for the plan."""
    verbs = ["date_proposed"] if known else ["date_proposed", "milestone"]
    entries = transition.matter.thread.entries.filter(verb__in=verbs).order_by("-seq")
    for actor, payload in entries.values_list("actor", "payload"):
        if known is None or json.loads(payload).get("id", known.id) == known.id:
            return actor
    return None
