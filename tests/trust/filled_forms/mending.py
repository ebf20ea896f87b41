"""What to try next when a form has stored nothing."""

from __future__ import annotations

import re
from dataclasses import replace

from tests.simulation.filling import MARK
from tests.simulation.pages import Field
from tests.simulation.sending import find_next_press
from tests.trust.filled_forms.filling import TURNS, Filling, Sending
from tests.trust.filled_forms.town import RESIDENTS

NEEDED_CHOICE = re.compile(r"此项仅用于“([^”、]+)")  # the refusal of a field that depends on a choice
UNCHANGED = re.compile("没有变化|未变化|没有修改|未修改")
# What a field wants, by the words with which it refuses a marked text.
WANTED_TEXTS = (
    (r"日期", "2026-12-14"),
    (r"时间|几点", "08:00"),
    (r"数字|整数|金额|数量", "2"),
    (r"幢号|楼栋", "3"),
    (r"门牌", "3-202"),
    (r"未找到|没有找到|姓名", RESIDENTS[0]),
)


def _list_returned_fields(sending: Sending) -> list[Field]:
    next_press = find_next_press(sending.last) if sending.last.answer.errors else None
    return next_press[0].visible_fields if next_press else []


def _is_marked(sending: Sending, name: str) -> bool:
    return bool(MARK.search(repr(sending.find_values(name))))


def _find_wanted_text(sending: Sending, field: Field) -> str | None:
    own_errors = sending.last.answer.tree.xpath('//*[@id="errors"]//a[@href=$id]', id=f"#{field.element.get('id')}")
    reason = " ".join(error.text_content().partition("：")[2] for error in own_errors)
    return next((text for pattern, text in WANTED_TEXTS if re.search(pattern, reason)), None)


def _mend_field(sending: Sending, filling: Filling, field: Field) -> Filling:
    """Give a refused field its next value, or leave it as the page had it."""
    is_marked = _is_marked(sending, field.name)
    if is_marked and (text := _find_wanted_text(sending, field)):
        return filling.fix(field.name, [text])

    is_single_tick = field.kind == "checkbox" and len(field.options) == 1
    has_no_other_value = is_marked or is_single_tick or field.kind == "file" or field.name in filling.fixed
    needs_choice = NEEDED_CHOICE.search(" ".join(sending.last.answer.errors))
    is_spent = has_no_other_value or needs_choice or filling.turns[field.name] + 1 >= TURNS
    can_stay = not field.is_required or any(field.values)
    return filling.leave(field.name) if is_spent and can_stay else filling.advance(field.name)


def _mend_blindly(sending: Sending, fields: list[Field]) -> Filling | None:
    """The page names no field. She takes out her ticks, then all that she may, and then tries other values."""
    filling = sending.filling
    spare_fields = [field for field in fields if field.is_optional or any(field.values)]
    spare_names = {field.name for field in spare_fields}
    ticks = {field.name for field in spare_fields if field.kind == "checkbox" and len(field.options) == 1}
    needed_names = [field.name for field in fields if not field.is_optional and not _is_marked(sending, field.name)]

    other_values = replace(filling, untouched=filling.untouched - set(needed_names)).advance(*needed_names)
    steps = [filling.leave(*ticks), filling.leave(*spare_names), *[other_values] * (TURNS - 1)]

    for number, step in enumerate(steps, 1):
        if number > filling.blind_steps and step != filling:
            return replace(step, blind_steps=number)
    return None


def mend_filling(sending: Sending) -> Filling | None:
    """Return what to send instead, or None if nothing is left to try."""
    filling = sending.filling
    fields = {field.name: field for _press, field in sending.list_fields()}
    errors = " ".join(sending.last.answer.errors)
    spare_files = [name for name, field in fields.items() if field.kind == "file" and not field.is_required]
    if not sending.is_refused and not filling.untouched.issuperset(spare_files):
        return filling.leave(*spare_files)
    if not sending.is_refused or UNCHANGED.search(errors):
        preset_names = [name for name, field in fields.items() if any(field.values) and not filling.turns[name]]
        return filling.advance(*preset_names) if preset_names else None

    refused_names = [field.name for field in _list_returned_fields(sending) if field.is_refused]
    for name in refused_names:
        if name in fields and name not in filling.untouched:
            filling = _mend_field(sending, filling, fields[name])

    if filling == sending.filling or max(filling.turns.values(), default=0) > TURNS:
        return _mend_blindly(sending, list(fields.values()))
    return filling


def mend_added_field(sending: Sending, field: Field) -> Filling:
    """Return what to try after one more field was refused: the choice that it needs, or its next value."""
    needed = NEEDED_CHOICE.search(" ".join(sending.last.answer.errors))
    for other_field in _list_returned_fields(sending) if needed else []:
        for value, label in other_field.options.items():
            if label.startswith(needed[1]):
                return sending.filling.fix(other_field.name, [value])
    return sending.filling.advance(field.name)
