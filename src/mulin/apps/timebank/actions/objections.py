"""Objections by the recipient of a help; somebody uninvolved asks both sides and answers.

Help that took place is first GIVEN (recorded), then CONFIRMED by a second person, and then approved. Approval makes it
CREDITED in the ledger, or HELD there if the ledger wants the credit reviewed first.
"""

from __future__ import annotations

from datetime import date, datetime

from django.db import transaction
from django.utils.translation import gettext as _

from mulin.apps.timebank.actions import notices
from mulin.apps.timebank.actions.accounts import MANAGE_HOURS_PERMISSION
from mulin.apps.timebank.actions.corrections import RECORDED, require_impartial_worker, reverse_help_credit
from mulin.apps.timebank.actions.helping import lock_help_session
from mulin.apps.timebank.models import Help
from mulin.apps.timebank.rules.participants import get_actor_ledger_id
from mulin.core.dates import to_local_date
from mulin.core.events import HelpReviewed, VisitDenied, publish_event
from mulin.core.gate import Viewer
from mulin.core.places.normalization import collapse_whitespace
from mulin.core.records.act_days import compute_act_moment, require_day_since
from mulin.core.refusals import require

State = Help.State
Objection = Help.Objection


def can_object_to_help(help_session: Help, now: datetime) -> bool:
    """Return whether a session of help can be disputed: it is recorded, or its planned time has passed."""
    if help_session.served_id is None or help_session.objected_at is not None:
        return False
    if help_session.state in RECORDED:
        return True
    return (
        help_session.state == State.PLANNED
        and help_session.planned_until is not None
        and help_session.planned_until < now
    )


def get_help_start(help_session: Help) -> datetime:
    """Return when help began or was to begin; no objection to it can be older."""
    return help_session.began or help_session.planned_from or help_session.asked_at


def require_help_disputable(help_session: Help, now: datetime) -> None:
    """Refuse an objection to help that is not yet due, has no recipient or is already disputed."""
    require(can_object_to_help(help_session, now), _("这次服务尚未登记完成。"))


def object_to_help(
    *, row: Help, objection: str, by: Viewer, now: datetime, on: date | None = None, words: str = ""
) -> Help:
    """Record a recipient's objection, even after signing or crediting; the help is blocked until answered."""
    actor_is_recipient = row.served is not None and str(row.served.uuid) == by.person
    with transaction.atomic():
        verb = "read" if actor_is_recipient else MANAGE_HOURS_PERMISSION
        row = lock_help_session(row, by, verb)
        if row.objected_at is not None:
            return row

        require_help_disputable(row, now)
        require(objection in Objection.values, _("请选择问题类型。"))

        row.objection = objection
        row.objection_words = collapse_whitespace(words)[:200]
        row.objected_at = compute_act_moment(on, since=get_help_start(row), now=now)
        row.objected_on = to_local_date(row.objected_at)
        row.objection_recorded_at = now
        row.answer = ""
        row.answered_by = ""
        row.save()

        notices.withdraw_pending_notices(row, now)
        notices.notify_help_parties(row, notices.OBJECTED, now)

    return row


def require_objection_answerable(help_session: Help, by: Viewer) -> None:
    """Refuse unless an objection is open and the actor is impartial."""
    require(help_session.objected_at, _("该记录已被处理，请刷新页面。"))
    require_impartial_worker(help_session, by)


def answer_help_objection(
    *, row: Help, counts: bool, why: str, by: Viewer, now: datetime, on: date | None = None
) -> Help:
    """Decide whether a disputed session of help counts, and tell both sides why.

    Wrong times or people are put right in `corrections`. Disputed help is never paid from the recipient's
    card: if it counts, it is approved as new hours. If it does not count and had been requested, the
    community looks for another helper.
    """
    with transaction.atomic():
        row = lock_help_session(row, by, MANAGE_HOURS_PERMISSION)
        require_objection_answerable(row, by)
        require(collapse_whitespace(why), _("请填写核查情况，双方均可见。"))
        require_day_since(on, row.objected_at or now, now)

        row.answer = collapse_whitespace(why)[:200]
        row.answered_by = get_actor_ledger_id(by)
        row.answered_on = on or to_local_date(now)
        row.answer_recorded_at = now
        row.objected_at = None

        if not counts:
            reverse_help_credit(row, by, now)
            row.state = State.REFUSED
            row.why = row.answer
            row.decided_at = now
            _renew_help_request(row, now)
        else:
            _uphold_disputed_help(row, by, now)

        row.save()
        notices.withdraw_pending_notices(row, now)
        notices.notify_help_parties(row, notices.ANSWERED, now, why=row.answer)

        # `Objection.NO` says that the help never took place. If the help was a care visit, the care app must then
        # confirm or deny the visit to match this answer.
        was_denied_outright = row.objection == Objection.NO
        if was_denied_outright:
            publish_event(HelpReviewed(str(row.uuid), counts, now))

    return row


def _uphold_disputed_help(help_session: Help, by: Viewer, now: datetime) -> None:
    """Let disputed help count, but not from the recipient's saved hours (`from_card`). The caller saves the row."""
    if help_session.state == State.GIVEN:
        help_session.state = State.CONFIRMED
        help_session.confirmer = get_actor_ledger_id(by)
    elif help_session.from_card and help_session.state in {State.CREDITED, State.HELD}:
        # The hours were already taken from the card: give them back, and have the help approved again.
        reverse_help_credit(help_session, by, now)
        help_session.state = State.CONFIRMED
        help_session.approver = ""
        help_session.why = ""

    help_session.from_card = False


def _renew_help_request(help_session: Help, now: datetime) -> None:
    """Ask again for help that the recipient had requested, if they still live here."""
    recipient = help_session.served if help_session.requested else None
    if recipient is None or recipient.left_on is not None:
        return

    copied_names = ("service", "work", "served", "words", "from_card", "redeemed", "risky")
    copied_fields = {name: getattr(help_session, name) for name in copied_names}
    Help.objects.create(
        state=State.ASKED, place_path=recipient.place_path, asked_at=now, requested=True, **copied_fields
    )


def on_visit_denied(event: VisitDenied) -> None:
    """Record the denial of a care visit as an objection to its hours."""
    help_sessions = Help.objects.filter(uuid=event.help, state__in=RECORDED)
    help_sessions.update(
        objection=Objection.NO,
        objected_at=event.at,
        objected_on=to_local_date(event.at),
        objection_recorded_at=event.at,
        answer="",
        answered_by="",
    )
