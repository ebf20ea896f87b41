"""The `AppConfig` of `election`."""

from __future__ import annotations

from django.apps import AppConfig


class ElectionConfig(AppConfig):
    """The election app (选举)."""

    name = "mulin.apps.election"
    label = "election"
    verbose_name = "选举"

    def ready(self) -> None:
        """Register the app's checks, policies, tasks, event handlers and meeting guard with core."""
        from mulin.apps.election import (
            arrangements,
            checks,
            entry_text,
            policies,
            procedures,
            public_texts,
            tasks,
            worklog,
        )
        from mulin.apps.election.actions import date_notices, results, scheduling
        from mulin.apps.election.own_items import list_own_election_items
        from mulin.apps.election.results import register_results
        from mulin.core import events
        from mulin.core.access.own_items import register_own_items
        from mulin.core.meetings.actions.transition import register_guard
        from mulin.core.notifications import appointments, bare_names

        register_own_items("election", list_own_election_items)
        checks.register_checks()
        register_results()
        tasks.register_tasks()
        worklog.register_work_log()
        policies.register_policies()
        entry_text.register_entry_text()
        procedures.register_procedures()
        arrangements.register_arrangement_checks()
        events.subscribe(events.MeetingCalled, scheduling.on_meeting_called)
        events.subscribe(events.PledgeTaken, results.on_pledge_became_matter)
        register_guard(self.label, scheduling.require_organiser_not_candidate)
        appointments.register(date_notices.DATE_WORDING)
        bare_names.register("election", date_notices.list_candidate_and_voter_names)
        public_texts.register_public_texts()
