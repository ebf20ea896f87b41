"""The tables that a resident can answer instead of being visited, under 我的事."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.apps.rounds.queries.own import find_row_to_answer
from mulin.core.access.own_items import OwnItem, Stage
from mulin.core.web.pages import Request


def list_own_row_items(request: Request, _now: datetime) -> Iterator[OwnItem]:
    """List the latest table that the signed-in resident can answer herself; the next follows once she has."""
    row = find_row_to_answer(request.viewer) if request.viewer.person else None
    if row:
        url = reverse("rounds:reply_by_card", args=[row.uuid])
        yield OwnItem(Stage.WAITING, _("社区想向您了解几个问题"), _("在线填写，无需上门"), url, "door-open")
