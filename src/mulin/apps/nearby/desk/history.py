"""The timeline of a facility, read from the register entries of its community."""

from __future__ import annotations

from typing import Any

from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, pgettext_lazy

from mulin.apps.nearby.actions.map_thread import KIND
from mulin.apps.nearby.models import ReportedProblem
from mulin.core.access import actor_names
from mulin.core.places.models import Facility
from mulin.core.records.day_corrections import append_late_entry
from mulin.core.records.models import Entry
from mulin.core.records.writing import parse_entry_rows
from mulin.core.workbench import TimelineItem

# By verb: the title, the icon, and the key of the payload value that is shown under the title.
STEPS = {
    "place_opened": (gettext_lazy("登记启用"), "map-pin", ""),
    "place_changed": (pgettext_lazy("history", "编辑设施"), "pencil-line", ""),
    "place_closed": (pgettext_lazy("history", "停用设施"), "circle-x", ""),
    "place_photographed": (pgettext_lazy("history", "上传照片"), "camera", ""),
    "place_reported": (gettext_lazy("居民报错"), "triangle-alert", "what"),
    "report_looked_at": (pgettext_lazy("history", "现场核实"), "check", "right"),
    "errand_listed": (pgettext_lazy("history", "新增办事项目"), "plus", "errand"),
    "errand_dropped": (pgettext_lazy("history", "删除办事项目"), "trash-2", "errand"),
}
MAX_ENTRIES = 50


def _describe_facility_history_detail(key: str, payload: dict[str, Any]) -> str:
    if key == "what":
        return str(ReportedProblem(payload[key]).label)
    if key == "right":
        return _("情况属实") if payload[key] else _("情况不属实")
    return str(payload.get(key, ""))


def list_facility_history(facility: Facility) -> list[TimelineItem]:
    """Return a facility's timeline, newest first; an imported facility's begins with its source."""
    facility_entries = Entry.objects.filter(thread__kind=KIND, verb__in=STEPS, payload__contains=str(facility.uuid))
    entries = parse_entry_rows(facility_entries.order_by("-seq")[:MAX_ENTRIES])
    names = actor_names.get_public_actor_names(entry.actor for entry in entries)

    items = []
    for entry in entries:
        title, icon, detail_key = STEPS[entry.verb]
        text = append_late_entry(_describe_facility_history_detail(detail_key, entry.payload), entry)
        tone = "gold" if entry.verb == "place_reported" else ""
        items.append(TimelineItem(entry.at, title, names.get(entry.actor, ""), text, icon=icon, tone=tone))

    # An imported facility has no opening entry of its own, so one is made from its source.
    is_whole_history = len(entries) < MAX_ENTRIES
    has_opening_entry = bool(entries) and entries[-1].verb == "place_opened"
    if is_whole_history and not has_opening_entry:
        title, icon, _detail_key = STEPS["place_opened"]
        items.append(TimelineItem(at=None, title=title, text=facility.source, icon=icon))

    return items
