"""A survey's staff pages: the next step in each state, what a worker is offered, doors and comments."""

from __future__ import annotations

import re
from datetime import timedelta

import pytest
from django.test import Client
from django.utils import timezone

from mulin.apps.surveys.actions import answers
from mulin.apps.surveys.actions.answers import FilledForm
from mulin.apps.surveys.models import Survey
from mulin.apps.surveys.queries import surveys as survey_queries
from mulin.apps.voice.models import Voice
from mulin.core.dates import to_local_date
from mulin.core.gate import ANONYMOUS
from tests.apps.surveys import surveys
from tests.browsers import signed_in
from tests.markup import compact_markup
from tests.world import World, later

pytestmark = pytest.mark.django_db


@pytest.fixture
def office(world: World) -> Client:
    surveys.create_households(4)
    return signed_in("office-1", "office", world.street)


def read_main_markup(page: str) -> str:
    _header, _tag, main = page.partition("<main")
    return main


def read_filled_buttons(client: Client, address: str) -> list[str]:
    """Return the labels of a page's primary buttons, without their tags."""
    main = read_main_markup(compact_markup(client.get(address).text))
    labels = re.findall(r"button--primary[^>]*>(.*?)</(?:a|button)>", main)
    return [re.sub("<[^>]+>", "", label) for label in labels]


def find_first_url(pattern: str, page: str) -> str:
    escaped_url, *_others = re.findall(pattern, page)
    return escaped_url.replace("&amp;", "&")


def test_a_new_survey_is_led_from_its_first_question_to_the_fieldwork(office: Client) -> None:
    today = to_local_date(timezone.now())
    plan = {
        "title": "食堂",
        "purpose": "要不要办",
        "place": "BG/",
        "youngest": 18,
        "oldest": 120,
        "counting": "household",
    }
    days = {"opens_on": today, "closes_on": today + timedelta(days=9)}
    url = office.post("/desk/surveys/?do=new", plan | days | {"key": "k"})["Location"]

    assert read_filled_buttons(office, url) == ["添加题目"]

    response = office.post(url, {"do": "add", "kind": "one", "label": "来吃吗", "options": "来\n不来"})
    assert response["Location"] == f"{url}?do=add", "the next question takes no further press"
    assert read_filled_buttons(office, url) == ["抽样"]

    office.post(f"{url}sample/?do=all")
    assert read_filled_buttons(office, url) == ["开始调查"]

    office.post(f"{url}?do=open")
    assert read_filled_buttons(office, url) == ["录入纸质问卷"]

    Survey.objects.update(closes_on=today - timedelta(days=1))
    assert read_filled_buttons(office, url) == ["结束回收"]


def test_a_question_is_deleted_only_after_its_page_has_named_it(world: World, office: Client) -> None:
    """The prepared survey has the questions q1 to q7. The first is 家里最需要什么, and q6 follows from its answer."""
    survey = surveys.prepare_street_survey(world)
    url = f"/desk/survey/{survey.thread.number}/"

    assert "删除“家里最需要什么" in office.get(f"{url}?do=remove&question=q1").text
    assert office.get(f"{url}?do=remove&question=q99")["Location"] == url

    office.post(f"{url}?do=remove&question=q1")
    questions = survey_queries.list_survey_questions(Survey.objects.get())
    assert [question.key for question in questions] == ["q2", "q3", "q4", "q5", "q7"]  # q6 depended on q1


def test_a_worker_is_offered_nothing_that_only_its_leader_may_do(world: World, office: Client) -> None:
    survey = surveys.open_street_survey(world, total=8)
    url = f"/desk/survey/{survey.thread.number}/"
    worker = signed_in("gh-worker", "worker", world.gh)

    assert set(re.findall(r"\?do=(\w+)", read_main_markup(worker.get(url).text))) == {"sheet"}
    for action in ("close", "finish", "extend", "add"):
        assert worker.get(f"{url}?do={action}").status_code == 404, action


def test_a_door_is_marked_with_one_press_and_the_list_keeps_its_filter(world: World, office: Client) -> None:
    survey = surveys.open_street_survey(world, total=8)
    url = f"/desk/survey/{survey.thread.number}/doors/"
    button_url = find_first_url(r'formaction="([^"]+result=away)"', office.get(url).text)

    response = office.post(button_url, {"back": f"{url}?outcome=waiting"})
    assert response["Location"] == f"{url}?outcome=waiting"

    # A way back that leaves the site is ignored.
    waiting_invitation = survey.invitations.filter(outcome="waiting").earliest("pk")
    response = office.post(url, {"door": waiting_invitation.pk, "outcome": "refused", "back": "//elsewhere/"})
    assert response["Location"] == url

    marked_invitations = survey.invitations.exclude(outcome="waiting").order_by("outcome")
    assert list(marked_invitations.values_list("outcome", "visits")) == [("away", 1), ("refused", 1)]
    assert office.get(f"{url}?outcome=away").text.count('scope="row">') == 1

    for wrong_fields in ({"door": "x"}, {"door": "9" * 30}, {}):
        response = office.post(f"{url}?household=x", {"outcome": "away", **wrong_fields})
        assert response.status_code == 404


def test_a_comment_becomes_a_request_only_with_consent(world: World, office: Client) -> None:
    survey = surveys.open_street_survey(world, total=8)
    number = survey.thread.number
    filled_form = FilledForm("60-74", {"q1": [2]}, words={"q7": "想有个食堂"})
    answers.record_survey_answer(
        number=number,
        code=surveys.list_invitation_codes(survey)[0],
        filled=filled_form,
        door="web",
        by=ANONYMOUS,
        now=later(days=2),
    )
    url = f"/desk/survey/{number}/words/"
    convert_url = url + find_first_url(r'href="(\?do=carry[^"]+)"', office.get(url).text)

    assert "想有个食堂" in office.get(convert_url).text

    without_consent = office.post(convert_url, {"key": "k"})
    assert "请先征得本人同意" in without_consent.text
    assert not Voice.objects.exists()

    with_consent = office.post(convert_url, {"key": "k", "agreed": "on"})
    assert with_consent.status_code == 302
    assert Voice.objects.get().thread.number in office.get(f"{url}?state=carried").text
    assert "想有个食堂" not in office.get(f"{url}?state=open").text
