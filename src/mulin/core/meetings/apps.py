"""The `AppConfig` of `core.meetings`."""

from django.apps import AppConfig
from django.db.models.signals import post_migrate


class MeetingsConfig(AppConfig):
    """App configuration for meetings (会议)."""

    name = "mulin.core.meetings"
    label = "meetings"
    verbose_name = "会议"

    def ready(self) -> None:
        """Register the policies, checks, tasks and event handlers of meetings."""
        from mulin.core import events
        from mulin.core.meetings import (
            arrangements,
            audience,
            checks,
            entry_text,
            notification_texts,
            policies,
            procedure_upgrade,
            tasks,
        )
        from mulin.core.meetings.actions.notifying import STRUCK_OFF
        from mulin.core.meetings.actions.postponing import cancel_meeting_on_verdict_undone
        from mulin.core.meetings.actions.scheduling import request_meeting_on_escalation
        from mulin.core.meetings.models import Attendance
        from mulin.core.meetings.rooms import list_meeting_bookings
        from mulin.core.notifications import appointments, bare_names, kinds
        from mulin.core.people import participation
        from mulin.core.places import bookings
        from mulin.core.records import entry_text as records_entry_text

        policies.register_policies()
        post_migrate.connect(procedure_upgrade.install_shipped_procedures, sender=self)

        records_entry_text.register(("meeting",), entry_text.describe_meeting_entry)
        checks.register_checks()
        arrangements.register_room_availability_check()
        tasks.register_tasks()

        attendee_ids = Attendance.objects.values_list("person", flat=True)
        participation.register("meetings", lambda span: attendee_ids.filter(**span.build_range_lookups("came_at")))
        bookings.register("meetings", list_meeting_bookings)

        events.subscribe(events.MeetingWanted, request_meeting_on_escalation)
        events.subscribe(events.MatterVerdictUndone, cancel_meeting_on_verdict_undone)

        appointments.register(notification_texts.MEETING_WORDING)
        kinds.register(STRUCK_OFF)
        bare_names.register("meetings", audience.find_roll_line_names)
