"""The registry of switchable features (practices), and of the pages, tasks and search results of each."""

from __future__ import annotations

from dataclasses import dataclass
from functools import cache

from django.utils.functional import Promise

from mulin.core.registry import Registry


@dataclass(frozen=True)
class Practice:
    """A feature that a sub-district or a community can switch off.

    Attributes
    ----------
    purpose, needs
        One sentence each: what it is for, and what must be there before it is of use.
    names
        Beginnings of the names of its URLs, task kinds and search sections. The longest beginning decides.
    lasting
        Beginnings of its task kinds that stay on 待办 while it is off: somebody waits, or a legal clock runs.
    requires
        The practice without which it cannot work.
    always
        It cannot be switched off.
    at_start
        It is on in a new installation.
    """

    code: str
    title: str | Promise
    purpose: str | Promise
    needs: str | Promise
    names: tuple[str, ...]
    lasting: tuple[str, ...] = ()
    requires: str = ""
    always: bool = False
    at_start: bool = False


_PRACTICES: Registry[str, Practice] = Registry()


def register(*practices: Practice) -> None:
    """Register switchable features, replacing any of the same code."""
    for practice in practices:
        _PRACTICES.add(practice.code, practice)
    find_owning_feature.cache_clear()


def list_switchable_features() -> list[Practice]:
    """Return every switchable feature, in order of registration."""
    return list(_PRACTICES.values())


def find_feature(code: str) -> Practice | None:
    """Return the switchable feature with this code, or None."""
    return _PRACTICES.get(code)


@cache
def find_owning_feature(name: str) -> Practice | None:
    """Return the feature to which a URL name, a task type or a search section belongs, or None."""
    owner = None
    longest_length = -1
    for practice in _PRACTICES.values():
        for prefix in practice.names:
            if name.startswith(prefix) and len(prefix) > longest_length:
                owner = practice
                longest_length = len(prefix)
    return owner
