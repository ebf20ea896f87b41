"""Who may call each action of meetings."""

from __future__ import annotations

from datetime import date, timedelta
from functools import partial

from mulin.core.groups.actions import appoint
from mulin.core.meetings import actions
from mulin.core.meetings.actions import procedures
from tests.actions.lines import Step
from tests.actions.scene import Scene, who_may

CALLER = "meeting.call"
UNCHECKED = {actions.want: Step(actions.cancel)}


@who_may(
    {
        actions.open_meeting: CALLER,
        actions.add_item: CALLER,
        actions.correct_item: CALLER,
        actions.strike_item: CALLER,
        actions.classify: CALLER,
        actions.call: CALLER,
        actions.enlist: CALLER,
        actions.publish_name: CALLER,
        actions.strike_off: CALLER,
        actions.invite: CALLER,
        actions.answer_invitation: "meeting.call or invited unit",
        actions.send_material: CALLER,
        actions.post_notice: CALLER,
        actions.cancel: CALLER,
        actions.note_consent: CALLER,
        procedures.set_procedure: "rules.set anywhere",
        procedures.set_local_figures: CALLER,
    }
)
def test_calling_a_meeting(s: Scene) -> None:
    open_meeting = partial(s.do, actions.open_meeting, title="停车", place=s.world.gh, by=s.secretary)
    row = open_meeting(procedure="council", convenor=s.world.committee)
    do = partial(s.do, number=row.thread.number, by=s.secretary)
    s.party("invited unit", s.world.unit)
    s.party("member", s.world.wang)
    do(actions.add_item, title="北门装道闸")
    actions.add_item(number=row.thread.number, title="路灯", **s.system)
    do(actions.correct_item, order=1, title="南门装道闸")
    do(actions.strike_item, order=2, reason="下次再议")
    do(actions.classify, order=1, subject="everyday")
    do(actions.call, starts_at=s.now + timedelta(days=9), room="二楼")
    hers, other = do(actions.enlist, lines=[actions.Entitled("member", one) for one in (s.world.wang, s.world.li)])
    do(actions.publish_name, listed=hers.uuid, named=True)
    do(actions.strike_off, listed=other.uuid)
    do(actions.answer_invitation, invited=do(actions.invite, unit=s.world.property).uuid, answer="comes")
    do(actions.send_material, order=1, text="两种报价")
    do(actions.post_notice, posted_at=s.now, where="东门")
    do(actions.cancel, reason="改期")
    do(actions.note_consent, number=open_meeting(procedure="mediation").thread.number, given=True)

    dated = {"code": "council", "starts_on": s.today + timedelta(days=30), "source": "街道的办法"}
    s.do(procedures.set_procedure, figures={"notice_days": 8}, **dated, by=s.clerk)
    s.do(procedures.set_local_figures, place=s.world.gh, figures={"notice_days": 9}, **dated, by=s.secretary)


@who_may(
    {
        actions.sign_in: CALLER,
        actions.sign_in_sheet: CALLER,
        actions.put_right: CALLER,
        actions.strike_sign_in: CALLER,
        actions.take_chair: CALLER,
        actions.open_session: CALLER,
        actions.stand_aside: CALLER,
        actions.sign_out: CALLER,
        actions.come_back: CALLER,
        actions.dispose: CALLER,
        actions.close: CALLER,
        actions.post_minutes: CALLER,
        actions.object_to_minutes: CALLER,
        actions.confirm_minutes: CALLER,
        actions.annotate: CALLER,
        actions.break_off: CALLER,
    }
)
def test_holding_a_meeting(s: Scene) -> None:
    talk, council = (
        actions.open_meeting(procedure=code, title="停车", place=s.world.gh, convenor=s.world.committee, **s.system)
        for code in ("talk", "council")
    )
    for row, days in ((talk, 9), (council, 60)):
        how = {"number": row.thread.number, **s.system}
        actions.add_item(title="北门装道闸", **how)
        actions.call(starts_at=s.now + timedelta(days=days), room="二楼", **how)
        actions.post_notice(posted_at=s.now, where="东门", **how)
    actions.enlist(lines=[actions.Entitled("member", name=name) for name in "甲乙丙"], **how)
    head = appoint(group=s.world.committee, title="主任", holder_name="俞主任", starts_on=date(2024, 1, 1), **s.system)
    s.party("attendee", s.world.wang)

    s.wait(days=9)
    do = partial(s.do, number=talk.thread.number, by=s.secretary)
    chair = do(actions.sign_in, office=head).uuid
    hers, wrong = do(actions.sign_in_sheet, lines=[actions.Coming(person=s.world.li), actions.Coming(name="签错的")])
    do(actions.put_right, seat=hers.uuid, person=s.world.wang)
    do(actions.strike_sign_in, seat=wrong.uuid)
    do(actions.take_chair, seat=chair)
    do(actions.open_session)
    do(actions.stand_aside, seat=hers.uuid, order=1)
    do(actions.sign_out, seat=hers.uuid, now=s.wait(minutes=5))
    do(actions.come_back, seat=hers.uuid, now=s.wait(minutes=5))
    do(actions.dispose, order=1, text="先试一个月")
    do(actions.close)
    do(actions.post_minutes, text="先试一个月。")
    do(actions.object_to_minutes, seat=hers.uuid, text="是两个月")
    s.wait(days=30)
    do(actions.confirm_minutes, version=1, signed=[chair])
    do(actions.annotate, text="后来改成两个月")
    do(actions.break_off, number=council.thread.number, now=s.wait(days=21, hours=1))
