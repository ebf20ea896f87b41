"""What an erasure will do with each trace: erase it, keep it by a rule, or ask whether it is this person's."""

from __future__ import annotations

from collections.abc import Collection, Hashable, Iterable, Mapping
from dataclasses import dataclass, field
from typing import Any

from django.utils.crypto import salted_hmac

from mulin.core.gate import Viewer
from mulin.core.people import personal_data
from mulin.core.people.models import Person
from mulin.core.people.traces import catalogue, signals
from mulin.core.people.traces.ownership import OwnRows
from mulin.core.people.traces.rows import TracedRow, load_traced_rows
from mulin.core.people.traces.scanning import RowKey, Scan, Trace, load_search_terms, scan_database
from mulin.core.people.traces.terms import SearchTerms
from mulin.core.records.models import Entry, Sealed, Thread


@dataclass
class TraceChoice:
    """Traces that are this person's or a namesake's together. With a `guest`, that whole record would be erased."""

    terms: SearchTerms
    traces: list[Trace] = field(default_factory=list)
    guest: Person | None = None

    @property
    def token(self) -> str:
        """The choice's name in a form, which changes with its texts."""
        contents = sorted((trace.label, str(trace.pk), trace.texts) for trace in self.traces)
        return salted_hmac("people.traces", repr(contents), algorithm="sha256").hexdigest()[:16]

    @property
    def has_name(self) -> bool:
        """Whether one of the person's names is among the traces."""
        return any(self.terms.find_names(text) for trace in self.traces for text in trace.texts)

    @property
    def has_number(self) -> bool:
        """Whether one of her telephone numbers is among the traces; of a guest, only the record's own counts."""
        if self.guest:
            return bool(self.terms.find_numbers(self.guest.phone))
        return any(self.terms.find_numbers(text) for trace in self.traces for text in trace.texts)

    @property
    def has_identity_number(self) -> bool:
        """Whether the person's whole identity number is among the traces."""
        return any(self.terms.has_whole_identity_number(text) for trace in self.traces for text in trace.texts)

    @property
    def is_likely(self) -> bool:
        """Whether the traces are surely hers. A name alone may be a namesake's, and a telephone alone the family's."""
        return self.has_identity_number or (self.has_name and self.has_number)


@dataclass
class TracePlan:
    """Every trace of a person, sorted by what becomes of it.

    `unasked` are the choices that the viewer may not read and that are surely this person's; they are erased.
    An entry's trace is always in `keeping_reasons`, and also in a choice if it can be hidden.
    """

    viewer: Viewer
    terms: SearchTerms
    scan: Scan
    rows: Mapping[RowKey, TracedRow]
    own: list[Trace] = field(default_factory=list)
    unasked: list[TraceChoice] = field(default_factory=list)
    choices: list[TraceChoice] = field(default_factory=list)
    keeping_reasons: dict[Trace, str] = field(default_factory=dict)

    def may_describe(self, trace: Trace) -> bool:
        """Return whether the viewer may be told where a trace is."""
        row = self.rows.get(trace.row_key)
        return row is not None and row.may_be_described(self.viewer)

    def list_erased_traces(self, chosen: Iterable[TraceChoice] = ()) -> list[Trace]:
        """Return the traces that go in any case, and those of the `chosen`."""
        return self.own + [trace for choice in (*self.unasked, *chosen) for trace in choice.traces]


def plan_trace_erasure(person: Person, viewer: Viewer) -> TracePlan:
    """Search the database for a person and sort what is found; this writes nothing."""
    records = personal_data.list_records_of_person(person)
    terms = load_search_terms(records)
    scan = scan_database(terms)
    rows = load_traced_rows((trace.row_key for trace in scan.traces), viewer)
    plan = TracePlan(viewer, terms, scan, rows)

    traces = [trace for trace in scan.traces if trace.row_key in rows]  # a row may have been deleted meanwhile
    own_rows = OwnRows(records, rows)
    guests = _list_guest_namesakes(plan, records)
    rows_by_guest = {guest: OwnRows(personal_data.list_records_of_person(guest), rows) for guest in guests}
    hideable = find_hideable_traces(traces, rows)

    choices: dict[Hashable, TraceChoice] = {}
    for trace in traces:
        if not any(map(terms.find_spans, trace.texts)):
            plan.keeping_reasons[trace] = str(catalogue.LONGER_NAME)
        elif own_rows.is_erased(trace):
            plan.own.append(trace)
        elif guest := next((guest for guest in guests if rows_by_guest[guest].is_erased(trace)), None):
            choices.setdefault(guest, TraceChoice(terms, guest=guest)).traces.append(trace)
        else:
            reason = _find_keeping_reason(plan, trace, own_rows, [*records, *guests], hideable)
            if reason:
                plan.keeping_reasons[trace] = reason
            if not reason or (trace.model is Entry and trace in hideable):
                choices.setdefault(_identify_choice(trace, rows), TraceChoice(terms)).traces.append(trace)

    for choice in choices.values():
        _add_choice(plan, choice)
    return plan


