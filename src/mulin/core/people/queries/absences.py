"""Who is known to be away or in hospital. Being met at home ends that, also if nobody says so."""

from __future__ import annotations

from collections.abc import Collection, Iterable
from datetime import datetime

from django.db.models import QuerySet
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.core import gate
from mulin.core.dates import end_of_day, start_of_day, to_local_date
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.people.access_log import log_person_access
from mulin.core.people.models import ContactRecord, Person, TimeAway

_PURPOSE = gettext_noop("了解是否在家")
_AT_HOME = (ContactRecord.Channel.VISIT, ContactRecord.Channel.HELPER)


def _load_ends(absences: QuerySet[TimeAway]) -> dict[TimeAway, datetime]:
    """Return the moment at which each of some absences ended or will end."""
    ends = {absence: absence.ended_at or end_of_day(absence.ends_on) for absence in absences.order_by("pk")}
    if not ends:
        return ends

    visits = ContactRecord.objects.filter(
        person__in={absence.person_id for absence in ends},
        at__gt=min(absence.recorded_at for absence in ends),
        channel__in=_AT_HOME,
        private=False,
    )
    meetings = list(visits.exclude(finding=ContactRecord.Finding.MISSED).values_list("person", "at"))
    for absence, stated_end in ends.items():
        # On the first day she may be met before she leaves, as when the visit at which she said so is saved.
        since = max(absence.recorded_at, end_of_day(absence.starts_on))
        met_times = [at for person_id, at in meetings if person_id == absence.person_id and at > since]
        ends[absence] = min([stated_end, *met_times])
    return ends


def _list_unended(absences: QuerySet[TimeAway], now: datetime) -> list[TimeAway]:
    ends = _load_ends(absences.filter(ended_at=None, ends_on__gte=to_local_date(now)))
    return [absence for absence, end in ends.items() if end > now]


def list_unended_absences(person: Person, now: datetime) -> list[TimeAway]:
    """Return a resident's present or coming absence; only a merge of records leaves several."""
    return _list_unended(TimeAway.objects.filter(person=person), now)


def describe_absence(absence: TimeAway, now: datetime) -> str:
    """Return an absence's reason with its last day, and with its first unless it is under way."""
    today = to_local_date(now)
    words = {
        "reason": absence.get_reason_display(),
        "first": format_short_date(absence.starts_on, today),
        "last": format_short_date(absence.ends_on, today),
    }
    if absence.starts_on > today:
        return _("%(reason)s，%(first)s至%(last)s") % words
    return _("%(reason)s，至%(last)s") % words


def load_absences(people: Iterable[Person], viewer: Viewer, now: datetime) -> dict[int, TimeAway]:
    """Return by primary key who of some residents is or will be away, and log the look."""
    uuids = {person.pk: person.uuid for person in people if person.left_on is None}
    absences = _list_unended(gate.filter_visible(TimeAway.objects.filter(person__in=uuids), viewer, "list"), now)
    if absences:
        subjects = {uuids[absence.person_id] for absence in absences}
        log_person_access(subjects, field="dealings", purpose=_PURPOSE, viewer=viewer, now=now)
    return {absence.person_id: absence for absence in absences}


def describe_absences(people: Iterable[Person], viewer: Viewer, now: datetime) -> dict[int, str]:
    """Return the absences of `load_absences` in words."""
    return {pk: describe_absence(absence, now) for pk, absence in load_absences(people, viewer, now).items()}


def list_unexplained_misses(misses: Collection[ContactRecord]) -> list[ContactRecord]:
    """Return those of one resident's failed contacts at whose time she was not known to be away."""
    if not misses:
        return []

    ends = _load_ends(TimeAway.objects.filter(person__in={miss.person_id for miss in misses}))
    periods = [(start_of_day(absence.starts_on), end) for absence, end in ends.items()]
    return [miss for miss in misses if not any(start <= miss.at < end for start, end in periods)]
