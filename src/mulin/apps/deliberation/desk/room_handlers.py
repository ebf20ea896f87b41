"""Handlers for the forms of the meeting room page, each calling one action."""

from __future__ import annotations

from collections.abc import Callable
from uuid import UUID

from django import forms as django_forms
from django.utils.translation import gettext as _

from mulin.apps.deliberation import actions
from mulin.apps.deliberation.desk import sign_in
from mulin.apps.deliberation.desk.room_public_texts import read_public_text, require_details_confirmed
from mulin.apps.deliberation.desk.submissions import RoomActionResult, RoomSubmission
from mulin.apps.deliberation.desk.vote_counts import require_vote_shortfall_confirmed
from mulin.apps.deliberation.forms import room as forms
from mulin.apps.deliberation.models import Side
from mulin.apps.deliberation.queries.option_ballots import format_option_ballot
from mulin.apps.deliberation.queries.room import load_meeting_room_state
from mulin.core.meetings import actions as meetings
from mulin.core.parsing import amounts
from mulin.core.records.writing import write_to_register
from mulin.core.refusals import Refusal


def _handle_sign_out(submission: RoomSubmission) -> RoomActionResult:
    attendee = meetings.sign_out_attendee(seat=submission.resolve_seat_id(), **submission.action_kwargs)
    return RoomActionResult(_("%(name)s 已离场。") % {"name": attendee.name})


def _handle_attendee_return(submission: RoomSubmission) -> RoomActionResult:
    attendee = meetings.record_attendee_return(seat=submission.resolve_seat_id(), **submission.action_kwargs)
    return RoomActionResult(_("%(name)s 已返回会场。") % {"name": attendee.name})


def _handle_set_meeting_chairperson(submission: RoomSubmission) -> RoomActionResult:
    meetings.record_meeting_chair(seat=submission.resolve_seat_id(), **submission.action_kwargs)
    return RoomActionResult(_("已设置主持人。"))


def _handle_recusal(submission: RoomSubmission) -> RoomActionResult:
    meetings.record_attendee_recusal(
        seat=submission.resolve_seat_id(), order=submission.item, **submission.action_kwargs
    )
    return RoomActionResult(_("已登记回避，此人不计入该议题的表决人数。"))


def _handle_open_meeting_session(submission: RoomSubmission) -> RoomActionResult:
    meetings.open_meeting_sitting(**submission.action_kwargs)
    return RoomActionResult(_("会议已开始。"))


def _handle_break_off_meeting(submission: RoomSubmission) -> RoomActionResult:
    meetings.adjourn_without_quorum(**submission.action_kwargs)
    return RoomActionResult(_("到会人数不足，本次会议中止。议题已保留，请另定时间。"))


def _resolve_optional_seat_id(submission: RoomSubmission) -> UUID | None:
    """Return the seat that the form names, or None if it names nobody."""
    if submission.data["seat"] or submission.data["who"]:
        return submission.resolve_seat_id()
    return None


def _handle_speech_opinion_or_remark(submission: RoomSubmission) -> RoomActionResult:
    """Record an attendee's words as a speech, opinion or remark; without text, as a request to speak."""
    data = submission.data
    item = submission.item
    chosen_kind = data["how"]
    meeting_default_kind = data["usual"]
    if chosen_kind:
        kind = chosen_kind
    elif data["words"]:
        kind = meeting_default_kind or "speech"
    else:
        kind = "hand"  # a raised hand

    if kind == "remark":
        speaker_seat = _resolve_optional_seat_id(submission)
        remark = actions.record_meeting_remark(
            item=item, seat=speaker_seat, words=data["words"], **submission.action_kwargs
        )
        return RoomActionResult(_("已登记为诉求 %(number)s。") % {"number": remark.number})

    side = data["side"] or Side.ASK
    seat = submission.resolve_seat_id()
    if kind == "hand":
        actions.request_floor(item=item, seat=seat, side=side, **submission.action_kwargs)
        return RoomActionResult(_("已加入发言队列。"))

    # The buttons of a question send the form as its main button does, so only words sent that way can be asked about.
    if kind == (meeting_default_kind or "speech"):
        require_details_confirmed(submission, "words")
    if kind == "opinion":
        actions.record_opinion(item=item, seat=seat, side=side, text=data["words"], **submission.action_kwargs)
        return RoomActionResult(_("意见已记录。"))

    return _record_speech(submission, seat)


