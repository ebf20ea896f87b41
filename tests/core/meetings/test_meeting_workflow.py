"""A meeting that follows a procedure, from the call to the confirmed minutes, through the real actions."""

import hashlib
from datetime import timedelta
from uuid import uuid4

import pytest

from mulin.core.meetings import actions, queries
from mulin.core.meetings.models import Attendance, Invitation, Listed, Minutes, Objection, ProcedureVersion
from mulin.core.people import personal_data
from mulin.core.records import checks, entry_text, retention
from mulin.core.records.models import Attachment, Entry, Sealed
from mulin.core.records.writing import load_thread_entries
from mulin.core.refusals import Changed, Refusal
from tests.core.meetings.council_setup import START, at_minute, call_council
from tests.core.meetings.headcount import compute_meeting_headcount
from tests.core.street_setup import NOW, SYSTEM
from tests.world import build_jpeg

pytestmark = pytest.mark.django_db


def assert_integrity():
    assert list(checks.run_integrity_checks()) == []


def test_a_council_loses_its_quorum_is_called_again_and_decides():
    # The sitting opens with 14 of 21 members, exactly the quorum.
    hall = call_council()
    hall.sign_in(*hall.people[:14])
    hall.run_action(actions.record_meeting_chair, at_minute(-1), seat=hall.seats[hall.people[0]])
    state = hall.run_action(actions.open_meeting_sitting, at_minute(0))

    assert state.phase == "open"
    assert queries.list_procedure_violations(hall.row, "vote", at_minute(41), item=1) == []
    with pytest.raises(Refusal, match="已达法定人数"):
        hall.run_action(actions.adjourn_without_quorum, at_minute(41))

    # One member leaves, and the sitting is adjourned.
    hall.run_action(actions.sign_out_attendee, at_minute(42), seat=hall.seats[hall.people[13]])
    (quorum_violation,) = queries.list_procedure_violations(hall.row, "vote", at_minute(50), item=1)
    assert quorum_violation.words == "19:42 起不足法定人数：应到 21 人，在场 13 人，至少需 14 人。"

    state = hall.run_action(actions.adjourn_without_quorum, at_minute(50))
    broken_sitting = state.broken[0]
    assert (broken_sitting.entitled, broken_sitting.present) == (21, 13)
    assert hall.row.state == "inquorate"
    assert_integrity()

    with pytest.raises(Refusal, match="另定时间"):
        hall.run_action(actions.sign_in_attendee, at_minute(55), person=hall.people[20])

    # The second sitting keeps the agenda but needs a notice of its own.
    second_start = START + timedelta(days=7)
    hall.run_action(actions.call_meeting, at_minute(60), starts_at=second_start, room="二楼")
    assert list(hall.row.agenda.values_list("title", flat=True)) == ["北门装道闸"]
    assert queries.load_meeting_state(hall.row).sitting == 2
    with pytest.raises(Refusal, match="目前没有张贴记录"):
        hall.run_action(actions.open_meeting_sitting, second_start)

    hall.run_action(actions.record_notice_posted, at_minute(70), posted_at=at_minute(70), where="东门宣传栏")
    for person in hall.people:
        hall.run_action(actions.sign_in_attendee, second_start, person=person)
    assert compute_meeting_headcount(hall.row, second_start).words() == "应到 21 人，在场 21 人"

    hall.run_action(actions.open_meeting_sitting, second_start)
    hall.run_action(actions.record_agenda_item_result, second_start + timedelta(hours=1), order=1, text="装刷卡道闸")
    hall.run_action(actions.close_meeting, second_start + timedelta(hours=1))
    assert hall.row.state == "held"
    assert hall.row.thread.due is not None  # the deadline for the minutes
    assert_integrity()

    # The history still gives the figures of the first sitting.
    (adjournment,) = [entry for entry in load_thread_entries(hall.row.thread) if entry.verb == "broken_off"]
    _sentence, detail = entry_text.describe_entry("meeting", adjournment)
    assert detail == "应到 21 人，在场 13 人"


