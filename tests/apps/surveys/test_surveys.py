"""A survey's life cycle: prepared, opened, answered on the web, on paper and by phone, closed and published."""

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


def record_answer(survey: Survey, code: str, door: str = Door.WEB, **more: object) -> SurveyAnswer | None:
    viewer = more.pop("by", ANONYMOUS)
    filled_form = more.pop("filled", FilledForm(age="60-74", values={"q1": [1], "q6": [2]}, words={"q7": "想有个食堂"}))
    now = more.pop("now", later(days=2))
    return answers.record_survey_answer(
        number=survey.thread.number, code=code, filled=filled_form, door=door, by=viewer, now=now, **more
    )


def list_codes_in_place(survey: Survey, path: str) -> list[str]:
    """Return the invitation codes of the households at or below a place."""
    codes_and_invitations = zip(surveys.list_invitation_codes(survey), survey.invitations.order_by("pk"), strict=True)
    return [code for code, invitation in codes_and_invitations if invitation.place_path.startswith(path)]


@pytest.fixture
def survey(world: World) -> Survey:
    surveys.create_households(20)
    return surveys.open_street_survey(world, total=24)


def test_web_paper_and_phone_answers_are_counted_together(world: World, survey: Survey) -> None:
    last_code = surveys.list_invitation_codes(survey)[-1]
    carelessly_typed_code = last_code.lower().replace("-", " ")
    community_codes = list_codes_in_place(survey, "BG/GH/")

    record_answer(survey, carelessly_typed_code)
    record_answer(survey, community_codes[0], Door.PAPER, by=world.worker)
    record_answer(survey, community_codes[1], Door.PHONE, by=world.worker, proxy=True)

    counts = survey_queries.count_survey_responses(survey)

    assert counts.by_door == {"web": 1, "paper": 1, "phone": 1}
    assert (counts.invited, counts.answered, counts.waiting) == (24, 3, 21)
    assert SurveyAnswer.objects.get(door=Door.PHONE).by == world.worker.ref


def test_code_answers_only_once_across_all_channels(world: World, survey: Survey) -> None:
    code = surveys.list_invitation_codes(survey)[0]
    record_answer(survey, code)
    with pytest.raises(Refusal, match="提交过答卷"):
        record_answer(survey, code, Door.PAPER, by=world.clerk)
    assert SurveyAnswer.objects.count() == 1


def test_own_answer_replaces_a_proxy_answer_but_not_the_reverse(world: World, survey: Survey) -> None:
    code = surveys.list_invitation_codes(survey)[0]
    proxy_answer = record_answer(survey, code, Door.PHONE, by=world.clerk, proxy=True)
    with pytest.raises(Refusal):
        record_answer(survey, code, Door.COUNTER, by=world.clerk, proxy=True)

    own_answer = record_answer(survey, code)

    assert proxy_answer is not None
    assert own_answer is not None

    proxy_answer.refresh_from_db()
    assert proxy_answer.replaced_at == later(days=2)
    assert [answer.pk for answer in survey_queries.list_valid_answers(survey)] == [own_answer.pk]

    with pytest.raises(Refusal):
        record_answer(survey, code, Door.PHONE, by=world.clerk, proxy=True)


def test_answer_to_a_skipped_question_is_not_stored(survey: Survey) -> None:
    code = surveys.list_invitation_codes(survey)[0]

    # q6 is asked only of those who chose option 1 of q1.
    answer = record_answer(survey, code, filled=FilledForm(age="18-34", values={"q1": [2], "q6": [1]}))

    assert answer is not None
    assert json.loads(answer.values) == {"q1": [2]}


def test_codes_and_links_to_answers_are_destroyed_ten_minutes_after_closing(world: World, survey: Survey) -> None:
    code = surveys.list_invitation_codes(survey)[0]
    record_answer(survey, code)
    lifecycle.close_survey(number=survey.thread.number, by=world.clerk, now=later(days=3))
    run_minute_tick(later(days=3, minutes=10))

    assert set(surveys.list_invitation_codes(survey)) == {""}
    assert not Invitation.objects.exclude(code_mac=None).exists()
    assert SurveyAnswer.objects.get().invitation is None
    assert SurveyAnswer.objects.get().stratum

    with pytest.raises(Refusal):
        record_answer(survey, code, now=later(days=3))


