"""Wrong input to a survey gets a helpful message, and nothing that was typed is lost.

The survey has these questions, whose options are answered by number:

    q1  one     3 options, of which the first is 吃饭     q5  rank  3 options
    q2  many    4 options, at most 2 of them              q6  one   asked only after option 1 of q1
    q3  scale   1 to 5                                    q7  text
    q4  number  in the unit 顿 (meals)
"""

from __future__ import annotations

import threading
from datetime import timedelta

import pytest
from django.db import connection
from django.test import Client

from mulin.apps.surveys.actions import answers
from mulin.apps.surveys.actions.answers import FilledForm
from mulin.apps.surveys.models import Survey, SurveyAnswer
from mulin.apps.surveys.queries import surveys as survey_queries
from mulin.core.dates import to_local_date
from mulin.core.gate import ANONYMOUS
from mulin.core.questions import AGREE, MANY, Question, parse_question_answer
from mulin.core.refusals import Refusal
from tests.apps.surveys import surveys
from tests.browsers import signed_in
from tests.world import World, build_world, later

QUESTIONS = {question.kind: question for question in reversed(surveys.QUESTIONS)}  # the first of each kind
TWELVE_OPTIONS = tuple("甲乙丙丁戊己庚辛壬癸子丑")
FILLED = FilledForm("60-74", {"q1": [1]})


@pytest.mark.parametrize(
    ("kind", "typed", "expected"),
    [
        ("number", "１２", [12]),
        ("number", "二十三", [23]),
        ("number", "一百二", [120]),
        ("number", "1,200", [1200]),
        ("number", "三顿", [3]),
        ("number", " ", []),
        ("one", "２", [2]),
        ("one", "②", [2]),
        ("many", "3、1", [1, 3]),
        ("many", "13", [1, 3]),
        ("scale", "五", [5]),
        ("rank", "3 1 2", [3, 1, 2]),
        ("rank", "312", [3, 1, 2]),
        ("many", "1-2", [1, 2]),
        ("rank", "3-1", [3, 1]),
        ("rank", "1 - 3 - 2", [1, 3, 2]),
    ],
)
def test_what_people_write_is_understood(kind: str, typed: str, expected: list[int]) -> None:
    assert parse_question_answer(QUESTIONS[kind], typed) == expected


@pytest.mark.parametrize(
    ("kind", "typed", "message"),
    [
        ("number", "七八顿", "请填写整数"),
        ("number", "3，4", "请填写整数"),
        ("number", "很多", "请填写整数"),
        ("number", "-3", "请填写整数"),
        ("number", "99999999", "请填写整数"),
        ("number", "🙂", "请填写整数"),
        ("one", "4", "1 至 3"),
        ("one", "🙂", "1 至 3"),
        ("one", "1 2", "本题为单选"),
        ("many", "1 2 3", "最多选 2 项"),
        ("many", "1 1", "序号重复"),
        ("rank", "1 1 2", "序号重复"),
        ("scale", "0", "1 至 5"),
    ],
)
def test_invalid_answer_is_refused_with_a_helpful_message(kind: str, typed: str, message: str) -> None:
    with pytest.raises(Refusal, match=message):
        parse_question_answer(QUESTIONS[kind], typed)


@pytest.mark.parametrize(
    ("typed", "expected"),
    [
        ("13", [1, 3]),  # there is no option 13
        ("1 2", [1, 2]),
        ("12.", [12]),  # a full stop marks a single number
        ("12。", [12]),
        ("十二", [12]),
        (["12"], [12]),  # a list holds separate values, as checkboxes send them
        ("11", [11]),  # option 1 cannot be ticked twice
    ],
)
def test_run_together_ticks_are_parsed_where_some_options_have_two_digits(
    typed: str | list[str], expected: list[int]
) -> None:
    question = Question("q1", MANY, "家里最需要什么", TWELVE_OPTIONS)
    assert parse_question_answer(question, typed) == expected


def test_ticks_that_may_be_one_option_or_two_are_asked_about() -> None:
    question = Question("q1", MANY, "家里最需要什么", TWELVE_OPTIONS)
    with pytest.raises(Refusal, match="无法判断“12”是 1 2 还是 12"):
        parse_question_answer(question, "12")


