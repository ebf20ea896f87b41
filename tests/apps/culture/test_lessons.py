"""A lesson's recording: chunked upload, conversion with and without ffmpeg, publishing, and withdrawal.

The proxy is the web server in front of Django. It serves published films from the folder `settings.MULIN_FILMS`.
Without that setting, readers get only a lesson's text and sound.
"""

from __future__ import annotations

import gc
import io
import json
import subprocess
import threading
from pathlib import Path
from typing import Any

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.test import Client
from django.utils import timezone

from mulin.apps.culture import ffmpeg, recording_storage
from mulin.apps.culture.actions import lessons, recording_uploads
from mulin.apps.culture.models import Lesson, Upload
from mulin.apps.culture.rules import captions, recordings
from mulin.apps.culture.views.lessons import RANGE_BYTES
from mulin.core.jobs.running import run_next_job
from mulin.core.people.actions.consents import withdraw_consent
from mulin.core.records import checks, tasks
from mulin.core.refusals import Refusal
from tests.browsers import signed_in
from tests.staff_pages import read_offered_actions
from tests.world import NOON, World, build_jpeg, build_world, later

MP3 = b"ID3" + bytes(range(256)) * 400
GPS_LOCATION = b"+31.2304+121.4737"


def build_box(name: bytes, *contents: bytes) -> bytes:
    """Build an MP4 box: four bytes of length, four of name, and the contents."""
    body = b"".join(contents)
    return (8 + len(body)).to_bytes(4) + name + body


def build_mp4(codec: bytes) -> bytes:
    """Build a minimal MP4 file as a phone writes it, with the index (`moov`) last."""
    sample_table = build_box(b"stbl", build_box(b"stsd", bytes(12), codec))
    media_information = build_box(b"minf", build_box(b"hdlr", bytes(8), b"alis"), sample_table)
    media = build_box(b"mdia", build_box(b"hdlr", bytes(8), b"vide"), media_information)
    track = build_box(b"trak", media)
    return (
        build_box(b"ftyp", b"qt  ")
        + build_box(b"mdat", bytes(5000))
        + build_box(b"moov", track, build_box(b"udta", GPS_LOCATION))
    )


@pytest.fixture
def world(db: None) -> World:
    return build_world()


@pytest.fixture
def number(world: World) -> str:
    words = lessons.LessonContent("量血压", "先歇五分钟。\n# 怎么坐\n两脚放平。")
    return lessons.create_lesson(words=words, place=world.gh, by=world.worker, now=NOON).number


@pytest.fixture
def bare(monkeypatch: pytest.MonkeyPatch) -> None:
    """A machine without ffmpeg."""
    monkeypatch.setattr(ffmpeg, "is_ffmpeg_installed", lambda: False)


def run_all_jobs() -> int:
    job_count = 0
    while job := run_next_job(timezone.now):
        assert job.state == "done", job.failure
        job_count += 1
    return job_count


def upload_recording(world: World, number: str, content: bytes) -> Lesson:
    recording_uploads.receive_upload_chunk(
        number=number, size=len(content), mark="m", offset=0, data=[content], by=world.worker, now=NOON
    )
    run_all_jobs()
    return Lesson.objects.get()


def publish_lesson(world: World, number: str) -> None:
    lessons.submit_lesson_for_review(number=number, shown=[world.wang], by=world.worker, now=NOON)
    lessons.publish_lesson(number=number, by=world.clerk, now=NOON)


@pytest.mark.usefixtures("bare")
def test_interrupted_upload_resumes_at_its_offset(world: World, number: str) -> None:
    client = signed_in("gh-worker", "worker", world.gh)

    def send(offset: int, until: int, mark: str = "a") -> int:
        """Send the bytes from `offset` to `until`, and return how many bytes of that file the server has.

        With `until=0` nothing is sent, which only asks where to resume. `mark` tells one file from another.
        """
        form_values = {"size": len(MP3), "mark": mark, "offset": offset}
        if until:
            form_values["piece"] = SimpleUploadedFile("piece", MP3[offset:until])
        response = client.post(f"/desk/lessons/{number}/piece/", form_values)
        return int(response.json()["have"])

    at_first = send(offset=0, until=0)
    after_first_piece = send(offset=0, until=1000)
    after_repeated_piece = send(offset=0, until=1000)
    after_piece_beyond_a_gap = send(offset=5000, until=6000)
    on_resuming = send(offset=0, until=0)
    # Only the first piece of another file would replace the unfinished upload. This later piece is ignored.
    of_another_file = send(offset=1000, until=2000, mark="another")

    assert at_first == 0
    assert after_first_piece == after_repeated_piece == after_piece_beyond_a_gap == on_resuming == 1000
    assert of_another_file == 0

    with pytest.raises(Refusal, match="尚未上传或转换完成"):
        lessons.submit_lesson_for_review(number=number, by=world.worker, now=NOON)

    after_last_piece = send(offset=1000, until=len(MP3))
    after_repeated_last_piece = send(offset=1000, until=len(MP3))
    job_count = run_all_jobs()

    assert after_last_piece == after_repeated_last_piece == len(MP3)
    assert job_count == 1
    sound_path = recording_storage.get_recordings_folder() / Lesson.objects.get().sound
    assert sound_path.read_bytes() == MP3


