"""The spreadsheet export of briefs."""

from __future__ import annotations

from collections.abc import Iterator

from django.db.models import QuerySet

from mulin.apps.reports.models import Brief


def list_brief_export_rows(rows: QuerySet[Brief]) -> Iterator[tuple[object, ...]]:
    """Yield a header and one row per brief with its addressee, request and answer."""
    yield "台账号", "建议", "哪里", "请谁办", "请他们办什么", "到哪一步", "什么时候公布的", "哪天答复的", "答复"
    for brief in rows:
        yield (
            brief.thread.number,
            brief.title,
            brief.place.title,
            brief.asked,
            brief.ask,
            brief.get_state_display(),
            brief.published_at,
            brief.answered_on,
            brief.answer,
        )
