"""A resident's sign-ups under 我的事: those of her card, and those whose receipts this phone keeps."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator
from datetime import datetime

from django.db.models import QuerySet
from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.apps.culture.actions.cardless import is_receipt_of_sign_up
from mulin.apps.culture.models import Occasion, SignUp
from mulin.apps.culture.views.receipt_cookie import forget_receipts, list_kept_receipts
from mulin.core.access.own_items import OwnItem, Stage, build_past_item, format_appointment, register_own_items
from mulin.core.access.phone_memory import is_counter_browser, register_phone_forgetter
from mulin.core.dates import to_local_date
from mulin.core.web.pages import Request

MAX_SIGN_UPS = 60
ICON = "calendar-days"


def _select_sign_ups() -> QuerySet[SignUp]:
    return SignUp.objects.filter(activity__thread__public=True).select_related("activity__thread", "occasion")


def _list_sign_ups_of_receipts(request: Request) -> list[SignUp]:
    receipts = [] if is_counter_browser(request) else list_kept_receipts(request)
    if not receipts:
        return []

    candidates = _select_sign_ups().filter(
        activity__thread__number__in=[number for number, _receipt in receipts],
        code__in=[receipt.code for _number, receipt in receipts],
    )
    return [
        sign_up
        for sign_up in candidates
        if any(is_receipt_of_sign_up(receipt, sign_up) for _number, receipt in receipts)
    ]


def _map_sign_ups_to_urls(request: Request) -> dict[SignUp, str]:
    """Return the visitor's sign-ups, each with the page on which she can confirm or cancel it."""
    urls = {
        sign_up: reverse("culture:receipt", args=[sign_up.activity.number])
        for sign_up in _list_sign_ups_of_receipts(request)
    }
    if participant := request.viewer.participant:
        own_sign_ups = _select_sign_ups().filter(person__uuid=participant).exclude(state=SignUp.State.DOUBLE)
        for sign_up in own_sign_ups.order_by("-pk")[:MAX_SIGN_UPS]:
            urls[sign_up] = reverse("culture:activity", args=[sign_up.activity.number])
    return urls


def _map_activities_to_dates(sign_ups: Iterable[SignUp]) -> dict[int, list[Occasion]]:
    dates = defaultdict(list)
    for occasion in Occasion.objects.filter(activity__in={row.activity_id for row in sign_ups}).order_by("starts_at"):
        dates[occasion.activity_id].append(occasion)
    return dates


def _build_ended_item(sign_up: SignUp, dates: list[Occasion], url: str, now: datetime) -> OwnItem:
    held_dates = [occasion for occasion in dates if not occasion.cancelled]
    if sign_up.has_ended:
        ending = str(sign_up.get_state_display())
        ended_at = sign_up.signed_at
    elif held_dates:
        ending = _("已结束")
        ended_at = held_dates[-1].ends_at
    else:
        ending = _("已取消")
        ended_at = max((occasion.changed_at for occasion in dates), default=now)
    return build_past_item(sign_up.activity.title, ending, url, to_local_date(ended_at))


def _build_item(sign_up: SignUp, dates: list[Occasion], url: str, now: datetime) -> OwnItem:
    next_date = next((occasion for occasion in dates if not occasion.cancelled and occasion.ends_at > now), None)
    if sign_up.has_ended or next_date is None:
        return _build_ended_item(sign_up, dates, url, now)

    title = sign_up.activity.title
    if sign_up.state == SignUp.State.OFFERED:
        last_day = to_local_date(sign_up.offer_until) if sign_up.offer_until else None
        return OwnItem(Stage.WAITING, _("有名额了，请您确认"), title, url, ICON, last_day)

    when = format_appointment(next_date.starts_at, now)
    if sign_up.state == SignUp.State.IN:
        headline = (_("%(when)s 做志愿服务") if sign_up.occasion else _("%(when)s 开始，已报上")) % {"when": when}
    else:
        headline = str(sign_up.get_state_display())
    return OwnItem(Stage.COMING, headline, title, url, ICON, to_local_date(next_date.starts_at))


def list_own_sign_up_items(request: Request, now: datetime) -> Iterator[OwnItem]:
    """List the visitor's seats and shifts, each with its next date or with how it ended."""
    urls = _map_sign_ups_to_urls(request)
    dates = _map_activities_to_dates(urls)
    for sign_up, url in urls.items():
        own_dates = [sign_up.occasion] if sign_up.occasion else dates[sign_up.activity_id]
        yield _build_item(sign_up, own_dates, url, now)


def register_own_sign_ups() -> None:
    register_own_items("culture", list_own_sign_up_items)
    register_phone_forgetter("culture", forget_receipts)
