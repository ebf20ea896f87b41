"""The list of what was recorded under a wrong date, which stands above 待办 for a week after the correction."""

from __future__ import annotations

from datetime import date, datetime, timedelta
from typing import NamedTuple

from django.http import HttpRequest
from django.urls import reverse
from django.utils import timezone

from mulin.apps.sharing.models import Loan
from mulin.core import clock, gate
from mulin.core.gate import Viewer
from mulin.core.records.misdating import list_redated_keys, list_redated_threads

_SHOWN_FOR = timedelta(days=7)


class RedatedRecord(NamedTuple):
    """A record whose times were corrected, with the deadline that now holds."""

    name: str
    url: str
    due: date | None


def _list_threads(viewer: Viewer, since: datetime) -> list[RedatedRecord]:
    threads = gate.filter_visible(list_redated_threads(since), viewer, "list")
    own_threads = threads.filter(viewer.build_scope_filter("voice.read")).order_by("pk")
    records = []
    for thread in own_threads:
        name = f"{thread.number} {thread.title}".strip()
        records.append(RedatedRecord(name, reverse("search", query={"q": thread.number}), thread.due))
    return records


def _list_loans(viewer: Viewer, since: datetime) -> list[RedatedRecord]:
    loans = gate.filter_visible(Loan.objects.filter(pk__in=list_redated_keys(Loan, since)), viewer, "desk")
    return [
        RedatedRecord(loan.item.title, reverse("sharing:loan", args=[loan.uuid]), loan.due_on)
        for loan in loans.select_related("item").order_by("pk")
    ]


def list_redated_records_for_page(request: HttpRequest, viewer: Viewer) -> list[RedatedRecord]:
    """Return the viewer's records that were corrected lately, if the page is her list of tasks."""
    is_task_page = request.resolver_match is not None and request.resolver_match.view_name == "desk"
    if not is_task_page or clock.load_clock_state() is None:
        return []

    since = timezone.now() - _SHOWN_FOR
    return _list_threads(viewer, since) + _list_loans(viewer, since)
