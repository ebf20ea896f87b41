"""The rows of 核对表格: for each slot, its first values, its source and what is unsure about it."""

from __future__ import annotations

import re
from dataclasses import replace

from django.utils.text import Truncator
from django.utils.translation import gettext as _

from mulin.apps.sheets.desk.preview.table import PreviewTable
from mulin.apps.sheets.forms.mapping import MappingForm
from mulin.apps.sheets.queries.count_labels import list_groups
from mulin.apps.sheets.queries.form_loading import OpenForm
from mulin.apps.sheets.queries.plan import FillPlan, PlannedCount
from mulin.apps.sheets.rules.notes import find_sentences_about
from mulin.apps.sheets.rules.setup import AS_LABELLED, TYPED, Slot
from mulin.core.imports.column_preview import MAX_SAMPLES, PreviewColumn, PreviewValue

_LONGEST_NOTE = 120


def list_slot_rows(form: MappingForm, table: PreviewTable) -> list[PreviewColumn]:
    """Return a row for each slot; a small table's first line stands for the later ones that are filled alike."""
    opened = form.opened
    first_line_sources = {slot.heads: opened.setup.get(slot).source for slot in opened.slots if slot.line == 1}
    plan = table.plan
    unlisted_groups = dict(plan.groups)
    notes = opened.notes if opened.has_unconfirmed_notes else []
    rows = []
    for index, slot in enumerate(opened.slots):
        source = opened.setup.get(slot).source
        follows_first_line = slot.line > 1 and source == first_line_sources.get(slot.heads) and source != TYPED
        if follows_first_line and not form.code_names[slot.key]:
            continue

        letter = slot.column.letter if slot.column else str(slot.row_number or slot.line or "")
        row = PreviewColumn(letter=letter, heading=slot.label, samples=table.list_samples(slot))
        if slot.writable:
            row = _add_choices(row, form, plan, index)
            if slot.key in plan.counts:
                groups = (unlisted_groups.pop(group.key, None) for group in list_groups(slot))
                rows += [_add_notes(_build_group_row(group, plan), group.slot, notes) for group in groups if group]
                row = _add_count(row, plan.counts[slot.key])
            rows.append(_add_notes(row, slot, notes))
        elif slot.column:
            rows.append(replace(row, meaning=_("不修改")))

    # A proposal can put a wrong value into the file, so it must not get lost among many unknown columns.
    return sorted(rows, key=lambda row: not (row.is_settled or row.choice))


def _add_notes(row: PreviewColumn, slot: Slot, notes: list[str]) -> PreviewColumn:
    sentences = find_sentences_about(slot, notes)
    if not sentences:
        return row
    quotation = _("表中写明“%(text)s”") % {"text": Truncator(sentences).chars(_LONGEST_NOTE)}
    return replace(row, is_sure=False, note=_("；").join(filter(None, (row.note, quotation))))


def _build_group_row(group: PlannedCount, plan: FillPlan) -> PreviewColumn:
    members = [count for count in plan.counts.values() if group.slot in list_groups(count.slot)]
    return PreviewColumn(
        letter="",
        heading=group.slot.label,
        choice=AS_LABELLED,  # keeps it in front of its members
        meaning=group.sentence,
        is_sure=bool(group.measure) or not any(count.question for count in members),
        note=_("本组共 %(n)s 项，条件只需设置一次") % {"n": len(members)},
        controls="sheets/count_fields.html",
        context={"key": group.slot.key},
    )


def _add_count(row: PreviewColumn, count: PlannedCount) -> PreviewColumn:
    """Let a count's row say its sentence; the drop-down of sources moves to the controls below it."""
    blank = count.slot.blank  # in a workbook, its key begins with its cell
    figures = count.figures
    has_errors = any(field.errors for field in row.context)
    return replace(
        row,
        letter=blank.key.partition("@")[0] if blank and re.match(r"[A-Z]+\d+@", blank.key) else row.letter,
        options=(),
        samples=[str(figure.number) for figure in figures[:MAX_SAMPLES]] or row.samples,
        link=figures[0].url if len(figures) == 1 else "",  # several have their links in the table below
        meaning=count.sentence or _("我自己填"),
        is_sure=not (count.question or has_errors),
        note=count.question,
        controls="sheets/count_fields.html",
        context={"key": count.slot.key, "source": row},
    )


def _add_choices(row: PreviewColumn, form: MappingForm, plan: FillPlan, index: int) -> PreviewColumn:
    slot = form.slots[index]
    assignment = form.opened.setup.get(slot)
    name = f"source_{index}"
    code_names = form.code_names[slot.key]
    unsure_words = {word for word in code_names if plan.codes[slot.key, word].needs_confirmation}
    values = [
        PreviewValue(
            name=code_name,
            text=word,
            count=plan.code_counts[slot.key, word],
            options=form.options[code_name],
            choice=form.get_choice(code_name),
            is_sure=word not in unsure_words,
        )
        for word, code_name in code_names.items()
        if slot.choices
    ]

    text_fields = [form[code_name] for code_name in code_names.values() if not slot.choices]
    if f"date_{index}" in form.fields:
        text_fields.append(form[f"date_{index}"])
    text_field = form[f"text_{index}"]
    awaits_text = bool(text_field.errors) or (assignment.source == TYPED and not assignment.text)
    if awaits_text or form.get_choice(name) == TYPED:
        text_fields.append(text_field)

    return replace(
        row,
        name=name,
        options=form.options[name],
        choice=form.get_choice(name),
        is_sure=not (assignment.guessed or unsure_words or awaits_text),
        note=_describe_slot(form.opened, slot, plan, len(unsure_words)),
        values=values,
        controls="sheets/slot_fields.html" if text_fields else "",
        context=text_fields,
    )


def _describe_slot(opened: OpenForm, slot: Slot, plan: FillPlan, unsure_count: int) -> str:
    assignment = opened.setup.get(slot)
    notes = []
    if slot.column and opened.has_rows and not assignment.source:
        notes.append(_("保留表中内容"))
    elif assignment.guessed:
        notes.append(_("系统推测，请核对") if assignment.source else _("未找到对应的档案项目"))
    if unsure_count:
        notes.append(_("%(n)s 种写法请确认") % {"n": unsure_count})
    if missing := plan.missing.get(slot.key):
        notes.append(_("缺 %(n)s 行") % {"n": len(missing)})
    if slot.column and slot.column.required and (missing or not assignment.source):
        notes.append(_("必填"))
    return _("；").join(notes)
