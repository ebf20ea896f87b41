"""What a worker has to confirm before a filled file goes out."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from typing import NamedTuple

from django.utils.text import Truncator
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.sheets.queries import sources
from mulin.apps.sheets.queries.form_loading import OpenForm
from mulin.apps.sheets.queries.other_sheets import PlannedSheet
from mulin.apps.sheets.queries.plan import FillPlan
from mulin.apps.sheets.queries.stale_figures import list_stale_figures
from mulin.apps.sheets.rules.setup import IDENTIFYING_SOURCES, LISTS, RowMode
from mulin.core.places.parent_areas import describe_unknown_areas

_LONGEST_NOTES = 600
DOUBTS = {
    "sheet": gettext_lazy("文件中的其他工作表也含有表格，当前填写的是“%(sheet)s”。"),
    "heads": gettext_lazy("无法确定列名所在行，暂按第 %(first)s 至 %(last)s 行读取。"),
    "example": gettext_lazy("有一行无法判断是否为示例，请核对。示例行将删除，真实数据将保留。"),
    "second-table": gettext_lazy("该工作表下方还有一个表格，仅填写上方的表格。"),
}


class Question(NamedTuple):
    """A sentence to confirm, with the action that changes what it is about, if there is one."""

    text: str
    action: str = ""


def list_questions(opened: OpenForm, plan: FillPlan) -> list[Question]:
    """Return what is unsure, or makes no sense, in one sheet."""
    questions = [*_list_layout_doubts(opened), *map(Question, plan.questions), *_list_count_doubts(plan)]
    questions += [*_list_note_questions(opened, plan), *_list_proposals(opened, plan)]

    if unknown_areas := describe_unknown_areas(opened.place, {opened.setup.get(slot).fact for slot in opened.slots}):
        questions.append(Question(unknown_areas, action="areas"))

    stale_figures = list_stale_figures(opened, plan)
    if figures := [figure.heading for key, figure in stale_figures.items() if not opened.answers.get(key)]:
        question = _("名单已变动，表中仍写有“%(text)s”。请在“表中的数字”填写新的数字，或确认无需修改。")
        questions.append(Question(question % {"text": _("、").join(figures)}))

    # It is normal for no empty cell to be filled when an uploaded list is being brought up to date (`update`), which
    # may only remove rows, or when a community submits a file that it completed itself (`is_submission`).
    needs_values = not (plan.update or opened.setup.is_submission)
    if plan.is_empty and needs_values and not plan.refusal:
        questions.append(Question(_("未填写任何单元格，表格与上传时相同。")))
    elif (
        opened.setup.mode in LISTS
        and not opened.has_rows
        and plan.rows
        and not opened.find_column_by_source(*IDENTIFYING_SOURCES)
    ):
        questions.append(Question(_("没有填入姓名或身份证号，看不出每行是谁。请选择哪一列填姓名。")))
    return questions


def list_other_sheet_questions(sheets: list[PlannedSheet]) -> Iterator[Question]:
    """Yield the questions of the further sheets, each under its name; one that cannot be filled says why."""
    for opened, plan in sheets:
        texts = [question.text for question in list_questions(opened, plan)]
        for text in [_("未填写。") + plan.refusal] if plan.refusal else texts:
            yield Question(_("%(sheet)s：%(text)s") % {"sheet": opened.parsed.sheet, "text": text})


def _list_count_doubts(plan: FillPlan) -> Iterator[Question]:
    """Yield each doubt once for all its labels; those about a written figure come before those about an empty cell."""
    labels_by_doubt = defaultdict(list)
    for count in sorted(plan.counts.values(), key=lambda count: not count.figures):
        if count.question:
            labels_by_doubt[count.question].append(count.slot.label)
    for doubt, labels in labels_by_doubt.items():
        yield Question(_("%(act)s：%(subject)s") % {"act": _("、").join(labels), "subject": doubt}, action="columns")


def _list_note_questions(opened: OpenForm, plan: FillPlan) -> Iterator[Question]:
    if not opened.has_unconfirmed_notes or plan.refusal:
        return

    question = _("现按“%(scope)s”、统计日期 %(day)s 填写，请核对是否符合表中所写的“%(notes)s”")
    if not opened.notes:
        question = _("现按“%(scope)s”、统计日期 %(day)s 填写。上次表中的说明已经没有了，请核对。")
    notes = Truncator(" ".join(opened.notes)).chars(_LONGEST_NOTES)
    text = question % {"scope": plan.scope_description, "day": opened.day, "notes": notes}
    yield Question(text, action="notes" if opened.notes else "")


def _list_layout_doubts(opened: OpenForm) -> Iterator[Question]:
    layout = opened.layout
    if layout is None or opened.setup.checked:
        return

    filled_sheet_names = [layout.sheet, *opened.setup.others]  # `others` are the further sheets being filled, by name
    first_row, last_row = layout.head_rows
    placeholders = {"sheet": _("、").join(filled_sheet_names), "first": first_row, "last": last_row}
    has_unfilled_table = any(name not in filled_sheet_names for name in layout.tables)
    for doubt in layout.doubts:
        if doubt != "sheet" or has_unfilled_table:
            yield Question(str(DOUBTS[doubt]) % placeholders, action="sheets" if doubt == "sheet" else "layout")


def _list_proposals(opened: OpenForm, plan: FillPlan) -> Iterator[Question]:
    """Yield in words the unsure sources and codes, for a worker who has not confirmed them on the sheet's page."""
    guessed_slots = [slot for slot in opened.slots if opened.setup.get(slot).guessed]
    proposals = []
    if guessed_slots and opened.setup.mode != RowMode.COUNTS:  # a count has questions of its own
        labels = {source: label for _title, group in sources.list_data_options(opened) for source, label in group}
        proposals = [(slot.label, labels.get(opened.setup.get(slot).source)) for slot in guessed_slots]
    proposals += [
        (f"{opened.slots_by_key[key].label} {word}", value.code) for (key, word), value in plan.new_codes.items()
    ]

    if texts := [f"{asked} → {answer}" for asked, answer in proposals if answer]:
        yield Question(_("以下填法由系统推测：%(fields)s。") % {"fields": _("；").join(texts)}, action="columns")
