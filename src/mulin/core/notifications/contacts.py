"""The registry through which apps name the people to contact for a register number."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from dataclasses import dataclass
from uuid import UUID

from mulin.core.registry import Registry


@dataclass(frozen=True)
class Contact:
    """A recipient's name, address and telephone; `subject` is the uuid logged when these are viewed.

    `wants_sms` means that the recipient asked for text messages at this telephone.
    """

    name: str
    door: str
    phone: str
    subject: UUID
    page: str = ""
    wants_sms: bool = False


ContactResolver = Callable[[Iterable[str]], dict[str, Contact]]
_resolvers: Registry[str, ContactResolver] = Registry()


def register(app: str, resolve: ContactResolver) -> None:
    """Register an app's function that resolves its register numbers to contacts."""
    _resolvers.add(app, resolve)


def resolve_contacts(app: str, numbers: Iterable[str]) -> dict[str, Contact]:
    """Return the contact behind each of an app's register numbers, in one lookup."""
    return _resolvers[app](numbers)
