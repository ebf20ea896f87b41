"""What tables hold about a resident: rows with their answers, and replies."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from copy import copy
from datetime import datetime

from django.db.models import Exists, OuterRef, Q, QuerySet
from django.dispatch import receiver
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.rounds.actions.projection import refresh_rows
from mulin.apps.rounds.models import Answer, Attempt, Reply, Row, Table
from mulin.apps.rounds.queries.column_use import find_column
from mulin.apps.rounds.queries.roll_values import describe_answers, get_asked_facts
from mulin.apps.rounds.queries.rows import build_resident_filter, load_stored_progress
from mulin.apps.rounds.retention import select_expired_earlier_tables, select_expired_tables
from mulin.apps.rounds.rules.column_types import PHOTO
from mulin.core.gate import Viewer
from mulin.core.people.data_sections import DataSection
from mulin.core.people.merging import MergeContext, MergeRules
from mulin.core.people.models import Person
from mulin.core.people.personal_data import PersonalDataRow
from mulin.core.people.personal_models import DormantLink, Link, PersonalModel, Retention
from mulin.core.people.traces.rows import TracedRow
from mulin.core.people.traces.scanning import RowKey, Trace, filter_rows_naming, load_name_terms
from mulin.core.people.traces.signals import trace_lines_wanted
from mulin.core.people.traces.terms import SearchTerms
from mulin.core.places.models import Kind
from mulin.core.places.queries import find_place_by_address, get_community_path
from mulin.core.questions import TEXT
from mulin.core.records.retention import delete_rows

REDACTED_NAME = "某人"
TWO_YEARS = 731
TABLES = DataSection("rounds", gettext_lazy("登记表"), rank=56)


def _include_deleted_columns(table: Table) -> Table:
    """Return a copy of a table that has its deleted columns too, since their cells are still held."""
    whole_table = copy(table)
    whole_table.columns = [*table.columns, *(deleted.column for deleted in table.deleted_columns.values())]
    return whole_table


def _join_rows(work: MergeContext) -> None:
    """Move the attempts and replies of the duplicate's rows to the kept person's rows in the same tables."""
    kept_rows_by_table = {row.table_id: row for row in Row.objects.filter(person=work.kept)}
    for row in Row.objects.filter(person=work.other, table__in=kept_rows_by_table).order_by("pk"):
        kept_row = kept_rows_by_table[row.table_id]
        work.update_rows(row.attempts.all(), row=kept_row)
        work.update_rows(row.replies.all(), row=kept_row)


def _refresh_both_records(work: MergeContext) -> None:
    rows = Row.objects.filter(person__in=(work.kept, work.other))
    visits = set(Attempt.objects.filter(row__in=rows).values_list("visit", flat=True))
    refresh_rows(rows.values_list("pk", flat=True), work.now, visits)


def _redact_name(answers: QuerySet[Answer], person: Person) -> None:
    naming_answers = list(filter_rows_naming(answers, ["value", "note"], person))
    if not naming_answers:
        return

    terms = load_name_terms(person)
    for answer in naming_answers:
        answer.value = terms.erase(answer.value, REDACTED_NAME)
        answer.note = terms.erase(answer.note, REDACTED_NAME)
        answer.save(update_fields=["value", "note"])


def _list_ids_at_door(typed_doors: Iterable[tuple[int, str]], person: Person) -> list[int]:
    """Return the keys of the typed doors that are a person's. A name alone may be that of somebody off the roll."""
    path = get_community_path(person.place_path)
    places = {pk: find_place_by_address(path, door) for pk, door in typed_doors if door}
    return [pk for pk, place in places.items() if place and place.pk == person.place_id and place.kind == Kind.DOOR]


def _list_unmatched_row_ids(person: Person) -> list[int]:
    """Return the unmatched lines with a person's name and door; whoever handles her request decides on the others."""
    path = get_community_path(person.place_path)
    names = {person.name, *Person.records.filter(merged_into=person).values_list("name", flat=True)} - {""}
    lines = Row.objects.filter(table__place_path=path, person=None, typed_name__in=names)
    return _list_ids_at_door(lines.values_list("pk", "typed_door"), person)


