"""The office hands one form to the communities and gets one joined file.

The sub-district 百果街道 has four communities, of which two have residents:

- 桂花新村社区 ("BG/GH/", the `worker`'s) has 10. Seven are elderly (老年人, 60 or older). Of those seven, four are
  women, two are under 80, and two live alone (独居). Both of these are named 沈桂英; the younger is `roll["shen68"]`.
- 河埠头社区 ("BG/HB/", the `other` worker's) has only 许文彬, a man of 65 who lives alone.

A row is written as its cells between blanks; _ is an empty cell. `free` is the number of empty rows below the given
ones, and the note `JUNE` has ages counted to 30 June 2026. `download` names 街道民政办 as the recipient.
"""

from __future__ import annotations

from datetime import timedelta

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.utils import timezone

from mulin.apps.sheets.models import Collection, Fill
from mulin.core.circulars.models import Answer
from mulin.core.dates import to_local_date
from mulin.core.people.models import Handover, Mark
from tests.apps.sheets.form_filling import Desk, build_sheet, read_rows, set_day_of_note
from tests.apps.sheets.test_count_tables import BY_COMMUNITY, JUNE
from tests.browsers import signed_in
from tests.browsing import Page

ALONE = build_sheet("独居老人名单", "序号 社区 姓名 经办人", note=JUNE)


@pytest.fixture
def other(world, roll) -> Desk:
    return Desk(signed_in("yx-worker", "worker", roll.hb))


def upload_blank_form(office: Desk, form: bytes) -> Page:
    page = Page(office.client, "/desk/circulars/new/").send(want="fill", blank=SimpleUploadedFile("表.xlsx", form))
    set_day_of_note(form)
    return page


def send_form_to_communities(office: Desk, form: bytes) -> None:
    due_on = to_local_date(timezone.now()) + timedelta(days=5)
    office.url = upload_blank_form(office, form).submit(due_on=due_on, confirm="on").url


def start_filling_answer(desk: Desk, path: str) -> None:
    desk.url = f"/desk/sheets/answers/{Answer.objects.get(place_path=path).uuid}/"
    desk.do("start")


@pytest.mark.main_path("sheets")
def test_lists_are_joined_as_they_were_reported(office, worker, other, roll):
    send_form_to_communities(office, ALONE)

    start_filling_answer(worker, "BG/GH/")
    worker.do("columns", **{"D 经办人：统一填写的内容": "小王"})
    page = worker.do("submit")
    assert "已报送" in page

    start_filling_answer(other, "BG/HB/")
    other.do("submit")
    assert "全部 4 未读 2 已报送 2" in office.read()
    assert "以下社区尚未报送，未计入汇总表：青石桥社区、银杏里社区" in office.read("?do=join")

    # A later change of the roll does not change what was reported.
    Mark.objects.filter(person=roll["shen68"]).delete()
    joined_rows = ["1 桂花新村社区 沈桂英 小王", "2 桂花新村社区 沈桂英 小王", "3 河埠头社区 许文彬 _"]
    assert read_rows(office.download("join")) == joined_rows

    # Each community handed its rows to the sub-district, and the office handed all three on by downloading them.
    handovers = Handover.objects.order_by("pk").values_list("recipient", "count")
    assert list(handovers) == [("百果街道", 2), ("百果街道", 1), ("街道民政办", 3)]
    # A submission is written into the office's own blank form, so the community's copy of the file is not kept.
    assert {bytes(fill.file) for fill in Fill.objects.filter(done_at__isnull=False)} == {b""}


@pytest.mark.parametrize(
    ("form", "joined"),
    [
        # `BY_COMMUNITY` has printed rows for "河埠头", "桂花新村社区", "青石桥社区" and the total, and no others.
        # The columns: residents, elderly, elderly women, aged 60 to 79, aged 80 or more, elderly who live alone.
        (
            BY_COMMUNITY,
            ["河埠头 1 1 0 1 0 1", "桂花新村社区 10 7 4 2 5 2", "青石桥社区 _ _ _ _ _ _", "合计 11 8 4 3 5 3"],
        ),
        # 7 + 1 are elderly, and 2 + 1 live alone.
        (build_sheet("人口表", "指标 人数", "老年人 _", "独居 _", free=0, note=JUNE), ["老年人 8", "独居 3"]),
        (build_sheet("人口表", "序号 社区 总人口", note=JUNE), ["1 桂花新村社区 10", "2 河埠头社区 1"]),
        (
            build_sheet("独居人员家庭成员名册", "户序号 成员姓名", note=JUNE),
            ["1 沈桂英", "2 沈桂英", "3 许文彬"],
        ),
    ],
    ids=["named rows", "sums", "a row each", "households"],
)
def test_other_shapes_are_joined(office, worker, other, form, joined):
    send_form_to_communities(office, form)
    for desk, path in ((other, "BG/HB/"), (worker, "BG/GH/")):
        start_filling_answer(desk, path)
        desk.do("submit")

    first_row = 4 if form is BY_COMMUNITY else 3  # that form has two rows of headings
    assert read_rows(office.download("join"), first=first_row) == joined


def test_what_cannot_be_joined_is_not_sent(office):
    counts = build_sheet("数据表", "指标 第一网格 第二网格", "户数 _ _", "党员 _ _", free=0)

    assert "各社区的网格不同" in upload_blank_form(office, counts).text
    assert not Collection.objects.exists()


def test_the_former_addresses_lead_to_the_circular(office, worker):
    send_form_to_communities(office, ALONE)
    answer = Answer.objects.get(place_path="BG/GH/")

    assert office.client.get("/desk/sheets/collections/")["Location"] == "/desk/circulars/"
    assert office.client.get(f"/desk/sheets/collections/{answer.circular.uuid}/")["Location"] == office.url
    assert worker.client.get(f"/desk/sheets/answers/{answer.uuid}/")["Location"] == answer.url
    office.upload(ALONE)
    assert Page(office.client, f"{office.url}?do=send").url.startswith("/desk/circulars/new/")
