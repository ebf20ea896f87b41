"""Who may call each action of meetings.

`who_may` gives each action a rule. In a rule, a word with a dot is a permission, and any other name is a party: a
person whom the test has added with `s.party`. A party whom a rule does not name must be refused that action.

`s.do(action, by=...)` is the assertion. It first tries the call as every party, and as staff who just lack the
permission, checks each outcome against the rule and rolls it back. Then it makes the call for real as `by`. An action
that is called directly, with `**s.system`, only sets the scene.
"""

from __future__ import annotations

from datetime import date, timedelta
from functools import partial

from mulin.core.groups.actions import add_group_member, appoint_to_office, create_group
from mulin.core.meetings import actions
from mulin.core.meetings.actions import invitations, procedures, recording
from tests.actions.permission_lines import Step
from tests.actions.scenarios import Scene, who_may

CALLER = "meeting.call"
# Another test requires every action to have a rule or to be listed here. A `Step` checks no permission itself, and
# names a caller that does.
UNCHECKED = {actions.request_meeting: Step(actions.cancel_meeting)}


@who_may(
    {
        actions.create_meeting: CALLER,
        actions.add_agenda_item: CALLER,
        actions.correct_agenda_item: CALLER,
        actions.remove_agenda_item: CALLER,
        actions.classify_agenda_item: CALLER,
        actions.call_meeting: CALLER,
        actions.add_to_meeting_roll: CALLER,
        actions.set_roll_name_public: CALLER,
        actions.remove_from_meeting_roll: CALLER,
        actions.invite_to_meeting: CALLER,
        actions.answer_invitation: "meeting.call or invited unit",
        actions.publish_agenda_item_material: CALLER,
        actions.record_notice_posted: CALLER,
        actions.cancel_meeting: CALLER,
        actions.record_mediation_consent: CALLER,
        procedures.create_procedure_version: "rules.set anywhere",
        procedures.override_procedure_locally: CALLER,
    }
)
def test_who_may_prepare_a_meeting(s: Scene) -> None:
    open_meeting = partial(s.do, actions.create_meeting, title="停车", place=s.world.gh, by=s.secretary)
    meeting = open_meeting(procedure="council", convenor=s.world.committee)
    do = partial(s.do, number=meeting.thread.number, by=s.secretary)
    s.party("invited unit", s.world.unit)
    s.party("member", s.world.wang)  # being on the roll must allow her none of these actions

    do(actions.add_agenda_item, title="北门装道闸")
    actions.add_agenda_item(number=meeting.thread.number, title="路灯", **s.system)
    do(actions.correct_agenda_item, order=1, title="南门装道闸")
    do(actions.remove_agenda_item, order=2, reason="下次再议")
    do(actions.classify_agenda_item, order=1, subject="everyday")
    do(actions.call_meeting, starts_at=s.now + timedelta(days=9), room="二楼")

    roll_lines = [actions.NewRollLine("member", person) for person in (s.world.wang, s.world.li)]
    wangs_line, lis_line = do(actions.add_to_meeting_roll, lines=roll_lines)
    do(actions.set_roll_name_public, listed=wangs_line.uuid, named=True)
    do(actions.remove_from_meeting_roll, listed=lis_line.uuid)

    invitation = do(actions.invite_to_meeting, unit=s.world.property)
    do(actions.answer_invitation, invited=invitation.uuid, answer="comes")
    do(actions.publish_agenda_item_material, order=1, text="两种报价")
    do(actions.record_notice_posted, posted_at=s.now, where="东门")
    do(actions.cancel_meeting, reason="改期")

    mediation = open_meeting(procedure="mediation")
    do(actions.record_mediation_consent, number=mediation.thread.number, given=True)

    version_fields = {"code": "council", "starts_on": s.today + timedelta(days=30), "source": "街道的办法"}
    s.do(procedures.create_procedure_version, figures={"notice_days": 8}, **version_fields, by=s.clerk)
    s.do(
        procedures.override_procedure_locally,
        place=s.world.gh,
        figures={"notice_days": 9},
        **version_fields,
        by=s.secretary,
    )


