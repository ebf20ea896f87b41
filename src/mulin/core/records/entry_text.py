"""The registry of functions that turn register entries into sentences, one for each kind of thread.

An entry's verb is stored and hashed, and therefore never renamed. Its sentence in the public register may be reworded,
and can depend on the entry's facts. Events, by which apps react to each other, are another thing and are not stored.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable

from django.utils.functional import Promise
from django.utils.translation import gettext as _

from mulin.core.records.writing import EntryData
from mulin.core.registry import Registry

ANONYMOUS_ACTOR = "passer-by"
TYPES_BEFORE_RECEIPT = frozenset({"heard", "slip_issued"})  # written before the resident has a receipt

EntryDescriber = Callable[[EntryData], tuple[str, str]]
_describers_by_kind: Registry[str, EntryDescriber] = Registry()
_describers_by_type: Registry[str, EntryDescriber] = Registry()
_resident_labels: Registry[str, str | Promise] = Registry()


def register(kinds: Iterable[str], teller: EntryDescriber) -> None:
    """Register the function that words register entries (sentence and detail) for these kinds of thread."""
    for kind in kinds:
        _describers_by_kind.add(kind, teller)


def register_entry_type(verb: str, teller: EntryDescriber) -> None:
    """Register the function that describes an entry type which can occur on any kind of thread."""
    _describers_by_type.add(verb, teller)


def register_resident_label(kind: str, name: str | Promise) -> None:
    """Register the label for a resident who writes on this kind of thread, in place of "reporter"."""
    _resident_labels.add(kind, name)


def get_resident_label(line: EntryData, kind: str = "") -> str:
    """Return the anonymous label of the resident behind an entry, such as "reporter" or "receipt holder"."""
    if kind in _resident_labels:
        return str(_resident_labels[kind])
    if line.actor == ANONYMOUS_ACTOR and line.verb not in TYPES_BEFORE_RECEIPT:
        return _("回执持有人")
    return _("反映人")


def describe_entry(kind: str, line: EntryData) -> tuple[str, str]:
    """Return the sentence and the detail text of one register entry.

    Raises
    ------
    LookupError
        No function is registered for that kind of thread.
    """
    describe = _describers_by_type.get(line.verb) or _describers_by_kind[kind]
    return describe(line)