def _record_speech(submission: RoomSubmission, seat: UUID) -> RoomActionResult:
    """Record a speech; if its speaker asked for the floor, it answers that request and defaults to its side."""
    data = submission.data
    speech, requested_side = _find_floor_request(submission, seat)
    speech_side = data["side"] or requested_side
    actions.record_speech(
        item=submission.item,
        seat=seat,
        side=speech_side or Side.ASK,
        seconds=data["seconds"] or 0,
        gist=data["words"],
        speech=speech,
        **submission.action_kwargs,
    )
    return RoomActionResult(_("发言已记录。"))


def _find_floor_request(submission: RoomSubmission, seat: UUID) -> tuple[UUID | None, str]:
    """Return an attendee's pending request to speak on the current agenda item, and the side it named."""
    for speech_id, speech in load_meeting_room_state(submission.meeting).speeches.items():
        if speech.item == submission.item and speech.seat == str(seat) and speech.state == "asked":
            return UUID(speech_id), speech.side
    return None, ""


def _handle_withdraw_floor_request(submission: RoomSubmission) -> RoomActionResult:
    actions.withdraw_floor_request(speech=submission.data["speech"], **submission.action_kwargs)
    return RoomActionResult(_("已取消发言。"))


def _get_target_motion_id(submission: RoomSubmission) -> UUID:
    """Return the motion named in the form, else the pending amendment or main motion of the item."""
    if submission.data["motion"]:
        return UUID(str(submission.data["motion"]))

    room = load_meeting_room_state(submission.meeting)
    main_motion = room.find_pending_motion(submission.item)
    if not main_motion:
        raise Refusal(_("该议题暂无动议。"))

    amendments = room.list_pending_amendments(main_motion)
    if amendments:
        return UUID(amendments[0])
    return UUID(main_motion)


def _handle_propose_motion(submission: RoomSubmission) -> RoomActionResult:
    mover_seat = _resolve_optional_seat_id(submission)
    # An amendment shares its form with rewording, to which the buttons of a question would send it.
    is_amendment = bool(submission.data["motion"])
    actions.propose_motion(
        item=submission.item,
        text=submission.data["text"] if is_amendment else read_public_text(submission, "text"),
        mover=mover_seat,
        amends=submission.data["motion"],
        **submission.action_kwargs,
    )
    return RoomActionResult(_("动议已记录，等待附议。"))


def _handle_second_motion(submission: RoomSubmission) -> RoomActionResult:
    actions.second_motion(
        motion=_get_target_motion_id(submission), seat=submission.resolve_seat_id(), **submission.action_kwargs
    )
    return RoomActionResult(_("附议已记录。"))


def _handle_reword_motion(submission: RoomSubmission) -> RoomActionResult:
    actions.reword_motion(
        motion=_get_target_motion_id(submission), text=read_public_text(submission, "text"), **submission.action_kwargs
    )
    return RoomActionResult(_("动议已修改，原文保留在公开台账中。"))


def _handle_withdraw_motion(submission: RoomSubmission) -> RoomActionResult:
    actions.withdraw_motion(motion=_get_target_motion_id(submission), **submission.action_kwargs)
    return RoomActionResult(_("动议已撤回。"))


def _handle_close_debate(submission: RoomSubmission) -> RoomActionResult:
    actions.close_debate(motion=_get_target_motion_id(submission), **submission.action_kwargs)
    return RoomActionResult(_("讨论已结束，请表决。"))


def _handle_vote_count(submission: RoomSubmission) -> RoomActionResult:
    # One transaction around both calls: asking about missing votes raises, which rolls the count back.
    with write_to_register(by=submission.by, now=submission.now):
        motion = actions.record_vote_count(
            motion=_get_target_motion_id(submission), counts=submission.data["counts"], **submission.action_kwargs
        )
        require_vote_shortfall_confirmed(motion, answer=submission.data["pick"])
    return RoomActionResult(_("表决：%(said)s") % {"said": motion.get_state_display()})


def _handle_set_spending_options(submission: RoomSubmission) -> RoomActionResult:
    data = submission.data
    money = amounts.parse_amount(data["money"])
    options = amounts.parse_costed_options(data["text"], money)
    actions.set_spending_options(
        item=submission.item,
        money=money,
        options=options,
        most=data["most"] or 0,  # how many options one ballot may tick; 0 is no limit
        anew=data["anew"],  # discard the earlier ballots
        **submission.action_kwargs,
    )
    return RoomActionResult(_("选项已保存，请组织勾选。"))


