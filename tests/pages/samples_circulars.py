"""Pages of circulars (街道下发): a notice, a task, a blank form and a table, each sent to two communities."""

from __future__ import annotations

from collections.abc import Callable
from datetime import timedelta
from typing import Any

from django.utils import timezone

from mulin.core.circulars.actions.answers import Reply, submit_answer
from mulin.core.circulars.actions.sending import CircularTerms, send_circular
from mulin.core.circulars.kinds import get_circular_kind
from mulin.core.circulars.models import Circular
from mulin.core.dates import to_local_date
from mulin.core.places.models import Place
from tests.pages.samples import not_a_page, page
from tests.pages.samples_sheets import LIST, find_viewer
from tests.pages.samples_voice import as_office, as_worker

TITLES = {"notice": "例会改到周四", "task": "春季灭鼠投药", "form": "老年人名册", "table": "安全检查"}


def _get_or_send(kind: str) -> Circular:
    if circular := Circular.objects.filter(title=TITLES[kind]).order_by("pk").first():
        return circular

    office = find_viewer("office-1", as_office)
    now = timezone.now()
    source = {"table": "inspection"}.get(kind, "")
    if kind == "form":
        source = get_circular_kind(kind).hold_upload("名册.xlsx", LIST, office, now)

    communities = list(Place.objects.filter(path__in=["BG/GH/", "BG/YX/"]))
    due_on = to_local_date(now) + timedelta(days=5)
    terms = CircularTerms(title=TITLES[kind], text="周五前报", communities=communities, due_on=due_on)
    deliver = get_circular_kind(kind).prepare_delivery(source, office, now) if source else None
    circular = send_circular(kind=kind, terms=terms, deliver=deliver, by=office, now=now)
    if kind == "task":
        reply = Reply(words="投了两箱", told_by="周敏")
        submit_answer(answer=circular.answers.get(place_path="BG/YX/"), reply=reply, by=office, now=now)
    return circular


def name_circular(kind: str) -> Callable[[], dict[str, Any]]:
    return lambda: {"uuid": _get_or_send(kind).uuid}


def name_answer(kind: str, path: str = "BG/GH/") -> Callable[[], dict[str, Any]]:
    return lambda: {"uuid": _get_or_send(kind).answers.get(place_path=path).uuid}


for query in ("", "?do=edit", "?do=message"):
    page("circulars:circular", name_circular("task"), query=query, sign_in=as_office, desk=True)
for kind in TITLES:
    page("circulars:answer", name_answer(kind), sign_in=as_worker, desk=True)
page("circulars:answer", name_answer("task"), query="?do=record", sign_in=as_office, desk=True)
page("circulars:answer", name_answer("task", "BG/YX/"), query="?do=return", sign_in=as_office, desk=True)
for query in ("", "?fill=table:inspection"):
    page("circulars:new", query=query, sign_in=as_office, desk=True)
for visitor in (as_office, as_worker):
    page("circulars:list", sign_in=visitor, desk=True)
for query in ("?do=start", "?do=upload"):
    page("sheets:answer", name_answer("form"), query=query, sign_in=as_worker, desk=True)

not_a_page("circulars:file", "a file")
for name in ("sheets:collections", "sheets:collection"):
    not_a_page(name, "it redirects to its circular")
