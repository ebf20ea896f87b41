"""An organiser's word that she has told people of a changed date herself, so that no worker calls them too."""

from __future__ import annotations

from collections.abc import Collection
from datetime import date, datetime
from uuid import UUID

from django.db.models import Exists, OuterRef, Value
from django.db.models.functions import Greatest
from django.utils.translation import gettext as _

from mulin.apps.culture.actions.locking import activity_transaction
from mulin.apps.culture.queries.told_people import list_date_messages_with_parts
from mulin.core.dates import start_of_day, to_local_date
from mulin.core.gate import Viewer
from mulin.core.notifications import delivery_records
from mulin.core.notifications.models import DELIVERED_OUTCOMES, Channel, Notification
from mulin.core.records.act_days import require_day_since
from mulin.core.refusals import require

Outcome = Notification.Outcome


def record_people_told(
    *, number: str, messages: Collection[UUID], by: Viewer, now: datetime, on: date | None = None, key: str = ""
) -> None:
    """Mark messages about an activity's dates as passed on. One that was replaced meanwhile gets its correction."""
    with activity_transaction(number, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        require(messages, _("请勾选已经通知到的人。"))
        chosen_messages = list_date_messages_with_parts(locked.activity).filter(uuid__in=messages)
        untold_messages = list(chosen_messages.exclude(outcome__in=DELIVERED_OUTCOMES).order_by("pk"))
        for message in untold_messages:
            require_day_since(on, message.at, now)

        delivery_records.mark_notifications_delivered(untold_messages, outcome=Outcome.TOLD, by_ref=by.ref, now=now)
        if on and on < to_local_date(now):
            told_messages = Notification.objects.filter(pk__in=[message.pk for message in untold_messages])
            told_messages.update(done_at=Greatest("at", Value(start_of_day(on))), done_recorded_at=now)


def undo_people_told(*, number: str, messages: Collection[UUID], by: Viewer, now: datetime, key: str = "") -> None:
    """Take back the actor's own word that she passed messages on; the community then passes them on after all."""
    with activity_transaction(number, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        require(messages, _("请勾选登记错的人。"))
        all_messages = list_date_messages_with_parts(locked.activity)
        own_messages = all_messages.filter(uuid__in=messages, outcome=Outcome.TOLD, done_by=by.ref)
        later_messages = all_messages.filter(person=OuterRef("person"), about=OuterRef("about"), pk__gt=OuterRef("pk"))
        # The later message was worded for somebody who knows the earlier one.
        require(
            not own_messages.filter(Exists(later_messages)).exists(),
            _("这之后安排又有变化，不能撤销。请把最新的安排直接告诉本人。"),
        )

        message_ids = list(own_messages.values_list("pk", flat=True))
        untold_messages = Notification.objects.filter(pk__in=message_ids)
        untold_messages.update(done_at=None, done_recorded_at=None, done_by="", outcome="")
        delivery_records.expire_pending_notifications(untold_messages.filter(way=Channel.NONE), now)
