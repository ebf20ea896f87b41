"""The home page, the desk of those who work, and the two pages every footer leads to."""

from __future__ import annotations

from datetime import datetime, timedelta

from django.conf import settings
from django.db.models import Count, Q, QuerySet
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.template.loader import render_to_string
from django.utils import timezone
from django.utils.safestring import SafeString

from mulin.apps.mediation.queries import open_cases_of
from mulin.apps.voice.models import Matter
from mulin.apps.voice.queries import voices
from mulin.apps.voice.queries.matters import SHOWN, Filters, counts, matters, told
from mulin.apps.voice.queries.paging import part
from mulin.apps.voice.queries.today import today
from mulin.apps.voice.rules.matter import Outcome, Phase
from mulin.core.gate import PASSER_BY
from mulin.core.pages import Request, page
from mulin.core.places.queries import homes
from mulin.core.places.walking import ways_known
from mulin.core.records import owed
from mulin.core.records.days import local_day
from mulin.core.records.fragment_cache import built
from mulin.core.records.queries import latest_day
from mulin.portal.calendar import soon
from mulin.portal.community import latest
from mulin.portal.frame import duty
from mulin.portal.page_cache import cached_page, cached_rows
from mulin.portal.tasks import grouped

FRESH = timedelta(days=30)


def _ended(since: datetime) -> dict[str, int]:
    """How many were solved since then, and how many were not."""
    not_solved = Q(outcome__in=[Outcome.EXPLAINED, Outcome.UNJUDGED])
    rows = Matter.objects.exclude(phase=Phase.MERGED).filter(closed_at__gte=since)
    return rows.aggregate(solved=Count("pk", filter=Q(outcome=Outcome.SOLVED)), unsolved=Count("pk", filter=not_solved))


def _running(now: datetime, within: str = "") -> QuerySet[Matter, tuple[object, ...]]:
    return part(matters(PASSER_BY, Filters(state="running", place_path=within), now=now), 0, 5).values_list(*SHOWN)


@page(everybody=True)
@cached_page
def home(request: Request) -> HttpResponse:
    """What waits for me, what can be done here, my matters; then what comes and the news, of my community."""
    now = timezone.now()
    viewer = request.viewer
    mine = voices.latest_of(viewer.person) if viewer.person else []
    hers = next((one for one in homes() if one.path == viewer.home), None)
    within = hers.path if hers else ""
    coming = soon(now, within=within, above=True)
    first = next((one for one in coming if one.at and one.at >= now and not (one.off or one.leisure)), None)

    def neighbours() -> SafeString:
        """What is the same for all of one community, or for all who are not known."""
        return render_to_string(
            "portal/home_neighbours.html",
            {
                "figures": counts(Q(), "solved", "unsolved", "running", "late", now=now),
                "fresh": _ended(now - FRESH),
                "running": told(_running(now, within), now=now),
                "day": latest_day(),
                "now": now,
                "homes": homes(),
                "hers": hers,
                "latest": latest(now, within=within),
                "phone": duty().phone,
            },
        )

    context = {
        "mine": mine,
        "mediations": open_cases_of(viewer) if viewer.person else [],
        "to_judge": [voice for voice in mine if voice.to_judge][:1],  # type: ignore[attr-defined]
        "first": first,
        "coming": [one for one in coming if one is not first],
        "now": now,
        "walks": cached_rows("walks", lambda: [ways_known()])[0],
        "neighbours": built(f"home{within}", neighbours),
        "hers": hers,
        "demo": settings.MULIN_MODE == "demo",
    }
    return render(request, "portal/home.html", context)


@page(signed_in=True)
def desk(request: Request) -> HttpResponse:
    """Today: what waits for this worker; a unit and a resident are shown to their own pages."""
    viewer = request.viewer
    if not viewer.grants:
        return redirect("voice:unit" if viewer.groups else "home")
    reads = viewer.can_somewhere("voice.read")
    if not reads and not viewer.can_somewhere("voice.judge"):
        if viewer.can_somewhere("system.run"):  # a steward must not miss a failed night
            for task in owed.waiting(viewer, now=timezone.now(), only="upkeep.night"):
                return redirect(task.url)
        return redirect("access:logins" if viewer.can_somewhere("access.manage") else "home")
    now = timezone.now()
    tasks = owed.waiting(viewer, now=now)
    context = {
        "today": today(viewer, now=now),
        "task_groups": grouped(tasks, viewer, local_day(now)),
        "calls": sum(task.kind.name == "voice.call" for task in tasks),
        "now": now,
        "day": local_day(now),
    }
    return render(request, "portal/desk.html" if reads else "portal/desk_caller.html", context)
