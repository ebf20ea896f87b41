"""Which of a form's counts a worker has to confirm, and why. What she has chosen or confirmed is not asked again."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from django.utils.translation import gettext as _

from mulin.apps.sheets.queries.count_labels import LabelReader
from mulin.apps.sheets.queries.count_sentences import CountWording
from mulin.apps.sheets.queries.count_titles import EVERYBODY
from mulin.apps.sheets.queries.plan import PlannedCount
from mulin.apps.sheets.rules.labels import TOTAL, Measure, list_bracketed_qualifiers
from mulin.apps.sheets.rules.setup import AS_LABELLED, LISTS
from mulin.core.people.rules.population import Term


def _normalize(count: PlannedCount, measure: Measure) -> Measure:
    """Return a measure in a form that is equal for labels that always give the same figure."""
    if not count.crossed.figure:
        measure = measure.settle_period()
    if measure.figure == Term.CLOSING:
        measure = replace(measure, figure="", unit="")
    conditions = tuple(sorted(measure.narrow_by_title(count.title).conditions, key=str))
    return replace(measure, conditions=conditions, households=bool(measure.households), ignores_title=False)


def find_other_reading(reader: LabelReader, count: PlannedCount) -> Measure | None:
    """Return what else a total under a narrower heading or title may count: everybody, or only that group."""
    of_everybody = reader.parse_total_of_everybody(count.slot)
    of_group = reader.parse_label(count.slot)
    if not (count.measure and of_everybody and of_group):
        return None

    of_group = replace(of_group, ignores_title=bool(EVERYBODY.search(count.slot.label)))
    if _normalize(count, of_group) == _normalize(count, of_everybody):
        return None
    return of_group if _normalize(count, count.measure) == _normalize(count, of_everybody) else of_everybody


def _find_twin_labels(counts: Sequence[PlannedCount]) -> dict[str, str]:
    """Return, by key, another label of the axis that counts the same; a sum may well equal its only part."""
    first_counts: dict[Measure, PlannedCount] = {}
    twin_labels = {}
    for count in counts:
        if count.measure and not TOTAL.fullmatch(count.slot.label):
            first = first_counts.setdefault(_normalize(count, count.measure), count)
            if first.slot.label != count.slot.label:
                twin_labels[count.slot.key] = first.slot.label
                twin_labels[first.slot.key] = count.slot.label
    return twin_labels


def _describe_doubt(reader: LabelReader, wording: CountWording, count: PlannedCount, twin_label: str) -> str:
    opened = reader.opened
    slot = count.slot
    is_beside_own_list = opened.setup.mode in LISTS and opened.has_rows and not opened.setup.update_rows
    doubt = ""
    if count.measure is None:
        takes_no_figure = slot.heading.endswith(("情况", "备注", "序号"))
        doubt = "" if takes_no_figure else _("无法识别统计内容，已留空")
        if doubt and list_bracketed_qualifiers(slot.printed, slot.heads):  # the row shows only the bare heading
            doubt = _("%(act)s：%(subject)s") % {"act": doubt, "subject": slot.printed}
    elif opened.setup.get(slot).source != AS_LABELLED:
        doubt = _("沿用其他表格的选择，请核对")
    elif count.alternative:
        heading = " / ".join(slot.heads[:-1]) or opened.parsed.title
        placeholders = {"heading": heading, "other": wording.describe_subject(count, count.alternative)}
        doubt = _("在“%(heading)s”之下，也可能指%(other)s") % placeholders
    elif twin_label:
        doubt = _("与“%(label)s”的统计内容相同") % {"label": twin_label}
    elif "累计" in slot.label and not (count.measure.figure or count.crossed.figure):
        doubt = _("未说明累计哪一项")
    elif is_beside_own_list:
        doubt = _("按档案统计，可能与表中名单不符")
    return doubt


def add_questions(reader: LabelReader, wording: CountWording, counts: Sequence[PlannedCount]) -> None:
    """Give each doubtful one of a form's columns, rows or blanks its question."""
    twin_labels = _find_twin_labels(counts)
    for count in counts:
        if reader.opened.setup.get(count.slot).guessed:
            count.question = _describe_doubt(reader, wording, count, twin_labels.get(count.slot.key, ""))
