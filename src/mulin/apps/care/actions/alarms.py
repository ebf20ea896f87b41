"""The alarm that the contact record raises: somebody needs help, or somebody at risk was not reached.

A search is the follow-up for a resident who has not been found. A follow-up has either a `contact`, the record of
the visit or call that raised it, or a `pair` (a helper and the resident in that helper's care) if it came from the
helper's visit.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from datetime import datetime

from django.db.models import Max, Q, QuerySet

from mulin.apps.care.actions.follow_ups import close_obsolete_follow_ups, create_contact_follow_up
from mulin.apps.care.models import FollowUp
from mulin.apps.care.models.follow_ups import SEARCHES
from mulin.apps.care.queries.risk import is_at_risk
from mulin.core.dates import to_local_date
from mulin.core.events import ContactsChanged
from mulin.core.gate import SYSTEM
from mulin.core.people.changes.contacts import IN_PERSON, Channel, Finding
from mulin.core.people.models import ContactRecord, Person
from mulin.core.people.queries.absences import list_unexplained_misses

Kind = FollowUp.Kind
Result = FollowUp.Result


def _group_findings_by_person(contacts: QuerySet[ContactRecord]) -> defaultdict[int, list[ContactRecord]]:
    """Return each person's contacts that found nobody or found a need for help, oldest first.

    A helper's visits are left out, because they raise their own follow-ups on the pair.
    """
    findings = defaultdict[int, list[ContactRecord]](list)
    alarming_contacts = contacts.exclude(finding=Finding.REACHED).exclude(channel=Channel.HELPER)
    for contact in alarming_contacts.select_related("person__place").order_by("at", "pk"):
        findings[contact.person_id].append(contact)
    return findings


def _group_urgent_follow_ups_by_person(people: QuerySet[Person]) -> defaultdict[int, list[FollowUp]]:
    """Return each person's searches and calls for help, open or done."""
    follow_ups = defaultdict[int, list[FollowUp]](list)
    people_follow_ups = FollowUp.objects.filter(Q(pair__person__in=people) | Q(contact__person__in=people))
    urgent_follow_ups = people_follow_ups.filter(kind__in=(*SEARCHES, Kind.HELP))
    for follow_up in urgent_follow_ups.select_related("pair__person", "contact__person", "visit"):
        follow_ups[follow_up.person.pk].append(follow_up)
    return follow_ups


def on_contacts_changed(event: ContactsChanged) -> None:
    """Raise, end and reopen the urgent follow-ups of the people whose contacts were written or taken back."""
    people = Person.objects.filter(uuid__in=event.people, left_on=None)
    # A private record stands for a diary note that only its author may see, so it neither raises nor ends an alarm.
    contacts = ContactRecord.objects.filter(person__in=people, private=False)

    # Each of these maps a person's id to the time of the last contact in person.
    successful_contacts = contacts.filter(IN_PERSON).values_list("person")
    last_reached = dict(successful_contacts.annotate(Max("at")))
    last_reached_by_staff = dict(successful_contacts.exclude(channel=Channel.HELPER).annotate(Max("at")))

    findings = _group_findings_by_person(contacts)
    # Lock the people, so that two simultaneous contacts raise only one alarm.
    list(Person.objects.filter(pk__in=findings).order_by("pk").select_for_update(no_key=True))
    follow_ups = _group_urgent_follow_ups_by_person(people)

    for person_id in sorted({*findings, *follow_ups}):
        searches = [follow_up for follow_up in follow_ups[person_id] if follow_up.kind in SEARCHES]
        for follow_up in searches:
            # A search that a helper's visit raised is not ended by the helper's next report.
            was_raised_by_helper = follow_up.pair is not None
            reached_times = last_reached_by_staff if was_raised_by_helper else last_reached
            _update_search(follow_up, reached_times.get(person_id), event.at)
        _raise_search(findings[person_id], searches, last_reached.get(person_id), event.at)
        _update_calls_for_help(findings[person_id], follow_ups[person_id], event.at)


def _update_search(search: FollowUp, reached_at: datetime | None, now: datetime) -> None:
    """End the search for somebody who was reached since, and reopen it if that contact was taken back."""
    is_corrected = search.contact is not None and search.contact.is_in_person
    was_reached_since = reached_at is not None and reached_at >= search.missed_at
    is_found = is_corrected or was_reached_since

    if is_found and search.done_at is None:
        search.done_at = now
        search.done_by = SYSTEM.ref
        search.result = Result.REACHED
        search.save(update_fields=["done_at", "done_by", "result"])
    elif not is_found and search.result == Result.REACHED:
        search.done_at = None
        search.done_by = ""
        search.result = ""
        search.save(update_fields=["done_at", "done_by", "result"])


def _raise_search(
    findings: Sequence[ContactRecord], searches: Sequence[FollowUp], reached_at: datetime | None, now: datetime
) -> None:
    """Raise one alarm for the attempts that failed since a resident was last reached or accounted for."""
    if any(search.done_at is None for search in searches):
        return

    # A worker who closes a search accounts for the resident at that moment. A search with the result REACHED was
    # closed by `_update_search` instead: its `done_at` is only when the record changed, and the time of the contact
    # itself is in `reached_at`.
    accounted_times = [search.done_at for search in searches if search.done_at and search.result != Result.REACHED]
    if reached_at:
        accounted_times.append(reached_at)
    last_known_at = max(accounted_times, default=None)

    misses = [contact for contact in findings if contact.finding == Finding.MISSED]
    if last_known_at:
        misses = [contact for contact in misses if contact.at > last_known_at]
    misses = list_unexplained_misses(misses)
    if not misses:
        return

    latest_miss = misses[-1]
    tried_both_ways = len({contact.channel for contact in misses}) > 1
    checks_safety = any(contact.checks_safety for contact in misses)
    if checks_safety or is_at_risk(latest_miss.person, to_local_date(now), tried_both_ways=tried_both_ways):
        create_contact_follow_up(Kind.UNREACHED, latest_miss, now)


def _update_calls_for_help(findings: Sequence[ContactRecord], follow_ups: Sequence[FollowUp], now: datetime) -> None:
    """Give each call for help its follow-up, and end those whose answer was corrected."""
    calls = {contact.pk: contact for contact in findings if contact.finding == Finding.NEEDS_HELP}
    help_follow_ups = [
        follow_up for follow_up in follow_ups if follow_up.kind == Kind.HELP and follow_up.result != Result.MOOT
    ]

    if corrected_ids := [follow_up.pk for follow_up in help_follow_ups if follow_up.contact_id not in calls]:
        close_obsolete_follow_ups(FollowUp.objects.filter(pk__in=corrected_ids), now)

    handled_ids = {follow_up.contact_id for follow_up in help_follow_ups}
    for contact_id in sorted(calls.keys() - handled_ids):
        create_contact_follow_up(Kind.HELP, calls[contact_id], now)
