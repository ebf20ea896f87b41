"""The `AppConfig` of `core.notifications`."""

from django.apps import AppConfig


class NotificationsConfig(AppConfig):
    """App configuration for notifying residents (通知居民)."""

    name = "mulin.core.notifications"
    label = "notifications"
    verbose_name = "通知居民"

    def ready(self) -> None:
        """Register the policies, delivery job and event handlers of notifications."""
        from mulin.core import events
        from mulin.core.notifications import (
            actions,
            arrangement_checks,
            channel_changes,
            contacts,
            data_request_answers,
            delivery,
            direct_recipients,
            kinds,
            policies,
            profile,
            receipts,
            tasks,
        )
        from mulin.core.records import entry_text

        entry_text.register((channel_changes.KIND,), channel_changes.describe_channel_entry)
        policies.register_policies()
        arrangement_checks.register_setback_policy()
        delivery.register_delivery_job()
        receipts.register_receipt_job()
        tasks.register_tasks()
        profile.register_profile_sections()
        contacts.register(direct_recipients.APP, direct_recipients.resolve_person_and_unit_contacts)
        events.subscribe(events.ConsentWithdrawn, actions.on_consent_withdrawn)
        kinds.register(data_request_answers.ANSWER)
        events.subscribe(events.DataRequestChanged, data_request_answers.on_data_request_changed)
