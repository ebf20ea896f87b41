"""Applications to change a card, which one person enters and another decides."""

from __future__ import annotations

from datetime import date, datetime
from functools import partial

from django.db import transaction
from django.utils.translation import gettext as _

from mulin.apps.timebank import ledger_store
from mulin.apps.timebank.actions import account_closure, notices, redemptions
from mulin.apps.timebank.actions.accounts import (
    MANAGE_HOURS_PERMISSION,
    get_account_balance,
    get_or_open_account,
    post_ledger_commands,
    require_still_resident,
)
from mulin.apps.timebank.models import Account, Application, Holder, Relation
from mulin.apps.timebank.queries.cards import find_carried_minutes
from mulin.apps.timebank.queries.statement import compute_expired_minutes
from mulin.apps.timebank.queries.witnesses import match_unwitnessed_application
from mulin.apps.timebank.rules.participants import get_actor_ledger_id, is_viewer_among_participants
from mulin.apps.timebank.rules.refusal_text import format_minutes
from mulin.core import gate
from mulin.core.access.second_person import require_second_person
from mulin.core.dates import to_act_moment
from mulin.core.gate import Viewer
from mulin.core.people.models import Person
from mulin.core.places.normalization import collapse_whitespace
from mulin.core.places.permission import require_permission_at
from mulin.core.records import idempotency
from mulin.core.refusals import Refusal, require
from mulin.engines.ledger import Command

Kind = Application.Kind
State = Application.State
# Entered by a worker, never by the cardholder alone.
SETTLEMENT_KINDS = frozenset({Kind.WRITEOFF, Kind.LAPSE, Kind.CLOSE, Kind.CARRY})
MOST_OPEN = 5  # undecided applications per person


def create_card_application(
    *,
    person: Person,
    kind: str,
    minutes: int,
    by: Viewer,
    now: datetime,
    to: Person | None = None,
    relation: str = "",
    words: str = "",
    service: str = "",
    on: date | None = None,
    key: str = "",
) -> Application:
    """Record an application to change a time-bank card, to be decided by somebody who did not enter it."""
    if str(person.uuid) != by.person or kind in SETTLEMENT_KINDS:
        require_permission_at(by, MANAGE_HOURS_PERMISSION, person.place_path)

    require(kind in Kind.values, _("请选择操作。"))
    _require_resident_unless_card_settlement(kind, person, to)
    require(minutes > 0 or kind == Kind.CLOSE, _("时长须大于 0 分钟。"))
    if kind == Kind.GIFT or to is not None:
        require(to is not None and relation in Relation.values, _("请填写接收人及其与持卡人的关系。"))
        require(to != person, _("不能转给自己。"))

    with transaction.atomic():
        saved_uuid = idempotency.claim_form_token(key, now=now)
        if saved_uuid is not None:  # the same form was submitted before
            return Application.objects.get(uuid=saved_uuid)
        if Application.objects.filter(person=person, state=State.ASKED).count() >= MOST_OPEN:
            raise Refusal(_("已有多项申请正在审核，请等候结果后再提交。"))
        if kind == Kind.REDEEM:
            redemptions.require_spendable_minutes(person, minutes, now)

        asked_at = to_act_moment(on, now)
        application = Application.objects.create(
            kind=kind,
            person=person,
            place_path=person.place_path,
            minutes=minutes,
            to=to,
            relation=relation if to else "",
            words=collapse_whitespace(words)[:200],
            service=service,
            asked_at=asked_at,
            ask_recorded_at=now if asked_at < now else None,
            entered_by=get_actor_ledger_id(by),
        )
        idempotency.store_form_token_result(key, str(application.uuid))

    return application


def _require_resident_unless_card_settlement(kind: str, person: Person, receiver: Person | None) -> None:
    """Refuse to use a departed person's card, while still allowing it to be settled and closed."""
    if kind in SETTLEMENT_KINDS:
        require(receiver is None or not receiver.has_stopped_taking_part, _("对方已不在此居住，无法转赠时长。"))
    else:
        require_still_resident(person, receiver)


def is_involved_in_application(application: Application, by: Viewer) -> bool:
    """Return whether the viewer entered or made an application, would get its hours, or issued the card used for it."""
    if is_viewer_among_participants(by, {application.entered_by, application.person, application.to}):
        return True
    if application.entered_by != str(application.person.uuid):
        return False
    return Application.objects.filter(match_unwitnessed_application(by), pk=application.pk).exists()


def _lock_application_for_decision(application: Application, by: Viewer) -> Application:
    applications = Application.objects.select_for_update(of=("self",)).select_related("person", "to")
    application = applications.get(pk=application.pk)
    gate.require_permission(by, MANAGE_HOURS_PERMISSION, application)
    return application


def _require_uninvolved_decider(application: Application, by: Viewer) -> None:
    """Refuse somebody who had a part in an application, and say who can decide it."""
    require_second_person(
        by,
        MANAGE_HOURS_PERMISSION,
        application.place_path,
        is_barred=partial(is_involved_in_application, application),
        why=_("该记录由您登记或与您有关，请交由其他同事处理。"),
    )


