"""A recording's text: from the server's draft to the worker's confirmation, and who reads it before and after."""

from __future__ import annotations

from datetime import timedelta

import pytest
from django.test import Client
from django.utils import timezone

from mulin.apps.voice.actions import alarms, danger_question, evaluations, intake, transcripts
from mulin.apps.voice.models import Dispatch, Transcript, Voice
from mulin.core.gate import Viewer
from mulin.core.jobs.models import Job
from mulin.core.jobs.running import run_next_job
from mulin.core.notifications.gateways import speech
from mulin.core.people.personal_data import find_personal_data_store
from mulin.core.records import attachments, checks
from mulin.core.records.models import Attachment, Entry
from mulin.portal.full_export.catalogue import get_tables
from mulin.portal.full_export.cells import TableReader
from mulin.portal.full_export.selection import CommunityRows
from tests.apps.voice.test_urgency import accept_and_finish, accept_voice, add_words, list_tasks, record_voice
from tests.browsers import signed_in
from tests.browsing import Page
from tests.sounds import build_wav
from tests.speech_server import Answer, speech_server  # noqa: F401 - a fixture

# ruff: noqa: F811

pytestmark = pytest.mark.django_db
SPOKEN = "楼道灯坏了三天了，我的电话是13800000001"
GAS = "楼道里煤气味很重，快来人"
DOUBTFUL = "电池在楼道充电，鼓起来了还有怪味"


@pytest.fixture(autouse=True)
def _own_files(settings, tmp_path):
    settings.MEDIA_ROOT = tmp_path / "files"


@pytest.fixture
def worker(world):
    return signed_in("gh-worker", "worker", world.gh)


def run_jobs(minutes=0):
    while job := run_next_job(lambda: timezone.now() + timedelta(minutes=minutes)):
        assert job.state == "done", job.failure


def speak(world, words="", **options):
    return record_voice(world, words, recording=build_wav(), words_for_unit=True, **options)


def hold_receipt(number):
    return Viewer(slips=frozenset({number}))


def open_acceptance(worker, number):
    return Page(worker, f"/desk/voice/{number}/?do=open")


def accept(form, **typed):
    """Send the form with what a new installation, which has learnt no category yet, may still ask for."""
    return form.submit(**{"category": "shared", **typed})


def read_as_outsiders(world, number):
    unit = signed_in("unit-gh-property", None, world.gh)
    pages = (unit.get(f"/unit/matter/{number}/"), Client().get(f"/t/{number}/"), Client().get("/register/"))
    assert {page.status_code for page in pages} == {200}
    return "".join(page.text for page in pages)


def export_transcripts(world):
    table = get_tables()[Transcript]
    reader = TableReader(CommunityRows(world.gh, world.clerk))
    (row,) = reader.read_rows(table, list(Transcript.objects.values_list("pk", flat=True)))
    return dict(zip(reader.list_headings(table), row, strict=True))


def test_nothing_is_transcribed_by_default(world, worker):
    number = speak(world)
    run_jobs()

    assert not Job.objects.filter(kind=transcripts.JOB).exists()
    assert "转写" not in Page(worker, f"/desk/voice/{number}/").text


def test_a_recorded_report_is_accepted_without_typing(world, worker, speech_server):
    speech_server.answers = [SPOKEN]
    number = speak(world)
    assert "正在转写" in open_acceptance(worker, number).text
    run_jobs()

    form = open_acceptance(worker, number)
    assert "录音内容 机器转写，未经核对" in form.text
    form.submit()

    voice = Voice.objects.get()
    assert (voice.state, voice.dispatch_text.text) == ("linked", "楼道灯坏了三天了")
    assert voice.shown_words == f"（录音 {number}）"
    transcript = Transcript.objects.get()
    assert (transcript.draft, transcript.confirmed_text, transcript.confirmed_by) == ("", SPOKEN, world.worker.ref)
    assert not {"voice.unheard", "voice.possible_danger"} & set(list_tasks(world.worker))
    assert "13800000001" not in str(list(Entry.objects.values()))
    assert list(checks.run_integrity_checks()) == []


@pytest.mark.parametrize(
    ("text", "typed", "for_unit"),
    [
        ("楼道门坏了，我的电话是13800000001", {}, "楼道门坏了"),
        ("楼道门坏了", {"dispatch_text": "请修单元门"}, "请修单元门"),
        ("", {}, ""),
    ],
    ids=["corrected", "both typed", "discarded"],
)
def test_the_units_text_follows_a_correction(world, worker, speech_server, *, text, typed, for_unit):
    number = speak(world)
    run_jobs()
    form = open_acceptance(worker, number)

    accept(form, **{form.find_field("录音内容"): text}, **typed)

    dispatch_text = Voice.objects.get().dispatch_text
    assert (dispatch_text.text if dispatch_text else "") == for_unit
    assert Transcript.objects.get().confirmed_text == text