def find_hideable_traces(traces: Collection[Trace], rows: Mapping[RowKey, TracedRow]) -> set[Trace]:
    """Return the traces that a take-down could hide."""
    answers: Iterable[tuple[Any, Any]] = signals.hideable_traces_wanted.send(Person, traces=traces, rows=rows)
    return {trace for _receiver, hideable in answers for trace in hideable}


def _list_guest_namesakes(plan: TracePlan, records: Collection[Person]) -> list[Person]:
    """Return the guests with one of the person's names, except colleagues, who cannot be erased while they work."""
    people = [row.instance for row in plan.rows.values() if isinstance(row.instance, Person)]
    pks = [person.pk for person in people if plan.terms.is_name(person.name) and person not in records]
    return list(Person.with_guests.filter(pk__in=pks, guest=True).exclude(work_logins__is_active=True).order_by("pk"))


def _find_keeping_reason(
    plan: TracePlan, trace: Trace, own_rows: OwnRows, possible_records: Collection[Person], hideable: Collection[Trace]
) -> str:
    """Return the rule by which a trace stays, or "" if it can go should it be this person's."""
    row = plan.rows[trace.row_key]
    if trace.model is Entry:
        return str(catalogue.REGISTER)
    if reason := own_rows.get_keeping_reason(trace):
        return reason
    if row.person and row.person not in possible_records and plan.terms.is_name(row.person.name):
        return str(catalogue.NAMESAKE)
    if trace.model is Sealed:
        holder_label = row.parents[0].model_label if row.parents else ""
        return catalogue.find_wording(catalogue.KEEPING_RULES, holder_label) or str(catalogue.OTHERS_WORDS)

    # A thread's title repeats its record, and so stays if that does.
    labels = [trace.label]
    if trace.model is Thread:
        labels = [other.model_label for other in plan.rows.values() if _is_record_of_thread(other, row.instance)]
    rules = (catalogue.find_wording(catalogue.KEEPING_RULES, label) for label in labels)
    can_go = catalogue.is_editable(trace.label) or trace in hideable
    return next(filter(None, rules), "" if can_go else str(catalogue.NOT_AUTOMATIC))


def _is_record_of_thread(row: TracedRow, thread: Thread) -> bool:
    if getattr(row.instance, "thread_id", None) != thread.pk:
        return False
    return bool(row.instance._meta.get_field("thread").one_to_one)


def _identify_choice(trace: Trace, rows: Mapping[RowKey, TracedRow]) -> Hashable:
    """Return a key that is equal for the traces that are decided together."""
    row = rows[trace.row_key]
    if row.model_label in catalogue.DECIDED_BY_PERSON:
        return catalogue.DECIDED_BY_PERSON[row.model_label], row.person
    if catalogue.is_editable(trace.label) or row.thread is None:
        return trace.row_key

    # A record, its title and its versions repeat each other. An item in it, such as one asset, stands by itself.
    is_item = hasattr(row.instance, "uuid") and not _is_record_of_thread(row, row.thread)
    return trace.row_key if is_item else row.thread


def _add_choice(plan: TracePlan, choice: TraceChoice) -> None:
    """Ask the viewer about a choice if they may read it; otherwise it goes only if it is surely this person's."""
    if choice.guest:
        may_ask = plan.rows[Person, choice.guest.pk].may_be_described(plan.viewer)
        may_go_unasked = True
    else:
        may_ask = all(map(plan.may_describe, choice.traces))
        # A confidential request needs its caller's name, to mask it in the words. A take-down is an office's own act.
        may_go_unasked = all(
            catalogue.is_editable(trace.label) and not plan.rows[trace.row_key].is_confidential
            for trace in choice.traces
        )

    if may_ask:
        plan.choices.append(choice)
    elif may_go_unasked and choice.is_likely:
        plan.unasked.append(choice)
    else:
        for trace in choice.traces:
            plan.keeping_reasons.setdefault(trace, str(catalogue.OUT_OF_REACH))
