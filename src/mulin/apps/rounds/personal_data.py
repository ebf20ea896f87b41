"""What rounds hold about a resident: stops with their answers, and replies."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from copy import copy
from datetime import datetime

from django.db.models import Exists, OuterRef, Q, QuerySet
from django.dispatch import receiver
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.rounds.actions.projection import refresh_stops
from mulin.apps.rounds.models import Answer, Attempt, Reply, Round, Stop
from mulin.apps.rounds.queries.column_use import find_column
from mulin.apps.rounds.queries.roll_values import describe_answers, get_asked_facts
from mulin.apps.rounds.queries.stops import build_resident_filter, load_stored_progress
from mulin.apps.rounds.retention import select_expired_earlier_rounds, select_expired_rounds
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
ROUNDS = DataSection("rounds", gettext_lazy("登记表"), rank=56)


def _include_deleted_columns(round_: Round) -> Round:
    """Return a copy of a table that has its deleted columns too, since their cells are still held."""
    whole_table = copy(round_)
    whole_table.questions = [*round_.questions, *(column.question for column in round_.deleted_columns.values())]
    return whole_table


def _join_stops(work: MergeContext) -> None:
    """Move the attempts and replies of the duplicate's stops to the kept person's stops on the same rounds."""
    kept_stops_by_round = {stop.round_id: stop for stop in Stop.objects.filter(person=work.kept)}
    for stop in Stop.objects.filter(person=work.other, round__in=kept_stops_by_round).order_by("pk"):
        kept_stop = kept_stops_by_round[stop.round_id]
        work.update_rows(stop.attempts.all(), stop=kept_stop)
        work.update_rows(stop.replies.all(), stop=kept_stop)


def _refresh_both_records(work: MergeContext) -> None:
    stops = Stop.objects.filter(person__in=(work.kept, work.other))
    visits = set(Attempt.objects.filter(stop__in=stops).values_list("visit", flat=True))
    refresh_stops(stops.values_list("pk", flat=True), work.now, visits)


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


def _list_unmatched_stop_ids(person: Person) -> list[int]:
    """Return the unmatched lines with a person's name and door; whoever handles her request decides on the others."""
    path = get_community_path(person.place_path)
    names = {person.name, *Person.records.filter(merged_into=person).values_list("name", flat=True)} - {""}
    lines = Stop.objects.filter(round__place_path=path, person=None, typed_name__in=names)
    return _list_ids_at_door(lines.values_list("pk", "typed_door"), person)


def _load_corrected_answers(stops: Iterable[Stop]) -> defaultdict[int, list[Answer]]:
    answers = Answer.objects.filter(attempt__stop__in=stops, replaced=True).select_related("attempt")
    answers_by_stop = defaultdict[int, list[Answer]](list)
    for answer in answers.order_by("at", "pk"):
        answers_by_stop[answer.attempt.stop_id].append(answer)
    return answers_by_stop


def _describe_stops(rows: QuerySet[Stop]) -> dict[int, PersonalDataRow]:
    stops = list(rows.select_related("round"))
    for stop in stops:
        stop.round = _include_deleted_columns(stop.round)
    facts = get_asked_facts(question for stop in stops for question in stop.round.questions)
    corrected_answers = _load_corrected_answers(stops)

    lines = {}
    for progress in load_stored_progress(stops).values():
        stop = progress.stop
        answers = describe_answers(stop.round, progress.answers, facts)
        parts = [stop.round.title, stop.typed_name, stop.typed_door, stop.get_outcome_display(), answers]
        if earlier_values := describe_answers(stop.round, corrected_answers[stop.pk], facts):
            parts.append(_("更正前：%(text)s") % {"text": earlier_values})

        text = " ".join(filter(None, parts))
        lines[stop.pk] = PersonalDataRow(
            stop.noted_at or stop.round.made_at, stop.round.purpose_text, text, _("登记表")
        )
    return lines


def _quote_trace(trace: Trace, row: TracedRow, terms: SearchTerms) -> PersonalDataRow:
    round_ = next(parent.instance for parent in row.iter_lineage() if isinstance(parent.instance, Round))
    excerpt = " ".join(map(terms.quote, trace.texts))
    when = round_.made_at
    if trace.model is Answer and (column := find_column(_include_deleted_columns(round_), row.instance.question)):
        excerpt = _("%(act)s：%(subject)s") % {"act": column.title, "subject": excerpt}
        when = row.instance.at
    return PersonalDataRow(when, round_.purpose_text, f"{round_.title} {excerpt}", _("登记表"))


@receiver(trace_lines_wanted)
def describe_traces(
    *, traces: Iterable[Trace], rows: Mapping[RowKey, TracedRow], terms: SearchTerms, **_signal: object
) -> dict[Trace, PersonalDataRow]:
    """Word a name that stands as text: its whole unmatched line, or in any other row only the words around it."""
    table_traces = [trace for trace in traces if trace.model in {Stop, Answer}]
    row_names = [trace for trace in table_traces if trace.names_its_row(terms)]
    whole_lines = _describe_stops(Stop.objects.filter(pk__in=[trace.pk for trace in row_names]))

    lines = {trace: _quote_trace(trace, rows[trace.row_key], terms) for trace in table_traces}
    return lines | {trace: whole_lines[trace.pk] for trace in row_names if trace.pk in whole_lines}


