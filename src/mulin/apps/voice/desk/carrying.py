"""The sheet that somebody takes along to the place of a matter."""

from __future__ import annotations

from django.http import Http404, HttpResponse
from django.utils import timezone

from mulin.apps.voice.paper import carried_pdf
from mulin.apps.voice.queries.from_speakers import from_speakers
from mulin.apps.voice.queries.matters import (
    by_number,
    commitments,
)
from mulin.core import gate
from mulin.core.pages import Request, page
from mulin.core.records.days import local_day


@page(everybody=True)
def carried(request: Request, number: str) -> HttpResponse:
    """A matter on paper for whoever goes there; nobody else is told that there is one."""
    viewer = request.viewer
    matter = by_number(number)
    if matter is None or not gate.may(viewer, "work", matter):
        raise Http404
    told = from_speakers(matter, staff=viewer.can("voice.read", matter.place_path))
    owed = [row for row in commitments(matter) if not (row.delivered_at or row.dropped_at)]
    return carried_pdf(matter, told, owed, today=local_day(timezone.now()))
