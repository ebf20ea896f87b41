"""Storing one answer with its consequences: a fact goes into the roll, and a fault or danger becomes a report.

Each row of a table stands for a target: a person, a household or a place. The roll is the register of residents. A
column either asks for a fact, which is a field of the roll, or has answers that stay with the table.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import datetime
from uuid import UUID

from django.utils import translation
from django.utils.translation import gettext as _

from mulin.apps.rounds.actions.roll_updates import RollField
from mulin.apps.rounds.models import Answer, Attempt, Channel, Photo, Row, Table
from mulin.apps.rounds.queries.named_people import NamedPerson, find_named_people
from mulin.apps.rounds.queries.roll_values import is_shown_value
from mulin.apps.rounds.queries.rows import load_people_at_rows, locate_visits
from mulin.apps.rounds.rules.answer_parsing import LONGEST_ANSWER, find_yearless_day, parse_answer
from mulin.apps.rounds.rules.column_types import DATE, HAS_PHOTO, PERSON, PHOTO, compute_number
from mulin.apps.rounds.rules.columns import DECLINED_OR_UNSURE, NOTHING, UNCHANGED, Column
from mulin.apps.rounds.rules.consequences import Consequence
from mulin.apps.rounds.rules.typed_texts import explain_refused_value, mask_secret_numbers
from mulin.apps.rounds.sealing import seal_value
from mulin.apps.rounds.secret_cells import seal_cell
from mulin.core import events
from mulin.core.danger.advice import choose_danger_advice
from mulin.core.danger.reading import DangerSign, Level, detect_danger
from mulin.core.danger.words import Danger
from mulin.core.danger.work_reports import drop_what_is_mended, read_danger_in_work_report
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.people.changes.fact_editing import is_editable_fact, mask_fact_text, parse_fact_text
from mulin.core.people.facts import Fact, FactType
from mulin.core.people.rules.forbidden_topics import find_forbidden_topic
from mulin.core.places.normalization import collapse_whitespace
from mulin.core.places.queries import find_latest_successor
from mulin.core.questions import TEXT
from mulin.core.records.attachments import sanitize_upload
from mulin.core.refusals import Refusal, catch_refusal, require

OMITTED = "（已略去）"
SAID_NOTHING = (NOTHING, "无")  # two ways to type that there is none, such as no telephone


@dataclass(frozen=True)
class AnswerInput:
    """An answer as it was chosen or typed; `shown_digest` stands for the roll's value that the page showed.

    `named` is whom a name means, if a form has settled that. `is_emergency` is set by `mark_emergency`.
    """

    value: str
    note: str = ""
    shown_digest: str = ""
    photo: bytes = b""
    named: NamedPerson | None = None
    is_emergency: bool = False


class AnswerRefusal(Refusal):
    """Raised for one answer of a form that can still be corrected."""

    def __init__(self, row_uuid: UUID, column: str, reason: str) -> None:
        super().__init__(reason)
        self.row_uuid = row_uuid
        self.column = column


def clean_answer(column: Column, fact: Fact | None, typed: str) -> str:
    """Return an answer's whole value, or raise `Refusal`.

    `fact` is the roll's field that the column asks for, or None. Fixed words can stand in place of its value:
    `UNCHANGED` confirms the roll's value, `NOTHING` empties it, and those in `DECLINED_OR_UNSURE` leave it alone.
    """
    text = collapse_whitespace(typed)
    if fact is None:
        # The column may name a field that has been retired since the table began. Its fixed words are still taken:
        # these two here, and those in `DECLINED_OR_UNSURE` by `parse_answer`, which accepts them for every column.
        is_field_retired = bool(column.fact)
        if is_field_retired and text in {UNCHANGED, NOTHING}:
            return text
        return parse_answer(column, text)

    if text in {*DECLINED_OR_UNSURE, UNCHANGED}:
        return text
    require(is_editable_fact(fact), _("此列取自居民档案，不能在表中修改。"))
    if text in SAID_NOTHING and fact.type is FactType.TEXT:
        return NOTHING
    return parse_fact_text(fact, text)


def _clean_note(text: str) -> str:
    return mask_secret_numbers(collapse_whitespace(text))[:LONGEST_ANSWER]


def join_answer_words(column: Column, value: str, note: str) -> str:
    """Return the words of an answer that may tell of a danger.

    A value for the roll is a record, and may be secret. An option is read only if its ticks raise something anyway.
    """
    is_ticked = bool(column.list_consequences(value) & {Consequence.HELP, Consequence.FAULT})
    is_plain_option = bool(column.list_chosen_options(value)) and not is_ticked
    return note if column.fact or column.secret or is_plain_option else f"{value}。{note}"


def _read_danger_in_answer(column: Column, answer: Answer | AnswerInput) -> DangerSign | None:
    return read_danger_in_work_report(join_answer_words(column, answer.value, answer.note))


def _tells_of_emergency(column: Column, given: AnswerInput) -> bool:
    if Consequence.HELP in column.list_consequences(given.value):
        return True
    sign = _read_danger_in_answer(column, given)
    return sign is not None and sign.is_sure


def mark_emergency(columns: Iterable[Column], answers: Mapping[str, AnswerInput]) -> dict[str, AnswerInput]:
    """Mark all answers of a form if one calls for help or tells of a danger, so that no bare word holds them up."""
    answered_columns = [column for column in columns if column.key in answers]
    is_emergency = any(_tells_of_emergency(column, answers[column.key]) for column in answered_columns)
    return {key: replace(given, is_emergency=is_emergency) for key, given in answers.items()}


def can_send_back(column: Column, given: AnswerInput) -> bool:
    """Return whether a refused answer may hold up its form. A bare forbidden topic never holds up an emergency."""
    if not explain_refused_value(given.value):
        return True
    return not (given.is_emergency or _tells_of_emergency(column, given))


def _sanitize_photo(upload: bytes) -> bytes:
    # `sanitize_upload` accepts photos, which all come back as JPEG, and PDFs, which are not wanted here.
    content, content_type, _width, _height = sanitize_upload(upload)
    require(content_type == "image/jpeg", _("请上传 JPG、PNG 或 WebP 格式的照片。"))
    return content


def _describe_unplaced_row(row: Row, key: str) -> str:
    """Return what a request must say of a row that has neither a resident nor a door, besides one column."""
    if not row.is_free:
        return f"{row.typed_name} {row.typed_door}".strip()

    values = dict(row.cells.exclude(column=key).values_list("column", "value"))
    columns = [column for column in row.table.columns if column.kind in {TEXT, PERSON}]
    parts = [f"{column.label}：{values[column.key]}" for column in columns if column.key in values]
    return "；".join(parts)[:LONGEST_ANSWER]


def _to_roll_text(whole_value: str) -> str:
    return "" if whole_value == NOTHING else whole_value


def _mask_answer(fact: Fact | None, whole_value: str) -> str:
    """Return what `Answer.value` may keep of an answer, as that column is not encrypted."""
    if fact is None or whole_value in {*DECLINED_OR_UNSURE, UNCHANGED}:
        return whole_value
    return mask_fact_text(fact, _to_roll_text(whole_value)) or NOTHING


@dataclass
class AnswerWriter:
    """The writer of one attempt's answers, in a transaction that has locked the row's person.

    `row_uuid` is the row that the page named, and `known_at` the time at which the answers were heard. Unless
    `strict`, an answer that cannot be taken is kept with its cause, since nobody is there to correct it.
    """

    attempt: Attempt
    row_uuid: UUID
    facts: dict[str, Fact]
    known_at: datetime
    by: Viewer
    now: datetime
    strict: bool
    remarks: list[str] = field(default_factory=list)

    def store(self, column: Column, answer_input: AnswerInput, at: datetime) -> None:
        """Store an answer that holds from a time, and act on it."""
        store_answers([self.prepare(column, answer_input, at)])

    def prepare(self, column: Column, answer_input: AnswerInput, at: datetime) -> PreparedAnswer:
        """Check an answer for `store_answers`; a fact goes into the roll already."""
        answer = Answer(attempt=self.attempt, column=column.key, note=_clean_note(answer_input.note), at=at)
        photo = b""
        try:
            if column.kind == PHOTO and answer_input.photo:
                photo = _sanitize_photo(answer_input.photo)
                answer.value = HAS_PHOTO
            else:
                self._set_value(column, answer, answer_input)
        except Refusal as refusal:
            if self.strict and can_send_back(column, answer_input):
                raise AnswerRefusal(self.row_uuid, column.key, str(refusal)) from refusal
            answer.value = OMITTED if explain_refused_value(answer_input.value) else _clean_note(answer_input.value)
            answer.value, answer.sealed = seal_cell(column, answer.value)
            answer.state = Answer.State.REFUSED
            answer.problem = _clean_note(str(refusal))
            self.remarks.append(_("“%(question)s”保存失败，已列入待办。") % {"question": column.title})

        self._set_call_for_help(column, answer)
        self._advise_on_topic(column, answer)

        # A refused word is read too, and whoever must deal with a danger gets it.
        is_plain_text = column.kind == TEXT and not column.fact and not column.secret
        heard_value = _clean_note(answer_input.value) if is_plain_text else answer.value
        heard = replace(answer_input, value=heard_value, note=answer.note)
        return PreparedAnswer(self, column, answer, heard, _read_danger_in_answer(column, heard), photo)

    def _advise_on_topic(self, column: Column, answer: Answer) -> None:
        if not self.attempt.row.table.visits_residents:
            return

        if topic := find_forbidden_topic(f"{answer.value}，{answer.note}"):
            remark = _("“%(question)s”涉及%(subject)s，请只保留工作必需的内容。")
            self.remarks.append(remark % {"question": column.title, "subject": topic})

    def _add_missing_year(self, column: Column, typed: str, at: datetime) -> str:
        day = find_yearless_day(column, typed, to_local_date(at))
        if day is None:
            return typed

        self.remarks.append(_("未写年份的日期已按 %(year)s 年保存，请核对。") % {"year": day.year})
        return day.isoformat()

    def _set_value(self, column: Column, answer: Answer, given: AnswerInput) -> None:
        require(not column.formula, _("此列由公式计算，不能填写。"))
        row = self.attempt.row
        fact = self.facts.get(column.fact)
        is_day = fact.type is FactType.DAY if fact else column.kind == DATE
        typed = self._add_missing_year(column, given.value, answer.at) if is_day else given.value
        whole_value = clean_answer(column, fact, typed)
        answer.value = _mask_answer(fact, whole_value)
        if column.secret:
            answer.value, answer.sealed = seal_cell(column, whole_value)
        answer.number = compute_number(column, answer.value)
        if whole_value in DECLINED_OR_UNSURE:
            return

        if fact and row.is_unmatched:
            require(whole_value == UNCHANGED, _("该行尚未对应居民档案，不能填写档案信息。"))
        elif fact:
            roll = RollField(row, column, fact, self.by, self.now)
            self._update_roll(roll, answer, whole_value, shown_digest=given.shown_digest)
        elif column.kind == PERSON:
            self._set_person(answer, given.named)

    def _set_person(self, answer: Answer, named: NamedPerson | None) -> None:
        if named is None:
            day = to_local_date(answer.at)
            named = find_named_people(self.attempt.row.table, [answer.value], self.by, day)[answer.value]

        answer.person = named.person
        # A resident reads her own answer again, and must not learn from it whose a telephone number is.
        if self.attempt.channel != Channel.MESSAGE:
            answer.value = named.text
        if named.remark:
            self.remarks.append(named.remark)

    def _set_call_for_help(self, column: Column, answer: Answer) -> None:
        """Let an urgent option raise its alarm, unless the row has held it since it raised one and nothing is new."""
        urgent_options = set(column.list_chosen_options(answer.value)).intersection(column.urgent)
        if not urgent_options:
            return

        earlier_answers = Answer.objects.filter(
            attempt__row=self.attempt.row, column=column.key, replaced=False, at__lte=answer.at
        )
        for earlier in earlier_answers.order_by("-at", "-pk"):
            if not urgent_options.issubset(column.list_chosen_options(earlier.value)):
                break
            if earlier.calls_for_help and answer.note in {"", earlier.note}:
                remark = _("“%(question)s”此前已发出紧急提醒，不再重复。如有新情况，请填写说明。")
                self.remarks.append(remark % {"question": column.title})
                return
        answer.calls_for_help = True

    def _update_roll(self, roll: RollField, answer: Answer, whole_value: str, *, shown_digest: str) -> None:
        """Write a fact's answer to the roll, or mark it as a conflict if it could overwrite a newer value.

        Workers may correct themselves, so a value that came from the same worker's earlier answer in this row is
        overwritten. This may set the answer's `state` and `sealed`; the caller saves the answer.
        """
        if roll.has_moved_on(to_local_date(answer.at)):
            answer.state = Answer.State.KEPT
            self.remarks.append(_("该居民此后已搬迁，回答只保存在本表中，未写入档案。"))
            return

        person = roll.row.person
        path = person.place_path if person else roll.row.home.path
        require(self.by.can("people.edit", path), _("该居民的档案已转至其他社区。"))
        stored = roll.read()
        was_shown = is_shown_value(shown_digest, roll.fact.key, stored)
        if whole_value == UNCHANGED:
            if was_shown:
                roll.confirm(answer)
            return

        new_text = _to_roll_text(whole_value)
        is_newest = was_shown and not roll.has_changed_since(self.known_at)

        if roll.is_same(new_text, stored):
            roll.confirm(answer)
        elif is_newest or roll.is_own_earlier_answer(answer, stored):
            roll.apply(answer, new_text, stored=stored)
        else:
            answer.state = Answer.State.CONFLICT
            answer.sealed = seal_value([new_text])
            self.remarks.append(
                _("档案中的“%(question)s”已被修改过，本次回答未写入档案，请核实。") % {"question": roll.column.title}
            )

    def act_on_answer(self, column: Column, answer: Answer, heard: AnswerInput, sign: DangerSign | None) -> None:
        """Have a report registered if the answer names a fault or a sure danger, and ask about a possible one.

        A call for help normally raises an alarm for a resident. If the roll has nobody at the row, it becomes an
        urgent report instead.
        """
        row = self.attempt.row
        consequences = column.list_consequences(answer.value)
        is_call_for_help = answer.calls_for_help
        is_nameless_call = is_call_for_help and not load_people_at_rows([row], to_local_date(answer.at))[row.pk]
        sure_kind = sign.kind if sign and sign.is_sure else None

        if is_call_for_help and not is_nameless_call and not sure_kind:  # a report has its own message
            events.publish_event(events.HelpCalled(str(self.attempt.visit), row.home.path, answer.at, self.now))

        if sure_kind or is_nameless_call or Consequence.FAULT in consequences:
            reported = heard if sure_kind else replace(heard, value=answer.value, note=answer.note)
            self._report(column, answer, reported, danger=sure_kind, is_urgent=is_nameless_call)
        elif sign and not is_call_for_help:
            remark = _(
                "“%(question)s”的回答可能涉及危险。现在有人身危险吗？如有，请先拨打 110、119 或 120，再登记诉求。"
            )
            self.remarks.append(remark % {"question": column.title})

        if sure_kind:
            advice = choose_danger_advice(sure_kind, f"{heard.value}。{heard.note}")
            self.remarks.append(_("登记不能代替报警。") + advice.sentence)

    def report_stored_answer(self, column: Column, answer: Answer) -> None:
        """Have a report registered for an option that was chosen before it had that tick."""
        self._report(column, answer, AnswerInput(answer.value, answer.note), danger=None, is_urgent=False)

    def _find_earlier_report(self, column: Column, value: str, danger: Danger | None) -> str:
        """Return the number of this cell's report, unless the value has an option or a danger that none has told of."""
        answers = Answer.objects.filter(attempt__row=self.attempt.row, column=column.key)
        new_options = set(column.list_chosen_options(value)) & {*column.reported, *column.urgent}
        is_danger_reported = danger is None
        for earlier in answers.exclude(report_number="").order_by("-pk"):
            new_options -= set(column.list_chosen_options(earlier.value))
            if danger and _read_danger_in_answer(column, earlier) == DangerSign(danger, Level.SURE):
                is_danger_reported = True
            if is_danger_reported and not new_options:
                return earlier.report_number
        return ""

    def _report(
        self, column: Column, answer: Answer, given: AnswerInput, *, danger: Danger | None, is_urgent: bool
    ) -> None:
        """Have a report registered: one for each row and option, and one more for each new danger."""
        row = self.attempt.row
        if number := self._find_earlier_report(column, answer.value, danger):
            Answer.objects.filter(pk=answer.pk).update(report_number=number)
            self.remarks.append(
                _("“%(question)s”已登记为诉求 %(number)s。") % {"question": column.title, "number": number}
            )
            return

        with translation.override("zh-hans"):
            source = row.table.title if row.table.kind == Table.Kind.TABLE else row.table.get_kind_display()
            words = f"{source}：{column.label.rstrip('？?')}，{given.value}。{given.note}"
            if danger and detect_danger(words) != danger:  # the column's own words hide it, or name another
                words = drop_what_is_mended(join_answer_words(column, given.value, given.note))
        if row_words := _describe_unplaced_row(row, column.key):
            words = f"{words.rstrip('。')}。{row_words}"

        # The fault is at the door that was visited, wherever its resident lives now.
        door = locate_visits({row: to_local_date(answer.at)})[row]
        events.publish_event(
            events.FaultFound(
                answer=str(answer.uuid),
                words=words,
                place_path=find_latest_successor(door).path,
                person=str(row.person.uuid) if row.person else "",
                photo=self._check_photo(column, given.photo),
                urgent=is_urgent,
                found_at=answer.at,
                by=self.by.ref,
                at=self.now,
            )
        )
        # The event is handled at once: the voice app registers the report, and `on_fault_reported` below stores its
        # number on the answer's row.
        answer.refresh_from_db(fields=["report_number"])
        self.remarks.append(_("已登记为诉求，编号 %(number)s。") % {"number": answer.report_number})

    def _check_photo(self, column: Column, photo: bytes) -> bytes:
        """Return the photo as it was uploaded if it is usable; the report cleans it when storing it.

        If it is unusable, a `strict` writer refuses the answer. Otherwise the photo is dropped with a remark.
        """
        if not photo:
            return photo

        with catch_refusal() as caught:
            _sanitize_photo(photo)
        if not caught.refusal:
            return photo

        if self.strict:
            raise AnswerRefusal(self.row_uuid, column.key, caught.why)
        self.remarks.append(caught.why)
        return b""


@dataclass(frozen=True)
class PreparedAnswer:
    """A checked answer that is not saved yet, with its words as they were `heard` and their `sign` of danger."""

    writer: AnswerWriter
    column: Column
    answer: Answer
    heard: AnswerInput
    sign: DangerSign | None
    photo: bytes

    @property
    def raises_something(self) -> bool:
        """Whether it leads to a request or an alarm."""
        is_fault = Consequence.FAULT in self.column.list_consequences(self.answer.value)
        return is_fault or self.answer.calls_for_help or bool(self.sign and self.sign.is_sure)


def store_answers(prepared_answers: Sequence[PreparedAnswer]) -> None:
    """Save what one person has entered into one table, and act on it; the writers get the remarks."""
    Answer.objects.bulk_create(prepared.answer for prepared in prepared_answers)
    for prepared in prepared_answers:
        if prepared.photo:
            Photo.objects.create(answer=prepared.answer, content=prepared.photo)
        prepared.writer.act_on_answer(prepared.column, prepared.answer, prepared.heard, prepared.sign)


def on_fault_reported(event: events.FaultReported) -> None:
    """Give an answer the number of the report that was made from it."""
    Answer.objects.filter(uuid=event.answer).update(report_number=event.number)
