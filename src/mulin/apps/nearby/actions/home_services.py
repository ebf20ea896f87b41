"""Adding and ending home services; a row is never changed.

They are not part of the walking map, so their transactions pass `moves=False` and the map keeps its version.
"""

from __future__ import annotations

from datetime import datetime, timedelta

from django.utils.translation import gettext as _

from mulin.apps.nearby.actions.map_thread import map_transaction
from mulin.apps.nearby.models import HomeService
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.people.rules import phone as phones
from mulin.core.places.actions import clean_place_name
from mulin.core.places.models import Place
from mulin.core.places.normalization import collapse_whitespace
from mulin.core.places.opening_hours_parser import parse_opening_hours
from mulin.core.places.permission import require_permission_at
from mulin.core.records import idempotency
from mulin.core.refusals import Refusal

MAP_EDIT_PERMISSION = "map.edit"


def add_home_service(
    *,
    place: Place,
    name: str,
    does: str,
    source: str,
    by: Viewer,
    now: datetime,
    need: str = "",
    phone: str = "",
    hours: str = "",
    fee: str = "",
    name_en: str = "",
    does_en: str = "",
    key: str = "",
) -> HomeService:
    """Add a service that comes to people's homes anywhere within a place."""
    require_permission_at(by, MAP_EDIT_PERMISSION, place.path)
    provider_name = clean_place_name(name)
    opening_hours = parse_opening_hours(hours)
    if not does.strip():
        raise Refusal(_("请填写服务内容。"))
    if not source.strip():
        raise Refusal(_("请填写信息来源，如“电话核实”。"))

    with map_transaction(place.path, by=by, now=now, moves=False) as entry_writer:
        if (earlier_uuid := idempotency.claim_form_token(key, now=now)) is not None:
            return HomeService.objects.get(uuid=earlier_uuid)

        # Texts are cut to the lengths of their columns.
        service = HomeService.objects.create(
            place_path=place.path,
            need=need,
            name=provider_name,
            name_en=collapse_whitespace(name_en)[:120],
            does=collapse_whitespace(does)[:200],
            does_en=collapse_whitespace(does_en)[:300],
            phone=phones.clean_phone_number(phone),
            hours=opening_hours.text if opening_hours else "",
            fee=collapse_whitespace(fee)[:60],
            source=collapse_whitespace(source)[:200],
            starts_on=to_local_date(now),
        )
        entry_writer.add_entry("coming_offered", service=str(service.uuid), does=service.does)
        idempotency.store_form_token_result(key, str(service.uuid))

    return service


def end_home_service(*, row: HomeService, by: Viewer, now: datetime) -> None:
    """End a home service as of today; a second call does nothing."""
    require_permission_at(by, MAP_EDIT_PERMISSION, row.place_path)
    with map_transaction(row.place_path, by=by, now=now, moves=False) as entry_writer:
        running_service = HomeService.objects.filter(pk=row.pk, ends_on=None)
        # `ends_on` is the last valid day: yesterday, but never before the first day.
        last_day = max(to_local_date(now) - timedelta(days=1), row.starts_on)
        updated_count = running_service.update(ends_on=last_day)
        if updated_count:
            entry_writer.add_entry("coming_ended", service=str(row.uuid), does=row.does)
