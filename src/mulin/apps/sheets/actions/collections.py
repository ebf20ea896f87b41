"""Form collections: the office sends a form to the communities, and steers the collection."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import replace
from datetime import date, datetime

from django.db import transaction
from django.http import Http404
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.sheets.actions.fills import confirm_proposed_setup, remember_form_setup
from mulin.apps.sheets.models import Answer, Collection, Fill
from mulin.apps.sheets.policies import COLLECT_PERMISSION
from mulin.apps.sheets.queries.count_labels import LabelReader
from mulin.apps.sheets.queries.form_loading import OpenForm
from mulin.apps.sheets.queries.plan_builders import compute_form_fill_values
from mulin.apps.sheets.queries.row_subjects import get_form_period_start
from mulin.apps.sheets.rules.setup import TABLE, TYPED, FormSetup, RowMode
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.places.models import Kind, Place
from mulin.core.records import idempotency
from mulin.core.refusals import require

_NOT_BLANK = gettext_lazy("该文件可能含有居民信息或数据，不能下发。请上传空白表。")


def require_shareable_table(fill: Fill, opened: OpenForm) -> None:
    """Refuse to send out an upload that may name people (`sealed`), or a form that is filled in once per person."""
    require(not fill.sealed, _NOT_BLANK)
    require(opened.layout is not None, _("一人一表的表格无法汇总，不能下发。"))


def _require_mergeable_form(fill: Fill, opened: OpenForm) -> None:
    """Require a blank worksheet that every community can fill."""
    require_shareable_table(fill, opened)
    require(not opened.came_filled, _NOT_BLANK)
    if opened.setup.mode == RowMode.COUNTS:
        _require_grids_with_community(opened)


def _require_grids_with_community(opened: OpenForm) -> None:
    """Refuse a count table that names a grid (第一网格, 网格1) without saying which community's it is."""
    reader = LabelReader(opened)
    message = _("各社区的网格不同，预填了网格名称的表格无法汇总。请将网格名称留空，由各社区填写。")
    for slot in opened.slots:
        if re.search(r"第.+网格|网格\d", slot.label):
            measure = reader.parse_slot_measure(slot)
            require(measure and any(area.key == "community" for area in measure.areas), message)


def _build_setup_for_communities(opened: OpenForm) -> FormSetup:
    """Return the office's setup as the communities receive it. Its `slots` say what goes into each field of the form.

    `strip_local_values` removes from the slots whatever holds for one place only, including text that was typed in for
    a whole slot. The office's texts and tables are meant for all communities, so those slots are put back.
    """
    office_slots = {
        name: assignment
        for name, assignment in opened.setup.slots.items()
        if assignment.source.startswith((TYPED, TABLE))
    }
    shared_slots = opened.setup.strip_local_values().slots
    return replace(
        opened.setup,
        slots={**shared_slots, **office_slots},
        first_day=str(get_form_period_start(opened)),
        others={},  # the setups of the file's further worksheets; only one sheet is collected
    )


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

    require(communities, _("请至少选择一个社区。"))
    require(due_on >= to_local_date(now), _("截止日期不能早于今天。"))

    plan = compute_form_fill_values(opened)
    _require_mergeable_form(fill, opened)
    opened = replace(opened, setup=confirm_proposed_setup(opened.setup, plan))
    sent_setup = _build_setup_for_communities(opened)

    with transaction.atomic():
        if earlier_uuid := idempotency.claim_form_token(key, now=now):
            return Collection.objects.get(uuid=earlier_uuid)

        collection = Collection.objects.create(
            form=remember_form_setup(fill=fill, opened=opened, by=by, now=now),
            place_path=fill.place_path,
            title=sent_setup.title or fill.title,
            note=note,
            file_name=fill.file_name,
            blank=opened.data,
            setup=sent_setup.to_json(),
            day=opened.day,
            due_on=due_on,
            sent_by=by.ref,
            sent_at=now,
        )
        Answer.objects.bulk_create(
            Answer(collection=collection, place=community, place_path=community.path) for community in communities
        )
        idempotency.store_form_token_result(key, str(collection.uuid))

    return collection


def require_collection_open(collection: Collection) -> None:
    """Refuse a step in a collection that the sub-district has ended."""
    require(collection.closed_at is None, _("街道已结束收表。"))


def start_filling_requested_form(*, answer: Answer, by: Viewer, now: datetime) -> Fill:
    """Start filling in a form that the office asked a community for, reusing its previous setup if any."""
    gate.require_permission(by, "answer", answer)
    collection = answer.collection
    require_collection_open(collection)

    completed_fills = Fill.objects.filter(collection=collection, place=answer.place, done_at__isnull=False)
    stored_setups = completed_fills.order_by("-done_at", "-pk").values_list("setup", flat=True)
    # `is_submission` marks a file that the community completed itself, rather than this blank form.
    last_setup = next((setup for setup in stored_setups if not FormSetup.from_json(setup).is_submission), None)

    return Fill.objects.create(
        form=collection.form,
        collection=collection,
        place=answer.place,
        place_path=answer.place_path,
        title=collection.title,
        file_name=collection.file_name,
        file=bytes(collection.blank),
        setup=last_setup or collection.setup,
        day=collection.day,
        made_by=by.ref,
        made_at=now,
    )


def set_form_collection_deadline(*, collection: Collection, due_on: date, by: Viewer, now: datetime) -> None:
    """Change a form collection's deadline, reopening the collection if it was closed."""
    gate.require_permission(by, "steer", collection)
    require(due_on >= to_local_date(now), _("截止日期不能早于今天。"))
    Collection.objects.filter(pk=collection.pk).update(due_on=due_on, closed_at=None)


def close_form_collection(*, collection: Collection, by: Viewer, now: datetime) -> None:
    """Close a form collection, ending the tasks of the communities that have not answered."""
    gate.require_permission(by, "steer", collection)
    Collection.objects.filter(pk=collection.pk, closed_at=None).update(closed_at=now)
