"""The `AppConfig` of `sheets`."""

from django.apps import AppConfig


class SheetsConfig(AppConfig):
    """The app configuration for filling in higher authorities' forms from the resident roll."""

    name = "mulin.apps.sheets"
    label = "sheets"
    verbose_name = "填表"

    def ready(self) -> None:
        """Register the policies, retention, kind of circular, job, event handler and resident's link."""
        from mulin.apps.sheets import event_forms, policies, profile, results, retention, visit_rows
        from mulin.apps.sheets.actions import fills, uploads
        from mulin.apps.sheets.desk import collection
        from mulin.core import events

        policies.register_policies()
        uploads.register_conversion_job()
        retention.register_retention()
        results.register_results()
        collection.register_circular_kind()
        profile.register_resident_profile_section()
        event_forms.register_event_forms()
        visit_rows.register_visit_rows()
        events.subscribe(events.FormRoundExtended, fills.on_form_round_extended)
