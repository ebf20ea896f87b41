"""Paper forms filled in on time are accepted after the deadline, and a past year stays readable."""

from __future__ import annotations

from datetime import date, timedelta

import pytest
from django.urls import reverse
from django.utils import timezone

from mulin.apps.culture.actions import sign_ups
from mulin.apps.surveys.actions import answers, lifecycle
from mulin.apps.surveys.actions.answers import FilledForm
from mulin.apps.timebank.actions import claims
from mulin.apps.voice.actions import evaluations, verdicts
from mulin.apps.voice.models import Matter
from mulin.core.dates import to_local_date
from mulin.core.gate import ANONYMOUS, SYSTEM
from mulin.core.people.actions import add_person
from mulin.core.people.actions.merging import merge_people
from mulin.core.records import checks
from mulin.core.refusals import Refusal
from tests.apps.care.town import sign_in_by_card
from tests.apps.culture.activity_setup import Class, add_neighbours, build_card_viewer
from tests.apps.surveys import surveys
from tests.apps.timebank.test_earning import create_confirmed_help
from tests.apps.voice.test_matter_workflow import open_sample_matter, record_sample_voice
from tests.apps.voice.test_rates import Street
from tests.browsers import signed_in
from tests.pending_notifications import deliver_all_notifications
from tests.world import NOON, World, build_world, later


@pytest.fixture
def world(db: None) -> World:
    return build_world()


def test_questionnaires_are_typed_in_until_somebody_closes_the_survey(world: World) -> None:
    surveys.create_households(5)
    survey = surveys.open_street_survey(world, total=6)
    first, second = surveys.list_invitation_codes(survey)[:2]
    submission = {"number": survey.thread.number, "filled": FilledForm("60-74", {"q1": [1]}), "now": later(days=15)}
    for door, by, message in (("web", ANONYMOUS, "本问卷已结束"), ("phone", world.clerk, "纸质表")):
        with pytest.raises(Refusal, match=message):
            answers.record_survey_answer(code=first, door=door, by=by, **submission)

    paper_answer = answers.record_survey_answer(code=first, door="paper", by=world.clerk, **submission)
    assert paper_answer

    office = signed_in("office-1", "office", world.street)
    assert "纸质问卷是否已全部收齐并录入" in office.get(f"/desk/survey/{survey.thread.number}/", {"do": "close"}).text

    lifecycle.close_survey(number=survey.thread.number, by=world.clerk, now=later(days=15))
    with pytest.raises(Refusal):
        answers.record_survey_answer(code=second, door="paper", by=world.clerk, **submission)


@pytest.mark.parametrize(("solved", "phase", "result"), [(True, "closed", "solved"), (False, "open", "not_solved")])
def test_a_judgement_written_in_time_counts_after_the_window(
    world: World, *, solved: bool, phase: str, result: str
) -> None:
    street = Street(world)
    number = record_sample_voice(world).voice.thread.number
    open_sample_matter(world, number, now=NOON)
    street.make_commitment(number, later(hours=1))
    street.deliver_commitment(number, later(days=1))
    deliver_all_notifications(later(days=1))

    # The window is the time in which the resident may evaluate the work. After it, only a paper form that was filled in
    # within the window counts, and only if it is typed in within 14 days.
    # `filled_on` defaults to the last day of the window.
    window_end = Matter.objects.get().window_ends
    verdicts.close_evaluation_windows(now=window_end)

    evaluation = {"voice": number, "heard": True, "solved": solved, "satisfied": 3, "by": world.callback}
    morning = window_end + timedelta(hours=9)
    for late_submission in (
        {"how": "phone", "now": morning},  # not on paper
        # Filled in after the window.
        {"how": "paper", "now": morning, "filled_on": to_local_date(window_end) + timedelta(days=1)},
        {"how": "paper", "now": morning + timedelta(days=15)},  # typed in too late
    ):
        with pytest.raises(Refusal):
            evaluations.record_evaluation(**evaluation, **late_submission)

    matter = evaluations.record_evaluation(how="paper", now=morning, **evaluation)
    first_round = matter.rounds.get(number=1)

    assert matter.phase == phase
    assert (first_round.result, first_round.judged) == (result, 1)
    assert not list(checks.run_integrity_checks())


def test_sign_ups_from_paper_join_the_draw_until_the_night(world: World) -> None:
    """After the list has closed, a sign-up joins the draw only if a worker enters it from paper on the closing day.

    The list closes at 17:00 on day 1. `walk_in` is not from paper, `by_phone` is entered by the resident and not by a
    worker, and `next_day` comes a day too late. Only those who took part in the draw have a `rank`.
    """
    course = Class(world.gh, seats=2)
    *early, on_paper, walk_in, by_phone, next_day = add_neighbours(world.door, many=7)
    course.sign_up(*early)
    course.close()

    worker_in_the_evening = course.build_arguments(days=1, hour=20, by=world.worker)
    sign_ups.sign_up_party(party=[on_paper], on_paper=True, **worker_in_the_evening)
    sign_ups.sign_up_party(party=[walk_in], **worker_in_the_evening)
    resident_in_the_evening = course.build_arguments(days=1, hour=20, by=build_card_viewer(by_phone))
    sign_ups.sign_up_party(party=[by_phone], on_paper=True, **resident_in_the_evening)

    course.draw()
    sign_ups.sign_up_party(party=[next_day], on_paper=True, **course.build_arguments(days=2, hour=9, by=world.worker))

    assert {sign_up.person for sign_up in course.row.sign_ups.exclude(rank=None)} == {*early, on_paper}
    assert not list(checks.run_integrity_checks())


def test_past_year_and_its_certificate_stay_on_the_residents_page(world: World, time_machine) -> None:
    claims.approve_help(row=create_confirmed_help(world), by=world.colleague, now=later(days=2))
    time_machine.move_to(date(2028, 1, 2))
    browser = sign_in_by_card(world.li)
    this_year = browser.get(reverse("my-year"), {"year": ""}).text
    past_year = browser.get(reverse("my-year"), {"year": "2026"}).text

    assert "?year=2026" in this_year
    assert "上门看望" not in this_year
    assert "上门看望" in past_year

    certificate_response = browser.post(reverse("timebank:certify"), {"year": "2026"}, follow=True)
    assert certificate_response.content.startswith(b"%PDF")
    assert "我的证明" in browser.get(reverse("my-year"), {"year": "2026"}).text


def test_years_of_a_merged_record_stay_on_the_residents_page(world: World, time_machine) -> None:
    claims.approve_help(row=create_confirmed_help(world), by=world.colleague, now=later(days=2))
    time_machine.move_to(date(2029, 1, 2))
    surviving_person = add_person(name="李二", place=world.door, by=SYSTEM, now=timezone.now())
    merge_people(keep=surviving_person, other=world.li, by=SYSTEM, now=timezone.now())
    browser = sign_in_by_card(surviving_person)

    assert "?year=2026" in browser.get(reverse("my-year")).text
    assert "上门看望" in browser.get(reverse("my-year"), {"year": "2026"}).text