@pytest.mark.parametrize("typed", ["1-3", "１－３", "1 - 3", "1—3", "1~3", "一到三", "5、1-3"])
def test_ticks_that_may_be_a_range_are_asked_about(typed: str) -> None:
    with pytest.raises(Refusal, match="1 3 或 1 2 3。"):
        parse_question_answer(Question("q1", MANY, "家里最需要什么", tuple("甲乙丙丁戊")), typed)


@pytest.mark.parametrize(
    ("typed", "message"), [("114", "第 3 位“4”无效"), ("1o2", "第 2 位“o”无效"), ("11", "共 3 条观点，已输入 2 位")]
)
def test_what_is_wrong_with_the_marks_of_statements_is_named(typed: str, message: str) -> None:
    with pytest.raises(Refusal, match=message):
        parse_question_answer(Question("q1", AGREE, "同意不同意", tuple("甲乙丙")), typed)


@pytest.fixture
def survey(world: World, monkeypatch: pytest.MonkeyPatch) -> Survey:
    surveys.create_households(6)
    monkeypatch.setattr("django.utils.timezone.now", lambda: later(days=2))
    return surveys.open_street_survey(world, total=6)


def test_a_wrong_code_keeps_what_was_typed(survey: Survey) -> None:
    page = Client().post(
        f"/survey/{survey.thread.number}/answer/", {"code": "AAAA-AAAA", "age": "2", "q1": "1", "q7": "🙂 想晒太阳"}
    )

    assert page.status_code == 422
    assert "问卷码不正确" in page.content.decode()
    assert "🙂 想晒太阳" in page.content.decode()


def test_a_code_of_another_survey_is_told_apart(world: World, survey: Survey) -> None:
    other_survey = surveys.prepare_survey(world.street, world.clerk)
    Survey.objects.filter(pk=other_survey.pk).update(state="open")
    other_survey.thread.public = True
    other_survey.thread.save()
    code = surveys.list_invitation_codes(survey)[0]
    with pytest.raises(Refusal, match="另一份问卷"):
        answers.record_survey_answer(
            number=other_survey.thread.number, code=code, filled=FILLED, door="web", by=ANONYMOUS, now=later(days=2)
        )


def test_answer_after_the_last_day_is_refused_and_its_text_kept(survey: Survey) -> None:
    Survey.objects.filter(pk=survey.pk).update(closes_on=to_local_date(later()) + timedelta(days=1))
    page = Client().post(
        f"/survey/{survey.thread.number}/answer/",
        {"code": surveys.list_invitation_codes(survey)[0], "age": "2", "q1": "1", "q7": "说得晚了"},
    )

    assert page.status_code == 422
    assert "本问卷已结束" in page.content.decode()
    assert "说得晚了" in page.content.decode()


def test_the_same_form_pressed_twice_is_one_answer(survey: Survey) -> None:
    fields = {"code": surveys.list_invitation_codes(survey)[0], "age": "2", "q1": "1", "key": "pressed-twice"}
    for _press in range(2):
        response = Client().post(f"/survey/{survey.thread.number}/answer/", fields)
        assert response.status_code == 302

    assert SurveyAnswer.objects.count() == 1


def test_paper_batch_is_typed_with_numbers_alone_and_can_be_resumed(world: World, survey: Survey) -> None:
    client = signed_in("office-1", "office", world.street)
    address = f"/desk/survey/{survey.thread.number}/stack/7d3f7c1e-2f43-4d26-9f0a-53a1c9b7c003/"
    first_code, second_code, *_rest = surveys.list_invitation_codes(survey)
    fields = {"door": "paper", "age": "３", "q1": "1", "q2": "1、3", "q3": "五", "q4": "两顿", "q5": "2 1 3", "q6": "2"}

    valid_response = client.post(address, fields | {"code": first_code})
    assert valid_response.status_code == 302

    too_many_ticks_response = client.post(address, fields | {"code": second_code, "q2": "1 2 3"})
    assert too_many_ticks_response.status_code == 422

    page = client.get(address).content.decode()
    assert "本批已录 1 份" in page
    assert SurveyAnswer.objects.get().values == '{"q1":[1],"q2":[1,3],"q3":[5],"q4":[2],"q5":[2,1,3],"q6":[2]}'


