"""Merge rules for cards and logins: the cards of both records keep working."""

from __future__ import annotations

from collections.abc import Iterator

from django.utils.translation import gettext as _

from mulin.core.access.models import Login
from mulin.core.people import merging
from mulin.core.people.merging import MergeContext, MergeRules, RecordFigure
from mulin.core.people.models import Person


def _disable_duplicate_resident_login(work: MergeContext) -> None:
    """Disable the second of two resident logins; a second login that is a worker's stays enabled."""
    if Login.objects.filter(person=work.kept).exists():
        duplicate_login = Login.objects.filter(person=work.other, kind=Login.Kind.RESIDENT, is_active=True)
        work.update_rows(duplicate_login, is_active=False)


def _list_active_card_counts(person: Person) -> Iterator[RecordFigure]:
    yield RecordFigure(_("邻里卡"), person.cards.filter(revoked_at=None).count())


def register_merging() -> None:
    moves = ("access.Card.person", "access.Login.person", "access.Login.resident")
    merging.register(
        "access", MergeRules(moves=moves, settle=_disable_duplicate_resident_login, figures=_list_active_card_counts)
    )
