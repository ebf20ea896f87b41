"""The effect of departures and merges on the rows of `core.people`: delegations end, the rest stays."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime, timedelta

from django.db.models import F, Max, Q, QuerySet
from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.core.people import life_events
from mulin.core.people.life_events import Back, Departing, Gone, Link, Merged, Part, ends, stays
from mulin.core.people.models import Consent, Delegation, Person, Proof
from mulin.core.records.days import local_day


def name_proxy_vacancy(principal: Person) -> str:
    """Return the `Vacancy.subject` of the task to find a person a new delegate."""
    return f"proxy:{principal.uuid}"


def _find_running(now: datetime) -> QuerySet[Delegation]:
    """Return the delegations that can still be ended; one that ends on its first day cannot end sooner."""
    return Delegation.objects.filter(Q(ends_on=None) | Q(ends_on__gt=local_day(now)) & Q(ends_on__gt=F("starts_on")))


def _end_delegations(work: Departing) -> None:
    # A principal who only moved away may still send a delegate to the counter; a death ends that too.
    hers = Q(delegate=work.person) | (Q(principal=work.person) if work.died else Q(pk__in=[]))
    for row in _find_running(work.now).filter(hers).select_related("principal").order_by("pk"):
        # A yes that the proxy gave counts only if the delegation covered its day.
        given = Consent.objects.filter(person=row.principal, given_by=row.delegate_id).aggregate(at=Max("given_at"))
        last = max(
            row.starts_on, work.day - timedelta(days=1), local_day(given["at"]) if given["at"] else row.starts_on
        )
        work.update_rows(Delegation.objects.filter(pk=row.pk), ends_on=last)
        principal = row.principal
        if principal.left_on is None:
            work.notify_affected(
                [principal],
                "您委托的人不能再替您办事了。要另请一位，请告诉社区。",
                undone="先前通知错了：您的委托照旧有效。",
            )
            work.open_vacancy(
                name_proxy_vacancy(principal),
                "委托代办的人",
                place_path=principal.place_path,
                url=reverse("people:entrust", args=[principal.uuid]),
                url_verb="people.edit",
                concerns=principal,
            )


def _preview(person: Person, now: datetime) -> Iterator[str]:
    if n := _find_running(now).filter(delegate=person).values("principal").distinct().count():
        yield _("替别人代办：%(n)s 位") % {"n": n}


def register() -> None:
    of_records = "it is about the records, not about her life"
    links = (
        *(
            stays(f"people.{key}", of_records, Merged.STAYS)
            for key in ("Merge.other", "Merge.kept", "Different.one", "Different.other")
        ),
        stays("people.Person.merged_into", of_records),
        stays("people.Departure.person", "it is the record of the departure"),
        stays("people.Vacancy.person", "a worker closes it"),
        stays("people.Consent.person", "only she, or an erasure, takes a yes back", Merged.ONE),
        stays("people.Consent.given_by", "it counts for the day on which it was given"),
        stays("people.DataRequest.person", "it must still be answered"),
        stays("people.DataRequest.delegate", "it says who came"),
        stays("people.IdentityNumber.person", "it finds her record if she returns", Merged.ONE),
        stays("people.Mark.person", "it says what held while she lived here", Merged.ONE),
        stays("people.HandoverSubject.person", "it says where her data went"),
        ends("people.Delegation.delegate", "the principal is told, and a worker asks for another", _find_running),
        Link(
            key="people.Delegation.principal",
            left=Gone.STAYS,
            died=Gone.ENDS,
            back=Back.RESTORED,
            merged=Merged.MOVES,
            why="whoever has moved away may still send her proxy to the counter",
            running=_find_running,
        ),
        Link(
            key="people.Proof.person",
            left=Gone.STAYS,
            died=Gone.STAYS,
            back=Back.UNTOUCHED,
            merged=Merged.ONE,
            why="a printed certificate can always be checked",
            running=lambda _now: Proof.objects.filter(thread__isnull=False),
            once=("thread", "times", "minutes"),
        ),
    )
    life_events.register("people", Part(links, end=_end_delegations, dated=True, preview=_preview))
