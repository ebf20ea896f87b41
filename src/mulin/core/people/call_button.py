"""The call button (拨打): who may see a resident's telephone number, and the logging of each view."""

from __future__ import annotations

from datetime import datetime

from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.core.gate import Viewer
from mulin.core.people import queries
from mulin.core.people.access_log import log_person_access
from mulin.core.people.models import Person, Purpose
from mulin.core.refusals import require
from mulin.core.workbench import Cell


def may_call_person(viewer: Viewer, person: Person) -> bool:
    """Return whether the viewer may edit residents at the person's home or second home."""
    if viewer.can("people.edit", person.place_path):
        return True
    return queries.list_second_homes(person).filter(viewer.build_scope_filter("people.edit", "path")).exists()


def reveal_phone(person: Person, viewer: Viewer, now: datetime) -> str:
    """Log the access and return a person's number; refuse if there is none or consent to calls was withdrawn."""
    name = {"name": person.name}
    require(bool(person.phone), _("%(name)s没有留电话。可以联系家庭成员，或者上门。") % name)
    require(
        not queries.has_withdrawn_consent(person, Purpose.CONTACT, now=now),
        _("%(name)s已撤回电话联系的授权，号码不显示。本人重新同意后，请先登记授权。") % name,
    )
    log_person_access([person.uuid], field="phone", purpose=gettext_noop("打电话联系"), viewer=viewer, now=now)
    return person.phone


def build_call_cell(person: Person | None, viewer: Viewer) -> Cell:
    """Return the call button (拨打) for a list row, or an empty cell if the viewer cannot call the person."""
    if person is None or not person.phone or not viewer.can("people.edit", person.place_path):
        return Cell()
    return Cell(_("拨打"), post=reverse("people:call", args=[person.uuid]), value="")
