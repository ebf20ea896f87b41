"""The `AppConfig` of `rounds`."""

from django.apps import AppConfig


class RoundsConfig(AppConfig):
    """App configuration of tables (登记表)."""

    name = "mulin.apps.rounds"
    label = "rounds"
    verbose_name = "登记表"

    def ready(self) -> None:
        """Register the policies, tasks, history, retention and the filling of forms' gaps."""
        from mulin.apps.rounds import history, policies, reminder_tasks, results, retention, roll_imports, tasks
        from mulin.apps.rounds.actions import answers, following, former_families, note_attempts
        from mulin.apps.rounds.desk import circular_tables, form_tables, note_part
        from mulin.apps.rounds.own_items import list_own_row_items
        from mulin.apps.rounds.queries.resident_filters import register_resident_filters
        from mulin.core import events
        from mulin.core.access.own_items import register_own_items
        from mulin.core.people import note_parts

        register_own_items("rounds", list_own_row_items)
        policies.register_policies()
        results.register_results()
        tasks.register_tasks()
        reminder_tasks.register_reminder_task()
        retention.register_renewal_task()
        history.register_history()
        form_tables.register_gap_filler()
        circular_tables.register_circular_kind()
        register_resident_filters()
        roll_imports.register_undo()
        note_parts.parts_wanted.connect(note_part.list_row_parts)
        note_parts.note_sent.connect(note_part.save_row_parts)
        note_parts.contacts_noted.connect(note_attempts.follow_note_contacts)
        events.subscribe(events.FaultReported, answers.on_fault_reported)
        events.subscribe(events.FamiliesSeparated, former_families.on_families_separated)
        events.subscribe(events.RollEdited, following.on_roll_edited)
