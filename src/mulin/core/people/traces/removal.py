"""Erasing a person together with their traces, reporting what remains, and doing so again after a restore."""

from __future__ import annotations

import json
from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass, replace
from datetime import datetime
from functools import partial
from typing import Any

from django.db import IntegrityError, transaction
from django.utils.translation import gettext as _

from mulin.core.db.labels import get_stored_field_name, get_stored_label
from mulin.core.gate import Viewer
from mulin.core.people.changes.erasure import AppErasureResult, erase_person
from mulin.core.people.models import Mark, Person
from mulin.core.people.traces import catalogue, signals
from mulin.core.people.traces.plan import TraceChoice, TracePlan, find_hideable_traces, plan_trace_erasure
from mulin.core.people.traces.rows import load_traced_rows
from mulin.core.people.traces.scanning import Trace, load_encrypted_texts, rescan_database
from mulin.core.people.traces.terms import ERASED_MARK, SearchTerms, rewrite_texts
from mulin.core.people.traces.wording import list_trace_lines
from mulin.core.records import search, vacuum
from mulin.core.records.writing import write_to_register
from mulin.core.refusals import require

PART = "traces"  # of a data request's result, beside the names of the stores
_SHORT_MARK = "某"  # never longer than what it replaces


@dataclass(frozen=True)
class TraceDecisions:
    """The tokens of the choices that a page showed, and of those that were said to be this person's."""

    shown: Collection[str]
    chosen: Collection[str]


def list_chosen(plan: TracePlan, decisions: TraceDecisions | None) -> list[TraceChoice]:
    """Return the choices to erase, by default the likely ones; refuse if one has not been shown."""
    if decisions is None:
        return [choice for choice in plan.choices if choice.is_likely]

    were_all_shown = all(choice.token in decisions.shown for choice in plan.choices)
    require(were_all_shown, _("有新增或改动的记录提到该姓名或号码，尚未删除任何资料。请核对后再确认。"))
    return [choice for choice in plan.choices if choice.token in decisions.chosen]


def erase_person_and_traces(
    person: Person, plan: TracePlan, chosen: Sequence[TraceChoice], *, by: Viewer, now: datetime
) -> tuple[list[AppErasureResult], dict[str, Any]]:
    """Carry out a plan in the caller's transaction; return the apps' results, and the traces' part of the result."""
    for choice in (*plan.unasked, *chosen):
        if choice.guest and Person.with_guests.filter(pk=choice.guest.pk).exists():
            erase_person(person=choice.guest, by=by, now=now)
    erasures = erase_person(person=person, by=by, now=now)

    removed_traces = _remove_traces(plan, set(plan.list_erased_traces(chosen)), now)
    summary = _summarize_remaining_traces(plan, chosen)
    if removed_traces:
        summary["removed"] = {str(person.uuid): sorted(map(_format_reference, removed_traces))}
    return erasures, summary


def erase_person_again(person: Person, references: Collection[str], *, by: Viewer, now: datetime) -> None:
    """Erase a person whom a restore brought back, with the traces that were removed the first time."""
    if not references:
        erase_person(person=person, by=by, now=now)
        return

    plan = plan_trace_erasure(person, by)
    with write_to_register(by=by, now=now):
        erase_person(person=person, by=by, now=now)
        _remove_traces(plan, {trace for trace in plan.scan.traces if _format_reference(trace) in references}, now)


def parse_removed_traces(results: Iterable[str]) -> dict[str, list[str]]:
    """Return from data requests' results the references of the removed traces, by the erased person's uuid."""
    references: dict[str, list[str]] = {}
    for result in results:
        for part in json.loads(result):
            references |= part.get("removed", {})
    return references


def _format_reference(trace: Trace) -> str:
    column = get_stored_field_name(trace.model._meta.label, trace.column)
    return f"{get_stored_label(trace.model)}.{column}:{trace.pk}"


def _remove_traces(plan: TracePlan, unwanted: Collection[Trace], now: datetime) -> list[Trace]:
    """Edit or hide those of the `unwanted` traces that the apps have left, and return them."""
    surviving = [trace for trace in rescan_database(plan.scan, plan.terms) if trace.row_key in plan.rows]
    edited = [trace for trace in surviving if trace in unwanted and catalogue.is_editable(trace.label)]
    for trace in edited:
        _edit_column(trace, plan.terms)

    # A search kind does not name its model, and a part, such as an addition to a note, is indexed with its parent.
    pks = {row.instance.pk for trace in edited for row in plan.rows[trace.row_key].iter_lineage()}
    for kind in search.list_search_kinds():
        search.refresh_search_index(kind.name, sorted(pks))

    uneditable = [trace for trace in surviving if not catalogue.is_editable(trace.label)]
    hideable = find_hideable_traces(uneditable, plan.rows)
    hidden = [trace for trace in uneditable if trace in unwanted and trace in hideable]
    spared = [trace for trace in uneditable if trace not in unwanted]
    signals.traces_chosen.send(
        Person, traces=hidden, spared=spared, rows=plan.rows, terms=plan.terms, by=plan.viewer, now=now
    )

    vacuum.optimize_fts_tables()
    return edited + hidden


def _edit_column(trace: Trace, terms: SearchTerms) -> None:
    row = trace.model._base_manager.filter(pk=trace.pk)
    value = row.select_for_update().values_list(trace.column, flat=True).first()
    if value is None:
        return
    if trace.names_its_row(terms):
        row.delete()
        return
    if (trace.pk, trace.column) in load_encrypted_texts(row):
        _column, encrypted_column, _condition = catalogue.ENCRYPTED[trace.model._meta.label]
        row.update(**{trace.column: ERASED_MARK, encrypted_column: b""})
        return
    if trace.model is Mark and not terms.erase(value, mark="").strip():
        row.delete()  # a contact who is nothing but a mark would still count as a contact
        return

    erased_value = rewrite_texts(value, terms.erase)
    max_length = getattr(trace.model._meta.get_field(trace.column), "max_length", None)
    if max_length and len(erased_value) > max_length:
        erased_value = rewrite_texts(value, partial(terms.erase, mark=_SHORT_MARK))
    try:
        with transaction.atomic():
            row.update(**{trace.column: erased_value})
    except IntegrityError:
        if trace.label not in catalogue.UNIQUE_TITLES:
            raise
        row.delete()


def _summarize_remaining_traces(plan: TracePlan, chosen: Sequence[TraceChoice]) -> dict[str, Any]:
    """Search again and count what is there, so that the result does not rest on what was planned."""
    declined = [trace for choice in plan.choices if choice not in chosen for trace in choice.traces]
    planned_reasons = dict.fromkeys(declined, str(catalogue.NOT_CHOSEN)) | plan.keeping_reasons
    reasons = {}
    for trace in rescan_database(plan.scan, plan.terms):
        if any(map(plan.terms.find_spans, trace.texts)):
            rule = catalogue.find_wording(catalogue.KEEPING_RULES, trace.label)
            reasons[trace] = planned_reasons.get(trace) or rule or str(catalogue.NOT_AUTOMATIC)
        elif trace in plan.keeping_reasons:
            reasons[trace] = str(catalogue.LONGER_NAME)

    remaining_rows = {trace.row_key for trace in reasons}
    new_rows = load_traced_rows(remaining_rows - plan.rows.keys(), plan.viewer)
    lines = list_trace_lines(replace(plan, rows={**new_rows, **plan.rows}), reasons)
    return {
        "part": PART,
        "gone": len({trace.row_key for trace in plan.scan.traces} - remaining_rows),
        "kept": [[len(line.row_keys), f"{line.title} · {line.reason}"] for line in lines],
    }
