"""Giving the matters of earlier releases the facts that their units count as told; nothing is sent."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from django.db import DEFAULT_DB_ALIAS
from django.db.models import Q
from django.utils import timezone

from mulin.apps.voice.actions.dispatch_news import load_present_facts, start_keeping_facts
from mulin.apps.voice.dispatch_links import compute_link_mac
from mulin.apps.voice.models import Dispatch, Matter
from mulin.apps.voice.rules.dispatches import is_only_assisting, list_engaged_units
from mulin.apps.voice.rules.matter import compute_matter_state_from_entries
from mulin.apps.voice.rules.state import JUDGING, LIVE, MatterState
from mulin.core.gate import SYSTEM
from mulin.core.groups.models import Group, GroupKind
from mulin.core.records.writing import write_to_register


def _create_missing_dispatches(matter: Matter, state: MatterState, now: datetime) -> None:
    """Give a dispatch to each outside unit that got the matter before dispatches were kept."""
    running = Dispatch.objects.filter(matter=matter, ended_at=None)
    units = Group.objects.filter(uuid__in=list_engaged_units(state)).exclude(pk__in=running.values("unit"))
    for unit in units.exclude(kind__in=[GroupKind.COMMITTEE, GroupKind.OFFICE]).order_by("pk"):
        dispatch = Dispatch(
            matter=matter,
            unit=unit,
            is_assisting=is_only_assisting(state, str(unit.uuid)),
            created_at=matter.opened_at,
            call_from=now,
            proof=Dispatch.Proof.EARLIER,
            delivered_at=now,
        )
        dispatch.link_mac = compute_link_mac(dispatch)
        dispatch.save()


def _backfill_matter(matter: Matter, now: datetime) -> None:
    with write_to_register(by=SYSTEM, now=now) as writer:
        state = compute_matter_state_from_entries(writer.list_thread_entries(matter.thread))
        if state is None:
            return

        _create_missing_dispatches(matter, state, now)
        dispatches = Dispatch.objects.filter(matter=matter, ended_at=None, facts__isnull=True).select_related("unit")
        for dispatch, facts in load_present_facts(list(dispatches), matter, state, writer).items():
            start_keeping_facts(dispatch, facts)
            due = facts.running_due
            if due is not None and due > now:  # that it is overdue already counts as told
                dispatch.remind_from = due
            dispatch.save()


def backfill_dispatch_facts(*, using: str, **_kwargs: Any) -> None:
    """Store today's facts on the running dispatches that have none; runs after migrations, and is safe to repeat."""
    if using != DEFAULT_DB_ALIAS:
        return

    lacking_facts = Dispatch.objects.filter(ended_at=None, facts__isnull=True).values("matter")
    with_facts = Dispatch.objects.filter(facts__isnull=False).values("matter")
    may_lack_dispatch = Q(phase__in=[*LIVE, *JUDGING]) & ~Q(pk__in=with_facts)
    matters = Matter.objects.filter(Q(pk__in=lacking_facts) | may_lack_dispatch)
    for matter in matters.select_related("thread", "holder").order_by("pk"):
        _backfill_matter(matter, timezone.now())
