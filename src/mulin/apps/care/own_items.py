"""What a resident who is visited finds under 我的事: who is coming, and what she is asked."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.apps.care.models import Pair
from mulin.apps.care.queries.my_care import group_received_visits_by_state, list_pairs_with_own_helpers
from mulin.core.access.own_items import OwnItem, Stage, format_appointment, format_near_day
from mulin.core.dates import to_local_date
from mulin.core.web.pages import Request

ICON = "hand-heart"


def list_received_care_items(request: Request, now: datetime) -> Iterator[OwnItem]:
    """List the visits to the signed-in resident that are booked or await her word, and helpers proposed to her."""
    viewer = request.viewer
    if not viewer.person:
        return

    url = reverse("care:mine")
    visits = group_received_visits_by_state(viewer, now)
    for visit in visits["to_confirm"]:
        day = to_local_date(visit.began_at or visit.starts_at)
        title = _("%(name)s来过吗？") % {"name": visit.pair.helper.person.name}
        detail = _("%(day)s的走访，请您确认") % {"day": format_near_day(day, now)}
        yield OwnItem(Stage.WAITING, title, detail, url, ICON, day)

    for visit in visits["coming"]:
        title = _("%(name)s来看您") % {"name": visit.pair.helper.person.name}
        detail = _("约的是%(when)s") % {"when": format_appointment(visit.starts_at, now)}
        day = to_local_date(visit.starts_at)
        # Today's visit needs her at home, so it stands before the matters that others are working on.
        yield OwnItem(Stage.WAITING if day == to_local_date(now) else Stage.COMING, title, detail, url, ICON, day)

    for pair in list_pairs_with_own_helpers(viewer):
        if pair.state != Pair.State.ACTIVE and not pair.home_yes_at:
            title = _("%(name)s想来看望您") % {"name": pair.helper.person.name}
            yield OwnItem(Stage.WAITING, title, _("请告诉社区您愿不愿意"), url, ICON)
