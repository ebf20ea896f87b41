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
from mulin.core.people.models import Person
from mulin.core.refusals import Refusal

State = Help.State


def cancel_help_of_departed(*, now: datetime) -> int:
    """Cancel the future help of people who moved away or died, on either side; return how many.

    Called when the departure is recorded, and by the scheduler for departures that came from an import.
    """
    gone = Q(helper__left_on__isnull=False) | Q(served__left_on__isnull=False)
    ahead = Q(state__in=UNMATCHED_STATES) | Q(state=State.PLANNED, planned_from__gt=now)
    rows = list(Help.objects.filter(gone, ahead))
    for row in rows:
        wanted = row.requested and row.served is not None and row.served.left_on is None
        with transaction.atomic():
            call_off_help(row, still_wanted=wanted, by=SYSTEM, now=now)
    return len(rows)


def on_person_stayed(event: PersonStayed) -> None:
    """Restore help cancelled when a resident was wrongly recorded as gone, unless its time is past or taken."""
    _withdraw_card_closure(event)
    hers = Q(helper__uuid=event.person) | Q(served__uuid=event.person)
    dropped = Help.objects.filter(hers, state=State.DROPPED, decided_at=event.left_at)
    gone = Q(helper__left_on__isnull=False) | Q(served__left_on__isnull=False)
    for row in dropped.exclude(gone).select_for_update(of=("self",)):
        if row.planned_at is None:
            row.state = State.OFFERED if row.helper_id else State.ASKED
        elif row.helper_id and row.planned_from and row.planned_until and row.planned_from > event.at:
            with suppress(Refusal):
                availability.require_helpers_available(
                    [availability.BusyPeriod(row.helper_id, row.planned_from, row.planned_until)]
                )
                row.state = State.PLANNED
                notices.withdraw_pending_notices(row, event.at)
                notices.notify_help_planned(row, event.at)
        if row.state == State.DROPPED and row.requested:
            row.state = State.PLANNED
            row.decided_at = None
            call_off_help(row, still_wanted=True, by=SYSTEM, now=event.at)
        elif row.state != State.DROPPED:
            row.decided_at = None
            row.save(update_fields=["state", "decided_at"])


def _withdraw_card_closure(event: PersonStayed) -> None:
    """Withdraw the application to close the card of a resident who was wrongly recorded as gone."""
    asked = Application.objects.filter(person__uuid=event.person, state=Application.State.ASKED)
    with override("zh-hans"):
        asked.filter(kind=Application.Kind.CLOSE, asked_at__gte=event.left_at).update(
            state=Application.State.REFUSED, why=_("记录已更正，无需办理"), decided_at=event.at, decided_by=SYSTEM.ref
        )


def on_people_moved(event: PeopleMoved) -> None:
    """Move people's cards, open applications, requests and offers to the place where they now live."""
    for model, name, rows in (
        (Holder, "person", Holder.objects.all()),
        (Application, "person", Application.objects.filter(state=Application.State.ASKED)),
        (Help, "served", Help.objects.filter(state=State.ASKED)),
        (Help, "helper", Help.objects.filter(state=State.OFFERED)),
    ):
        keys = list(rows.filter(**{f"{name}__uuid__in": event.people}).values_list("pk", flat=True))
        home = Person.objects.filter(pk=OuterRef(name)).values("place_path")
        model.objects.filter(pk__in=keys).update(place_path=Subquery(home))


def on_person_left(event: PersonLeft) -> None:
    """Cancel the future help of a person who moved away or died."""
    cancel_help_of_departed(now=event.at)
