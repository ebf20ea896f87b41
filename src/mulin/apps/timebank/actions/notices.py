"""Notifications about help and time-bank cards; the texts are stored in Chinese whatever the actor's language."""

from __future__ import annotations

import uuid
from datetime import datetime

from django.utils.functional import Promise
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, override

from mulin.apps.timebank.models import Application, Goods, Help, Holder
from mulin.apps.timebank.rules.purchases import Purchase
from mulin.apps.timebank.rules.refusal_text import format_minutes
from mulin.core.dates import ZONE, to_local_date
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.notifications import appointments, direct_recipients, private_notices
from mulin.core.notifications.appointments import AppointmentSubject, DateChange, DateChangeNotice
from mulin.core.notifications.date_wording import DateWordingStyle, Phrase, Slot
from mulin.core.notifications.private_notices import PersonalNote

TextsBySide = tuple[str | Promise, str | Promise]  # for the recipient and for the helper; an empty text sends nothing
_ANSWER = gettext_lazy("%(when)s 的服务，社区已核查：%(why)s")
_CORRECTED = gettext_lazy("%(when)s 的服务记录有误，现已更正，时长将重新计算。")
NOBODY = gettext_lazy("抱歉，您申请的服务这次未能安排，卡内时长未扣除。"), ""
OBJECTED = "", gettext_lazy("对方对 %(when)s 的服务记录有异议，社工会向您了解情况。")
ANSWERED = _ANSWER, _ANSWER
CORRECTED = _CORRECTED, _CORRECTED
REFUSED = "", gettext_lazy("%(when)s 的服务未计入时长：%(why)s")
PAID = gettext_lazy("%(when)s 的服务已从您卡内扣除 %(n)s 分钟。如有疑问请联系社区。"), ""
TO_RECIPIENT = DateWordingStyle(
    "help.served",
    new=Phrase("{place}将于{when}来帮您。", "{when}{place}来帮您"),
    moved=Phrase("原定{was}的服务已改期，{place}将于{when}来帮您。", "{was}改为{when}{place}来"),
    off=Phrase("原定{was}的服务已取消，卡内时长未扣除。", "{was}的服务已取消"),
    agreed=True,
    digits=True,
)
TO_HELPER = DateWordingStyle(
    "help.helper",
    new=Phrase("已约好服务，请您{when}去帮助{place}。", "{when}去帮{place}"),
    moved=Phrase("原定{was}的服务已改期，请您{when}去帮助{place}。", "{was}改为{when}帮{place}"),
    off=Phrase("原定{was}的“{title}”已取消，您不用去了。", "{was}不用去了"),
    agreed=True,
    digits=True,
)


def build_notice_reference(record: Help | Application) -> str:
    """Return the reference under which notifications about a session of help or an application are filed."""
    return private_notices.format_arrangement_reference("AX", record.uuid)


def withdraw_pending_notices(help_session: Help, now: datetime) -> None:
    """Withdraw the unsent notifications about a session of help."""
    private_notices.cancel_pending_private_notices([build_notice_reference(help_session)], now=now)


def notify_help_parties(
    help_session: Help, texts: TextsBySide, now: datetime, *, by: Viewer = SYSTEM, why: str = ""
) -> None:
    """Notify the recipient and the helper of a session of help, except whichever of them is the actor."""
    starts_at = help_session.planned_from or help_session.asked_at
    with override("zh-hans"):
        helper_name = help_session.helper.name if help_session.helper else ""
        recipient_name = help_session.served.name if help_session.served else _("社区")
        params = {
            "helper": helper_name,
            "name": recipient_name,
            "when": f"{format_short_date(to_local_date(starts_at))} {starts_at.astimezone(ZONE):%H:%M}",
            "why": why,
            "n": help_session.minutes,
        }

        texts_by_person = zip((help_session.served, help_session.helper), map(str, texts), strict=True)
        notes = [
            PersonalNote(person, build_notice_reference(help_session), text % params)
            for person, text in texts_by_person
            if person and text
        ]
        private_notices.queue_personal_notes(notes, by=by, now=now)


