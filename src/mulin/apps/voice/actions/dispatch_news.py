"""Telling each unit what has changed in a matter since it was last told, whichever write changed it.

A dispatch keeps the facts three times: as they are, as the unit was last told them, and as it last took note of them.
News is the difference, so a change that is taken back in time is none.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from mulin.apps.voice.actions.dispatch_queueing import queue_dispatch_message
from mulin.apps.voice.models import Dispatch, Matter
from mulin.apps.voice.queries.dispatches import get_unit_reach, is_viewer_of_unit
from mulin.apps.voice.queries.job_sheet import JobSheet
from mulin.apps.voice.queries.unit_facts import build_ended_facts, build_running_facts, load_shared_facts
from mulin.apps.voice.rules.dispatches import list_relayed_units
from mulin.apps.voice.rules.state import MatterState
from mulin.apps.voice.rules.unit_news import (
    News,
    Standing,
    UnitFacts,
    adopt_changes,
    drop_outdated_news,
    list_news,
    parse_news,
    parse_unit_facts,
    serialize_news,
)
from mulin.core.dates import end_of_day, to_local_date
from mulin.core.records.writing import EntryData, RegisterWriter


def reconcile_dispatches(writer: RegisterWriter, matter: Matter, state: MatterState) -> None:
    """Compare each unit's facts with what it was last told, and keep one message waiting for the difference."""
    rows = Dispatch.objects.filter(matter=matter).select_related("unit").order_by("pk")
    dispatches = [dispatch for dispatch in rows if dispatch.ended_at is None or dispatch.facts is not None]
    if not dispatches:
        return

    facts_by_dispatch = load_present_facts(dispatches, matter, state, writer)
    new_entries = [
        entry for thread, entry in writer.pending if thread.pk == matter.thread_id and entry.at == writer.now
    ]
    for dispatch, facts in facts_by_dispatch.items():
        stored = vars(dispatch).copy()
        _Reconciliation(dispatch, facts, writer, new_entries).run()

        changed_columns = [name for name, value in stored.items() if value != vars(dispatch)[name]]
        if changed_columns:
            dispatch.save(update_fields=changed_columns)


def load_present_facts(
    dispatches: Sequence[Dispatch], matter: Matter, state: MatterState, writer: RegisterWriter
) -> dict[Dispatch, UnitFacts]:
    """Return what the unit of each of a matter's dispatches would read now."""
    facts_by_dispatch = {}
    for dispatch in dispatches:
        dispatch.matter = matter
        if dispatch.ended_at and (last := dispatch.present_facts):
            facts_by_dispatch[dispatch] = build_ended_facts(dispatch, last, state)

    running = [dispatch for dispatch in dispatches if dispatch.ended_at is None]
    if not running:
        return facts_by_dispatch

    entries = writer.list_thread_entries(matter.thread)
    shared = load_shared_facts(matter, state)
    for dispatch in running:
        facts = build_running_facts(JobSheet(dispatch, entries, state), shared)
        if state.awaits_withdrawal_decision and (last := dispatch.present_facts):  # a danger outlasts its report
            facts = replace(facts, dangers=facts.dangers or last.dangers)
        facts_by_dispatch[dispatch] = facts
    return facts_by_dispatch


def start_keeping_facts(dispatch: Dispatch, facts: UnitFacts) -> None:
    """Give a dispatch its first facts, which count as told if the unit has heard of the matter; do not save it."""
    dispatch.facts = facts.serialize()
    dispatch.seen_facts = dispatch.facts
    if dispatch.delivered_at or dispatch.sent_at:
        dispatch.told_facts = dispatch.facts


