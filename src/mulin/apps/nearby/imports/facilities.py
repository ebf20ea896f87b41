"""The import of neighbourhood facilities: shops, clinics, canteens and activity rooms."""

from __future__ import annotations

from collections import defaultdict
from datetime import timedelta
from functools import cached_property

from django.db import transaction
from django.utils.translation import gettext as _

from mulin.apps.nearby.actions.facilities import (
    SPREADSHEET_KEY,
    FacilityDetails,
    close_facility,
    import_facilities,
    update_facility,
)
from mulin.apps.nearby.imports.columns import FACILITIES
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM
from mulin.core.imports.coordinates import parse_coordinates
from mulin.core.imports.journal import ImportJournal
from mulin.core.imports.place_index import PlaceIndex
from mulin.core.imports.plan import ImportRow, Wrong
from mulin.core.imports.registry import RowImporter
from mulin.core.imports.steps.states import ENDED
from mulin.core.notifications import arrangement_checks
from mulin.core.people.rules import phone as phones
from mulin.core.places.actions import clean_place_name
from mulin.core.places.models import Facility, Need, StepFree
from mulin.core.places.normalization import build_name_key, collapse_whitespace
from mulin.core.places.opening_hours import OpeningHours, describe_opening_hours
from mulin.core.places.opening_hours_parser import parse_opening_hours
from mulin.core.places.queries import COMMUNITIES, get_community_path

_STEP_FREE_WORDS = {
    "轮椅可通行": StepFree.YES,
    "门口有台阶": StepFree.NO,
    "是": StepFree.YES,
    "能": StepFree.YES,
    "有": StepFree.YES,
    "yes": StepFree.YES,
    "否": StepFree.NO,
    "不能": StepFree.NO,
    "无": StepFree.NO,
    "没有": StepFree.NO,
    "no": StepFree.NO,
}
SOURCE = "名单"
_MAX_SOURCE_LENGTH = 200
_MAX_NAME_LENGTH = 120
_MAX_QUOTE_LENGTH = 40  # of a cell that an error message repeats
_NEED_SYNONYMS = {
    "market": "菜场 菜市场 农贸市场 集贸市场 生鲜店 生鲜超市",
    "pharmacy": "药房 大药房",
    "clinic": "诊所 门诊部 卫生室 卫生所 卫生院 卫生服务站 卫生服务中心 社区卫生服务站 社区卫生服务中心 医院",
    "canteen": "食堂 社区食堂 长者食堂 助餐点 老年助餐点 长者饭堂",
    "service": "办事大厅 便民服务中心 便民服务站 党群服务中心 社区服务中心 政务服务中心",
    "kindergarten": "托幼",
    "activity": "文化活动室 老年活动室 老年活动中心 文化活动中心 文化站",
    "park": "公园 广场 小游园 口袋公园 健身点 健身广场 体育场地",
    "bus": "公交车站 公交站点 公交站台 车站",
    "library": "图书馆 阅览室 农家书屋 书屋",
    "toilet": "公厕 公共卫生间 厕所 卫生间",
    "parcel": "快递驿站 快递柜 菜鸟驿站 驿站",
    "repair": "维修点 修理铺 修鞋 配钥匙",
}  # what lists call the usual needs


def _map_names_to_need_codes(needs: list[Need]) -> dict[str, str]:
    """Map every name by which a sheet may call a category of facility (a `Need`) to that category's code."""
    codes: dict[str, str] = {}
    for need in needs:
        codes |= {build_name_key(text): need.code for text in _NEED_SYNONYMS.get(need.code, "").split()}
    for need in needs:  # a sub-district's own names override the synonyms
        codes |= {build_name_key(text): need.code for text in (need.code, need.name, need.name_en) if text}
    return codes


