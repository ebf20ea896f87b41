"""What a helper finds under 我的事: one row for each neighbour, which opens the form for a visit."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import date, datetime

from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.apps.care.queries.due import VISIT_WARNING_PERIOD
from mulin.apps.care.queries.my_care import (
    HelpedHousehold,
    list_helped_households,
    list_own_helping_pairs,
    list_pairs_awaiting_helper,
)
from mulin.apps.care.views.my_care import ACCESS_PURPOSE
from mulin.core.access.own_items import OwnItem, Stage
from mulin.core.dates import to_local_date, to_local_time
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.people.access_log import log_person_access
from mulin.core.web.pages import Request

ICON = "door-open"


def _describe_next_visit(household: HelpedHousehold, today: date) -> tuple[Stage, str, date | None]:
    """Return whether a neighbour waits for her helper now, the words for the next visit, and its day."""
    if visit := household.find_visit_on(today):
        clock = {"at": f"{to_local_time(visit.began_at or visit.starts_at):%H:%M}"}
        words = _("%(at)s 已签到") if visit.began_at else _("约在今天 %(at)s")
        return Stage.WAITING, words % clock, today

    if household.paused:
        return Stage.COMING, _("对方近期不在家"), None
    if household.visits:
        day = to_local_date(household.visits[0].starts_at)
        return Stage.COMING, _("约在%(day)s") % {"day": format_short_date(day, today)}, day

    due_on = household.due_on
    if due_on is None:
        return Stage.COMING, "", None

    stage = Stage.WAITING if due_on <= today + VISIT_WARNING_PERIOD else Stage.COMING
    words = _("原定%(day)s前走访，请尽快去看看。") if due_on < today else _("请在%(day)s前走访一次")
    return stage, words % {"day": format_short_date(due_on, today)}, due_on


def list_helper_items(request: Request, now: datetime) -> Iterator[OwnItem]:
    """List the neighbours whom the signed-in resident or guest visits, and those she is asked to help."""
    viewer = request.viewer
    if not viewer.participant:
        return

    today = to_local_date(now)
    if pairs := list_own_helping_pairs(viewer):
        subjects = [pair.person.uuid for pair in pairs]
        log_person_access(subjects, field="care", purpose=ACCESS_PURPOSE, viewer=viewer, now=now)

    for household in list_helped_households(pairs, today):
        stage, detail, day = _describe_next_visit(household, today)
        title = _("走访%(name)s，记下情况") % {"name": household.pair.person.name}
        url = reverse("care:report", args=[household.pair.uuid])
        yield OwnItem(stage, title, detail, url, ICON, day, stays_on_home=not household.paused)

    if list_pairs_awaiting_helper(viewer):
        yield OwnItem(Stage.WAITING, _("想请您帮一位邻居"), _("请告诉社区您愿不愿意"), reverse("care:mine"), ICON)
