"""The office's month: the report, rows behind a figure, the map."""

from __future__ import annotations

from typing import Any

from django.test import Client
from django.utils import timezone

from mulin.core.dates import to_local_date
from mulin.core.places.models import Place
from tests.browsers import signed_in
from tests.pages.samples import not_a_page, page, world


def as_office(client: Client) -> None:
    client.cookies.update(signed_in("office-1", "office", Place.objects.get(path="BG/")).cookies)


@world
def add_community_shapes() -> None:
    """Two communities with a shape, so that there is something to draw."""
    for code, east in (("GH", 120.10), ("YX", 120.12)):
        ring = [[east, 30.1], [east + 0.02, 30.1], [east + 0.02, 30.115], [east, 30.115], [east, 30.1]]
        shape = f'{{"type":"Polygon","coordinates":[{ring}]}}'
        Place.objects.filter(path=f"BG/{code}/").update(shape=shape)


def name_this_month() -> dict[str, Any]:
    return {"text": f"{to_local_date(timezone.now()):%Y-%m}"}


page("reports:month", name_this_month, sign_in=as_office, desk=True)
page("reports:month_rows", lambda: name_this_month() | {"what": "heard"}, sign_in=as_office, desk=True)
page("reports:month", name_this_month, sign_in=as_office, desk=True, query="?do=note&section=late")
page("reports:community", sign_in=as_office, desk=True)
page("reports:communities", sign_in=as_office, desk=True, query="?period=year")
page("reports:communities", sign_in=as_office, desk=True, query="?from=x")
page("reports:communities", sign_in=as_office, query="?period=year&print=1")
page("reports:communities_rows", lambda: {"what": "opened"}, sign_in=as_office, desk=True, query="?period=year")
page("reports:figure_rows", lambda: {"what": "due"}, sign_in=as_office, desk=True)
not_a_page("reports:office_list", "leads to the staff list of matters")
not_a_page("reports:office_csv", "a file")
not_a_page("reports:office_json", "a file")
page("reports:street_map", sign_in=as_office, desk=True)
not_a_page("reports:month_now", "leads to the month that runs")
not_a_page("reports:month_docx", "a document")
not_a_page("reports:month_csv", "a file")
not_a_page("reports:month_json", "a file")
