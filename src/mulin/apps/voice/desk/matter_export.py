"""Exports of the staff list of matters, with the page's filters applied.

A matter holds only a worker's public text and no personal data, so no access is logged.
"""

from __future__ import annotations

import json
from collections.abc import Iterator
from typing import cast

from django.db.models import QuerySet
from django.http import HttpResponse, StreamingHttpResponse
from django.utils import timezone
from django.utils.functional import Promise

from mulin.apps.voice.desk.list_filters import build_matter_filters, list_staff_matters
from mulin.apps.voice.models import Matter
from mulin.apps.voice.queries.public_data import iter_matter_table_rows, serialize_matters
from mulin.apps.voice.table import iter_commitment_export_rows, iter_matter_export_rows
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import NOBODY, mark_as_download
from mulin.core.exports.list_download import build_spreadsheet_response
from mulin.core.exports.spreadsheets import stream_csv
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Export
from mulin.core.workbench.filters import FilterForm


def stream_json_array(rows: Iterator[dict[str, object]]) -> Iterator[bytes]:
    """Yield rows as the bytes of a JSON array, one object per line."""
    yield b"["
    separator = b"\n"
    for row in rows:
        yield separator + json.dumps(row, ensure_ascii=False).encode("utf-8", "replace")
        separator = b",\n"
    yield b"\n]\n"


@declare_page_access(verb="voice.read")
def download_matters(request: Request, form: str) -> HttpResponse:
    """Stream the whole filtered list of matters, unpaginated, as CSV or JSON."""
    now = timezone.now()
    viewer = request.viewer
    matters = FilterForm(request.GET, build_matter_filters(request, now)).filter_rows(list_staff_matters(request, now))
    serialized = serialize_matters(gate.filter_visible(cast("QuerySet[Matter]", matters), viewer, "export"))

    if form == "csv":
        lines = stream_csv(iter_matter_table_rows(serialized))
        content_type = "text/csv"
    else:
        lines = stream_json_array(serialized)
        content_type = "application/json"

    response = StreamingHttpResponse(lines, content_type=f"{content_type}; charset=utf-8")
    mark_as_download(response, f"matters-{to_local_date(now)}.{form}", discloses=NOBODY)
    return cast("HttpResponse", response)


def export_matters_if_requested(request: Request, title: str | Promise, rows: QuerySet[Matter]) -> HttpResponse | None:
    """Return a spreadsheet of the listed matters, or of their commitments, if the URL asks for one."""
    if request.GET.get("list") == "promises":
        return build_spreadsheet_response(request, "承诺", lambda: iter_commitment_export_rows(rows), discloses=NOBODY)
    return build_spreadsheet_response(request, title, lambda: iter_matter_export_rows(rows), discloses=NOBODY)


def build_matter_export(request: Request, rows: QuerySet[Matter]) -> Export:
    """Build the export of a list of matters; with `?list=promises` it exports their commitments."""
    exportable = gate.filter_visible(rows, request.viewer, "export")
    if request.GET.get("list") == "promises":
        return Export(NOBODY, iter_commitment_export_rows, exportable)
    return Export(NOBODY, iter_matter_export_rows, exportable, adds_columns=True)
