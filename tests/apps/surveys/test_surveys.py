"""A survey's way: prepared, opened, answered through three doors into one result, closed, published."""

from __future__ import annotations

import json
import re
from datetime import timedelta
from uuid import uuid4

import pytest
from django.http import Http404
from django.test import Client
from django.utils import timezone

from mulin.apps.surveys.actions import answers, editing, lifecycle, sampling
from mulin.apps.surveys.actions.answers import FilledForm
from mulin.apps.surveys.models import Invitation, Survey, SurveyAnswer, SurveyWords
from mulin.apps.surveys.queries import surveys as survey_queries
from mulin.apps.voice.models import Voice
from mulin.core.access.models import Login
from mulin.core.dates import to_local_date
from mulin.core.gate import ANONYMOUS, Viewer
from mulin.core.records import retention
from mulin.core.records.models import Entry
from mulin.core.refusals import Refusal
from mulin.operations.tick import run_minute_tick
from tests.apps.surveys import surveys
from tests.browsers import signed_in
from tests.markup import compact_markup
from tests.world import World, later

Door = SurveyAnswer.Door


def say(survey: Survey, code: str, door: str = Door.WEB, **more: object) -> SurveyAnswer | None:
    world_by = more.pop("by", ANONYMOUS)
    filled = more.pop("filled", FilledForm(age="60-74", values={"q1": [1], "q6": [2]}, words={"q7": "想有个食堂"}))
    now = more.pop("now", later(days=2))
    return answers.record_survey_answer(
        number=survey.thread.number, code=code, filled=filled, door=door, by=world_by, now=now, **more
    )


@pytest.fixture
def survey(world: World) -> Survey:
    surveys.homes(20)
    return surveys.drawn(world, 24)


def test_three_doors_lead_into_one_count(world: World, survey: Survey) -> None:
    codes = surveys.codes(survey)
    inside = [row.place_path.startswith("BG/GH/") for row in survey.invitations.order_by("pk")]
    own = [code for code, here in zip(codes, inside, strict=True) if here]
    say(survey, codes[-1].lower().replace("-", " "))
    say(survey, own[0], Door.PAPER, by=world.worker)
    say(survey, own[1], Door.PHONE, by=world.worker, proxy=True)
    counts = survey_queries.count_survey_responses(survey)
    assert counts.by_door == {"web": 1, "paper": 1, "phone": 1}
    assert (counts.asked, counts.answered, counts.waiting) == (24, 3, 21)
    assert SurveyAnswer.objects.get(door=Door.PHONE).by == world.worker.ref


def test_answered_once_across_all_doors(world: World, survey: Survey) -> None:
    code = surveys.codes(survey)[0]
    say(survey, code)
    with pytest.raises(Refusal, match="提交过答卷"):
        say(survey, code, Door.PAPER, by=world.clerk)
    assert SurveyAnswer.objects.count() == 1


def test_her_own_answer_replaces_what_was_given_for_her_and_not_the_other_way(world: World, survey: Survey) -> None:
    code = surveys.codes(survey)[0]
    first = say(survey, code, Door.PHONE, by=world.clerk, proxy=True)
    with pytest.raises(Refusal):
        say(survey, code, Door.COUNTER, by=world.clerk, proxy=True)
    own = say(survey, code)
    assert first is not None
    assert own is not None
    first.refresh_from_db()
    assert first.replaced_at == later(days=2)
    assert [row.pk for row in survey_queries.list_valid_answers(survey)] == [own.pk]
    with pytest.raises(Refusal):
        say(survey, code, Door.PHONE, by=world.clerk, proxy=True)


def test_what_was_not_asked_is_not_kept(survey: Survey) -> None:
    kept = say(survey, surveys.codes(survey)[0], filled=FilledForm("18-34", {"q1": [2], "q6": [1]}))
    assert kept is not None
    assert json.loads(kept.values) == {"q1": [2]}


def test_codes_and_ties_are_destroyed_ten_minutes_after_the_close(world: World, survey: Survey) -> None:
    code = surveys.codes(survey)[0]
    say(survey, code)
    lifecycle.close_survey(number=survey.thread.number, by=world.clerk, now=later(days=3))
    run_minute_tick(later(days=3, minutes=10))
    assert set(surveys.codes(survey)) == {""}
    assert not Invitation.objects.exclude(code_mac=None).exists()
    assert SurveyAnswer.objects.get().invitation is None
    assert SurveyAnswer.objects.get().stratum
    with pytest.raises(Refusal):
        say(survey, code, now=later(days=3))


