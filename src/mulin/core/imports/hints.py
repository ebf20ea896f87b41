"""Hints on what to write in each import column, shown on the upload page and in the blank template."""

from __future__ import annotations

from collections.abc import Iterable

from django.db.models import TextChoices
from django.utils.translation import get_language
from django.utils.translation import gettext as _

from mulin.core.imports.registry import ImportType
from mulin.core.spreadsheet.import_field import ImportField


def format_choices_hint(words: Iterable[object], *, several: bool = False) -> str:
    """Format the words that a cell may hold as a hint."""
    sentence = _("可填多项，用分号隔开：%(words)s") if several else _("任选一项：%(words)s")
    return sentence % {"words": _("；").join(map(str, words))}


def format_enum_hint(choices: type[TextChoices]) -> str:
    """List an enum's choices as a hint: codes in English and labels in Chinese, since imports accept both."""
    return format_choices_hint(choices.values if get_language() == "en" else choices.labels)


def format_example_hint(example: str) -> str:
    """Format an example value as a hint."""
    return _("比如 %(example)s") % {"example": example}


def list_column_hints(kind: ImportType) -> list[tuple[ImportField, str]]:
    """List an import type's fields, each with its filling-in hint; free text has none."""
    hints = {
        "community": _("社区或村的名称、代号"),
        "door": format_example_hint("3-201"),
        "birth_year": format_example_hint("1948"),
        "lat": format_example_hint("30.2741"),
        "lon": format_example_hint("120.1551"),
        **dict.fromkeys(("day", "trained_until", "expires_on"), _("年-月-日")),
        **kind.hints(),
    }
    return [(field, hints.get(field.code, "")) for field in kind.fields]


def build_template_headings(kind: ImportType) -> list[str]:
    """Build the blank template's heading row, with hints that are stripped again on upload."""
    headings = []
    for field, hint in list_column_hints(kind):
        if not field.offered:
            continue
        if hint:
            headings.append(_("%(column)s（写法：%(hint)s）") % {"column": field.label, "hint": hint})
        else:
            headings.append(str(field.label))
    return headings
