"""The data sources that can fill a slot, as labelled drop-down choices."""

from __future__ import annotations

from django.utils.translation import gettext as _

from mulin.apps.sheets.queries.form_loading import OpenForm
from mulin.apps.sheets.rules.setup import (
    AS_LABELLED,
    BY_ROW,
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
from mulin.core.people.facts import FactType

Choices = list[tuple[str, str]]
_HOUSEHOLD_HEAD_FACTS = ("id_number", "phone", "sex", "birth_date", "age")


def _list_count_table_choices(opened: OpenForm) -> Choices:
    catalogue = opened.catalogue
    choices = [(AS_LABELLED, _("按栏目名称统计"))]

    # If the form prints no row labels, the rows are generated: one for each community or grid if a column takes that
    # name, and otherwise one for the whole place. Only such rows have an area's name to put into a column.
    has_named_rows = any(slot.row_number for slot in opened.slots)
    if not has_named_rows:
        area_keys = [key for key in ("street", "community", "grid") if key in catalogue]
        choices += [(FACT + key, str(catalogue[key].label)) for key in area_keys]
    return choices


def list_data_source_choices(opened: OpenForm) -> Choices:
    """Return the data fields on offer for a form, from the resident roll or from the form's type of record."""
    if opened.setup.mode == RowMode.RECORDS:
        columns = opened.record_type.columns if opened.record_type else ()
        return [(FACT + column.key, str(column.title)) for column in columns]

    if opened.setup.mode == RowMode.COUNTS:
        return _list_count_table_choices(opened)

    catalogue = opened.catalogue
    choices = []
    for key, fact in catalogue.items():
        source = MARKS if key == "mark" else FACT + key
        choices.append((source, str(fact.label)))

    choices += [
        (OR_NO + key, _("%(fact)s（未登记的填“否”）") % {"fact": fact.label})
        for key, fact in catalogue.items()
        if fact.type == FactType.YES_NO
    ]
    choices += [
        (HEAD + key, _("户主的%(fact)s") % {"fact": catalogue[key].label})
        for key in _HOUSEHOLD_HEAD_FACTS
        if key in catalogue
    ]
    return choices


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

    # A form for one person may have a small table of the family. Only its blanks have a `planned_row`, counted from 1.
    is_in_table_of_members = slot.blank and slot.blank.line
    if is_in_table_of_members and opened.setup.mode == RowMode.ONE:
        choices += [
            (MEMBER + key, _("家庭成员的%(fact)s") % {"fact": fact.label}) for key, fact in opened.catalogue.items()
        ]
    return choices


def list_field_data_source_choices(opened: OpenForm, slot: Slot, of_facts: Choices) -> Choices:
    """Return all choices for filling one form field: constants, serial numbers and data fields (`of_facts`).

    A slot is a table's `column`, a count table's row, or a `blank` outside any table.
    """
    choices = [(EMPTY, _("留空")), (TYPED, _("统一填写"))]
    # A blank beside a table, such as the reporting unit above it, is about no resident and can take no data field.
    is_blank_beside_table = slot.blank and opened.layout
    if is_blank_beside_table:
        return [*choices, (PLACE, _("填报单位名称")), (TODAY, _("填表日期"))]

    choices += _list_choices_for_kind_of_slot(opened, slot)
    choices += of_facts

    # A source such as "is:sex:female" says whether the resident meets a condition on sex or age. It is derived from the
    # slot's heading when the form is first set up. There is no list of such conditions, so it can only be kept.
    current_source = opened.setup.get(slot).source
    if current_source.startswith(IS):
        choices.append((current_source, _("是否为“%(label)s”") % {"label": slot.label}))

    if current_source not in dict(choices):
        choices.append((current_source, _("上次的选择（当前不可用）")))
    return choices
