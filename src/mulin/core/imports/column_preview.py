"""The table on 核对表格, where a user says what each column means; imports, forms and new tables share it.

A page builds `PreviewColumn`s and shows them with `<c-ui.columns>` inside its own form.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from typing import Any

from django.utils.text import Truncator

from mulin.core.people.journal.differences import mask_phones_in_text

Options = Sequence[tuple[str, Sequence[tuple[str, str]]]]  # groups of (value, label); a group's title may be empty

MAX_SAMPLES = 3
_MAX_SAMPLE_LENGTH = 30
_LONG_NUMBER = re.compile(r"(\d{4})(?:[ -]?\d){7,}[ -]?((?:\d ?){3}[\dXx])")  # of an identity card or a bank account
_DAY = re.compile(r"(?:19|20)\d\d-?[01]\d-?[0-3]\d")  # has as many digits as a landline


@dataclass(frozen=True, kw_only=True)
class _DropDown:
    name: str = ""  # of the form field
    options: Options = ()
    choice: str = ""
    is_sure: bool = True

    def offers(self, choice: str | None) -> bool:
        """Return whether a choice is among the options."""
        return any(value == choice for _title, group in self.options for value, _label in group)


@dataclass(frozen=True, kw_only=True)
class PreviewValue(_DropDown):
    """One of the texts in a column, how often it occurs, and what it stands for."""

    text: str
    count: int = 0


@dataclass(frozen=True, kw_only=True)
class PreviewColumn(_DropDown):
    """A column, or a single cell of a form, and what it stands for.

    A row without options shows `meaning` in their place. `link` is where its samples lead. `controls` names a template
    that is shown below the row; it gets the row as `column`, and finds its own data in `column.context`.
    """

    letter: str
    heading: str
    samples: Sequence[str] = ()
    note: str = ""
    values: Sequence[PreviewValue] = ()
    meaning: str = ""
    link: str = ""
    controls: str = ""
    context: Any = None

    @property
    def is_settled(self) -> bool:
        """Return whether neither the column nor any of its values needs confirming."""
        return self.is_sure and all(value.is_sure for value in self.values)


def mask_sample(text: str) -> str:
    """Shorten a cell's text, and hide the middle of identity, account and telephone numbers.

    >>> mask_sample("99010119350308012X"), mask_sample("女儿 13800000001")
    ('9901…012X', '女儿 138****0001')
    >>> mask_sample("2026-06-01"), mask_sample("6512-3456")
    ('2026-06-01', '****56')
    """
    if _DAY.fullmatch(text):
        return text
    return Truncator(mask_phones_in_text(_LONG_NUMBER.sub(r"\1…\2", text))).chars(_MAX_SAMPLE_LENGTH)


def list_samples(texts: Iterable[str]) -> list[str]:
    """List the first few different texts of a column, masked."""
    different_texts = list(dict.fromkeys(filter(None, texts)))
    return [mask_sample(text) for text in different_texts[:MAX_SAMPLES]]
