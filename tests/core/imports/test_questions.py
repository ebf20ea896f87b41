"""The questions of an import, with a made-up step: on the page, in the background job and in the command."""

import argparse
import re
from dataclasses import replace

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.utils import timezone

from mulin.core.gate import SYSTEM
from mulin.core.imports import registry
from mulin.core.imports.desk import preview
from mulin.core.imports.lists import import_list
from mulin.core.imports.models import Import
from mulin.core.imports.questions import ImportQuestion
from mulin.core.imports.registry import IMPORT_TYPES
from mulin.core.jobs.running import run_next_job
from mulin.core.people.models import Person
from mulin.core.spreadsheet import read_spreadsheet
from mulin.operations.import_commands.command import add_list_import_parsers
from tests.core.street_setup import build, sign_in_with_role

pytestmark = pytest.mark.django_db
CHOICES = (("all", "都要"), ("first", "只要第一位"), ("back", "退回第二位"), ("born", "第二位生于 1950 年"))
FIELD = ImportQuestion(key="which", text="", choices=()).field_name
LIST = "姓名,门牌\n王桂芳,3-201\n李四,3-202\n"


def ask_which(draft):
    """Ask which rows to take. 都要 in the sheet's title preselects "all", and 旧表 makes it the default."""
    title = draft.sheet.title
    second_line = draft.sheet.lines[1].number
    preselection = {"preselected": "all", "evidence": "标题说都要。"} if "都要" in title else {}
    default = "all" if "旧表" in title else ""
    answer = draft.ask_question(ImportQuestion("which", "要哪几位？", CHOICES, default=default, **preselection))

    if answer == "first":
        draft.skip_rows([second_line])
    elif answer == "back":
        draft.reject_row(second_line, "name", "说了退回。")
    elif answer == "born":
        draft.set_text(second_line, "birth_year", "1950")


@pytest.fixture(autouse=True)
def town(monkeypatch):
    monkeypatch.setitem(registry._types._items, "people", replace(IMPORT_TYPES["people"], steps=(ask_which,)))
    return build()


@pytest.fixture
def worker(town):
    return sign_in_with_role("worker", town.gh)


def upload_list(browser, text=LIST):
    response = browser.post("/desk/import/people/", {"file": SimpleUploadedFile("名单.csv", text.encode())})
    return response["Location"]


def open_preview(browser, text=LIST):
    return browser.get(upload_list(browser, text))


def press_button(browser, page, button, **answers):
    """Post the page's form as a browser does, with the ticked answers."""
    fields = dict(re.findall(r'<input type="hidden" name="(\w+)" value="([^"]*)"', page.text))
    fields |= dict(re.findall(r'<input type="radio" name="(\w+)" value="([^"]*)"[^>]* checked', page.text))
    fields["remember"] = "1"

    assert f'name="do" value="{button}"' in page.text

    return browser.post(page.request["PATH_INFO"], {**fields, "do": button, **answers}, follow=True)


def import_with_answer(browser, answer, text=LIST):
    page = press_button(browser, open_preview(browser, text), "check", **{FIELD: answer})
    return press_button(browser, page, "store")


def list_checked_answers(page):
    return re.findall(rf'name="{FIELD}" value="(\w+)"[^>]* checked', page.text)


def list_stored_names():
    return list(Person.objects.order_by("pk").values_list("name", flat=True))


def test_an_open_question_stops_the_import(town, worker):
    staged_url = upload_list(worker)
    page = worker.get(staged_url)

    assert "要哪几位？" in page.text
    assert 'value="store"' not in page.text

    # Each field is posted with the index of its column. "whose" is the community of the rows that name none.
    columns = {"name": "0", "door": "1", "whose": "GH"}
    for answer in ({}, {FIELD: "no choice"}):
        response = worker.post(staged_url, {**columns, **answer})
        assert response.status_code == 422

    plan = import_list(
        IMPORT_TYPES["people"],
        read_spreadsheet(LIST.encode()),
        {"name": 0},
        by=SYSTEM,
        now=timezone.now(),
        community=town.gh,
    )
    assert [question.key for question in plan.questions] == ["which"]
    assert list_stored_names() == []