def _handle_spending_option_ballots(submission: RoomSubmission) -> RoomActionResult:
    poll = actions.record_option_ballots(item=submission.item, text=submission.data["text"], **submission.action_kwargs)
    last_ballot = poll.slips[-1] if poll.slips else ()
    return RoomActionResult(
        _("第 %(n)s 张：%(ticks)s") % {"n": len(poll.slips), "ticks": format_option_ballot(last_ballot)}
    )


def _handle_ballot_correction(submission: RoomSubmission) -> RoomActionResult:
    actions.correct_option_ballot(
        item=submission.item, slip=submission.data["slip"], text=submission.data["text"], **submission.action_kwargs
    )
    return RoomActionResult(_("已更正。"))


def _handle_duty_appraisal(submission: RoomSubmission) -> RoomActionResult:
    data = submission.data
    answers = {name: data[name] for name in ("duty", "heard", "solved", "satisfied")}
    actions.record_duty_appraisal(
        item=submission.item, seat=submission.resolve_seat_id(), **answers, **submission.action_kwargs
    )
    return RoomActionResult(_("评议已记录。"))


def _handle_agenda_item_result(submission: RoomSubmission) -> RoomActionResult:
    # A settled item takes no vote, so its pending motion would keep the meeting from ever closing.
    if load_meeting_room_state(submission.meeting).find_pending_motion(submission.item):
        raise Refusal(_("该议题还有动议未表决。请先表决，或在“修正、撤回”中撤回。"))

    text = read_public_text(submission, "text")
    if not text and submission.data["postponed"]:
        text = _("本次未审议，留待下次会议。")
    meetings.record_agenda_item_result(
        order=submission.item, text=text, postponed=submission.data["postponed"], **submission.action_kwargs
    )
    return RoomActionResult(_("结果已记录。"))


def _handle_close_meeting(submission: RoomSubmission) -> RoomActionResult:
    meetings.close_meeting(summary=read_public_text(submission, "summary"), **submission.action_kwargs)
    return RoomActionResult(_("已散会，请到会议详情页撰写纪要。"))


# The form and the handler for each action name in the URL.
ROOM_HANDLERS: dict[str, tuple[type[django_forms.Form], Callable[[RoomSubmission], RoomActionResult]]] = {
    "come": (forms.MeetingSignInForm, sign_in.handle_sign_in),
    "card": (forms.CardPhotoForm, sign_in.handle_card_sign_in),
    "unit": (forms.UnitSignInForm, sign_in.handle_unit_sign_in),
    "proxy": (forms.ProxyForm, sign_in.handle_proxy_sign_in),
    "sheet": (forms.SignInSheetForm, sign_in.handle_sign_in_sheet),
    "went": (forms.AttendeeForm, _handle_sign_out),
    "back": (forms.AttendeeForm, _handle_attendee_return),
    "chair": (forms.AttendeeForm, _handle_set_meeting_chairperson),
    "aside": (forms.AttendeeForm, _handle_recusal),
    "open": (forms.ActForm, _handle_open_meeting_session),
    "break": (forms.ActForm, _handle_break_off_meeting),
    "say": (forms.ContributionForm, _handle_speech_opinion_or_remark),
    "waive": (forms.SpeechForm, _handle_withdraw_floor_request),
    "move": (forms.MotionForm, _handle_propose_motion),
    "second": (forms.MotionForm, _handle_second_motion),
    "reword": (forms.MotionForm, _handle_reword_motion),
    "withdraw": (forms.MotionForm, _handle_withdraw_motion),
    "vote": (forms.MotionForm, _handle_close_debate),
    "count": (forms.VoteCountForm, _handle_vote_count),
    "options": (forms.SpendingOptionsForm, _handle_set_spending_options),
    "slips": (forms.OptionBallotsForm, _handle_spending_option_ballots),
    "slip": (forms.BallotCorrectionForm, _handle_ballot_correction),
    "appraise": (forms.AppraiseForm, _handle_duty_appraisal),
    "result": (forms.ItemResultForm, _handle_agenda_item_result),
    "end": (forms.CloseMeetingForm, _handle_close_meeting),
}
