"""The data sources that can fill a slot, as labelled drop-down choices."""

from __future__ import annotations

from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.sheets.queries.form_loading import OpenForm
from mulin.apps.sheets.rules.setup import (
    AS_LABELLED,
    BY_ROW,
    COUNT,
    EMPTY,
    FACT,
    HEAD,
    HOUSEHOLD_SERIAL,
    IS,
    MARKS,
    MEMBER,
    OR_NO,
    PLACE,
    SERIAL,
    TODAY,
    TYPED,
    RowMode,
    Slot,
)
from mulin.core.imports.column_preview import Options
from mulin.core.people.facts import FactType
from mulin.core.people.facts.scope import AREAS
from mulin.core.places.parent_areas import AREA_LABELS

Choices = list[tuple[str, str]]
_RELATIVE_LABELS = {
    HEAD: gettext_lazy("户主的%(fact)s"),
    "spouse:": gettext_lazy("配偶的%(fact)s"),
    "father:": gettext_lazy("父亲的%(fact)s"),
    "mother:": gettext_lazy("母亲的%(fact)s"),
    "parent:": gettext_lazy("家长的%(fact)s"),
    "husband:": gettext_lazy("男方的%(fact)s"),
    "wife:": gettext_lazy("女方的%(fact)s"),
}
_RELATIVES_FACTS = ("name", "id_number", "phone", "sex", "birth_date", "age")


def _list_count_table_choices(opened: OpenForm) -> Choices:
    catalogue = opened.catalogue
    choices = [(AS_LABELLED, _("按栏目名称统计"))]

    # If the form prints no row labels, the rows are generated: one for each area of a kind if a column takes that
    # name, and otherwise one for the whole place. Only such rows have an area's name to put into a column.
    has_named_rows = any(slot.row_number for slot in opened.slots)
    if not has_named_rows:
        choices += [(FACT + key, str(catalogue[key].label)) for key in AREA_LABELS if key in catalogue]
        choices += [(FACT + key, _("%(area)s（每个一行）") % {"area": catalogue[key].label}) for key in AREAS]
    return choices


def list_data_options(opened: OpenForm) -> Options:
    """Return in groups the data on offer for a form, from the roll and the tables or from its type of record."""
    if opened.setup.mode == RowMode.RECORDS:
        columns = opened.record_type.columns if opened.record_type else ()
        return [("", [(FACT + column.key, str(column.title)) for column in columns])]

    if opened.setup.mode == RowMode.COUNTS:
        return [("", _list_count_table_choices(opened))]

    details: Choices = []
    tags: Choices = []
    for key, fact in opened.catalogue.items():
        group = tags if key.startswith("mark") or fact.type == FactType.YES_NO else details
        group.append((MARKS if key == "mark" else FACT + key, str(fact.label)))
        if fact.type == FactType.YES_NO:
            tags.append((OR_NO + key, _("%(fact)s（未登记的填“否”）") % {"fact": fact.label}))

    relatives = [
        (prefix + key, str(label) % {"fact": fact.label})
        for prefix, label in _RELATIVE_LABELS.items()
        for key, fact in opened.catalogue.items()
        if key in _RELATIVES_FACTS or opened.setup.uses_source(prefix + key)
        if prefix + key != HEAD + "name"  # which is a fact of its own
    ]
    tables = [(source, column.label) for source, column in opened.table_columns.items()]
    groups = {_("居民档案"): details, _("标签和自定义列"): tags, _("登记表"): tables, _("同户家人"): relatives}
    return [(title, choices) for title, choices in groups.items() if choices]


def _list_choices_for_kind_of_slot(opened: OpenForm, slot: Slot) -> Choices:
    """Return the choices that only some slots have: the date, serial numbers, row-by-row values and members' data."""
    choices = []
    if not slot.row_number:
        choices.append((TODAY, _("填表日期")))
    if slot.column:
        choices.append((SERIAL, _("序号")))

    # `has_rows` means that the file came with rows, which are completed rather than replaced. Households are numbered
    # only in a list that is written from scratch, and a worker can pick a value row by row only for existing rows.
    lists_residents = opened.setup.mode in {RowMode.PEOPLE, RowMode.MEMBERS, RowMode.HOUSEHOLDS}
    if slot.column and lists_residents and not opened.has_rows:
        choices.append((HOUSEHOLD_SERIAL, _("户序号")))

    if opened.has_rows and slot.choices:
        choices.append((BY_ROW, _("逐行选择")))

    if slot.line and opened.setup.mode == RowMode.ONE:
        choices += [
            (MEMBER + key, _("家庭成员的%(fact)s") % {"fact": fact.label}) for key, fact in opened.catalogue.items()
        ]
    return choices


def list_slot_options(opened: OpenForm, slot: Slot, data_options: Options) -> Options:
    """Return all choices for filling one slot: constants, serial numbers and the form's `data_options`."""
    choices = [(EMPTY, _("我自己填")), (TYPED, _("统一填写"))]
    # A blank beside a table, such as the reporting unit above it, is about no resident.
    is_blank_beside_table = slot.blank and opened.layout
    if is_blank_beside_table:
        choices += [(PLACE, _("填报单位名称")), (TODAY, _("填表日期")), (AS_LABELLED, _("按栏目名称统计"))]
        data_options = [("", [(FACT + key, str(label)) for key, label in AREA_LABELS.items()])]
    else:
        choices += _list_choices_for_kind_of_slot(opened, slot)

    # A source such as "is:sex:female" says whether the resident meets a condition on sex or age. It is derived from the
    # slot's heading when the form is first set up. There is no list of such conditions, so it can only be kept.
    current_source = opened.setup.get(slot).source
    if current_source.startswith(IS):
        choices.append((current_source, _("是否为“%(label)s”") % {"label": slot.label}))
    elif current_source.startswith(COUNT):
        choices.append((current_source, _("按所选条件统计")))

    options = [("", choices), *data_options]
    if not any(current_source in dict(group) for _title, group in options):
        choices.append((current_source, _("上次的选择（当前不可用）")))
    return options