def test_entries_hold_counts_and_no_words(world: World, survey: Survey) -> None:
    record_answer(survey, surveys.list_invitation_codes(survey)[0])
    lifecycle.close_survey(number=survey.thread.number, by=world.clerk, now=later(days=3))
    entries = Entry.objects.filter(thread=survey.thread).order_by("seq")

    assert [entry.verb for entry in entries] == [
        "survey_made",
        "survey_announced",
        "survey_drawn",
        "survey_opened",
        "survey_closed",
    ]
    *_earlier_entries, opening_entry, closing_entry = entries
    assert json.loads(closing_entry.payload)["answers"] == {"web": 1}
    assert "食堂" not in opening_entry.payload + closing_entry.payload


def correct_first_question(number: str, *texts: str, by: Viewer) -> None:
    """Correct the first question; `texts` are its label and then its options."""
    editing.correct_question_typos(number=number, question="q1", texts=texts, by=by, now=later(days=2))


def test_questions_of_an_open_survey_are_fixed_except_for_typos(world: World, survey: Survey) -> None:
    number = survey.thread.number
    with pytest.raises(Refusal):
        lifecycle.add_survey_question(number=number, asked=surveys.QUESTIONS[0], by=world.clerk)

    with pytest.raises(Refusal, match="错别字"):
        correct_first_question(number, "谁来办？", "吃饭", "看病", "有人说话", by=world.clerk)

    with pytest.raises(Refusal, match="没有变化"):
        correct_first_question(number, "家里最需要什么？", "吃饭", "看病", "有人说话", by=world.clerk)

    correct_first_question(number, "家里最须要什么？", "吃饭", "看病", "有人说说话", by=world.clerk)
    survey.refresh_from_db()

    assert survey_queries.list_survey_questions(survey)[0].label == "家里最须要什么？"
    assert survey_queries.list_survey_questions(survey)[0].options[2] == "有人说说话"
    assert survey.wording == 2

    corrections = Entry.objects.filter(verb="survey_corrected").order_by("seq")
    old_texts = [json.loads(entry.payload)["was"] for entry in corrections]
    assert old_texts == ["家里最需要什么？", "有人说话"]


def test_sample_is_drawn_no_earlier_than_the_day_after_the_announcement(world: World) -> None:
    surveys.create_households(5)
    survey = surveys.prepare_street_survey(world)
    number = survey.thread.number

    with pytest.raises(Refusal, match="先公布"):
        sampling.draw_survey_sample(number=number, by=world.clerk, now=later())

    sampling.announce_sampling_method(number=number, seed="柿子", total=4, fixed=True, by=world.clerk, now=later())
    with pytest.raises(Refusal, match="明天"):
        sampling.draw_survey_sample(number=number, by=world.clerk, now=later())


def test_sampling_seed_is_public_before_the_draw(world: World) -> None:
    surveys.create_households(20)
    number = surveys.prepare_survey(world.street, world.clerk).thread.number
    sampling.announce_sampling_method(
        number=number, seed="秋天的柿子", total=24, fixed=False, by=world.clerk, now=later()
    )

    assert "已公布抽样办法：口令“秋天的柿子”，抽取 24 户" in Client().get("/register/").content.decode()


def test_unauthorised_worker_gets_not_found(world: World, survey: Survey) -> None:
    with pytest.raises(Http404):
        lifecycle.close_survey(number=survey.thread.number, by=world.worker, now=later(days=3))

    other_community_code = list_codes_in_place(survey, "BG/YX/")[0]
    with pytest.raises(Http404):
        record_answer(survey, other_community_code, Door.PAPER, by=world.worker)


def test_comment_becomes_a_voice_only_once(world: World, survey: Survey) -> None:
    record_answer(survey, surveys.list_invitation_codes(survey)[0])
    comment = SurveyWords.objects.get()
    slip = answers.convert_comment_to_voice(
        pk=comment.pk, place=world.gh, speaker=answers.Speaker(), by=world.clerk, now=later(days=3)
    )

    assert slip.voice.channel == "survey"
    assert slip.voice.words.text == "想有个食堂"

    with pytest.raises(Refusal, match=slip.voice.thread.number):
        answers.convert_comment_to_voice(
            pk=comment.pk, place=world.gh, speaker=answers.Speaker(), by=world.clerk, now=later(days=3)
        )


def test_comment_that_wants_a_reply_gets_a_number_and_a_slip_and_stays_anonymous(world: World, survey: Survey) -> None:
    """The resident is signed in by card, but the survey asks for no names, so the voice has none."""
    Survey.objects.update(closes_on=to_local_date(timezone.now()) + timedelta(days=3))
    number = survey.thread.number
    client = Client()
    client.force_login(Login.objects.create(username="wang", kind="resident", person=world.wang, created_at=later()))
    fields = {
        "code": surveys.list_invitation_codes(survey)[0],
        "age": "2",
        "q1": "1",
        "q7": "想有个食堂",
        "reply": "on",
        "key": "k",
    }
    response = client.post(f"/survey/{number}/answer/", fields)
    voice = Voice.objects.get()

    assert response.headers["Location"] == f"/said/{voice.thread.number}/"

    repeated_response = client.post(f"/survey/{number}/answer/", fields)
    assert repeated_response.headers["Location"] == response.headers["Location"]

    slip_page = client.get(response.headers["Location"]).content.decode()
    assert re.search(r"number--secret\">[0-9A-Z]{4}-[0-9A-Z]{4}<", slip_page)
    assert (voice.channel, voice.speaker, voice.recorded_by) == ("survey", None, ANONYMOUS.ref)
    assert Voice.objects.count() == SurveyAnswer.objects.count() == 1


