"""Handlers for the forms of the meeting room page, each calling one action."""

from __future__ import annotations

from collections.abc import Callable
from uuid import UUID

from django import forms as django_forms
from django.utils.translation import gettext as _

from mulin.apps.deliberation import actions
from mulin.apps.deliberation.desk import sign_in
from mulin.apps.deliberation.desk.submissions import ActResult, SubmittedAct
from mulin.apps.deliberation.desk.vote_counts import confirm_missing_votes
from mulin.apps.deliberation.forms import room as forms
from mulin.apps.deliberation.models import Side
from mulin.apps.deliberation.queries.option_ballots import format_option_ballot
from mulin.apps.deliberation.queries.room import load_room_state
from mulin.core.meetings import actions as meetings
from mulin.core.parsing import amounts
from mulin.core.records.writing import write_to_register
from mulin.core.refusals import Refusal


def _handle_sign_out(sent: SubmittedAct) -> ActResult:
    row = meetings.sign_out_attendee(seat=sent.resolve_seat_id(), **sent.how)
    return ActResult(_("%(name)s 走了。") % {"name": row.name})


def _handle_attendee_return(sent: SubmittedAct) -> ActResult:
    row = meetings.record_attendee_return(seat=sent.resolve_seat_id(), **sent.how)
    return ActResult(_("%(name)s 回来了。") % {"name": row.name})


def _handle_take_chair(sent: SubmittedAct) -> ActResult:
    meetings.record_meeting_chair(seat=sent.resolve_seat_id(), **sent.how)
    return ActResult(_("主持人已记录。"))


def _handle_recusal(sent: SubmittedAct) -> ActResult:
    meetings.record_attendee_recusal(seat=sent.resolve_seat_id(), order=sent.item, **sent.how)
    return ActResult(_("已登记回避，这个议题表决时不算这位。"))


def _handle_open_session(sent: SubmittedAct) -> ActResult:
    meetings.open_meeting_sitting(**sent.how)
    return ActResult(_("开会了。"))


def _handle_break_off_meeting(sent: SubmittedAct) -> ActResult:
    meetings.adjourn_without_quorum(**sent.how)
    return ActResult(_("人不够，今天的会不算。请另外定时间，议题都还在。"))


def _handle_contribution(sent: SubmittedAct) -> ActResult:
    """Record a contribution as a speech, opinion or remark; without text, as a request for the floor."""
    data, item = sent.data, sent.item
    how = data["how"] or (data["usual"] or "speech" if data["words"] else "hand")
    side = data["side"] or Side.ASK
    if how == "remark":
        who = sent.resolve_seat_id() if data["seat"] or data["who"] else None
        row = actions.record_remark(item=item, seat=who, words=data["words"], **sent.how)
        return ActResult(_("已登记为诉求 %(number)s。") % {"number": row.number})
    seat = sent.resolve_seat_id()
    if how == "hand":
        actions.request_floor(item=item, seat=seat, side=side, **sent.how)
        return ActResult(_("排上队了。"))
    if how == "opinion":
        actions.record_opinion(item=item, seat=seat, side=side, text=data["words"], **sent.how)
        return ActResult(_("意见已记录。"))
    speech, asked = _find_floor_request(sent, seat)
    actions.record_speech(
        item=item,
        seat=seat,
        side=data["side"] or asked or Side.ASK,
        seconds=data["seconds"] or 0,
        gist=data["words"],
        speech=speech,
        **sent.how,
    )
    return ActResult(_("发言已记录。"))


def _find_floor_request(sent: SubmittedAct, seat: UUID) -> tuple[UUID | None, str]:
    """Return a seat's pending request for the floor on the current item, and the side it named."""
    for name, speech in load_room_state(sent.meeting).speeches.items():
        if (speech.item, speech.seat, speech.state) == (sent.item, str(seat), "asked"):
            return UUID(name), speech.side
    return None, ""


def _handle_withdraw_floor_request(sent: SubmittedAct) -> ActResult:
    actions.withdraw_floor_request(speech=sent.data["speech"], **sent.how)
    return ActResult(_("不说了，手放下了。"))


def _get_target_motion_id(sent: SubmittedAct) -> UUID:
    """Return the motion named in the form, else the pending amendment or main motion of the item."""
    if sent.data["motion"]:
        return UUID(str(sent.data["motion"]))
    room = load_room_state(sent.meeting)
    main = room.find_pending_motion(sent.item)
    if not main:
        raise Refusal(_("这个议题还没有人提动议。"))
    return UUID((room.list_pending_amendments(main) or [main])[0])


def _handle_propose_motion(sent: SubmittedAct) -> ActResult:
    who = sent.resolve_seat_id() if sent.data["seat"] or sent.data["who"] else None
    actions.propose_motion(item=sent.item, text=sent.data["text"], mover=who, amends=sent.data["motion"], **sent.how)
    return ActResult(_("动议已记录，等待附议。"))


def _handle_second_motion(sent: SubmittedAct) -> ActResult:
    actions.second_motion(motion=_get_target_motion_id(sent), seat=sent.resolve_seat_id(), **sent.how)
    return ActResult(_("有人附议了。"))


