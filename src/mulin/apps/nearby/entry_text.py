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
from mulin.core.records.day_corrections import append_late_entry
from mulin.core.records.writing import EntryData

Fact = dict[str, Any]


def _format_map_correction_name(kind: str, name: str) -> str:
    label = str(EditKind(kind).label)
    return _("%(what)s（%(name)s）") % {"what": label, "name": name} if name else label


def _describe_opened_place(fact: Fact) -> tuple[str, str]:
    has_no_position = "lat_e7" in fact and fact["lat_e7"] is None
    sentence = _("已登记设施：%(name)s") if has_no_position else _("地图已新增设施：%(name)s")
    return sentence % fact, ""


def _describe_found_sites(fact: Fact) -> tuple[str, str]:
    if fact.get("estimated"):
        return _("选址测算完成，结果为估计"), _("校验码：%(code)s") % fact
    sentence = _("选址测算完成，已证明为最优方案") if fact["proven"] else _("选址测算完成，尚未证明为最优方案")
    return sentence, _("证明校验码：%(code)s") % fact


def _describe_found_rooms(fact: Fact) -> tuple[str, str]:
    if fact.get("estimated"):
        return _("中心功能测算完成，结果为估计"), _("校验码：%(code)s") % fact
    sentence = _("中心功能测算完成，已证明为最优方案") if fact["proven"] else _("中心功能测算完成，尚未证明为最优方案")
    return sentence, _("证明校验码：%(code)s") % fact


def _describe_checked_report(fact: Fact) -> tuple[str, str]:
    sentence = _("已现场核实%(name)s，情况属实") if fact["right"] else _("已现场核实%(name)s，情况不属实")
    return sentence % fact, ""


def _describe_need_absence(fact: Fact) -> tuple[str, str]:
    sentence = _("已记为附近没有：%(need_name)s") if fact["absent"] else _("已撤销“附近没有”：%(need_name)s")
    return sentence % fact, ""


# By verb, a function that returns an entry's sentence and its detail text.
ENTRY_TEXTS: dict[str, Callable[[Fact], tuple[str, str]]] = {
    "place_opened": _describe_opened_place,
    "place_changed": lambda fact: (_("已更新%(name)s的信息") % fact, ""),
    "place_closed": lambda fact: (_("%(name)s已停用") % fact, ""),
    "places_read_in": lambda fact: (_("已从名单或地图导入 %(count)s 处设施") % fact, fact["source"]),
    "place_photographed": lambda fact: (_("已上传%(name)s的照片") % fact, ""),
    "place_reported": lambda fact: (
        _("居民反映%(name)s信息有误：%(what)s") % {"name": fact["name"], "what": ReportedProblem(fact["what"]).label},
        "",
    ),
    "report_looked_at": _describe_checked_report,
    "errand_listed": lambda fact: (_("%(name)s新增办事项目：%(errand)s") % fact, ""),
    "errand_dropped": lambda fact: (_("%(name)s不再办理：%(errand)s") % fact, ""),
    "coming_offered": lambda fact: (_("已新增上门服务：%(does)s") % fact, ""),
    "coming_ended": lambda fact: (_("已停用上门服务：%(does)s") % fact, ""),
    "ways_read_in": lambda fact: (_("已更新路网，共 %(ways)s 条道路") % fact, fact["source"]),
    "ways_taken_back": lambda fact: (_("已撤销路网更新"), fact["source"]),
    "way_marked": lambda fact: (
        _("已新增路网标注：%(what)s") % {"what": _format_map_correction_name(fact["kind"], fact["name"])},
        "",
    ),
    "way_unmarked": lambda fact: (
        _("已删除路网标注：%(what)s") % {"what": _format_map_correction_name(fact["kind"], fact["name"])},
        "",
    ),
    "picture_added": lambda _fact: (_("已上传底图"), ""),
    "picture_scaled": lambda fact: (_("已确定底图比例：图宽 %(width_m)s 米") % fact, ""),
    "picture_aligned": lambda _fact: (_("已对齐底图"), ""),
    "picture_unaligned": lambda _fact: (_("已撤销底图的对齐"), ""),
    "picture_discarded": lambda _fact: (_("已删除底图及其标注"), ""),
    "drawing_published": lambda _fact: (_("已公布估计的步行时间"), ""),
    "drawing_withdrawn": lambda _fact: (_("已撤回估计的步行时间"), ""),
    "need_absence_set": _describe_need_absence,
    "siting_asked": lambda fact: (_("已发起选址测算：新增 %(count)s 处设施") % fact, ""),
    "siting_found": _describe_found_sites,
    "siting_shown": lambda _fact: (_("已公开选址测算结果"), ""),
    "rooms_asked": lambda fact: (_("已发起中心功能测算：面积 %(area_m2)s 平方米") % fact, ""),
    "rooms_found": _describe_found_rooms,
    "rooms_shown": lambda _fact: (_("已公开中心功能测算结果"), ""),
    "redacted": lambda _fact: (_("已删除一张照片"), ""),
}


def describe_map_or_facility_entry(line: EntryData) -> tuple[str, str]:
    """Return the sentence and detail text for a register entry about the map, a facility or a study."""
    payload = line.payload
    if "name" in payload:
        payload = {**payload, "name": FACILITY_NAMES.translate_name(payload["name"])}
    sentence, detail = ENTRY_TEXTS[line.verb](payload)
    return sentence, append_late_entry(detail, line)


def register_entry_text() -> None:
    entry_text.register((KIND, SITING, ROOMS), describe_map_or_facility_entry)
