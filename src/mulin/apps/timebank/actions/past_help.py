"""Entering hours that were given without a booking. They count once a second person confirms them."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime
from operator import attrgetter
from typing import cast

from django.db import transaction
from django.utils.translation import gettext as _

from mulin.apps.timebank import ledger_store
from mulin.apps.timebank.actions.accounts import MANAGE_HOURS_PERMISSION
from mulin.apps.timebank.actions.helping import validate_help_times
from mulin.apps.timebank.models import Help, Service
from mulin.apps.timebank.models.helps import ENTERED_AFTERWARDS
from mulin.apps.timebank.rules.participants import get_actor_ledger_id
from mulin.core import events
from mulin.core.dates import start_of_day, to_local_date
from mulin.core.gate import Viewer
from mulin.core.people.models import Person
from mulin.core.people.rules.presence import require_not_departed
from mulin.core.places.permission import require_permission_at
from mulin.core.records import idempotency
from mulin.core.refusals import Refusal, require
from mulin.engines.ledger import in_force

State = Help.State
COUNTING_STATES = (State.GIVEN, State.CONFIRMED, State.HELD, State.CREDITED)


@dataclass(frozen=True, kw_only=True)
class PastHelp:
    """Help that one or several people gave together; without a `recipient` it was for the community."""

    service: str
    helpers: Sequence[Person]
    began: datetime
    ended: datetime
    place_path: str
    recipient: Person | None = None
    work: str = ""


def _require_free_helpers(past: PastHelp) -> None:
    """Refuse hours that overlap recorded ones, as the ledger would."""
    day = to_local_date(past.began)
    helps = Help.objects.filter(helper__in=past.helpers, state__in=COUNTING_STATES)
    clashes = list(helps.filter(began__lt=past.ended, ended__gt=past.began).select_related("helper"))
    if not clashes:
        return

    message = _("%(names)s在该时段已有服务记录，请核对。")
    if past.began == start_of_day(day) or any(clash.is_untimed for clash in clashes):
        message = _("%(names)s当天已有服务记录，缺少开始时间，无法区分是否重复。请补填开始时间，或合并为一条。")
    names = sorted({cast("Person", clash.helper).name for clash in clashes})
    raise Refusal(message % {"names": _("、").join(names)})


def _create_unbooked_helps(past: PastHelp, by: Viewer, now: datetime, occasion: str = "") -> list[Help]:
    require(past.recipient not in past.helpers, _("志愿者和服务对象是同一个人，不能计入时长。"))
    began_timestamp = ledger_store.to_ledger_timestamp(past.began)
    policy = in_force(ledger_store.list_ledger_policies(), began_timestamp)
    require(policy is not None, _("当天没有适用的时长规则，无法入账。请先设置规则，或不登记时长。"))

    _require_free_helpers(past)

    helps = [
        Help(
            state=State.GIVEN,
            service=past.service,
            work=past.work,
            place_path=past.place_path,
            helper=helper,
            served=past.recipient,
            asked_at=now,
            planned_at=past.began,
            planned_from=past.began,
            planned_until=past.ended,
            began=past.began,
            ended=past.ended,
            recorder=get_actor_ledger_id(by),
            recorded_at=now,
            unbooked=True,
            occasion=occasion,
            late_why=ENTERED_AFTERWARDS,
        )
        for helper in dict.fromkeys(past.helpers)
    ]
    for help_session in helps:
        require_not_departed(helper=help_session.helper, before=to_local_date(past.began))
        validate_help_times(help_session, past.began, past.ended, now)
    return Help.objects.bulk_create(helps)


def record_past_help(*, past: PastHelp, by: Viewer, now: datetime, key: str = "") -> list[Help]:
    """Record help that was already given, for all its helpers or none; a repeated `key` records nothing more."""
    require_permission_at(by, MANAGE_HOURS_PERMISSION, past.place_path)
    require(past.service in Service.values, _("请选择服务内容。"))

    with transaction.atomic():
        if idempotency.claim_form_token(key, now=now) is not None:
            return []
        return _create_unbooked_helps(past, by, now)


def on_service_recorded(event: events.ServiceRecorded) -> None:
    """Bring the help records of a day of service in line with its write-up, which has just been saved.

    A record whose helper was removed or whose times changed is dropped, and a new one is created where needed. If its
    hours are already approved, the change is refused: they must first be corrected in the time bank.
    """
    # This starts as everybody in the write-up. The loop takes out those who need no new record.
    helpers_to_record = set(Person.with_guests.filter(uuid__in=event.helpers))
    helps = Help.objects.filter(occasion=event.occasion, helper__isnull=False).exclude(state=State.DROPPED)

    for help_session in helps.select_for_update(of=("self",)).select_related("helper").order_by("pk"):
        has_same_times = help_session.planned_from == event.began and help_session.planned_until == event.ended
        is_unchanged = help_session.helper in helpers_to_record and has_same_times
        # Refused hours stay refused: editing the write-up does not submit them again.
        if is_unchanged or help_session.state == State.REFUSED:
            helpers_to_record.discard(cast("Person", help_session.helper))
            continue

        message = _("%(name)s的时长已审核入账。请先在爱心储蓄卡中更正，再修改本记录。")
        require(help_session.state in {State.GIVEN, State.CONFIRMED}, message % {"name": help_session.helper})
        Help.objects.filter(pk=help_session.pk).update(state=State.DROPPED, decided_at=event.at)

    # Those who are left are new, or their times have changed.
    if helpers_to_record:
        past = PastHelp(
            service=Service.ACTIVITY,
            helpers=sorted(helpers_to_record, key=attrgetter("pk")),
            began=event.began,
            ended=event.ended,
            place_path=event.place_path,
        )
        _create_unbooked_helps(past, Viewer(ref=event.by, person=event.person), event.at, event.occasion)
