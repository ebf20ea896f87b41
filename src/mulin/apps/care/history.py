"""Care visits as items of a resident's history on the staff pages."""

from __future__ import annotations

from collections.abc import Iterator

from django.db.models import Q
from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.care.models import Visit
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.people import history
from mulin.core.people.history import HistoryItem
from mulin.core.people.models import Person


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


def register_history() -> None:
    history.register("care", _list_visit_history, history.Topic.VISITS)
