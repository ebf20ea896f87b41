"""The effect of departures and merges on the rows of `core.people`: delegations end, the rest stays."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime, timedelta

from django.db.models import F, Max, Q, QuerySet
from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.core.dates import to_local_date
from mulin.core.people import life_events
from mulin.core.people.life_events import (
    DepartureContext,
    LifeEventHandlers,
    OnDeparture,
    OnMerge,
    OnUndo,
    PersonLink,
    build_ending_link,
    build_unchanged_link,
)
from mulin.core.people.models import Consent, Delegation, Person, Proof


def build_delegate_vacancy_key(principal: Person) -> str:
    """Return the key (`Vacancy.subject`) of the task to find somebody new to act on a person's behalf."""
    return f"proxy:{principal.uuid}"


def _list_active_delegations(now: datetime) -> QuerySet[Delegation]:
    """Return the delegations that are still in force and whose end can be brought forward."""
    can_end_earlier = Q(ends_on__gt=to_local_date(now)) & Q(ends_on__gt=F("starts_on"))
    return Delegation.objects.filter(Q(ends_on=None) | can_end_earlier)


def _end_delegations(departure: DepartureContext) -> None:
    # A principal who only moved away may still send a delegate to the counter; a death ends that too.
    affected = Q(delegate=departure.person)
    if departure.died:
        affected |= Q(principal=departure.person)

    delegations = _list_active_delegations(departure.now).filter(affected)
    for delegation in delegations.select_related("principal").order_by("pk"):
        # `ends_on` is the last day in force, so it is normally the day before the departure. But a departure may be
        # recorded late, after the delegate has given a consent for the principal. That consent counts only if the
        # delegation covers its day, so the delegation runs until then. It also cannot end before it starts.
        consents = Consent.objects.filter(person=delegation.principal, given_by=delegation.delegate_id)
        last_consent_at = consents.aggregate(at=Max("given_at"))["at"]
        consent_day = to_local_date(last_consent_at) if last_consent_at else delegation.starts_on
        day_before_departure = departure.day - timedelta(days=1)
        last_day = max(delegation.starts_on, day_before_departure, consent_day)
        departure.update_rows(Delegation.objects.filter(pk=delegation.pk), ends_on=last_day)

        principal = delegation.principal
        if principal.left_on is None:
            departure.notify_affected(
                [principal],
                "您的受托人已无法继续代办。如需另行委托，请联系社区。",
                undone="此前通知有误，您的委托仍然有效。",
            )
            departure.open_vacancy(
                build_delegate_vacancy_key(principal),
                "委托代办的人",
                place_path=principal.place_path,
                url=reverse("people:entrust", args=[principal.uuid]),
                url_verb="people.edit",
                concerns=principal,
            )


def _preview_ending_delegations(person: Person, now: datetime) -> Iterator[str]:
    principal_count = _list_active_delegations(now).filter(delegate=person).values("principal").distinct().count()
    if principal_count:
        yield _("受托代办：%(n)s 人") % {"n": principal_count}


def register_life_events() -> None:
    """Declare, for each foreign key to a person, what a departure and a merge do to its rows, and why.

    A departure is a move away (`left`) or a death (`died`). The rows of an unchanged link stay as they are. Those of
    a dormant link stay too, but their queries leave the departed person out. Those of an ending link are ended.

    When two records of one person are merged, the rows move to the record that is kept (`OnMerge.MOVES`, the
    default). With `OnMerge.ONE` they move too, but of two duplicates only one is left, or the merge is refused.
    With `OnMerge.STAYS` they do not move. `running` returns the active rows, which `mulin verify` checks against
    the declaration.
    """
    bookkeeping_reason = "it is about the records, not about her life"
    links = (
        *(
            build_unchanged_link(f"people.{key}", bookkeeping_reason, OnMerge.STAYS)
            for key in ("Merge.other", "Merge.kept", "Different.one", "Different.other")
        ),
        build_unchanged_link("people.Person.merged_into", bookkeeping_reason),
        build_unchanged_link("people.Departure.person", "it is the record of the departure"),
        build_unchanged_link("people.Vacancy.person", "a worker closes it"),
        build_unchanged_link("people.Dwelling.owner", "she owns it wherever she lives, and a worker names the heir"),
        build_unchanged_link("people.FormerValue.person", "it finds her record in an old list"),
        life_events.build_dormant_link("people.RecordReview.person", "nothing is asked about somebody who has left"),
        build_unchanged_link("people.Consent.person", "only she, or an erasure, takes a yes back", OnMerge.ONE),
        build_unchanged_link("people.Consent.given_by", "it counts for the day on which it was given"),
        build_unchanged_link("people.DataRequest.person", "it must still be answered"),
        build_unchanged_link("people.DataRequest.delegate", "it says who came"),
        build_unchanged_link("people.IdentityNumber.person", "it finds her record if she returns", OnMerge.ONE),
        build_unchanged_link("people.Mark.person", "it says what held while she lived here", OnMerge.ONE),
        build_unchanged_link("people.ContactRecord.person", "it says who looked after her", OnMerge.ONE),
        build_unchanged_link("people.HandoverSubject.person", "it says where her data went"),
        build_ending_link(
            "people.Delegation.delegate",
            "the principal is told, and a worker asks for another",
            _list_active_delegations,
        ),
        PersonLink(
            key="people.Delegation.principal",
            left=OnDeparture.STAYS,
            died=OnDeparture.ENDS,
            back=OnUndo.RESTORED,  # when the departure is undone
            merged=OnMerge.MOVES,
            why="whoever has moved away may still send her proxy to the counter",
            running=_list_active_delegations,
        ),
        PersonLink(
            key="people.Proof.person",
            left=OnDeparture.STAYS,
            died=OnDeparture.STAYS,
            back=OnUndo.UNTOUCHED,
            merged=OnMerge.ONE,
            why="a printed certificate can always be checked",
            # Among the certificates of courses, a merged person must not have two that agree in the columns `once`.
            running=lambda _now: Proof.objects.filter(thread__isnull=False),
            once=("thread", "times", "minutes"),
        ),
    )
    # `dated`: `end` writes the departure's date, so it runs again when that date is corrected.
    life_events.register(
        "people", LifeEventHandlers(links, end=_end_delegations, dated=True, preview=_preview_ending_delegations)
    )
