"""The effect of departures and merges on a mediation's parties. The mediator's task is in `tasks.py`."""

from __future__ import annotations

from mulin.apps.mediation.models import Case
from mulin.core.meetings.models import Meeting
from mulin.core.notifications.template_fields import format_brief_time
from mulin.core.people import life_events
from mulin.core.people.life_events import DepartureContext, LifeEventHandlers, build_unchanged_link


def _warn_parties_of_departure(work: DepartureContext) -> None:
    """Warn the other parties of a person who died or moved away that their meeting may not take place.

    The meeting is not cancelled, since that could not be undone. The message may go by SMS, so it
    mentions no dispute.
    """
    cases = Case.objects.filter(
        parties__person=work.person, meeting__state=Meeting.State.NOTICED, meeting__starts_at__gt=work.now
    )
    for case in cases.select_related("meeting").distinct().order_by("pk"):
        assert case.meeting and case.meeting.starts_at  # noqa: S101, PT018 - by the filter
        meeting_time = format_brief_time(case.meeting.starts_at)
        work.notify_affected(
            [party.person for party in case.parties.select_related("person") if party.person],
            f"社区与您约在{meeting_time}的会议可能无法举行，出发前请先致电社区确认。",
            undone="此前“会议可能无法举行”的通知有误，请以会议通知为准。",
        )


life_events.register(
    "mediation",
    LifeEventHandlers(
        links=(build_unchanged_link("mediation.Party.person", "only the mediator ends the case, so she gets a task"),),
        end=_warn_parties_of_departure,
    ),
)
