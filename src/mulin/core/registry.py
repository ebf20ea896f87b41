"""The container behind every registration point. It imports nothing from Mulin, so that every layer can use it.

Core imports no app. An app hands core its policies, tasks and texts by calling a registration point from
`AppConfig.ready`. Its `menu.py`, `personal_data.py`, `life_events.py` and `typed_days.py` are imported at start and
register as they load. A new point is private until an outside app needs it.

Items keep the order of registration, which follows `INSTALLED_APPS`, unless their reader sorts them. An item's key is
the name, kind or model given, or else the item's own name or the function itself. A key that is registered twice
keeps its place and gets the later item, so `ready()` may run twice. For that reason pass no lambda where the function
is the key, nor to `subscribe`.

To add a point, keep a private `Registry` in the module that reads it, behind a function named `register` or
`register_<thing>`. While only one app needs it, call a function instead. In a test, `Registry.override` adds items
until its block ends.

`.append(item)` on a former list, such as `tasks.recusals`, still registers the item, with a `DeprecationWarning` that
names the function to call.
"""

from __future__ import annotations

import warnings
from collections.abc import Callable, ItemsView, Iterator, Mapping, ValuesView
from contextlib import contextmanager


class Registry[Key, Item](Mapping[Key, Item]):
    """Items that other modules contribute at start-up, read like a dict in the order of registration.

    A module keeps its registry private and fills it in a function named `register` or `register_<thing>`.
    """

    def __init__(self) -> None:
        self._items: dict[Key, Item] = {}

    def add(self, key: Key, item: Item) -> None:
        """Add an item at the end, or in the place of the one that has this key.

        Django may run `AppConfig.ready` twice, so a repeated key is not an error.
        """
        self._items[key] = item

    @contextmanager
    def override(self, items: Mapping[Key, Item] | None = None, *, clear: bool = False) -> Iterator[None]:
        """Add items for the length of a test; `clear` hides the others. What the block registers is undone too."""
        saved_items = self._items
        self._items = {} if clear else dict(saved_items)
        self._items.update(items or {})
        try:
            yield
        finally:
            self._items = saved_items

    def __getitem__(self, key: Key) -> Item:
        return self._items[key]

    def __iter__(self) -> Iterator[Key]:
        return iter(self._items)

    def __len__(self) -> int:
        return len(self._items)

    # Requests loop over registries, and the views that `Mapping` supplies look up every key in Python.
    def values(self) -> ValuesView[Item]:
        """Return the items in the order of registration."""
        return self._items.values()

    def items(self) -> ItemsView[Key, Item]:
        """Return the keys with their items in the order of registration."""
        return self._items.items()


class DeprecatedList[Item]:
    """A stand-in for a list that apps used to append to, which passes each item to its `register` function."""

    def __init__(self, register: Callable[[str, Item], None]) -> None:
        self._register = register

    def append(self, item: Item) -> None:
        """Register the item under a name of its own, with a warning that names the function to call instead."""
        function_name = f"{self._register.__module__}.{self._register.__name__}"
        warnings.warn(f"append() is deprecated here; call {function_name}(name, ...)", DeprecationWarning, stacklevel=2)
        self._register(f"appended-{id(item)}", item)
