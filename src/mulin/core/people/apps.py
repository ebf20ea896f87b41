"""The `AppConfig` of `core.people`."""

from django.apps import AppConfig
from django.utils.module_loading import autodiscover_modules


class PeopleConfig(AppConfig):
    """The app configuration for residents (居民)."""

    name = "mulin.core.people"
    label = "people"
    verbose_name = "居民"

    def ready(self) -> None:
        """Register the app's policies, personal data, retention rules, tasks, facts and search."""
        from mulin.core.people import (
            contact_data,
            entry_text,
            facts,
            life_event_checks,
            list_desk,
            own_history,
            own_life_events,
            own_merging,
            own_personal_data,
            participation,
            policies,
            residence_data,
            retention,
            search,
            sensitive_data,
            tasks,
        )
        from mulin.core.records import entry_text as records_entry_text

        policies.register_policies()
        own_personal_data.register_personal_data()
        own_merging.register_merging()
        own_life_events.register_life_events()
        autodiscover_modules("life_events")
        life_event_checks.register_checks()
        sensitive_data.register_sensitive_data()
        residence_data.register_residence_data()
        contact_data.register_contact_record()
        retention.register_retention()
        tasks.register_tasks()
        own_history.register_history()
        facts.register_builtin_facts()
        search.register_search()
        list_desk.register_export()
        participation.register_participation_indicator()
        records_entry_text.register((entry_text.KIND, entry_text.LIST_KIND), entry_text.describe_people_entry)
