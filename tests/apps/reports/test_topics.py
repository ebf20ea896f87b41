"""Hot topics: at least three people, the office alone, each leading to voices that the viewer reads."""

from __future__ import annotations

import io
from datetime import datetime

import docx
import pytest
from django.urls import reverse

from mulin.apps.reports.actions import topics
from mulin.apps.reports.models import Topic
from mulin.apps.reports.queries.topics import annotate_public_title
from mulin.apps.voice.actions import intake, matters, tickets
from mulin.apps.voice.actions.intake import Speaker
from mulin.apps.voice.models import Voice
from mulin.core import jobs
from mulin.core.gate import SYSTEM
from mulin.core.jobs.running import run_next_job
from tests.browsers import signed_in
from tests.world import NOON, World, later

pytestmark = pytest.mark.django_db
SMELL_COMPLAINTS = [
    "垃圾站的臭味太大，天热开不了窗",
    "垃圾站臭味熏人，天热窗都不敢开",
    "天热了垃圾站臭味更大，开窗就闻到",
]


def run_topics_job(now: datetime = NOON) -> None:
    jobs.enqueue_job(topics.JOB_NAME, by=SYSTEM, now=now)
    job = run_next_job(lambda: now)

    assert job is not None

    job.refresh_from_db()
    assert (job.state, job.failure) == ("done", "")


def record_voice(world: World, words: str, speaker: Speaker, **overrides: object) -> Voice:
    arguments = {
        "by": world.worker,
        "now": NOON,
        "channel": "counter",
        "place": world.gh,
        "with_slip": False,
        **overrides,
    }
    return intake.record_voice(words=words, speaker=speaker, **arguments).voice


def record_topic_voices(world: World) -> list[Voice]:
    """Record seven unrelated voices, then three people's complaints about one smell; return those three."""
    speakers = [Speaker(person=world.wang), Speaker(person=world.li), Speaker(name="路过的", phone="000-9")]
    for words in ("自来水发黄", "路灯不亮", "医保卡挂失", "树枝压电线", "电梯停运", "孩子入学材料", "广场舞音箱"):
        record_voice(world, words, Speaker(name=words))
    return [record_voice(world, words, speaker) for words, speaker in zip(SMELL_COMPLAINTS, speakers, strict=True)]


def test_three_people_make_a_topic_with_its_words_place_and_span(world: World) -> None:
    voices = record_topic_voices(world)
    run_topics_job()
    topic = Topic.objects.get(rank=1)

    assert set(topic.voices.all()) == set(voices)
    assert (topic.people, topic.place_path, topic.heat) == (3, "BG/GH/", 300)  # a heat of 100 for each person today
    assert "垃圾站" in topic.words

    run_topics_job(later(hours=1))
    assert Topic.objects.filter(made_at=NOON).count() == 0, "the earlier rows are replaced"


def test_one_person_and_anonymous_voices_make_no_topic(world: World) -> None:
    for words in SMELL_COMPLAINTS:
        record_voice(world, words, Speaker(person=world.wang))
        record_voice(world, words, intake.ANONYMOUS)
    run_topics_job()

    assert not Topic.objects.exists()


def test_words_taken_back_leave_every_topic(world: World) -> None:
    withdrawn_voice, kept_voice, _third_voice = record_topic_voices(world)
    run_topics_job()
    intake.withdraw_voice(number=withdrawn_voice.thread.number, by=world.worker, now=later(hours=1), forget=True)
    topic = Topic.objects.get(rank=1)
    page = signed_in("office-1", "office", world.street).get(f"/desk/topics/{topic.uuid}/").content.decode()

    assert withdrawn_voice.thread.number not in page
    assert kept_voice.thread.number in page

    run_topics_job(later(hours=2))
    assert not Topic.objects.exists()


def test_a_topic_masks_a_caller_made_confidential_later(world: World) -> None:
    record_topic_voices(world)
    voice = record_voice(world, "赵建国说垃圾站臭味大，天热开不了窗", Speaker(name="赵建国"), channel="phone")
    ticket = tickets.HotlineTicket("DH02", confidential=True)
    tickets.correct_hotline_ticket(number=voice.thread.number, ticket=ticket, by=world.worker, now=NOON)
    run_topics_job()

    topic = Topic.objects.get(rank=1)
    page = signed_in("office-1", "office", world.street).get(f"/desk/topics/{topic.uuid}/").text

    assert "***说垃圾站臭味大" in page
    assert "赵建国" not in page


def test_only_the_office_sees_them_and_asks_for_new_ones(world: World) -> None:
    record_topic_voices(world)
    run_topics_job()
    topic = Topic.objects.get(rank=1)
    office = signed_in("office-1", "office", world.street)
    page = office.get("/desk/topics/").content.decode()

    assert f"/desk/topics/{topic.uuid}/" in page

    for name, role, place in (("gh-worker", "worker", world.gh), ("yx-worker", "worker", world.yx)):
        client = signed_in(name, role, place)
        assert client.get("/desk/topics/").status_code == 404
        assert client.get(f"/desk/topics/{topic.uuid}/").status_code == 404

    response = office.post("/desk/topics/")
    assert response.status_code == 302
    assert response.headers["Location"].startswith("/jobs/")

    requested_job = run_next_job(lambda: later(days=999))
    assert requested_job is not None


def test_reports_name_a_topic_by_a_public_title_and_never_by_its_words(world: World, time_machine) -> None:
    time_machine.move_to(later(hours=1).timestamp())  # on 2 March 2026; only the current month's report lists topics
    first_number, second_number, third_number = [voice.thread.number for voice in record_topic_voices(world)]
    run_topics_job()
    office = signed_in("office-1", "office", world.street)

    def read_reports() -> dict[str, str]:
        document = docx.Document(io.BytesIO(office.get("/office/month/2026-03/month.docx").content))
        return {
            "docx": "\n".join(line.text for line in document.paragraphs),
            "page": office.get("/office/month/2026-03/").text,
            "csv": office.get(reverse("reports:office_csv")).text,
            "json": office.get(reverse("reports:office_json")).text,
        }

    assert "垃圾站" in office.get("/desk/topics/").text

    texts = read_reports()
    assert [name for name, text in texts.items() if "垃圾站" in text] == []
    # While its voices have no matter, the topic has no public title. The document and the page show a placeholder,
    # and the data files leave the title empty.
    assert [name for name, text in texts.items() if "尚未受理的问题" in text] == ["docx", "page"]

    facts = {"description": "请保洁来看", "category": "other", "klass": "ordinary", "by": world.worker, "now": NOON}
    matters.open_matter(number=first_number, title="加装纱窗", **facts)
    matters.open_matter(number=second_number, title="清运点除味", together=[third_number], **facts)
    # The topic takes the title of the matter that has most of its voices, here two of the three.
    assert annotate_public_title(Topic.objects.all()).get().public_title == "清运点除味"
    for name, text in read_reports().items():
        assert "清运点除味" in text, name
        assert "垃圾站" not in text, name
