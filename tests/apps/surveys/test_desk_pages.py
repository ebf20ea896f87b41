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
    surveys.homes(4)
    return signed_in("office-1", "office", world.street)


def read_filled_buttons(client: Client, address: str) -> list[str]:
    main = compact_markup(client.get(address).text).partition("<main")[2]
    return [re.sub("<[^>]+>", "", text) for text in re.findall(r"button--primary[^>]*>(.*?)</(?:a|button)>", main)]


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
    at = office.post("/desk/surveys/?do=new", plan | days | {"key": "k"})["Location"]
    assert read_filled_buttons(office, at) == ["添加题目"]
    added = office.post(at, {"do": "add", "kind": "one", "label": "来吃吗", "options": "来\n不来"})
    assert added["Location"] == f"{at}?do=add", "the next question takes no further press"
    assert read_filled_buttons(office, at) == ["抽样"]
    office.post(f"{at}sample/?do=all")
    assert read_filled_buttons(office, at) == ["开始调查"]
    office.post(f"{at}?do=open")
    assert read_filled_buttons(office, at) == ["录入纸质问卷"]
    Survey.objects.update(closes_on=today - timedelta(days=1))
    assert read_filled_buttons(office, at) == ["结束回收"]


def test_a_question_is_deleted_only_after_its_page_has_named_it(world: World, office: Client) -> None:
    at = f"/desk/survey/{surveys.made(world).thread.number}/"
    assert "删除“家里最需要什么" in office.get(f"{at}?do=remove&question=q1").text
    assert office.get(f"{at}?do=remove&question=q99")["Location"] == at
    office.post(f"{at}?do=remove&question=q1")
    assert [one.key for one in survey_queries.list_survey_questions(Survey.objects.get())] == [
        "q2",
        "q3",
        "q4",
        "q5",
        "q7",
    ]


def test_a_worker_is_offered_nothing_that_only_its_leader_may_do(world: World, office: Client) -> None:
    at = f"/desk/survey/{surveys.drawn(world, 8).thread.number}/"
    worker = signed_in("gh-worker", "worker", world.gh)
    assert "?do=" not in worker.get(at).text.partition("<main")[2]
    assert [worker.get(f"{at}?do={name}").status_code for name in ("close", "extend", "add")] == [404] * 3


def test_a_door_is_marked_with_one_press_and_the_list_keeps_its_filter(world: World, office: Client) -> None:
    survey = surveys.drawn(world, 8)
    at = f"/desk/survey/{survey.thread.number}/doors/"
    button = re.findall(r'formaction="([^"]+result=away)"', office.get(at).text)[0].replace("&amp;", "&")
    assert office.post(button, {"back": f"{at}?outcome=waiting"})["Location"] == f"{at}?outcome=waiting"
    other = survey.invitations.filter(outcome="waiting").earliest("pk")
    assert office.post(at, {"door": other.pk, "outcome": "refused", "back": "//elsewhere/"})["Location"] == at
    marked = survey.invitations.exclude(outcome="waiting").order_by("outcome")
    assert list(marked.values_list("outcome", "visits")) == [("away", 1), ("refused", 1)]
    assert office.get(f"{at}?outcome=away").text.count('scope="row">') == 1
    for wrong in ({"door": "x"}, {"door": "9" * 30}, {}):
        assert office.post(f"{at}?household=x", {"outcome": "away", **wrong}).status_code == 404


def test_a_comment_becomes_a_request_only_with_consent(world: World, office: Client) -> None:
    survey = surveys.drawn(world, 8)
    number = survey.thread.number
    filled = FilledForm("60-74", {"q1": [2]}, {"q7": "想有个食堂"})
    answers.record_survey_answer(
        number=number, code=surveys.codes(survey)[0], filled=filled, door="web", by=ANONYMOUS, now=later(days=2)
    )
    at = f"/desk/survey/{number}/words/"
    action = at + re.findall(r'href="(\?do=carry[^"]+)"', office.get(at).text)[0].replace("&amp;", "&")
    assert "想有个食堂" in office.get(action).text
    assert "请先征得本人同意" in office.post(action, {"key": "k"}).text
    assert not Voice.objects.exists()
    assert office.post(action, {"key": "k", "agreed": "on"}).status_code == 302
    assert Voice.objects.get().thread.number in office.get(f"{at}?state=carried").text
    assert "想有个食堂" not in office.get(f"{at}?state=open").text