def test_a_refused_acceptance_confirms_nothing_and_keeps_the_correction(world, worker, speech_server):
    number = speak(world)
    run_jobs()
    form = open_acceptance(worker, number)
    add_words(number, "在三楼")

    refusal = form.send(**{form.find_field("录音内容"): "楼道门坏了", "category": "shared"})

    assert "反映人刚补充了内容" in refusal.text
    assert "楼道门坏了" in refusal.text
    assert Transcript.objects.get().confirmed_at is None


def test_a_draft_that_the_worker_has_not_seen_reaches_nobody_else(world, worker, speech_server):
    speech_server.answers = ["扶手松了"]
    receipt = intake.record_voice(
        by=Viewer(), now=timezone.now(), words="", recording=build_wav(), channel="web", place=world.gh
    )
    number = receipt.voice.thread.number
    resident = Client()
    resident.post("/slip/", {"number": number, "secret": receipt.secret})
    form = open_acceptance(worker, number)
    run_jobs()

    accept(form, title="楼道设施损坏", ask=str(world.property.uuid))

    assert "扶手松了" not in read_as_outsiders(world, number) + resident.get(f"/slip/{number}/").text
    assert "扶手松了" not in Page(worker, f"/desk/matter/{number}/?do=dispatch_text").main.xpath("string(.//form)")
    assert "机器转写，未经核对 扶手松了" in Page(worker, f"/desk/matter/{number}/").text

    Page(worker, f"/desk/voice/{number}/").follow("核对录音文字").submit()
    assert "扶手松了" in resident.get(f"/slip/{number}/").text


def test_a_spoken_rating_reaches_the_unit_once_it_is_confirmed(world, worker, speech_server):
    speech_server.answers = ["二楼还是不亮，我的电话是13800000001"]
    number = record_voice(world, "楼道灯坏了")
    accept_and_finish(world, number)
    verdict = {"heard": True, "solved": False, "satisfied": 2, "how": "slip", "for_unit": True}
    evaluations.record_evaluation(
        voice=number, recording=build_wav(), by=hold_receipt(number), now=timezone.now(), **verdict
    )
    run_jobs()
    assert "二楼还是不亮" not in read_as_outsiders(world, number)

    form = Page(worker, f"/desk/voice/{number}/").follow("核对录音文字")
    assert "评价的录音内容" in form.text
    form.submit()

    pages = read_as_outsiders(world, number)
    assert "二楼还是不亮" in pages
    assert "13800000001" not in pages
    assert "voice.unheard" not in list_tasks(world.worker)


@pytest.mark.parametrize("for_unit", [True, False])
def test_a_confirmed_addition_is_news_for_the_unit_if_she_knew_that_it_reads(world, worker, speech_server, for_unit):
    speech_server.answers = ["三楼也不亮"]
    number = record_voice(world, "楼道灯坏了")
    accept_voice(world, number)
    add_words(number, "", recording=build_wav(), for_unit=for_unit)
    run_jobs()
    facts_before = Dispatch.objects.get().facts

    Page(worker, f"/desk/voice/{number}/?do=transcript").submit()

    assert (Dispatch.objects.get().facts != facts_before) == for_unit
    assert ("三楼也不亮" in read_as_outsiders(world, number)) == for_unit


def test_merging_proposes_only_a_confirmed_text_for_the_unit(world, worker, speech_server):
    number = speak(world)
    run_jobs()

    def read_proposal():
        form = Page(worker, f"/desk/voice/{number}/?do=link")
        return form.main.xpath("string(.//textarea[@name='dispatch_text'])").strip()

    assert read_proposal() == ""
    Page(worker, f"/desk/voice/{number}/?do=transcript").submit()
    assert read_proposal() == "楼道灯坏了"


def test_a_colleagues_correction_survives_a_page_that_was_left_open(world, worker, speech_server):
    number = speak(world)
    run_jobs()
    stale_form = Page(worker, f"/desk/voice/{number}/?do=transcript")
    field = stale_form.find_field("录音内容")
    stale_form.submit(**{field: "楼道门坏了"})

    record = stale_form.submit()
    assert Transcript.objects.get().confirmed_text == "楼道门坏了"

    record.follow("修改录音文字").submit(**{field: GAS})
    assert Voice.objects.get().danger == "gas"


@pytest.mark.parametrize(
    ("spoken", "typed", "denies", "expected"),
    [
        (GAS, "", False, ("gas", "")),
        (GAS, "", True, ("gas", "")),
        (GAS, "楼道灯坏了", False, ("gas", "")),
        (DOUBTFUL, "", False, ("", "asked")),
        (DOUBTFUL, "", True, ("", "denied")),
        (DOUBTFUL, "楼道灯坏了", False, ("", "unanswered")),
        ("楼道灯坏了", "", False, ("", "asked")),  # the machine may have missed the danger
    ],
)
def test_the_draft_is_read_for_danger_at_once(world, speech_server, *, spoken, typed, denies, expected):
    speech_server.answers = [spoken]
    number = speak(world, typed)
    if denies:
        danger_question.deny_danger(number=number, by=hold_receipt(number), now=timezone.now())

    run_jobs()

    voice = Voice.objects.get()
    assert (voice.danger, voice.danger_question) == expected
    assert voice.unheard_since is not None
    assert Job.objects.filter(kind=alarms.JOB).exists() == (expected in {("gas", ""), ("", "unanswered")})


