"""Keeping a matter's dispatches in step with its state, whichever action changed it."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from django.db.models import QuerySet

from mulin.apps.voice.actions.correcting import notify_units, select_notifications_to_unit
from mulin.apps.voice.actions.dispatch_proofs import record_delivery
from mulin.apps.voice.actions.dispatch_sending import queue_dispatch
from mulin.apps.voice.dispatch_links import compute_link_mac
from mulin.apps.voice.models import Dispatch, Matter
from mulin.apps.voice.queries.dispatches import is_viewer_of_unit
from mulin.apps.voice.rules import dispatches as rules
from mulin.apps.voice.rules.assistance import ASSISTANCE_ASKED
from mulin.apps.voice.rules.corrections import MATTER_CORRECTED
from mulin.apps.voice.rules.handovers import ACCEPTANCE_UNDONE
from mulin.apps.voice.rules.state import MatterState
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group, GroupKind
from mulin.core.notifications.delivery_records import expire_pending_notifications
from mulin.core.records.writing import EntryData, RegisterWriter

_REASSIGNED = "已改派给其他单位，贵单位无需再办。"


def save_matter_dispatches(
    writer: RegisterWriter, matter: Matter, before: MatterState, after: MatterState, entries: Sequence[EntryData]
) -> None:
    """End, resume, begin and prove a matter's dispatches for the entries that led from one state to the other.

    Only an entry that hands work over begins one, so a matter that was under way before dispatches were kept gets none.
    """
    running = Dispatch.objects.filter(matter=matter, ended_at=None)
    units_before = rules.list_engaged_units(before)
    units_after = rules.list_engaged_units(after)
    handed_units = rules.list_handed_units(entries) & units_after

    _record_answers(running, entries, writer.by, writer.now)  # first, because a unit that returns a matter has had it
    if left_units := units_before - units_after:
        ending = running.filter(unit__uuid__in=left_units)
        if any(entry.verb == "asked" for entry in entries):
            _notify_replaced_units(writer, matter, ending)
        ending.update(ended_at=writer.now)
    for unit in units_after - units_before - handed_units:
        _resume_dispatch(matter, unit, after)

    if handed_units:
        _begin_dispatches(writer, matter, handed_units, after, entries)
    if any(entry.verb in {ACCEPTANCE_UNDONE, MATTER_CORRECTED} for entry in entries):
        _forget_undone_answers(running, after)

    for unit in units_before & units_after:
        is_assisting = rules.is_only_assisting(after, unit)
        if is_assisting != rules.is_only_assisting(before, unit):
            running.filter(unit__uuid=unit).update(is_assisting=is_assisting)


def _record_answers(running: QuerySet[Dispatch], entries: Sequence[EntryData], actor: Viewer, now: datetime) -> None:
    if actor.groups:
        record_delivery(running.filter(unit__uuid__in=actor.groups), Dispatch.Proof.ANSWERED, now)
    if relayed_units := rules.list_relayed_units(entries):
        record_delivery(running.filter(unit__uuid__in=relayed_units), Dispatch.Proof.RELAYED, now)


def _notify_replaced_units(writer: RegisterWriter, matter: Matter, ending: QuerySet[Dispatch]) -> None:
    """Tell the units that may know of a reassigned matter, or they would set out for nothing."""
    informed = ending.exclude(delivered_at=None, sent_at=None)
    units = [str(uuid) for uuid in informed.values_list("unit__uuid", flat=True)]
    if units:
        notify_units(matter, units, _REASSIGNED, by=writer.by, now=writer.now)


def _resume_dispatch(matter: Matter, unit: str, state: MatterState) -> None:
    """Put a unit's last dispatch of this round back in force, with its proof and link, after its end was undone."""
    round_start = state.rounds[-1].started_at
    ended = Dispatch.objects.filter(matter=matter, unit__uuid=unit, ended_at__gte=round_start)
    if dispatch := ended.order_by("pk").last():
        dispatch.ended_at = None
        dispatch.save(update_fields=["ended_at"])


def _forget_undone_answers(running: QuerySet[Dispatch], state: MatterState) -> None:
    """Drop the proof that rested on an answer which a worker recorded and which was taken back."""
    unanswered = running.filter(proof=Dispatch.Proof.RELAYED).exclude(unit__uuid__in=state.involved_units)
    unanswered.update(proof="", delivered_at=None)


def _is_own_work(unit: Group, matter: Matter, actor: Viewer) -> bool:
    """Return whether nobody needs telling: the community does the work, or the unit gave it to itself."""
    is_own_committee = unit.kind == GroupKind.COMMITTEE and matter.place_path.startswith(unit.place_path)
    return is_own_committee or is_viewer_of_unit(actor, unit)


def _begin_dispatches(
    writer: RegisterWriter, matter: Matter, units: set[str], state: MatterState, entries: Sequence[EntryData]
) -> None:
    now = writer.now
    running = Dispatch.objects.filter(matter=matter, ended_at=None)

    # An assisting unit that is given a further part, or the whole matter, has not heard of that yet.
    is_new_part = any(entry.verb == ASSISTANCE_ASKED for entry in entries)
    superseded = running.filter(unit__uuid__in=units)
    if not is_new_part:
        superseded = superseded.filter(is_assisting=True)
    superseded.update(ended_at=now)

    for unit in Group.objects.filter(uuid__in=units).exclude(pk__in=running.values("unit")).order_by("pk"):
        outdated_news = select_notifications_to_unit(matter, unit).filter(text__endswith=_REASSIGNED)
        expire_pending_notifications(outdated_news, now)
        if _is_own_work(unit, matter, writer.by):
            continue

        is_assisting = rules.is_only_assisting(state, str(unit.uuid))
        dispatch = Dispatch(matter=matter, unit=unit, is_assisting=is_assisting, created_at=now)
        dispatch.link_mac = compute_link_mac(dispatch)
        queue_dispatch(dispatch, now)
