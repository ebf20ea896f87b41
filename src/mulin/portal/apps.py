"""The `AppConfig` of the portal."""

from django.apps import AppConfig
from django.utils.module_loading import autodiscover_modules


class PortalConfig(AppConfig):
    """App configuration for the portal (门面), the pages that span apps."""

    name = "mulin.portal"
    label = "portal"
    verbose_name = "门面"

    def ready(self) -> None:
        """Install plain form error messages, and register indicators, feature switches and menu entries."""
        from mulin.core.practices import actions, registry
        from mulin.core.records import entry_text, tasks
        from mulin.portal import distances, form_errors, list_exports
        from mulin.portal.full_export.job import register_full_export
        from mulin.portal.places import stragglers
        from mulin.portal.practices.catalogue import PRACTICES
        from mulin.portal.practices.tasks import FEATURE_REQUEST

        form_errors.install_plain_error_messages()
        form_errors.install_blank_choice_label()
        distances.register_indicators()
        list_exports.register_export_job()
        register_full_export()
        stragglers.subscribe_to_returns()
        registry.register(*PRACTICES)
        tasks.register(FEATURE_REQUEST)
        entry_text.register((actions.KIND,), actions.describe_feature_switch_entry)
        autodiscover_modules("menu")
        autodiscover_modules("typed_days")
