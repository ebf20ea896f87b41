"""Addressing a notification to a person or unit that has no register number of its own for the subject.

The call list identifies each row by a number, so one is derived here from the person's or unit's uuid.
"""

from __future__ import annotations

from collections.abc import Iterable

from mulin.core.groups.models import Group
from mulin.core.notifications import bare_names
from mulin.core.notifications.actions import Addressee
from mulin.core.notifications.contacts import Contact
from mulin.core.notifications.models import Notification
from mulin.core.people.models import Person

APP = "direct"
# The prefixes are lower case so that they cannot collide with register numbers.
PERSON = "p"
UNIT = "u"
DIGITS = 23  # of the uuid: `Notification.number` has 24 characters, and the prefix takes one


def build_person_addressee(person: Person) -> Addressee:
    """Return a resident as a notification addressee, handled by the workers of the resident's home place."""
    return Addressee(PERSON + person.uuid.hex[:DIGITS], person, person.place_path)


def build_unit_addressee(unit: Group, place_path: str) -> Addressee:
    """Return a unit as a notification addressee, to be called by the workers of the given place."""
    return Addressee(_format_unit_recipient_number(unit), person=None, place_path=place_path, phone=True)


def _format_unit_recipient_number(unit: Group) -> str:
    return UNIT + unit.uuid.hex[:DIGITS]


def resolve_person_and_unit_contacts(numbers: Iterable[str]) -> dict[str, Contact]:
    """Return contact details of residents, units and name-only people, from their uuid-based recipient numbers."""
    recipient_numbers = set(numbers)
    person_numbers = {number for number in recipient_numbers if number.startswith(PERSON)}
    # The person is read from the notification and not looked up by the uuid in its number. If two records of a person
    # were merged, `person` is the record that was kept, while the number may still be that of the duplicate.
    notifications = Notification.objects.filter(number__in=person_numbers, done_at=None).select_related("person__place")
    contacts = {}
    for notification in notifications:
        if person := notification.person:
            contacts[notification.number] = Contact(
                name=person.name, door=person.place.title, phone=person.phone, subject=person.uuid
            )
    contacts |= bare_names.find_name_only_contacts(recipient_numbers)

    if any(number.startswith(UNIT) for number in recipient_numbers):
        for unit in Group.objects.select_related("place"):
            unit_number = _format_unit_recipient_number(unit)
            if unit_number in recipient_numbers:
                contacts[unit_number] = Contact(
                    name=unit.title, door=unit.place.title, phone=unit.phone, subject=unit.uuid
                )

    return contacts