def test_paper_answer_that_wants_a_reply_becomes_a_voice(world: World, survey: Survey) -> None:
    Survey.objects.update(closes_on=to_local_date(timezone.now()) + timedelta(days=3))
    code = list_codes_in_place(survey, "BG/GH/")[0]
    worker = signed_in("gh-worker", "worker", world.gh)
    address = f"/desk/survey/{survey.thread.number}/stack/{uuid4()}/"
    fields = {"door": "paper", "code": code, "age": "2", "q1": "1", "q7": "想有个食堂", "reply": "on", "key": "k"}

    response = worker.post(address, fields)

    assert response.status_code == 302
    assert f"/desk/voice/{Voice.objects.get().thread.number}/" in worker.get(address).content.decode()


def test_the_typist_is_warned_of_a_danger_in_a_paper_answer_that_wants_no_reply(world: World, survey: Survey) -> None:
    Survey.objects.update(closes_on=to_local_date(timezone.now()) + timedelta(days=3))
    code = list_codes_in_place(survey, "BG/GH/")[0]
    worker = signed_in("gh-worker", "worker", world.gh)
    address = f"/desk/survey/{survey.thread.number}/stack/{uuid4()}/"
    fields = {"door": "paper", "code": code, "age": "2", "q1": "1", "q7": "楼道里煤气味很重", "key": "k"}

    page = worker.post(address, fields, follow=True).text

    assert "此内容未登记为诉求，不会向任何人发送提醒。闻到燃气味，先到室外" in page


def test_the_list_of_a_whole_street_says_where_each_door_is(world: World, survey: Survey) -> None:
    address = f"/desk/survey/{survey.thread.number}/doors/"
    street_page = signed_in("office-1", "office", world.street).get(address).content.decode()

    assert f"<small>{world.gh.title}</small></th>" in compact_markup(street_page)

    community_page = signed_in("gh-worker", "worker", world.gh).get(address).content.decode()
    assert "</small></th>" not in compact_markup(community_page)


def test_search_by_number_leads_staff_to_the_desk_and_visitors_to_the_public_page(world: World, survey: Survey) -> None:
    number = survey.thread.number
    office = signed_in("office-1", "office", world.street)
    passer_by = Client()

    assert office.get("/search/", {"q": number})["Location"] == f"/desk/survey/{number}/"
    assert passer_by.get("/search/", {"q": number})["Location"] == f"/survey/{number}/"


@pytest.mark.parametrize(("answered", "invitations_after_a_year"), [(2, 0), (12, 24)], ids=["too few", "publishable"])
def test_a_survey_that_was_never_published_expires_too(
    world: World, survey: Survey, answered: int, invitations_after_a_year: int
) -> None:
    """The 24 invitations ("survey.doors") are kept for 365 days after closing on day 3, and the answers for 1096.

    Results need at least 10 answers, and they count the invitations. So the invitations of an unpublished survey with
    that many answers stay until the answers are deleted.
    """
    for code in surveys.list_invitation_codes(survey)[:answered]:
        record_answer(survey, code)
    lifecycle.close_survey(number=survey.thread.number, by=world.clerk, now=later(days=3))
    categories = {category.name: category for category in retention.list_data_categories()}
    office = signed_in("office-1", "office", world.street)

    def delete_expired_data(days: int) -> None:
        now = later(days=days)
        for category in (categories["survey.answers"], categories["survey.doors"]):
            expired_rows = list(category.due(now, category.days))
            category.remove(expired_rows, now)
        assert office.get(f"/desk/survey/{survey.thread.number}/").status_code == 200

    delete_expired_data(days=360)
    assert SurveyAnswer.objects.count() == answered
    assert Invitation.objects.count() == 24

    delete_expired_data(days=370)
    assert SurveyAnswer.objects.count() == answered
    assert Invitation.objects.count() == invitations_after_a_year

    delete_expired_data(days=1110)
    assert SurveyAnswer.objects.count() == 0
    assert Invitation.objects.count() == 0
