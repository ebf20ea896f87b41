"""Ending the delegations of a person who has moved away or died."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime, timedelta

from django.db.models import F, Max, Q, QuerySet
from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.core.dates import to_local_date
from mulin.core.people.life_events import DepartureContext
from mulin.core.people.models import Consent, Delegation, Person


def build_delegate_vacancy_key(principal: Person) -> str:
    """Return the key (`Vacancy.subject`) of the task to find somebody new to act on a person's behalf."""
    return f"proxy:{principal.uuid}"


def list_active_delegations(now: datetime) -> QuerySet[Delegation]:
    """Return the delegations that are still in force and whose end can be brought forward."""
    can_end_earlier = Q(ends_on__gt=to_local_date(now)) & Q(ends_on__gt=F("starts_on"))
    return Delegation.objects.filter(Q(ends_on=None) | can_end_earlier)


def end_delegations(departure: DepartureContext) -> None:
    # A principal who only moved away may still send a delegate to the counter; a death ends that too.
    affected = Q(delegate=departure.person)
    if departure.died:
        affected |= Q(principal=departure.person)

    delegations = list_active_delegations(departure.now).filter(affected)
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


def preview_ending_delegations(person: Person, now: datetime) -> Iterator[str]:
    principal_count = list_active_delegations(now).filter(delegate=person).values("principal").distinct().count()
    if principal_count:
        yield _("受托代办：%(n)s 人") % {"n": principal_count}
