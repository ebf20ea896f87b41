"""The channel 语音转写: what is sent, what is made of each answer, and its page."""

from __future__ import annotations

import io
import wave
from ipaddress import ip_address

import pytest
from django.test import Client
from django.utils import timezone

from mulin.core.notifications.failures import Failure
from mulin.core.notifications.gateways import speech
from mulin.core.notifications.models import SavedChannel
from mulin.core.records.audio import ValidatedRecording
from mulin.operations.upkeep.channel_forms import SpeechForm
from tests.browsing import Page
from tests.operations.upkeep.test_channels import TASK, operator, world  # noqa: F401 - fixtures
from tests.sounds import build_amr, build_recording_upload, build_wav
from tests.speech_server import Answer, speech_server  # noqa: F401 - a fixture

# ruff: noqa: F811

pytestmark = pytest.mark.django_db
PAGE = "/desk/upkeep/channels/"


def transcribe(data=None, content_type="audio/wav"):
    return speech.transcribe_recording(ValidatedRecording(data or build_wav(), content_type), now=timezone.now())


def build_settings(server, **more):
    return {"speech_url": server.url, "speech_model": "sensevoice", "speech_provider": "滨港街道办事处", **more}


@pytest.mark.parametrize("path", ["", "/", "/v1", "/v1/", "/v1/audio/transcriptions"])
def test_the_request_has_the_protocols_fields_and_nothing_else(speech_server, settings, path):
    settings.MULIN_GATEWAYS |= {
        "MULIN_SPEECH_URL": speech_server.url + path,
        "MULIN_SPEECH_SECRET": "made-up",
        "MULIN_SPEECH_LANGUAGE": "zh",
    }

    assert transcribe(build_amr(), "audio/amr").text == "楼道灯坏了"

    (upload,) = speech_server.uploads
    assert upload.fields == {"model": "sensevoice", "language": "zh", "response_format": "json"}
    assert upload.authorization == "Bearer made-up"
    assert (upload.file_name, upload.sound) == ("recording.amr", build_amr())  # as it is, without ffmpeg


@pytest.mark.full
def test_with_ffmpeg_wechats_format_is_sent_as_wav(speech_server):
    transcribe(build_amr(seconds=3), "audio/amr")

    (upload,) = speech_server.uploads
    assert upload.file_name == "recording.wav"
    with wave.open(io.BytesIO(upload.sound)) as file:
        assert (file.getnchannels(), file.getframerate(), file.getnframes()) == (1, 16_000, 48_000)


@pytest.mark.parametrize(
    ("answer", "text"),
    [
        ("<|zh|><|NEUTRAL|><|Speech|><|woitn|>楼道灯坏了", "楼道灯坏了"),
        (" The lift is\nbroken. ", "The lift is broken."),
        ("灯\x00坏\ud83d了<b>", "灯坏了<b>"),
        ("灯" * 2000, "灯" * 2000),
    ],
    ids=["tags", "blanks", "unstorable", "longest"],
)
def test_the_text_is_cleaned(speech_server, answer, text):
    speech_server.answers = [answer]

    assert transcribe() == speech.Transcription(text)


@pytest.mark.parametrize(
    ("answer", "failure"),
    [
        ("", Failure.NO_SPEECH),
        ("<|nospeech|>。", Failure.NO_SPEECH),
        ("灯" * 2001, Failure.UNREADABLE_ANSWER),
        (Answer(b'{"text":"lamp","padding":"' + b"x" * 70_000 + b'"}'), Failure.UNREADABLE_ANSWER),
        (Answer(b""), Failure.UNREADABLE_ANSWER),
        (Answer(b"<html>\xff"), Failure.UNREADABLE_ANSWER),
        (Answer(b"[" * 50_000), Failure.UNREADABLE_ANSWER),
        (Answer(b'"lamp"'), Failure.UNREADABLE_ANSWER),
        (Answer(b'{"text":null}'), Failure.UNREADABLE_ANSWER),
        (Answer(b'{"error":"busy"}'), Failure.UNREADABLE_ANSWER),
        (Answer(b'{"text":"lamp"}', status=307), Failure.WRONG_SERVICE),
        (Answer(status=401), Failure.ACCOUNT),
        (Answer(status=404), Failure.WRONG_SERVICE),
        (Answer(status=422), Failure.MODEL_OR_FORMAT),
        (Answer(status=429), Failure.SERVER_FAULT),
        (Answer(b'{"text":"lamp"}', status=500), Failure.SERVER_FAULT),
    ],
    ids=lambda value: value.value if isinstance(value, Failure) else "",
)
def test_a_useless_answer_is_a_named_failure(speech_server, answer, failure):
    speech_server.answers = [answer]

    transcription = transcribe()

    assert (transcription.text, transcription.failure) == ("", failure)
    assert len(speech_server.uploads) == 1


