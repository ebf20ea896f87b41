"""The `AppConfig` of `core.access`."""

from django.apps import AppConfig


class AccessConfig(AppConfig):
    """The app configuration for sign-in and access (登录)."""

    name = "mulin.core.access"
    label = "access"
    verbose_name = "登录"

    def ready(self) -> None:
        """Register the app's policies, retention rules, append-only tables and checks."""
        from django.contrib.auth.signals import user_logged_in

        from mulin.core.access import (
            actor_names,
            checks,
            colleagues,
            entry_text,
            grid_workers,
            handed_steps,
            models,
            policies,
            profile,
            queries,
            retention,
            sessions,
        )
        from mulin.core.access.actions.access_log import write_access_log_rows
        from mulin.core.people import access_log, guests, search
        from mulin.core.people import entry_text as people_entry_text
        from mulin.core.records import appendonly
        from mulin.core.records import entry_text as records_entry_text

        policies.register_policies()
        profile.register_profile_section()
        grid_workers.register_tasks()
        handed_steps.register_tasks()
        retention.register_retention()

        appendonly.register_append_only_model(models.Look, gone=models.LookTombstone)
        appendonly.register_append_only_model(models.LookSeal)
        appendonly.register_append_only_model(models.LookTombstone)

        checks.register_checks()
        records_entry_text.register(("access",), entry_text.describe_access_entry)
        access_log.register(write_access_log_rows)
        search.register_card_number_lookup(self.label, queries.find_card_holder_id)
        people_entry_text.register_name_lookup(self.label, actor_names.get_public_actor_names)
        guests.register_activity_source(self.label, colleagues.list_colleague_record_ids)
        user_logged_in.connect(sessions.on_user_logged_in)
