"""The steps of help between neighbours before approval: requested or offered, planned, given, confirmed."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import date, datetime, timedelta

from django.db import transaction
from django.utils.translation import gettext as _

from mulin.apps.timebank import ledger_store
from mulin.apps.timebank.actions import notices
from mulin.apps.timebank.actions.accounts import MANAGE_HOURS_PERMISSION, require_redemption_age
from mulin.apps.timebank.models import Help, Service
from mulin.apps.timebank.rules.laws import RECORD_DAYS, compute_deadline_to_record_help
from mulin.apps.timebank.rules.participants import get_actor_ledger_id, is_viewer_among_participants
from mulin.apps.timebank.rules.refusal_text import format_minutes
from mulin.core import gate
from mulin.core.access.second_person import require_second_person
from mulin.core.dates import to_act_moment, to_local_date
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.people import availability
from mulin.core.people.models import Person
from mulin.core.people.rules.presence import require_not_departed
from mulin.core.places.normalization import collapse_whitespace
from mulin.core.places.permission import require_permission_at
from mulin.core.records import idempotency
from mulin.core.records.locking import lock_row_or_404
from mulin.core.refusals import Refusal, require
from mulin.engines.ledger import in_force

State = Help.State
MAX_OPEN_PER_PERSON = 10  # unmatched requests, or unmatched offers
MAX_HELP_DURATION = timedelta(hours=12)
UNMATCHED_STATES = (State.ASKED, State.OFFERED)


@dataclass(frozen=True)
class HelpPlan:
    """The plan for a session of help: helper, recipient, service and time.

    Without a `recipient` the help is for the community itself. With `from_card` the recipient pays with saved
    hours. `risky` work needs the helper's `insurance` first.
    """

    service: str
    helper: Person
    recipient: Person | None
    starts: datetime
    ends: datetime
    from_card: bool = False
    risky: bool = False
    insurance: str = ""
    work: str = ""


def lock_help_session(help_session: Help, by: Viewer, permission: str = "read") -> Help:
    """Lock and reload a session of help; raise 404 unless the actor has the permission."""
    locked_session = lock_row_or_404(Help, "helper", "served", pk=help_session.pk)
    gate.require_permission(by, permission, locked_session)
    return locked_session


def require_no_objection(help_session: Help) -> None:
    """Refuse to proceed with a session of help while its recipient's objection is unanswered."""
    require(help_session.objected_at is None, _("服务对象已提出异议，请先核查并答复。"))


def request_or_offer_help(
    *,
    person: Person,
    service: str,
    words: str,
    is_offer: bool,
    by: Viewer,
    now: datetime,
    from_card: bool = False,
    on: date | None = None,
    key: str = "",
) -> Help:
    """Record that somebody wants or offers help; a worker then finds a match."""
    if str(person.uuid) != by.person:
        require_permission_at(by, MANAGE_HOURS_PERMISSION, person.place_path)

    require(service in Service.values, _("请选择服务内容。"))
    require_not_departed(person, as_guest=True)
    pays_from_card = from_card and not is_offer
    if pays_from_card:
        require_redemption_age(person, now)

    state = State.OFFERED if is_offer else State.ASKED
    role_field = "helper" if is_offer else "served"
    asked_at = to_act_moment(on, now)
    with transaction.atomic():
        saved_uuid = idempotency.claim_form_token(key, now=now)
        if saved_uuid is not None:
            return Help.objects.get(uuid=saved_uuid)
        if Help.objects.filter(state__in=UNMATCHED_STATES, **{role_field: person}).count() >= MAX_OPEN_PER_PERSON:
            raise Refusal(_("您已有多项需求等待安排，社区正在寻找志愿者，请耐心等候。"))

        help_session = Help.objects.create(
            state=state,
            service=service,
            place_path=person.place_path,
            words=collapse_whitespace(words)[:200],
            asked_at=asked_at,
            ask_recorded_at=now if asked_at < now else None,
            from_card=pays_from_card,
            requested=not is_offer,
            **{role_field: person},
        )
        idempotency.store_form_token_result(key, str(help_session.uuid))

    return help_session


def describe_missing_time_bank_rules(at: datetime) -> str:
    """Return a warning that no hours can be earned on a day without rules; otherwise an empty string."""
    if in_force(ledger_store.list_ledger_policies(), ledger_store.to_ledger_timestamp(at)) is not None:
        return ""
    params = {"day": format_short_date(to_local_date(at))}
    return _("%(day)s尚无适用的时长规则，服务完成后无法入账。请先续订规则，或改约更早的日期。") % params


