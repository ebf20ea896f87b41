"""The rule for whether somebody had died or moved away by the day of an act.

A record of what happened asks (`require_present`): the roll may be wrong, and who has moved may come back for a day.
An arrangement for the future refuses (`require_not_departed`), because the departure would end it at once.
`as_guest` marks an act that is open to guests, and so to a former resident who goes on taking part.
"""

from __future__ import annotations

from datetime import date, timedelta
from typing import TYPE_CHECKING

from django.db.models import Q
from django.utils.translation import gettext as _

from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.refusals import CONFIRMATION_PREFIX, Refusal, Unconfirmed

if TYPE_CHECKING:
    from mulin.core.people.models import Person


def has_departed(person: Person | None, on: date | None = None, *, as_guest: bool = False) -> bool:
    """Return whether a person had died or moved away on or before a day; by default, at all."""
    if person is None or person.left_on is None:
        return False
    if on is not None and on < person.left_on:
        return False
    return not (as_guest and person.takes_part_after_move)


def build_presence_filter(on: date | None = None, column: str = "") -> Q:
    """Return a Q for the people of whom `has_departed` is false, or for the rows that name one in `column`."""
    left_on = f"{column}__left_on" if column else "left_on"
    is_present = Q(**{left_on: None})
    if on is not None:
        is_present |= Q(**{f"{left_on}__gt": on})
    return is_present


def describe_departure(person: Person) -> str:
    """Return the sentence that tells staff of a person's death or move, with its day if that is known."""
    day = format_short_date(person.known_left_on) if person.known_left_on else _("日期不详")
    placeholders = {"name": person.name, "absence": person.departure_label, "day": day}
    return _("档案显示“%(name)s”%(absence)s（%(day)s）。") % placeholders


def format_name_with_departure(name: str, person: Person | None, on: date | None = None) -> str:
    """Return a name for a staff list or choice, marked if its person had died or moved away by a day."""
    if person is None or not has_departed(person, on):
        return name
    return _("%(name)s（%(absence)s）") % {"name": name, "absence": person.departure_label}


def build_presence_confirmation(person: Person) -> str:
    """Return the form value, under any field name, by which a user who was shown a departure says to go on."""
    return f"{CONFIRMATION_PREFIX}{person.uuid}"


def require_present(*people: Person | None, on: date, by: Viewer, as_guest: bool = False) -> None:
    """Ask about those who had died or moved away by the day of an act, unless `by` has confirmed them.

    The day of the departure is asked about too, as its hour is not known. Nobody is asked about herself.

    Raises
    ------
    Unconfirmed
        A form shows it with a box to tick.

    """
    sentences_by_confirmation = {}
    for person in people:
        if person is None or not has_departed(person, on, as_guest=as_guest) or str(person.uuid) == by.person:
            continue
        confirmation = build_presence_confirmation(person)
        if confirmation not in by.confirmations:
            sentences_by_confirmation[confirmation] = describe_departure(person)

    if sentences_by_confirmation:
        message = _("%(departures)s请核对人员和日期。") % {"departures": " ".join(sentences_by_confirmation.values())}
        raise Unconfirmed(message, tuple(sentences_by_confirmation))


def require_not_departed(
    *people: Person | None, helper: Person | None = None, before: date | None = None, as_guest: bool = False
) -> None:
    """Refuse to arrange anything for somebody who has died or moved away.

    `before` is the day of past help, which earns hours and so cannot be confirmed: only an earlier departure counts.
    A `helper` may always be a guest; one who has only moved is told how to go on under her record.
    """
    if before is None:
        last_day = None
        message = _("%(departure)s无法办理。如档案有误，请先由社工更正。")
    else:
        last_day = before - timedelta(days=1)
        message = _("%(departure)s此后的服务不能登记，请核对日期。")

    if helper is not None and has_departed(helper, last_day, as_guest=True):
        advice = _("%(departure)s如迁出后仍来服务，请先在其居民档案中选择“迁出后继续参加”。")
        raise Refusal((message if helper.died else advice) % {"departure": describe_departure(helper)})

    for person in people:
        if person is not None and has_departed(person, last_day, as_guest=as_guest):
            raise Refusal(message % {"departure": describe_departure(person)})