def require_application_approvable(application: Application, by: Viewer, now: datetime) -> None:
    """Refuse an application that is decided, that the actor had a part in, or that the card does not cover."""
    person = application.person
    require(application.state == State.ASKED, _("该申请已审核，结果为不通过。"))
    _require_uninvolved_decider(application, by)
    _require_resident_unless_card_settlement(application.kind, person, application.to)

    match application.kind:
        case Kind.GRANT:
            pool_minutes = get_account_balance(ledger_store.POOL)
            if pool_minutes < application.minutes:
                raise Refusal(_("公益时间池余额不足，仅剩 %(left)s。") % {"left": format_minutes(pool_minutes)})
        case Kind.CARRY:
            require(not find_carried_minutes(person), _("原有余额已入账，不能重复转入。"))
        case Kind.GIFT:
            require(application.to_id, _("对方的资料已删除，无法转赠。"))
            redemptions.require_gift_covered(person, application.minutes)
        case Kind.REDEEM:
            redemptions.require_spendable_minutes(person, application.minutes, now)
        case Kind.LAPSE:
            holder = Holder.objects.filter(person=person).first()
            expired_minutes = compute_expired_minutes(holder.account, now) if holder else 0
            require(application.minutes <= expired_minutes, _("实际过期时长少于申请时长，请重新核对。"))
        case Kind.CLOSE:
            if holder := Holder.objects.filter(person=person).first():
                account_closure.require_card_can_close(holder, Account.objects.get(pk=holder.account))


def _build_transfer_command(application: Application, by: Viewer, now: datetime) -> Command:
    """Build the ledger command for an application that moves minutes from one account to another.

    New minutes come from the account ISSUE, and cancelled ones return to it.

    - GRANT gives the card minutes from the public pool.
    - WRITEOFF forgives a debt: the card is issued new minutes, with which the ledger repays the debt at once.
    - CARRY issues the balance of the holder's older card.
    - GIFT passes minutes to a relative's card.
    - LAPSE removes expired minutes from the card.
    """
    own_account = get_or_open_account(application.person, by=by, now=now).account
    # Unless the kind says otherwise, the minutes leave the card and return to the issuing account.
    source = own_account
    destination = ledger_store.ISSUE
    if application.kind == Kind.GRANT:
        source = ledger_store.POOL
        destination = own_account
    elif application.kind in {Kind.WRITEOFF, Kind.CARRY}:
        source = ledger_store.ISSUE
        destination = own_account
    elif application.kind == Kind.GIFT:
        assert application.to  # noqa: S101 - the guard has checked it; narrows the type
        destination = get_or_open_account(application.to, by=by, now=now).account

    return Command(
        key=str(application.uuid),
        kind=application.kind,
        src=source,
        dst=destination,
        minutes=application.minutes,
        at=ledger_store.to_ledger_timestamp(now),
        made_by=application.entered_by,
        approved_by=get_actor_ledger_id(by),
        relation=application.relation or None,
    )


def approve_card_application(*, row: Application, by: Viewer, now: datetime) -> Application:
    """Approve an application: move the hours, close the card, or request the help that the hours redeem."""
    with transaction.atomic():
        row = _lock_application_for_decision(row, by)
        if row.state == State.DONE:
            return row

        require_application_approvable(row, by, now)
        if row.kind == Kind.CLOSE:
            account_closure.close_time_bank_card(
                row=get_or_open_account(row.person, by=by, now=now), by=by, now=now, heir=row.to, relation=row.relation
            )
        elif row.kind == Kind.REDEEM:
            holder = get_or_open_account(row.person, by=by, now=now)
            redemptions.redeem_hours(
                holder=holder, minutes=row.minutes, service=row.service, words=row.words, by=by, now=now
            )
        else:
            post_ledger_commands([_build_transfer_command(row, by, now)], now=now)
            if row.kind == Kind.GIFT:
                redemptions.require_redemptions_covered(get_or_open_account(row.person, by=by, now=now))

        row.state = State.DONE
        row.decided_at = now
        row.decided_by = get_actor_ledger_id(by)
        row.save(update_fields=["state", "decided_at", "decided_by"])
        notices.notify_application_decided(row, now)

    return row


def require_application_declinable(application: Application, by: Viewer) -> None:
    """Refuse an application that is decided, or that the actor had a part in."""
    require(application.state == State.ASKED, _("该申请已审核通过。如有错误，请在储蓄卡明细中冲正。"))
    if application.kind != Kind.CARRY:  # whoever mistyped an old balance may take it back
        _require_uninvolved_decider(application, by)


def decline_card_application(*, row: Application, why: str, by: Viewer, now: datetime) -> Application:
    """Decline an application with a reason that the applicant will read."""
    with transaction.atomic():
        row = _lock_application_for_decision(row, by)
        if row.state == State.REFUSED:
            return row

        require_application_declinable(row, by)
        require(why.strip(), _("请填写原因，申请人可以看到。"))
        row.state = State.REFUSED
        row.why = collapse_whitespace(why)[:200]
        row.decided_at = now
        row.decided_by = get_actor_ledger_id(by)
        row.save(update_fields=["state", "why", "decided_at", "decided_by"])
        notices.notify_application_decided(row, now)

    return row
