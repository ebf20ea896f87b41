"""Owners' votes, short notice, voters, and what an upgrade or a local figure does to meetings already called.

`town.gh` is a community without registered residents, and 俞主任 heads its committee. A `Sitting` is a called meeting
whose list of voters has `listed` names, none of them in the residents' register. By law an assembly needs ten days'
notice.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta

import pytest
import time_machine
from django.core.exceptions import ValidationError
from django.test import Client

from mulin.apps.deliberation import actions as floor
from mulin.apps.deliberation.queries.sign_in_search import find_people_to_sign_in
from mulin.core.meetings import actions, procedure_upgrade, queries
from mulin.core.meetings.actions.convening import CallDetails
from mulin.core.meetings.actions.procedures import create_procedure_version
from mulin.core.meetings.forms.scheduling import AreaField
from mulin.core.meetings.models import ProcedureVersion
from mulin.core.meetings.queries.procedures import build_procedure_columns, get_procedure_in_force
from mulin.core.meetings.rules import ChannelCount, compute_headcount_at
from mulin.core.meetings.rules.shipped_procedures import SHIPPED
from mulin.core.refusals import Refusal
from tests.apps.governance.meeting_setup import ACTING, Sitting, add_resident
from tests.core.street_setup import NOW, TODAY, later, make_viewer, sign_in_with_role
from tests.engines.typeset.pdf_text import extract_pdf_text


def test_owners_need_the_majority_of_the_area_too(town):
    # `part` is the building whose owners meet. Areas are in hundredths of a square metre: they hold 300 m² in all.
    particulars = CallDetails(part=town.three, area=30_000)
    sitting = Sitting(town.gh, "owners", "owner", listed=3, particulars=particulars).open()

    # The law has the residents' committee invited to every owners' meeting.
    assert sitting.row.invitations.get().unit == town.committee

    motion = sitting.move()
    for area, agreeing_area in (
        (0, 0),  # the voters hold no area
        (30_001, 20_000),  # they hold more than there is
        (30_000, 30_000),  # all of it agrees, although one owner voted no
        (30_000, 0),  # none of it agrees, although two voted yes
    ):
        impossible_count = ChannelCount("hand", yes=2, no=1, abstain=0, area=area, area_yes=agreeing_area)
        with pytest.raises(Refusal, match="面积"):
            floor.record_vote_count(motion=motion.uuid, counts=[impossible_count], **sitting.how)

    # Exactly half of the area is no majority; a hundredth of a square metre more is.
    counts = [ChannelCount("hand", yes=2, no=1, abstain=0, area=30_000, area_yes=15_000)]
    counted_motion = floor.record_vote_count(motion=motion.uuid, counts=counts, **sitting.how)
    assert counted_motion.state != "passed"

    # The form takes square metres. Its hidden `based_on` is the number of corrections that were made before.
    correction = {"hand_yes": 2, "hand_no": 1, "area": "300", "area_yes": "150.01", "reason": "加错了", "based_on": 0}
    with time_machine.travel(later(minutes=5)):
        sign_in_with_role("secretary", town.gh).post(
            f"/desk/meetings/{sitting.number}/count/{motion.uuid}/", correction
        )

    motion.refresh_from_db()
    assert motion.state == "passed"


def test_an_area_is_read_as_people_write_it():
    field = AreaField()
    for text in ("12,000.5", "１２０００．５㎡", "12000.50 平方米"):
        assert field.clean(text) == 1_200_050, text

    with pytest.raises(ValidationError, match="平方米数"):
        field.clean("120,5")


def test_the_result_of_a_talk_says_how_long_it_hangs(town):
    sitting = Sitting(town.gh, "talk", "resident", listed=1).open()
    sitting.close()

    pdf = Client().get(f"/meetings/{sitting.number}/paper/result.pdf").content
    assert "张贴期限至少15天" in "".join(extract_pdf_text(pdf).split())


def test_short_notice_needs_a_reason(town):
    meeting = actions.create_meeting(procedure="assembly", title="抢修", place=town.gh, **ACTING)
    arguments = {"number": meeting.thread.number, **ACTING}
    actions.add_agenda_item(title="抢修", **arguments)
    actions.call_meeting(starts_at=later(days=9), room="礼堂", **arguments)
    with pytest.raises(Refusal, match="目前还差 1 天"):
        actions.record_notice_posted(posted_at=NOW, where="公开栏", **arguments)

    actions.call_meeting(starts_at=later(days=1), room="礼堂", particulars=CallDetails(urgent="围墙要倒"), **arguments)
    actions.record_notice_posted(posted_at=NOW, where="公开栏", **arguments)


def test_a_child_attends_an_assembly_only_as_a_guest(town):
    sitting = Sitting(town.gh, "assembly", "resident", listed=1)
    child = add_resident("小孩", town.door, birth_year=2009)
    with pytest.raises(Refusal, match="未满 18"):
        actions.add_to_meeting_roll(
            lines=[actions.NewRollLine("resident", name="小孩")], **sitting.how | {"by": town.secretary}
        )

    with pytest.raises(Refusal, match="未满 18"):
        actions.sign_in_attendee(person=child, **sitting.how)

    actions.sign_in_attendee(person=child, capacity="guest", **sitting.how)


def test_a_list_shorter_than_the_register_is_pointed_out(town):
    sitting = Sitting(town.gh, "assembly", "resident", listed=1)
    manage_url = f"/desk/meetings/{sitting.number}/"
    secretary = sign_in_with_role("secretary", town.gh)
    add_resident("王甲", town.door)

    assert "按居民档案计算，应到数为" not in secretary.get(manage_url).text

    add_resident("王乙", town.door)
    assert "按居民档案计算，应到数为 2" in secretary.get(manage_url).text
    assert "按居民档案计算，应到数为 2" in secretary.get(f"{manage_url}room/").text


def test_meetings_keep_their_rules_through_an_upgrade_and_a_local_change(town):
    # The meeting is called under an older edition of the procedure. Installing upgrades every edition that is older
    # than the shipped one, which has a resolution posted for 15 days.
    old_procedure = replace(SHIPPED["assembly"], edition=0, notice_days=3, posting_days=7, powers="", sources={})
    ProcedureVersion.objects.filter(code="assembly").update(**build_procedure_columns(old_procedure))
    sitting = Sitting(town.gh, "assembly", "resident", listed=2)
    with time_machine.travel(NOW):
        procedure_upgrade.install_shipped_procedures(using="default")
    assert get_procedure_in_force("assembly", TODAY).posting_days == 15

    # The sub-district then changes the notice period, which may be longer than the law's ten days but not shorter.
    version_args = {
        "code": "assembly",
        "starts_on": later(days=1).date(),
        "source": "省办法第 9 条",
        "by": make_viewer("office", town.street),
        "now": NOW,
    }
    with pytest.raises(Refusal, match="不得放宽"):
        create_procedure_version(figures={"notice_days": 9}, **version_args)
    local_version = create_procedure_version(figures={"notice_days": 11}, **version_args)
    assert local_version.source("notice_days") == version_args["source"]

    # The meeting is still held under the rules that it was called under.
    sitting.open().resolve()
    assert queries.load_meeting_state(sitting.row).procedure == old_procedure


def test_a_committee_member_is_offered_once_and_counts(town):
    sitting = Sitting(town.gh, "delegates", "representative", listed=4)
    [offered_person] = find_people_to_sign_in("俞主任", sitting.row, town.secretary, NOW)
    actions.sign_in_attendee(office=offered_person.office, **sitting.how)
    state = queries.load_meeting_state(sitting.row)

    assert compute_headcount_at(state.procedure, state, NOW).counted == 1


@pytest.mark.parametrize(
    ("days", "extra_fields", "state"),
    [
        (9, {}, "wanted"),  # refused, so the meeting is still not called
        (10, {}, "noticed"),
        (1, {"urgent": "围墙要倒"}, "noticed"),
        (9, {"posted": "on"}, "noticed"),  # the box says that the notice was posted in time and is only entered late
    ],
)
def test_an_assembly_called_too_late_is_not_announced(town, days, extra_fields, state):
    meeting = actions.create_meeting(procedure="assembly", title="年会", place=town.gh, **ACTING)
    form_values = {
        "way": "assembly",
        "title": "年会",
        "room": "礼堂",
        "starts_at": f"{TODAY + timedelta(days)} 19:00",
        **extra_fields,
    }
    with time_machine.travel(NOW):
        sign_in_with_role("secretary", town.gh).post(f"/desk/meetings/{meeting.thread.number}/call/", form_values)

    meeting.refresh_from_db()

    assert meeting.state == state


def test_a_mistyped_local_figure_or_day_is_corrected_until_a_meeting_follows_it(town):
    version_args = {"code": "assembly", "source": "省办法", "by": make_viewer("office", town.street), "now": NOW}
    # A new version copies the newest one's figures, and replaces every version that starts on or after its own day.
    # The first has a wrong figure and a wrong day. The second corrects only the day, and the third the figure.
    create_procedure_version(figures={"notice_days": 51}, starts_on=TODAY + timedelta(3650), **version_args)
    create_procedure_version(figures={}, starts_on=TODAY, **version_args)
    create_procedure_version(figures={"notice_days": 15}, starts_on=TODAY, **version_args)

    assert get_procedure_in_force("assembly", TODAY - timedelta(days=1)).notice_days == 10
    assert get_procedure_in_force("assembly", TODAY).notice_days == 15
    assert get_procedure_in_force("assembly", TODAY + timedelta(days=4000)).notice_days == 15
    codes_in_force = [procedure.code for procedure in queries.list_procedures_in_force(TODAY)]
    assert codes_in_force.count("assembly") == 1

    Sitting(town.gh, "assembly", "resident", listed=1)  # calls a meeting under today's version
    with pytest.raises(Refusal, match="须晚于该日"):
        create_procedure_version(figures={"notice_days": 12}, starts_on=TODAY, **version_args)