@pytest.mark.parametrize(("max_inline_rows", "runs_as_job"), [(500, False), (0, True)], ids=["at_once", "background"])
@pytest.mark.parametrize(
    ("answer", "stored", "returned"),
    [
        ("first", [("王桂芳", None)], 0),
        ("back", [("王桂芳", None)], 1),
        ("born", [("王桂芳", None), ("李四", 1950)], 0),
    ],
)
def test_answers_reach_the_rows_at_once_and_in_the_background(
    worker, monkeypatch, *, max_inline_rows, runs_as_job, answer, stored, returned
):
    page = press_button(worker, open_preview(worker), "check", **{FIELD: answer})
    monkeypatch.setattr(preview, "MAX_INLINE_ROWS", max_inline_rows)

    press_button(worker, page, "store")
    job = run_next_job(timezone.now)

    assert (job is not None) == runs_as_job
    assert list(Person.objects.order_by("pk").values_list("name", "birth_year")) == stored
    assert Import.objects.get().left_out == returned

    next_preview = open_preview(worker)
    assert list_checked_answers(next_preview) == [answer]


def test_a_changed_answer_is_shown_before_it_is_stored(worker):
    page = open_preview(worker, f"都要\n{LIST}")

    assert list_checked_answers(page) == ["all"]
    assert "标题说都要。" in page.text

    page = press_button(worker, page, "store", **{FIELD: "first"})
    assert "选项已更改" in page.text
    assert list_checked_answers(page) == ["first"]
    assert list_stored_names() == []

    press_button(worker, page, "store")
    assert list_stored_names() == ["王桂芳"]


def test_a_default_has_to_be_chosen_on_the_page(worker):
    page = open_preview(worker, f"旧表\n{LIST}")

    assert list_checked_answers(page) == []

    page = press_button(worker, page, "store")
    assert "还有问题待确认" in page.text
    assert list_stored_names() == []

    press_button(worker, page, "store", **{FIELD: "all"})
    assert list_stored_names() == ["王桂芳", "李四"]


def test_a_remembered_answer_yields_to_new_evidence_and_is_forgotten_by_undoing(town, worker):
    import_with_answer(worker, "first")
    page = open_preview(worker)

    assert list_checked_answers(page) == ["first"]
    assert "上次导入同类表格" in page.text

    page_with_evidence = open_preview(worker, f"都要\n{LIST}")
    assert list_checked_answers(page_with_evidence) == ["all"]

    page_with_other_headings = open_preview(worker, LIST.replace("门牌", "住址"))
    assert list_checked_answers(page_with_other_headings) == []

    colleague = sign_in_with_role("worker", town.gh, "colleague")
    colleagues_page = open_preview(colleague)
    assert list_checked_answers(colleagues_page) == ["first"]

    worker.post(f"/desk/import/past/{Import.objects.get().uuid}/undo/")
    page_after_undo = open_preview(worker)
    assert list_checked_answers(page_after_undo) == []


def test_column_choices_are_remembered(worker):
    text = f"都要\n{LIST}".replace("门牌", "住在哪")
    page = worker.get(upload_list(worker, text), {"mapped": "1", "name": "0", "door": "1", "whose": "GH"})
    press_button(worker, page, "store")

    page = open_preview(worker, text.replace("王桂芳", "赵五"))

    assert "沿用上次的选择" in page.text

    press_button(worker, page, "store")
    assert Person.objects.get(name="赵五").place_path == "BG/GH/3/201/"


def test_the_command_prints_the_option_that_answers(tmp_path, capsys):
    parser = argparse.ArgumentParser()
    path = tmp_path / "名单.csv"
    add_list_import_parsers(parser.add_subparsers(required=True))
    path.write_text(LIST)

    def run(*options):
        args = parser.parse_args(["people", str(path), "--community", "GH", *options])
        return args.run(args), capsys.readouterr().out

    for options, expected_text in [
        ((), "--answer which=first  只要第一位"),
        (("--answer", "which=none"), "可选：all、first、back、born"),
        (("--answer", "which=all", "--answer", "what=all"), "本表没有问题“what”"),
        (("--answer", "which"), "格式应为“问题=回答”"),
    ]:
        status, output = run(*options)
        assert status == 2
        assert expected_text in output
        assert list_stored_names() == []

    status, _output = run("--answer", "which=只要第一位")
    assert status == 0
    assert list_stored_names() == ["王桂芳"]

    _status, output = run()
    assert "只要第一位。沿用上次导入同类表格的选择。" in output

    status, _output = run("--afresh")
    assert status == 2
