"""Public sentences for register entries on data requests and merges; they name no person and no content."""

from __future__ import annotations

from collections.abc import Callable, Iterable

from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.core.records.day_corrections import describe_late_entry
from mulin.core.records.writing import EntryData
from mulin.core.registry import DeprecatedList, Registry

KIND = "rights"
LIST_KIND = "people"
LIST_TITLE = gettext_noop("居民登记")

_SENTENCES: dict[str, Callable[[], str]] = {
    "rights.asked": lambda: _("收到查阅、更正或删除个人资料的申请"),
    "rights.given": lambda: _("已同意提供资料副本"),
    "rights.corrected": lambda: _("已按本人申请更正资料"),
    "rights.refused": lambda: _("已驳回申请，并写明理由"),
    "rights.erased": lambda: _("已按本人申请删除资料"),
    "redacted": lambda: _("已删除申请内容"),
    "people.merged": lambda: _("已合并同一人的两份档案"),
    "people.parted": lambda: _("已撤销档案合并"),
}
_name_lookups: Registry[str, Callable[[Iterable[str]], dict[str, str]]] = Registry()


def register_name_lookup(name: str, lookup: Callable[[Iterable[str]], dict[str, str]]) -> None:
    """Register a function that returns the names of staff members by their actor references."""
    _name_lookups.add(name, lookup)


named_by = DeprecatedList(register_name_lookup)


def get_actor_names(refs: Iterable[str]) -> dict[str, str]:
    """Return the names of staff members by their actor references."""
    wanted = set(refs)
    if not wanted:
        return {}
    return {ref: name for lookup in _name_lookups.values() for ref, name in lookup(wanted).items()}


def describe_people_entry(line: EntryData) -> tuple[str, str]:
    """Return the sentence for a data request or merge entry, and both days of an answer that was typed late."""
    return _SENTENCES[line.verb](), describe_late_entry(line)
