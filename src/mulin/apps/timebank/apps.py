"""The `AppConfig` of `timebank`."""

from django.apps import AppConfig
from django.db.models.signals import post_migrate
from django.utils.translation import gettext_lazy as _


class TimebankConfig(AppConfig):
    """App configuration of the time bank (爱心储蓄卡)."""

    name = "mulin.apps.timebank"
    label = "timebank"
    verbose_name = "爱心储蓄卡"

    def ready(self) -> None:
        """Register the app's policies, ledger guards, checks and event handlers."""
        from mulin.apps.timebank import (
            checks,
            community_figures,
            figures,
            history,
            ledger_store,
            policies,
            profile,
            public_texts,
            results,
            tasks,
        )
        from mulin.apps.timebank.actions import (
            claims,
            corrections,
            departures,
            helping,
            notices,
            objections,
            past_help,
            rule_sets,
        )
        from mulin.apps.timebank.actions.book_delivery import on_book_delivery_cancelled, on_book_delivery_wanted
        from mulin.apps.timebank.own_items import list_own_help_items
        from mulin.apps.timebank.queries import cards, helps
        from mulin.core import events
        from mulin.core.access.own_items import register_own_items
        from mulin.core.imports.undo import handlers
        from mulin.core.notifications import appointments
        from mulin.core.people import availability, guests, search

        register_own_items("timebank", list_own_help_items)
        ledger_store.register_ledger_append_only_triggers()
        results.register_results()
        community_figures.register_figures()
        policies.register_policies()
        public_texts.register_public_texts()
        history.register_history()
        profile.register_profile()
        figures.register_figures()
        checks.register_checks()
        tasks.register_tasks()

        post_migrate.connect(rule_sets.create_initial_rules, sender=self)
        events.subscribe(events.HelpConfirmed, claims.on_help_confirmed)
        events.subscribe(events.ServiceRecorded, past_help.on_service_recorded)
        events.subscribe(events.PersonLeft, departures.on_person_left)
        events.subscribe(events.PersonStayed, departures.on_person_stayed)
        events.subscribe(events.PeopleMoved, departures.on_people_moved)
        events.subscribe(events.BringingWanted, on_book_delivery_wanted)
        events.subscribe(events.BringingCalledOff, on_book_delivery_cancelled)
        events.subscribe(events.VisitDenied, objections.on_visit_denied)
        events.subscribe(events.VisitMoved, corrections.on_visit_moved)

        search.register_card_number_lookup(self.label, cards.find_person_id_by_card)
        handlers.register_in_use_reason("timebank.Holder", _("已有爱心储蓄卡"))
        availability.register("timebank", helps.list_helper_busy_periods)
        availability.register_booking_remark("timebank", helping.describe_missing_time_bank_rules)
        guests.register_activity_source("timebank", helps.list_volunteer_ids_to_keep)
        appointments.register(notices.TO_RECIPIENT, notices.TO_HELPER)
