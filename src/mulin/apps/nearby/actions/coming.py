"""Adding and ending home services; a row is never changed."""

from __future__ import annotations

from datetime import datetime, timedelta

from django.utils.translation import gettext as _

from mulin.apps.nearby.actions.acts import acting
from mulin.apps.nearby.models import HomeService
from mulin.core.gate import Viewer
from mulin.core.people import phone as phones
from mulin.core.places.actions import clean_name
from mulin.core.places.models import Place
from mulin.core.places.normal import tidy
from mulin.core.places.opening_hours_parser import kept
from mulin.core.places.permission import need_at
from mulin.core.records import idempotency
from mulin.core.records.days import local_day
from mulin.core.refusals import Refusal

VERB = "map.edit"


def offer(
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
    need_at(by, VERB, place.path)
    who, read = clean_name(name), kept(hours)
    if not does.strip():
        raise Refusal(_("请填写服务内容。"))
    if not source.strip():
        raise Refusal(_("请填写信息来源，比如“电话核实”。"))
    with acting(place.path, by=by, now=now, moves=False) as acts:
        if (known := idempotency.claim(key, now=now)) is not None:
            return HomeService.objects.get(uuid=known)
        row = HomeService.objects.create(
            place_path=place.path,
            need=need,
            name=who,
            name_en=tidy(name_en)[:120],
            does=tidy(does)[:200],
            does_en=tidy(does_en)[:300],
            phone=phones.clean(phone),
            hours=read.text if read else "",
            fee=tidy(fee)[:60],
            source=tidy(source)[:200],
            starts_on=local_day(now),
        )
        acts.add_entry("coming_offered", service=str(row.uuid), does=row.does)
        idempotency.settle(key, str(row.uuid))
    return row


def end_offer(*, row: HomeService, by: Viewer, now: datetime) -> None:
    """End a home service as of today; a second call does nothing."""
    need_at(by, VERB, row.place_path)
    with acting(row.place_path, by=by, now=now, moves=False) as acts:
        ended = HomeService.objects.filter(pk=row.pk, ends_on=None)
        # `ends_on` is the last valid day: yesterday, but never before the first day.
        if ended.update(ends_on=max(local_day(now) - timedelta(days=1), row.starts_on)):
            acts.add_entry("coming_ended", service=str(row.uuid), does=row.does)
