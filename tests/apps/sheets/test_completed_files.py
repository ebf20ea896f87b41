"""A community submits its completed file, and the office joins it with the others.

A row is written as its cells between blanks; _ is an empty cell. A form has its title in row 1 and its headings in
row 2, so `type_into(form, C3=...)` types into the third column of the first row of data. `free` is the number of empty
rows below the given ones. A cell that the community leaves empty is filled from the roll of residents where possible.
The note `JUNE` gives a form's reference day, 30 June 2026.

In the `worker`'s community, 桂花新村社区, four residents receive the subsistence allowance (低保): 沈桂英, 周德明
(`roll["zhou"]`), 吴月娥 and 周建华. 外来客 is no resident. The `other` worker's community, 河埠头社区, has only 许文彬,
who lives alone.
"""

from __future__ import annotations

from datetime import date, timedelta

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.utils import timezone

from mulin.apps.sheets import retention
from mulin.apps.sheets.models import Fill
from mulin.core.circulars.models import Answer
from mulin.core.people.personal_data import find_personal_data_store
from tests.apps.sheets.form_filling import Desk, build_sheet, read_rows, read_text, type_into
from tests.apps.sheets.test_collections import send_form_to_communities, start_filling_answer
from tests.apps.sheets.test_count_tables import JUNE
from tests.browsers import signed_in

DIBAO = build_sheet("低保对象花名册", "序号 社区 姓名 月收入 困难原因", note=JUNE)


@pytest.fixture
def other(world, roll) -> Desk:
    return Desk(signed_in("yx-worker", "worker", roll.hb))


def upload_completed(desk: Desk, path: str, data: bytes):
    desk.url = f"/desk/sheets/answers/{Answer.objects.get(place_path=path).uuid}/"
    return desk.post("upload", file=SimpleUploadedFile("填好的.xlsx", data))


def submit_completed(desk: Desk, path: str, data: bytes) -> None:
    desk.follow(upload_completed(desk, path, data))
    page = desk.do("submit", confirm="on")
    assert "已报送" in page


@pytest.fixture
def submitted(office, worker) -> None:
    send_form_to_communities(office, DIBAO)
    # The columns are A the number, B the community, C the name, D the monthly income and E the cause of hardship.
    # An income is typed as a decimal, a date and a zero, and each must reach the joined file as it was typed.
    row_3 = {"C3": "周德明", "D3": 820.5, "E3": "因病"}
    row_4 = {"C4": "吴月娥", "D4": date(2026, 1, 2)}
    row_5 = {"C5": "外来客", "D5": 0}
    completed_file = type_into(DIBAO, **row_3, **row_4, **row_5)
    submit_completed(worker, "BG/GH/", completed_file)


def test_completed_files_and_lists_from_the_roll_are_joined(submitted, office, other):
    start_filling_answer(other, "BG/HB/")
    other.do("who", mark="alone")
    other.do("submit")

    page = office.read()
    # The first submission lacks 外来客's community, and the cause for 吴月娥 and for 外来客. It does not list 沈桂英
    # and 周建华, who also receive the allowance.
    assert "3 格没填 社区 1、困难原因 2；符合条件但未列入：2 人" in page
    # The second comes from the roll, which knows neither 许文彬's income nor a cause.
    assert "2 格没填 月收入 1、困难原因 1" in page
    assert read_rows(office.download("join")) == [
        "1 桂花新村社区 周德明 820.5 因病",
        "2 桂花新村社区 吴月娥 2026-01-02 00:00:00 _",
        "3 _ 外来客 0 _",
        "4 河埠头社区 许文彬 _ _",
    ]


def test_the_office_reads_one_submission_and_sends_it_back(submitted, office, worker):
    office.url = Answer.objects.get(place_path="BG/GH/").url
    assert len(read_rows(office.download("one"))) == 3

    office.do("return", reason="困难原因没有填全")
    returned_fill = Fill.objects.exclude(submitted_rows=b"").get()
    assert returned_fill.answer is None

    submit_completed(worker, "BG/GH/", type_into(DIBAO, C3="吴月娥", D3=300, E3="因残"))
    assert Fill.objects.exclude(submitted_rows=b"").get() != returned_fill
    assert read_rows(office.download("join")) == ["1 桂花新村社区 吴月娥 300 因残"]


