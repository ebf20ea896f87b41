"""Handlers for the forms of the meeting room page, each calling one action."""

from __future__ import annotations

from collections.abc import Callable
from uuid import UUID

from django import forms as django_forms
from django.utils.translation import gettext as _

from mulin.apps.deliberation import actions
from mulin.apps.deliberation.desk import coming
from mulin.apps.deliberation.desk.counts import ask_about_missing
from mulin.apps.deliberation.desk.sent import Done, Sent
from mulin.apps.deliberation.forms import room as forms
from mulin.apps.deliberation.models import Side
from mulin.apps.deliberation.queries.room import room_of
from mulin.apps.deliberation.queries.ticking import slip_words
from mulin.core import costs
from mulin.core.meetings import actions as meetings
from mulin.core.records.writing import write_to_register
from mulin.core.refusals import Refusal


def _went(sent: Sent) -> Done:
    row = meetings.sign_out_attendee(seat=sent.seat(), **sent.how)
    return Done(_("%(name)s 走了。") % {"name": row.name})


def _back(sent: Sent) -> Done:
    row = meetings.record_attendee_return(seat=sent.seat(), **sent.how)
    return Done(_("%(name)s 回来了。") % {"name": row.name})


def _chair(sent: Sent) -> Done:
    meetings.record_meeting_chair(seat=sent.seat(), **sent.how)
    return Done(_("主持人已记录。"))


def _aside(sent: Sent) -> Done:
    meetings.record_attendee_recusal(seat=sent.seat(), order=sent.item, **sent.how)
    return Done(_("已登记回避，这个议题表决时不算这位。"))


def _open(sent: Sent) -> Done:
    meetings.open_meeting_sitting(**sent.how)
    return Done(_("开会了。"))


def _break(sent: Sent) -> Done:
    meetings.adjourn_without_quorum(**sent.how)
    return Done(_("人不够，今天的会不算。请另外定时间，议题都还在。"))


def _say(sent: Sent) -> Done:
    """Record a contribution as a speech, opinion or remark; without text, as a request for the floor."""
    data, item = sent.data, sent.item
    how = data["how"] or (data["usual"] or "speech" if data["words"] else "hand")
    side = data["side"] or Side.ASK
    if how == "remark":
        who = sent.seat() if data["seat"] or data["who"] else None
        row = actions.note(item=item, seat=who, words=data["words"], **sent.how)
        return Done(_("已登记为诉求 %(number)s。") % {"number": row.number})
    seat = sent.seat()
    if how == "hand":
        actions.ask(item=item, seat=seat, side=side, **sent.how)
        return Done(_("排上队了。"))
    if how == "opinion":
        actions.give(item=item, seat=seat, side=side, text=data["words"], **sent.how)
        return Done(_("意见已记录。"))
    speech, asked = _waiting(sent, seat)
    actions.speak(
        item=item,
        seat=seat,
        side=data["side"] or asked or Side.ASK,
        seconds=data["seconds"] or 0,
        gist=data["words"],
        speech=speech,
        **sent.how,
    )
    return Done(_("发言已记录。"))


def _waiting(sent: Sent, seat: UUID) -> tuple[UUID | None, str]:
    """Return a seat's pending request for the floor on the current item, and the side it named."""
    for name, speech in room_of(sent.meeting).speeches.items():
        if (speech.item, speech.seat, speech.state) == (sent.item, str(seat), "asked"):
            return UUID(name), speech.side
    return None, ""


def _waive(sent: Sent) -> Done:
    actions.waive(speech=sent.data["speech"], **sent.how)
    return Done(_("不说了，手放下了。"))


def _motion(sent: Sent) -> UUID:
    """Return the motion named in the form, else the pending amendment or main motion of the item."""
    if sent.data["motion"]:
        return UUID(str(sent.data["motion"]))
    room = room_of(sent.meeting)
    main = room.find_pending_motion(sent.item)
    if not main:
        raise Refusal(_("这个议题还没有人提动议。"))
    return UUID((room.list_pending_amendments(main) or [main])[0])


def _move(sent: Sent) -> Done:
    who = sent.seat() if sent.data["seat"] or sent.data["who"] else None
    actions.move(item=sent.item, text=sent.data["text"], mover=who, amends=sent.data["motion"], **sent.how)
    return Done(_("动议已记录，等待附议。"))


