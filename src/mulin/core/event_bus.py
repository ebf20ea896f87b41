"""Subscribing to events and publishing them. Apps take these functions from `core.events`, beside the events.

Handlers run in the publisher's transaction, in the order they subscribed; what one raises undoes the whole. An effect
outside the database (mail, print, files) is a row of the job table, never done here. Subscribe in `AppConfig.ready`.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from mulin.core.registry import Registry

_handlers: Registry[type[Any], tuple[Callable[[Any], object], ...]] = Registry()


def subscribe[Event](kind: type[Event], handler: Callable[[Event], object]) -> None:
    """Subscribe a handler to an event class; subscribing the same handler again changes nothing."""
    if handler not in list_event_handlers(kind):
        _handlers.add(kind, (*list_event_handlers(kind), handler))


def list_event_handlers(kind: type[Any]) -> tuple[Callable[[Any], object], ...]:
    """Return the handlers subscribed to an event class."""
    return _handlers.get(kind, ())


def publish_event(event: object) -> list[object]:
    """Call every handler of the event at once, in the current transaction, and return what they returned."""
    return [handler(event) for handler in list_event_handlers(type(event))]