def _notify_help_scheduled_or_cancelled(
    help_session: Help, now: datetime, by: Viewer, *, arranged: bool, reason: str = ""
) -> None:
    """Tell helper and recipient that a session of help is arranged or, if `arranged` is false, cancelled."""
    if help_session.planned_from is None or help_session.helper is None:
        return

    with override("zh-hans"):
        service = help_session.get_service_display()

    notices = []
    for person, style, other_party in (
        (help_session.served, TO_RECIPIENT, help_session.helper),
        (help_session.helper, TO_HELPER, help_session.served),
    ):
        if not person:
            continue

        # The other party's name stands in for the slot's place, so it fills `{place}` in the wordings above.
        other_name = other_party.name if other_party else "社区"
        slot = Slot(help_session.planned_from, help_session.planned_until, other_name)
        if arranged:
            change = DateChange("help", before=None, after=slot)
        else:
            why = reason if style is TO_RECIPIENT else ""
            change = DateChange("help", before=slot, after=None, why=why)

        addressee = direct_recipients.build_person_addressee(person)
        subject = AppointmentSubject(build_notice_reference(help_session), style, service)
        notices.append(DateChangeNotice(addressee, subject, change))

    appointments.announce_date_changes(notices, now=now, by=by)


def notify_help_planned(help_session: Help, now: datetime, *, by: Viewer = SYSTEM) -> None:
    """Tell the helper and the recipient of a session of help who comes and when."""
    _notify_help_scheduled_or_cancelled(help_session, now, by, arranged=True)


def notify_help_called_off(
    help_session: Help, now: datetime, *, by: Viewer = SYSTEM, still_wanted: bool = False
) -> None:
    """Tell both sides that a session of help is cancelled.

    `appointments.announce_date_changes` keeps one pending message per person and subject. So if `notify_help_planned`
    follows before this one is sent, the two are merged into a single message that the help has moved.
    """
    reason = "原定志愿者无法前来，社区会另行安排" if still_wanted else ""
    _notify_help_scheduled_or_cancelled(help_session, now, by, arranged=False, reason=reason)


def notify_application_decided(application: Application, now: datetime) -> None:
    """Tell an applicant the decision, and a receiving relative that the hours have arrived."""
    if application.kind == Application.Kind.CARRY:  # the holder asked for nothing
        return

    with override("zh-hans"):
        params = {
            "what": application.get_kind_display(),
            "state": application.get_state_display(),
            "why": application.why,
        }
        text = _("您申请的“%(what)s”：%(state)s。%(why)s") % params
        is_approved = application.state == Application.State.DONE
        if is_approved and application.kind == Application.Kind.REDEEM:
            text = _("您兑换的服务，社区正在安排志愿者。服务完成后才扣时长。")

        notes = [PersonalNote(application.person, build_notice_reference(application), text)]
        if is_approved and application.to:
            notes.append(
                PersonalNote(
                    application.to, build_notice_reference(application), _("亲属转赠的时长已存入您的爱心储蓄卡。")
                )
            )

    private_notices.queue_personal_notes(notes, now=now)


def notify_card_replaced(holder: Holder, now: datetime) -> None:
    """Tell a time-bank card's owner that it was replaced, in case somebody else reported it lost."""
    with override("zh-hans"):
        text = _("您的爱心储蓄卡已挂失，卡内时长不变。请到社区窗口领取新卡。")

    reference = private_notices.format_arrangement_reference("AX", holder.person.uuid)
    private_notices.queue_personal_notes([PersonalNote(holder.person, reference, text)], now=now)


def _build_posting_reference(ledger_key: str) -> str:
    return private_notices.format_arrangement_reference("AX", uuid.uuid5(uuid.NAMESPACE_OID, ledger_key))


def notify_goods_redeemed(
    holder: Holder, goods: Goods, purchase: Purchase, ledger_key: str, now: datetime, *, by: Viewer
) -> None:
    """Tell a card's holder what was charged, because one worker enters it alone."""
    with override("zh-hans"):
        text = _("您%(day)s兑换了%(name)s × %(n)s，已从卡内扣除 %(time)s。如有疑问请联系社区。") % {
            "day": format_short_date(purchase.day),
            "name": goods.name,
            "n": purchase.quantity,
            "time": format_minutes(goods.minutes * purchase.quantity),
        }

    note = PersonalNote(holder.person, _build_posting_reference(ledger_key), text)
    private_notices.queue_personal_notes([note], by=by, now=now, rung=True)  # told at the counter, so no call


def withdraw_posting_notices(ledger_key: str, now: datetime) -> None:
    """Withdraw the unsent notifications about a ledger row."""
    private_notices.cancel_pending_private_notices([_build_posting_reference(ledger_key)], now=now)