class FacilitiesImport(RowImporter):
    """The importer of facilities, which updates a stored one with the same community, category and name."""

    fields = FACILITIES

    def _prepare(self) -> None:
        self._places = PlaceIndex()

        needs = list(Need.objects.order_by("starts_on"))
        self._need_titles = list(dict.fromkeys(need.title for need in needs if need.ends_on is None))
        self._need_codes = _map_names_to_need_codes(needs)

        # A facility's key is its community's path, its category's code and its normalised name.
        open_facilities = Facility.objects.filter(ends_on=None)
        self._open_by_key = {
            (facility.place_path, facility.need, build_name_key(facility.name)): facility
            for facility in open_facilities
        }
        closed_facilities = Facility.objects.exclude(ends_on=None).values_list("place_path", "need", "name")
        self._closed_keys = {(path, need, build_name_key(name)) for path, need, name in closed_facilities}
        self._stored_phones = {facility.phone for facility in self._open_by_key.values()}

        # `check` fills these, and `write` saves the first three.
        self._new: list[Facility] = []
        self._changed: list[tuple[Facility, FacilityDetails]] = []
        self._closing: list[Facility] = []
        self._keys_in_sheet: set[tuple[str, str, str]] = set()

    def _parse_facility_category(self, text: str) -> str:
        code = self._need_codes.get(build_name_key(text), "")
        if not code:
            placeholders = {"text": text[:_MAX_QUOTE_LENGTH], "names": _("、").join(self._need_titles)}
            raise Wrong("need", _("没有“%(text)s”这一类别，可填写：%(names)s。") % placeholders)
        return code

    def _resolve_community_path(self, text: str) -> str:
        place = self._places.find_place_by_name(text) if text else self._community
        if place is None or get_community_path(place.path) not in self._places.by_path:
            message = _("未找到该社区或村。") if text else _("请填写所属社区。")
            raise Wrong("community", message)

        path = get_community_path(place.path)
        if self._places.by_path[path].kind not in COMMUNITIES:
            raise Wrong("community", _("请填写所属社区。"))
        if self._by.ref != SYSTEM.ref and not self._by.can("map.edit", path):
            raise Wrong("community", _("您没有%(name)s的登记权限。") % {"name": place.title})

        return path

    def _read_details(self, row: ImportRow, name: str, earlier: Facility) -> FacilityDetails:
        """Return a row's details, with the earlier values for its empty cells and for what has no column."""
        point = row.parse_field("lat", None, parse_coordinates, row.text("lat"), row.text("lon"), self._coordinates)
        lon, lat = point or (earlier.lon_e7, earlier.lat_e7)
        hours = row.parse_field("hours", None, parse_opening_hours, row.text("hours"))
        step_free = row.parse_word("step_free", _STEP_FREE_WORDS, _("轮椅能否进入，请填写“是”或“否”。"))
        return FacilityDetails(
            need=earlier.need,
            name=name,
            place_path=earlier.place_path,
            lat_e7=lat,
            lon_e7=lon,
            source=collapse_whitespace(row.text("source"))[:_MAX_SOURCE_LENGTH] or earlier.source,
            name_en=collapse_whitespace(row.text("name_en"))[:_MAX_NAME_LENGTH] or earlier.name_en,
            phone=row.parse_optional("phone", "", phones.clean_phone_number, self._stored_phones) or earlier.phone,
            hours=_merge_opening_hours(hours, earlier.hours),
            capacity=earlier.capacity,
            step_free=str(step_free or earlier.step_free),
            checked_on=earlier.checked_on,
            opened_on=earlier.opened_on,
        )

    def _plan_row(self, row: ImportRow) -> str:
        """Plan what a row will write; return "new", "changed" or "same", or "" for a row with faults."""
        # `parse_field` takes the field, the value to return if the cell is faulty, the parser and its arguments.
        name = row.parse_field("name", "", clean_place_name, row.text("name"))
        need = row.parse_field("need", "", self._parse_facility_category, row.text("need"))
        path = row.parse_field("community", "", self._resolve_community_path, row.text("community"))
        facility_key = path, need, build_name_key(name)
        stored = self._open_by_key.get(facility_key)
        details = self._read_details(row, name, stored or Facility(need=need, place_path=path, source=SOURCE))
        if row.faults:
            return ""

        if facility_key in self._keys_in_sheet:
            raise Wrong("name", _("与前面的行重复。"))
        self._keys_in_sheet.add(facility_key)

        is_listed_as_closed = bool(row.text(ENDED))
        if is_listed_as_closed and stored:
            row.note_change(stored.name, _("开放时间"), stored.hours, _("已关停"))
            self._closing.append(stored)
            self._note_dependent_arrangements(row, stored)
            return "changed"
        if is_listed_as_closed and facility_key in self._closed_keys:
            return "same"

        if stored is None:
            self._plan_new_facility(details, is_closed=is_listed_as_closed)
            return "new"

        if all(getattr(stored, field) == value for field, value in vars(details).items()):
            return "same"

        self._changed.append((stored, details))
        if details.hours != stored.hours:
            self._note_dependent_arrangements(row, stored)

        return "changed"

    def _plan_new_facility(self, details: FacilityDetails, *, is_closed: bool) -> None:
        today = to_local_date(self._now)
        # `ends_on` is the last day open, so a facility listed as closed starts and ends yesterday.
        ends_on = today - timedelta(days=1) if is_closed else None
        self._new.append(Facility(**vars(details), key=SPREADSHEET_KEY, starts_on=ends_on or today, ends_on=ends_on))

    @cached_property
    def _arrangements(self) -> list[arrangement_checks.Arrangement]:
        """All scheduled events and other promised plans that may depend on a facility."""
        return [arrangement for _watch, arrangement in arrangement_checks.list_all_arrangements(self._now)]

    def _note_dependent_arrangements(self, row: ImportRow, facility: Facility) -> None:
        """Add to the import preview the scheduled events and other plans that depend on a facility."""
        titles = [
            arrangement.title
            for arrangement in self._arrangements
            if arrangement_checks.get_dependency_key(facility) in arrangement.rests_on
        ]
        if titles:
            row.note_change(facility.name, _("相关安排"), _("、").join(dict.fromkeys(titles)), _("受影响的将列入待办"))

    def write(self, journal: ImportJournal) -> None:
        """Save the validated facilities, all or none."""
        new_by_community = defaultdict[str, list[Facility]](list)
        for new_facility in self._new:
            new_by_community[new_facility.place_path].append(new_facility)

        with transaction.atomic():
            changed_facilities = [facility for facility, _details in self._changed]
            journal.track_changes(Facility, [facility.pk for facility in (*self._closing, *changed_facilities)])

            for facility in self._closing:
                close_facility(facility=facility, by=self._by, now=self._now)

            for path, facilities in new_by_community.items():
                import_facilities(rows=facilities, source=SOURCE, place_path=path, by=self._by, now=self._now)

            journal.track_created(self._new)
            for facility, details in self._changed:
                update_facility(facility=facility, said=details, by=self._by, now=self._now)


def _merge_opening_hours(imported: OpeningHours | None, stored: str) -> str:
    """Return the imported opening hours, or the stored text if none are given or both mean the same."""
    if imported is None:
        return stored
    if stored and describe_opening_hours(parse_opening_hours(stored)) == describe_opening_hours(imported):
        return stored
    return imported.text
