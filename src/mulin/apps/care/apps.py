"""The `AppConfig` of `care`."""

from django.apps import AppConfig


class CareConfig(AppConfig):
    """App configuration of paired neighbour care (结对帮扶)."""

    name = "mulin.apps.care"
    label = "care"
    verbose_name = "帮扶"

    def ready(self) -> None:
        """Register the app's policies, retention, figures, jobs, checks and event handlers."""
        from mulin.apps.care import (
            checks,
            community_figures,
            distances,
            entry_text,
            figures,
            helper_items,
            history,
            paper,
            policies,
            profile,
            public_texts,
            results,
            retention,
            tasks,
            visit_findings,
        )
        from mulin.apps.care.actions import (
            alarms,
            care_thread,
            contact_notices,
            emergency,
            notices,
            pair_ending,
            pairing_job,
            reopening,
            visits,
            wrong_person,
        )
        from mulin.apps.care.desk import call_back_part, note_part
        from mulin.apps.care.imports import import_types
        from mulin.apps.care.own_items import list_received_care_items
        from mulin.apps.care.queries import pairs, weekly_visits
        from mulin.core import events
        from mulin.core.access.own_items import register_own_items
        from mulin.core.exports import pdf_response
        from mulin.core.notifications import appointments, contacts, kinds
        from mulin.core.people import availability, guests, note_parts
        from mulin.core.worklog.signals import findings_wanted

        register_own_items("care", list_received_care_items)
        policies.register_policies()
        results.register_results()
        community_figures.register_figures()
        import_types.register_imports()
        public_texts.register_public_texts()
        history.register_history()
        profile.register_profile()
        retention.register_retention()
        entry_text.register_entry_text()
        figures.register_figures()
        distances.register_distances()
        checks.register_checks()
        tasks.register_tasks()
        pair_ending.register_event_handlers()
        note_parts.parts_wanted.connect(note_part.list_alarm_parts)
        note_parts.note_sent.connect(note_part.save_alarm_parts)
        note_parts.parts_wanted.connect(call_back_part.list_call_back_parts)
        note_parts.note_sent.connect(call_back_part.save_call_back_parts)
        note_parts.note_retracted.connect(reopening.reopen_noted_follow_ups)
        note_parts.note_retracted.connect(reopening.reopen_noted_call_backs)
        findings_wanted.connect(visit_findings.map_visit_findings)
        events.subscribe(events.HelpReviewed, visits.on_timebank_hours_reviewed)
        events.subscribe(events.HelpMoved, wrong_person.on_timebank_hours_corrected)
        events.subscribe(events.ContactsChanged, alarms.on_contacts_changed)
        pairing_job.register_pairing_job()
        register_own_items("care.helper", helper_items.list_helper_items)
        contacts.register(care_thread.KIND, emergency.find_emergency_reviewers)
        contacts.register(contact_notices.APP, contact_notices.find_asked_contacts)
        kinds.register(contact_notices.ASKED)
        pdf_response.register_large_print_check(self.label, paper.has_poor_eyesight)
        availability.register("care", weekly_visits.list_helper_busy_periods)
        guests.register_activity_source("care", pairs.list_helper_ids_to_keep)
        appointments.register(notices.TO_HOME, notices.TO_HELPER)
