"""The sentences of take-downs in the public register and on public pages."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from django.utils.translation import gettext as _

from mulin.core.places.queries import NAMES
from mulin.core.records import entry_text
from mulin.core.records.writing import EntryData
from mulin.core.takedowns.actions import RESTORED, TAKEN_DOWN
from mulin.core.takedowns.models import KIND, Ground


def describe_hidden_content(*, has_words: bool, has_photos: bool) -> str:
    """Return what a take-down hid, as the object of a sentence."""
    if has_words and has_photos:
        return _("部分文字和照片")
    return _("部分文字") if has_words else _("照片或文件")


def _describe_hiding(facts: dict[str, Any]) -> str:
    return _("%(office)s隐去了 %(number)s 的%(what)s：%(ground)s") % {
        "office": NAMES.translate_name(facts["office_name"]),
        "number": facts["number"],
        "what": describe_hidden_content(has_words="words" in facts, has_photos=bool(facts["photos"])),
        "ground": str(Ground(facts["ground"]).label),
    }


def _describe_restoring(facts: dict[str, Any]) -> str:
    office = NAMES.translate_name(facts["office_name"])
    return _("%(office)s恢复了 %(number)s 中隐去的内容") % {"office": office, "number": facts["number"]}


def _describe_erasure(_facts: dict[str, Any]) -> str:
    """Say that the hidden words were erased for good, with the speaker's own words."""
    return _("应本人要求，原话已删除")


_DESCRIBERS: dict[str, Callable[[dict[str, Any]], str]] = {
    TAKEN_DOWN: _describe_hiding,
    RESTORED: _describe_restoring,
    "redacted": _describe_erasure,
}


def describe_takedown_entry(line: EntryData) -> tuple[str, str]:
    """Return the sentence and the detail text of an entry on an office's thread of take-downs; none has a detail."""
    describe = _DESCRIBERS.get(line.verb, _describe_erasure)
    return describe(line.payload), ""


def register_entry_text() -> None:
    entry_text.register((KIND,), describe_takedown_entry)
