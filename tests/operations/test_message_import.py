"""Messages from a file: once each, broken rows named, nothing lost when it is done again."""

from __future__ import annotations

import csv
import re
from pathlib import Path

import openpyxl
import pytest

from mulin.apps.voice.models import Voice
from mulin.core import spreadsheet
from mulin.core.gate import SYSTEM
from mulin.core.records import checks
from mulin.operations.import_commands import message_import
from mulin.project import cli
from tests.world import NOON, World, build_world

HEAD = ["留言编号", "留言用户", "留言主题", "留言时间", "留言详情"]
SUBJECT = HEAD.index("留言主题")
TIME = HEAD.index("留言时间")
DETAILS = HEAD.index("留言详情")


@pytest.fixture
def world(db: None) -> World:
    return build_world()


@pytest.fixture
def _small_batches(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(message_import, "BATCH", 20)


def write_csv(path: Path, rows: list[list[object]], encoding: str = "utf-8-sig") -> Path:
    with path.open("w", encoding=encoding, newline="") as file:
        csv.writer(file).writerows([HEAD, *rows])
    return path


def run_import(path: Path, world: World, **more: object) -> message_import.MessageImportResult:
    arguments = {"place": world.gh, "by": SYSTEM, "now": NOON, "chosen": {}, "dry": False, **more}
    return message_import.import_messages_file(path, **arguments)


def build_rows(count: int) -> list[list[object]]:
    return [
        [index, f"U{index}", f"第{index}件", "2025/3/1 9:10:11", f"说的话 {index}\n\t 第二行"] for index in range(count)
    ]


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-8", "gb18030"])
@pytest.mark.usefixtures("_small_batches")
def test_a_csv_of_any_common_encoding_comes_in_once(tmp_path: Path, world: World, encoding: str) -> None:
    path = write_csv(tmp_path / "m.csv", build_rows(23), encoding)

    dry_outcome = run_import(path, world, dry=True)
    assert dry_outcome.new == 23
    assert Voice.objects.count() == 0

    first_outcome = run_import(path, world)
    assert first_outcome.new == 23

    second_outcome = run_import(path, world)
    assert (second_outcome.new, second_outcome.known) == (0, 23)

    voice = Voice.objects.select_related("words").first()
    assert voice is not None
    assert voice.words.text == "第0件\n说的话 0\n第二行"
    assert voice.heard_at.isoformat() == "2025-03-01T01:10:11+00:00"
    assert list(checks.run_integrity_checks()) == []


@pytest.mark.parametrize("encoding", ["utf-8", "gb18030"])
def test_half_a_character_sends_back_its_row_only(tmp_path: Path, world: World, encoding: str) -> None:
    """Programs cut long texts off by bytes, in the middle of a character."""
    rows = build_rows(30)
    rows[7][DETAILS] = "楼道灯"
    path = write_csv(tmp_path / "m.csv", rows, encoding)
    whole_text = "楼道灯".encode(encoding)
    cut_text = whole_text[:-1] + b"\x00"
    path.write_bytes(path.read_bytes().replace(whole_text, cut_text))
    outcome = run_import(path, world)

    assert outcome.new == 29

    [(_line, reason, _cells)] = outcome.rejected
    assert "部分文字为乱码" in reason


def test_an_xlsx_comes_in(tmp_path: Path, world: World) -> None:
    book = openpyxl.Workbook()
    for row in [HEAD, *build_rows(3)]:
        book.active.append(row)
    book.save(tmp_path / "m.xlsx")
    outcome = run_import(tmp_path / "m.xlsx", world)

    assert outcome.new == 3


@pytest.mark.usefixtures("_small_batches")
def test_three_broken_rows_of_many_are_named_and_the_rest_comes_in(tmp_path: Path, world: World) -> None:
    rows = build_rows(30)
    rows[5][TIME] = "不是时间"
    rows[25][TIME] = "1899/1/1"
    rows[29][SUBJECT] = rows[29][DETAILS] = ""
    outcome = run_import(write_csv(tmp_path / "m.csv", rows), world)

    assert outcome.new == 27
    assert [line for line, _reason, _cells in outcome.rejected] == [7, 27, 31]  # the first row is line 2

    message_import.write_rejects_file(tmp_path / "back.csv", outcome)
    rejects_text = (tmp_path / "back.csv").read_text("utf-8-sig")
    assert "不是时间" in rejects_text
    assert "诉求内容为空" in rejects_text


@pytest.mark.soak
def test_three_broken_rows_of_ten_thousand(tmp_path: Path, world: World) -> None:
    rows = build_rows(10_000)
    rows[17][TIME] = "不是时间"
    rows[5000][SUBJECT] = rows[5000][DETAILS] = ""
    rows[9999][DETAILS] = "长" * 20_001
    outcome = run_import(write_csv(tmp_path / "m.csv", rows), world)

    assert (outcome.read, outcome.new) == (10_000, 9_997)
    assert len(outcome.rejected) == 3
    assert Voice.objects.count() == 9_997
    assert list(checks.run_integrity_checks()) == []


def test_every_fault_of_a_row_is_sent_back_by_column(tmp_path: Path, world: World) -> None:
    rows = build_rows(3)
    rows[1][SUBJECT] = rows[1][DETAILS] = ""
    rows[1][TIME] = "2100/1/1"
    outcome = run_import(write_csv(tmp_path / "m.csv", rows), world)
    [(line, reason, _cells)] = outcome.rejected

    assert line == 3
    assert re.findall("诉求内容为空|不能晚于当前时间", reason) == ["诉求内容为空", "不能晚于当前时间"]
    assert reason.count("：") == 2  # each fault is written as "<column>：<what is wrong>"

    message_import.write_rejects_file(tmp_path / "back.csv", outcome)
    assert reason in (tmp_path / "back.csv").read_text("utf-8-sig")


def test_a_map_without_its_column_is_explained(tmp_path: Path, world: World, capsys) -> None:
    (tmp_path / "m.csv").write_text("谁,什么\nA,路灯坏了\n", encoding="utf-8")
    exit_code = cli.main(["import", "messages", str(tmp_path / "m.csv"), "--community", world.gh.code, "--map=words"])

    assert exit_code == 2
    assert "--map words=列名" in capsys.readouterr().out


def test_columns_can_be_named(tmp_path: Path, world: World) -> None:
    (tmp_path / "m.csv").write_text("谁,什么\nA,路灯坏了\n", encoding="utf-8")
    with pytest.raises(spreadsheet.BadTable, match="--map"):
        run_import(tmp_path / "m.csv", world)

    outcome = run_import(tmp_path / "m.csv", world, chosen={"words": "什么", "user": "谁"})
    assert outcome.new == 1

    with pytest.raises(spreadsheet.BadTable, match="未找到“没有”列"):
        run_import(tmp_path / "m.csv", world, chosen={"words": "没有"})


@pytest.mark.parametrize(
    ("name", "data", "why"),
    [
        ("m.xls", b"\xd0\xcf\x11\xe0", "另存后重新上传"),
        ("m.xlsx", b"PK\x03\x04 broken", "无法打开"),
        ("m.csv", b"\xff\xfe\x00\x81\xff", "编码"),
        ("m.pdf", b"%PDF-1.4" + bytes(range(256)), "编码|PDF"),
    ],
)
def test_what_is_no_table_is_refused_in_words(tmp_path: Path, world: World, name: str, data: bytes, why: str) -> None:
    (tmp_path / name).write_bytes(data)
    with pytest.raises(spreadsheet.BadTable, match=why):
        run_import(tmp_path / name, world)


def test_a_formula_stays_text(tmp_path: Path, world: World) -> None:
    invalid_time = "x"  # gets the row rejected, so that it is written to the rejects file
    rows = [[1, "=cmd|' /C calc'!A0", "=1+1", invalid_time, "=SUM(A1)"]]
    outcome = run_import(write_csv(tmp_path / "m.csv", rows), world)
    message_import.write_rejects_file(tmp_path / "back.csv", outcome)

    assert "'=SUM(A1)" in (tmp_path / "back.csv").read_text("utf-8-sig")


def test_the_words_are_asked_for_where_two_columns_could_hold_them(
    tmp_path: Path, world: World, capsys: pytest.CaptureFixture[str]
) -> None:
    (tmp_path / "m.csv").write_text("内容,详情,答复内容\n灯坏了,三天了,已转物业\n", encoding="utf-8")
    with pytest.raises(spreadsheet.BadTable, match="内容、详情"):
        run_import(tmp_path / "m.csv", world)
    outcome = run_import(tmp_path / "m.csv", world, chosen={"words": "内容"})

    assert outcome.new == 1
    assert "未读取的列：详情、答复内容" in capsys.readouterr().out


def test_the_command_reads_a_list_as_the_desk_does(tmp_path: Path, world: World) -> None:
    # The columns: ticket, date, time, community, where it happened, the caller's home, title, text.
    head = "工单编号,受理日期,受理时间,所属社区,事发地址,家庭住址,诉求标题,诉求内容\n"
    first_line = "2025110011,2025.11.3,9:05,银杏里,小广场东边,3-201,路灯,\n"
    second_line = "2025110012,2025年11月4日,下午3点,桂花新村,3-201,,,漏水\n"
    (tmp_path / "m.csv").write_text(head + first_line + second_line, encoding="utf-8")
    outcome = run_import(tmp_path / "m.csv", world, place=world.street)

    assert outcome.new == 2

    stored_fields = Voice.objects.order_by("pk").values_list(
        "place__path", "spot__path", "where", "ticket", "words__text"
    )
    assert list(stored_fields) == [
        # It happened at 小广场东边, which is no known place in 银杏里 (BG/YX/). The caller's home, 3-201, would be used
        # only if the row did not say where it happened.
        ("BG/YX/", None, "小广场东边", "2025110011", "路灯"),
        # It happened at 3-201 in 桂花新村 (BG/GH/), and that door becomes the `spot`. A door in `place` would mean that
        # the caller lives there, so `place` gets only the building.
        ("BG/GH/3/", "BG/GH/3/201/", "3-201", "2025110012", "漏水"),
    ]
    assert [voice.heard_at.isoformat() for voice in Voice.objects.order_by("pk")] == [
        "2025-11-03T01:05:00+00:00",
        "2025-11-04T07:00:00+00:00",
    ]
