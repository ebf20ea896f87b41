"""One field of an import, with the headings under which a sheet may hold it."""

from __future__ import annotations

from dataclasses import dataclass
from functools import cached_property
from typing import Any

from django.conf import settings
from django.utils import translation
from django.utils.translation import gettext

from mulin.core.spreadsheet.table import SheetCell
from mulin.core.spreadsheet.vocabulary import normalize_heading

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
    `free_text` may hold commas that split an unquoted CSV cell.
    A field that is not `offered` is read if present, but has no column in the blank template.
    `others` are words that mark a column as somebody else's; such a column is not guessed.
    `person` marks the field that names the row's person, and a `personal` field must be about that person.
    With `either`, any of the matching columns will do.
    A `last_resort` heading is guessed only if neither this field nor the one named by `instead` has a column.
    A `required` field may be missing if the list has the field named by `unless`.
    `former_labels` headed the column in earlier templates, one for each language.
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
    free_text: bool = False
    others: str = ""
    person: bool = False
    personal: bool = False
    either: bool = False
    last_resort: tuple[str, ...] = ()
    instead: str = ""
    unless: str = ""
    former_labels: tuple[str, ...] = ()

    @cached_property
    def keys(self) -> tuple[str, ...]:
        """Return the field's normalised headings, likeliest first: its labels in every language, and its synonyms."""
        labels = []
        for language, _name in settings.LANGUAGES:
            with translation.override(language):
                labels.append(str(self.label))

        # Rewording a label must not change which of two columns is read, so the former labels keep the first place.
        leading_labels = self.former_labels or labels
        headings = (*leading_labels, *self.heads, *labels)
        return tuple(dict.fromkeys(map(normalize_heading, headings)))

    def normalize_cell(self, cell: SheetCell) -> SheetCell:
        """Normalise a cell for this field: blank words like 无, and restore a 3-12 that was turned into a date."""
        may_be_blank = self.may_lack and not self.required
        if may_be_blank and cell.text.lower() in EMPTY_WORDS:
            return cell._replace(text="", number=False, date=False)
        if not self.numbered:
            return cell

        whole_number = cell.text.removesuffix(".0")
        if whole_number != cell.text and whole_number.isdecimal():  # a column with decimals shows 88 as 88.0
            return cell._replace(text=whole_number)
        if not cell.date:
            return cell
        if cell.typed:  # what was typed before it became a date, where the format proves it
            return cell._replace(text=cell.typed)

        message = gettext("内容被表格软件转成了日期（%(date)s）。请将该列设为“文本”格式后重新填写。")
        return cell._replace(fault=message % {"date": cell.text})
