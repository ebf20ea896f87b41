"""While there is no primary: a page that sends again, nothing stored twice, and a worker that goes on.

Inside `refused()` the database cannot be reached, and inside `standby()` it refuses writes. `lose_commit(nth)` breaks
the connection at the nth COMMIT, and counts the commits in `seen`. `Attempt` rows are the counters of the rate limit.
"""

from __future__ import annotations

import html
import re
import threading
from collections.abc import Callable
from datetime import datetime, timedelta
from itertools import count
from typing import Any

import psycopg
import pytest
from django.core.cache import cache
from django.core.files.uploadedfile import SimpleUploadedFile
from django.db import InternalError, connection, transaction
from django.test import Client, RequestFactory
from django.utils import timezone

from mulin.apps.voice.actions import intake, receipts
from mulin.apps.voice.models import Voice
from mulin.apps.voice.views import rate_limit
from mulin.core import jobs, storage
from mulin.core.access.actions.cards import get_or_create_resident_login
from mulin.core.access.models import Attempt
from mulin.core.gate import SYSTEM
from mulin.core.jobs.models import Job, State
from mulin.core.jobs.running import run_next_job
from mulin.core.records import attachments, checks, retention_job
from mulin.operations.serving import worker
from mulin.portal import context_processors, errors
from mulin.project.settings import build_database_settings
from tests.core.jobs import counting_job
from tests.sounds import build_recording_upload, build_wav
from tests.trust.outages import lose_commit, make_read_only, refused, standby
from tests.trust.test_database_busy import read_carried_form
from tests.world import NOON, World, build_jpeg, build_world

pytestmark = [pytest.mark.django_db(transaction=True), pytest.mark.both_databases]
WORDS = "三楼的扶手松了 <b>"


@pytest.fixture
def world() -> World:
    return build_world()


def open_form(world: World, *, signed_in: bool = False, key: str = "k1") -> tuple[Client, dict[str, Any]]:
    """A browser on the page of reports, and what it is about to send."""
    client = Client(enforce_csrf_checks=True, raise_request_exception=False)
    if signed_in:
        client.force_login(get_or_create_resident_login(world.wang, now=timezone.now()))
    client.get("/say/")
    fields = {"community": world.gh.pk, "words": WORDS, "kind": "complaint", "key": key}
    return client, fields | {"csrfmiddlewaretoken": client.cookies["csrf"].value}


def pick_photo(colour: str = "olive") -> SimpleUploadedFile:
    return SimpleUploadedFile("楼道:1.jpg", build_jpeg(colour), "image/jpeg")


def list_attachment_types(voice: Voice) -> list[str]:
    """Return the main type of each attachment, such as "image"."""
    content_types = voice.thread.attachments.values_list("content_type", flat=True)
    return sorted(content_type.split("/")[0] for content_type in content_types)


def resend_carried_form(client: Client, page: str, *, follow: bool = False) -> Any:
    """Send the form that an error page carries, with all that was typed and uploaded before."""
    address, fields = read_carried_form(page)
    return client.post(address, fields, follow=follow)


def read_textareas(page: str) -> list[str]:
    return [html.unescape(text) for text in re.findall(r"<textarea[^>]*>([^<]*)</textarea>", page)]


@pytest.mark.parametrize("signed_in", [False, True])
@pytest.mark.parametrize("outage", [refused, standby])
def test_words_photos_and_recording_outlast_two_failed_tries(
    world: World, outage: Callable[[], Any], *, signed_in: bool
) -> None:
    client, form_values = open_form(world, signed_in=signed_in)
    files = {"photos": [pick_photo(), pick_photo("red")], "recording": build_recording_upload(build_wav())}
    with outage():
        first_response = client.post("/say/", form_values | files)
    with outage():
        second_response = resend_carried_form(client, first_response.text)

    for response in (first_response, second_response):
        assert response.status_code == 503
        assert read_textareas(response.text) == [WORDS]
        assert "您的录音已保留" in response.text
        assert "您选择的照片或文件已保留" in response.text

    third_response = resend_carried_form(client, second_response.text)
    assert third_response.status_code == 302

    voice = Voice.objects.get()
    expected_speaker = world.wang if signed_in else None
    assert voice.words.text == WORDS
    assert voice.speaker == expected_speaker
    assert list_attachment_types(voice) == ["audio", "image", "image"]


