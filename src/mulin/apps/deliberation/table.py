"""The spreadsheet export of resolutions."""

from __future__ import annotations

from collections.abc import Iterator

from django.db.models import QuerySet

from mulin.apps.deliberation.models import Resolution
from mulin.core.dates import to_local_date


def list_resolution_export_rows(rows: QuerySet[Resolution]) -> Iterator[tuple[object, ...]]:
    """Yield a header and one row per duty of each resolution; a resolution without duties gets one row."""
    yield "台账号", "决议", "哪里", "到哪一步", "哪天通过", "谁来办", "办什么", "哪天前办完", "哪天办完的"
    for resolution in rows.select_related("thread", "meeting__place").prefetch_related("duties__owner"):
        resolution_cells = (
            resolution.thread.number,
            resolution.text,
            resolution.meeting.place.title,
            resolution.get_state_display(),
            to_local_date(resolution.passed_at),
        )
        for duty in resolution.duties.all():
            done_on = to_local_date(duty.done_at) if duty.done_at else ""
            yield *resolution_cells, duty.owner.title, duty.what, duty.due_on, done_on

        if not resolution.duties.all():
            yield *resolution_cells, "", "", "", ""