def test_entries_hold_counts_and_no_words(world: World, survey: Survey) -> None:
    say(survey, surveys.codes(survey)[0])
    lifecycle.close_survey(number=survey.thread.number, by=world.clerk, now=later(days=3))
    lines = Entry.objects.filter(thread=survey.thread).order_by("seq")
    assert [line.verb for line in lines] == [
        "survey_made",
        "survey_announced",
        "survey_drawn",
        "survey_opened",
        "survey_closed",
    ]
    assert json.loads(lines[4].payload)["answers"] == {"web": 1}
    assert "食堂" not in "".join(line.payload for line in lines[3:])


def worded(number: str, *texts: str, by: Viewer) -> None:
    editing.correct_question_typos(number=number, question="q1", texts=texts, by=by, now=later(days=2))


def test_questions_stand_once_open_but_a_slip_of_the_pen_is_put_right(world: World, survey: Survey) -> None:
    number = survey.thread.number
    with pytest.raises(Refusal):
        lifecycle.add_survey_question(number=number, asked=surveys.QUESTIONS[0], by=world.clerk)
    with pytest.raises(Refusal, match="错别字"):
        worded(number, "谁来办？", "吃饭", "看病", "有人说话", by=world.clerk)
    with pytest.raises(Refusal, match="没有变化"):
        worded(number, "家里最需要什么？", "吃饭", "看病", "有人说话", by=world.clerk)
    worded(number, "家里最须要什么？", "吃饭", "看病", "有人说说话", by=world.clerk)
    survey.refresh_from_db()
    assert survey_queries.list_survey_questions(survey)[0].label == "家里最须要什么？"
    assert survey_queries.list_survey_questions(survey)[0].options[2] == "有人说说话"
    assert survey.wording == 2
    said = [json.loads(entry.payload)["was"] for entry in Entry.objects.filter(verb="survey_corrected").order_by("seq")]
    assert said == ["家里最需要什么？", "有人说话"]


def test_the_sample_waits_for_a_code_nobody_knew(world: World) -> None:
    surveys.homes(5)
    survey = surveys.made(world)
    number = survey.thread.number
    with pytest.raises(Refusal, match="先公布"):
        sampling.draw_survey_sample(number=number, by=world.clerk, now=later())
    sampling.announce_sampling_method(number=number, seed="柿子", total=4, fixed=True, by=world.clerk, now=later())
    with pytest.raises(Refusal, match="明天"):
        sampling.draw_survey_sample(number=number, by=world.clerk, now=later())


def test_the_words_the_sample_is_drawn_with_are_read_by_everybody_before(world: World) -> None:
    surveys.homes(20)
    number = surveys.prepared(world.street, world.clerk).thread.number
    sampling.announce_sampling_method(
        number=number, seed="秋天的柿子", total=24, fixed=False, by=world.clerk, now=later()
    )
    assert "已公布抽样办法：口令“秋天的柿子”，抽取 24 户" in Client().get("/register/").content.decode()


def test_those_who_may_not_are_told_nothing(world: World, survey: Survey) -> None:
    with pytest.raises(Http404):
        lifecycle.close_survey(number=survey.thread.number, by=world.worker, now=later(days=3))
    elsewhere = next(
        code
        for code, row in zip(surveys.codes(survey), survey.invitations.order_by("pk"), strict=True)
        if row.place_path.startswith("BG/YX/")
    )
    with pytest.raises(Http404):
        say(survey, elsewhere, Door.PAPER, by=world.worker)


def test_free_words_become_a_voice_once(world: World, survey: Survey) -> None:
    say(survey, surveys.codes(survey)[0])
    row = SurveyWords.objects.get()
    slip = answers.convert_comment_to_voice(
        pk=row.pk, place=world.gh, speaker=answers.Speaker(), by=world.clerk, now=later(days=3)
    )
    assert slip.voice.channel == "survey"
    assert slip.voice.words.text == "想有个食堂"
    with pytest.raises(Refusal, match=slip.voice.thread.number):
        answers.convert_comment_to_voice(
            pk=row.pk, place=world.gh, speaker=answers.Speaker(), by=world.clerk, now=later(days=3)
        )


