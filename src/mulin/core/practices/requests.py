"""Reading workers' requests to switch a feature on (申请启用).

A request is an entry on its place's thread of switches. It is open until a later entry there has the same payload.
"""

from __future__ import annotations

import json

from django.db.models import Exists, OuterRef, QuerySet

from mulin.core.gate import Viewer
from mulin.core.records.models import Entry

ASKING_VERB = "people.read"
ASKED = "practices.asked"
GRANTED = "practices.granted"
DECLINED = "practices.declined"
WITHDRAWN = "practices.withdrawn"
ENDINGS = (GRANTED, DECLINED, WITHDRAWN)
PLACE = "thread__place_path"


def parse_requested_code(payload: str) -> str:
    """Return the code of the feature that a request's entry is about."""
    return str(json.loads(payload)["practices"][0])


def select_open_requests() -> QuerySet[Entry]:
    """Return the requests that wait for an answer, without a permission check."""
    endings = Entry.objects.filter(
        verb__in=ENDINGS, thread=OuterRef("thread"), payload=OuterRef("payload"), seq__gt=OuterRef("seq")
    )
    return Entry.objects.filter(~Exists(endings), verb=ASKED)


def find_open_request(code: str, path: str) -> Entry | None:
    """Return a place's open request for a feature, or None."""
    requests = select_open_requests().filter(thread__place_path=path)
    return next((entry for entry in requests if parse_requested_code(entry.payload) == code), None)


def map_last_request_entries(viewer: Viewer) -> dict[str, Entry]:
    """Return, by feature, the last request or answer at the viewer's places."""
    entries = Entry.objects.filter(viewer.build_scope_filter(ASKING_VERB, PLACE), verb__in=(ASKED, *ENDINGS))
    return {parse_requested_code(entry.payload): entry for entry in entries.order_by("seq")}
