"""The history items that come from a resident's own record: registration, departure, consents, requests."""

from __future__ import annotations

from collections.abc import Iterator

from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.core import gate
from mulin.core.dates import start_of_day
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.people import history, queries
from mulin.core.people.history import HistoryItem
from mulin.core.people.models import Consent, Person
from mulin.core.records.day_corrections import mark_late_entry


def _list_person_history_events(person: Person, viewer: Viewer) -> Iterator[HistoryItem]:
    yield HistoryItem(person.added_at, _("建立档案"), text="")
    if person.left_on:
        if person.left_day_unknown:
            description = _("日期不详")
        else:
            text = _("%(day)s去世") if person.died else _("%(day)s起不在此居住")
            description = text % {"day": format_short_date(person.left_on)}

        title = _("登记去世") if person.died else _("迁出或去世登记")
        noted_at = person.left_noted_at or start_of_day(person.left_on)
        yield HistoryItem(noted_at, title, description)

    for consent in gate.filter_visible(Consent.objects.filter(person=person), viewer, "read"):
        if consent.was_given:
            purpose = mark_late_entry(consent.get_purpose_display(), consent.given_at, consent.recorded_at)
            yield HistoryItem(consent.given_at, _("授权同意"), purpose)
        if revoked_at := consent.revoked_at:
            purpose = mark_late_entry(consent.get_purpose_display(), revoked_at, consent.withdrawn_at)
            yield HistoryItem(revoked_at, _("撤回授权"), purpose)

    for data_request in queries.list_data_requests(viewer).filter(person=person):
        url = reverse("access:request", args=[data_request.uuid])
        yield HistoryItem(
            at=data_request.asked_at,
            what=_("资料申请"),
            text=f"{data_request.get_kind_display()} · {data_request.thread.number}",
            stands=data_request.status,
            url=url,
        )


def _list_latest_person_events(person: Person, viewer: Viewer, limit: int) -> list[HistoryItem]:
    return sorted(_list_person_history_events(person, viewer), key=lambda event: event.at, reverse=True)[:limit]


def register_history() -> None:
    history.register("people", _list_latest_person_events)