@pytest.mark.parametrize("signed_in", [False, True])
@pytest.mark.parametrize("stored", [True, False])
def test_whichever_commit_is_lost_it_is_stored_once_and_she_gets_her_receipt(
    world: World, *, stored: bool, signed_in: bool
) -> None:
    """A request makes several commits. Round 1 loses its first, round 2 its second, and so on until none is left.

    With `stored`, the database carries the commit out and only its answer is lost. Otherwise it never gets the commit.
    """
    rounds_with_report_stored = 0
    for nth in count(1):
        Attempt.objects.all().delete()  # so that every round makes the same commits
        client, form_values = open_form(world, signed_in=signed_in, key=f"k{nth}")
        with lose_commit(nth, stored=stored) as commits:
            response = client.post("/say/", form_values | {"photos": pick_photo()})

        if commits.seen < nth:  # the request has no nth commit
            break

        assert response.status_code == 503
        assert "暂时无法确认本次是否提交成功" in response.text
        assert "不会重复记录" in response.text

        # Each round adds one report, so there are `nth` if this one was stored.
        if Voice.objects.count() == nth:
            rounds_with_report_stored += 1

        receipt = resend_carried_form(client, response.text, follow=True)
        assert Voice.objects.count() == nth

        voice = Voice.objects.latest("pk")
        assert receipt.redirect_chain == [(f"/said/{voice.thread.number}/", 302)]
        possible_secrets = re.findall(r"\b\w{4}-\w{4}\b", receipt.text)  # two groups of four, such as "AB12-CD34"
        assert any(receipts.is_receipt_secret_valid(voice, secret) for secret in possible_secrets)
        assert list_attachment_types(voice) == ["image"]

    # Some rounds must have shown the error page although the report was stored, for only there could sending it again
    # double it. The session is committed after the report, so the round that loses the session's commit is always one.
    # With `stored`, the round that loses the report's own commit is a second.
    expected_at_least = 2 if stored else 1
    assert rounds_with_report_stored >= expected_at_least
    assert list(checks.run_integrity_checks()) == []


def run_retention_job(now: datetime) -> None:
    jobs.enqueue_job(retention_job.NAME, by=SYSTEM, now=now)
    while run_next_job(lambda: now):
        pass


@pytest.mark.parametrize("erased", [False, True])
def test_the_photo_of_a_failed_commit_does_not_stay_as_a_second_copy(world: World, *, erased: bool) -> None:
    slip = intake.record_voice(by=world.worker, now=NOON, words=WORDS, channel="counter", place=world.door)
    thread = slip.voice.thread
    with transaction.atomic():
        lost_red = attachments.create_attachment(thread, build_jpeg("red"), role="photo", now=NOON)
        lost_navy = attachments.create_attachment(thread, build_jpeg("navy"), role="photo", now=NOON)
        transaction.set_rollback(True)  # the rows go, and the files stay

    resent_red = attachments.create_attachment(thread, build_jpeg("red"), role="photo", now=NOON)
    committed_paths = {resent_red.path}
    if erased:
        attachments.delete_attachment(resent_red, by=world.worker, now=NOON)
        committed_paths = set()
    last_written_at = max(file.modified for file in storage.list_files())

    # A file younger than an hour may still belong to an open transaction, so it stays.
    run_retention_job(now=last_written_at)
    assert {file.name for file in storage.list_files()} == {lost_red.path, lost_navy.path} | committed_paths

    # Later, a file without a row goes if its content is stored under another name, or was erased on purpose. Either is
    # true of the red photo. The navy one stays: with a wrong or an older database it could be the only copy of a photo.
    run_retention_job(now=last_written_at + timedelta(hours=2))
    assert {file.name for file in storage.list_files()} == {lost_navy.path} | committed_paths