def _second(sent: Sent) -> Done:
    actions.second(motion=_motion(sent), seat=sent.seat(), **sent.how)
    return Done(_("有人附议了。"))


def _reword(sent: Sent) -> Done:
    actions.amend(motion=_motion(sent), text=sent.data["text"], **sent.how)
    return Done(_("动议改好了，原来的话台账里还有。"))


def _withdraw(sent: Sent) -> Done:
    actions.withdraw(motion=_motion(sent), **sent.how)
    return Done(_("动议撤回了。"))


def _vote(sent: Sent) -> Done:
    actions.close_debate(motion=_motion(sent), **sent.how)
    return Done(_("讨论完了，请表决。"))


def _count(sent: Sent) -> Done:
    with write_to_register(by=sent.by, now=sent.now):  # the question takes the count back
        row = actions.count(motion=_motion(sent), counts=sent.data["counts"], **sent.how)
        ask_about_missing(row, sent.data["pick"])
    return Done(_("表决：%(said)s") % {"said": row.get_state_display()})


def _options(sent: Sent) -> Done:
    data = sent.data
    money = costs.parse_amount(data["money"])
    options = costs.parse_costed_options(data["text"], money)
    actions.list_options(
        item=sent.item, money=money, options=options, most=data["most"] or 0, anew=data["anew"], **sent.how
    )
    return Done(_("列好了，请大家勾。"))


def _slips(sent: Sent) -> Done:
    slips = actions.type_slips(item=sent.item, text=sent.data["text"], **sent.how).slips
    return Done(_("第 %(n)s 张：%(ticks)s") % {"n": len(slips), "ticks": slip_words(slips[-1] if slips else ())})


def _slip(sent: Sent) -> Done:
    actions.correct_slip(item=sent.item, slip=sent.data["slip"], text=sent.data["text"], **sent.how)
    return Done(_("改好了。"))


def _appraise(sent: Sent) -> Done:
    data = sent.data
    answers = {name: data[name] for name in ("duty", "heard", "solved", "satisfied")}
    actions.appraise(item=sent.item, seat=sent.seat(), **answers, **sent.how)
    return Done(_("评议已记录。"))


def _result(sent: Sent) -> Done:
    if room_of(sent.meeting).find_pending_motion(
        sent.item
    ):  # a settled item takes no vote, and the meeting could never end
        raise Refusal(_("这个议题还有动议没有表决。请先表决，或者在“修正、撤回”里撤回。"))
    text = sent.data["text"] or (_("没有议到，留到下次。") if sent.data["postponed"] else "")
    meetings.record_item_result(order=sent.item, text=text, postponed=sent.data["postponed"], **sent.how)
    return Done(_("结果已记录。"))


def _end(sent: Sent) -> Done:
    meetings.close_meeting(summary=sent.data["summary"], **sent.how)
    return Done(_("散会了。纪要在会议的页面上写。"))


ACTS: dict[str, tuple[type[django_forms.Form], Callable[[Sent], Done]]] = {
    "come": (forms.ComingForm, coming.come),
    "card": (forms.CardForm, coming.come_by_photo),
    "unit": (forms.UnitForm, coming.come_for_unit),
    "proxy": (forms.ProxyForm, coming.come_by_proxy),
    "sheet": (forms.SheetForm, coming.sheet),
    "went": (forms.WhoForm, _went),
    "back": (forms.WhoForm, _back),
    "chair": (forms.WhoForm, _chair),
    "aside": (forms.WhoForm, _aside),
    "open": (forms.ActForm, _open),
    "break": (forms.ActForm, _break),
    "say": (forms.SayForm, _say),
    "waive": (forms.SpeechForm, _waive),
    "move": (forms.MotionForm, _move),
    "second": (forms.MotionForm, _second),
    "reword": (forms.MotionForm, _reword),
    "withdraw": (forms.MotionForm, _withdraw),
    "vote": (forms.MotionForm, _vote),
    "count": (forms.CountForm, _count),
    "options": (forms.OptionsForm, _options),
    "slips": (forms.SlipsForm, _slips),
    "slip": (forms.SlipForm, _slip),
    "appraise": (forms.AppraiseForm, _appraise),
    "result": (forms.ResultForm, _result),
    "end": (forms.EndForm, _end),
}
