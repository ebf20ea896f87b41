"""The `AppConfig` of `culture`."""

from __future__ import annotations

from django.apps import AppConfig


class CultureConfig(AppConfig):
    """The app configuration of cultural activities (文化活动)."""

    name = "mulin.apps.culture"
    label = "culture"
    verbose_name = "文化活动"

    def ready(self) -> None:
        """Register activities, associations and lessons with core."""
        from mulin.apps.culture import activities, associations, distances, group_posts, lessons, policies, worklog
        from mulin.apps.culture.actions import date_notices
        from mulin.apps.culture.own_items import register_own_sign_ups
        from mulin.apps.culture.rules.associations import DEFAULT_REQUIREMENTS
        from mulin.core.i18n import stored_titles
        from mulin.core.notifications import appointments
        from mulin.core.takedowns import registry as takedowns

        register_own_sign_ups()
        policies.register_policies()
        group_posts.register_group_posts()
        stored_titles.register(
            *(text for terms in DEFAULT_REQUIREMENTS.values() for text in (*terms.papers, terms.source))
        )

        activities.register_activities()
        associations.register_associations()
        lessons.register_lessons()
        distances.register_distances()
        worklog.register_work_log()
        appointments.register(date_notices.STYLE)

        # Takedowns must not touch the words that seed an activity's lottery; an upload only names files.
        drawn_from = ("culture.Activity.words", "activity_announced.words")
        takedowns.register(self.label, takedowns.PublicTexts(untouched=(*drawn_from, "culture.Upload")))
