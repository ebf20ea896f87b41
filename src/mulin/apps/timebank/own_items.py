"""A resident's unfinished neighbourly help under 我的事."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.apps.timebank.models import Help
from mulin.apps.timebank.queries.helps import select_help_given_or_received
from mulin.core import gate
from mulin.core.access.own_items import OwnItem, Stage, format_appointment
from mulin.core.dates import to_local_date
from mulin.core.web.pages import Request

State = Help.State


def _word_help(help_session: Help, now: datetime, *, is_helper: bool) -> tuple[Stage, str] | None:
    """Return whose turn it is and what comes next, or None if nothing is left for this side."""
    if help_session.state == State.ASKED:
        return Stage.COMING, _("社区在找邻居帮您")
    if help_session.state == State.GIVEN:
        return None if is_helper else (Stage.WAITING, _("邻居来帮过忙吗？请您确认"))

    starts = help_session.planned_from
    if starts is None:
        return None
    if (help_session.planned_until or starts) <= now:
        return (Stage.WAITING, _("帮完了吗？请记下时间")) if is_helper else None

    pattern = _("%(when)s 去帮邻居") if is_helper else _("%(when)s 邻居来帮忙")
    return Stage.COMING, pattern % {"when": format_appointment(starts, now)}


def list_own_help_items(request: Request, now: datetime) -> Iterator[OwnItem]:
    """List the help that the signed-in resident has asked for, is to give or receive, or has to confirm."""
    viewer = request.viewer
    if not viewer.person:
        return

    unfinished = select_help_given_or_received(viewer.person).filter(
        state__in=(State.ASKED, State.PLANNED, State.GIVEN), objected_at=None
    )
    for help_session in gate.filter_visible(unfinished, viewer, "read"):
        is_helper = help_session.helper is not None and str(help_session.helper.uuid) == viewer.person
        if wording := _word_help(help_session, now, is_helper=is_helper):
            stage, title = wording
            url = reverse("timebank:own_help", args=[help_session.uuid])
            day = to_local_date(help_session.planned_from) if help_session.planned_from else None
            yield OwnItem(stage, title, str(help_session.get_service_display()), url, "handshake", day)
