"""Notifying somebody whom a list knows only by name, such as an unregistered candidate.

The messages go to the call list as unreachable, which makes them a task. They hold the uuid of the
list's line, not the name, so two people of one name stay apart and no person record is made.
"""

from __future__ import annotations

from base64 import urlsafe_b64decode, urlsafe_b64encode
from collections.abc import Callable, Collection, Iterable
from uuid import UUID

from django.utils.translation import gettext as _

from mulin.core.notifications.actions import Addressee
from mulin.core.notifications.contacts import Contact
from mulin.core.notifications.models import BY_NAME
from mulin.core.registry import Registry

FindNames = Callable[[Collection[UUID]], Iterable[tuple[UUID, str]]]
_sources: Registry[str, FindNames] = Registry()


def register(app: str, find_names: FindNames) -> None:
    """Register an app's function that returns the names of unregistered people on its lists, by line uuid."""
    _sources.add(app, find_names)


def encode_name_only_recipient_number(line: UUID) -> str:
    """Return the recipient number of a name-only person: their list line's uuid in base64, as hex is too long."""
    return BY_NAME + urlsafe_b64encode(line.bytes).decode().rstrip("=")


def _decode_name_only_recipient_number(number: str) -> UUID:
    padded = number.removeprefix(BY_NAME) + "=="
    return UUID(bytes=urlsafe_b64decode(padded))


def build_name_only_addressee(line: UUID, place_path: str) -> Addressee:
    """Return an addressee for a person known only by a name on a list, reached by the given place's workers."""
    return Addressee(encode_name_only_recipient_number(line), person=None, place_path=place_path)


def find_name_only_contacts(numbers: Iterable[str]) -> dict[str, Contact]:
    """Return a contact for each recipient known only by a name on a list, even if that line was deleted."""
    numbers_by_line = {
        _decode_name_only_recipient_number(number): number for number in numbers if number.startswith(BY_NAME)
    }
    if not numbers_by_line:
        return {}

    names: dict[UUID, str] = {}
    for find_names in _sources.values():
        names.update(find_names(numbers_by_line))

    return {
        number: Contact(name=names.get(line) or _("已移出名单的人员"), door="", phone="", subject=line)
        for line, number in numbers_by_line.items()
    }
