"""The stored text form of a typed ballot: a mark per printed line, then a line per write-in name.

Equal readings give equal texts, so two typists are compared by the database.
"""

from __future__ import annotations

import re
from collections.abc import Callable

from django.utils.translation import gettext_lazy as _

from mulin.core.places.normalization import clean_typed_name
from mulin.engines import tally

VOID = "void"
EMPTY = "empty"  # nothing written on a ballot without printed names; no text at all means not typed yet
MARKS = {tally.FOR: _("赞成"), tally.AGAINST: _("反对"), tally.BLANK: _("未画"), tally.UNCLEAR: _("无法辨认")}
PAPER = _("整票情况")
WHOLE = {"": _("有效票"), "blank": _("整张空白"), VOID: _("整张无效")}
NOTHING = _("未选择任何符号。如确为空白票，请选择“整张空白”。")
NOT_BLANK = _("已选择“整张空白”，但上方仍有符号，请核对。")
_NAME_SEPARATORS = re.compile(r"[、，,;；/\n]+")
_SPACED_CHINESE_NAMES = re.compile(r"[\u3400-\U0003ffff]{2,4}(?: [\u3400-\U0003ffff]{2,4})+")


def split_typed_names(typed: str) -> list[str]:
    """Split several names typed into one field.

    >>> split_typed_names("王 五、李四 张小三，Li Ming")
    ['王五', '李四', '张小三', 'Li Ming']
    """
    names = []
    for typed_part in _NAME_SEPARATORS.split(typed):
        part = clean_typed_name(typed_part)
        if _SPACED_CHINESE_NAMES.fullmatch(part):
            names += part.split()  # several Chinese names, separated by spaces
        elif part:
            names.append(part)

    return names


def serialize_ballot_reading(reading: tally.Reading) -> str:
    r"""Return the stored text form of a ballot's reading.

    >>> serialize_ballot_reading(tally.Reading("ox-", (("member", "王五"),)))
    'ox-\nmember 王五'
    >>> serialize_ballot_reading(tally.Reading("ox-", void=True))
    'void'
    """
    if reading.void:
        return VOID

    write_in_lines = [f"{post} {name}" for post, name in sorted(set(reading.written))]
    text = "\n".join([reading.marks, *write_in_lines])
    return text or EMPTY


def parse_ballot_reading(text: str, key_of: Callable[[str], str] = str) -> tally.Reading:
    """Parse a ballot's stored text; `key_of` maps a write-in name to a candidate key."""
    if text == VOID:
        return tally.Reading(void=True)
    if text == EMPTY:
        return tally.Reading()

    marks, *write_in_lines = text.split("\n")
    write_ins = []
    for line in write_in_lines:
        post, _space, name = line.partition(" ")
        write_ins.append((post, key_of(name)))

    return tally.Reading(marks, tuple(write_ins))
