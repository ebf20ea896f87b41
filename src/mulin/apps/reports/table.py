"""The spreadsheet export of briefs."""

from __future__ import annotations

from collections.abc import Iterator

from django.db.models import QuerySet

from mulin.apps.reports.models import Brief


def list_brief_export_rows(rows: QuerySet[Brief]) -> Iterator[tuple[object, ...]]:
    """Yield a header and one row per brief with its addressee, request and answer."""
    yield "台账号", "建议", "哪里", "请谁办", "请他们办什么", "到哪一步", "什么时候公布的", "哪天答复的", "答复"
    for row in rows:
        what = row.thread.number, row.title, row.place.title, row.asked, row.ask, row.get_state_display()
        yield *what, row.published_at, row.answered_on, row.answer
