"""The yearly appraisal, and reminders of regular meetings.

In `town`, `gh` is a community and `yx` a village. The community's committee has one member, its head 俞主任
(`town.head`), who is the one being appraised. A member of the supervisory committee must chair an appraisal.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import date
from typing import NamedTuple

import pytest
from django.urls import reverse

from mulin.apps.governance.actions import appraisals
from mulin.apps.governance.models import Rating
from mulin.core.meetings import actions as meetings
from mulin.core.meetings.actions.procedures import create_procedure_version, override_procedure_locally
from mulin.core.refusals import Refusal
from tests.apps.governance.meeting_setup import Sitting, add_resident, appoint_member, appoint_supervisor
from tests.browsing import Page
from tests.core.street_setup import NOW, TODAY, later, make_viewer, sign_in_with_role
from tests.mission.second_people import hand_over
from tests.news_stories import list_lines
from tests.open_tasks import list_tasks_starting_with


class Votes(NamedTuple):
    fit: int = 0
    fair: int = 0
    unfit: int = 0


UNFIT = Votes(fit=2, unfit=4)
HALF_UNFIT = Votes(fit=3, unfit=3)


def open_appraisal(town, chair, days=0):
    """Open a sitting with six voters present: five representatives and the committee's head. The chair has no vote."""
    return Sitting(town.gh, "yearly_appraisal", "representative", listed=5, start=later(days=days)).open(chair)


def record_ratings(sitting, votes, **overrides):
    appraisals.record_committee_ratings(
        votes={sitting.row.roll.get(capacity="committee"): votes}, **sitting.how | overrides
    )


def get_task_due_dates(by, now=NOW):
    tasks = list_tasks_starting_with("governance.", by, now=now)
    return {task.kind.name.removeprefix("governance."): task.due for task in tasks}


def test_only_two_unfit_grades_in_a_row_end_the_office(town):
    chair = appoint_supervisor(town.gh)
    for days, votes in ((-300, UNFIT), (-200, HALF_UNFIT), (-100, UNFIT)):
        record_ratings(open_appraisal(town, chair, days), votes)

    last_sitting = open_appraisal(town, chair)
    with pytest.raises(appraisals.EndsOffice):
        record_ratings(last_sitting, UNFIT)

    record_ratings(last_sitting, UNFIT, confirmed=True)
    town.head.refresh_from_db()

    assert town.head.ends_on == TODAY
    assert any("民主评议，结果为1人连续两次不称职" in line for line in list_lines("", TODAY))

    with pytest.raises(Refusal, match="不能修改"):
        record_ratings(last_sitting, HALF_UNFIT)


def test_votes_are_typed_in_after_the_meeting_and_corrected(town):
    sitting = open_appraisal(town, appoint_supervisor(town.gh))
    sitting.close()

    assert "appraisal" in get_task_due_dates(town.secretary)

    with pytest.raises(Refusal, match="1 至 6"):
        record_ratings(sitting, Votes(fit=7))

    record_ratings(sitting, UNFIT)
    record_ratings(sitting, Votes(fit=4, unfit=2))
    assert Rating.objects.get().grade == "fit"
    assert not get_task_due_dates(town.secretary)


def test_votes_that_a_colleague_corrected_survive_a_form_opened_before(town):
    sitting = open_appraisal(town, appoint_supervisor(town.gh))
    record_ratings(sitting, UNFIT)
    stale_form = Page(sign_in_with_role("secretary", town.gh), reverse("governance:rate", args=[sitting.how["number"]]))
    record_ratings(sitting, Votes(fit=4, unfit=2))

    stale_form.submit()

    assert list(Rating.objects.values_list("fit", "unfit")) == [(4, 2)]


@pytest.mark.both_databases
def test_a_committee_member_neither_supervises_nor_chairs_nor_counts(town):
    chair = appoint_supervisor(town.gh)
    sitting = Sitting(town.gh, "yearly_appraisal", "representative", listed=5)
    heads_seat = meetings.sign_in_attendee(office=town.head, **sitting.how).uuid
    meetings.record_meeting_chair(seat=heads_seat, **sitting.how)
    with pytest.raises(Refusal, match="监督委员会成员主持"):
        meetings.open_meeting_sitting(**sitting.how)

    # 俞主任 is the committee's head, who is being appraised.
    with pytest.raises(Refusal, match="不能登记票数"):
        record_ratings(open_appraisal(town, chair), UNFIT, by=replace(town.secretary, name="俞主任"))

    with pytest.raises(Refusal, match="不能同时"):
        appoint_member(chair.group, "俞主任")

    appoint_member(town.committee, person=add_resident("王委员", town.door))
    with pytest.raises(Refusal, match="近亲属"):
        appoint_member(chair.group, person=add_resident("王家属", town.door))


def test_the_supervisor_enters_the_votes_of_a_handed_appraisal(town):
    sitting = open_appraisal(town, appoint_supervisor(town.gh))
    sitting.close()
    url = reverse("meetings:keep", args=[sitting.how["number"]])
    supervisor = sign_in_with_role("supervisor", town.gh)
    assert supervisor.get(f"{url}ratings/").status_code == 404

    hand_over(Page(sign_in_with_role("secretary", town.gh), url), "supervisor")
    form = Page(supervisor, url).follow("民主评议计票")
    names = form.main.xpath('.//input[@type="number"]/@name')
    published = form.submit(**dict(zip(names, ("4", "0", "2"), strict=True)))

    assert "俞主任" in published.text
    assert list(Rating.objects.values_list("fit", "unfit")) == [(4, 2)]