def _load_corrected_answers(rows: Iterable[Row]) -> defaultdict[int, list[Answer]]:
    answers = Answer.objects.filter(attempt__row__in=rows, replaced=True).select_related("attempt")
    answers_by_row = defaultdict[int, list[Answer]](list)
    for answer in answers.order_by("at", "pk"):
        answers_by_row[answer.attempt.row_id].append(answer)
    return answers_by_row


def _describe_rows(stored_rows: QuerySet[Row]) -> dict[int, PersonalDataRow]:
    rows = list(stored_rows.select_related("table"))
    for row in rows:
        row.table = _include_deleted_columns(row.table)
    facts = get_asked_facts(column for row in rows for column in row.table.columns)
    corrected_answers = _load_corrected_answers(rows)

    lines = {}
    for progress in load_stored_progress(rows).values():
        row = progress.row
        answers = describe_answers(row.table, progress.answers, facts)
        parts = [row.table.title, row.typed_name, row.typed_door, row.get_outcome_display(), answers]
        if earlier_values := describe_answers(row.table, corrected_answers[row.pk], facts):
            parts.append(_("更正前：%(text)s") % {"text": earlier_values})

        text = " ".join(filter(None, parts))
        lines[row.pk] = PersonalDataRow(row.noted_at or row.table.made_at, row.table.purpose_text, text, _("登记表"))
    return lines


def _quote_trace(trace: Trace, row: TracedRow, terms: SearchTerms) -> PersonalDataRow:
    table = next(parent.instance for parent in row.iter_lineage() if isinstance(parent.instance, Table))
    excerpt = " ".join(map(terms.quote, trace.texts))
    when = table.made_at
    if trace.model is Answer and (column := find_column(_include_deleted_columns(table), row.instance.column)):
        excerpt = _("%(act)s：%(subject)s") % {"act": column.title, "subject": excerpt}
        when = row.instance.at
    return PersonalDataRow(when, table.purpose_text, f"{table.title} {excerpt}", _("登记表"))


@receiver(trace_lines_wanted)
def describe_traces(
    *, traces: Iterable[Trace], rows: Mapping[RowKey, TracedRow], terms: SearchTerms, **_signal: object
) -> dict[Trace, PersonalDataRow]:
    """Word a name that stands as text: its whole unmatched line, or in any other row only the words around it."""
    table_traces = [trace for trace in traces if trace.model in {Row, Answer}]
    row_names = [trace for trace in table_traces if trace.names_its_row(terms)]
    whole_lines = _describe_rows(Row.objects.filter(pk__in=[trace.pk for trace in row_names]))

    lines = {trace: _quote_trace(trace, rows[trace.row_key], terms) for trace in table_traces}
    return lines | {trace: whole_lines[trace.pk] for trace in row_names if trace.pk in whole_lines}


@TABLES.declare
class RowData(PersonalModel[Row]):
    model = Row
    links = (DormantLink("person", "an open row leaves its table, and one with answers stays"),)
    includes = ("rounds.Attempt", "rounds.Photo")
    kept_because = gettext_lazy("这是全户共同的记录，已删除您的姓名，其余内容到期后删除")
    kept_when = Q(person=None, typed_name="")
    # A person has only one row in a table, so the rows that `_join_rows` has emptied stay with the duplicate.
    on_merge = MergeRules(settle=_join_rows, joined=_refresh_both_records, parted=_refresh_both_records)
    retention = (
        Retention(
            "rounds.answers",
            gettext_lazy("超过保存期限的登记表"),
            1,
            gettext_lazy("保存期限在建表时设定，期满次日删除（个人信息保护法第十九条）"),
            due=select_expired_tables,
            remove=delete_rows,
            most=1,
        ),
        Retention(
            "care.rounds",
            gettext_lazy("走访和电话名单"),
            TWO_YEARS,
            gettext_lazy("处理目的实现后不再保存（个人信息保护法第十九条），具体天数由本地设定"),
            due=select_expired_earlier_tables,
            remove=delete_rows,
        ),
    )

    def select(self, person: Person) -> QuerySet[Row]:
        """Return the person's own rows and lines, and those of their household and door with something noted."""
        shared_rows = Row.objects.filter(build_resident_filter(person), person=None)
        shared_rows = shared_rows.filter(~Q(outcome="") | Exists(Attempt.objects.filter(row=OuterRef("pk"))))
        return super().select(person) | shared_rows | Row.objects.filter(pk__in=_list_unmatched_row_ids(person))

    def describe(self, rows: QuerySet[Row], person: Person) -> Iterator[PersonalDataRow]:
        yield from _describe_rows(rows).values()

    def erase(self, rows: QuerySet[Row], person: Person, by: Viewer, now: datetime) -> None:
        rows.delete()

        # At their door, they may have signed for somebody else.
        at_door = Q(attempt__row__place=person.place_id) | Q(attempt__row__person__place=person.place_id)
        _redact_name(Answer.objects.filter(at_door, person=None), person)


