"""Staff tasks: a district's open alarms, and the method cards offered to a sub-district."""

from __future__ import annotations

from datetime import date, datetime, timedelta
from uuid import UUID

from django.conf import settings
from django.db.models import QuerySet
from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.records import tasks
from mulin.district.models import Alarm, Offer, OfferState
from mulin.district.policies import PUBLISH_PERMISSION

TIME_TO_DECIDE = timedelta(days=30)


def _list_open_alarms(viewer: Viewer, _now: datetime) -> QuerySet[Alarm]:
    alarms = gate.filter_visible(Alarm.objects.filter(acknowledged_at=None), viewer, "list")
    return alarms if settings.MULIN_DISTRICT else alarms.none()


def _list_undecided_method_card_offers(viewer: Viewer, _now: datetime) -> QuerySet[Offer]:
    return gate.filter_visible(Offer.objects.filter(state=OfferState.WAITING), viewer, "list")


def _compute_method_card_offer_deadline(received: date) -> date:
    return received + TIME_TO_DECIDE


def register_tasks() -> None:
    tasks.register(
        tasks.TaskType(
            name="district.alarm",
            title=_("核查街道的历史记录告警"),
            verb="",
            rows=_list_open_alarms,
            day="raised_at",
            text="street__name",
            key="uuid",
            urgent=True,
            icon="octagon-alert",
            url=lambda key: reverse("district:alarm", args=[UUID(key)]),
        ),
        tasks.TaskType(
            name="district.offer",
            title=_("查看区级推荐的工作法"),
            verb=PUBLISH_PERMISSION,
            rows=_list_undecided_method_card_offers,
            day="received_at",
            due=_compute_method_card_offer_deadline,
            text="title",
            key="uuid",
            icon="book-open",
            url=lambda key: reverse("district:offer", args=[UUID(key)]),
            suggestion=True,
        ),
    )