def test_late_notice_is_refused_and_a_new_date_needs_a_new_notice():
    hall = call_council(members=3, posted=False)
    day_before = START - timedelta(days=1)
    with pytest.raises(Refusal, match="须提前 3 天通知，目前还差 2 天"):
        hall.run_action(actions.record_notice_posted, day_before, posted_at=day_before, where="东门")

    with pytest.raises(Refusal, match="不能晚于当前时间"):
        hall.run_action(actions.record_notice_posted, NOW, posted_at=NOW + timedelta(hours=1), where="东门")

    hall.run_action(actions.record_notice_posted, NOW, posted_at=NOW, where="东门", photo=build_jpeg())
    (notice,) = queries.load_meeting_state(hall.row).notices

    assert Attachment.objects.get(role="notice", audience="public").sha256 == notice.photo

    hall.run_action(actions.call_meeting, NOW, starts_at=START, room="三楼")
    # Only the room changed, so the notice still gives the right day.
    assert len(queries.load_meeting_state(hall.row).notices) == 1

    hall.run_action(actions.call_meeting, NOW, starts_at=START + timedelta(days=1), room="三楼")
    assert queries.load_meeting_state(hall.row).notices == ()
    violations = queries.list_procedure_violations(hall.row, "open", START + timedelta(days=1))
    assert [violation.code for violation in violations if violation.blocks] == ["posted"]

    assert_integrity()


def test_item_added_after_the_notice_cannot_be_voted_on():
    hall = call_council(members=3)
    hall.run_action(actions.add_agenda_item, NOW, title="再加一件")
    hall.run_action(actions.publish_agenda_item_material, START - timedelta(days=1), order=2, text="昨天才写好")
    hall.sign_in(*hall.people)
    hall.run_action(actions.open_meeting_sitting, at_minute(0))

    first_item_violations = queries.list_procedure_violations(hall.row, "vote", at_minute(1), item=1)
    added_item_violations = queries.list_procedure_violations(hall.row, "vote", at_minute(1), item=2)

    assert first_item_violations == []
    assert [violation.code for violation in added_item_violations] == ["unannounced", "material"]


def test_material_handed_out_on_paper_counts_from_that_day():
    hall = call_council(members=3)
    hall.run_action(actions.add_agenda_item, NOW, title="再加一件")
    day_before = START - timedelta(days=1)
    hall.run_action(actions.publish_agenda_item_material, day_before, order=2, text="上个月就发过", handed_at=NOW)
    hall.sign_in(*hall.people)
    hall.run_action(actions.open_meeting_sitting, at_minute(0))

    violations = queries.list_procedure_violations(hall.row, "vote", at_minute(1), item=2)
    assert [violation.code for violation in violations] == ["unannounced"]

    with pytest.raises(Refusal, match="不能晚于当前时间"):
        hall.run_action(
            actions.publish_agenda_item_material, at_minute(2), order=2, text="明天才发", handed_at=at_minute(60)
        )


def test_attendees_leave_return_and_recuse_themselves_with_one_seat_each():
    hall = call_council(members=3)
    hall.sign_in(*hall.people)
    person = hall.people[0]
    with pytest.raises(actions.AlreadyThere, match="已签到") as refusal:
        hall.run_action(actions.sign_in_attendee, at_minute(0), person=person, act=uuid4())
    assert refusal.value.seat.uuid == hall.seats[person]  # a second recorder can go on with the existing seat

    hall.run_action(actions.open_meeting_sitting, at_minute(0))
    hall.run_action(actions.sign_out_attendee, at_minute(10), seat=hall.seats[person])
    returned_seat = hall.run_action(actions.sign_in_attendee, at_minute(20), person=person)
    assert returned_seat.uuid == hall.seats[person]  # signing in again records the return

    state = queries.load_meeting_state(hall.row)
    assert compute_meeting_headcount(state, at_minute(5)).present == 3
    assert compute_meeting_headcount(state, at_minute(15)).present == 2
    assert compute_meeting_headcount(state, at_minute(25)).present == 3

    hall.run_action(actions.record_attendee_recusal, at_minute(26), seat=hall.seats[person], order=1)
    headcount = compute_meeting_headcount(hall.row, at_minute(27), item=1)
    assert headcount.words() == "应到 3 人，在场 3 人，其中回避 1 人"

    # A guest's sign-in that is sent twice under one `act` makes one seat.
    act = uuid4()
    for _attempt in range(2):
        guest = hall.run_action(
            actions.sign_in_attendee, at_minute(30), name="路过的人", capacity="guest", at=at_minute(3), act=act
        )
    assert (guest.uuid, guest.came_at) == (act, at_minute(3))
    assert Attendance.objects.count() == 4

    assert_integrity()


