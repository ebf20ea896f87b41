"""Help given and received, as items of a resident's history on the staff pages."""

from __future__ import annotations

from collections.abc import Iterator

from django.db.models import Q
from django.db.models.functions import Coalesce
from django.urls import reverse
from django.utils.translation import gettext_lazy

from mulin.apps.timebank.models import Help
from mulin.apps.timebank.rules.refusal_text import format_minutes
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.people import history
from mulin.core.people.history import HistoryItem
from mulin.core.people.models import Person


def _list_help_history(person: Person, viewer: Viewer, most: int) -> Iterator[HistoryItem]:
    hers = Help.objects.filter(Q(helper=person) | Q(served=person))
    rows = gate.filter_visible(hers, viewer, "desk").select_related("helper", "served")
    for row in rows.order_by(Coalesce("began", "planned_from", "asked_at").desc(), "-pk")[:most]:
        gave = row.helper_id == person.pk
        other = row.served if gave else row.helper
        yield HistoryItem(
            at=row.began or row.planned_from or row.asked_at,
            what=gettext_lazy("帮助他人") if gave else gettext_lazy("请人帮忙"),
            text=" · ".join(
                part
                for part in (
                    str(row.get_service_display()),
                    other.name if other else "",
                    format_minutes(row.minutes) if row.minutes else "",
                )
                if part
            ),
            stands=row.status_label,
            url=reverse("timebank:help", args=[row.uuid]),
        )


def register_history() -> None:
    history.register("timebank", _list_help_history)
