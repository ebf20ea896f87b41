"""Merge rules for cards and logins: the cards of both records keep working."""

from __future__ import annotations

from collections.abc import Iterator

from django.utils.translation import gettext as _

from mulin.core.access.models import Login
from mulin.core.people import merging
from mulin.core.people.merging import Figure, Merging, Part
from mulin.core.people.models import Person


def _settle(work: Merging) -> None:
    """Disable the second of two resident logins; a second login that is a worker's stays enabled."""
    if Login.objects.filter(person=work.kept).exists():
        second = Login.objects.filter(person=work.other, kind=Login.Kind.RESIDENT, is_active=True)
        work.update_rows(second, is_active=False)


def _figures(person: Person) -> Iterator[Figure]:
    yield Figure(_("邻里卡"), person.cards.filter(revoked_at=None).count())


def register() -> None:
    moves = ("access.Card.person", "access.Login.person", "access.Login.resident")
    merging.register("access", Part(moves=moves, settle=_settle, figures=_figures))
