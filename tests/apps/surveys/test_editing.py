"""Correcting a survey at the desk: its days and wording, the order of its questions, and its deadline."""

from __future__ import annotations

import json
from datetime import date, timedelta

import pytest
from django.test import Client
from django.utils import timezone

from mulin.apps.surveys.actions import answers, lifecycle, sampling
from mulin.apps.surveys.actions.answers import FilledForm
from mulin.apps.surveys.models import Survey
from mulin.apps.surveys.queries import sampling_frame
from mulin.apps.surveys.queries import surveys as survey_queries
from mulin.core.dates import to_local_date
from mulin.core.gate import ANONYMOUS
from mulin.core.records.models import Entry
from tests.apps.surveys import surveys
from tests.browsers import signed_in
from tests.staff_pages import read_offered_actions
from tests.world import World, later


@pytest.fixture
def office(world: World) -> Client:
    return signed_in("office-1", "office", world.street)


def test_a_survey_whose_days_are_past_is_given_new_ones_and_opens(world: World, office: Client) -> None:
    survey = surveys.prepare_street_survey(world)
    url = f"/desk/survey/{survey.thread.number}/"
    today = to_local_date(timezone.now())

    response = office.post(f"{url}do/open/", follow=True)
    assert "请先修改日期" in response.content.decode()

    form = office.get(f"{url}change/").context["form"]
    fields = {name: form[name].value() for name in form.fields}
    fields |= {"named": "", "open_door": "", "title": " 您要什么"}
    reversed_days = {**fields, "opens_on": today, "closes_on": today - timedelta(days=1)}
    response = office.post(f"{url}change/", reversed_days)
    assert "不能早于" in response.content.decode()

    response = office.post(f"{url}change/", {**fields, "opens_on": today, "closes_on": today})
    assert response.status_code == 302

    office.post(f"{url}do/open/")
    survey = Survey.objects.select_related("thread").get()
    assert (survey.state, survey.title, survey.thread.title) == ("open", "您要什么", "您要什么")


def test_question_moves_up_but_not_before_the_one_it_depends_on(world: World, office: Client) -> None:
    survey = surveys.prepare_street_survey(world)
    url = f"/desk/survey/{survey.thread.number}/do/earlier/"

    response = office.post(url, {"question": "q1"})
    assert response.status_code == 404

    # Four moves bring q6 up to q1, on which it depends.
    for _ in range(4):
        office.post(url, {"question": "q6"})
    response = office.post(url, {"question": "q6"}, follow=True)
    assert "取决于上一题的答案，不能上移" in response.content.decode()

    survey.refresh_from_db()
    questions = survey_queries.list_survey_questions(survey)
    assert [question.key for question in questions] == ["q1", "q6", "q2", "q3", "q4", "q5", "q7"]


def test_deadline_can_be_extended_but_not_shortened(world: World, office: Client) -> None:
    surveys.create_households(2)
    survey = surveys.open_street_survey(world, total=2)
    url = f"/desk/survey/{survey.thread.number}/change/"
    old_deadline = survey.closes_on

    response = office.post(url, {"closes_on": old_deadline})
    assert "须晚于原定的" in response.content.decode()

    response = office.post(url, {"closes_on": old_deadline + timedelta(days=7)})
    assert response.status_code == 302

    survey.refresh_from_db()
    assert survey.closes_on == old_deadline + timedelta(days=7)
    entry = Entry.objects.get(verb="survey_extended")
    assert json.loads(entry.payload)["was"] == str(old_deadline)
    assert "延长至" in Client().get("/register/").content.decode()


def test_typos_can_be_corrected_in_an_open_survey(world: World, office: Client) -> None:
    surveys.create_households(2)
    survey = surveys.open_street_survey(world, total=2)
    url = f"/desk/survey/{survey.thread.number}/change/"
    fields = {"question": "q1", "text0": "家里最须要什么？", "text1": "吃饭", "text2": "看病", "text3": "有人说话"}

    rewording_response = office.post(url, {**fields, "text1": "带孩子和修东西"})
    assert "只能更正少量错别字" in rewording_response.content.decode()

    response = office.post(url, fields)
    assert response.status_code == 302

    survey.refresh_from_db()
    assert survey_queries.list_survey_questions(survey)[0].label == "家里最须要什么？"


def test_doors_not_yet_visited_are_listed_first(world: World) -> None:
    surveys.create_households(4)
    survey = surveys.open_street_survey(world, total=4)
    number = survey.thread.number
    (first_code, *_more) = surveys.list_invitation_codes(survey)
    filled_form = FilledForm("60-74", {"q1": [1]})
    answers.record_survey_answer(
        number=number, code=first_code, filled=filled_form, door="web", by=ANONYMOUS, now=later(days=2)
    )
    last_invitation = survey.invitations.last()
    sampling.record_visit_outcome(pk=last_invitation.pk, outcome="refused", by=world.clerk, now=later(days=2))

    invitations = sampling_frame.list_sample_invitations(world.clerk, survey)
    assert [invitation.outcome for invitation in invitations] == ["waiting", "waiting", "refused", "answered"]

    lifecycle.close_survey(number=number, by=world.clerk, now=later(days=3))


def test_sample_cannot_be_drawn_on_the_day_of_the_announcement(world: World, office: Client) -> None:
    surveys.create_households(4)
    survey = surveys.prepare_street_survey(world)
    url = f"/desk/survey/{survey.thread.number}/sample/"

    response = office.post(url, {"what": "draw"}, follow=True)
    assert "先公布" in response.content.decode()
    assert "已登记的" in office.get(url).content.decode()

    office.post(url, {"what": "announce", "seed": "柿子", "total": 4})
    assert "do=draw" not in office.get(url).content.decode(), "no button that can only refuse"

    response = office.post(url, {"what": "draw"}, follow=True)
    assert "明天即可抽样" in response.content.decode()


def test_the_yearly_survey_is_not_offered_an_extension_after_its_deadline(world: World, office: Client) -> None:
    survey = surveys.prepare_street_survey(world)
    today = to_local_date(timezone.now())

    def offers_extension(closes_on: date) -> bool:
        Survey.objects.update(state=Survey.State.OPEN, yearly=today.year, closes_on=closes_on)
        return "extend" in read_offered_actions(office.get(f"/desk/survey/{survey.thread.number}/").text)

    assert [offers_extension(today), offers_extension(today - timedelta(days=1))] == [True, False]
