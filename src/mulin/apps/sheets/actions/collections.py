"""Form collections: the office sends a form to the communities and merges their answers into one file."""

from __future__ import annotations

import json
import re
from collections.abc import Sequence
from dataclasses import replace
from datetime import date, datetime
from decimal import Decimal
from uuid import UUID

from django.db import transaction
from django.http import Http404
from django.utils.translation import gettext as _

from mulin.apps.sheets.actions.fills import (
    confirm_proposed_value_codes,
    log_form_handover,
    mark_form_fill_done,
    remember_form_setup,
)
from mulin.apps.sheets.models import Answer, Collection, Fill
from mulin.apps.sheets.policies import COLLECT_PERMISSION
from mulin.apps.sheets.queries import count_tables, files
from mulin.apps.sheets.queries.fills import list_people_in_filled_form
from mulin.apps.sheets.queries.form_loading import OpenForm, parse_form_file
from mulin.apps.sheets.queries.plan import CellFormatter, FillPlan, PlannedRow
from mulin.apps.sheets.queries.plan_builders import compute_form_fill_values
from mulin.apps.sheets.queries.row_subjects import RowSubject, get_form_period_start
from mulin.apps.sheets.rules.setup import HOUSEHOLD_SERIAL, TYPED, FormSetup, RowMode
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.places.models import Kind, Place
from mulin.core.places.queries import find_subdistrict
from mulin.core.records import idempotency
from mulin.core.refusals import Refusal, require


def _require_mergeable_form(fill: Fill, opened: OpenForm, plan: FillPlan) -> None:
    require(
        not fill.sealed and not opened.came_filled, _("这个文件里可能已经有居民信息或数字，不能下发。请上传空白表。")
    )
    require(opened.setup.mode != RowMode.ONE, _("一人一张的表不能合并，不能下发。"))
    require(not plan.refusal, plan.refusal)
    if opened.setup.mode == RowMode.COUNTS:
        counter = count_tables.ResidentCounter(opened)
        numbered = [slot for slot in opened.slots if re.search(r"第.+网格|网格\d", slot.label)]
        areas = [
            {area.key for area in count_tables.list_community_and_grid_conditions(counter.parse_slot_measure(slot))}
            for slot in numbered
        ]
        said = _("各社区的网格不一样，印好网格名称的表不能合并。请把网格名称留空，由各社区填。")
        require(all("community" in keys for keys in areas), said)


def send_form_to_communities(
    *,
    fill: Fill,
    opened: OpenForm,
    communities: Sequence[Place],
    due_on: date,
    note: str,
    by: Viewer,
    now: datetime,
    key: str = "",
) -> Collection:
    """Give each community the task of filling in a blank form by a deadline."""
    gate.require_permission(by, "change", fill)
    if fill.place.kind != Kind.STREET or not by.can(COLLECT_PERMISSION, fill.place_path):
        raise Http404
    require(communities, _("请至少选一个社区。"))
    require(due_on >= to_local_date(now), _("截止日期不能早于今天。"))
    plan = compute_form_fill_values(opened)
    _require_mergeable_form(fill, opened, plan)
    opened = replace(opened, setup=confirm_proposed_value_codes(opened.setup, plan))
    # What the office typed holds for all communities.
    typed = {name: one for name, one in opened.setup.slots.items() if one.source == TYPED}
    setup = replace(
        opened.setup,
        slots={**opened.setup.strip_local_values().slots, **typed},
        first_day=str(get_form_period_start(opened)),
    )
    with transaction.atomic():
        if done := idempotency.claim_form_token(key, now=now):
            return Collection.objects.get(uuid=done)
        collection = Collection.objects.create(
            form=remember_form_setup(fill=fill, opened=opened, by=by, now=now),
            place_path=fill.place_path,
            title=fill.title,
            note=note,
            file_name=fill.file_name,
            blank=opened.data,
            setup=setup.to_json(),
            day=opened.day,
            due_on=due_on,
            sent_by=by.ref,
            sent_at=now,
        )
        Answer.objects.bulk_create(Answer(collection=collection, place=one, place_path=one.path) for one in communities)
        idempotency.store_form_token_result(key, str(collection.uuid))
    return collection


def start_filling_requested_form(*, answer: Answer, by: Viewer, now: datetime) -> Fill:
    """Start filling in a form that the office asked a community for, reusing its previous setup if any."""
    gate.require_permission(by, "answer", answer)
    collection = answer.collection
    require(collection.closed_at is None, _("街道已经结束收表。"))
    before = Fill.objects.filter(collection=collection, place=answer.place, done_at__isnull=False)
    last = before.order_by("-done_at", "-pk").values_list("setup", flat=True).first()
    return Fill.objects.create(
        form=collection.form,
        collection=collection,
        place=answer.place,
        place_path=answer.place_path,
        title=collection.title,
        file_name=collection.file_name,
        file=bytes(collection.blank),
        setup=last or collection.setup,
        day=collection.day,
        made_by=by.ref,
        made_at=now,
    )


def _serialize_count_cells(plan: FillPlan) -> str:
    """Return a count table's cells as JSON texts and integers, omitting those about other communities."""
    lines = [
        {
            key: value if value is None or isinstance(value, int) else _convert_cell_for_json(value)
            for key, value in line.cells.items()
            if not (key in line.figures and line.figures[key].elsewhere)
        }
        for line in plan.lines
    ]
    return json.dumps([[line.row, cells] for line, cells in zip(plan.lines, lines, strict=True)], ensure_ascii=False)


