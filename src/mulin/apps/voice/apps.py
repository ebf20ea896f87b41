"""The `AppConfig` of `voice`."""

from django.apps import AppConfig
from django.db.models.signals import post_migrate


class VoiceConfig(AppConfig):
    """The app for voices, matters, commitments and evaluations."""

    name = "mulin.apps.voice"
    label = "voice"
    verbose_name = "民声"

    def ready(self) -> None:
        """Register the app's policies, retention, search, checks, tasks and event handlers."""
        from mulin.apps.voice import (
            address_book,
            attention_tasks,
            checks,
            deadline_tasks,
            defaults,
            distances,
            figures,
            group_posts,
            history,
            news,
            own_items,
            petitions,
            policies,
            profile,
            public_text_tasks,
            public_texts,
            results,
            retention,
            search,
            step_tasks,
            tasks,
            ticket_rows,
        )
        from mulin.apps.voice.actions import (
            consent,
            consequences,
            dispatch_backfill,
            faults,
            help_calls,
            meetings,
            next_steps,
            notifying,
            projection,
            speakers,
        )
        from mulin.apps.voice.imports import import_types
        from mulin.apps.voice.queries import pre_meeting_input, timeline, voices
        from mulin.core import events
        from mulin.core.meetings.pre_meeting_input import register as register_meeting_input
        from mulin.core.notifications import contacts, kinds
        from mulin.core.people import search as people
        from mulin.core.records import entry_text

        policies.register_policies()
        address_book.register_address_book()
        results.register_results()
        import_types.register_imports()
        group_posts.register_group_posts()
        contacts.register(notifying.APP, notifying.get_speaker_contacts)
        for kind in (notifying.ASSESSMENT, notifying.KEPT_SAY, notifying.TAKEN_IN, notifying.ME_TOO_NEWS):
            kinds.register(kind)
        history.register_history()
        own_items.register_own_reports()
        profile.register_profile()
        retention.register_retention()
        search.register_search()
        figures.register_figures()
        ticket_rows.register_ticket_rows()
        distances.register_distances()
        petitions.register_petitions()
        _register_jobs()
        post_migrate.connect(defaults.create_voice_defaults, sender=self)
        post_migrate.connect(projection.backfill_matter_rounds, sender=self)
        post_migrate.connect(dispatch_backfill.backfill_dispatch_facts, sender=self)
        post_migrate.connect(next_steps.backfill_next_steps, sender=self)
        checks.register_checks()
        news.register_news()
        tasks.register_tasks()
        attention_tasks.register_attention_tasks()
        public_text_tasks.register_public_text_tasks()
        deadline_tasks.register_deadline_tasks()
        step_tasks.register_step_tasks()
        meetings.subscribe_to_meeting_events()
        speakers.subscribe_to_people_events()
        events.subscribe(events.HelpCalled, help_calls.on_help_called)
        events.subscribe(events.GroupDissolved, consequences.on_group_dissolved)
        events.subscribe(events.FaultFound, faults.on_fault_found)
        events.subscribe(events.ConsentWithdrawn, consent.on_consent_withdrawn)
        register_meeting_input(self.label, pre_meeting_input.list_pre_meeting_voices)
        people.register_phone_lookup(self.label, voices.list_speakers_by_given_phone)
        entry_text.register(("voice", "matter"), timeline.describe_voice_entry)
        public_texts.register_public_texts()


def _register_jobs() -> None:
    from mulin.apps.voice.actions import (
        alarms,
        classifier_training,
        dispatch_sending,
        help_calls,
        overdue_notices,
        recordings,
        transcripts,
    )
    from mulin.apps.voice.wechat import media

    alarms.register_alarm_job()
    classifier_training.register_training_job()
    dispatch_sending.register_dispatch_jobs()
    help_calls.register_help_call_job()
    media.register_media_job()
    overdue_notices.register_overdue_reminder_job()
    recordings.register_audio_conversion_job()
    transcripts.register_transcription_job()
