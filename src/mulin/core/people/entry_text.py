"""Public sentences for register entries on data requests and merges; they name no person and no content."""

from __future__ import annotations

from collections.abc import Callable, Iterable

from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.core.records.writing import EntryData
from mulin.core.registry import DeprecatedList, Registry

KIND = "rights"
LIST_KIND = "people"
LIST_TITLE = gettext_noop("居民登记")

_SENTENCES: dict[str, Callable[[], str]] = {
    "rights.asked": lambda: _("有人申请查、改或删自己的资料"),
    "rights.given": lambda: _("把资料副本交给了本人"),
    "rights.corrected": lambda: _("照本人说的改了资料"),
    "rights.refused": lambda: _("没有同意申请，理由告诉了本人"),
    "rights.erased": lambda: _("照本人的申请删除了资料"),
    "redacted": lambda: _("删掉了申请里写的字"),
    "people.merged": lambda: _("同一个人的两份登记并成了一份"),
    "people.parted": lambda: _("把并在一起的两份登记又分开了"),
}
_name_lookups: Registry[str, Callable[[Iterable[str]], dict[str, str]]] = Registry()


def register_name_lookup(name: str, lookup: Callable[[Iterable[str]], dict[str, str]]) -> None:
    """Register a function that returns the names of staff members by their actor references."""
    _name_lookups.add(name, lookup)


named_by = DeprecatedList(register_name_lookup)


def get_actor_names(refs: Iterable[str]) -> dict[str, str]:
    """Return the names of staff members by their actor references."""
    wanted = set(refs)
    return {ref: name for known in _name_lookups.values() for ref, name in known(wanted).items()} if wanted else {}


def describe_people_entry(line: EntryData) -> tuple[str, str]:
    """Return the sentence for a data request or merge entry, with an empty detail text."""
    return _SENTENCES[line.verb](), ""