def _convert_cell_for_json(value: object) -> int | str:
    return int(value) if isinstance(value, Decimal) and value == int(value) else str(value)


def submit_requested_form_to_office(*, fill: Fill, opened: OpenForm, by: Viewer, now: datetime) -> None:
    """Submit a community's filled form to the office, which freezes its list of people or its counts."""
    gate.require_permission(by, "change", fill)
    plan = compute_form_fill_values(opened)
    require(not plan.refusal, plan.refusal)
    # The result is discarded: writing the file only checks, before submission, that it can be written.
    files.write_filled_file(opened, plan)
    top = find_subdistrict()
    setup = replace(
        confirm_proposed_value_codes(opened.setup, plan), recipient=top.name if top else "", purpose=fill.title
    )
    with transaction.atomic():
        rows = Answer.objects.select_for_update().filter(collection=fill.collection_id, place=fill.place)
        answer = rows.first()
        if answer is None or answer.collection.closed_at:
            raise Refusal(_("街道已经结束收表。"))
        if answer.fill_id == fill.pk:
            return
        log_form_handover(opened, plan, setup.recipient, setup.purpose)
        mark_form_fill_done(fill, replace(opened, setup=setup, now=now), plan)
        fill.file = b""
        fill.figures = _serialize_count_cells(plan) if setup.mode == RowMode.COUNTS else ""
        fill.save(update_fields=["file", "figures"])
        answer.fill = fill
        answer.returned_for = ""
        answer.save(update_fields=["fill", "returned_for"])


def return_submitted_form_to_community(*, answer: Answer, reason: str, by: Viewer) -> None:
    """Send a submitted form back to its community, whose task it becomes again."""
    gate.require_permission(by, "steer", answer.collection)
    require(answer.collection.closed_at is None, _("街道已经结束收表。"))
    require(answer.fill_id, _("这个社区还没有报送。"))
    Answer.objects.filter(pk=answer.pk).update(fill=None, returned_for=reason)


def set_form_collection_deadline(*, collection: Collection, due_on: date, by: Viewer, now: datetime) -> None:
    """Change a form collection's deadline, reopening the collection if it was closed."""
    gate.require_permission(by, "steer", collection)
    require(due_on >= to_local_date(now), _("截止日期不能早于今天。"))
    Collection.objects.filter(pk=collection.pk).update(due_on=due_on, closed_at=None)


def close_form_collection(*, collection: Collection, by: Viewer, now: datetime) -> None:
    """Close a form collection, ending the tasks of the communities that have not answered."""
    gate.require_permission(by, "steer", collection)
    Collection.objects.filter(pk=collection.pk, closed_at=None).update(closed_at=now)


def _merge_community_counts(joined: FillPlan, figures: str) -> None:
    """Add a community's counts to the merged table; a cell is unknown if any community's value is unknown."""
    by_row = {line.row: line for line in joined.lines if line.row}
    for row, cells in json.loads(figures):
        if row not in by_row:
            joined.lines.append(PlannedRow(RowSubject("", ""), cells, row))
            by_row |= {row: joined.lines[-1]} if row else {}  # a table in two halves reports a row twice
            continue
        held = by_row[row].cells
        for key, value in cells.items():
            before = held.get(key, 0)
            summed = isinstance(before, int) and isinstance(value, int)
            held[key] = before + value if summed else value if key not in held or before == value else None


def _append_community_rows(joined: FillPlan, opened: OpenForm, fill: Fill, households: int) -> int:
    """Append a community's rows, with current resident data, to the merged form; return the last household no."""
    theirs = replace(opened, setup=FormSetup.from_json(fill.setup), place=fill.place)
    plan = compute_form_fill_values(theirs, log=True, reported=list_people_in_filled_form(fill, opened.viewer))
    require(not plan.refusal, plan.refusal)
    numbered = [key for key, one in theirs.setup.slots.items() if one.source == HOUSEHOLD_SERIAL]
    last = households
    for line in plan.lines:
        for key in numbered:
            if isinstance(number := line.cells.get(key), int):
                last = line.cells[key] = households + number
    joined.lines += plan.lines
    return last


def merge_submitted_community_forms(
    *, collection: Collection, recipient: str, purpose: str, by: Viewer, now: datetime
) -> tuple[files.Download, list[UUID]]:
    """Merge the communities' submitted forms into one file, log its release; return it and the people named."""
    gate.require_permission(by, "steer", collection)
    answers = collection.answers.exclude(fill=None).select_related("fill__place").defer("fill__file")
    fills = [answer.fill for answer in answers.order_by("place__kind", "place_path") if answer.fill]
    require(fills, _("还没有社区报送。"))
    data = bytes(collection.blank)
    setup = FormSetup.from_json(collection.setup)
    top = Place.objects.get(path=collection.place_path)
    opened = OpenForm(data, parse_form_file(data, setup, by), setup, top, collection.day, by, now)
    joined = FillPlan()
    households = 0
    joined.blanks = CellFormatter(opened, joined).get_blank_values()
    for fill in fills:
        if setup.mode == RowMode.COUNTS:
            _merge_community_counts(joined, fill.figures)
        else:
            households = _append_community_rows(joined, opened, fill, households)
    download = files.build_file_download(opened, files.write_filled_file(opened, joined), collection.file_name)
    log_form_handover(opened, joined, recipient, purpose)
    return download, joined.people
