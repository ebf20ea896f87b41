"""Links shared by a station's pages: to its counter and to its PDFs."""

from __future__ import annotations

from urllib.parse import urlencode

from django.urls import reverse

from mulin.apps.sharing.models import Station
from mulin.core.workbench import Link


def build_lending_counter_link(station: Station) -> Link:
    """Build the link to a station's lending counter."""
    return Link(str(station), f"{reverse('sharing:line')}?at={station.uuid}")


def build_station_pdf_link(label: str, station: Station, sheet_name: str, **query: str) -> Link:
    """Build the link to one of a station's PDFs."""
    url = reverse("sharing:sheet", args=[station.uuid, sheet_name])
    if query:
        url = f"{url}?{urlencode(query)}"
    return Link(label, url, "printer")
