"""Pages of grids, of lists that answer questions, and of rounds."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from django.utils import timezone

from mulin.apps.care.actions import rounds
from mulin.apps.care.models import Round
from mulin.core.access.models import Login
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM
from mulin.core.people.models import Person
from mulin.core.places.models import Grid, Place
from tests.grids import add_grid
from tests.pages.samples import page
from tests.pages.samples_voice import as_office, as_worker


def make_grid() -> dict[str, Any]:
    worker = f"login:{Login.objects.get(username='gh-worker').uuid}"
    community, building = (Place.objects.get(path=path) for path in ("BG/GH/", "BG/GH/3/"))
    return {"uuid": (Grid.objects.first() or add_grid(community, "第1网格", building, worker=worker)).uuid}


def with_grid() -> dict[str, Any]:
    make_grid()
    return {}


def make_round(kind: str) -> Callable[[], dict[str, Any]]:
    def make() -> dict[str, Any]:
        now = timezone.now()
        people = list(Person.objects.filter(name__in=["王桂芳", "李志强"]))
        if not Round.objects.filter(kind=kind).exists():
            terms = {"title": "寒潮探访", "due_on": to_local_date(now)}
            (made,) = rounds.create_visiting_rounds(kind=kind, people=people, by=SYSTEM, now=now, **terms)
            rounds.record_round_stop_outcomes(
                stops=list(made.stops.order_by("pk")[:1]), outcome="skipped", by=SYSTEM, now=now
            )
        return {"uuid": Round.objects.get(kind=kind).uuid}

    return make


page("grids", with_grid, sign_in=as_worker, desk=True)
page("grid", make_grid, sign_in=as_worker, desk=True)
page("grid", make_grid, query="?do=edit", sign_in=as_office, desk=True)
page("grid-new", sign_in=as_office, desk=True)
page("grid-new", query="?community=BG/GH/", sign_in=as_office, desk=True)
page("people:list", with_grid, query="?age=60..&sex=female&mark=alone&on=2026-06-30", sign_in=as_worker, desk=True)
page("care:new_round", lambda: {"kind": "visit"}, query="?age=80", sign_in=as_worker, desk=True)
for _kind in Round.Kind.values:
    page("care:round", make_round(_kind), sign_in=as_worker, desk=True)
page("care:round", make_round("call"), query="?print=1", sign_in=as_worker)
page("care:rounds", sign_in=as_worker, desk=True)