@who_may(
    {
        actions.sign_in_attendee: CALLER,
        actions.record_sign_in_sheet: CALLER,
        actions.reassign_meeting_sign_in: CALLER,
        actions.remove_sign_in: CALLER,
        actions.record_meeting_chair: CALLER,
        actions.open_meeting_sitting: CALLER,
        actions.record_attendee_recusal: CALLER,
        actions.sign_out_attendee: CALLER,
        actions.record_attendee_return: CALLER,
        actions.record_agenda_item_result: CALLER,
        actions.close_meeting: CALLER,
        actions.post_minutes: CALLER,
        actions.object_to_minutes: CALLER,
        actions.confirm_minutes: CALLER,
        actions.annotate_minutes: CALLER,
        actions.adjourn_without_quorum: CALLER,
    }
)
def test_who_may_hold_a_meeting(s: Scene) -> None:
    shared_facts = {"title": "停车", "place": s.world.gh, "convenor": s.world.committee, **s.system}
    talk = actions.create_meeting(procedure="talk", **shared_facts)
    council = actions.create_meeting(procedure="council", **shared_facts)
    for meeting, days in ((talk, 9), (council, 60)):
        meeting_args = {"number": meeting.thread.number, **s.system}
        actions.add_agenda_item(title="北门装道闸", **meeting_args)
        actions.call_meeting(starts_at=s.now + timedelta(days=days), room="二楼", **meeting_args)
        actions.record_notice_posted(posted_at=s.now, where="东门", **meeting_args)

    council_roll = [actions.NewRollLine("member", name=name) for name in "甲乙丙"]
    actions.add_to_meeting_roll(number=council.thread.number, lines=council_roll, **s.system)
    head = appoint_to_office(
        group=s.world.committee, title="主任", holder_name="俞主任", starts_on=date(2024, 1, 1), **s.system
    )
    s.party("attendee", s.world.wang)  # attending must allow her none of these actions

    s.wait(days=9)
    do = partial(s.do, number=talk.thread.number, by=s.secretary)
    chair = do(actions.sign_in_attendee, office=head).uuid
    seat, mistaken_seat = do(
        actions.record_sign_in_sheet, lines=[actions.SignInLine(person=s.world.li), actions.SignInLine(name="签错的")]
    )
    do(actions.reassign_meeting_sign_in, seat=seat.uuid, person=s.world.wang)
    do(actions.remove_sign_in, seat=mistaken_seat.uuid)
    do(actions.record_meeting_chair, seat=chair)

    do(actions.open_meeting_sitting)
    do(actions.record_attendee_recusal, seat=seat.uuid, order=1)
    do(actions.sign_out_attendee, seat=seat.uuid, now=s.wait(minutes=5))
    do(actions.record_attendee_return, seat=seat.uuid, now=s.wait(minutes=5))
    do(actions.record_agenda_item_result, order=1, text="先试一个月")
    do(actions.close_meeting)

    do(actions.post_minutes, text="先试一个月。")
    do(actions.object_to_minutes, seat=seat.uuid, text="是两个月")
    s.wait(days=30)
    do(actions.confirm_minutes, version=1, signed=[chair])
    do(actions.annotate_minutes, text="后来改成两个月")

    # The council's day has come, and nobody of its roll is there.
    do(actions.adjourn_without_quorum, number=council.thread.number, now=s.wait(days=21, hours=1))


@who_may(
    {
        recording.record_past_meeting: CALLER,
        recording.replace_attendance: CALLER,
        recording.withdraw_recorded_meeting: CALLER,
    }
)
def test_who_may_record_a_past_meeting(s: Scene) -> None:
    past = recording.PastMeeting(kind="talk", title="恳谈会", starts_at=s.now - timedelta(days=1), place=s.world.gh)
    meeting = s.do(recording.record_past_meeting, past=past, by=s.secretary)
    s.do(recording.replace_attendance, number=meeting.thread.number, past=past, by=s.secretary)
    s.do(recording.withdraw_recorded_meeting, number=meeting.thread.number, by=s.secretary)


@who_may({invitations.enlist_branch_members: CALLER})
def test_who_may_enlist_branch_members(s: Scene) -> None:
    branch = create_group(key="GH:branch", kind="branch", name="党支部", place=s.world.gh, **s.system)
    add_group_member(group=branch, person=s.world.wang, **s.system)
    meeting = actions.create_meeting(
        procedure="party_council", title="议事会", place=s.world.gh, convenor=branch, **s.system
    )
    # `succeeded=len`: a call counts as accepted only if it returns somebody whom it enlisted.
    s.do(invitations.enlist_branch_members, number=meeting.thread.number, succeeded=len, by=s.secretary)