class _Reconciliation:
    """One dispatch on its way from the stored facts (`before`) to the present ones (`facts`)."""

    def __init__(
        self, dispatch: Dispatch, facts: UnitFacts, writer: RegisterWriter, new_entries: Sequence[EntryData]
    ) -> None:
        self.is_first = dispatch.facts is None
        if self.is_first:
            start_keeping_facts(dispatch, facts)

        self.dispatch = dispatch
        self.facts = facts
        self.before = dispatch.present_facts or facts
        self.fresh_news = list_news(self.before, facts)
        self.writer = writer
        self.now = writer.now
        self.new_entries = new_entries

    def run(self) -> None:
        """Update the dispatch's columns, and queue its message if one is needed."""
        dispatch = self.dispatch
        dispatch.facts = self.facts.serialize()
        if self.fresh_news:
            new_words = set(self.facts.words) - set(self.before.words)
            moments = dict.fromkeys([*self.fresh_news, *new_words], self.now.isoformat())
            dispatch.changed_at = {**(dispatch.changed_at or {}), **moments}

        told = parse_unit_facts(dispatch.told_facts)
        if told is None:
            self._tell_job()
        else:
            self._follow_seen_facts()
            self._tell_news(told)

        is_released = self.before.is_held_back and not self.facts.is_held_back
        if is_released and dispatch.awaits_proof and not dispatch.sent_ways:
            self._queue_message(parse_news(dispatch.news))
        self._plan_reminder()

    def _queue_message(self, news: set[News]) -> None:
        queue_dispatch_message(self.dispatch, news, get_unit_reach(self.dispatch.unit), self.now)

    def _tell_job(self) -> None:
        """Keep the matter itself waiting for a unit that has heard nothing, which needs no news and no end."""
        dispatch = self.dispatch
        # A danger always stands first, and so does a reminder, which the matter itself does not show.
        seen = parse_unit_facts(dispatch.seen_facts) or self.facts
        dispatch.seen_facts = replace(self.facts, dangers=(), reminders=seen.reminders).serialize()
        dispatch.news_since = None
        dispatch.unproved_news = ""

        if not self.facts.is_working:
            dispatch.news = ""
        elif dispatch.news != News.JOB or News.DANGER in self.fresh_news:
            self._queue_message({News.JOB})

    def _is_own_step(self) -> bool:
        """Return whether the unit took the step itself, or a worker recorded what the unit said."""
        unit = self.dispatch.unit
        said_entries = [entry for entry in self.new_entries if entry.verb != "delivered" or "relayed" in entry.payload]
        if is_viewer_of_unit(self.writer.by, unit) or str(unit.uuid) in list_relayed_units(said_entries):
            return True

        # The office keeps a reopened matter as its own next step.
        return self.facts.standing == Standing.UNSOLVED and self.dispatch.matter.holder_id == unit.pk

    def _is_told_with_merged_matter(self) -> bool:
        """Return whether the message about the unit's other matter, just merged into this one, says it all."""
        if News.MERGED not in self.fresh_news or News.DANGER in self.fresh_news:
            return False

        joined = set(self.facts.merged) - set(self.before.merged)
        merged = Dispatch.objects.filter(unit=self.dispatch.unit, matter__thread__number__in=joined)
        return merged.filter(news_since__isnull=False).exists()

    def _is_finished_in_its_name(self) -> bool:
        """Return whether a worker reported the unit's work as done, naming nobody, and it has no visit planned."""
        return not self.before.visit and str(self.dispatch.unit.uuid) in list_relayed_units(self.new_entries)

    def _follow_seen_facts(self) -> None:
        seen = parse_unit_facts(self.dispatch.seen_facts) or self.before
        if self._is_own_step():
            seen = adopt_changes(seen, before=self.before, after=self.facts)
        if self.facts.is_working and not list_news(seen, self.facts):
            seen = self.facts
        self.dispatch.seen_facts = seen.serialize()

    def _tell_news(self, told: UnitFacts) -> None:
        dispatch = self.dispatch
        had_waiting_news = bool(list_news(told, self.before))
        if self._is_own_step() or self._is_told_with_merged_matter():
            told = adopt_changes(told, before=self.before, after=self.facts)

        waiting = list_news(told, self.facts)
        if self.facts.is_working and not waiting:
            told = self.facts
        dispatch.told_facts = told.serialize()

        unproved = set() if dispatch.news_since is None else parse_news(dispatch.unproved_news)
        unproved = drop_outdated_news(unproved, self.facts)
        unsent = set() if dispatch.sent_ways else parse_news(dispatch.news)
        if waiting and not (dispatch.news_since and waiting <= unsent):
            self._announce(waiting, unproved, unsent)
        elif had_waiting_news and not dispatch.sent_ways:  # some of it may have been taken back
            repeated = unproved if waiting else set()
            dispatch.news = serialize_news(waiting | repeated | unsent & {News.JOB})

        if dispatch.news_since:
            dispatch.unproved_news = serialize_news(unproved)
        if not (waiting or unproved):
            dispatch.news_since = None

    def _announce(self, waiting: set[News], unproved: set[News], unsent: set[News]) -> None:
        """Queue a message; a call or a failure that is still open does not wait for it."""
        dispatch = self.dispatch
        is_handed_anew = not self.before.is_working and dispatch.delivered_at is None
        open_call = dispatch.call_from if dispatch.awaits_proof and not is_handed_anew else None
        self._queue_message(waiting | unproved | unsent & {News.JOB})

        if open_call is None:
            dispatch.failed_way = ""
            dispatch.failure = ""
        else:
            dispatch.call_from = min(open_call, dispatch.call_from)

        dispatch.news_told_at = None
        if waiting == {News.END} and self._is_finished_in_its_name():  # most likely it has just said so: no call
            dispatch.told_facts = dispatch.facts
        else:
            dispatch.news_since = dispatch.news_since or self.now

    def _plan_reminder(self) -> None:
        """Set when the unit is first reminded, anew for each deadline; not on the day that it gets a late one."""
        due = self.facts.running_due
        if due == self.before.running_due and not self.is_first:
            return

        is_late_already = due is not None and due <= self.now
        self.dispatch.remind_from = end_of_day(to_local_date(self.now)) if is_late_already else due
