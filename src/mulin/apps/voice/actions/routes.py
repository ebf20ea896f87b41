"""Routes, which name the unit responsible for a category at a place.

No register entry is written: a route is only ever ended, and records who set it.
"""

from __future__ import annotations

from datetime import date, datetime, timedelta

from django.db import transaction
from django.http import Http404
from django.utils.translation import gettext as _

from mulin.apps.voice.models import Route
from mulin.apps.voice.queries.routes import invalidate_assignment_route_cache
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group
from mulin.core.places.models import Place
from mulin.core.records.calendar import VERB
from mulin.core.refusals import Refusal


def add_assignment_route(
    *, place: Place, category: str, unit: Group, starts_on: date, source: str, by: Viewer, now: datetime
) -> Route:
    """Make a unit responsible for a category (empty: all) at a place from a date on, ending the previous route."""
    if not by.can(VERB, place.path):
        raise Http404
    if not unit.answers or unit.ended_on is not None:
        raise Refusal(_("%(unit)s目前不承接事项，请选择其他单位。") % {"unit": unit.title})
    if not source.strip():
        raise Refusal(_("请填写依据（相关规定或决定）。"))
    if starts_on < to_local_date(now):
        raise Refusal(_("生效日期不能早于今天。"))

    with transaction.atomic():
        open_routes = Route.objects.select_for_update().filter(place=place, category=category, ends_on=None)
        for route in open_routes:
            if route.starts_on >= starts_on:
                raise Refusal(
                    _("该区域的这一类别自 %(day)s 起已由%(unit)s负责，请先停用原分工。")
                    % _build_assignment_route_message_params(route)
                )
            route.ends_on = starts_on - timedelta(days=1)
            route.save(update_fields=["ends_on"])

        invalidate_assignment_route_cache(to_local_date(now))
        return Route.objects.create(
            place=place,
            place_path=place.path,
            category=category,
            unit=unit,
            starts_on=starts_on,
            source=source.strip()[:200],
            set_by=by.ref,
            set_at=now,
        )


def _build_assignment_route_message_params(route: Route) -> dict[str, object]:
    return {"day": route.starts_on, "unit": route.unit.name}


def end_assignment_route(*, route: Route, by: Viewer, now: datetime) -> None:
    """End a rule that routes matters to a unit, from today on; ending it again changes nothing."""
    if not by.can(VERB, route.place_path):
        raise Http404
    yesterday = to_local_date(now) - timedelta(days=1)
    day_before_start = route.starts_on - timedelta(days=1)  # the end of a route that has not begun
    with transaction.atomic():
        Route.objects.filter(pk=route.pk, ends_on=None).update(ends_on=max(yesterday, day_before_start))
        invalidate_assignment_route_cache(to_local_date(now))
