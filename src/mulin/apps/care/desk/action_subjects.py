"""Functions shared by care's staff pages: page headers for actions, and access logging."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from typing import Any

from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.apps.care.models import Pair, Visit
from mulin.core.access.actions.access_log import write_access_log_rows
from mulin.core.gate import Viewer
from mulin.core.people.models import Person
from mulin.core.workbench import ActionSubject, Cell, Link

PURPOSE = gettext_noop("安排结对和走访")


def build_care_overview_link() -> Link:
    """Build the link to the list of pairs, as the parent of another page."""
    return Link(_("结对帮扶"), reverse("care:desk"))


def format_pair_title(pair: Pair) -> str:
    """Return a pair's title, naming the helper and the resident."""
    return _("%(helper)s帮扶%(name)s") % {"helper": pair.helper.person.name, "name": pair.person.name}


def log_care_access(people: Iterable[Person], viewer: Viewer, field: str = "care", purpose: str = PURPOSE) -> None:
    """Log that the viewer is shown personal data of these people."""
    write_access_log_rows(
        subjects={person.uuid for person in people}, field=field, purpose=purpose, by=viewer, now=timezone.now()
    )


def build_row_access_logger[Row](
    person_of: Callable[[Row], Person], viewer: Viewer, field: str = "care", purpose: str = PURPOSE
) -> Callable[[list[Row]], list[Row]]:
    """Return a `Listing.prepare` callback that logs access to the person in each row shown."""

    def log_row_access(rows: list[Row]) -> list[Row]:
        log_care_access(map(person_of, rows), viewer, field, purpose)
        return rows

    return log_row_access


def build_phone_cell(person: Person) -> Cell:
    """Build a table cell that links a person's phone number; the list must log the access itself."""
    if not person.phone:
        return Cell(_("未留电话"))

    phone = person.callable_phone
    if not phone:
        return Cell(person.departure_label if person.died else _("已撤回电话授权"))
    return Cell(phone, href=f"tel:{phone}")


def build_pair_action_page_header(pair: Pair, viewer: Viewer, visit: Visit | None = None) -> ActionSubject:
    """Build the title and back link of a page that serves one action on a pair."""

    def build_context() -> dict[str, Any]:
        log_care_access([pair.person], viewer)
        return {"pair": pair, "visit": visit}

    return ActionSubject(
        title=format_pair_title(pair),
        url=reverse("care:pair", args=[pair.uuid]),
        parent=build_care_overview_link(),
        facts="care/pair_facts.html",
        context=build_context,
    )


def build_person_action_page_header(person: Person) -> ActionSubject:
    """Build the title and back link of a page that serves one action on a resident's care record."""
    return ActionSubject(
        title=person.name, url=reverse("care:person", args=[person.uuid]), parent=build_care_overview_link()
    )
