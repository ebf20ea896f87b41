"""The registry of subjects whose content never goes by SMS. The text then only says that there is a message."""

from __future__ import annotations

from collections.abc import Callable, Collection

from mulin.core.registry import Registry

Finder = Callable[[Collection[str]], set[str]]
_finders: Registry[str, Finder] = Registry()


def register(app: str, find: Finder) -> None:
    """Register an app's function that picks its confidential register numbers out of a given set."""
    _finders.add(app, find)


def find_confidential_numbers(numbers: Collection[str]) -> set[str]:
    """Return those of the given register numbers that any app marks as confidential."""
    if not numbers:
        return set()
    return {number for find in _finders.values() for number in find(numbers)}