@pytest.mark.usefixtures("bare")
def test_without_ffmpeg_an_iphone_film_says_what_to_set(world: World, number: str) -> None:
    lesson = upload_recording(world, number, build_mp4(b"hvc1"))
    assert "兼容性最佳" in lesson.get_problem_display()
    assert "culture.mend" in {task.kind.name for task in tasks.list_open_tasks(world.worker, now=NOON)}

    cut_film = build_mp4(b"avc1")[:3000]
    lesson = upload_recording(world, number, cut_film)
    assert lesson.problem == "broken"

    with pytest.raises(Refusal, match="请选择录像或录音文件"):
        upload_recording(world, number, build_jpeg())

    lesson = upload_recording(world, number, build_mp4(b"avc1"))
    stored_film = (recording_storage.get_recordings_folder() / lesson.film).read_bytes()
    assert lesson.problem == ""
    assert len(stored_film) == len(build_mp4(b"avc1"))
    assert GPS_LOCATION not in stored_film
    assert recordings.read_mp4_codecs(io.BytesIO(stored_film)).film == {b"avc1"}


@pytest.mark.usefixtures("bare")
def test_without_a_proxy_film_and_sound_are_served_in_ranges(
    world: World, number: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    # A download of a whole file holds the semaphore `_downloads` until it is closed or garbage-collected. One that an
    # earlier test left open is collected first, because it would otherwise release this test's new semaphore.
    gc.collect()
    monkeypatch.setattr("mulin.apps.culture.views.lessons._downloads", threading.BoundedSemaphore(1))
    upload_recording(world, number, build_mp4(b"avc1"))
    upload_recording(world, number, MP3)
    reader = Client()
    url = f"/lessons/{number}/"

    assert reader.get(f"{url}sound/").status_code == 404
    assert reader.get(f"{url}film/").status_code == 404

    publish_lesson(world, number)
    assert "<audio" in reader.get(url).text
    assert f'src="{url}film/"' in reader.get(url).text
    assert reader.get(f"{url}film/", headers={"Range": "bytes=4-7"}).content == b"ftyp"
    assert reader.get(f"{url}print/").content.startswith(b"%PDF")

    partial_response = reader.get(f"{url}sound/", headers={"Range": "bytes=5-"})
    assert partial_response.content == MP3[5 : 5 + RANGE_BYTES]
    assert partial_response["Content-Range"] == f"bytes 5-{4 + RANGE_BYTES}/{len(MP3)}"
    assert reader.get(f"{url}sound/", headers={"Range": "bytes=999999-"}).status_code == 416

    # One download at a time is allowed here; reading it to its end makes room for the next.
    for _turn in range(2):
        open_download = reader.get(f"{url}sound/")
        assert reader.get(f"{url}sound/").status_code == 503
        assert b"".join(open_download) == MP3


@pytest.mark.usefixtures("bare")
def test_the_proxy_has_only_what_is_published(
    world: World, number: str, settings: Any, tmp_path: Path, django_capture_on_commit_callbacks: Any
) -> None:
    public_folder = tmp_path / "public"
    public_folder.mkdir()
    settings.MULIN_FILMS = str(public_folder)
    film = upload_recording(world, number, build_mp4(b"avc1")).film
    recording_uploads.sweep_recordings(now=NOON)
    job_count = run_all_jobs()

    assert job_count == 0
    assert list(public_folder.iterdir()) == []

    publish_lesson(world, number)
    run_all_jobs()
    assert (public_folder / film).stat().st_mode & 0o777 == 0o644
    assert f'src="/films/{film}"' in Client().get(f"/lessons/{number}/").text

    (public_folder / film).unlink()  # as after a restore
    recording_uploads.sweep_recordings(now=NOON)
    run_all_jobs()
    assert (public_folder / film).exists()

    # The film goes when somebody shown in it withdraws consent; the text stays.
    with django_capture_on_commit_callbacks(execute=True):
        withdraw_consent(person=world.wang, purpose="photo", by=world.worker, now=NOON)
    assert not (public_folder / film).exists()
    assert not (recording_storage.get_recordings_folder() / film).exists()
    assert "两脚放平" in Client().get(f"/lessons/{number}/").text
    assert not list(checks.run_integrity_checks())

    Lesson.objects.update(text="别的话")
    assert [finding.where for finding in checks.run_integrity_checks()] == [number]


def test_author_cannot_publish_own_lesson_and_unfinished_uploads_are_deleted(world: World, number: str) -> None:
    # Uploading any part of a recording makes the clerk one of the lesson's authors.
    recording_uploads.receive_upload_chunk(
        number=number, size=9999, mark="m", offset=0, data=[b"ID3"], by=world.clerk, now=NOON
    )

    # An unfinished upload is kept for seven days.
    recording_uploads.sweep_recordings(now=later(days=6))

    assert Upload.objects.exists()

    # A stray file is deleted only if it is an hour older than `now`. Its creation time comes from the real clock,
    # so `now` has to lie beyond any day on which this test is run.
    recording_uploads.sweep_recordings(now=later(days=40_000))
    assert not list(recording_storage.get_recordings_folder().iterdir())

    # The clerk remains an author, although the upload is gone.
    lessons.submit_lesson_for_review(number=number, shown=[world.wang], by=world.worker, now=NOON)
    with pytest.raises(Refusal, match="您参与过"):
        lessons.publish_lesson(number=number, by=world.clerk, now=NOON)


@pytest.mark.skipif(not ffmpeg.is_ffmpeg_installed(), reason="ffmpeg is not installed")
@pytest.mark.full
def test_ffmpeg_makes_a_film_and_an_mp3_step_by_step(
    world: World, number: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(ffmpeg, "SEGMENT_SECONDS", 1)
    source = tmp_path / "phone.mov"
    source_options = (
        "-f lavfi -i color=s=540x960:r=5:d=1.6 -f lavfi -i sine=d=2 -c:v mpeg4 "
        f"-metadata location={GPS_LOCATION.decode()}"
    )
    subprocess.run(["ffmpeg", "-v", "error", *source_options.split(), source], check=True)
    lesson = upload_recording(world, number, source.read_bytes())
    film = recording_storage.get_recordings_folder() / lesson.film
    probe_output = subprocess.check_output(["ffprobe", "-v", "error", "-show_streams", "-of", "json", film])
    picture, sound = json.loads(probe_output)["streams"]

    assert (picture["codec_name"], picture["width"], sound["codec_name"]) == ("h264", 480, "aac")
    assert float(picture["duration"]) == pytest.approx(1.6, abs=0.1)

    film_bytes = film.read_bytes()
    assert film_bytes.index(b"moov") < film_bytes.index(b"mdat")
    assert GPS_LOCATION not in film_bytes

    sound_path = recording_storage.get_recordings_folder() / lesson.sound
    assert recordings.detect_container_format(sound_path.read_bytes()) == recordings.MP3

    cut_film = build_mp4(b"avc1")[:3000]
    lesson = upload_recording(world, number, cut_film)
    assert lesson.problem == "broken"


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16", "gbk"])
def test_captions_are_read_as_editors_save_them(encoding: str) -> None:
    subtitles = (
        "1\r\n00:00:01,000 --> 00:00:02,500\r\n高压 <140\r\n2\r\n01:05.000 --> 01:06.000 line:0\r\n<b>再见</b>\r\n"
    )

    assert captions.convert_to_webvtt(subtitles.encode(encoding)) == (
        "WEBVTT\n\n00:00:01.000 --> 00:00:02.500\n高压 &lt;140\n\n00:01:05.000 --> 00:01:06.000\n再见\n"
    )

    with pytest.raises(Refusal, match="第 2 行"):
        captions.convert_to_webvtt(subtitles.replace("02,500", "00,500").encode(encoding))


@pytest.mark.usefixtures("bare")
def test_submitting_is_not_offered_during_an_upload(world: World, number: str) -> None:
    client = signed_in("gh-worker", "worker", world.gh)
    url = f"/desk/lessons/{number}/"
    assert "send" in read_offered_actions(client.get(url).text)

    first_piece = SimpleUploadedFile("piece", MP3[:1000])
    client.post(f"{url}piece/", {"size": len(MP3), "mark": "a", "offset": 0, "piece": first_piece})

    assert "send" not in read_offered_actions(client.get(url).text)
