"""Computing rows' fields and the contact record from the attempts.

A row is one target of a table, such as a person or a door. A visit is one knock or call. It may serve rows of several
tables and leaves an attempt at each; these attempts share a uuid in `Attempt.visit`.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Sequence
from datetime import datetime
from uuid import UUID

from django.db.models import Exists, F, OuterRef, Q

from mulin.apps.rounds.actions.locks import load_locked_rows
from mulin.apps.rounds.models import Answer, Attempt, Channel, Row
from mulin.apps.rounds.queries.rows import (
    RELATED,
    load_people_at_rows,
    load_progress,
    load_stored_progress,
    load_table_communities,
    locate_visits,
)
from mulin.apps.rounds.rules.progress import RowProgress
from mulin.core.dates import to_local_date
from mulin.core.people.changes.contacts import Finding, replace_contacts
from mulin.core.people.models import ContactRecord
from mulin.core.people.queries.act_places import Act, locate_acts
from mulin.core.places.models import Place
from mulin.core.places.paths import get_community_path
from mulin.core.places.queries import map_merged_communities
from mulin.core.records.locking import bulk_save_locked_rows

_COMPUTED_FIELDS = ["outcome", "turn_outcome", "noted_at", "noted_by", "noted_place", "has_conflict", "receipt_count"]


def refresh_rows(row_ids: Iterable[int], now: datetime, visits: Collection[UUID] = ()) -> None:
    """Compute these rows' fields, and the contacts of the `visits` that changed, in the caller's transaction."""
    rows = load_locked_rows(row_ids, "hand_out")

    progress_by_row = load_progress(rows)
    for row in rows:
        progress = progress_by_row[row.pk]
        attempt = progress.deciding_attempt
        row.outcome = progress.outcome
        row.turn_outcome = progress.turn_outcome
        row.noted_at = attempt.at if attempt else None
        row.noted_by = attempt.recorded_by if attempt else ""
        row.has_conflict = bool(progress.unresolved_answers)
        row.receipt_count = progress.recorder_count
    _set_noted_places(rows)
    bulk_save_locked_rows(rows, _COMPUTED_FIELDS)
    _count_answered_rows_again(rows)
    _mark_shown_answers(progress_by_row.values())

    if visits:
        _update_contacts(visits, now)


def _count_answered_rows_again(rows: Sequence[Row]) -> None:
    """Bring back the rows that stopped meeting the rule while their answers waited on a phone."""
    if row_ids := [row.pk for row in rows if row.change == Row.Change.UNFIT and row.outcome == Row.Outcome.REACHED]:
        Row.objects.filter(pk__in=row_ids).update(change="", changed_at=None)


def _mark_shown_answers(progresses: Collection[RowProgress]) -> None:
    """Point the answer that each cell shows to its row, so that the database can filter, sort and count cells."""
    row_ids = [progress.row.pk for progress in progresses]
    Answer.objects.filter(shown_in__in=row_ids, replaced=True).update(shown_in=None)

    changed_answers = []
    for progress in progresses:
        for answer in progress.answers:
            is_shown = progress.latest_answers.get(answer.column) is answer
            row_id = progress.row.pk if is_shown else None
            if answer.shown_in_id != row_id:
                answer.shown_in_id = row_id
                changed_answers.append(answer)
    bulk_save_locked_rows(changed_answers, ["shown_in"])


def _set_noted_places(rows: Sequence[Row]) -> None:
    """Note where each person was first tried, and forget it if no attempt is left."""
    days = {}
    for row in rows:
        if row.noted_at is None and not row.change:  # after a move it says where the target lived
            row.noted_place = None
        elif row.noted_at and row.person_id and row.noted_place_id is None:
            days[row] = to_local_date(row.noted_at)

    for row, place in locate_visits(days).items():
        row.noted_place = place


def _rank_attempt(attempt: Attempt) -> int:
    """Rank what the attempts of one visit say of a person: met, not found, somebody was at home, or nothing."""
    if attempt.outcome == Attempt.Outcome.MISSED:
        return 2
    return {Channel.NOTED: 0, Channel.HOUSEHOLD: 1}.get(Channel(attempt.channel), 3)


def _load_former_residents(visits: Collection[UUID]) -> defaultdict[tuple[UUID, int | None], list[int]]:
    """Return, by visit and door, the people who have left it since; correcting the visit must not drop them."""
    stored = ContactRecord.objects.filter(source_uuid__in=visits, place__isnull=False)
    of_former_residents = stored.exclude(person__place=F("place"), person__left_on=None).order_by("pk")

    person_ids = defaultdict[tuple[UUID, int | None], list[int]](list)
    for visit, place_id, person_id in of_former_residents.values_list("source_uuid", "place", "person"):
        person_ids[visit, place_id].append(person_id)
    return person_ids


def _checked_safety(row: Row, at: datetime) -> bool:
    """Return whether an attempt at this time checked safety; it may have waited on a phone while its hand-out ended."""
    former = row.former_hand_out
    if row.checks_safety or former is None:
        return row.checks_safety

    left_at = row.hand_out.made_at if row.hand_out else former.ended_at
    return former.checks_safety and left_at is not None and former.made_at <= at <= left_at


def _update_contacts(visits: Collection[UUID], now: datetime) -> None:
    """Write one contact for each person of a visit, however many tables it served."""
    attempts = Attempt.objects.filter(visit__in=visits).exclude(outcome=Attempt.Outcome.SKIPPED)
    # What is merely noted gets no record unless it calls for help, and a block of cells has many such attempts.
    needs_record = (
        ~Q(from_table=True, channel=Channel.NOTED)
        | Exists(Answer.objects.filter(attempt=OuterRef("pk"), calls_for_help=True))
        | Q(visit__in=ContactRecord.objects.filter(source_uuid__in=visits).values("source_uuid"))
    )
    attempts = attempts.filter(needs_record)
    rows = list(Row.objects.filter(pk__in=attempts.values("row")).select_related(*RELATED, "former_hand_out"))
    progress = load_stored_progress(rows)  # a call for help outlasts its column
    days = {to_local_date(attempt.at) for attempt in attempts}
    people_by_day = {day: load_people_at_rows(rows, day) for day in days}
    former_residents = _load_former_residents(visits)
    communities = load_table_communities(rows)
    # A later hand-out does not change what an earlier attempt was for.
    stored_contacts = ContactRecord.objects.filter(source_uuid__in=visits)
    stored_checks = set(stored_contacts.values_list("source_uuid", "checks_safety"))

    contacts: dict[tuple[UUID, int], ContactRecord] = {}
    for attempt in sorted(attempts.order_by("pk"), key=_rank_attempt, reverse=True):
        row_progress = progress[attempt.row_id]
        row = row_progress.row
        area = row.place if row.place and not row.has_household_moved else communities[row.table.place_path]
        people = people_by_day[to_local_date(attempt.at)][attempt.row_id]
        person_ids = [person.merged_into_id or person.pk for person in people]
        person_ids += former_residents[attempt.visit, row.place_id]
        if row.has_household_moved:
            person_ids += former_residents[attempt.visit, row.noted_place_id]

        checks_safety = (attempt.visit, True) in stored_checks
        if (attempt.visit, False) not in stored_checks:
            checks_safety |= _checked_safety(row, attempt.at)

        for position, person_id in enumerate(person_ids):
            contact = contacts.setdefault((attempt.visit, person_id), _build_contact(attempt, person_id, area))
            contact.checks_safety |= checks_safety

            # A household that needs help raises one alarm, in the name of its eldest.
            is_eldest = position == 0
            if is_eldest and row_progress.needs_help(attempt):
                if contact.finding == Finding.MISSED:  # so it was somebody else who asked for help
                    contact.channel = Channel.NOTED
                contact.finding = Finding.NEEDS_HELP

    _return_to_merged_communities(contacts.values())
    replace_contacts(visits, contacts.values(), now)


def _return_to_merged_communities(contacts: Collection[ContactRecord]) -> None:
    """Put the contacts from before a merger at the homes of their day, though their table has followed it."""
    successors = map_merged_communities()
    if not successors:
        return

    acts = [Act(contact.person_id, to_local_date(contact.at)) for contact in contacts]
    homes = locate_acts(acts)
    for contact, act in zip(contacts, acts, strict=True):
        successor_path = successors.get(get_community_path(homes[act].path))
        if contact.place and successor_path == get_community_path(contact.place.path):
            contact.place = homes[act]


def _build_contact(attempt: Attempt, person_id: int, area: Place) -> ContactRecord:
    return ContactRecord(
        person_id=person_id,
        at=attempt.at,
        place=area,
        channel=Channel.NOTED if attempt.from_note else attempt.channel,  # a note writes its own contact
        finding=Finding.MISSED if attempt.outcome == Attempt.Outcome.MISSED else Finding.REACHED,
        actor=attempt.recorded_by,
        source="rounds",
        source_uuid=attempt.visit,
    )
