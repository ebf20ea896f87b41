"""The `AppConfig` of `core.people`."""

import warnings
from importlib import import_module

from django.apps import AppConfig
from django.utils.module_loading import autodiscover_modules


class PeopleConfig(AppConfig):
    """The app configuration for residents (居民)."""

    name = "mulin.core.people"
    label = "people"
    verbose_name = "居民"

    def ready(self) -> None:
        """Register the app's policies, personal data, retention rules, tasks, facts and search."""
        from mulin.core import events
        from mulin.core.people import (
            checks,
            community_figures,
            entry_text,
            facts,
            participation,
            policies,
            results,
            search,
            tasks,
        )
        from mulin.core.people.changes import departures
        from mulin.core.people.declarations import contacts, history
        from mulin.core.people.desk import resident_list
        from mulin.core.people.past import erased_counts, erased_lives
        from mulin.core.records import entry_text as records_entry_text

        policies.register_policies()
        results.register_results()
        community_figures.register_figures()
        # A declaration registers itself when its module is imported.
        for module in ("personal_data", "residence", "sensitive", "journal"):
            import_module(f"{self.name}.declarations.{module}")
        with warnings.catch_warnings():  # the search also finds a former path, which nobody has asked for
            warnings.filterwarnings("ignore", "mulin.core.imports.life_events was renamed", DeprecationWarning)
            autodiscover_modules("personal_data", "life_events")

        events.subscribe(events.ConsentWithdrawn, departures.on_consent_withdrawn)
        checks.register_checks()
        contacts.register_contact_record()
        erased_counts.register_count_source(erased_lives.SOURCE, erased_lives.prepare_population_count)
        tasks.register_tasks()
        history.register_history()
        facts.register_builtin_facts()
        search.register_search()
        resident_list.register_export()
        participation.register_participation_indicator()
        records_entry_text.register((entry_text.KIND, entry_text.LIST_KIND), entry_text.describe_people_entry)
