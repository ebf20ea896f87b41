"""The effect on help of moves, departures and deaths, and of correcting a mistaken departure."""

from __future__ import annotations

from contextlib import suppress
from datetime import datetime

from django.db import transaction
from django.db.models import OuterRef, Q, Subquery
from django.utils.translation import gettext as _
from django.utils.translation import override

from mulin.apps.timebank.actions import notices
from mulin.apps.timebank.actions.helping import UNMATCHED_STATES, call_off_help
from mulin.apps.timebank.models import Application, Help, Holder
from mulin.core.events import PeopleMoved, PersonLeft, PersonStayed
from mulin.core.gate import SYSTEM
from mulin.core.people import availability
from mulin.core.people.former_residents import build_taking_part_filter
from mulin.core.people.models import Person
from mulin.core.refusals import Refusal

State = Help.State


def cancel_help_of_departed(*, now: datetime) -> int:
    """Cancel the future help of people who moved away or died, on either side; return how many.

    Called when the departure is recorded, and by the scheduler for departures that came from an import.
    """
    both_take_part = build_taking_part_filter(column="helper") & build_taking_part_filter(column="served")
    is_upcoming = Q(state__in=UNMATCHED_STATES) | Q(state=State.PLANNED, planned_from__gt=now)
    help_sessions = list(Help.objects.filter(is_upcoming).exclude(both_take_part))
    for help_session in help_sessions:
        recipient = help_session.served
        still_wanted = help_session.requested and recipient is not None and not recipient.has_stopped_taking_part
        with transaction.atomic():
            call_off_help(help_session, still_wanted=still_wanted, by=SYSTEM, now=now)
    return len(help_sessions)


def on_person_stayed(event: PersonStayed) -> None:
    """Restore help cancelled when a resident was wrongly recorded as gone, unless its time is past or taken."""
    _withdraw_card_closure(event)

    # `event.left_at` is the moment at which the departure was recorded. Help that was cancelled because of it has
    # exactly that moment as its `decided_at`, which tells it from help that was cancelled for other reasons.
    involves_person = Q(helper__uuid=event.person) | Q(served__uuid=event.person)
    dropped_sessions = Help.objects.filter(involves_person, state=State.DROPPED, decided_at=event.left_at)
    both_take_part = build_taking_part_filter(column="helper") & build_taking_part_filter(column="served")

    for help_session in dropped_sessions.filter(both_take_part).select_for_update(of=("self",)):
        if _try_to_restore_help(help_session, event.at):
            help_session.decided_at = None
            help_session.save(update_fields=["state", "decided_at"])
        elif help_session.requested:  # the recipient had asked for this help, and so still needs it
            _reopen_as_request(help_session, event.at)


def _reopen_as_request(help_session: Help, now: datetime) -> None:
    """Turn dropped help whose plan cannot be restored into an open request for a new helper."""
    # `call_off_help` clears the plan and tells both sides, but it reopens only PLANNED help.
    help_session.state = State.PLANNED
    help_session.decided_at = None
    call_off_help(help_session, still_wanted=True, by=SYSTEM, now=now)


def _try_to_restore_help(help_session: Help, now: datetime) -> bool:
    """Give dropped help its former state back, unsaved; return whether that was possible."""
    if help_session.planned_at is None:  # it was an offer or a request that had not been matched
        help_session.state = State.OFFERED if help_session.helper_id else State.ASKED
        return True
    return _restore_plan_if_possible(help_session, now)


def _restore_plan_if_possible(help_session: Help, now: datetime) -> bool:
    """Set dropped help to PLANNED, unsaved, if its time lies ahead and its helper is free; return whether it was."""
    starts = help_session.planned_from
    ends = help_session.planned_until
    if not (help_session.helper_id and starts and ends):
        return False
    if starts <= now:
        return False

    with suppress(Refusal):  # raised if the helper is no longer free
        availability.require_helpers_available([availability.BusyPeriod(help_session.helper_id, starts, ends)])
        help_session.state = State.PLANNED
        notices.withdraw_pending_notices(help_session, now)
        notices.notify_help_planned(help_session, now)
    return help_session.state == State.PLANNED


def _withdraw_card_closure(event: PersonStayed) -> None:
    """Withdraw the application to close the card of a resident who was wrongly recorded as gone."""
    open_applications = Application.objects.filter(person__uuid=event.person, state=Application.State.ASKED)
    was_typed_since = Q(asked_at__gte=event.left_at) | Q(ask_recorded_at__gte=event.left_at)
    with override("zh-hans"):
        open_applications.filter(was_typed_since, kind=Application.Kind.CLOSE).update(
            state=Application.State.REFUSED, why=_("记录已更正，无需办理"), decided_at=event.at, decided_by=SYSTEM.ref
        )


def on_people_moved(event: PeopleMoved) -> None:
    """Move people's cards, open applications, requests and offers to the place where they now live."""
    for model, person_field, movable_records in (
        (Holder, "person", Holder.objects.all()),
        (Application, "person", Application.objects.filter(state=Application.State.ASKED)),
        (Help, "served", Help.objects.filter(state=State.ASKED)),
        (Help, "helper", Help.objects.filter(state=State.OFFERED)),
    ):
        record_ids = list(
            movable_records.filter(**{f"{person_field}__uuid__in": event.people}).values_list("pk", flat=True)
        )
        home_path = Person.with_guests.filter(pk=OuterRef(person_field)).values("place_path")
        model.objects.filter(pk__in=record_ids).update(place_path=Subquery(home_path))


def on_person_left(event: PersonLeft) -> None:
    """Cancel the future help of a person who moved away or died."""
    cancel_help_of_departed(now=event.at)