def _validate_help_plan(plan: HelpPlan, now: datetime) -> None:
    """Refuse a plan whose service, people, times or insurance are not allowed."""
    require(plan.service in Service.values, _("请选择服务内容。"))
    is_helping_oneself = plan.recipient is not None and plan.recipient.pk == plan.helper.pk
    require(not is_helping_oneself, _("志愿者和服务对象是同一个人，不能计入时长。"))
    require_not_departed(plan.recipient, helper=plan.helper, as_guest=True)
    require(plan.starts < plan.ends, _("结束时间不能早于开始时间。"))
    require(plan.ends - plan.starts <= MAX_HELP_DURATION, _("单次预约最长 12 小时，请分次预约。"))
    require(plan.starts >= now, _("开始时间已过。已完成的服务请使用“补记时长”。"))
    is_uninsured_risk = plan.risky and not collapse_whitespace(plan.insurance)
    require(not is_uninsured_risk, _("该服务可能有人身危险，请先为志愿者购买意外险，并填写保险公司和保单号。"))
    if plan.from_card and plan.recipient:
        require_redemption_age(plan.recipient, plan.starts)

    missing_rules_warning = describe_missing_time_bank_rules(plan.starts)
    require(not missing_rules_warning, missing_rules_warning)


def _lock_or_start_help_for_plan(plan: HelpPlan, row: Help | None, by: Viewer, now: datetime) -> Help:
    """Return the locked request, offer or earlier plan that a plan is written onto, or else a new, unsaved help."""
    # If the recipient has an open request for this service, the plan fulfils it, so that it stops waiting.
    lacks_request = row is None or row.state == State.OFFERED
    if plan.recipient and lacks_request:
        open_requests = Help.objects.filter(state=State.ASKED, served=plan.recipient, service=plan.service)
        row = open_requests.order_by("pk").first() or row
    if row is None:
        return Help(asked_at=now)

    locked_row = lock_help_session(row, by, MANAGE_HOURS_PERMISSION)
    require(locked_row.state in (*UNMATCHED_STATES, State.PLANNED), _("该记录已进入下一环节，不能修改。"))
    require_no_objection(locked_row)
    return locked_row


def schedule_help_session(
    *, plan: HelpPlan, place_path: str, by: Viewer, now: datetime, row: Help | None = None, key: str = ""
) -> Help:
    """Schedule a session of help; `row` is the request or offer it fulfils."""
    require_permission_at(by, MANAGE_HOURS_PERMISSION, place_path)
    _validate_help_plan(plan, now)

    with transaction.atomic():
        saved_uuid = idempotency.claim_form_token(key, now=now)
        if saved_uuid is not None:
            return Help.objects.get(uuid=saved_uuid)

        row = _lock_or_start_help_for_plan(plan, row, by, now)

        # When a help is rescheduled, its old time must not count as a clash with the new one.
        rescheduled_uuid = str(row.uuid) if row.state == State.PLANNED else ""
        availability.require_helpers_available(
            [availability.BusyPeriod(plan.helper.pk, plan.starts, plan.ends)], instead_of=rescheduled_uuid
        )
        redeemed_minutes = row.redeemed  # the most that the recipient agreed to pay from their card, or 0
        if plan.from_card and redeemed_minutes:
            too_long_message = _("持卡人只兑换了 %(time)s。请缩短服务时间，或不从卡内扣除。") % {
                "time": format_minutes(redeemed_minutes)
            }
            require(plan.ends - plan.starts <= timedelta(minutes=redeemed_minutes), too_long_message)

        if row.pk:  # unsent notices about the request or the old plan are now out of date
            notices.withdraw_pending_notices(row, now)
        if rescheduled_uuid:
            notices.notify_help_called_off(row, now, by=by)

        # Nobody who has arranged this help may audit its hours, so the previous arranger is kept on record.
        row.remember_participants(row.arranger)
        row.arranger = get_actor_ledger_id(by)
        row.risky = plan.risky
        row.insurance = collapse_whitespace(plan.insurance)[:120]
        row.state = State.PLANNED
        row.service = plan.service
        row.work = plan.work
        row.helper = plan.helper
        row.served = plan.recipient
        row.place_path = place_path
        row.planned_at = now
        row.planned_from = plan.starts
        row.planned_until = plan.ends
        row.from_card = plan.from_card and plan.recipient is not None
        row.save()
        notices.notify_help_planned(row, now, by=by)
        idempotency.store_form_token_result(key, str(row.uuid))

    return row


def validate_help_times(help_session: Help, began: datetime, ended: datetime, now: datetime) -> None:
    """Refuse times at which a session of help cannot have taken place.

    They must be past, overlap the agreed time, and not follow either side's departure or death.
    """
    require(began < ended, _("结束时间不能早于开始时间。"))
    require(ended <= now, _("服务尚未结束，请在结束后登记。"))
    require(ended - began <= MAX_HELP_DURATION, _("单次服务最多计 12 小时，请核对时间。"))

    ends_after_planned_start = help_session.planned_from is None or help_session.planned_from < ended
    begins_before_planned_end = help_session.planned_until is None or began < help_session.planned_until
    overlaps_plan = ends_after_planned_start and begins_before_planned_end
    require(overlaps_plan or help_session.unbooked, _("与约定时间不符，请核对日期和时间。"))

    require_not_departed(help_session.helper, help_session.served, before=to_local_date(began), as_guest=True)


def require_help_planned(help_session: Help) -> None:
    """Refuse to record the times of help that has not been arranged, or was cancelled."""
    require(help_session.state == State.PLANNED, _("这次服务尚未安排或已取消。"))


