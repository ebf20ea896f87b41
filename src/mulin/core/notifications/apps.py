"""The `AppConfig` of `core.notifications`."""

from django.apps import AppConfig


class NotificationsConfig(AppConfig):
    """App configuration for notifying residents (通知居民)."""

    name = "mulin.core.notifications"
    label = "notifications"
    verbose_name = "通知居民"

    def ready(self) -> None:
        """Register the policies, personal data, retention, delivery job and consent handler of notifications."""
        from mulin.core import events
        from mulin.core.notifications import (
            actions,
            arrangement_checks,
            contacts,
            delivery,
            direct_recipients,
            merging,
            personal_data,
            policies,
            profile,
            receipts,
            retention,
            tasks,
        )

        policies.register_policies()
        arrangement_checks.register_setback_policy()
        personal_data.register_personal_data()
        merging.register_merging()
        retention.register_retention()
        delivery.register_delivery_job()
        receipts.register_receipt_job()
        tasks.register_tasks()
        profile.register_profile_sections()
        contacts.register(direct_recipients.APP, direct_recipients.resolve_person_and_unit_contacts)
        events.subscribe(events.ConsentWithdrawn, actions.on_consent_withdrawn)
