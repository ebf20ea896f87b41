"""Commitments and their due dates: who may set which date, and what the community must approve.

A unit sets an earlier date by itself. A later date is a request that counts only once a community worker
agrees; so is a date further from the unit's first commitment or plan than the response class allows.

A matter's deadline is the nearest date among its open commitments. Earlier releases used the farthest, and their
entries are still replayed that way. An entry from which the deadline is recomputed therefore carries
`NEAREST_DEADLINE_MARKER` to select the present rule. A mere request for a later date moves no deadline and needs none.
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
from mulin.apps.voice.rules import handovers
from mulin.apps.voice.rules.act_times import get_act_time
from mulin.apps.voice.rules.commitments import NEAREST_DEADLINE_MARKER
from mulin.apps.voice.rules.matter import CommitmentState, Phase
from mulin.core import gate
from mulin.core.dates import to_deadline_day, to_local_date
from mulin.core.events import MatterPromised, publish_event
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.parsing import normalize_input
from mulin.core.refusals import Refusal

# After these entries the responsible unit has to answer again: the matter was assigned ("asked"), handed over or
# reopened, a meeting was held on it ("met"), or the commitment of a revoked resolution was dropped ("released").
RESTARTING_EVENT_TYPES = frozenset({"asked", "handover_accepted", "reopened", "met", "released"})


def create_commitment(
    locked: MatterTransaction, *, name: str, owner: Group, what: str, due: date, **extra_payload: Any
) -> None:
    """Record that a group owes a piece of work on a matter by a date; `name` is the commitment's uuid."""
    number = locked.matter.thread.number
    now = locked.writer.now
    payload = {"id": name, "owner": str(owner.uuid), "owner_name": owner.name, "what": what, "due": due.isoformat()}
    locked.apply_entry("promised", {**payload, **NEAREST_DEADLINE_MARKER, **extra_payload})

    Commitment.objects.create(
        uuid=name,
        matter=locked.matter,
        round=locked.state.round,
        owner=owner,
        what=what,
        due_on=due,
        promised_at=locked.acted_at,
    )
    publish_event(MatterPromised(number, owner.name, what, due, now))


def _get_first_commitment_day(locked: MatterTransaction, now: datetime) -> date:
    """Return the day on which a matter's responsible unit first named a due date, or today if it has not yet.

    The matter's history is read from the start. The search begins anew whenever the holder has to answer again, for
    example after a reopening, or when another unit accepts a handover. An acceptance can be undone as a mistake; the
    date that counted just before it then counts again.
    """
    first_named_at = None
    named_at_before_acceptance = None
    for entry in locked.writer.list_thread_entries(locked.matter.thread):
        # An acceptance may also restart the search ("handover_accepted" does), so the date is put aside first.
        if entry.verb in handovers.ACCEPTANCE_EVENT_TYPES:
            named_at_before_acceptance = first_named_at

        if entry.verb == handovers.ACCEPTANCE_UNDONE:
            first_named_at = named_at_before_acceptance
        elif entry.verb in RESTARTING_EVENT_TYPES:
            first_named_at = None
        elif first_named_at is None and entry.verb in {"promised", "milestone"}:
            # A meeting's resolution can impose a commitment. Its date was named by the meeting, not by the unit.
            is_imposed_by_meeting = "resolution" in entry.payload
            if not is_imposed_by_meeting:
                first_named_at = get_act_time(entry)

    return to_local_date(first_named_at or now)


def _keep_letters_and_digits(text: str) -> str:
    return "".join(filter(str.isalnum, normalize_input(text)))


def is_same_wording(text: str, other: str) -> bool:
    """Return whether two commitment or milestone texts differ only in spaces and punctuation.

    >>> is_same_wording("修凳", "修 凳。"), is_same_wording("修凳", "修门")
    (True, False)
    """
    return _keep_letters_and_digits(text) == _keep_letters_and_digits(other)


def _list_agreed_days(locked: MatterTransaction) -> list[date]:
    """Return the due dates in force: those of the open commitments, and that of a plan's next milestone."""
    state = locked.state
    agreed_days = [commitment.due for commitment in state.open_commitments]
    # For a planned matter, `own_due` is the milestone's date. `state.due` may be a hotline's earlier deadline instead.
    if state.phase is Phase.PLANNED and state.own_due is not None:
        agreed_days.append(to_deadline_day(state.own_due))
    return agreed_days


def _find_missed_deadline_day(locked: MatterTransaction, now: datetime) -> date | None:
    """Return the day of the matter's deadline if the unit has missed it, or None.

    A missed commitment does not count here. In the phase PROMISED, `state.due` is only the date of a commitment.
    """
    state = locked.state
    if state.phase is Phase.PROMISED or state.due is None or state.due > now:
        return None
    return to_deadline_day(state.due)


def compute_max_date_without_approval(locked: MatterTransaction, now: datetime) -> date:
    """Return the latest due date that a unit may set without the community's approval.

    For a unit that has missed the matter's deadline, this is the missed day, so any later date needs approval.
    """
    missed_day = _find_missed_deadline_day(locked, now)
    if missed_day is not None:
        return missed_day

    agreed_days = _list_agreed_days(locked)
    today = to_local_date(now)
    max_span = timedelta(days=get_matter_response_class(locked).promise_days)

    # The span counts from the day on which the unit first named a date, or one step after another could put the result
    # off for ever. With 30 days and a first commitment made on 1 March, the limit is 31 March.
    end_of_span = _get_first_commitment_day(locked, now) + max_span

    # Even after that, the unit may name today, or a day up to one that is already agreed.
    latest_day = max(end_of_span, today, *agreed_days)

    # A day agreed for next year must not free all the dates before it, so a new one is at most one span from today.
    return min(latest_day, today + max_span)