def record_help_given(
    *,
    row: Help,
    began: datetime,
    ended: datetime,
    by: Viewer,
    now: datetime,
    signed: bool = False,
    late_reason: str = "",
) -> Help:
    """Record when a session of help really took place; `signed` means the recipient signed for it on paper.

    Entering the same slip again, here or at another desk, changes nothing. After the working days that the
    law allows, only a worker can record it, and must say why it is late.
    """
    # Helpers may record their own help; anybody else needs the staff permission.
    actor_is_helper = bool(by.person) and row.helper is not None and str(row.helper.uuid) == by.person
    permission = "read" if actor_is_helper else MANAGE_HOURS_PERMISSION
    with transaction.atomic():
        row = lock_help_session(row, by, permission)
        if row.state in {State.GIVEN, State.CONFIRMED, State.HELD, State.CREDITED}:
            same_times = (row.began, row.ended) == (began, ended)
            require(same_times, _("这次服务已登记过，但时间不一致。如有错误，须由社工更正。"))
            return row

        require_help_planned(row)
        validate_help_times(row, began, ended, now)
        actor_is_party = is_viewer_among_participants(by, {row.helper, row.served})
        if to_local_date(now) > compute_deadline_to_record_help(to_local_date(ended)):
            late_message = _("服务结束已超过 %(n)s 个工作日，须由社工填写原因后补记。") % {"n": RECORD_DAYS}
            require(collapse_whitespace(late_reason) and not actor_is_party, late_message)
            row.late_why = collapse_whitespace(late_reason)[:200]

        notices.withdraw_pending_notices(row, now)
        row.began = began
        row.ended = ended
        row.recorder = get_actor_ledger_id(by)
        row.recorded_at = now
        row.state = State.GIVEN
        # A signature counts as confirmation only when somebody uninvolved has seen the slip.
        if signed and not actor_is_party and row.served is not None:
            row.state = State.CONFIRMED
            row.confirmer = str(row.served.uuid)

        row.save()

    return row


def require_help_confirmable(help_session: Help, by: Viewer) -> None:
    """Refuse help that is not recorded or is disputed, and its helper and its recorder."""
    require(help_session.state == State.GIVEN, _("这次服务尚未登记完成。"))
    require_no_objection(help_session)
    require_second_person(
        by,
        MANAGE_HOURS_PERMISSION,
        help_session.place_path,
        is_barred=lambda viewer: is_viewer_among_participants(viewer, {help_session.helper, help_session.recorder}),
        why=_("须由志愿者和记录人以外的人确认。"),
    )


def confirm_help(*, row: Help, by: Viewer, now: datetime) -> Help:
    """Record that a session of help took place, confirmed by the recipient or a worker who asked or saw it."""
    actor_is_recipient = bool(by.person) and row.served is not None and str(row.served.uuid) == by.person
    permission = "read" if actor_is_recipient else MANAGE_HOURS_PERMISSION
    with transaction.atomic():
        row = lock_help_session(row, by, permission)
        if row.state in {State.CONFIRMED, State.HELD, State.CREDITED}:
            return row

        require_help_confirmable(row, by)

        row.state = State.CONFIRMED
        row.confirmer = get_actor_ledger_id(by)
        row.save(update_fields=["state", "confirmer"])

    return row


def require_help_cancellable(help_session: Help) -> None:
    """Refuse to cancel help that has been given, or is disputed."""
    require(help_session.state in (*UNMATCHED_STATES, State.PLANNED), _("服务已完成，不能取消。"))
    require_no_objection(help_session)


def cancel_help(*, row: Help, by: Viewer, now: datetime, helper_only: bool = False) -> Help:
    """Cancel a session of help that is no longer wanted or came to nothing.

    If it is the helper who drops out (in person, or `helper_only` at the counter), the request stays open.
    """
    with transaction.atomic():
        row = lock_help_session(row, by)
        if row.state == State.DROPPED:
            return row

        require_help_cancellable(row)
        actor_is_helper = row.helper is not None and str(row.helper.uuid) == by.person
        helper_leaves_request = actor_is_helper and row.requested  # the recipient had asked for this help
        call_off_help(row, still_wanted=helper_only or helper_leaves_request, by=by, now=now)
        if row.state == State.DROPPED:
            row.words = ""
            row.save(update_fields=["words"])

    return row


def call_off_help(help_session: Help, *, still_wanted: bool, by: Viewer, now: datetime) -> None:
    """Notify both sides, then drop a session of help or reopen it for another helper; no permission check."""
    notices.withdraw_pending_notices(help_session, now)
    was_planned = help_session.state == State.PLANNED
    if still_wanted and was_planned and help_session.served is not None:
        notices.notify_help_called_off(help_session, now, by=by, still_wanted=True)
        help_session.state = State.ASKED
        help_session.helper = None
        help_session.insurance = ""
        help_session.requested = True
        help_session.planned_at = help_session.planned_from = help_session.planned_until = None
    else:
        if was_planned:
            notices.notify_help_called_off(help_session, now, by=by)
        else:  # the recipient is told that nobody could be found
            notices.notify_help_parties(help_session, notices.NOBODY, now, by=by)
        help_session.state = State.DROPPED
        help_session.decided_at = now

    help_session.save()
