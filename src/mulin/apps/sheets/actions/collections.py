"""The blank form of a circular (街道下发): what the office can send, and a community's fill of it."""

from __future__ import annotations

import re
from dataclasses import replace
from datetime import datetime

from django.db.models import Q, QuerySet
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.sheets.actions.fills import remember_form_setup
from mulin.apps.sheets.models import Collection, Fill
from mulin.apps.sheets.queries.count_labels import LabelReader
from mulin.apps.sheets.queries.form_loading import OpenForm
from mulin.apps.sheets.queries.row_subjects import get_form_period_start
from mulin.apps.sheets.rules.setup import COUNT, TABLE, TYPED, FormSetup, RowMode
from mulin.core import gate
from mulin.core.circulars.models import Answer, Circular
from mulin.core.circulars.rules import require_running
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.refusals import require

NOT_BLANK = gettext_lazy("该文件可能含有居民信息或数据，不能下发。请上传空白表。")


def require_mergeable_form(opened: OpenForm) -> None:
    """Require a blank worksheet that every community can fill."""
    require(opened.layout is not None, _("一人一表的表格无法汇总，不能下发。"))
    require(not opened.came_filled, NOT_BLANK)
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
    a whole slot. The office's texts, tables and counts are meant for all communities, so those slots are put back.
    """
    office_slots = {
        name: assignment
        for name, assignment in opened.setup.slots.items()
        if assignment.source.startswith((TYPED, TABLE, COUNT))
    }
    shared_slots = opened.setup.strip_local_values().slots
    return replace(
        opened.setup,
        slots={**shared_slots, **office_slots},
        first_day=str(get_form_period_start(opened)),
        others={},  # the setups of the file's further worksheets; only one sheet is collected
    )


def store_collected_form(*, circular: Circular, fill: Fill, opened: OpenForm, by: Viewer, now: datetime) -> None:
    """Keep the office's blank form with the circular that sends it, and remember its setup."""
    gate.require_permission(by, "steer", circular)
    Collection.objects.create(
        circular=circular,
        form=remember_form_setup(fill=fill, opened=opened, by=by, now=now),
        file_name=fill.file_name,
        blank=opened.data,
        setup=_build_setup_for_communities(opened).to_json(),
        day=opened.day,
    )


def build_requested_fill(collection: Collection, answer: Answer, viewer: Viewer, now: datetime) -> Fill:
    """Return an unsaved fill of the office's form, set up as the community or the viewer last had it."""
    community = answer.community
    earlier_fills = Fill.objects.filter(Q(done_at__isnull=False) | Q(made_by=viewer.ref), collection=collection)
    earlier_setups = earlier_fills.filter(place=community).order_by("-pk").values_list("setup", "day")
    # `is_submission` marks a file that the community completed itself, rather than this blank form.
    own_setups = ((setup, day) for setup, day in earlier_setups if not FormSetup.from_json(setup).is_submission)
    setup, day = next(own_setups, (collection.setup, collection.day))

    return Fill(
        form_id=collection.form_id,
        collection=collection,
        place=community,
        place_path=community.path,
        title=answer.circular.title,
        file_name=collection.file_name,
        file=bytes(collection.blank),
        setup=setup,
        day=day,
        made_by=viewer.ref,
        made_at=now,
    )


def select_released_fills(answer: Answer) -> QuerySet[Fill]:
    """Return a community's former submissions that still have their rows or figures."""
    fills = Fill.objects.filter(collection__circular=answer.circular, place=answer.community, answer=None)
    return fills.exclude(figures="", submitted_rows=b"")


def start_filling_requested_form(*, answer: Answer, by: Viewer, now: datetime) -> Fill:
    """Start a fill of the form that the office asked a community for, to change how it is filled or to download it."""
    gate.require_permission(by, "answer", answer)
    require_running(answer.circular, to_local_date(now))

    fill = build_requested_fill(Collection.objects.get(circular=answer.circular), answer, by, now)
    fill.save()
    return fill
