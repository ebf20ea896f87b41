"""Table cells and links that show a resident's age, home and last visit."""

from __future__ import annotations

from datetime import date, datetime

from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.core.dates import to_local_date
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.people.models import Person
from mulin.core.people.note_parts import build_note_url
from mulin.core.people.rules.ages import compute_age
from mulin.core.places.models import Kind, Place
from mulin.core.places.queries import get_community_path
from mulin.core.workbench import Cell, Link


def describe_age(person: Person, today: date) -> str:
    """Return a person's age as text (without a birth date, the age reached this year); "" after departure."""
    has_left = person.left_on is not None and person.left_on <= today
    if person.birth_year is None or has_left:
        return ""
    return _("%(n)s 岁") % {"n": compute_age(person, today)}


def build_age_cell(person: Person, today: date) -> Cell:
    """Return a table cell with a person's age, which is exported as a number."""
    text = describe_age(person, today)
    return Cell(text, value=compute_age(person, today)) if text else Cell()


def describe_days_ago(days: int) -> str:
    """Return "today", "yesterday" or "n days ago" for a number of days."""
    if days > 1:
        return _("%(n)s 天前") % {"n": days}
    return _("昨天") if days == 1 else _("今天")


def build_last_visit_cell(at: datetime | None, today: date) -> Cell:
    """Return a table cell that shows how long ago the last visit was, and its date."""
    if at is None:
        return Cell(_("无走访记录"), style="soft", value="")
    day = to_local_date(at)
    return Cell(describe_days_ago((today - day).days), note=format_short_date(day, today), value=day)


def get_home_url(place: Place) -> str:
    """Return the URL of a door's or building's page; "" for any larger place."""
    url_names = {Kind.DOOR: "people:household", Kind.BUILDING: "people:building"}
    url_name = url_names.get(Kind(place.kind))
    return reverse(url_name, args=[place.uuid]) if url_name else ""


def build_record_visit_link(place: Place, person: Person | None = None) -> Link:
    """Return the link to record a visit (记走访) to one resident or to all at a door, with the address filled in."""
    if person:
        url = build_note_url(person)
    else:
        url = build_note_url(community=get_community_path(place.path), door=place.exported_address, visit="door")
    return Link(_("登记走访"), url, "pencil-line")