@ROUNDS.declare
class StopData(PersonalModel[Stop]):
    model = Stop
    links = (DormantLink("person", "an open stop leaves its round, and one with answers stays"),)
    includes = ("rounds.Attempt", "rounds.Photo")
    kept_because = gettext_lazy("这是全户共同的记录，已删除您的姓名，其余内容到期后删除")
    kept_when = Q(person=None, typed_name="")
    # A person has only one stop on a round, so the stops that `_join_stops` has emptied stay with the duplicate.
    on_merge = MergeRules(settle=_join_stops, joined=_refresh_both_records, parted=_refresh_both_records)
    retention = (
        Retention(
            "rounds.answers",
            gettext_lazy("超过保存期限的登记表"),
            1,
            gettext_lazy("保存期限在建表时设定，期满次日删除（个人信息保护法第十九条）"),
            due=select_expired_rounds,
            remove=delete_rows,
            most=1,
        ),
        Retention(
            "care.rounds",
            gettext_lazy("走访和电话名单"),
            TWO_YEARS,
            gettext_lazy("处理目的实现后不再保存（个人信息保护法第十九条），具体天数由本地设定"),
            due=select_expired_earlier_rounds,
            remove=delete_rows,
        ),
    )

    def select(self, person: Person) -> QuerySet[Stop]:
        """Return the person's own stops and lines, and those of their household and door with something noted."""
        shared_stops = Stop.objects.filter(build_resident_filter(person), person=None)
        shared_stops = shared_stops.filter(~Q(outcome="") | Exists(Attempt.objects.filter(stop=OuterRef("pk"))))
        return super().select(person) | shared_stops | Stop.objects.filter(pk__in=_list_unmatched_stop_ids(person))

    def describe(self, rows: QuerySet[Stop], person: Person) -> Iterator[PersonalDataRow]:
        yield from _describe_stops(rows).values()

    def erase(self, rows: QuerySet[Stop], person: Person, by: Viewer, now: datetime) -> None:
        rows.delete()

        # At their door, they may have signed for somebody else.
        at_door = Q(attempt__stop__place=person.place_id) | Q(attempt__stop__person__place=person.place_id)
        _redact_name(Answer.objects.filter(at_door, person=None), person)


def _load_free_rows(answers: QuerySet[Answer]) -> dict[Stop, list[Answer]]:
    """Return the free rows that some answers belong to, each with its cells, also those in deleted columns."""
    stops = Stop.objects.filter(round__target=Round.Target.FREE, pk__in=answers.values("attempt__stop"))
    progresses = load_stored_progress(list(stops.select_related("round"))).values()
    return {progress.stop: list(progress.latest_answers.values()) for progress in progresses}


@ROUNDS.declare
class NamingCellData(PersonalModel[Answer]):
    """The cells that name a resident. An erasure leaves their rows' numbers, dates and options, so that sums stay."""

    model = Answer
    links = (Link("person", "a row says what happened, and stays until its table is deleted"),)

    def describe(self, rows: QuerySet[Answer], person: Person) -> Iterator[PersonalDataRow]:
        free_rows = _load_free_rows(rows)
        for answer in rows.select_related("attempt__stop__round"):
            round_ = _include_deleted_columns(answer.attempt.stop.round)
            cells = [answer]
            row_cells = free_rows.get(answer.attempt.stop, [])  # any other row is about its own resident or door
            if answer in row_cells:
                cells = [cell for cell in row_cells if cell.person_id in {None, person.pk}]
            text = f"{round_.title} {describe_answers(round_, cells, facts={})}"
            yield PersonalDataRow(answer.at, round_.purpose_text, text, _("登记表"))

    def erase(self, rows: QuerySet[Answer], person: Person, by: Viewer, now: datetime) -> None:
        for stop, cells in _load_free_rows(rows).items():
            names_only_her = {cell.person_id for cell in cells if cell.person_id} == {person.pk}
            if not names_only_her:
                continue

            questions = _include_deleted_columns(stop.round).questions
            keys = [question.key for question in questions if question.kind in {TEXT, PHOTO}]
            answers = Answer.objects.filter(attempt__stop=stop)
            answers.filter(question__in=keys).delete()
            answers.update(note="")

        _redact_name(Answer.objects.filter(attempt__stop__in=rows.values("attempt__stop"), person=None), person)
        rows.update(value=REDACTED_NAME, person=None)


@ROUNDS.declare
class ReplyData(PersonalModel[Reply]):
    model = Reply

    def select(self, person: Person) -> QuerySet[Reply]:
        """Return the replies to the person's own stops, and those sent with their name and door."""
        path = get_community_path(person.place_path)
        named_replies = Reply.objects.filter(stop__person=None, name=person.name, round__place_path=path)
        has_typed_door = Q(pk__in=_list_ids_at_door(named_replies.values_list("pk", "door"), person))
        is_for_door = Q(name=person.name, stop__place=person.place_id, stop__place__kind=Kind.DOOR)
        return Reply.objects.filter(Q(stop__person=person) | is_for_door | has_typed_door)

    def describe(self, rows: QuerySet[Reply], person: Person) -> Iterator[PersonalDataRow]:
        for reply in rows.select_related("round"):
            yield PersonalDataRow(reply.received_at, _("本人填写的回答（待社区确认）"), reply.round.title, _("登记表"))