def add_or_reschedule_commitment(
    locked: MatterTransaction, *, what: str, due: date, is_appointment: bool = False
) -> None:
    """Add a commitment of the responsible unit, or change the date of its open one with the same wording.

    An appointment promises no result, so it cannot put the deadline off without the community's approval.
    """
    clean_due_date(due, locked)  # only to refuse an invalid date
    holder = locked.matter.holder
    typed_wording = what
    what = locked.withhold_details(typed_wording)
    for commitment in locked.state.open_commitments:
        is_repeated = is_same_wording(commitment.what, what) or is_same_wording(commitment.what, typed_wording)
        if commitment.owner == str(holder.uuid) and is_repeated:
            reschedule_commitment(locked, commitment, due, text="")
            return

    commitment_id = str(uuid.uuid4())
    latest_allowed = compute_max_date_without_approval(locked, locked.acted_at)
    if is_appointment and locked.state.due is not None:
        latest_allowed = min(latest_allowed, to_deadline_day(locked.state.due))

    # The commitment is recorded with a date that needs no approval, which for a late unit is the day that it missed.
    # "late" makes the matter's news say that the unit committed itself only after that day.
    is_late = latest_allowed < to_local_date(locked.acted_at)
    marks = {"late": True} if is_late else {}
    if is_appointment:
        marks["appointment"] = True
    create_commitment(locked, name=commitment_id, owner=holder, what=what, due=min(due, latest_allowed), **marks)

    if due > latest_allowed:  # the date that the unit wants becomes a request
        reason = _("已超过办理时限") if is_late else _("超出单位可自行承诺的期限")
        new_promise = locked.state.commitments[-1]
        reschedule_commitment(locked, new_promise, due, reason)


def reschedule_commitment(locked: MatterTransaction, promise: CommitmentState, due: date, text: str) -> None:
    """Bring a commitment's due date forward, or request a later one."""
    payload = {
        "id": promise.id,
        "what": promise.what,
        "was": promise.due.isoformat(),
        "due": clean_due_date(due, locked),
        "text": text,
    }

    if due == promise.due:
        raise Refusal(_("承诺时限已是%(day)s，无需修改。") % {"day": format_short_date(due)})
    if due < promise.due:
        locked.apply_entry("brought_forward", {**payload, **NEAREST_DEADLINE_MARKER})
    else:
        locked.apply_entry("date_proposed", payload)
    save_commitment_dates(locked.matter, locked.state)


def get_commitment_to_reschedule(
    locked: MatterTransaction, commitment: uuid.UUID | None, by: Viewer
) -> CommitmentState:
    """Return the named commitment or else the last one due, preferring those of the viewer's own units.

    Another unit's commitment is returned only to a community worker. The worker then acts for that unit, so this
    also sets `locked.writer.on_behalf_of`, under which the following entries are recorded.
    """
    promises = locked.state.open_commitments
    if commitment is not None:
        promises = tuple(promise for promise in promises if promise.id == str(commitment))
    if not promises:
        raise Refusal(_("该事项尚无承诺，无法修改日期。"))

    own_promises = [promise for promise in promises if promise.owner in by.groups]
    if own_promises:
        return max(own_promises, key=lambda promise: promise.due)

    last_due = max(promises, key=lambda promise: promise.due)
    if not gate.has_permission(by, "matter.open", locked.matter):
        owner = Group.objects.get(uuid=last_due.owner)
        raise Refusal(_("该承诺由%(unit)s作出，须由该单位申请延期。") % {"unit": owner.title})
    locked.writer.on_behalf_of = f"unit:{last_due.owner}"
    return last_due


def find_extension_request(locked: MatterTransaction, commitment: uuid.UUID | None) -> CommitmentState | None:
    """Return the named or else latest commitment awaiting a deadline extension, and refuse if there is none.

    In a planned matter, a request is about the plan rather than a commitment, so the result is None.
    """
    state = locked.state
    if state.phase is Phase.PLANNED:
        return None

    waiting = [promise for promise in state.open_commitments if promise.requested_due]
    # Earlier releases stored one requested date for the whole matter, in `proposed_day`, instead of a `requested_due`
    # on each commitment. Such a request is taken to be for the commitment that is due last.
    if state.proposed_day and state.open_commitments:
        waiting = [max(state.open_commitments, key=lambda promise: promise.due)]
    if commitment is not None:
        waiting = [promise for promise in waiting if promise.id == str(commitment)]

    if not waiting:
        raise Refusal(_("没有待审核的延期申请。"))
    return max(waiting, key=lambda promise: promise.requested_due or promise.due)


def find_extension_requester(locked: MatterTransaction, promise: CommitmentState | None) -> str | None:
    """Return the actor who last requested a later date for a commitment, or for the plan if `promise` is None.

    A plan's request is a "date_proposed" entry, or a "milestone" entry whose date is later than the unit may set.
    """
    verbs = ["date_proposed"] if promise else ["date_proposed", "milestone"]
    entries = locked.matter.thread.entries.filter(verb__in=verbs).order_by("-seq")
    for actor, payload in entries.values_list("actor", "payload"):
        if promise is None:
            return actor
        facts = json.loads(payload)
        # A request from an earlier release was for the whole matter, so it has no commitment's id.
        if "id" not in facts or facts["id"] == promise.id:
            return actor
    return None