def test_a_spoken_addition_to_a_running_matter_raises_the_alarm(world, speech_server):
    speech_server.answers = [GAS]
    number = record_voice(world, "楼道灯坏了")
    accept_voice(world, number)

    add_words(number, "", recording=build_wav())
    run_jobs()

    assert list_tasks(world.worker)[0] == "voice.danger"


def test_a_draft_beside_typed_words_brings_the_reminder_of_the_duty_to_report(world, worker, speech_server):
    speech_server.answers = ["隔壁孩子经常被打，身上有伤"]
    number = speak(world, "楼道灯坏了")
    assert "登记强制报告" not in open_acceptance(worker, number).text

    run_jobs()

    assert "登记强制报告" in open_acceptance(worker, number).text


def test_the_workers_lists_quote_the_draft_as_such(world, worker, speech_server):
    speech_server.answers = [GAS, "扶手松了"]
    speak(world)
    speak(world, "楼道灯坏了")
    run_jobs()

    for address in ("/desk/tasks/", "/desk/voices/"):
        text = Page(worker, address).text
        assert f"（机器转写）{GAS}" in text
        assert "楼道灯坏了" in text
        assert "扶手松了" not in text  # her typed words come first


def test_an_alarm_does_not_wait_behind_recordings(world, speech_server):
    speak(world)
    record_voice(world, GAS)

    while not Job.objects.filter(kind=alarms.JOB, state="done").exists():
        run_next_job(timezone.now)
    assert speech_server.uploads == []

    run_jobs()
    assert Transcript.objects.get().draft == "楼道灯坏了"


def test_a_passing_failure_is_shown_and_tried_again(world, worker, speech_server):
    speech_server.answers = [Answer(status=503), "楼道灯坏了"]
    number = speak(world)

    run_jobs()
    assert "语音转写未成功：转写服务繁忙或出错。录音已保存，请直接收听。" in open_acceptance(worker, number).text

    run_jobs(minutes=1)
    assert Transcript.objects.values_list("draft", "failure").get() == ("楼道灯坏了", "")


def test_with_the_server_down_the_report_is_accepted_as_before(world, worker, speech_server):
    speech_server.stop()
    number = speak(world)
    for minutes in range(0, 600, 60):
        run_jobs(minutes)
    assert Job.objects.filter(kind=transcripts.JOB).count() == 4

    form = open_acceptance(worker, number)
    assert "语音转写未成功：无法连接服务商" in form.text
    assert worker.get(form.main.xpath(".//audio/@src")[0]).content == build_wav()
    accept(form, title="楼道灯不亮", dispatch_text="楼道灯坏了")
    assert Voice.objects.get().state == "linked"


def test_a_worker_asks_again_after_a_lasting_failure(world, worker, speech_server):
    speech_server.answers = ["", "楼道灯坏了"]
    number = speak(world)
    run_jobs()
    run_jobs(minutes=60)
    record = Page(worker, f"/desk/voice/{number}/")
    assert "没有识别出文字" in record.text

    form = record.follow("重新转写")
    form.submit()
    form.send()
    run_jobs()

    assert len(speech_server.uploads) == 2
    assert "重新转写" not in Page(worker, f"/desk/voice/{number}/").text


def test_a_withdrawn_recording_is_not_sent(world, speech_server):
    number = speak(world)
    intake.withdraw_voice(number=number, by=hold_receipt(number), now=timezone.now(), forget=False)

    run_jobs()

    assert speech_server.uploads == []


def test_erasing_while_the_server_works_leaves_no_text(world, monkeypatch, speech_server):
    number = speak(world)

    def erase_meanwhile(*_args, **_options):
        intake.withdraw_voice(number=number, by=hold_receipt(number), now=timezone.now(), forget=True)
        return speech.Transcription(GAS)

    monkeypatch.setattr(speech, "transcribe_recording", erase_meanwhile)
    run_jobs()

    assert not Transcript.objects.exists()
    assert Voice.objects.get().danger == ""


def test_the_text_is_copied_exported_and_erased_like_its_recording(world, speech_server):
    speak(world, speaker=intake.Speaker(person=world.wang))
    run_jobs()

    own_copy = [(row.what, row.text) for row in find_personal_data_store("voices").lines(world.wang)]
    assert ("机器转写，未经核对", "楼道灯坏了") in own_copy
    exported = export_transcripts(world)
    assert exported["机器转写的草稿，未经核对（draft）"] == "楼道灯坏了"
    assert exported["社工核对后的文字（confirmed_text）"] == ""

    Voice.objects.update(confidential=True)
    assert "楼道灯坏了" not in export_transcripts(world).values()

    # Erasure, retention and a restore all remove a recording in this way.
    attachments.delete_attachment(Attachment.objects.get(), by=world.worker, now=timezone.now())
    assert not Transcript.objects.exists()
