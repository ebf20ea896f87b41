"""The preview's note on rows that name somebody who had died or moved away; a form would ask about her."""

from __future__ import annotations

from collections.abc import Mapping

from django.utils.translation import gettext as _

from mulin.core.gate import Viewer
from mulin.core.imports.questions import format_line_numbers
from mulin.core.people.named_people import NamedText, map_names_to_departed


def list_notes_on_departed(names_by_line: Mapping[int, NamedText], column: str, by: Viewer) -> list[str]:
    """Return the note on a column, if one is needed. It has no names, as a caller may be confidential."""
    departed_by_name = map_names_to_departed(names_by_line.values(), by)
    lines = [line for line, name in names_by_line.items() if name in departed_by_name]
    if not lines:
        return []

    note = _("%(lines)s的%(column)s，档案显示已去世或迁出。请核对人员和日期，确认无误后再导入。")
    return [note % {"lines": format_line_numbers(lines), "column": column}]
