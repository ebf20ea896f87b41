"""Keeping a matter's dispatches in step with its state, whichever action changed it."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from django.db.models import Q, QuerySet

from mulin.apps.voice.actions.dispatch_proofs import forget_delivery, record_delivery
from mulin.apps.voice.dispatch_links import compute_link_mac, replace_dispatch_link
from mulin.apps.voice.models import Dispatch, Matter
from mulin.apps.voice.queries.dispatches import is_own_committee, is_viewer_of_unit
from mulin.apps.voice.rules import dispatches as rules
from mulin.apps.voice.rules.corrections import MATTER_CORRECTED
from mulin.apps.voice.rules.handovers import ACCEPTANCE_UNDONE
from mulin.apps.voice.rules.state import MatterState
from mulin.apps.voice.rules.unit_news import parse_unit_facts
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group
from mulin.core.records.writing import EntryData, RegisterWriter


def save_matter_dispatches(
    writer: RegisterWriter, matter: Matter, before: MatterState, after: MatterState, entries: Sequence[EntryData]
) -> None:
    """End, resume, begin and prove a matter's dispatches for the entries that led from one state to the other.

    Only an entry that hands work over begins one. What the units are then told is decided in `dispatch_news`.
    """
    running = Dispatch.objects.filter(matter=matter, ended_at=None)
    units_before = rules.list_engaged_units(before)
    units_after = rules.list_engaged_units(after)
    handed_units = rules.list_handed_units(entries) & units_after

    _record_answers(running, entries, writer.by, writer.now)  # first, because a unit that returns a matter has had it
    if left_units := units_before - units_after:
        running.filter(unit__uuid__in=left_units).update(ended_at=writer.now)
    for unit in units_after - units_before - handed_units:
        _resume_dispatch(matter, unit, after)

    if handed_units:
        _begin_dispatches(writer, matter, handed_units, after)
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
    for dispatch in unanswered:
        forget_delivery(dispatch)


def _is_own_work(unit: Group, matter: Matter, actor: Viewer) -> bool:
    """Return whether nobody needs telling: the community does the work, or the unit gave it to itself."""
    return is_own_committee(unit, matter) or is_viewer_of_unit(actor, unit)


def _hand_over_again(dispatch: Dispatch, now: datetime, *, is_assisting: bool) -> None:
    """Put a unit's dispatch in force with its link; the proof stays if the unit still takes this for its work."""
    told = parse_unit_facts(dispatch.told_facts)
    if told is None or not told.is_working or is_assisting != dispatch.is_assisting:
        dispatch.created_at = now
        dispatch.proof = ""
        dispatch.delivered_at = None
        dispatch.opened_at = None
        dispatch.failed_way = ""
        dispatch.failure = ""

    if dispatch.ended_at and dispatch.link_revoked_at:
        replace_dispatch_link(dispatch)
    dispatch.is_assisting = is_assisting
    dispatch.ended_at = None
    dispatch.save()


def _begin_dispatches(writer: RegisterWriter, matter: Matter, units: set[str], state: MatterState) -> None:
    now = writer.now
    earlier = Dispatch.objects.filter(Q(ended_at=None) | Q(facts__isnull=False), matter=matter).order_by("pk")
    earlier_by_unit = {dispatch.unit_id: dispatch for dispatch in earlier}

    for unit in Group.objects.filter(uuid__in=units).order_by("pk"):
        if _is_own_work(unit, matter, writer.by):
            continue

        is_assisting = rules.is_only_assisting(state, str(unit.uuid))
        if unit.pk in earlier_by_unit:
            _hand_over_again(earlier_by_unit[unit.pk], now, is_assisting=is_assisting)
        else:
            dispatch = Dispatch(matter=matter, unit=unit, is_assisting=is_assisting, created_at=now, call_from=now)
            dispatch.link_mac = compute_link_mac(dispatch)
            dispatch.save()
