"""A resident's open mediations under 我的事."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.apps.mediation.queries import list_own_open_mediations
from mulin.core.access.own_items import OwnItem, Stage
from mulin.core.web.pages import Request


def list_own_mediation_items(request: Request, _now: datetime) -> Iterator[OwnItem]:
    """List the open mediations to which the signed-in resident is a party, without their subject."""
    if not request.viewer.person:
        return

    for case in list_own_open_mediations(request.viewer):
        url = reverse("mediation:case", args=[case.thread.number])
        yield OwnItem(Stage.COMING, _("您的调解"), str(case.get_phase_display()), url, "scale", case.due_on)