def test_an_order_is_picked_place_by_place_on_a_phone(survey: Survey) -> None:
    url = f"/survey/{survey.thread.number}/answer/"
    page = Client().get(url).content.decode()

    assert "第 1 题选“吃饭”的请作答" in page, "on a screen options have no numbers"

    fields = {"code": surveys.list_invitation_codes(survey)[0], "age": "3", "q5_0": "3", "q5_1": "", "q5_2": "1"}
    repeated_option_response = Client().post(url, {**fields, "q5_1": "3"})
    assert "序号重复" in repeated_option_response.content.decode()

    response = Client().post(url, fields)
    assert response.status_code == 302
    assert SurveyAnswer.objects.get().values == '{"q5":[3,1]}'


def test_answer_can_be_replaced_by_phone_but_not_on_the_web(world: World, survey: Survey) -> None:
    code = surveys.list_invitation_codes(survey)[0]
    answer_url = f"/survey/{survey.thread.number}/answer/"
    web_fields = {"code": code, "age": "3", "q1": "1"}

    first_response = Client().post(answer_url, {**web_fields, "instead": ""})
    assert first_response.status_code == 302

    replacing_response = Client().post(answer_url, {**web_fields, "instead": "on"})
    assert replacing_response.status_code == 422

    # On the phone, the box for replacing the answer appears only after the refusal.
    batch_url = f"/desk/survey/{survey.thread.number}/stack/7d3f7c1e-2f43-4d26-9f0a-53a1c9b7c003/"
    client = signed_in("office-1", "office", world.street)
    phone_fields = {"door": "phone", "code": code, "age": "3", "q1": "2"}
    refusal_page = client.post(batch_url, phone_fields).content.decode()
    assert "提交过答卷" in refusal_page
    assert 'name="instead"' in refusal_page
    assert 'name="instead"' not in client.get(batch_url).content.decode()

    phone_response = client.post(batch_url, {**phone_fields, "instead": "on"})
    assert phone_response.status_code == 302
    assert survey_queries.list_valid_answers(survey).get().values == '{"q1":[2]}'


@pytest.mark.both_databases
@pytest.mark.django_db(transaction=True)
def test_one_code_at_the_same_moment_counts_once() -> None:
    world = build_world()
    surveys.create_households(6)
    survey = surveys.open_street_survey(world, total=6)
    code = surveys.list_invitation_codes(survey)[0]
    outcomes = []

    def press() -> None:
        try:
            answers.record_survey_answer(
                number=survey.thread.number, code=code, filled=FILLED, door="web", by=ANONYMOUS, now=later(days=2)
            )
            outcomes.append("kept")
        except Refusal:
            outcomes.append("refused")
        finally:
            connection.close()

    threads = [threading.Thread(target=press) for _ in range(4)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()

    assert sorted(outcomes) == ["kept", "refused", "refused", "refused"]
    assert SurveyAnswer.objects.count() == 1


def test_a_form_sent_again_does_not_clear_the_count_of_wrong_codes(survey: Survey) -> None:
    url = f"/survey/{survey.thread.number}/answer/"
    client = Client()
    accepted_fields = {"code": surveys.list_invitation_codes(survey)[0], "age": "3", "q1": "1", "key": "a" * 32}
    wrong_fields = {**accepted_fields, "code": "AAAA-AAAA", "key": "b" * 32}

    accepted_response = client.post(url, accepted_fields)
    assert accepted_response.status_code == 302

    for _ in range(19):
        client.post(url, wrong_fields)
    repeated_response = client.post(url, accepted_fields)
    assert repeated_response.status_code == 302

    twentieth_wrong_response = client.post(url, wrong_fields)
    assert "尝试次数过多" not in twentieth_wrong_response.text

    next_wrong_response = client.post(url, wrong_fields)
    assert "尝试次数过多" in next_wrong_response.text
