"""The register entries of changes to places, on one thread for each community."""

from __future__ import annotations

from datetime import datetime

from django.utils.translation import gettext_lazy, gettext_noop

from mulin.core.gate import Viewer
from mulin.core.places.models import Kind, PlaceChange
from mulin.core.places.paths import get_community_path
from mulin.core.places.place_entries import write_place_register_entries
from mulin.core.records import entry_text
from mulin.core.records.writing import EntryData

KIND = "places"
TITLE = gettext_noop("地点变更")
SENTENCES = {
    "place.renamed": gettext_lazy("地点已更名"),
    "place.ended": gettext_lazy("地点已拆除或停用"),
    "place.moved": gettext_lazy("地点已调整归属"),
    "place.double": gettext_lazy("已合并重复登记的地点"),
    "place.merged": gettext_lazy("社区已合并"),
    "place.change_undone": gettext_lazy("已撤销地点变更"),
}


def log_place_change(change: PlaceChange, by: Viewer, now: datetime) -> None:
    """Enter a saved change, or its undoing, in the register of each community that it touches."""
    verb = "place.change_undone" if change.undone_at else f"place.{change.kind}"
    # A door may be named after its family, and an entry cannot be erased.
    text = "" if change.place.kind == Kind.DOOR else str(change)
    community_paths = {get_community_path(place.path) for place in (change.place, change.target) if place}

    for path in sorted(community_paths):
        with write_place_register_entries(path, kind=KIND, title=TITLE, by=by, now=now) as entries:
            entries.add_entry(verb, change=str(change.uuid), on=change.on.isoformat(), names=text)


def _describe_entry(line: EntryData) -> tuple[str, str]:
    return str(SENTENCES[line.verb]), f"{line.payload['on']} {line.payload['names']}".strip()


def register_entry_texts() -> None:
    entry_text.register((KIND,), _describe_entry)
