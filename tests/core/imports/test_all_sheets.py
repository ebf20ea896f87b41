"""A workbook with a sheet for each community, on the desk and in the command.

The sheets 桂花新村 (GH) and 银杏村 (YX) are named after communities. No community is called 白云村, so that sheet's
rows are refused with 请填写所属社区 ("enter the community").

In 银杏村, the state 走了 ("gone") raises a question, which must be answered before the rows are checked. The answer
"skip" leaves that row out, and "keep" imports it and ignores the word.
"""

import argparse
import re

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile

from mulin.core.imports.workbooks import find_community_by_worksheet_name
from mulin.core.people.models import Person
from mulin.operations.import_commands.command import add_list_import_parsers
from tests.core.imports.import_runner import get_uploads_folder
from tests.core.spreadsheet.files import build_xlsx
from tests.core.street_setup import build, sign_in_with_role
from tests.markup import compact_markup

pytestmark = pytest.mark.django_db
BOOK = build_xlsx(
    ["填表说明"],
    桂花新村=[["姓名", "门牌"], ["王秀兰", "3-201"]],
    银杏村=[["银杏村名册"], ["门牌", "姓名", "状态"], ["6组1号", "李建国", "正常"], ["6组2号", "赵大伯", "走了"]],
    白云村=[["姓名", "电话"], ["孙玉梅", "13800001234"]],
)
STORED = [("王秀兰", "BG/GH/3/201/"), ("李建国", "BG/YX/6/1/")]


@pytest.fixture(autouse=True)
def town():
    return build()


def list_stored_people():
    return list(Person.objects.order_by("pk").values_list("name", "place_path"))


def press_button(browser, page, button, answer=""):
    """Post the form that has a button with this text, giving `answer` to each of its questions."""
    forms = re.findall(r"<form .*?</form>", compact_markup(page.text), re.DOTALL)
    form = next(form for form in forms if button in form)

    hidden_fields = re.findall(r'<input type="hidden" name="(\w+)" value="([^"]*)"', form)
    button_fields = re.findall(rf'<button [^>]*name="(\w+)" value="([^"]*)">(?:(?!</button>).)*{button}', form)
    answer_names = re.findall(r'name="(answer_\w+)"', form)
    fields = dict(hidden_fields) | dict(button_fields) | dict.fromkeys(answer_names, answer)

    action = re.match(r'<form [^>]*action="([^"]*)"', form)
    url = action[1] if action else page.request["PATH_INFO"]
    return browser.post(url, fields, follow=True)


def upload_workbook(browser):
    return browser.post("/desk/import/people/", {"file": SimpleUploadedFile("各村.xlsx", BOOK)}, follow=True)


def test_a_sheet_is_named_after_its_community():
    for name in ("银杏村", "银杏", "2.银杏", "银杏村（312人）", "YX"):
        assert find_community_by_worksheet_name(name).code == "YX", name
    assert find_community_by_worksheet_name("桂花新村").code == "GH"
    for name in ("银杏村和桂花新村社区", "Sheet1", "银杏路"):
        assert find_community_by_worksheet_name(name) is None, name


def test_the_office_imports_one_sheet_after_the_other(town):
    office = sign_in_with_role("office", town.street)
    page = press_button(office, upload_workbook(office), "依次导入全部")

    assert "将归入桂花新村社区" in page.text

    page = press_button(office, page, "确认导入")
    page = press_button(office, page, "继续检查“银杏村”")
    # The same file has just been imported, but another sheet of it, so there is no "already imported" warning.
    assert "导入过" not in page.text

    page = press_button(office, page, "按以上选择", answer="skip")
    page = press_button(office, page, "确认导入", answer="skip")  # the confirmation posts the answer again
    page = press_button(office, page, "继续检查“白云村”")
    assert "请填写所属社区" in page.text
    assert "还有未导入的工作表" not in page.text
    assert list_stored_people() == STORED

    press_button(office, page, "取消导入")
    assert list(get_uploads_folder().iterdir()) == []


def test_worker_cannot_import_another_communitys_sheet(town):
    worker = sign_in_with_role("worker", town.gh)
    page = upload_workbook(worker)

    assert "全部导入时将跳过这些工作表：银杏村。" in page.text

    page = press_button(worker, page, "依次导入全部")
    page = press_button(worker, page, "跳过，检查“白云村”")
    assert "请填写所属社区" in page.text

    # Choosing the other community's sheet by name does not assign its rows either.
    upload_url = upload_workbook(worker).request["PATH_INFO"]
    page = worker.post(upload_url, {"sheet": "银杏村"}, follow=True)
    page = press_button(worker, page, "按以上选择", answer="keep")
    assert "请填写所属社区" in page.text


def test_the_command_reads_all_sheets(tmp_path, capsys):
    parser = argparse.ArgumentParser()
    path = tmp_path / "各村.xlsx"
    add_list_import_parsers(parser.add_subparsers(required=True))
    path.write_bytes(BOOK)

    def run(*options):
        args = parser.parse_args(["people", str(path), *options])
        return args.run(args), capsys.readouterr().out

    # Without a choice of sheet the command does not run, and exits with 2.
    status, output = run()
    assert status == 2
    assert "--all-sheets" in output
    assert list_stored_people() == []

    # Status 1 means that something was left out. The answer skips 赵大伯, whose 状态 is 走了. The sheet 白云村 fails,
    # because no community has that name.
    status, output = run("--all-sheets", "--answer", "state:状态:走了=skip", "--errors", str(tmp_path / "错.csv"))
    assert status == 1
    assert output.splitlines()[-1] == "已读取 3 个工作表。以下未导入或未全部导入：白云村"
    assert list_stored_people() == STORED
    assert [error_file.name for error_file in tmp_path.glob("*.csv")] == ["错-白云村.csv"]

    # `--community` now places 白云村's row. The answer about 走了 is remembered, so 赵大伯 is skipped again.
    status, _output = run("--all-sheets", "--community", "GH")
    assert status == 0
    assert list_stored_people() == [*STORED, ("孙玉梅", "BG/GH/")]

    # One sheet is read alone; its one imported row is unchanged.
    _status, output = run("--sheet", "银杏村")
    assert "无变化 1" in output
