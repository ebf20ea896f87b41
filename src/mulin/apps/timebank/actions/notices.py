"""Notifications about help and time-bank cards; the texts are stored in Chinese whatever the actor's language."""

from __future__ import annotations

from datetime import datetime

from django.utils.functional import Promise
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, override

from mulin.apps.timebank.models import Application, Help, Holder
from mulin.core.dates import ZONE, to_local_date
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.i18n.language import format_short_date
from mulin.core.notifications import appointments, direct_recipients, private_notices
from mulin.core.notifications.appointments import AppointmentSubject, DateChange, DateChangeNotice
from mulin.core.notifications.date_wording import DateWordingStyle, Phrase, Slot
from mulin.core.notifications.private_notices import PersonalNote

TextsBySide = tuple[str | Promise, str | Promise]  # for the recipient and for the helper; an empty text sends nothing
_ANSWER = gettext_lazy("%(when)s 的帮忙，社区查过了：%(why)s")
_CORRECTED = gettext_lazy("%(when)s 的帮忙记错了，已经更正，时间照改好的重新算。")
NOBODY = gettext_lazy("您请人帮忙的事，这次没有安排成。卡里的时间没有动。"), ""
OBJECTED = "", gettext_lazy("%(when)s 的帮忙，对方说的和记的不一样，社工会来问您。")
ANSWERED = _ANSWER, _ANSWER
CORRECTED = _CORRECTED, _CORRECTED
REFUSED = "", gettext_lazy("%(when)s 的帮忙没有记进卡里：%(why)s")
PAID = gettext_lazy("%(when)s 的帮忙，从您卡里付了 %(n)s 分钟。不对的话请告诉社区。"), ""
TO_RECIPIENT = DateWordingStyle(
    "help.served",
    new=Phrase("{place}约好{when}来帮您。", "{when}{place}来帮您"),
    moved=Phrase("原定{was}的帮忙改了：{place}约好{when}来帮您。", "{was}改为{when}{place}来"),
    off=Phrase("{was}约的帮忙取消了，不用等。卡里的时间没有动。", "{was}的取消了"),
    agreed=True,
    digits=True,
)
TO_HELPER = DateWordingStyle(
    "help.helper",
    new=Phrase("约好了：请您{when}去帮{place}。", "{when}去帮{place}"),
    moved=Phrase("原定{was}的帮忙改了：请您{when}去帮{place}。", "{was}改为{when}帮{place}"),
    off=Phrase("{was}约的“{title}”取消了，不用去了。", "{was}不用去了"),
    agreed=True,
    digits=True,
)


def build_notice_reference(row: Help | Application) -> str:
    """Return the reference under which notifications about a session of help or an application are filed."""
    return private_notices.format_arrangement_reference("AX", row.uuid)


def withdraw_pending_notices(row: Help, now: datetime) -> None:
    """Withdraw the unsent notifications about a session of help."""
    private_notices.cancel_pending_private_notices([build_notice_reference(row)], now=now)


def notify_help_parties(row: Help, texts: TextsBySide, now: datetime, *, by: Viewer = SYSTEM, why: str = "") -> None:
    """Notify the recipient and the helper of a session of help, except whichever of them is the actor."""
    at = row.planned_from or row.asked_at
    with override("zh-hans"):
        params = {
            "helper": row.helper.name if row.helper else "",
            "name": row.served.name if row.served else _("社区"),
            "when": f"{format_short_date(to_local_date(at))} {at.astimezone(ZONE):%H:%M}",
            "why": why,
            "n": row.minutes,
        }
        texts_by_person = zip((row.served, row.helper), map(str, texts), strict=True)
        private_notices.queue_personal_notes(
            [
                PersonalNote(person, build_notice_reference(row), text % params)
                for person, text in texts_by_person
                if person and text
            ],
            by=by,
            now=now,
        )


def _notify_help_scheduled_or_cancelled(row: Help, now: datetime, by: Viewer, *, arranged: bool, why: str = "") -> None:
    """Tell helper and recipient that a session of help is arranged or, if `arranged` is false, cancelled."""
    if row.planned_from is None or row.helper is None:
        return
    with override("zh-hans"):
        service = row.get_service_display()
    notices = []
    for person, style, other in ((row.served, TO_RECIPIENT, row.helper), (row.helper, TO_HELPER, row.served)):
        if person:
            slot = Slot(row.planned_from, row.planned_until, other.name if other else "社区")
            change = (
                DateChange("help", None, slot)
                if arranged
                else DateChange("help", slot, None, why if style is TO_RECIPIENT else "")
            )
            notices.append(
                DateChangeNotice(
                    direct_recipients.build_person_addressee(person),
                    AppointmentSubject(build_notice_reference(row), style, service),
                    change,
                )
            )
    appointments.announce_date_changes(notices, now=now, by=by)


def notify_help_planned(row: Help, now: datetime, *, by: Viewer = SYSTEM) -> None:
    """Tell the helper and the recipient of a session of help who comes and when."""
    _notify_help_scheduled_or_cancelled(row, now, by, arranged=True)


def notify_help_called_off(row: Help, now: datetime, *, by: Viewer = SYSTEM, still_wanted: bool = False) -> None:
    """Tell both sides a session of help is cancelled; if it is rebooked before they hear, send only the change."""
    _notify_help_scheduled_or_cancelled(
        row, now, by, arranged=False, why="约的人来不了了，社区再给您找人" if still_wanted else ""
    )


def notify_application_decided(row: Application, now: datetime) -> None:
    """Tell an applicant the decision, and a receiving relative that the hours have arrived."""
    with override("zh-hans"):
        facts = {"what": row.get_kind_display(), "state": row.get_state_display(), "why": row.why}
        text = _("您申请的“%(what)s”：%(state)s。%(why)s") % facts
        done = row.state == Application.State.DONE
        if done and row.kind == Application.Kind.REDEEM:
            text = _("您要兑换的服务，社区正在找人。帮完了才从卡里扣时间。")
        notes = [PersonalNote(row.person, build_notice_reference(row), text)]
        if done and row.to:
            notes.append(PersonalNote(row.to, build_notice_reference(row), _("亲属把存的时间转到了您的爱心储蓄卡里。")))
    private_notices.queue_personal_notes(notes, now=now)


def notify_card_replaced(holder: Holder, now: datetime) -> None:
    """Tell a time-bank card's owner that it was replaced, in case somebody else reported it lost."""
    with override("zh-hans"):
        text = _("您的爱心储蓄卡挂失了，存的时间都在。新卡请到社区窗口拿。")
    private_notices.queue_personal_notes(
        [PersonalNote(holder.person, private_notices.format_arrangement_reference("AX", holder.person.uuid), text)],
        now=now,
    )
