"""The record button, in Chromium with a simulated microphone."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from datetime import timedelta
from pathlib import Path
from typing import Any

import pytest
from django.utils import timezone
from playwright.sync_api import Page, Playwright, expect
from pytest_django.live_server_helper import LiveServer

from mulin.apps.voice.actions import unit_actions
from mulin.apps.voice.actions.photos import Photo
from mulin.apps.voice.models import Commitment, Matter, Voice
from mulin.core.dates import to_local_date
from mulin.core.records import checks
from tests import world as street
from tests.apps.voice.test_recordings import list_files, run_jobs
from tests.pages.offline_phone import Phone, cut_off, wait_for_store_value
from tests.sounds import build_wav

pytestmark = [pytest.mark.browser, pytest.mark.django_db(transaction=True)]
PLAY = "async audio => { await audio.play(); audio.pause(); return audio.error; }"  # gives null if it plays
Phones = Callable[..., Phone]


@pytest.fixture
def phones(
    playwright: Playwright,
    browser_type_launch_args: dict[str, Any],
    live_server: LiveServer,
    tmp_path: Path,
    settings: Any,
) -> Iterator[Phones]:
    settings.MEDIA_ROOT = tmp_path / "files"
    opened_phones: list[Phone] = []

    def open_phone(*, silent: bool = False) -> Phone:
        switches = ["--use-fake-ui-for-media-stream", "--use-fake-device-for-media-stream"]
        if silent:  # else the device beeps
            silence_file = tmp_path / "silence.wav"
            silence_file.write_bytes(build_wav(loud=0))
            switches.append(f"--use-file-for-fake-audio-capture={silence_file}")
        launch_args = {**browser_type_launch_args, "args": [*browser_type_launch_args["args"], *switches]}
        profile = tmp_path / f"profile-{len(opened_phones)}"
        phone = Phone(playwright, profile, launch_args, live_server.url)
        opened_phones.append(phone)
        return phone

    yield open_phone
    for phone in opened_phones:
        phone.context.close()


def start_recording(page: Page) -> None:
    page.locator("[data-key]:visible").click()
    page.wait_for_selector(".is-recording")
    page.wait_for_timeout(1500)


def test_from_a_recording_to_a_solved_matter(phones: Phones) -> None:
    world = street.build_world()
    phone = phones()
    resident = phone.page()
    resident.goto(f"{phone.url}/say/")
    resident.get_by_label("您住在哪个社区").select_option(label=world.gh.name)
    resident.get_by_label("您的电话").fill("13")  # too short, so the form comes back

    start_recording(resident)
    resident.get_by_role("button", name="说完了").click()
    expect(resident.locator("[data-state]")).to_contain_text("录好了，还没发出。")
    assert resident.locator("audio").evaluate(PLAY) is None

    resident.get_by_role("button", name="发给社区").first.click()
    expect(resident.locator("[data-state]")).to_contain_text("刚才的录音已保留")
    assert resident.locator("audio").evaluate(PLAY) is None

    resident.get_by_label("您的电话").fill("")
    resident.get_by_role("button", name="发给社区").first.click()
    resident.wait_for_url("**/said/**")

    number = Voice.objects.get().thread.number
    run_jobs()  # converts the browser's .webm recording to .m4a
    assert [path.suffix for path in list_files()] == [".m4a"]

    # A worker listens to the recording and opens a matter, which the unit delivers.
    worker_phone = phones()
    worker_phone.sign_in("gh-worker")
    worker = worker_phone.page()
    worker.goto(f"{worker_phone.url}/desk/voice/{number}/?do=open")
    assert worker.locator("audio").first.evaluate(PLAY) is None
    worker.get_by_label("标题").fill("大门台阶缺一块")
    worker.get_by_text("添加公开说明").click()
    worker.locator("[name=description]").fill("雨天容易滑倒。")
    worker.get_by_label("类别").select_option("shared")
    worker.get_by_label("承办单位").select_option(label=world.property.name)
    worker.get_by_role("button", name="受理", exact=True).click()
    worker.wait_for_url("**/desk/matter/**")

    acting = {"number": number, "by": world.unit, "now": timezone.now()}
    unit_actions.make_commitment(what="补好", due=to_local_date(timezone.now()) + timedelta(days=2), **acting)
    unit_actions.deliver_commitment(
        commitment=Commitment.objects.get().uuid, text="补好了", photos=[Photo(street.build_jpeg())], **acting
    )

    # The resident calls it solved, adds a second recording, and finally has both erased.
    resident.goto(f"{phone.url}/slip/{number}/")
    resident.get_by_role("button", name="解决了", exact=True).click()
    resident.get_by_role("link", name="您满意吗").click()
    start_recording(resident)
    resident.get_by_role("button", name="发送补充").click()  # while it still records
    expect(resident.get_by_text("已发给社区，谢谢您")).to_be_visible()
    assert Matter.objects.get().outcome == "solved"
    assert len(list_files()) == 2

    resident.goto(f"{phone.url}/slip/{number}/forget/")
    resident.get_by_role("button", name="撤回并删除原话").click()
    expect(resident.get_by_text("原话已按您的要求删除")).to_be_visible()
    assert list_files() == []
    assert list(checks.run_integrity_checks()) == []


def test_silent_recording_and_unopened_microphone_are_reported(phones: Phones) -> None:
    """The file input `recording` is hidden while the browser can record, and offered if the microphone fails."""
    street.build_world()
    phone = phones(silent=True)
    page = phone.page()
    page.goto(f"{phone.url}/say/")
    page.get_by_label("什么事").fill("楼道灯不亮")

    start_recording(page)
    page.get_by_role("button", name="说完了").click()
    expect(page.locator("[data-state]")).to_contain_text("录音没有声音")
    expect(page.locator("[name=recording]")).to_be_hidden()

    # A microphone that never opens.
    page.evaluate("() => { navigator.mediaDevices.getUserMedia = () => new Promise(() => {}); }")
    page.click("[data-key]")
    page.clock.fast_forward(16_000)  # the page waits 15 seconds
    expect(page.locator("[data-state]")).to_contain_text("麦克风未能开启")
    expect(page.locator("[name=recording]")).to_be_visible()

    assert page.input_value("[name=words]") == "楼道灯不亮"


def test_recording_stops_at_a_minute_and_is_sent_even_by_an_old_browser(phones: Phones) -> None:
    world = street.build_world()
    phone = phones()
    page = phone.page()
    # Old iPhones can record, but lack the `DataTransfer` API with which the script puts a recording into a file input.
    page.add_init_script("window.DataTransfer = undefined")
    page.goto(f"{phone.url}/say/")
    page.get_by_label("您住在哪个社区").select_option(label=world.gh.name)

    start_recording(page)
    page.clock.fast_forward(60_000)
    expect(page.locator("[data-state]")).to_contain_text("满 60 秒")
    page.get_by_role("button", name="发给社区").first.click()
    page.wait_for_url("**/said/**")

    assert [path.suffix for path in list_files()] == [".webm"]  # as it was recorded, since no job has converted it


def test_a_quick_note_is_recorded_without_a_connection(phones: Phones) -> None:
    street.build_world()
    phone = phones()
    phone.sign_in("gh-worker")
    page = phone.page()
    page.goto(f"{phone.url}/desk/")
    wait_for_store_value(
        page, "async () => (await navigator.serviceWorker.getRegistrations())[0]?.active?.state", "activated"
    )

    cut_off(page)
    page.click(".bar__main")  # 随手记 (quick note), the main button of the bar at the foot of the screen
    page.wait_for_selector("form[data-note][data-open]")
    page.check("[name=keep_as][value=report]")
    start_recording(page)
    page.click("form[data-note] .button--primary")
    page.wait_for_selector("[data-drafts] li")  # the note waits on the phone
    # The form is cleared for the next note, so the player for its recording has gone.
    expect(page.locator("[data-preview]")).to_be_hidden()

    page.context.set_offline(False)
    page.wait_for_selector("[data-arrived] a")  # the notice that the note has reached the server

    assert Voice.objects.get().only_aloud is True  # a recording without typed words
    assert len(list_files()) == 1
