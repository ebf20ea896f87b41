"""The message that brings an applicant the answer to a data request. The answer counts as told when it arrives."""

from __future__ import annotations

from datetime import datetime

from django.urls import reverse
from django.utils.translation import override

from mulin.core.events import DataRequestChanged
from mulin.core.notifications import private_notices
from mulin.core.notifications.kinds import NotificationKind
from mulin.core.notifications.models import Notification
from mulin.core.people.models import DataRequest

_RESULTS = {
    DataRequest.Kind.COPY: "已同意，请带身份证件到社区领取副本。",
    DataRequest.Kind.CORRECTION: "已办好，资料已更正。",
}


def _mark_answer_told(message: Notification, now: datetime) -> None:
    untold = DataRequest.objects.filter(thread__number=message.about, untold=True)
    untold.update(untold=False, told_at=now, told_by=message.done_by)


def _mark_answer_untold(message: Notification, _now: datetime) -> None:
    DataRequest.objects.filter(thread__number=message.about).update(untold=True, told_at=None, told_by="")


ANSWER = NotificationKind("people.answer", on_told=_mark_answer_told, on_taken_back=_mark_answer_untold)


@override("zh-hans")
def _describe_answer(request: DataRequest) -> str:
    subject = f"您提交的资料申请（{request.get_kind_display()}）"
    if request.state != DataRequest.State.REFUSED:
        return subject + _RESULTS.get(DataRequest.Kind(request.kind), "已办好。")

    # A message to a representative would keep the reason beyond an erasure of the person whom it is about.
    reason = request.reason.text.rstrip("。") if request.reason and request.applicant == request.person else ""
    if reason:
        return f"{subject}未获同意，理由：{reason}。书面答复可到社区领取。"
    return f"{subject}未获同意，请到社区领取写明理由的书面答复。"


def on_data_request_changed(event: DataRequestChanged) -> None:
    """Keep one message waiting for an applicant who has not been told the answer, and none for one who has."""
    request = DataRequest.objects.get(thread__number=event.number)
    private_notices.cancel_pending_private_notices([event.number], now=event.at, kind=ANSWER.name)
    if not request.untold or request.applicant is None:
        return

    link = reverse("access:me") if request.applicant == request.person else ""
    note = private_notices.PersonalNote(
        request.applicant, event.number, _describe_answer(request), kind=ANSWER.name, link=link
    )
    private_notices.queue_personal_notes([note], now=event.at, gone_too=True)
