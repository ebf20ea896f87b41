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


def _list_help_history(person: Person, viewer: Viewer, limit: int) -> Iterator[HistoryItem]:
    own_sessions = Help.objects.filter(Q(helper=person) | Q(served=person))
    visible_sessions = gate.filter_visible(own_sessions, viewer, "desk").select_related("helper", "served")
    latest_sessions = visible_sessions.order_by(Coalesce("began", "planned_from", "asked_at").desc(), "-pk")

    for help_session in latest_sessions[:limit]:
        is_helper = help_session.helper_id == person.pk
        other_party = help_session.served if is_helper else help_session.helper
        details = (
            str(help_session.get_service_display()),
            other_party.name if other_party else "",
            format_minutes(help_session.minutes) if help_session.minutes else "",
        )
        yield HistoryItem(
            at=help_session.began or help_session.planned_from or help_session.asked_at,
            what=gettext_lazy("帮助他人") if is_helper else gettext_lazy("请人帮忙"),
            text=" · ".join(detail for detail in details if detail),
            stands=help_session.status_label,
            url=reverse("timebank:help", args=[help_session.uuid]),
        )


def register_history() -> None:
    history.register("timebank", _list_help_history)
