"""The `AppConfig` of `voice`."""

from django.apps import AppConfig
from django.db.models.signals import post_migrate


class VoiceConfig(AppConfig):
    """The app for voices, matters, commitments and evaluations."""

    name = "mulin.apps.voice"
    label = "voice"
    verbose_name = "民声"

    def ready(self) -> None:
        """Register the app's policies, personal data, retention, search, checks, tasks and event handlers."""
        from mulin.apps.voice import (  # noqa: PLC0415
            checks,
            dealings,
            defaults,
            distances,
            figures,
            group_posts,
            merging,
            news,
            owed,
            owed_clocks,
            personal_data,
            petitions,
            policies,
            profile,
            retention,
            search,
            ticket_rows,
        )
        from mulin.apps.voice.actions import (  # noqa: PLC0415
            consent,
            learning,
            meetings,
            passing_on,
            projection,
            recordings,
            speakers,
        )
        from mulin.apps.voice.queries import beforehand, timeline, voices  # noqa: PLC0415
        from mulin.apps.voice.wechat import media  # noqa: PLC0415
        from mulin.core import events  # noqa: PLC0415
        from mulin.core.meetings.beforehand import register as register_meeting_input  # noqa: PLC0415
        from mulin.core.notifications import contacts, kinds  # noqa: PLC0415
        from mulin.core.people import search as people  # noqa: PLC0415
        from mulin.core.records import entry_text  # noqa: PLC0415

        policies.register()
        group_posts.register()
        contacts.register(passing_on.APP, passing_on.contacts)
        kinds.register(passing_on.ASSESSMENT)
        learning.register()
        recordings.register()
        personal_data.register()
        merging.register()
        dealings.register()
        profile.register()
        retention.register()
        search.register()
        figures.register()
        ticket_rows.register()
        distances.register()
        petitions.register()
        media.register()
        post_migrate.connect(defaults.provide, sender=self)
        post_migrate.connect(projection.provide_rounds, sender=self)
        checks.register()
        news.register()
        owed.register()
        owed_clocks.register()
        meetings.subscribe()
        speakers.subscribe()
        events.subscribe(events.ConsentWithdrawn, consent.on_consent_withdrawn)
        register_meeting_input(self.label, beforehand.sent)
        people.register_phone_lookup(self.label, voices.gave)
        entry_text.register(("voice", "matter"), timeline.tell)