def test_the_supervisor_of_a_handed_vote_is_not_led_to_the_staffs_papers(town):
    sitting = open_appraisal(town, appoint_supervisor(town.gh))
    url = reverse("meetings:keep", args=[sitting.how["number"]])
    supervisor = sign_in_with_role("supervisor", town.gh)
    secretarys_page = Page(sign_in_with_role("secretary", town.gh), url)

    hand_over(secretarys_page, "supervisor")

    assert "发言条" in secretarys_page.text
    assert "发言条" not in Page(supervisor, url).text


def test_a_reminder_returns_each_period_and_stays_when_it_is_missed(town):
    # It is 24 November 2026. A community's representatives meet every half-year, and a village's every quarter.
    # Periods are counted from January. A meeting is due by the end of the period after that of the last meeting.
    # If there has been none, it is due by the end of the current period.
    new_years_eve = later(days=37)
    new_year = later(days=38)
    next_august = later(days=250)
    assert get_task_due_dates(town.secretary) == dict.fromkeys(("delegates", "appraisal"), date(2026, 12, 31))

    Sitting(town.gh, "delegates", "representative", listed=4).open().close()
    assert "delegates" not in get_task_due_dates(town.secretary, new_years_eve)
    for now in (new_year, next_august):
        assert get_task_due_dates(town.secretary, now)["delegates"] == date(2027, 6, 30)

    # The village has had no meeting, and on New Year's Day its current periods are the first quarter and the year.
    village_due_dates = get_task_due_dates(make_viewer("secretary", town.yx), new_year)
    assert (village_due_dates["delegates"], village_due_dates["assembly"]) == (date(2027, 3, 31), date(2027, 12, 31))

    # The office shortens the period, and then the community does so again.
    create_procedure_version(
        code="delegates",
        figures={"every_months": 2},
        starts_on=TODAY,
        source="省办法",
        by=make_viewer("office", town.street),
        now=NOW,
    )
    # The last meeting was in the period November to December, so the next is due in January to February.
    assert get_task_due_dates(town.secretary, new_year)["delegates"] == date(2027, 2, 28)

    local_rule = {
        "figures": {"every_months": 1},
        "starts_on": TODAY,
        "source": "居民公约",
        "by": town.secretary,
        "now": NOW,
    }
    override_procedure_locally(code="delegates", place=town.gh, **local_rule)
    # With monthly periods it was due in December, which has passed without a meeting.
    assert get_task_due_dates(town.secretary, new_year)["delegates"] == date(2026, 12, 31)


def test_the_three_grades_together_have_at_least_one_vote_and_no_more_than_are_present(town):
    sitting = open_appraisal(town, appoint_supervisor(town.gh))
    for votes in (Votes(fit=0, fair=0, unfit=0), Votes(fit=3, fair=2, unfit=2), Votes(fit=1, fair=5, unfit=1)):
        with pytest.raises(Refusal, match="1 至 6"):
            record_ratings(sitting, votes)

    # "fit" and "unfit" need more than half of the six present; anything else is "fair".
    for votes, grade in (
        (Votes(fair=1), "fair"),
        (Votes(fit=3), "fair"),
        (Votes(unfit=3), "fair"),
        (Votes(fit=1, fair=1, unfit=4), "unfit"),
    ):
        record_ratings(sitting, votes)
        assert Rating.objects.get().grade == grade


def test_an_appraisal_needs_two_thirds_present_and_is_graded_by_those(town):
    sitting = open_appraisal(town, appoint_supervisor(town.gh))
    sitting.how["now"] = later(minutes=10)
    for seat in sitting.seats[-3:]:
        meetings.sign_out_attendee(seat=seat, **sitting.how)

    with pytest.raises(Refusal, match="应到 6 人，在场 3 人，至少需 4 人"):
        record_ratings(sitting, Votes(fit=3))

    meetings.record_attendee_return(seat=sitting.seats[-1], **sitting.how)
    record_ratings(sitting, Votes(fit=3))

    rating = Rating.objects.get()
    assert rating.review.present == 4
    assert rating.grade == "fit"


def test_the_correction_form_keeps_votes_with_their_member_when_the_list_has_changed(town):
    sitting = Sitting(town.gh, "yearly_appraisal", "representative", listed=15).open(appoint_supervisor(town.gh))
    meetings.add_to_meeting_roll(
        lines=[meetings.NewRollLine("committee", name=name) for name in ("王委员", "李委员")], **sitting.how
    )
    head, removed_member, remaining_member = sitting.row.roll.filter(capacity="committee").order_by("pk")
    votes = {head: Votes(fit=6), removed_member: Votes(fit=1, fair=2, unfit=3), remaining_member: Votes(fit=5, fair=1)}
    appraisals.record_committee_ratings(votes=votes, **sitting.how)
    meetings.remove_from_meeting_roll(listed=removed_member.uuid, **sitting.how)

    secretary = sign_in_with_role("secretary", town.gh)
    form = secretary.get(reverse("governance:rate", args=[sitting.number])).context["form"]

    assert [form.initial[f"{remaining_member.uuid}-{grade}"] for grade in ("fit", "fair", "unfit")] == [5, 1, 0]
