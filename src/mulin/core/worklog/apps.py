"""The `AppConfig` of `core.worklog`."""

from __future__ import annotations

from django.apps import AppConfig


class WorklogConfig(AppConfig):
    """The app configuration of the work log (工作台账)."""

    name = "mulin.core.worklog"
    label = "worklog"
    verbose_name = "工作台账"

    def ready(self) -> None:
        """Register the work log's job, rules, summary paragraph and event handlers."""
        from mulin.core.people.past.erased_counts import register_count_source
        from mulin.core.worklog import (
            archive,
            community_figures,
            entry_text,
            erased_members,
            party_rules,
            reports,
            results,
        )

        archive.register_archive_job()
        results.register_results()
        community_figures.register_figures()
        entry_text.register_entry_text()
        party_rules.register_party_rules()
        reports.register_event_handlers()
        register_count_source("worklog", erased_members.prepare_member_count)
