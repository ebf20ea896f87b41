"""Staff pages for gaps: which needs are out of walking reach, and where."""

from __future__ import annotations

from datetime import datetime
from typing import cast
from uuid import UUID

from django.core.paginator import Paginator
from django.http import Http404, HttpResponse
from django.shortcuts import render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import npgettext

from mulin.apps.nearby import map_svg
from mulin.apps.nearby.models import Report
from mulin.apps.nearby.queries import circle, gates, people, quality
from mulin.apps.nearby.queries.circle import Answer
from mulin.apps.nearby.queries.gaps import gaps, lacks
from mulin.apps.nearby.rules.paces import PACES
from mulin.apps.nearby.table import gap_table
from mulin.apps.nearby.views.around import asked
from mulin.core import gate
from mulin.core.bars import bars
from mulin.core.exports import NOBODY
from mulin.core.gate import Viewer
from mulin.core.pages import Request, page
from mulin.core.places.models import Need, Place
from mulin.core.places.queries import full_address
from mulin.core.places.walking import ground
from mulin.core.saving import saved

VERB = "map.edit"
ROWS = 20


def paths(viewer: Viewer) -> list[str]:
    """Where she works."""
    return [grant.path for grant in viewer.grants if grant.verb == VERB]


def _answer(request: Request, now: datetime) -> Answer | None:
    known = ground(now)
    return circle.answer(known, asked(request).pace) if known else None


@page(verb=VERB)
def overview(request: Request) -> HttpResponse:
    """How many people lack what, what residents noticed, what the map does not know."""
    viewer, now = request.viewer, timezone.now()
    known = _answer(request, now)
    if known is None:
        return render(request, "nearby/no_ways.html")
    waiting = gate.visible(Report.objects.filter(looked_at=None), viewer, "list").select_related("facility")
    want, found = asked(request), lacks(known, people.behind(known.ground, now), paths(viewer))
    context = {
        "want": want,
        "paces": PACES.items(),
        "bars": bars(
            (
                (lack.need.title, lack.people, reverse("nearby:gaps", args=[lack.need.code]) + want.query)
                for lack in sorted(found, key=lambda lack: -lack.people)
            ),
            lambda n: npgettext("数字后面", "人", "人", n),
        ),
        "office": viewer.can_somewhere("office.see"),
        "total": found[0].total if found else 0,
        "reports": waiting.order_by("at")[:8],
        "unconnected": len(quality.not_connected(known.ground, viewer)),
        "nowhere": quality.buildings_without_a_point(viewer).count(),
        "to_ask": quality.to_ask(known.ground, viewer).count(),
    }
    return render(request, "nearby/overview.html", context)


def _need(known: Answer | None, code: str) -> Need:
    found = next((need for need in known.ground.needs if need.code == code), None) if known else None
    if found is None:
        raise Http404
    return found


@page(verb=VERB)
def gap_list(request: Request, need: str) -> HttpResponse:
    """The compounds from which one need cannot be walked to in ten minutes."""
    viewer, now = request.viewer, timezone.now()
    known = cast("Answer", _answer(request, now))
    wanted = _need(known, need)
    found = gaps(known, people.behind(known.ground, now), paths(viewer), need)
    if file := saved(request, f"{wanted.name}：走不到的地方", lambda: gap_table(found), discloses=NOBODY):
        return file
    shown = Paginator(found, ROWS).get_page(request.GET.get("page"))
    parts = {
        row.path: row for row in Place.objects.filter(path__in=[gap.part for gap in shown]).select_related("parent")
    }
    context = {
        "want": asked(request),
        "paces": PACES.items(),
        "need": wanted,
        "page": shown,
        "rows": [(gap, parts[gap.part]) for gap in shown],
        "people": sum(gap.people for gap in found),
    }
    return render(request, "nearby/gaps.html", context)


@page(verb=VERB)
def gap(request: Request, need: str, uuid: UUID) -> HttpResponse:
    """One compound: its buildings, where the nearest lies, and what a gate would change."""
    viewer, now = request.viewer, timezone.now()
    known = cast("Answer", _answer(request, now))
    wanted = _need(known, need)
    part = gate.get(Place.objects.filter(viewer.scope(VERB, "path")), viewer, "read", uuid=uuid)
    mine = people.behind(known.ground, now)
    found = next((one for one in gaps(known, mine, [part.path], need) if one.part == part.path), None)
    through = gates.try_gate(known, mine, found, need) if found else None
    names = Place.objects.filter(path__in=[known.ground.buildings[at] for at in found.buildings] if found else [])
    context = {
        "want": asked(request),
        "need": wanted,
        "part": part,
        "address": full_address(part),
        "gap": found,
        "buildings": names.order_by("pk"),
        "gate": through,
        "from": names.filter(path=known.ground.buildings[through.building]).first() if through else None,
        "to": known.ground.facilities[through.facility] if through else None,
        "map": map_svg.gap(known.ground, found.buildings, known.numbers[need], through, label=_("没有的楼和最近的地方"))
        if found
        else "",
        "credit": known.ground.credit,
    }
    return render(request, "nearby/gap.html", context)


@page(verb=VERB)
def map_quality(request: Request) -> HttpResponse:
    """What the map does not know yet."""
    viewer, now = request.viewer, timezone.now()
    known = ground(now)
    if known is None:
        return render(request, "nearby/no_ways.html")
    faults = [*quality.not_connected(known, viewer), *quality.marks_without_a_way(known, viewer)]
    shown = Paginator(faults, ROWS).get_page(request.GET.get("page"))
    places = {row.path: row for row in Place.objects.filter(path__in=[fault.path for fault in shown if fault.path])}
    foot, whole = known.net.footpath_share()
    context = {
        "page": shown,
        "rows": [(fault, places.get(fault.path)) for fault in shown],
        "defects": known.net.defects(),
        "nowhere": Paginator(quality.buildings_without_a_point(viewer), ROWS).get_page(request.GET.get("nowhere")),
        "to_ask": Paginator(quality.to_ask(known, viewer), ROWS).get_page(request.GET.get("ask")),
        "kilometres": whole // 1000,
        "footpaths": 100 * foot // max(whole, 1),
        "source": known.source,
    }
    return render(request, "nearby/quality.html", context)
