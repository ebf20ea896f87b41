"""Reading a new street's last visits and urgent tasks from its pages."""

from __future__ import annotations

import re

from django.utils import timezone

from mulin.core.gate import SYSTEM
from mulin.core.people.actions import add_person
from mulin.core.people.actions.marks import add_resident_mark
from mulin.core.people.models import Person
from mulin.core.places.actions import get_or_create_door
from tests.new_street import NewStreet
from tests.roll_pages import get_person, open_record


def add_resident(street: NewStreet, name: str, number: str, birth_year: int, phone: str = "") -> Person:
    """Register a resident at a door of building 3."""
    now = timezone.now()
    door = get_or_create_door(community=street.community, text=f"3-{number}", by=SYSTEM, now=now)
    return add_person(name=name, place=door, birth_year=birth_year, phone=phone, by=SYSTEM, now=now)


def mark_as_alone(*names: str) -> None:
    """Mark residents as living alone."""
    for name in names:
        add_resident_mark(person=get_person(name), kind="alone", by=SYSTEM, now=timezone.now())


def read_last_visit(street: NewStreet, name: str, role: str = "secretary") -> str:
    """Return what a resident's record says about the last visit."""
    record_text = open_record(street, name, role=role).text
    return re.findall(r"上次走访 (无走访记录|\S天|\d+ 天前)", record_text)[0]


def list_urgent_tasks(street: NewStreet, role: str = "secretary") -> list[tuple[str, str]]:
    """Return whom each urgent row of 待办 names, and its cause."""
    names = list(Person.objects.values_list("name", flat=True))
    tasks = []
    for row in street.open("/desk/?all=1", role).main.xpath('.//tr[contains(@class, "is-urgent")]'):
        _task_kind, _colon, details = row.xpath("normalize-space(.//a)").partition("：")
        cause = details.split()[0]
        resident_name = next((name for name in names if name in row.text_content()), "")
        tasks.append((resident_name, cause))
    return sorted(tasks)
