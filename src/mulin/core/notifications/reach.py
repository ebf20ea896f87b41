"""Where Mulin reaches a unit, and a community's staff on duty. The app that keeps those addresses supplies them."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from datetime import date

from mulin.core.groups.models import Group
from mulin.core.registry import Registry

DUTY = "duty"
SECRETARY = "secretary"


@dataclass(frozen=True)
class AddressBook:
    """An app's lookups of addresses, each with its way; they leave out a way that has no gateway.

    `map_unit(unit)` gives the best way first. `list_post(post, path, today)` takes `DUTY` or `SECRETARY`.
    """

    map_unit: Callable[[Group], Mapping[str, str]]
    list_post: Callable[[str, str, date], Sequence[tuple[str, str]]]


_books: Registry[str, AddressBook] = Registry()


def register(name: str, book: AddressBook) -> None:
    """Register an app's addresses of units and of the staff on duty."""
    _books.add(name, book)


def map_unit_addresses(unit: Group) -> dict[str, str]:
    """Return a unit's address for each way in which it gets a message, the best way first."""
    return {way: address for book in _books.values() for way, address in book.map_unit(unit).items() if address}


def list_post_addresses(post: str, path: str, today: date) -> list[tuple[str, str]]:
    """Return the way and the address of each holder of a post at a place."""
    return [(way, address) for book in _books.values() for way, address in book.list_post(post, path, today)]
