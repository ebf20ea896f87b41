"""Register entries about facilities and ways, as sentences."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from django.utils.translation import gettext as _

from mulin.apps.nearby.actions.map_thread import KIND
from mulin.apps.nearby.models import ReportedProblem
from mulin.apps.nearby.rules.siting import ROOMS, SITING
from mulin.core.places.models import EditKind
from mulin.core.places.queries import FACILITY_NAMES
from mulin.core.records import entry_text
from mulin.core.records.writing import EntryData

Fact = dict[str, Any]


def _format_map_correction_name(kind: str, name: str) -> str:
    label = str(EditKind(kind).label)
    return _("%(what)s（%(name)s）") % {"what": label, "name": name} if name else label


ENTRY_TEXTS: dict[str, Callable[[Fact], tuple[str, str]]] = {
    "place_opened": lambda fact: (
        (_("登记了一处：%(name)s") if fact.get("lat_e7", 0) is None else _("地图上多了一处：%(name)s")) % fact,
        "",
    ),
    "place_changed": lambda fact: (_("改了%(name)s的登记") % fact, ""),
    "place_closed": lambda fact: (_("%(name)s不在了") % fact, ""),
    "places_read_in": lambda fact: (_("从名单或地图读进 %(count)s 处设施") % fact, fact["source"]),
    "place_photographed": lambda fact: (_("拍了%(name)s") % fact, ""),
    "place_reported": lambda fact: (
        _("有人说%(name)s：%(what)s") % {"name": fact["name"], "what": ReportedProblem(fact["what"]).label},
        "",
    ),
    "report_looked_at": lambda fact: (
        (_("去看了%(name)s，是这样") if fact["right"] else _("去看了%(name)s，不是这样")) % fact,
        "",
    ),
    "errand_listed": lambda fact: (_("%(name)s可以办：%(errand)s") % fact, ""),
    "errand_dropped": lambda fact: (_("%(name)s不再办：%(errand)s") % fact, ""),
    "coming_offered": lambda fact: (_("可以上门：%(does)s") % fact, ""),
    "coming_ended": lambda fact: (_("不再上门：%(does)s") % fact, ""),
    "ways_read_in": lambda fact: (_("换了一份路网，%(ways)s 条路") % fact, fact["source"]),
    "ways_taken_back": lambda fact: (_("撤销了一份路网"), fact["source"]),
    "way_marked": lambda fact: (
        _("路上标了：%(what)s") % {"what": _format_map_correction_name(fact["kind"], fact["name"])},
        "",
    ),
    "way_unmarked": lambda fact: (
        _("路上去掉了：%(what)s") % {"what": _format_map_correction_name(fact["kind"], fact["name"])},
        "",
    ),
    "siting_asked": lambda fact: (_("问了一件事：%(count)s 处新的放在哪里好") % fact, ""),
    "siting_found": lambda fact: (
        _("算好了放在哪里，并且证明没有更好的") if fact["proven"] else _("算好了放在哪里，还没有证明是最好的"),
        _("证明的校验码：%(code)s") % fact,
    ),
    "siting_shown": lambda _fact: (_("把放在哪里好的结果给大家看了"), ""),
    "rooms_asked": lambda fact: (_("问了一件事：%(area_m2)s 平方米的中心里放什么") % fact, ""),
    "rooms_found": lambda fact: (
        _("算好了中心里放什么，并且证明没有更好的") if fact["proven"] else _("算好了中心里放什么，还没有证明是最好的"),
        _("证明的校验码：%(code)s") % fact,
    ),
    "rooms_shown": lambda _fact: (_("把中心里放什么的结果给大家看了"), ""),
    "redacted": lambda _fact: (_("删掉了一张照片"), ""),
}


def describe_map_or_facility_entry(line: EntryData) -> tuple[str, str]:
    """Return the sentence and detail text for a register entry about the map, a facility or a study."""
    fact = line.payload
    return ENTRY_TEXTS[line.verb](
        {**fact, "name": FACILITY_NAMES.translate_name(fact["name"])} if "name" in fact else fact
    )


def register_entry_text() -> None:
    entry_text.register((KIND, SITING, ROOMS), describe_map_or_facility_entry)
