"""What take-downs must know of meetings and resolutions."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from django.db.models import Model

from mulin.apps.deliberation.models import Opinion, Speech
from mulin.core import gate
from mulin.core.meetings.models import Invitation, Objection
from mulin.core.records.models import Sealed, Thread
from mulin.core.takedowns import registry

QUOTED_FIELDS: tuple[tuple[type[Any], str], ...] = (
    (Speech, "gist"),
    (Opinion, "text"),
    (Invitation, "words"),
    (Objection, "text"),
)


def _list_meeting_quotes(thread: Thread) -> Iterator[tuple[Model, Sealed]]:
    """Yield the speeches, opinions, replies and objections that a meeting's public pages show."""
    if thread.kind != "meeting":
        return

    for model, field in QUOTED_FIELDS:
        rows = gate.filter_visible(model.objects.filter(meeting__thread=thread), gate.ANONYMOUS, "read")
        for row in rows.select_related(field).order_by("pk"):
            sealed = getattr(row, field)
            if sealed is not None and sealed.text:
                yield row, sealed


def register_public_texts() -> None:
    registry.register(
        "deliberation",
        registry.PublicTexts(
            untouched=("deliberation.Motion.procedure",),
            decisions=("deliberation.Motion.text", "deliberation.Resolution.text"),
            quotes=_list_meeting_quotes,
        ),
    )
