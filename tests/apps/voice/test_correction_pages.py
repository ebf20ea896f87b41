"""The page 更正 of a voice or matter, the resident's own corrections, and the pages of an assisting unit.

`record_report` records a resident's report (a voice) with the telephone number 13800000001, and `open_matter` also
opens a matter from it. Both return its number. `report_result` has the unit finish a matter with the text 水管修好了.
"""

from __future__ import annotations

import re

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.test import Client

from mulin.apps.voice.actions import intake
from mulin.apps.voice.actions.photos import Photo
from mulin.apps.voice.models import Matter, Voice
from mulin.core.access.models import Look
from mulin.core.records.models import Attachment
from tests.apps.voice.test_corrections import open_matter, record_report, report_result
from tests.browsers import signed_in
from tests.browsing import Page
from tests.world import NOON, World, build_jpeg


def sign_in_worker(world: World, name: str = "gh-worker") -> Client:
    return signed_in(name, "worker", world.gh)


def read_hidden_fields(page: str) -> dict[str, str]:
    return dict(re.findall(r'<input type="hidden" name="(do|part|based_on|key|unit)" value="([^"]*)"', page))


def submit_form(client: Client, url: str, **typed: object) -> str:
    """Open a form and send it with what was typed; return the page that follows."""
    hidden_fields = read_hidden_fields(client.get(url).text)
    response = client.post(url, hidden_fields | typed, follow=True)
    assert response.status_code == 200, re.findall(r'class="errorlist.*?</ul>', response.text)
    return response.text


def test_a_worker_corrects_the_urgency_from_the_matters_page(world: World) -> None:
    url = f"/desk/matter/{open_matter(world)}/"
    worker = sign_in_worker(world)
    assert f'href="{url}?do=correct"' in worker.get(url).text

    page = submit_form(worker, f"{url}?do=correct", klass="danger", reason="瓷砖要掉了")
    assert Matter.objects.get().klass == "danger"
    assert "原因：瓷砖要掉了" in page


def test_only_staff_read_the_wrong_result_and_the_reason(world: World, client: Client) -> None:
    number = open_matter(world)
    report_result(world, number)
    unit_page = submit_form(
        signed_in("unit-gh-property", None, world.gh),
        f"/unit/matter/{number}/?do=correct",
        how="replace",
        text="灯换好了",
        reason="抄串了行",
    )

    staff_page = sign_in_worker(world).get(f"/desk/matter/{number}/").text
    assert "更正前：水管修好了" in staff_page
    assert "原因：抄串了行" in staff_page
    assert "抄串了行" not in unit_page
    for url in (f"/t/{number}/", f"/register/?number={number}", f"/api/v1/matters/{number}", "/api/v1/register"):
        response = client.get(url)
        assert response.status_code == 200, url
        assert not re.search("水管修好了|抄串了行", response.text), url


def test_a_stale_form_keeps_its_text_and_is_refused(world: World) -> None:
    number = record_report(world)
    intake.answer_voice_directly(number=number, text="周三", by=world.worker, now=NOON)
    url = f"/desk/voice/{number}/?do=correct"
    colleague = sign_in_worker(world, "gh-colleague")
    stale_fields = read_hidden_fields(colleague.get(url).text)
    page = submit_form(sign_in_worker(world), url, how="replace", text="周四", reason="看错了")
    assert "更正前：周三" in page

    response = colleague.post(url, stale_fields | {"how": "replace", "text": "周五", "reason": "也看错了"})
    assert response.status_code in {409, 422}
    assert "已被他人修改" in response.text
    assert "周五" in response.text
    assert "当前内容：周四" in response.text


def test_an_answer_that_both_corrected_shows_both_and_is_not_taken_back_unseen(world: World) -> None:
    number = record_report(world)
    intake.answer_voice_directly(number=number, text="周三", by=world.worker, now=NOON)
    url = f"/desk/voice/{number}/?do=correct"
    stale_page = Page(sign_in_worker(world, "gh-colleague"), url)
    submit_form(sign_in_worker(world), url, how="replace", text="周四", reason="看错了")

    replace_response = stale_page.send(text="周五", reason="也看错了")
    assert "改为“周四”，您填写的是“周五”" in replace_response.text

    take_back_response = stale_page.send(how="back", reason="不该答复")
    assert "当前内容：周四" in take_back_response.text
    assert Voice.objects.get().state == "answered"


def test_the_former_phone_is_shown_to_staff_and_the_look_is_logged(world: World) -> None:
    url = f"/desk/voice/{record_report(world)}/?do=correct&part=phone"
    worker = sign_in_worker(world)

    page = submit_form(worker, url, phone="13800000002", reason="听错了")
    assert "更正前：138****0001" in page

    looks = Look.objects.count()
    assert "历史号码：13800000001" in worker.get(url).text
    assert Look.objects.count() == looks + 1


@pytest.fixture
def resident(world: World, client: Client) -> Client:
    fields = {"words": "灯坏了", "community": world.gh.pk, "kind": "complaint", "phone": "13800000001", "key": "k"}
    client.post("/say/", fields | {"photos": SimpleUploadedFile("a.jpg", build_jpeg())})
    return client


def test_resident_changes_the_phone_number_from_the_receipt(resident: Client) -> None:
    number = Voice.objects.get().thread.number
    url = f"/slip/{number}/phone/"
    assert url in resident.get(f"/said/{number}/").text
    assert url in resident.get(f"/slip/{number}/").text
    assert "原因" not in resident.get(url).text

    submit_form(resident, url, phone="13800000002")
    assert Voice.objects.get().telephone == "13800000002"
    assert Client().get(url).status_code == 404


def test_photo_removed_by_the_resident_is_served_only_to_staff(world: World, resident: Client) -> None:
    url = f"/slip/{Voice.objects.get().thread.number}/"
    photo_uuid = Attachment.objects.get().uuid
    assert f"{url}photos/" in resident.get(url).text

    page = submit_form(resident, f"{url}photos/", remove=str(photo_uuid))

    assert str(photo_uuid) not in page
    assert resident.get(f"/say/photo/{photo_uuid}/").status_code == 404
    assert sign_in_worker(world).get(f"/say/photo/{photo_uuid}/").status_code == 200


def test_an_assisting_unit_reports_from_its_own_page(world: World, client: Client) -> None:
    number = open_matter(world, photos=(Photo(build_jpeg()),))
    water = signed_in("unit-water", None, world.street)
    assert water.get(f"/unit/matter/{number}/").status_code == 404

    submit_form(sign_in_worker(world), f"/desk/matter/{number}/?do=assist", unit=str(world.water.uuid), text="查水管")
    assert number in water.get("/unit/").text
    assert "本单位协办" in water.get(f"/unit/matter/{number}/").text

    submit_form(water, f"/unit/matter/{number}/?do=assist_report", text="水管不漏", done="on")
    assert "自来水营业所已完成协办部分" in client.get(f"/t/{number}/").text
