"""The `AppConfig` of `core.access`."""

from django.apps import AppConfig


class AccessConfig(AppConfig):
    """The app configuration for sign-in and access (登录)."""

    name = "mulin.core.access"
    label = "access"
    verbose_name = "登录"

    def ready(self) -> None:
        """Register the app's policies, personal data, retention rules, append-only tables and checks."""
        from django.contrib.auth.signals import user_logged_in  # noqa: PLC0415

        from mulin.core.access import (  # noqa: PLC0415
            checks,
            entry_text,
            grid_workers,
            merging,
            models,
            naming,
            personal_data,
            policies,
            profile,
            queries,
            retention,
            sessions,
        )
        from mulin.core.access.actions.looks import record_looks  # noqa: PLC0415
        from mulin.core.people import access_log, search  # noqa: PLC0415
        from mulin.core.people import entry_text as people_entry_text  # noqa: PLC0415
        from mulin.core.records import appendonly  # noqa: PLC0415
        from mulin.core.records import entry_text as records_entry_text  # noqa: PLC0415

        policies.register()
        personal_data.register()
        merging.register()
        profile.register()
        grid_workers.register()
        retention.register()
        appendonly.register_append_only_model(models.Look, gone=models.LookTombstone)
        appendonly.register_append_only_model(models.LookSeal)
        appendonly.register_append_only_model(models.LookTombstone)
        checks.register_own()
        records_entry_text.register(("access",), entry_text.tell)
        access_log.register(record_looks)
        search.register_number_lookup(self.label, queries.holder)
        people_entry_text.register_name_lookup(self.label, naming.names)
        user_logged_in.connect(sessions.begin)
