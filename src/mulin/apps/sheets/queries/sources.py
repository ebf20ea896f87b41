"""The data sources that can fill a slot, as labelled drop-down choices."""

from __future__ import annotations

from django.utils.translation import gettext as _

from mulin.apps.sheets.queries.count_tables import HOUSEHOLDS, ResidentCounter
from mulin.apps.sheets.queries.form_loading import OpenForm
from mulin.apps.sheets.rules import setup as sources
from mulin.apps.sheets.rules.labels import Measure
from mulin.apps.sheets.rules.setup import RowMode, Slot
from mulin.core.access.saved_lists import list_saved_resident_lists
from mulin.core.people.facts import Condition, FactType, Selection

Choices = list[tuple[str, str]]
_OF_HEADS = ("id_number", "phone", "sex", "birth_date", "age")
_BANDS = ((None, 17), (18, 59), (60, None), (60, 69), (60, 79), (65, None), (70, 79), (80, None), (80, 89), (90, None))


def _list_resident_count_choices(opened: OpenForm) -> Choices:
    counter = ResidentCounter(opened)
    flags = [Condition(key, ("yes",)) for key, fact in opened.catalogue.items() if fact.type == FactType.YES_NO]
    others = [Condition("sex", (one.code,)) for one in opened.catalogue["sex"].choices]
    others += [Condition.between("age", *band) for band in _BANDS]
    measures = [Measure(), *(Measure((one,)) for one in (*flags, *others))]
    measures += [Measure((), households=True), *(Measure((one,), households=True) for one in flags)]
    found = []
    for measure in measures:
        query = Selection(measure.conditions).to_query()
        if measure.households:
            query[HOUSEHOLDS] = "1"
        found.append((sources.COUNT + query.urlencode(), counter.describe_measure(measure)))
    for unit, community, grid in (*counter.list_area_rows(by_grid=False), *counter.list_area_rows(by_grid=True)):
        found.append((sources.COUNT + Selection(unit.conditions).to_query().urlencode(), f"{community} {grid}".strip()))
    saved = (
        (query, _("我的名单：%(name)s") % {"name": name}) for query, name in list_saved_resident_lists(opened.viewer)
    )
    return list({**dict(found), **{sources.COUNT + query: name for query, name in saved}}.items())


def list_data_source_choices(opened: OpenForm) -> Choices:
    """Return the data fields on offer for a form, from the resident roll or from the form's type of record."""
    if opened.setup.mode == RowMode.SOURCE:
        return [(sources.FACT + one.key, str(one.title)) for one in (opened.source.columns if opened.source else ())]
    known = opened.catalogue
    if opened.setup.mode == RowMode.COUNTS:
        areas = [(sources.FACT + key, str(known[key].label)) for key in ("street", "community", "grid") if key in known]
        named_rows = any(slot.row for slot in opened.slots)
        return [
            (sources.AS_LABELLED, _("按栏目名称统计")),
            *([] if named_rows else areas),
            *_list_resident_count_choices(opened),
        ]
    found = [(sources.MARKS if key == "mark" else sources.FACT + key, str(fact.label)) for key, fact in known.items()]
    found += [
        (sources.OR_NO + key, _("%(fact)s（未登记的填“否”）") % {"fact": fact.label})
        for key, fact in known.items()
        if fact.type == FactType.YES_NO
    ]
    found += [
        (sources.HEAD + key, _("户主的%(fact)s") % {"fact": known[key].label}) for key in _OF_HEADS if key in known
    ]
    return found


def list_field_data_source_choices(opened: OpenForm, slot: Slot, of_facts: Choices) -> Choices:
    """Return all choices for filling one form field: constants, serial numbers and data fields."""
    found = [(sources.EMPTY, _("留空")), (sources.TYPED, _("统一填写"))]
    if slot.blank and opened.layout:
        return [*found, (sources.PLACE, _("填报单位名称")), (sources.TODAY, _("填表日期"))]
    if not slot.row:
        found.append((sources.TODAY, _("填表日期")))
    if slot.column:
        found.append((sources.SERIAL, _("序号")))
    if (
        slot.column
        and opened.setup.mode in {RowMode.PEOPLE, RowMode.MEMBERS, RowMode.HOUSEHOLDS}
        and not opened.has_rows
    ):
        found.append((sources.HOUSEHOLD_SERIAL, _("户序号")))
    if opened.has_rows and slot.choices:
        found.append((sources.BY_ROW, _("逐行选择")))
    if slot.blank and slot.blank.line and opened.setup.mode == RowMode.ONE:
        found += [
            (sources.MEMBER + key, _("家庭成员的%(fact)s") % {"fact": fact.label})
            for key, fact in opened.catalogue.items()
        ]
    found += of_facts
    current = opened.setup.get(slot).source
    if current.startswith(sources.IS):
        found.append((current, _("是否为“%(label)s”") % {"label": slot.label}))
    return found if current in dict(found) else [*found, (current, _("上次的选择（当前不可用）"))]
