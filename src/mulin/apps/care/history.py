"""Care visits and calls back as items of a resident's history on the staff pages."""

from __future__ import annotations

from collections.abc import Iterator

from django.db.models import Q
from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.care.actions.assessments import CARE_PERMISSION
from mulin.apps.care.models import Ask, Visit
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_full_moment
from mulin.core.people import history
from mulin.core.people.history import HistoryItem
from mulin.core.people.models import Person
from mulin.core.workbench.day_pages import CORRECT_DAY


def _list_visit_history(person: Person, viewer: Viewer, limit: int) -> Iterator[HistoryItem]:
    person_visits = Visit.objects.filter(Q(pair__person=person) | Q(pair__helper__person=person))
    visits = gate.filter_visible(person_visits, viewer, "list").select_related("pair__person", "pair__helper__person")
    for visit in visits.order_by("-starts_at", "-pk")[:limit]:
        resident = visit.pair.person
        if resident == person:
            text = _("%(name)s上门看望") % {"name": visit.pair.helper.person.name}
        else:
            text = _("看望%(name)s") % {"name": resident.name}

        yield HistoryItem(
            at=visit.starts_at,
            what=gettext_lazy("走访"),
            text=f"{text} · {visit.get_service_display()}",
            stands=str(visit.get_state_display()),
            url=reverse("care:pair", args=[visit.pair.uuid]),
        )


def _list_calls_back(person: Person, viewer: Viewer, limit: int) -> Iterator[HistoryItem]:
    asks = gate.filter_visible(Ask.objects.filter(person=person).exclude(answered_at=None), viewer, "list")
    may_correct = viewer.can(CARE_PERMISSION, person.place_path)
    for ask in asks.select_related("contact").order_by("-answered_at", "-pk")[:limit]:
        # The deadline runs in hours, so a late entry is marked even on the same day.
        typed_at = ask.answer_recorded_at
        yield HistoryItem(
            at=ask.answered_at or ask.asked_at,
            what=_("已回电"),
            text=ask.contact.name,
            stands=_("%(day)s补记") % {"day": format_full_moment(typed_at)} if typed_at else "",
            url=f"{reverse('care:asks')}?do={CORRECT_DAY}&ask={ask.uuid}" if may_correct else "",
            icon="phone",
        )


def register_history() -> None:
    history.register("care", _list_visit_history, history.Topic.VISITS)
    history.register("calls_back", _list_calls_back, history.Topic.VISITS)