def test_offline_sign_ins_are_accepted_until_the_minutes_are_posted():
    """A device that was offline sends a sign-in afterwards, with the real time of arrival in `at`.

    The second argument of `run_action` is the time at which the server receives the action.
    """
    hall = call_council(members=3)
    hall.sign_in(*hall.people[:2])
    hall.run_action(actions.open_meeting_sitting, at_minute(0))
    hall.run_action(actions.record_agenda_item_result, at_minute(50), order=1, text="留到下次", postponed=True)
    hall.run_action(actions.close_meeting, at_minute(60))

    # At minute 90 the server learns that the third member was present from minute 5 to minute 30.
    late_seat = hall.run_action(actions.sign_in_attendee, at_minute(90), person=hall.people[2], at=at_minute(5))
    hall.run_action(actions.sign_out_attendee, at_minute(90), seat=late_seat.uuid, at=at_minute(30))

    assert compute_meeting_headcount(hall.row, at_minute(20)).present == 3

    # Without `at`, this person arrives at minute 95, which is after the end.
    with pytest.raises(Refusal, match="已结束"):
        hall.run_action(actions.sign_in_attendee, at_minute(95), name="后来的人")

    # Once the minutes are posted, even an arrival during the meeting is refused.
    hall.run_action(actions.post_minutes, at_minute(100), text="到会三人。")
    with pytest.raises(Refusal, match="已结束"):
        hall.run_action(actions.sign_in_attendee, at_minute(110), name="又一位", at=at_minute(6))

    assert_integrity()


def test_household_assembly_counts_one_per_door_and_allows_no_proxy():
    hall = call_council(members=2, procedure="household_assembly", posted=False)
    # `call_council` puts people on the roll as "member", a capacity that has no vote in this assembly. Without a roll,
    # residents may vote, and the number entitled has to be given when the meeting is called.
    for _member in hall.people:
        hall.run_action(actions.remove_from_meeting_roll, NOW, listed=Listed.objects.earliest("pk").uuid)
    hall.run_action(actions.call_meeting, NOW, starts_at=START, room="二楼", entitled=2)
    hall.sign_in(*hall.people)

    assert compute_meeting_headcount(hall.row, at_minute(0)).present == 1  # both live behind one door

    with pytest.raises(Refusal, match="不能委托他人参会"):
        hall.run_action(actions.sign_in_attendee, at_minute(0), name="没来的人", proxy=hall.seats[hall.people[0]])