def test_who_wants_an_answer_to_her_words_has_a_number_and_a_slip_and_stays_unknown(
    world: World, survey: Survey
) -> None:
    """At home, signed in by her card: the survey asks for no names, so the voice has none."""
    Survey.objects.update(closes_on=to_local_date(timezone.now()) + timedelta(days=3))
    number = survey.thread.number
    client = Client()
    client.force_login(Login.objects.create(username="wang", kind="resident", person=world.wang, created_at=later()))
    told = {"code": surveys.codes(survey)[0], "age": "2", "q1": "1", "q7": "想有个食堂", "reply": "on", "key": "k"}
    sent = client.post(f"/survey/{number}/answer/", told)
    voice = Voice.objects.get()
    assert sent.headers["Location"] == f"/said/{voice.thread.number}/"
    assert client.post(f"/survey/{number}/answer/", told).headers["Location"] == sent.headers["Location"]
    assert re.search(
        r"number--secret\">[0-9A-Z]{4}-[0-9A-Z]{4}<", client.get(sent.headers["Location"]).content.decode()
    )
    assert (voice.channel, voice.speaker, voice.recorded_by) == ("survey", None, ANONYMOUS.ref)
    assert Voice.objects.count() == SurveyAnswer.objects.count() == 1


def test_who_ticks_on_paper_that_she_wants_an_answer_gets_one(world: World, survey: Survey) -> None:
    Survey.objects.update(closes_on=to_local_date(timezone.now()) + timedelta(days=3))
    rows = zip(surveys.codes(survey), survey.invitations.order_by("pk"), strict=True)
    code = next(code for code, row in rows if row.place_path.startswith("BG/GH/"))
    worker = signed_in("gh-worker", "worker", world.gh)
    address = f"/desk/survey/{survey.thread.number}/stack/{uuid4()}/"
    told = {"door": "paper", "code": code, "age": "2", "q1": "1", "q7": "想有个食堂", "reply": "on", "key": "k"}
    assert worker.post(address, told).status_code == 302
    assert f"/desk/voice/{Voice.objects.get().thread.number}/" in worker.get(address).content.decode()


def test_the_list_of_a_whole_street_says_where_each_door_is(world: World, survey: Survey) -> None:
    address = f"/desk/survey/{survey.thread.number}/doors/"
    whole = signed_in("office-1", "office", world.street).get(address).content.decode()
    assert f"<small>{world.gh.title}</small></th>" in compact_markup(whole)
    assert "</small></th>" not in compact_markup(
        signed_in("gh-worker", "worker", world.gh).get(address).content.decode()
    )


def test_whoever_runs_it_finds_it_by_its_number(world: World, survey: Survey) -> None:
    number = survey.thread.number
    office = signed_in("office-1", "office", world.street)
    passer_by = Client()
    assert office.get("/search/", {"q": number})["Location"] == f"/desk/survey/{number}/"
    assert passer_by.get("/search/", {"q": number})["Location"] == f"/survey/{number}/"


@pytest.mark.parametrize(("answered", "doors_after_a_year"), [(2, 0), (12, 24)], ids=["too few", "publishable"])
def test_a_survey_that_was_never_published_expires_too(
    world: World, survey: Survey, answered: int, doors_after_a_year: int
) -> None:
    for code in surveys.codes(survey)[:answered]:
        say(survey, code)
    lifecycle.close_survey(number=survey.thread.number, by=world.clerk, now=later(days=3))
    classes = {one.name: one for one in retention.list_data_categories()}
    office = signed_in("office-1", "office", world.street)

    def left_after(days: int) -> tuple[int, int]:
        for kept in (classes["survey.answers"], classes["survey.doors"]):
            kept.remove(list(kept.due(later(days=days), kept.days)), later(days=days))
        assert office.get(f"/desk/survey/{survey.thread.number}/").status_code == 200
        return SurveyAnswer.objects.count(), Invitation.objects.count()

    assert left_after(360) == (answered, 24)
    assert left_after(370) == (answered, doors_after_a_year)
    assert left_after(1110) == (0, 0)
