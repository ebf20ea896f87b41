"""Importing a hotline's export in the browser: each row becomes one voice; invalid rows can be corrected later."""

from __future__ import annotations

import re
from dataclasses import replace

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.test import Client
from django.utils import timezone

from mulin.apps.voice.models import Voice
from mulin.core.imports import registry
from mulin.core.imports.registry import IMPORT_TYPES
from mulin.core.jobs.running import run_next_job
from mulin.core.places.models import Kind, Place
from mulin.core.places.normalization import build_name_key
from mulin.core.records import checks
from tests.browsers import signed_in
from tests.core.imports.import_runner import get_uploads_folder
from tests.world import World, build_world

HEAD = "工单编号,来电人,联系电话,所属社区,事发地址,受理时间,诉求内容\n"


@pytest.fixture
def world(db: None) -> World:
    return build_world()


def import_in_browser(browser: Client, text: str) -> tuple[str, str]:
    """Upload a list, confirm it and run its job. Return the URLs of the staged upload and of the job."""
    response = browser.post("/desk/import/voices/", {"file": SimpleUploadedFile("12345.csv", text.encode("gb18030"))})
    staged_url = str(response["Location"])
    page = browser.get(staged_url).content.decode()
    form = re.search(r'<form method="post">.*?</form>', page, re.DOTALL)

    assert form, page

    fields = dict(re.findall(r'name="(\w+)" value="(\w+)"', form[0]))
    job_url = str(browser.post(staged_url, fields)["Location"])
    run_next_job(timezone.now)
    return staged_url, job_url


def read_job_counts(browser: Client, job_url: str) -> list[str]:
    """Return the numbers of new, changed, unchanged and rejected rows on a job's page."""
    return re.findall(r"<b>(\d+)</b>", browser.get(job_url).content.decode())


def test_three_broken_rows_stay_out_and_the_others_come_in_once(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    # Write five rows at a time, so that this short list takes several batches as a long one would.
    monkeypatch.setitem(registry._types._items, "voices", replace(IMPORT_TYPES["voices"], batch=5))
    rows = [
        f"A2025{index:04},来电人{index},1380000{index:04},桂花新村,3-201,2025/3/1 9:10:11,第 {index} 户漏水"
        for index in range(12)
    ]
    valid_rows = rows[:]
    rows[3] = rows[3].replace("2025/3/1 9:10:11", "上个月")
    rows[8] = rows[8].replace("第 8 户漏水", "")
    rows[11] = rows[11].replace("第 11 户漏水", "长" * 20_001)

    worker = signed_in("gh-worker", "worker", world.gh)
    staged_url, job_url = import_in_browser(worker, HEAD + "\n".join(rows))

    assert read_job_counts(worker, job_url) == ["9", "0", "0", "3"]
    assert Voice.objects.count() == 9

    voice = Voice.objects.select_related("words").get(words__text="第 0 户漏水")
    assert (voice.words.text, voice.speaker_name) == ("第 0 户漏水", "来电人0")
    # `spot` is where the problem is. `place` would be the speaker's own door, so it gets only the building.
    assert voice.spot == world.door
    assert voice.place == world.door.parent, "a hotline says where it leaks, not who lives there"
    assert (voice.channel, voice.telephone) == ("import", "13800000000")

    # The broken rows are named by their line in the file, which is their index plus two.
    page = worker.get(staged_url).content.decode()
    for broken_line in (5, 10, 13):
        assert f"第 {broken_line} 行" in page
    assert "第 6 行" not in page

    rejected_text = worker.get(f"{staged_url}left-out.csv").content.decode("gb18030")
    assert len(rejected_text.splitlines()) == 4  # the heading and three rows
    assert "无法识别日期“上个月”" in rejected_text

    # The file of rejected rows is corrected and imported.
    corrected_text = rejected_text.replace("上个月", "2025/3/1 9:10:11").replace("长" * 20_001, "第 11 户漏水")
    # The row without words has an empty cell between its time and the added column that gives the reason.
    corrected_text = corrected_text.replace("3/1 9:10:11,,", "3/1 9:10:11,第 8 户漏水,")
    import_in_browser(worker, corrected_text)
    assert Voice.objects.count() == 12

    # The whole list once more adds nothing.
    _staged, job_url = import_in_browser(worker, HEAD + "\n".join(valid_rows))
    assert read_job_counts(worker, job_url) == ["0", "0", "12", "0"]
    # The first upload is kept for a day, for corrections.
    assert list(get_uploads_folder().glob("*.json")) != []
    assert list(checks.run_integrity_checks()) == []


def test_a_community_is_meant_where_a_compound_bears_its_name(world: World) -> None:
    name = {"name": "桂花新村", "name_key": build_name_key("桂花新村")}
    Place.objects.create(kind=Kind.COMPOUND, code="BY", path=f"{world.gh.path}BY/", parent=world.gh, **name)
    import_in_browser(signed_in("gh-worker", "worker", world.gh), "内容,社区\n路灯坏了,桂花新村\n")

    assert Voice.objects.get().place == world.gh


def test_rows_of_another_community_are_rejected(world: World) -> None:
    worker = signed_in("gh-worker", "worker", world.gh)
    staged_url, _job = import_in_browser(worker, "内容,社区\n路灯坏了,桂花新村\n路灯坏了,银杏里\n")

    assert Voice.objects.get().place == world.gh
    assert "您没有银杏里社区的登记权限" in worker.get(staged_url).content.decode()

    other_worker = signed_in("yx-worker", "worker", world.yx)
    assert other_worker.get(f"{staged_url}left-out.csv").status_code == 404
