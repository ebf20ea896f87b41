"""The warnings that a worker should read before handing in a filled form.

`plan` holds what will be written into the form. A slot is a column, a labelled row or a single blank of the form.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator

from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.sheets.queries import row_subjects
from mulin.apps.sheets.queries.form_loading import OpenForm
from mulin.apps.sheets.queries.handed_counts import describe_changed_counts
from mulin.apps.sheets.queries.plan import FillPlan
from mulin.apps.sheets.rules.setup import BY_ROW
from mulin.core.people.queries.identity_numbers import list_undecryptable_numbers
from mulin.engines.workbook import Filled

SHOWN_NAMES = 100  # in each list of a preview
PROBLEMS = {
    "formula": gettext_lazy("%(cell)s 是公式，未填写。"),
    "locked": gettext_lazy("%(cell)s 受保护，未填写。"),
    "merged": gettext_lazy("%(cell)s 是合并单元格，未填写。"),
    "too-long": gettext_lazy("%(cell)s 的内容有 %(length)s 个字，超出表格限制，未填写。请精简后手工填入。"),
    "not-a-choice": gettext_lazy("%(cell)s 的内容不在下拉选项中，请核对。"),
    "differs": gettext_lazy("%(cell)s 已有其他内容，未修改。"),
}


def list_remarks(opened: OpenForm, plan: FillPlan, filled: Filled | None) -> list[str]:
    """Return the warnings about a plan, and about the `filled` file if it could be written."""
    remarks = [
        *describe_changed_counts(opened, plan),
        *_explain_empty_counts(opened, plan),
        *_explain_unrecorded_tags(opened, plan),
        *_explain_withheld_slots(opened),
        *_explain_refused_phones(opened, plan),
    ]
    if opened.setup.wall and opened.has_rows:  # a list that came with people in it will be posted publicly
        remarks.append(_("表中原有内容不会修改或隐去，张贴前请自行检查。"))
    if _has_unreadable_id_numbers(opened):
        remarks.append(_("加密密钥丢失，部分身份证号无法读取，已留空。请联系管理员。"))

    remarks += _explain_unfilled_rows(opened, plan)
    if filled is not None:
        remarks += _list_file_warnings(filled)
    return remarks


def _explain_empty_counts(opened: OpenForm, plan: FillPlan) -> Iterator[str]:
    """Yield a sentence for each reason why cells of a count table have no figure."""
    labels_by_reason = defaultdict(list)
    for planned_row in plan.rows:
        # A wholly empty row is named by its own label, and any other empty cell by its column's.
        is_uniform = len({figure.blank_reason for figure in planned_row.figures.values()}) == 1
        for key, figure in planned_row.figures.items():
            if figure.count is None:
                label = planned_row.subject.label if is_uniform else opened.slots_by_key[key].label
                labels_by_reason[figure.blank_reason].append(label)

    for reason, labels in labels_by_reason.items():
        names = _("、").join(dict.fromkeys(labels))
        yield _("%(labels)s：%(why)s，已留空（不填 0）。") % {"labels": names, "why": reason}


def _explain_unrecorded_tags(opened: OpenForm, plan: FillPlan) -> Iterator[str]:
    for key, row_count in plan.unrecorded.items():
        message = _("%(column)s：有 %(n)s 行在档案中未登记，已留空。如确认都应填“否”，可在“取自”中选择。")
        yield message % {"column": opened.slots_by_key[key].label, "n": row_count}


def _explain_withheld_slots(opened: OpenForm) -> Iterator[str]:
    withheld_keys = row_subjects.list_withheld_form_fields(opened)
    withheld_labels = [slot.label for key, slot in opened.slots_by_key.items() if key in withheld_keys]
    if not withheld_labels:
        return

    if opened.setup.wall:  # the list will be posted publicly
        message = _("%(columns)s：公示名单不填写此类信息。")
    else:
        message = _("%(columns)s：您无权查看，或本地档案中没有此项，已留空。")
    yield message % {"columns": _("、").join(withheld_labels)}


def _explain_refused_phones(opened: OpenForm, plan: FillPlan) -> Iterator[str]:
    for slot in opened.slots:
        source = opened.setup.get(slot).source
        count = sum(source in subject.refused_sources for subject in plan.missing.get(slot.key, ()))
        if count:
            yield _("%(column)s：%(n)s 行因本人已撤回电话授权而留空。") % {"column": slot.label, "n": count}


def _has_unreadable_id_numbers(opened: OpenForm) -> bool:
    """Return whether the form asks for identity numbers and some at its place cannot be decrypted."""
    if not any(assignment.fact == "id_number" for assignment in opened.setup.slots.values()):
        return False
    return list_undecryptable_numbers().filter(person__place_path__startswith=opened.place.path).exists()


def _explain_unfilled_rows(opened: OpenForm, plan: FillPlan) -> Iterator[str]:
    if plan.unplaced_subjects:
        names = _("、").join(subject.label for subject in plan.unplaced_subjects[:SHOWN_NAMES])
        message = _("%(n)s 人不属于表中任何部分，未填入：%(names)s")
        yield message % {"n": len(plan.unplaced_subjects), "names": names}

    for row_number, key in plan.not_found[:SHOWN_NAMES]:
        yield _("第 %(row)s 行 %(key)s：未找到记录，未填写。") % {"row": row_number, "key": key}

    if waiting_count := _count_cells_awaiting_choice(opened, plan):
        yield _("还有 %(n)s 个单元格需在“逐行核对”中选择。") % {"n": waiting_count}


def _count_cells_awaiting_choice(opened: OpenForm, plan: FillPlan) -> int:
    asked_keys = {slot.key for slot in opened.slots_by_key.values() if opened.setup.get(slot).source == BY_ROW}
    waiting_count = 0
    for planned_row in plan.rows:
        waiting_count += sum(key in asked_keys and value is None for key, value in planned_row.cells.items())
    return waiting_count


def _list_file_warnings(filled: Filled) -> Iterator[str]:
    for problem in filled.problems[:SHOWN_NAMES]:
        yield str(PROBLEMS[problem.reason]) % {"cell": problem.cell, "length": len(str(problem.wanted))}

    if len(filled.files) > 1:
        yield _("表格受保护，无法增加行，已分为 %(n)s 份打包下载。") % {"n": len(filled.files)}

    if filled.uncomputed:
        message = _("有 %(n)s 个公式须打开文件后才会计算。上报前请用 Excel 或 WPS 打开并保存一次。")
        yield message % {"n": len(filled.uncomputed)}