def test_invitees_answers_and_attendance_are_listed():
    hall = call_council(members=3)
    head_invitation = hall.run_action(actions.invite_to_meeting, NOW, office=hall.town.head)
    bureau_invitation = hall.run_action(actions.invite_to_meeting, NOW, unit=hall.town.bureau)
    already_invited = {"office": hall.town.head}
    nobody = {}
    two_at_once = {"office": hall.town.head, "unit": hall.town.bureau}
    for invalid_target in (already_invited, nobody, two_at_once):
        with pytest.raises(Refusal):
            hall.run_action(actions.invite_to_meeting, NOW, **invalid_target)

    hall.run_action(actions.answer_invitation, NOW, invited=head_invitation.uuid, answer="comes", words="一定到")
    hall.run_action(
        actions.answer_invitation, NOW, invited=head_invitation.uuid, answer="declines", words="那天在区里开会"
    )
    hall.run_action(actions.sign_in_attendee, START, unit=hall.town.bureau, name="城管科来的人")
    head, bureau = queries.list_meeting_invitees(hall.row)

    assert (head.title, head.answer, head.words, head.came_at) == (
        "桂花新村居委会 主任 俞主任", "不参加", "那天在区里开会", None,
    )  # fmt: skip
    assert (bureau.row, bureau.title, bureau.answer, bureau.came_at) == (bureau_invitation, "城管科", "", START)

    committee_invitation = hall.run_action(actions.invite_to_meeting, START, unit=hall.town.committee)
    hall.run_action(actions.sign_in_attendee, START, office=hall.town.head)
    arrival_by_invitation = {invitee.row: invitee.came_at for invitee in queries.list_meeting_invitees(hall.row)}
    assert arrival_by_invitation[head_invitation] == arrival_by_invitation[committee_invitation] == START, (
        "who holds an office there comes for the unit too"
    )
    assert not Sealed.objects.filter(text="一定到").exists()  # the answer that no longer holds is not kept
    assert "区里" not in "".join(Entry.objects.values_list("payload", flat=True))

    assert_integrity()


def test_new_date_clears_acceptances_but_not_refusals():
    hall = call_council(members=3)
    head_invitation = hall.run_action(actions.invite_to_meeting, NOW, office=hall.town.head)
    bureau_invitation = hall.run_action(actions.invite_to_meeting, NOW, unit=hall.town.bureau)
    hall.run_action(actions.answer_invitation, NOW, invited=head_invitation.uuid, answer="comes", words="一定到")
    hall.run_action(actions.answer_invitation, NOW, invited=bureau_invitation.uuid, answer="declines")
    hall.run_action(actions.call_meeting, NOW, starts_at=START, room="三楼")

    assert [invitee.answer for invitee in queries.list_meeting_invitees(hall.row)] == ["参加", "不参加"], (
        "only the room changed"
    )

    hall.run_action(actions.call_meeting, NOW, starts_at=START + timedelta(days=1), room="三楼")
    assert [invitee.answer for invitee in queries.list_meeting_invitees(hall.row)] == ["", "不参加"]

    assert_integrity()


def hold_meeting(hall):
    hall.sign_in(*hall.people)
    hall.run_action(actions.open_meeting_sitting, at_minute(0))
    hall.run_action(actions.record_agenda_item_result, at_minute(30), order=1, text="装")
    hall.run_action(actions.close_meeting, at_minute(40))


def test_minutes_are_corrected_objected_to_confirmed_and_then_only_added_to():
    hall = call_council(members=3)
    hold_meeting(hall)
    seat = hall.seats[hall.people[0]]
    with pytest.raises(Refusal, match="纪要尚未公布"):
        hall.run_action(actions.confirm_minutes, at_minute(50), version=1)

    # Version 1 is posted, objected to and corrected; only the latest version can be confirmed.
    hall.run_action(actions.post_minutes, at_minute(50), text="定了装道闸。")
    hall.run_action(actions.object_to_minutes, at_minute(60), seat=seat, text="我说的是先试三个月")
    with pytest.raises(Changed):
        hall.run_action(actions.post_minutes, at_minute(61), text="别人改的", based_on=0)

    hall.run_action(actions.post_minutes, at_minute(62), text="定了装道闸，先试三个月。", based_on=1)
    with pytest.raises(Refusal, match="已被修改"):
        hall.run_action(actions.confirm_minutes, at_minute(70), version=1)

    with pytest.raises(Refusal, match="尚未确认"):
        hall.run_action(actions.annotate_minutes, at_minute(70), text="补一句")

    # Once confirmed, the minutes take nothing but annotations.
    state = hall.run_action(actions.confirm_minutes, at_minute(70), version=2, signed=[seat])
    confirmed_minutes = state.minutes

    assert confirmed_minutes.sha256 == hashlib.sha256("定了装道闸，先试三个月。".encode()).hexdigest()
    assert len(confirmed_minutes.objections) == 1

    with pytest.raises(Refusal, match="已确认，不能修改，可以补充说明"):
        hall.run_action(actions.post_minutes, at_minute(80), text="偷偷改")

    with pytest.raises(Refusal, match="不能修改"):
        hall.run_action(actions.object_to_minutes, at_minute(80), seat=seat, text="晚了")

    state = hall.run_action(actions.annotate_minutes, at_minute(80), text="道闸 12 月 1 日装好。")
    assert state.annotations[0].text == "道闸 12 月 1 日装好。"
    assert hall.row.state == "confirmed"

    assert_integrity()


