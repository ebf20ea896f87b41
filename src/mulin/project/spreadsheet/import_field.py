"""One field of an import, and the normal form in which its column headings are compared."""

from __future__ import annotations

import re
from dataclasses import dataclass
from functools import cached_property
from typing import Any

from django.conf import settings
from django.utils import translation
from django.utils.translation import gettext

from mulin.core.places.normalization import build_name_key
from mulin.project.spreadsheet.column_owners import BRACKETED_TEXT
from mulin.project.spreadsheet.table import SheetCell

_HINT = re.compile(r"(?:（写法：| \(what to write: ).*", re.DOTALL)
_UNIT_BEHIND = re.compile(r"(?<=[值额金积])[ /／]?(?:[万千]?元|亩|平方米|㎡)$")  # 原值/万元
_SIGNS = re.compile(r"[*＊★※:：/、\s]+")
# What forms put around a head: "2. 您的手机号 必填"
_DECORATION = re.compile(r"^[*＊★※\s]*(?:\d{1,2}\s*[.、．]\s*)?(?:请(?:填写|输入))?(?:您的)?|[-—]?[必选]填项?[*＊\s]*$")
EMPTY_WORDS = frozenset((
    "-", "--", "—", "——", "－", "/", "\\", "无", "暂无", "没有", "不详", "未知", "不清楚",
    "n/a", "na", "nan", "null", "none",
))  # fmt: skip


@dataclass(frozen=True)
class ImportField:
    """One field of an import, with the column headings it may appear under.

    An `identifier` must be text, because numbers lose their zeros. A `numbered` value looks like 3-12, which
    spreadsheets turn into a date.
    Unless `may_lack` is set, a word like 无 is not read as empty, because there it would mean something else.
    A field marked `alone` is guessed only if no second column has any of its names.
    A field that is not `offered` is read if present, but has no column in the blank template.
    `others` are words that mark a column as somebody else's; such a column is not guessed.
    `person` marks the field that names the row's person, and a `personal` field must be about that person.
    With `either`, any of the matching columns will do.
    A `last_resort` heading is guessed only if neither this field nor the one named by `instead` has a column.
    A `required` field may be missing if the list has the field named by `unless`.
    """

    code: str
    label: Any
    heads: tuple[str, ...]
    required: bool = False
    identifier: bool = False
    offered: bool = True
    numbered: bool = False
    may_lack: bool = True
    alone: bool = False
    others: str = ""
    person: bool = False
    personal: bool = False
    either: bool = False
    last_resort: tuple[str, ...] = ()
    instead: str = ""
    unless: str = ""

    @cached_property
    def keys(self) -> tuple[str, ...]:
        """Return the field's normalised headings: its label in every language, and its synonyms."""
        printed = []
        for language, _name in settings.LANGUAGES:
            with translation.override(language):
                printed.append(str(self.label))
        return tuple(dict.fromkeys(map(normalize_heading, (*printed, *self.heads))))

    def normalize_cell(self, cell: SheetCell) -> SheetCell:
        """Normalise a cell for this field: blank words like 无, and restore a 3-12 that was turned into a date."""
        if self.may_lack and not self.required and cell.text.lower() in EMPTY_WORDS:
            return cell._replace(text="", number=False, date=False)
        if self.numbered and cell.text.endswith(".0") and cell.text[:-2].isdecimal():  # 88 among decimals
            return cell._replace(text=cell.text[:-2])
        if not (self.numbered and cell.date):
            return cell
        if cell.typed:
            return cell._replace(text=cell.typed)
        said = gettext("表格软件把它变成了日期（%(date)s）。请把这一列设成“文本”格式，重新填。")
        return cell._replace(fault=said % {"date": cell.text})


def strip_heading_hint(head: str) -> str:
    """Remove the filling-in hint from a heading of Mulin's blank template."""
    return _HINT.sub("", head)


def normalize_heading(head: str) -> str:
    r"""Normalise a column heading for comparison, dropping symbols, line breaks and bracketed text.

    >>> normalize_heading("* 姓 名\n（必填）："), normalize_heading("社区(村)")
    ('姓名', '社区')
    >>> normalize_heading("2、您的手机号 必填")
    '手机号'
    """
    words = _UNIT_BEHIND.sub("", " ".join(BRACKETED_TEXT.sub("", strip_heading_hint(head)).split()))
    return build_name_key(_SIGNS.sub("", _DECORATION.sub("", words)) or head)