def test_her_last_report_of_the_day_still_gets_its_receipt(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(rate_limit, "DAILY_LIMIT", 1)
    client, form_values = open_form(world)

    report = client.post("/say/", form_values | {"key": "k1"})
    same_report_again = client.post("/say/", form_values | {"key": "k1"})
    another_report = client.post("/say/", form_values | {"key": "k2"})

    assert report.status_code == 302
    assert same_report_again.status_code == 302
    assert another_report.status_code == 422
    assert Voice.objects.count() == 1


def test_a_session_that_cannot_be_saved_is_answered_in_her_language(world: World) -> None:
    pages = []
    for nth in count(1):
        Attempt.objects.all().delete()  # so that every round makes the same commits
        client, form_values = open_form(world, key=f"k{nth}")
        client.cookies["language"] = "en"
        with lose_commit(nth, stored=False) as commits:
            response = client.post("/say/", form_values)
        if commits.seen < nth:  # every commit of the request has been lost once
            break
        pages.append(response.text)

    assert pages
    assert all("it will not be recorded twice" in page for page in pages)


def test_photos_too_large_to_carry_are_asked_for_again(world: World, settings: Any) -> None:
    settings.DATA_UPLOAD_MAX_MEMORY_SIZE = 200_000
    client, form_values = open_form(world)
    # Together over 160,000 bytes in Base64. Of the 200,000, 65,536 are kept spare, so only the recording fits.
    large_photos = [SimpleUploadedFile("a.jpg", build_jpeg() + bytes(60_000)) for _one in range(2)]
    files = {"photos": large_photos, "recording": build_recording_upload(build_wav())}
    with refused():
        page = client.post("/say/", form_values | files).text

    assert "您的录音已保留" in page
    assert "您选择的照片或文件已保留" not in page
    assert "如需提交，请重新选择" in page
    assert re.search(r'<input[^>]* type="file" name="photos"[^>]* multiple>', page)

    address, fields = read_carried_form(page)
    response = client.post(address, fields | {"photos": pick_photo()})

    assert response.status_code == 302
    assert list_attachment_types(Voice.objects.get()) == ["audio", "image"]


def test_a_recording_that_a_form_gave_back_is_not_shown_as_her_words(world: World) -> None:
    client, form_values = open_form(world)
    refusal = client.post("/say/", form_values | {"kind": "none", "recording": build_recording_upload(build_wav())})
    kept_recording = re.findall(r'name="recording_kept" value="([^"]+)"', refusal.text)[0]
    with refused():
        page = client.post("/say/", form_values | {"recording_kept": kept_recording}).text

    assert read_textareas(page) == [WORDS]
    assert "您的录音已保留" in page

    response = resend_carried_form(client, page)

    assert response.status_code == 302
    assert list_attachment_types(Voice.objects.get()) == ["audio"]


# A carried file is "field:file name:content type:content in Base64".
@pytest.mark.parametrize(
    "damaged", ["", "photos:a.jpg:image%2Fjpeg:A", "photos:a.jpg::照片"], ids=["empty", "cut_off", "not_base64"]
)
def test_a_damaged_carried_file_is_a_bad_request(world: World, damaged: str) -> None:
    client, form_values = open_form(world)
    response = client.post("/say/", form_values | {"unsent_file_0": damaged})

    assert response.status_code == 400
    assert not Voice.objects.exists()


def test_form_without_a_key_does_not_promise_to_be_stored_once(world: World) -> None:
    client, form_values = open_form(world, key="")
    with refused():
        page = client.post("/say/", form_values).text

    assert "不会重复记录" not in page
    assert "查看刚才是否已提交成功" in page


@pytest.mark.parametrize("signed_in", [False, True])
def test_a_reader_gets_a_plain_page_with_the_telephone(world: World, *, signed_in: bool) -> None:
    # Showing this page caches the street's telephone, 000-12345678, twice: for a minute under `DUTY_KEY`, and for good
    # under another key that the error page reads.
    client, _fields = open_form(world, signed_in=signed_in)
    cache.delete(context_processors.DUTY_KEY)  # the outage has lasted more than a minute
    with refused():
        responses = {path: client.get(path) for path in ("/", "/matters/?q=1", "/say/", "/no-such-page/")}

    for path, response in responses.items():
        assert response.status_code == 503
        assert f'href="{path}"' in response.text
        assert "请一分钟后重试" in response.text
        assert 'href="tel:00012345678"' in response.text

    response_after_outage = client.get("/matters/")
    assert response_after_outage.status_code == 200


def test_a_write_that_reached_a_standby_is_no_fault_of_ours(rf: RequestFactory) -> None:
    try:
        raise InternalError from psycopg.errors.ReadOnlySqlTransaction()  # noqa: TRY301 - as Django wraps it
    except InternalError:
        response = errors.handle_server_error(rf.post("/say/", {"words": WORDS}))

    assert response.status_code == 503


@pytest.mark.postgresql
def test_a_connection_to_a_standby_is_not_kept_and_one_to_the_primary_is(world: World) -> None:
    client, form_values = open_form(world)
    # Only the open connection becomes read-only. The first request fails and drops it, so the second gets a new one.
    make_read_only()
    first_response = client.post("/say/", form_values)
    second_response = client.post("/say/", form_values)

    assert first_response.status_code == 503
    assert second_response.status_code == 302

    primary_connection = connection.connection
    client.get("/matters/")
    assert connection.connection is not None
    assert connection.connection is primary_connection


def test_a_list_of_hosts_does_not_wait_long_for_a_silent_machine() -> None:
    options = build_database_settings("postgresql://db1,db2/m?keepalives_idle=7")["OPTIONS"]

    # The first two are our defaults for a list of hosts; what the URL says overrides a default.
    assert options["connect_timeout"] == 3
    assert options["tcp_user_timeout"] == 10_000
    assert options["keepalives_idle"] == "7"


@pytest.mark.parametrize("stored", [True, False])
@pytest.mark.parametrize("nth", [1, 2, 4], ids=["taking", "first step", "last step"])
def test_a_job_does_each_step_once_whichever_commit_is_lost(nth: int, *, stored: bool) -> None:
    """The first commit takes the job. Nine rows are then counted in three steps, each with a commit of its own."""
    counting_job.register_counting_job()
    counting_job.enqueue_counting_job(rows=9)
    with lose_commit(nth, stored=stored) as commits:
        # An error in a step is recorded in the job's row. An error in taking the job is raised to the caller, normally
        # the worker's loop, and must be one that counts as temporary.
        try:
            run_next_job(timezone.now)
        except Exception as fault:  # noqa: BLE001 - its kind is checked on the next line
            assert errors.is_transient_error(fault)  # noqa: PT017 - not every case raises
    assert commits.seen == nth  # the run reached the lost commit, and made none after it

    run_next_job(lambda: timezone.now() + timedelta(minutes=3))  # the next worker, a little later
    assert Job.objects.get().state == State.DONE
    assert counting_job.list_row_counts() == [1] * 9


@pytest.mark.parametrize("outage", [refused, standby])
def test_the_worker_and_the_tick_go_on_after_an_outage(
    outage: Callable[[], Any], monkeypatch: pytest.MonkeyPatch, caplog: pytest.LogCaptureFixture
) -> None:
    """In each round, the worker's loop runs the minute's tick, looks for a job, and rests by calling `stop.wait()`.

    The test passes its own `stop` event, so that it can act during the rests:

    1. The first round runs during the outage, and fails.
    2. The first rest ends the outage.
    3. The second round works, and the rest after it stops the loop.
    """
    counting_job.register_counting_job()
    counting_job.enqueue_counting_job(rows=3)
    ongoing_outage = outage()  # entered and left by hand, because it ends inside the worker's loop
    rest_numbers = count(1)

    class StopEvent(threading.Event):
        def wait(self, timeout: float | None = None) -> bool:
            is_first_rest = next(rest_numbers) == 1
            if not is_first_rest:
                self.set()
            elif outage is refused:
                # `standby` needs no such step. It makes only the open connection read-only, and the worker drops that.
                ongoing_outage.__exit__(None, None, None)
            return self.is_set()

    monkeypatch.setattr(worker, "MINUTE", 0)  # a tick in every round
    monkeypatch.setattr(worker, "run_minute_tick", lambda _now: counting_job.count_row(row=100))  # not a row of the job
    monkeypatch.setattr(worker.signal, "setitimer", lambda *_: None)

    ongoing_outage.__enter__()
    worker.run_worker_loop(StopEvent())

    assert "the tick failed" in caplog.messages
    assert Job.objects.get().state == State.DONE
    assert counting_job.list_row_counts() == [1, 1, 1, 1]  # the job's three rows, and that of the one tick that worked