@pytest.mark.parametrize("slowness", [{"pause": 30}, {"trickles": True}], ids=["silent", "trickling"])
def test_a_slow_server_is_given_up(speech_server, monkeypatch, slowness):
    monkeypatch.setattr(speech, "TIMEOUT_SECONDS", 0.2)
    speech_server.answers = [Answer(b'{"text": "the lamp is broken"}', **slowness)]

    assert transcribe().failure is Failure.TOO_SLOW


@pytest.mark.parametrize("address", ["100.64.0.7", "169.254.0.7"])
def test_no_recording_leaves_the_offices_network_unencrypted(speech_server, settings, operator, monkeypatch, address):
    # Only the judgement is misled; a request would still go to the stand-in.
    monkeypatch.setattr(speech, "resolve_server_addresses", lambda _url: [ip_address(address)])
    monkeypatch.setenv("no_proxy", "127.0.0.1")
    assert transcribe().text == "楼道灯坏了"  # the settings file may name any server

    settings.MULIN_GATEWAYS = {}
    trial = Page(operator, f"{PAGE}speech/?do=set").submit(**build_settings(speech_server))

    assert "转写服务不在内网，且连接未加密。请改用以 https:// 开头的地址。" in trial.send().text
    assert len(speech_server.uploads) == 1


def test_the_channel_is_set_tried_mended_and_removed(speech_server, settings, operator):
    settings.MULIN_GATEWAYS = {}
    assert "语音转写 未开通" in Page(operator, PAGE).text
    assert "语音转写" not in Page(Client(), "/privacy/").text

    typed = build_settings(speech_server, speech_model="whisper-1", speech_secret="typed-secret")
    trial = Page(operator, PAGE).follow("设置 语音转写").submit(**typed)
    assert "语音转写服务由滨港街道办事处运行。" in Page(Client(), "/privacy/").text

    refusal = trial.send()
    assert "转写未成功：转写服务不接受该模型名称或录音格式（错误码 400）。请核对模型名称" in refusal.text
    assert "语音转写无法使用：转写服务不接受" in operator.get("/desk/upkeep/").text
    assert TASK in operator.get("/desk/tasks/").text

    form = refusal.follow("修改设置")
    assert "typed-secret" not in form.response.text
    trial = form.submit(speech_model="sensevoice")
    assert "没有检验识别效果" in trial.submit().response.text
    overview = trial.submit(recording=build_recording_upload(build_wav()))
    assert "转写结果：楼道灯坏了" in overview.response.text
    assert speech_server.uploads[-1].authorization == "Bearer typed-secret"
    assert TASK not in operator.get("/desk/tasks/").text

    overview.follow("停用 语音转写").submit()
    assert not SavedChannel.objects.exists()
    assert "语音转写" not in Page(Client(), "/privacy/").text


@pytest.mark.parametrize(
    "address", ["{host}", "ftp://{host}", "http://me:key@{host}", "http://{host}/?a", "http://{host}000"]
)
def test_a_wrong_address_is_named(speech_server, address):
    typed_url = address.format(host=speech_server.url.removeprefix("http://"))

    form = SpeechForm(build_settings(speech_server, speech_url=typed_url), stored={})

    assert list(form.errors) == ["speech_url"]


def test_a_key_does_not_follow_to_another_server(speech_server):
    stored = {"MULIN_SPEECH_URL": f"{speech_server.url}/former", "MULIN_SPEECH_SECRET": "stored-secret"}
    form = SpeechForm(build_settings(speech_server), stored=stored)

    assert form.is_valid()
    assert form.build_settings()["MULIN_SPEECH_SECRET"] == ""
