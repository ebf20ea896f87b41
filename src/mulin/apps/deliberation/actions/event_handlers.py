"""Event handlers that keep resolutions in step with their matters and stop a meeting closing on open motions."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import datetime

from django.utils.translation import gettext as _

from mulin.apps.deliberation.actions import duty_notices, notifying
from mulin.apps.deliberation.actions.adopted_drafts import on_adopted_draft_changed
from mulin.apps.deliberation.actions.remarks import on_remark_registered_as_voice
from mulin.apps.deliberation.actions.resolution_transaction import resolution_transaction
from mulin.apps.deliberation.actions.vote_counts import on_meeting_sitting_changed
from mulin.apps.deliberation.models import Duty, Motion, ResolvedMatter
from mulin.apps.deliberation.rules.state import OPEN
from mulin.core import events
from mulin.core.events import (
    CommitmentDelivered,
    DeliveryTakenBack,
    MatterClosed,
    MatterDelivered,
    MatterReopened,
    MeetingClosing,
)
from mulin.core.gate import SYSTEM
from mulin.core.notifications import retracting
from mulin.core.notifications.models import Notification
from mulin.core.refusals import Refusal

_ACTIVE_STATES = ("in_force", "delivered", "evaluated")


def _record_matter_event_on_resolutions(
    matter_number: str, verb: str, at: datetime, *, notify_unfeasible: bool = False, **facts: bool
) -> None:
    """Record a matter's event on every active resolution that covers the matter; `facts` go into the entry."""
    for resolution_number in _list_active_resolution_numbers(matter_number):
        with resolution_transaction(resolution_number, by=SYSTEM, now=at, check_permission=False) as locked:
            locked.apply_entry(verb, {"number": matter_number, **facts})
            if notify_unfeasible:
                notifying.notify_duties_unfeasible(locked, matter_number)


def _list_active_resolution_numbers(matter_number: str) -> Iterable[str]:
    """Return the register numbers of the active resolutions that cover a matter."""
    resolved_matters = ResolvedMatter.objects.filter(number=matter_number, resolution__state__in=_ACTIVE_STATES)
    return resolved_matters.order_by("resolution").values_list("resolution__thread__number", flat=True)


def on_commitment_delivered(event: CommitmentDelivered) -> None:
    """Mark a resolution's duty as done when the commitment made from it is delivered."""
    duty = Duty.objects.filter(uuid=event.commitment, done_at=None, resolution__state__in=_ACTIVE_STATES).first()
    if duty is None:
        return

    number = duty.resolution.thread.number
    with resolution_transaction(number, by=SYSTEM, now=event.at, check_permission=False) as locked:
        locked.apply_entry("duty_kept", {"duty": event.commitment})
        notifying.notify_duty_done(locked, event.commitment)


def on_matter_delivered(event: MatterDelivered) -> None:
    """Record on a matter's resolutions that all of the matter's commitments are delivered."""
    _record_matter_event_on_resolutions(event.number, "matter_delivered", event.at)


def on_delivery_taken_back(event: DeliveryTakenBack) -> None:
    """Reopen the duties that a mistaken delivery had ended, and correct the news that they were done."""
    for number in _list_active_resolution_numbers(event.number):
        with resolution_transaction(number, by=SYSTEM, now=event.at, check_permission=False) as locked:
            done_duties = Duty.objects.filter(resolution=locked.row, uuid__in=event.commitments, done_at__isnull=False)
            done_at_by_duty = {
                str(duty_uuid): at for duty_uuid, at in done_duties.order_by("pk").values_list("uuid", "done_at")
            }
            entries = locked.writer.list_thread_entries(locked.row.thread)
            was_reopened = any(
                entry.verb == "matter_reopened" and entry.payload["number"] == event.number for entry in entries
            )

            # `stands` is the state to which the matter returns in this resolution.
            matter_state = "reopened" if was_reopened else ""
            payload = {"number": event.number, "duties": list(done_at_by_duty), "stands": matter_state}
            locked.apply_entry("delivery_taken_back", payload)

            # The news of a duty is recognised by its time, which is the moment when the duty was done.
            mistaken_news = Notification.objects.filter(about=number, at__in=filter(None, done_at_by_duty.values()))
            mistaken_news = mistaken_news.exclude(kind=duty_notices.KIND)
            retracting.retract_notifications(
                mistaken_news, text=f"更正：决议 {number} 中此前通知已办结的一项登记有误，仍在办理中。", now=event.at
            )


def on_matter_closed(event: MatterClosed) -> None:
    """Record on a matter's resolutions that it is closed, whether or not those who raised it evaluated it."""
    is_unfeasible = event.outcome == "explained"  # the matter was closed with an explanation of why it cannot be done
    facts = {"explained": True} if is_unfeasible else {}
    _record_matter_event_on_resolutions(
        event.number, "matter_closed", event.at, notify_unfeasible=is_unfeasible, **facts
    )


def on_matter_reopened(event: MatterReopened) -> None:
    """Record on a matter's resolutions that the residents who raised the matter reopened it as unsolved."""
    _record_matter_event_on_resolutions(event.number, "matter_reopened", event.at)


def on_matter_verdict_undone(event: events.MatterVerdictUndone) -> None:
    """Return a matter's resolutions to where they stood before a resident's mistaken evaluation."""
    # The two facts describe the matter before that evaluation: whether it was closed already, and whether it had been
    # explained as unfeasible.
    _record_matter_event_on_resolutions(
        event.number, "matter_verdict_undone", event.at, closed=event.closed, unfeasible=event.explained
    )

    # The mistaken evaluation may have caused notifications about these resolutions, which are recognised by their time.
    # They are retracted whatever state a resolution is in now, so this query is not limited to the active ones.
    resolved_matters = ResolvedMatter.objects.filter(number=event.number)
    for number in resolved_matters.values_list("resolution__thread__number", flat=True):
        announcements = retracting.list_notifications_created_at(number, event.decided_at)
        announcements = announcements.exclude(kind=duty_notices.KIND)
        retracting.retract_notifications(
            announcements, text=f"决议 {number} 的上一条通知有误（反映人误操作），请忽略。", now=event.at
        )


def on_meeting_closing(event: MeetingClosing) -> None:
    """Refuse to close a meeting while a motion is neither voted on nor withdrawn."""
    open_motions = Motion.objects.filter(meeting__thread__number=event.meeting, state__in=OPEN).order_by("pk")
    text = open_motions.values_list("text", flat=True).first()
    if text is not None:
        raise Refusal(_("以下动议尚未表决或撤回：%(text)s") % {"text": text[:60]})


def register_event_handlers() -> None:
    """Subscribe to the events of residents' reports (voices), matters, drafts and meetings."""
    events.subscribe(events.RemarkHeard, on_remark_registered_as_voice)
    events.subscribe(CommitmentDelivered, on_commitment_delivered)
    events.subscribe(MatterDelivered, on_matter_delivered)
    events.subscribe(DeliveryTakenBack, on_delivery_taken_back)
    events.subscribe(MatterClosed, on_matter_closed)
    events.subscribe(MatterReopened, on_matter_reopened)
    events.subscribe(events.MatterVerdictUndone, on_matter_verdict_undone)
    events.subscribe(events.AdoptedDraftChanged, on_adopted_draft_changed)
    events.subscribe(MeetingClosing, on_meeting_closing)
    events.subscribe(events.SittingChanged, on_meeting_sitting_changed)
