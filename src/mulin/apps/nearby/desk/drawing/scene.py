"""What a step of 标注地图 shows, and what comes of a change in it."""

from __future__ import annotations

import re
from dataclasses import dataclass, field
from typing import Any, NamedTuple

from django import forms
from django.utils.html import format_html

Spot = tuple[float, float]  # on the ground, with y downwards: a picture's pixels, or metres of imported streets
Query = dict[str, str]  # the part of the page's address that says what is being asked
_SPOT = re.compile(r"(-?[0-9]{1,6}(?:\.[0-9]{1,3})?),(-?[0-9]{1,6}(?:\.[0-9]{1,3})?)")


@dataclass(frozen=True)
class Pin:
    """A mark at one spot; a movable one is known to its step by its `id`."""

    id: str
    spot: Spot
    style: str
    text: str = ""
    title: str = ""
    movable: bool = False


@dataclass(frozen=True)
class Stroke:
    """A line on the ground."""

    spots: list[Spot]
    style: str


class Row(NamedTuple):
    """A link in the list beside the map."""

    label: str
    url: str
    note: str = ""
    is_current: bool = False
    is_done: bool = False


class Section(NamedTuple):
    """A part of the list; `is_numbers` sets its rows side by side, with their notes for screen readers."""

    title: str
    rows: list[Row]
    note: str = ""
    is_numbers: bool = False
    hint: str = ""


class Button(NamedTuple):
    """A button that runs a command of the step, or a link if it has a `url`."""

    label: str
    command: str = ""
    url: str = ""


@dataclass
class Scene:
    """The question, the list and the marks of a step."""

    question: str
    takes_clicks: bool = False
    buttons: list[Button] = field(default_factory=list)
    sections: list[Section] = field(default_factory=list)
    pins: list[Pin] = field(default_factory=list)
    strokes: list[Stroke] = field(default_factory=list)
    focus: Spot | None = None  # is brought into sight
    framed: list[Spot] = field(default_factory=list)  # fill the view when the step opens; else the whole ground does
    details: forms.Form | None = None  # of the mark that is selected
    details_title: str = ""
    details_buttons: list[Button] = field(default_factory=list)
    saves_by_itself: bool = True  # what she types there, with whatever she does next
    notes: list[str] = field(default_factory=list)
    warnings: list[str] = field(default_factory=list)
    hint: str = ""
    key: list[tuple[str, str]] = field(default_factory=list)  # styles of pins, and what they mean
    last_button: Button | None = None  # in place of the link to the next step


class Outcome(NamedTuple):
    """What is asked after a command, and what the step's `undo` needs; None if there is nothing to take back."""

    query: Query
    undo: dict[str, Any] | None = None
    forgets_history: bool = False  # the earlier changes can no longer be taken back


def format_question(sentence: str, name: str) -> str:
    """Put a name in bold into a sentence that has `{name}`."""
    return format_html(sentence, name=format_html("<b>{}</b>", name))


def parse_spots(text: str) -> list[Spot]:
    """Parse spots, leaving out what is none.

    >>> parse_spots("1.5,2;x;nan,1;-3,4")
    [(1.5, 2.0), (-3.0, 4.0)]
    """
    matches = (_SPOT.fullmatch(part) for part in text.split(";"))
    return [(float(match[1]), float(match[2])) for match in matches if match]


def format_spots(spots: list[Spot]) -> str:
    """Format spots for an address or a form."""
    return ";".join(f"{x:.1f},{y:.1f}" for x, y in spots)