def _load_free_rows(answers: QuerySet[Answer]) -> dict[Row, list[Answer]]:
    """Return the free rows that some answers belong to, each with its cells, also those in deleted columns."""
    rows = Row.objects.filter(table__target=Table.Target.FREE, pk__in=answers.values("attempt__row"))
    progresses = load_stored_progress(list(rows.select_related("table"))).values()
    return {progress.row: list(progress.latest_answers.values()) for progress in progresses}


@TABLES.declare
class NamingCellData(PersonalModel[Answer]):
    """The cells that name a resident. An erasure leaves their rows' numbers, dates and options, so that sums stay."""

    model = Answer
    links = (Link("person", "a row says what happened, and stays until its table is deleted"),)

    def describe(self, rows: QuerySet[Answer], person: Person) -> Iterator[PersonalDataRow]:
        free_rows = _load_free_rows(rows)
        for answer in rows.select_related("attempt__row__table"):
            table = _include_deleted_columns(answer.attempt.row.table)
            cells = [answer]
            row_cells = free_rows.get(answer.attempt.row, [])  # any other row is about its own resident or door
            if answer in row_cells:
                cells = [cell for cell in row_cells if cell.person_id in {None, person.pk}]
            text = f"{table.title} {describe_answers(table, cells, facts={})}"
            yield PersonalDataRow(answer.at, table.purpose_text, text, _("登记表"))

    def erase(self, rows: QuerySet[Answer], person: Person, by: Viewer, now: datetime) -> None:
        for row, cells in _load_free_rows(rows).items():
            names_only_her = {cell.person_id for cell in cells if cell.person_id} == {person.pk}
            if not names_only_her:
                continue

            columns = _include_deleted_columns(row.table).columns
            keys = [column.key for column in columns if column.kind in {TEXT, PHOTO}]
            answers = Answer.objects.filter(attempt__row=row)
            answers.filter(column__in=keys).delete()
            answers.update(note="")

        _redact_name(Answer.objects.filter(attempt__row__in=rows.values("attempt__row"), person=None), person)
        rows.update(value=REDACTED_NAME, person=None)


@TABLES.declare
class ReplyData(PersonalModel[Reply]):
    model = Reply

    def select(self, person: Person) -> QuerySet[Reply]:
        """Return the replies to the person's own rows, and those sent with their name and door."""
        path = get_community_path(person.place_path)
        named_replies = Reply.objects.filter(row__person=None, name=person.name, table__place_path=path)
        has_typed_door = Q(pk__in=_list_ids_at_door(named_replies.values_list("pk", "door"), person))
        is_for_door = Q(name=person.name, row__place=person.place_id, row__place__kind=Kind.DOOR)
        return Reply.objects.filter(Q(row__person=person) | is_for_door | has_typed_door)

    def describe(self, rows: QuerySet[Reply], person: Person) -> Iterator[PersonalDataRow]:
        for reply in rows.select_related("table"):
            yield PersonalDataRow(reply.received_at, _("本人填写的回答（待社区确认）"), reply.table.title, _("登记表"))
