"""The `AppConfig` of the checklist."""

from django.apps import AppConfig


class ChecklistConfig(AppConfig):
    """The Django app of the setup checklist."""

    name = "mulin.checklist"
    label = "checklist"
    verbose_name = "开通清单"

    def ready(self) -> None:
        """Make the checklist the administrator's landing page while setup is unfinished."""
        from mulin.checklist import progress
        from mulin.core import events
        from mulin.core.access import pending_sign_in
        from mulin.core.imports.desk import history_views

        events.subscribe(events.FirstAdminCreated, progress.on_first_admin_created)
        pending_sign_in.register_landing_page(progress.choose_landing_page)
        history_views.register_next_step(self.label, progress.find_checklist_link)
