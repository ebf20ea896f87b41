"""The half days at which a unit can say that it will come (约时间)."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from datetime import date, datetime, timedelta
from enum import StrEnum
from typing import Any, NamedTuple

from django.utils.translation import pgettext_lazy

from mulin.core.dates import to_local_time
from mulin.core.i18n.date_formats import format_brief_time

OFFERED_SLOTS = 3


class DayPart(StrEnum):
    """A part of a day; `ANY` if only the day was named."""

    MORNING = "morning"
    AFTERNOON = "afternoon"
    EVENING = "evening"
    ANY = ""


DAY_PART_LABELS = {
    DayPart.MORNING: pgettext_lazy("appointment", "上午"),
    DayPart.AFTERNOON: pgettext_lazy("appointment", "下午"),
    DayPart.EVENING: pgettext_lazy("appointment", "晚上"),
    DayPart.ANY: "",
}
_STORED_NAMES = {DayPart.MORNING: "上午", DayPart.AFTERNOON: "下午", DayPart.EVENING: "晚上", DayPart.ANY: ""}
_LAST_HOUR_OF_MORNING = 10  # later, nobody can still promise to come before noon
_LAST_HOUR_OF_AFTERNOON = 16


class Slot(NamedTuple):
    """The time of an appointment."""

    day: date
    part: DayPart = DayPart.ANY

    @property
    def code(self) -> str:
        """Return the slot's value in a form. It names the day, so a page opened yesterday still means what it says."""
        return f"{self.day.isoformat()}/{self.part}"

    @property
    def wording(self) -> str:
        """Return the appointment as the register keeps it and residents are told it."""
        return f"约在{format_brief_time(self.day)}{_STORED_NAMES[self.part]}上门"


def parse_slot(code: str) -> Slot:
    """Return the slot with this `code`, or raise `ValueError`."""
    day, _slash, part = code.partition("/")
    return Slot(date.fromisoformat(day), DayPart(part))


def is_appointment_wording(text: str) -> bool:
    """Return whether a commitment's text is the `wording` of a slot."""
    return text.startswith("约在") and text.endswith("上门")


def find_named_slot(day: date, payloads: Iterable[Mapping[str, Any]]) -> Slot | None:
    """Return the slot of a day that the first of these entries' payloads names."""
    slots = {slot.wording: slot for slot in (Slot(day, part) for part in DayPart)}
    for payload in payloads:
        # A change of time has the new wording as its text, and the first one as its commitment.
        if slot := slots.get(payload.get("text") or payload.get("what", "")):
            return slot
    return None


def list_next_slots(now: datetime) -> list[Slot]:
    """Return the next three half days; the evening is offered only once the afternoon is over."""
    local_now = to_local_time(now)
    today = local_now.date()
    tomorrow = today + timedelta(days=1)

    slots = []
    if local_now.hour <= _LAST_HOUR_OF_MORNING:
        slots.append(Slot(today, DayPart.MORNING))
    if local_now.hour <= _LAST_HOUR_OF_AFTERNOON:
        slots.append(Slot(today, DayPart.AFTERNOON))
    else:
        slots.append(Slot(today, DayPart.EVENING))

    slots += [Slot(tomorrow, DayPart.MORNING), Slot(tomorrow, DayPart.AFTERNOON)]
    return slots[:OFFERED_SLOTS]
