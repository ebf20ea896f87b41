"""A Word form for one person."""

from __future__ import annotations

import io

import docx

from mulin.apps.sheets.models import RememberedForm
from mulin.core.people.models import Handover
from tests.apps.sheets.form_filling import read_text

ROWS = (
    ("姓名", "", "性别", ""),
    ("出生日期", "    年  月  日", "民族", ""),
    ("身份证号", "", "联系电话", ""),
    ("有关情况", "□独居 □低保 □残疾", "照片", ""),
    ("代办人姓名", "", "联系电话", ""),
)


def build_document(title: str = "助餐补贴申请表") -> bytes:
    document = docx.Document()
    document.add_paragraph(title)
    table = document.add_table(len(ROWS), 4)
    for row, texts in zip(table.rows, ROWS, strict=True):
        for cell, text in zip(row.cells, texts, strict=True):
            cell.text = text

    buffer = io.BytesIO()
    document.save(buffer)
    return buffer.getvalue()


def read_values(data: bytes) -> list[str]:
    """Return the cells that stand to the right of the labels, row by row."""
    table = docx.Document(io.BytesIO(data)).tables[0]
    return [cell.text.strip() for row in table.rows for cell in row.cells[1::2]]


def test_namesakes_are_asked_about_and_the_agents_fields_stay_empty(worker, roll):
    page = worker.upload(build_document(), "申请表.docx")
    assert "请先选择居民" in page

    response = worker.post("person", name="沈桂英")
    assert "有多位同名居民" in read_text(response)

    page = worker.do("person", name="沈桂英", name_is=roll["shen91"].uuid)
    assert "民族：1 行在档案中未登记" in page
    assert read_values(worker.download()) == [
        "沈桂英", "女",
        "1935年3月8日", "",
        "990101193503080124", "13800000001",
        "☑独居 ☑低保 □残疾", "",
        "", "",
    ]  # fmt: skip
    assert Handover.objects.get().subjects.get().person == roll["shen91"]


def test_the_worker_can_turn_off_the_masks_of_a_public_notice(worker):
    worker.upload(build_document("助餐补贴申请及公示表"), "申请表.docx")
    worker.do("person", name="陆阿根")
    assert read_values(worker.download())[4:6] == ["990101********0315", "138****0002"]

    worker.do("who", wall=False)
    assert read_values(worker.download())[4:6] == ["990101194606300315", "13800000002"]

    worker.do("who", wall=True)
    assert read_values(worker.download())[4:6] == ["990101********0315", "138****0002"]


def test_a_remembered_form_is_filled_from_a_residents_record(worker, roll):
    worker.upload(build_document(), "沈桂英的申请表.docx")
    worker.do("person", name="陆阿根")
    worker.download()

    assert RememberedForm.objects.get().file_name == "助餐补贴申请表.docx"

    address = f"/desk/sheets/people/{roll['wu'].uuid}/"
    assert address in worker.client.get(f"/desk/people/{roll['wu'].uuid}/").text

    worker.follow(worker.press("填写此表", address))
    name, _sex, _born, _ethnicity, _number, _phone, marks, *_rest = read_values(worker.press("确认并下载").content)
    assert name == "吴月娥"
    assert marks == "□独居 ☑低保 ☑残疾"

    # A resident of another community is out of reach.
    assert worker.client.get(f"/desk/sheets/people/{roll['xu'].uuid}/").status_code == 404

    refill_url = f"/desk/sheets/forms/{RememberedForm.objects.get().uuid}/again/?person={roll['xu'].uuid}"
    response = worker.client.post(refill_url)
    assert response.status_code == 404
