"""The call button (拨打): who may see a resident's telephone number, and the logging of each view."""

from __future__ import annotations

from datetime import datetime

from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.core.gate import Viewer
from mulin.core.people import queries
from mulin.core.people.access_log import log_person_access
from mulin.core.people.models import MarkKind, Person
from mulin.core.people.queries.mark_kinds import SECOND_PHONE, list_mark_kinds_for_places
from mulin.core.people.queries.marks import read_column_values
from mulin.core.people.rules.presence import describe_departure
from mulin.core.refusals import Refusal, require
from mulin.core.workbench import Cell


def may_call_person(viewer: Viewer, person: Person) -> bool:
    """Return whether the viewer may edit residents at the person's home or second home."""
    if viewer.can("people.edit", person.place_path):
        return True
    return queries.list_second_homes(person).filter(viewer.build_scope_filter("people.edit", "path")).exists()


def _read_column_phone(person: Person, code: str, viewer: Viewer, now: datetime) -> str:
    kinds = [kind for kind in list_mark_kinds_for_places([person.place_path]) if kind.type == MarkKind.Type.PHONE]
    values_by_person = read_column_values([person], kinds, viewer=viewer, now=now)
    return values_by_person[person.pk].get(code, "")


def reveal_phone(person: Person, viewer: Viewer, now: datetime, kind: str = "") -> str:
    """Log the access and return a person's number, or that in the telephone column with the code `kind`.

    Refuse if there is none, or if it is the person's own and the person has died or refuses calls.
    """
    placeholders = {"name": person.name}
    number = _read_column_phone(person, kind, viewer, now) if kind else person.phone
    require(number, _("%(name)s未登记电话，可联系其家庭成员或上门走访。") % placeholders)
    if kind in {"", SECOND_PHONE}:
        if person.died:
            raise Refusal(describe_departure(person))
        require(
            not person.has_refused_calls(now=now),
            _("%(name)s已撤回电话联系授权，号码不再显示。如本人重新同意，请先登记授权。") % placeholders,
        )

    log_person_access([person.uuid], field="phone", purpose=gettext_noop("打电话联系"), viewer=viewer, now=now)
    return number


def build_call_cell(person: Person | None, viewer: Viewer) -> Cell:
    """Return the call button (拨打) for a list row, or an empty cell if the viewer cannot call the person."""
    if person is None or not person.phone or person.died or not viewer.can("people.edit", person.place_path):
        return Cell()
    return Cell(_("拨打"), post=reverse("people:call", args=[person.uuid]), value="")
