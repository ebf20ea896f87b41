"""The display text of a brief's register entries."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from django.utils.translation import gettext as _
from django.utils.translation import ngettext

from mulin.core.records.day_corrections import append_late_entry
from mulin.core.records.writing import EntryData


def _describe_brief_publication(fact: dict[str, Any]) -> tuple[str, str]:
    matter_count = len(fact["matters"])
    headline = ngettext("公布了建议，依据 %(n)d 件事项", "公布了建议，依据 %(n)d 件事项", matter_count)
    return headline % {"n": matter_count}, _("提请%(asked)s办理") % {"asked": fact["asked"]}


ENTRY_DESCRIBERS: dict[str, Callable[[dict[str, Any]], tuple[str, str]]] = {
    "brief_made": lambda _fact: (_("开始起草建议"), ""),
    "brief_published": _describe_brief_publication,
    "brief_answered": lambda fact: (_("%(asked)s答复了建议") % {"asked": fact["asked"]}, fact["text"]),
}


def describe_brief_entry(line: EntryData) -> tuple[str, str]:
    """Return the headline and detail text of a brief's register entry."""
    headline, detail = ENTRY_DESCRIBERS[line.verb](line.payload)
    return headline, append_late_entry(detail, line)
