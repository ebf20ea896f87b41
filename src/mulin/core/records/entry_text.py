"""The registry of functions that turn register entries into sentences, one for each kind of thread."""

from __future__ import annotations

from collections.abc import Callable, Iterable

from django.utils.functional import Promise
from django.utils.translation import gettext as _

from mulin.core.records.writing import Line
from mulin.core.registry import Registry

PASSER_BY = "passer-by"
WITHOUT_SLIP = frozenset({"heard", "slip_issued"})  # the slip comes of these

Teller = Callable[[Line], tuple[str, str]]
_tellers: Registry[str, Teller] = Registry()
_of_any_thread: Registry[str, Teller] = Registry()
_residents: Registry[str, str | Promise] = Registry()


def register(kinds: Iterable[str], teller: Teller) -> None:
    """Register the function that gives a sentence and detail text for the entries of these kinds of thread."""
    for kind in kinds:
        _tellers.add(kind, teller)


def register_verb(verb: str, teller: Teller) -> None:
    """Register the function that describes an entry type which can occur on any kind of thread."""
    _of_any_thread.add(verb, teller)


def register_resident_label(kind: str, name: str | Promise) -> None:
    """Register the label for a resident who writes on this kind of thread, in place of "reporter"."""
    _residents.add(kind, name)


def resident(line: Line, kind: str = "") -> str:
    """Return the anonymous label of the resident behind an entry, such as "reporter" or "receipt holder"."""
    if kind in _residents:
        return str(_residents[kind])
    return _("凭回执的人") if line.actor == PASSER_BY and line.verb not in WITHOUT_SLIP else _("反映人")


def tell(kind: str, line: Line) -> tuple[str, str]:
    """Return the sentence and the detail text of one register entry.

    Raises
    ------
    LookupError
        Nobody tells threads of that kind.
    """
    return (_of_any_thread.get(line.verb) or _tellers[kind])(line)
