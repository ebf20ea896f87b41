"""The API endpoint for the sub-district and its communities."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime
from typing import Any

from django.utils.translation import gettext_lazy

from mulin.core import gate
from mulin.core.gate import ANONYMOUS
from mulin.core.places.geometry import E7
from mulin.core.places.models import Kind, Place
from mulin.core.places.queries import COMMUNITIES
from mulin.core.places.real_points import find_real_point
from mulin.portal.api import schemas
from mulin.portal.api.endpoints import ApiResult, api_endpoint


@api_endpoint(
    "/api/v1/places",
    name="places",
    summary=gettext_lazy("街道及所辖社区、村。"),
    schema=schemas.build_object_schema(items=schemas.build_array_schema(schemas.PLACE)),
)
def list_places_json(params: Mapping[str, Any], now: datetime) -> ApiResult:
    """Return the sub-district and all its communities and villages, unpaginated."""
    places = Place.objects.filter(kind__in=[Kind.STREET, *COMMUNITIES]).order_by("path")
    items = [
        {
            "path": place.path,
            "kind": place.kind,
            "name": place.name,
            "name_en": place.name_en,
            "phone": place.phone,
            "lat": point[1] / E7 if (point := find_real_point(place)) else None,
            "lon": point[0] / E7 if point else None,
        }
        for place in gate.filter_visible(places, ANONYMOUS, "export")
    ]
    return ApiResult({"items": items})
