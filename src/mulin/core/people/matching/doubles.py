"""The last check before a record is created: whether one has this very name and telephone already."""

from __future__ import annotations

from collections.abc import Iterable

from django.utils.translation import gettext as _

from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.people.models import Person
from mulin.core.people.rules.phone import extract_phone_digits
from mulin.core.people.rules.presence import describe_departure, has_departed
from mulin.core.places.normalization import build_name_key
from mulin.core.refusals import CONFIRMATION_PREFIX, Unconfirmed


def list_records_with_name_and_phone(name: str, phone: str) -> list[Person]:
    """Return the residents, former residents and guests who have both, also on a record merged into theirs."""
    digits = extract_phone_digits(phone)
    if not digits:
        return []

    namesakes = Person.records.filter(name_key=build_name_key(name)).select_related("merged_into").order_by("pk")
    people = (record.merged_into or record for record in namesakes if extract_phone_digits(record.phone) == digits)
    return list(dict.fromkeys(people))


def require_no_departed_double(records: Iterable[Person], viewer: Viewer) -> None:
    """Ask before somebody who has died or moved away gets a second, living record.

    The question reveals the roll, so only those who may read the record are asked. A guest whom anybody else adds
    becomes a task for the community's staff.
    """
    for person in filter(has_departed, records):
        confirmation = f"{CONFIRMATION_PREFIX}double:{person.uuid}"
        if confirmation not in viewer.confirmations and gate.has_permission(viewer, "read", person):
            message = _("%(departure)s姓名和电话都与该档案相同，继续登记将另建一份档案。")
            raise Unconfirmed(message % {"departure": describe_departure(person)}, (confirmation,))
