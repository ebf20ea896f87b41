"""Loans as items of a resident's timeline, visible only to the keepers of the station."""

from __future__ import annotations

from collections.abc import Iterator

from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.apps.sharing.models import Loan
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.people import history
from mulin.core.people.history import HistoryItem
from mulin.core.people.models import Person


def _list_loan_history_items(person: Person, viewer: Viewer, limit: int) -> Iterator[HistoryItem]:
    loans = gate.filter_visible(Loan.objects.filter(person=person), viewer, "desk").select_related("item")
    for loan in loans.order_by("-asked_at", "-pk")[:limit]:
        url = reverse("sharing:loan", args=[loan.uuid])
        yield HistoryItem(loan.asked_at, _("借用"), loan.item.title, loan.get_state_display(), url, icon="book-open")


def register_history() -> None:
    history.register("sharing", _list_loan_history_items)
