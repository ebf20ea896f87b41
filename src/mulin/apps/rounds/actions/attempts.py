"""Recording what happened at a door, for all its tables at once. A visit that arrives twice counts once.

A visit is one knock or call, and it leaves an attempt at each row that it served. The roll is the register of
residents.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from datetime import date, datetime, timedelta
from uuid import UUID, uuid4

from django.db import transaction
from django.utils.translation import gettext as _

from mulin.apps.rounds.actions.answers import AnswerInput, AnswerWriter
from mulin.apps.rounds.actions.locks import lock_rows
from mulin.apps.rounds.actions.projection import refresh_rows
from mulin.apps.rounds.actions.roll_updates import confirm_marks
from mulin.apps.rounds.models import Attempt, Channel, Row, Table
from mulin.apps.rounds.queries.roll_values import get_asked_facts
from mulin.apps.rounds.queries.rows import RELATED, UNREACHED, load_people_at_rows, load_progress
from mulin.apps.rounds.rules.progress import NOON, require_running
from mulin.core.dates import start_of_day, to_local_date
from mulin.core.gate import Viewer
from mulin.core.people.changes.contacts import choose_channel
from mulin.core.people.changes.fact_editing import get_mark_code
from mulin.core.people.models import Person
from mulin.core.people.rules.presence import describe_departure, has_departed, require_present
from mulin.core.records import idempotency
from mulin.core.refusals import require

MAX_AGE = timedelta(days=366)
Outcome = Attempt.Outcome


@dataclass(frozen=True)
class VisitTime:
    """When a visit took place (`at`), and the earliest moment at which its answers may have been heard (`known_at`).

    An answer does not overwrite a value that a colleague changed in the roll after `known_at`. The two times differ
    only for a visit that is typed in from paper, whose hour is unknown: `at` is then noon, and `known_at` the start of
    that day.
    """

    at: datetime
    known_at: datetime

    @classmethod
    def from_day(cls, day: date | None, moment: datetime) -> VisitTime:
        """Return the time of a visit on an earlier day, or at the given moment if no other day is named."""
        today = to_local_date(moment)
        if day is None or day == today:
            return cls(at=moment, known_at=moment)

        require(today - MAX_AGE <= day < today, _("日期须在过去一年以内。"))
        return cls(at=start_of_day(day) + NOON, known_at=start_of_day(day))


@dataclass(frozen=True)
class RowInput:
    """The result of a visit at one row, with the answers by the key of their column.

    `met` states that the row's resident was reached in person. Answers alone do not say so.
    """

    row_uuid: UUID
    outcome: str = Outcome.REACHED
    answers: Mapping[str, AnswerInput] = field(default_factory=dict)
    met: bool = False


@dataclass(frozen=True, kw_only=True)
class DoorVisit:
    """One knock or call; its `uuid` is made where it is entered."""

    time: VisitTime
    rows: Sequence[RowInput]
    channel: str = Channel.VISIT
    uuid: UUID = field(default_factory=uuid4)


def _choose_attempt_channel(way: str, outcome: str, people: Sequence[Person], *, met: bool) -> str:
    if outcome != Outcome.REACHED:
        return way
    return choose_channel(way, is_stated=met, people_count=len(people))


def record_door_visit(*, visit: DoorVisit, by: Viewer, now: datetime, strict: bool = True) -> list[str]:
    """Record a visit and act on its answers; return what the worker should be told.

    It is taken even if its table was closed since, or its resident has died or was merged. With `strict` an answer
    that cannot be taken raises `AnswerRefusal`, and nothing is stored.
    """
    with transaction.atomic():
        rows = lock_rows((entry.row_uuid for entry in visit.rows), by)
        is_repeat = idempotency.claim_form_token(f"round-{visit.uuid}", now=now) is not None
        if is_repeat or Attempt.objects.filter(visit=visit.uuid).exists():
            return []

        receipts_before = {row.pk: row.receipt_count for row in rows.values()}

        remarks = []
        for entry in visit.rows:
            if entry.row_uuid in rows:
                remarks += _record_attempt(rows[entry.row_uuid], entry, visit, by, now, strict=strict)
            else:
                remarks.append(_("相关任务或居民档案已被删除，对应的回答未能保存。"))

        # A phone may send the visit hours later, when nobody is there to be asked.
        for row in rows.values():
            if row.person and has_departed(row.person, to_local_date(visit.time.at)):
                remarks.append(describe_departure(row.person))

        refresh_rows(receipts_before.keys(), now, [visit.uuid])
        remarks += _describe_repeated_receipts(receipts_before)
    return list(dict.fromkeys(remarks))


def _describe_repeated_receipts(receipts_before: dict[int, int]) -> list[str]:
    """Return a remark for each row that a second person has just filled, given the earlier counts by row id."""
    remarks = []
    for pk, count in Row.objects.filter(pk__in=receipts_before).values_list("pk", "receipt_count"):
        if count > 1 and count > receipts_before[pk]:
            remarks.append(_("同事此前已登记过这一项，已在表中标出，请核实是否重复。"))
    return remarks


def _record_attempt(
    row: Row, entry: RowInput, visit: DoorVisit, by: Viewer, now: datetime, *, strict: bool
) -> list[str]:
    require(entry.outcome in Outcome.values, _("请选择结果。"))
    people = load_people_at_rows([row], to_local_date(visit.time.at))[row.pk]
    # A shop or building has no box for a contact in person: answering its first column is the visit.
    is_answered = row.deciding_column is None or row.deciding_column.key in entry.answers
    is_inspected = is_answered and not people and not row.table.visits_residents
    channel = _choose_attempt_channel(visit.channel, entry.outcome, people, met=entry.met or is_inspected)
    attempt = Attempt.objects.create(
        row=row, visit=visit.uuid, at=visit.time.at, channel=channel, outcome=entry.outcome, recorded_by=by.ref
    )

    facts = get_asked_facts(row.table.columns)
    writer = AnswerWriter(attempt, entry.row_uuid, facts, known_at=visit.time.known_at, by=by, now=now, strict=strict)
    for key, column in row.table.columns_by_sent_key.items():
        if key not in entry.answers:
            continue

        is_deleted = column.key != key
        if is_deleted and column.fact:
            writer.remarks.append(_("“%(question)s”列已删除，回答未写入档案。") % {"question": column.title})
            continue
        if is_deleted:
            writer.remarks.append(_("“%(question)s”列已删除，恢复该列后可看到本次回答。") % {"question": column.title})
        writer.store(column, entry.answers[key], visit.time.at)
    return writer.remarks


def _confirm_checked_marks(rows: Sequence[Row], day: date, by: Viewer, now: datetime) -> None:
    """Renew the day on which people's marks (tags and custom columns) were last checked.

    A table with facts asks whether the roll is still right. Noting its row as reached without any answer is labelled
    无变化 (no change), so it confirms the marks that the table asks about.
    """
    checks = [row for row in rows if any(column.fact for column in row.asked_columns)]
    facts = get_asked_facts(column for row in checks for column in row.asked_columns)
    confirm_marks(checks, [get_mark_code(fact) for fact in facts.values()], day, by, now)


def record_row_outcomes(
    *, rows: Sequence[Row], outcome: str, by: Viewer, now: datetime, day: date | None = None, channel: str = ""
) -> int:
    """Record one result without answers for several rows, and return for how many; those that are done stay.

    REACHED states a contact only where no column is asked. Elsewhere it says that nothing has changed.
    """
    time = VisitTime.from_day(day, now)
    with transaction.atomic():
        locked_rows = lock_rows((row.uuid for row in rows), by)
        current_rows = Row.objects.filter(pk__in=[row.pk for row in locked_rows.values()])
        unfinished_rows = list(current_rows.exclude(turn_outcome=Row.Outcome.REACHED).select_related(*RELATED))
        people = load_people_at_rows(unfinished_rows, to_local_date(time.at))
        if outcome == Outcome.REACHED:
            require_present(*(row.person for row in unfinished_rows), on=to_local_date(time.at), by=by)

        chosen_channel = channel or Channel.VISIT
        attempts = []
        for row in unfinished_rows:
            require_running(row.table)

            # A PAIRING table lists candidates for care. Its row is done when the resident becomes a care recipient,
            # so the only result to note by hand is that no care is needed.
            is_pairing = row.table.kind == Table.Kind.PAIRING
            allowed_outcomes = [Outcome.SKIPPED] if is_pairing else Outcome.values
            require(outcome in allowed_outcomes, _("请选择结果。"))

            is_call = row.way == Table.Way.CALL
            way = Channel.CALL if is_call else chosen_channel
            own_channel = _choose_attempt_channel(way, outcome, people[row.pk], met=not row.asked_columns)
            attempts.append(
                Attempt(row=row, visit=uuid4(), at=time.at, channel=own_channel, outcome=outcome, recorded_by=by.ref)
            )

        Attempt.objects.bulk_create(attempts)
        if outcome == Outcome.REACHED:
            _confirm_checked_marks([attempt.row for attempt in attempts], to_local_date(time.at), by, now)
        refresh_rows((attempt.row_id for attempt in attempts), now, [attempt.visit for attempt in attempts])
    return len(attempts)


def record_row_met(*, row: Row, by: Viewer, now: datetime, day: date | None = None, channel: str = "") -> None:
    """Record that a row's resident was reached in person, as a paper sheet says whose answers have been typed."""
    way = Channel.CALL if row.way == Table.Way.CALL else channel or Channel.VISIT
    visit = DoorVisit(time=VisitTime.from_day(day, now), rows=[RowInput(row.uuid, met=True)], channel=way)

    with transaction.atomic():
        locked_rows = list(lock_rows([row.uuid], by).values())
        is_unconfirmed = any(progress.lacks_contact for progress in load_progress(locked_rows).values())
        is_waiting = Row.objects.filter(UNREACHED, pk=row.pk).exists()
        require_running(row.table)
        require(is_unconfirmed or is_waiting, _("该记录已被处理，请刷新页面。"))
        record_door_visit(visit=visit, by=by, now=now)