def test_submitted_rows_are_encrypted_and_deleted_after_their_period(submitted, office):
    fill = Fill.objects.exclude(submitted_rows=b"").get()
    assert "因病".encode() not in bytes(fill.submitted_rows)
    assert bytes(fill.file) == b""

    # The 30 days count from the collection's due day, which is five days from now.
    now = timezone.now()
    assert not retention._list_expired_submissions(now + timedelta(days=34), days=30)

    expired_submissions = list(retention._list_expired_submissions(now + timedelta(days=37), days=30))
    retention._delete_submitted_rows(expired_submissions, now)
    response = office.post("join", recipient="区民政局")
    assert "桂花新村社区报送的表格已过保存期限" in read_text(response)


def test_an_erased_residents_row_leaves_the_submission(submitted, office, world, roll):
    find_personal_data_store("sheets").erase(roll["zhou"], world.worker, timezone.now())

    rows = read_rows(office.download("join"))
    names = [name for _number, _community, name, *_rest in map(str.split, rows)]
    assert names == ["吴月娥", "外来客"]


@pytest.mark.parametrize(
    ("data", "cause"),
    [
        (type_into(DIBAO, C3="周德明", D2="年收入"), "缺少：月收入；多出：年收入"),
        (build_sheet("另一张表", "项目 数量", "党员 3"), "该文件不是街道下发的表格"),
        (DIBAO, "尚未填写内容"),
    ],
    ids=["renamed", "other", "blank"],
)
def test_a_file_that_cannot_be_joined_is_refused_with_the_cause(office, worker, data, cause):
    send_form_to_communities(office, DIBAO)

    response = upload_completed(worker, "BG/GH/", data)

    assert cause in read_text(response)


def test_list_unrelated_to_residents_is_collected(office, worker):
    shops = build_sheet("沿街商铺台账", "序号 店名 面积")
    send_form_to_communities(office, shops)
    # The first shop's name is a formula, which must not keep the file from being joined.
    submit_completed(worker, "BG/GH/", type_into(shops, A3=1, B3="=1+1", C3=30, A4=2, B4="老张面馆", C4=45))

    assert read_rows(office.download("join"))[1] == "2 老张面馆 45"


def test_typed_figures_are_added_up_and_stay_in_their_communitys_row(office, worker, other):
    rows = ("社区 低保人数 慰问金额", "桂花新村社区 _ _", "河埠头社区 _ _", "合计 _ _")
    counts = build_sheet("基本情况统计表", *rows, free=0, note=JUNE)
    send_form_to_communities(office, counts)
    submit_completed(worker, "BG/GH/", type_into(counts, C3=500.5, C5=500.5))
    submit_completed(other, "BG/HB/", type_into(counts, B4=1, C4=200, B5=1, C5=200))

    # B3 was left empty, so it gets the roll's count of 4. Each community's own total in row 5 is not added again.
    assert read_rows(office.download("join")) == ["桂花新村社区 4 500.5", "河埠头社区 1 200", "合计 5 700.5"]


def test_counts_of_calls_and_contests_are_added_up_but_not_ratios_or_telephones(office, worker, other):
    headings = "指标 电话慰问人次 参加比赛人数 人数占比 平均人数 联系电话"
    counts = build_sheet("活动情况统计表", headings, "老年人 _ _ _ _ _", "党员 _ _ _ _ _", free=0, note=JUNE)
    send_form_to_communities(office, counts)
    submit_completed(worker, "BG/GH/", type_into(counts, B3=7, C3=5, D3=30, E3=4, F3=88001234))
    submit_completed(other, "BG/HB/", type_into(counts, B3=2, C3=5, D3=20, E3=3, F3=88005678))

    assert read_rows(office.download("join"))[0] == "老年人 9 10 _ _ _"


def test_a_count_table_without_named_rows_gets_each_communitys_own(office, worker):
    counts = build_sheet("基本情况统计表", "社区 低保人数 慰问户数", note=JUNE)
    send_form_to_communities(office, counts)
    submit_completed(worker, "BG/GH/", type_into(counts, A3="桂花新村社区", C3=7))

    assert read_rows(office.download("join")) == ["桂花新村社区 4 7"]  # the 4 in B3 is counted from the roll