def _handle_reword_motion(sent: SubmittedAct) -> ActResult:
    actions.reword_motion(motion=_get_target_motion_id(sent), text=sent.data["text"], **sent.how)
    return ActResult(_("动议改好了，原来的话台账里还有。"))


def _handle_withdraw_motion(sent: SubmittedAct) -> ActResult:
    actions.withdraw_motion(motion=_get_target_motion_id(sent), **sent.how)
    return ActResult(_("动议撤回了。"))


def _handle_close_debate(sent: SubmittedAct) -> ActResult:
    actions.close_debate(motion=_get_target_motion_id(sent), **sent.how)
    return ActResult(_("讨论完了，请表决。"))


def _handle_vote_count(sent: SubmittedAct) -> ActResult:
    with write_to_register(by=sent.by, now=sent.now):  # the question takes the count back
        row = actions.record_vote_count(motion=_get_target_motion_id(sent), counts=sent.data["counts"], **sent.how)
        confirm_missing_votes(row, sent.data["pick"])
    return ActResult(_("表决：%(said)s") % {"said": row.get_state_display()})


def _handle_spending_options(sent: SubmittedAct) -> ActResult:
    data = sent.data
    money = amounts.parse_amount(data["money"])
    options = amounts.parse_costed_options(data["text"], money)
    actions.set_spending_options(
        item=sent.item, money=money, options=options, most=data["most"] or 0, anew=data["anew"], **sent.how
    )
    return ActResult(_("列好了，请大家勾。"))


def _handle_option_ballots(sent: SubmittedAct) -> ActResult:
    slips = actions.record_option_ballots(item=sent.item, text=sent.data["text"], **sent.how).slips
    return ActResult(
        _("第 %(n)s 张：%(ticks)s") % {"n": len(slips), "ticks": format_option_ballot(slips[-1] if slips else ())}
    )


def _handle_ballot_correction(sent: SubmittedAct) -> ActResult:
    actions.correct_option_ballot(item=sent.item, slip=sent.data["slip"], text=sent.data["text"], **sent.how)
    return ActResult(_("改好了。"))


def _handle_appraisal(sent: SubmittedAct) -> ActResult:
    data = sent.data
    answers = {name: data[name] for name in ("duty", "heard", "solved", "satisfied")}
    actions.record_appraisal(item=sent.item, seat=sent.resolve_seat_id(), **answers, **sent.how)
    return ActResult(_("评议已记录。"))


def _handle_item_result(sent: SubmittedAct) -> ActResult:
    if load_room_state(sent.meeting).find_pending_motion(
        sent.item
    ):  # a settled item takes no vote, and the meeting could never end
        raise Refusal(_("这个议题还有动议没有表决。请先表决，或者在“修正、撤回”里撤回。"))
    text = sent.data["text"] or (_("没有议到，留到下次。") if sent.data["postponed"] else "")
    meetings.record_item_result(order=sent.item, text=text, postponed=sent.data["postponed"], **sent.how)
    return ActResult(_("结果已记录。"))


def _handle_close_meeting(sent: SubmittedAct) -> ActResult:
    meetings.close_meeting(summary=sent.data["summary"], **sent.how)
    return ActResult(_("散会了。纪要在会议的页面上写。"))


ROOM_HANDLERS: dict[str, tuple[type[django_forms.Form], Callable[[SubmittedAct], ActResult]]] = {
    "come": (forms.MeetingSignInForm, sign_in.handle_sign_in),
    "card": (forms.CardPhotoForm, sign_in.handle_card_sign_in),
    "unit": (forms.UnitSignInForm, sign_in.handle_unit_sign_in),
    "proxy": (forms.ProxyForm, sign_in.handle_proxy_sign_in),
    "sheet": (forms.SignInSheetForm, sign_in.handle_sign_in_sheet),
    "went": (forms.AttendeeForm, _handle_sign_out),
    "back": (forms.AttendeeForm, _handle_attendee_return),
    "chair": (forms.AttendeeForm, _handle_take_chair),
    "aside": (forms.AttendeeForm, _handle_recusal),
    "open": (forms.ActForm, _handle_open_session),
    "break": (forms.ActForm, _handle_break_off_meeting),
    "say": (forms.ContributionForm, _handle_contribution),
    "waive": (forms.SpeechForm, _handle_withdraw_floor_request),
    "move": (forms.MotionForm, _handle_propose_motion),
    "second": (forms.MotionForm, _handle_second_motion),
    "reword": (forms.MotionForm, _handle_reword_motion),
    "withdraw": (forms.MotionForm, _handle_withdraw_motion),
    "vote": (forms.MotionForm, _handle_close_debate),
    "count": (forms.VoteCountForm, _handle_vote_count),
    "options": (forms.SpendingOptionsForm, _handle_spending_options),
    "slips": (forms.OptionBallotsForm, _handle_option_ballots),
    "slip": (forms.BallotCorrectionForm, _handle_ballot_correction),
    "appraise": (forms.AppraiseForm, _handle_appraisal),
    "result": (forms.ItemResultForm, _handle_item_result),
    "end": (forms.CloseMeetingForm, _handle_close_meeting),
}
