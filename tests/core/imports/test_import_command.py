import argparse
import re
from uuid import uuid4

import pytest

from mulin.core.imports.models import Import, Made
from mulin.core.people.models import Person
from mulin.operations.import_commands.command import add_list_import_parsers
from tests.core.street_setup import build

pytestmark = pytest.mark.django_db


@pytest.fixture(autouse=True)
def town():
    return build()


@pytest.fixture
def run_import(tmp_path):
    """Return a function that runs the command on a list with this text and gives its exit status."""
    parser = argparse.ArgumentParser()
    add_list_import_parsers(parser.add_subparsers(required=True))

    def run(text, *options, kind="people", name="名单.csv"):
        path = tmp_path / name
        path.write_bytes(text.encode("gbk"))
        args = parser.parse_args([kind, str(path), *options])
        return args.run(args)

    return run


def test_dry_run_stores_nothing_and_a_repeated_import_changes_nothing(run_import, capsys):
    text = "姓名,门牌\n王桂芳,3-201\n"

    dry_run_status = run_import(text, "--community", "GH", "--dry-run")
    assert dry_run_status == 0
    assert not Person.objects.exists()

    first_status = run_import(text, "--community", "GH")
    repeated_status = run_import(text, "--community", "GH")
    assert first_status == 0
    assert repeated_status == 0
    assert Person.objects.get().place_path == "BG/GH/3/201/"

    output = capsys.readouterr().out
    assert "试运行" in output
    assert "新增 1" in output
    assert "无变化 1" in output


def test_errors_are_printed_and_written_to_a_file(run_import, capsys, tmp_path):
    errors = tmp_path / "errors.csv"

    status = run_import("姓名,门牌\n王,3-201\n李,99-1\n", "--community", "GH", "--errors", str(errors))

    assert status == 1
    assert not Person.objects.exists()
    assert "第 3 行 门牌" in capsys.readouterr().out
    assert "没有 99 幢" in errors.read_text("utf-8-sig")


def test_columns_can_be_mapped_with_an_option(run_import):
    status = run_import("谁,哪\n王,3-201\n", "--community", "GH", "--map", "name=谁", "--map", "door=哪")

    assert status == 0
    assert Person.objects.get().name == "王"


@pytest.mark.parametrize(
    ("text", "options", "words"),
    [
        ("谁\n王\n", [], "无法识别以下列"), ("姓名\n王\n", ["--map", "x=姓名"], "字段“x”不存在"),
        ("姓名\n王\n", ["--map", "name=谁"], "未找到“谁”列"), ("姓名\n王\n", ["--community", "XX"], "XX"),
        ("", [], "为空"),
    ],
)  # fmt: skip
def test_unreadable_list_or_bad_option_exits_with_status_2(run_import, capsys, text, options, words):
    status = run_import(text, *options)

    assert status == 2
    assert words in capsys.readouterr().out


def test_missing_file_is_reported(capsys, tmp_path):
    parser = argparse.ArgumentParser()
    add_list_import_parsers(parser.add_subparsers(required=True))
    args = parser.parse_args(["units", str(tmp_path / "no.csv")])

    status = args.run(args)

    assert status == 2
    assert "文件不存在" in capsys.readouterr().out


def test_good_rows_come_in_and_the_others_go_into_a_file(run_import, capsys, tmp_path):
    errors = tmp_path / "errors.csv"
    text = "姓名,门牌,爱好\n王,3-201,跳舞\n李,99-1,\n"

    status = run_import(text, "--community", "GH", "--good-rows", "--errors", str(errors))

    assert status == 1
    assert Person.objects.get().name == "王"

    output = capsys.readouterr().out
    assert "未读取的列：爱好" in output
    assert "有 1 行未导入" in output
    returned_rows = errors.read_text("gb18030")
    assert returned_rows.splitlines()[0] == "姓名,门牌,爱好,哪里不对"

    # The returned file can be imported as it is, once its door is corrected.
    status = run_import(returned_rows.replace("99-1", "3-202"), "--community", "GH")
    assert status == 0
    assert Person.objects.count() == 2


def test_an_import_past_the_undo_period_is_not_undone(run_import, capsys):
    parser = argparse.ArgumentParser()
    add_list_import_parsers(parser.add_subparsers(required=True))
    run_import("姓名,门牌\n王桂芳,3-201\n", "--community", "GH")
    Made.objects.all().delete()  # Retention does this when the undo period ends.

    args = parser.parse_args(["undo", str(Import.objects.get().uuid)])
    status = args.run(args)

    assert status == 1
    assert capsys.readouterr().out.endswith("已超过 30 天，无法撤销。\n")
    assert Import.objects.get().state == "done"


def test_an_import_is_undone_by_its_number(run_import, capsys):
    parser = argparse.ArgumentParser()
    add_list_import_parsers(parser.add_subparsers(required=True))
    run_import("姓名,门牌\n王桂芳,3-201\n", "--community", "GH")
    number = re.search(r"mulin import undo (\S+)", capsys.readouterr().out).group(1)

    for arguments, expected_status, expected_text in (
        (["undo"], 0, "新增 1"),  # without a number, the imports are listed
        (["undo", number], 0, "已全部撤销"),
        (["undo", str(uuid4())], 2, "未找到"),
    ):
        args = parser.parse_args(arguments)
        status = args.run(args)

        assert status == expected_status
        assert expected_text in capsys.readouterr().out

    assert not Person.objects.exists()
