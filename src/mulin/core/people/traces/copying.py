"""The traces that join a person's copy of their data if whoever hands it over says that they are this person's."""

from __future__ import annotations

import json
from collections.abc import Collection
from dataclasses import dataclass

from django.apps import apps
from django.utils.translation import gettext as _

from mulin.core.gate import Viewer
from mulin.core.people import personal_data
from mulin.core.people.models import Person
from mulin.core.people.personal_data import DataCopySection, PersonalDataRow
from mulin.core.people.traces import catalogue
from mulin.core.people.traces.ownership import OwnRows
from mulin.core.people.traces.plan import TraceChoice
from mulin.core.people.traces.removal import PART
from mulin.core.people.traces.rows import TracedRow, load_traced_rows
from mulin.core.people.traces.scanning import load_search_terms, scan_database
from mulin.core.people.traces.wording import describe_traces_in_apps
from mulin.core.refusals import require


@dataclass(frozen=True)
class CopyChoice:
    """A line that a copy would gain, and the row that it quotes. `token` changes with the text that has the name."""

    token: str
    line: PersonalDataRow
    row: TracedRow


def list_copy_choices(person: Person, viewer: Viewer) -> list[CopyChoice]:
    """Return the texts with a person's name that the viewer may read and that no record of that name owns."""
    records = personal_data.list_records_of_person(person)
    terms = load_search_terms(records)
    scan = scan_database(terms, only=[apps.get_model(label) for label in catalogue.COPIED])
    rows = load_traced_rows((trace.row_key for trace in scan.traces), viewer)

    traces = []
    for trace in scan.traces:
        row = rows.get(trace.row_key)
        if row is None or not row.is_readable:
            continue
        is_on_record_of_name = row.person and terms.is_name(row.person.name)
        if not is_on_record_of_name and any(map(terms.find_names, trace.texts)):
            traces.append(trace)
    if not traces:
        return []

    own_rows = OwnRows(records, rows)
    lines = describe_traces_in_apps([trace for trace in traces if not own_rows.is_declared(trace)], rows, terms)
    return [CopyChoice(TraceChoice(terms, [trace]).token, line, rows[trace.row_key]) for trace, line in lines.items()]


def build_copy_result(person: Person, chosen: Collection[str], viewer: Viewer) -> str:
    """Return the chosen tokens as a data request's `result`; refuse if one's text has changed since it was shown."""
    tokens = {choice.token for choice in list_copy_choices(person, viewer)}
    require(tokens.issuperset(chosen), _("勾选的内容刚被修改，请重新核对。"))
    return json.dumps([{"part": PART, "given": sorted(chosen)}])


def collect_granted_copy(person: Person, result: str, viewer: Viewer) -> list[DataCopySection]:
    """Return all data held about a person, with the lines that their request's `result` has chosen."""
    tokens = {token for part in json.loads(result or "[]") for token in part["given"]}
    if not tokens:
        return personal_data.collect_personal_data(person)

    chosen = [choice for choice in list_copy_choices(person, viewer) if choice.token in tokens]
    records = personal_data.list_records_of_person(person)
    sections = []
    for store in personal_data.list_personal_data_stores():
        own_lines = personal_data.build_data_copy_section(store, records).rows
        chosen_lines = tuple(choice.line for choice in chosen if choice.row.model_label in store.covers)
        sections.append(DataCopySection(store, own_lines + chosen_lines))
    return [section for section in sections if section.rows]