@pytest.mark.parametrize(
    "tamper",
    [
        lambda: Minutes.objects.filter(version=1).update(text="什么都没定"),
        lambda: Minutes.objects.filter(version=2).delete(),
        lambda: Listed.objects.update(affected=True),
        lambda: Invitation.objects.update(answer="comes"),
        lambda: Objection.objects.all().delete(),
        lambda: Attendance.objects.update(left_at=START),
    ],
    ids=["minutes_changed", "minutes_deleted", "roll", "invitation", "objection", "attendance"],
)
def test_verify_finds_what_was_changed_behind_the_register(tamper):
    hall = call_council(members=3)
    hall.run_action(actions.invite_to_meeting, NOW, office=hall.town.head)
    hold_meeting(hall)
    for text in ("甲", "乙"):
        hall.run_action(actions.post_minutes, at_minute(50), text=text)

    hall.run_action(actions.object_to_minutes, at_minute(60), seat=hall.seats[hall.people[0]], text="不对")
    assert_integrity()
    tamper()

    assert {finding.where for finding in checks.run_integrity_checks()} == {hall.number}


def test_personal_data_is_erased_on_request_and_names_after_retention():
    hall = call_council(members=3)
    hold_meeting(hall)
    hall.run_action(actions.post_minutes, at_minute(50), text="甲")
    hall.run_action(actions.object_to_minutes, at_minute(60), seat=hall.seats[hall.people[0]], text="我没有这样说")
    store = personal_data.find_personal_data_store("meetings")

    assert "我没有这样说" in {line.text for line in store.lines(hall.people[0])}

    store.erase(hall.people[0], SYSTEM, at_minute(90))
    assert list(store.lines(hall.people[0])) == []

    assert_integrity()

    category = retention.find_retention_category("meetings.names")
    after_retention = START + timedelta(days=category.days + 1)
    while retention.delete_expired_batch(category, now=after_retention):
        pass
    assert set(Attendance.objects.values_list("name", flat=True)) == {"（已删除）"}
    assert set(Listed.objects.values_list("name", flat=True)) == {"（已删除）"}

    assert_integrity()


def test_shipped_procedures_are_in_force_with_their_sources():
    procedures_by_code = {procedure.code: procedure for procedure in queries.list_procedures_in_force(NOW.date())}

    # A leading "?" marks a source that was not checked against the official text.
    assert procedures_by_code["council"].source("quorum").startswith("?")
    assert procedures_by_code["council"].source("majority") == "local"

    multi_step_procedures = [procedure for procedure in procedures_by_code.values() if procedure.steps]
    for multi_step_procedure in multi_step_procedures:
        assert set(multi_step_procedure.steps) <= set(procedures_by_code)
        with pytest.raises(Refusal, match="包含多次会议"):
            queries.get_procedure_in_force(multi_step_procedure.code, NOW.date())

    version = ProcedureVersion.objects.get(code="council")
    version.ends_on = NOW.date() - timedelta(days=1)
    version.save()
    with pytest.raises(Refusal, match="该议事规程不存在"):
        queries.get_procedure_in_force("council", NOW.date())


def test_only_an_allowed_convenor_may_call_the_meeting():
    hall = call_council(members=3)
    with pytest.raises(Refusal, match="由居（村）委会、党支部、街道办事处召集"):
        hall.run_action(actions.call_meeting, NOW, starts_at=START, room="二楼", convenor=hall.town.property)
