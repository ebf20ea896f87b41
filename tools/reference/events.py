"""The page of events: each dataclass of `core.events` with the handlers that have subscribed to it."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import fields, is_dataclass
from typing import Any

from mulin.core import event_bus, events
from tools.reference import markdown


def render_page() -> str:
    blocks = [markdown.read_details(event_bus)]
    for event in vars(events).values():
        if is_dataclass(event):
            blocks += _describe_event(event)
    return markdown.format_page("Events", markdown.link_to_source("the events", events) + " and their handlers", blocks)


def _describe_event(event: Any) -> list[str]:
    description = markdown.read_docstring(event).removeprefix("Event: ")
    field_names = ", ".join(f"`{field.name}`" for field in fields(event))
    blocks = [f"## {event.__name__}", description[0].upper() + description[1:], f"Fields: {field_names}."]

    if handlers := events.list_event_handlers(event):
        blocks.append("\n".join(_describe_handler(handler) for handler in handlers))
    return blocks


def _describe_handler(handler: Callable[[Any], object]) -> str:
    layer, package, *_modules = handler.__module__.split(".")[1:]
    owner = package if layer in {"apps", "core"} else layer
    return f"- {markdown.link_to_source(owner, handler)}: {markdown.read_summary(handler)}"
