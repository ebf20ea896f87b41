"""Describing traces to the person who handles an erasure, without what they may not read."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from django.utils.translation import gettext as _

from mulin.core.people.models import Change, Mark, Person
from mulin.core.people.personal_data import PersonalDataRow
from mulin.core.people.traces import catalogue, signals
from mulin.core.people.traces.plan import TraceChoice, TracePlan
from mulin.core.people.traces.rows import TracedRow
from mulin.core.people.traces.scanning import RowKey, Trace
from mulin.core.people.traces.terms import SearchTerms
from mulin.core.records.models import Entry, Sealed, Thread


@dataclass
class TraceLine:
    """The rows of one kind that share a fate, with their reference numbers; `reason` is empty if they are erased."""

    title: str
    reason: str
    row_keys: set[RowKey] = field(default_factory=set)
    numbers: list[str] = field(default_factory=list)


@dataclass(frozen=True)
class ChoiceText:
    """A choice as the page words it; `person` is the one on whose record it stands."""

    token: str
    title: str
    number: str
    person: Person | None
    excerpts: list[str]
    hints: list[str]


def _get_title(plan: TracePlan, trace: Trace) -> str:
    row = plan.rows[trace.row_key]
    if trace.model is Person and row.instance.guest:
        return str(catalogue.GUEST_TITLE)
    label = row.parents[0].model_label if trace.model is Sealed else row.model_label
    return catalogue.find_wording(catalogue.TITLES, label) or str(catalogue.OTHER_TITLE)


def list_trace_lines(plan: TracePlan, reasons: Mapping[Trace, str]) -> list[TraceLine]:
    """Group traces by kind and reason. Those that the viewer may not read are only counted, all in one line."""
    lines: dict[tuple[str, str], TraceLine] = {}
    for trace, reason in reasons.items():
        thread = None
        if plan.may_describe(trace):
            heading = _get_title(plan, trace), reason
            thread = plan.rows[trace.row_key].thread
        elif reason in {"", str(catalogue.LONGER_NAME)}:
            heading = str(catalogue.HIDDEN_TITLE), reason
        else:  # the rule would tell what kind of record it is
            heading = str(catalogue.HIDDEN_TITLE), str(catalogue.OUT_OF_REACH)

        line = lines.setdefault(heading, TraceLine(*heading))
        line.row_keys.add(trace.row_key)
        if thread and thread.number not in line.numbers:
            line.numbers.append(thread.number)

    # So would the line's position among the others.
    return sorted(lines.values(), key=lambda line: line.title == str(catalogue.HIDDEN_TITLE))


def describe_traces_in_apps(
    traces: Sequence[Trace], rows: Mapping[RowKey, TracedRow], terms: SearchTerms
) -> dict[Trace, PersonalDataRow]:
    """Return the lines of those traces that their app can word with their surroundings."""
    answers: Iterable[tuple[Any, Any]] = signals.trace_lines_wanted.send(Person, traces=traces, rows=rows, terms=terms)
    return {trace: line for _receiver, lines in answers for trace, line in lines.items()}


def describe_choice(plan: TracePlan, choice: TraceChoice, lines: Mapping[Trace, PersonalDataRow]) -> ChoiceText:
    """Word a choice: where it stands, the words around the name, and what speaks for its being this person."""
    traces = [trace for trace in choice.traces if plan.may_describe(trace)]
    traces = [trace for trace in traces if trace.model is not Change] or traces  # the journal repeats the record
    # The first trace names the choice: a guest's record if there is one, and the register only if nothing else.
    traces.sort(key=lambda trace: (trace.model is not Person, trace.model in {Thread, Entry}))
    rows = [plan.rows[trace.row_key] for trace in traces]

    person = None if choice.guest else rows[0].person
    if person and not plan.rows[Person, person.pk].is_readable:
        person = None

    quoted_traces = [trace for trace in traces if trace.model is Person] if choice.guest else traces
    excerpts = []
    for trace in quoted_traces:
        if trace in lines:
            excerpts.append(lines[trace].text)
        else:
            excerpts += [plan.terms.quote(text) for text in trace.texts if plan.terms.find_spans(text)]

    return ChoiceText(
        token=choice.token,
        title=_get_title(plan, traces[0]),
        number=next((row.thread.number for row in rows if row.thread), ""),
        person=person,
        excerpts=list(dict.fromkeys(excerpts)),
        hints=_list_hints(choice),
    )


def _list_hints(choice: TraceChoice) -> list[str]:
    if choice.has_identity_number:
        hints = [_("身份证号相同。")]
    elif choice.is_likely:
        hints = [_("姓名和电话都相同。")]
    elif choice.guest and choice.guest.phone:
        hints = [_("姓名相同，但电话不同。")]
    elif choice.has_name:
        hints = [_("只有姓名相同，可能是同名的人。")]
    elif choice.has_number:
        hints = [_("只有电话相同，可能是家人共用的号码。")]
    else:
        hints = [_("身份证号不完整，可见的部分相同。")]

    if choice.guest:
        hints.append(_("勾选后，该来宾的报名等资料一并删除。"))
    elif any(trace.names_its_row(choice.terms) for trace in choice.traces):
        hints.append(_("勾选后，这一条的全部内容一并删除。"))
    elif any(trace.model is Mark for trace in choice.traces):
        hints.append(_("如删去的是紧急联系人，请为该居民另行登记。"))
    elif not catalogue.is_editable(choice.traces[0].label):
        hints.append(_("勾选后显示为“已隐去”，不能恢复。"))
    return hints
