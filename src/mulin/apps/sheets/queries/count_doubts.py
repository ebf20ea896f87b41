"""Which of a form's counts a worker has to confirm, and why. What she has chosen or confirmed is not asked again."""

from __future__ import annotations

from collections.abc import Sequence
from itertools import product

from django.utils.translation import gettext as _

from mulin.apps.sheets.queries.count_titles import EVERYBODY, GRAND_TOTAL
from mulin.apps.sheets.queries.form_loading import OpenForm
from mulin.apps.sheets.queries.plan import PlannedCount
from mulin.apps.sheets.rules.labels import TOTAL, Measure, list_bracketed_qualifiers, parse_count_table_label
from mulin.apps.sheets.rules.setup import AS_LABELLED, LISTS
from mulin.core.people.rules.population import Term


def _find_narrower_title(opened: OpenForm, count: PlannedCount) -> str:
    """Return the title under which a total, such as 总户数, may count everybody or only that group."""
    is_total = GRAND_TOTAL.search(count.slot.heading) and not EVERYBODY.search(count.slot.label)
    return opened.parsed.title if is_total and count.title.conditions != count.title.areas else ""


def _find_unread_heading(opened: OpenForm, count: PlannedCount, counts: Sequence[PlannedCount]) -> str:
    """Return the section, or the heading over the labels, that may say whose sexes or ages a row counts."""
    layout = opened.layout
    if not (layout and count.slot.row_number and _divides_by_sex_or_age(count)):
        return ""

    rows_above = [slot for slot in opened.slots if 0 < slot.row_number < count.slot.row_number]
    sections = [slot.heading for slot in rows_above if slot.heading.endswith("情况") and len(count.slot.heads) == 1]
    corners = [column.heading for column in layout.columns if column.number in layout.label_columns]
    has_other_rows = any(
        other.slot.row_number and not (_divides_by_sex_or_age(other) or TOTAL.fullmatch(other.slot.heading))
        for other in counts
    )
    headings = sections[-1:] if has_other_rows else corners
    return next((heading for heading in headings if parse_count_table_label(heading, {}) != Measure()), "")


def _divides_by_sex_or_age(count: PlannedCount) -> bool:
    keys = {condition.key for condition in count.measure.conditions} if count.measure else set()
    return bool(keys) and keys <= {"sex", "age"}


def _are_told_apart(first: Measure, second: Measure) -> bool:
    """Return whether two labels name different times or different values of a fact, and so are equal by chance."""
    times = {(measure.figure.removeprefix(Term.CLOSING), measure.is_previous) for measure in (first, second)}
    pairs = product(first.conditions, second.conditions)
    return len(times) > 1 or any(own.key == other.key and own != other for own, other in pairs)


def _find_twin_label(count: PlannedCount, counts: Sequence[PlannedCount]) -> str:
    """Return another label of the axis with the same figures; a sum may well equal its only part."""
    numbers = [figure.number for figure in count.figures]
    for other in counts if any(numbers) else ():
        is_total = TOTAL.fullmatch(count.slot.heading) or TOTAL.fullmatch(other.slot.heading)
        is_equal = other.slot.label != count.slot.label and [figure.number for figure in other.figures] == numbers
        if is_equal and not is_total and not _are_told_apart(count.measure or Measure(), other.measure or Measure()):
            return other.slot.label
    return ""


def _describe_doubt(opened: OpenForm, count: PlannedCount, counts: Sequence[PlannedCount]) -> str:
    slot = count.slot
    is_beside_own_list = opened.setup.mode in LISTS and opened.has_rows and not opened.setup.update_rows
    doubt = ""
    if count.measure is None:
        has_no_open_cell = slot.column and not (count.cells or opened.setup.update_rows)  # codes or units
        takes_no_figure = has_no_open_cell or slot.heading.endswith(("情况", "备注", "序号"))
        doubt = "" if takes_no_figure else _("无法识别统计内容，已留空")
        if doubt and list_bracketed_qualifiers(slot.printed, slot.heads):  # the row shows only the bare heading
            doubt = _("%(act)s：%(subject)s") % {"act": doubt, "subject": slot.printed}
    elif opened.setup.get(slot).source != AS_LABELLED:
        doubt = _("沿用其他表格的选择，请核对")
    elif heading := _find_narrower_title(opened, count) or _find_unread_heading(opened, count, counts):
        doubt = _("在“%(heading)s”之下，可能指全部居民，也可能只指其中一部分") % {"heading": heading}
    elif twin_label := _find_twin_label(count, counts):
        doubt = _("与“%(label)s”的数字相同，请核对条件") % {"label": twin_label}
    elif "累计" in slot.label and not (count.measure.figure or count.crossed.figure):
        doubt = _("未说明累计哪一项")
    elif is_beside_own_list:
        doubt = _("按档案统计，可能与表中名单不符")
    return doubt


def add_questions(opened: OpenForm, counts: Sequence[PlannedCount]) -> None:
    """Give each doubtful one of a form's columns, rows or blanks its question."""
    setup = opened.setup
    for count in counts:
        assignment = setup.get(count.slot)
        is_no_longer_read = count.measure is None and not (assignment.was_empty or setup.is_submission)
        if assignment.guessed or is_no_longer_read:
            count.question = count.question or _describe_doubt(opened, count, counts)
        if assignment.was_empty and count.figures:
            count.question = count.question or _("上次留空，本次已填入数字，请核对")
