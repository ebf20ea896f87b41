"""Unquoted commas in a CSV file raise a question; no text is cut off without asking."""

import pytest

from mulin.core.spreadsheet.fields import list_unmapped_headings
from tests.core.imports.import_runner import prepare_draft

CALLS = "时间,内容\n2025-11-03,灯坏了, 三天了,,请快修\n2025-11-04,停水了\n"


def list_words(draft):
    return [draft.get_raw_text(line, "words") for line in draft.sheet.lines]


# The question quotes the first such row. `whole` is the text of its last named column, joined with the surplus cells.
@pytest.mark.parametrize(
    ("kind", "text", "whole"),
    [
        ("voices", CALLS, "灯坏了, 三天了,,请快修"),
        # The file has only one column.
        ("voices", "内容\n灯坏了,三天了\n", "灯坏了,三天了"),
        # The headings end in a comma.
        ("voices", "时间,内容,\n2025-11-03,灯坏了,三天了\n", "灯坏了,三天了"),
        # The file is separated by Chinese commas.
        ("voices", "时间，内容\n2025-11-03，灯坏了，三天了\n", "灯坏了，三天了"),
        # The file is separated by ASCII commas, so the Chinese ones are text. Each row has another number of cells.
        ("voices", "时间,内容\n1,甲，乙,丙\n2,甲，乙,丙,丁\n3,甲，乙,丙,丁,戊\n", "甲，乙,丙"),
        # The comma may have been in 内容, but the surplus is always joined to the last column, 备注.
        ("voices", "内容,备注\n灯坏了,三天了,急\n", "三天了,急"),
        # Other kinds of list are asked about too.
        ("people", "姓名,门牌\n王秀兰,3组1,2号\n", "3组1,2号"),
        ("books", "作者,书名\n余华,活着,为了讲述\n", "活着,为了讲述"),
    ],
)
@pytest.mark.django_db
def test_more_cells_than_heads_are_asked_about(kind, text, whole):
    [question] = prepare_draft(kind, text).open_questions

    assert "逗号" in question.text
    assert dict(question.choices)["join"].endswith(f"：{whole}")


@pytest.mark.parametrize(
    ("kind", "text"),
    [
        # The comma is inside quotation marks, or is a Chinese one in a file that uses no separator.
        ("voices", '时间,内容\n2025-11-03,"灯坏了,三天了",,\n'),
        ("voices", "内容\n灯坏了，三天了\n"),
        # The trailing comma declares an unnamed column for 低保. That is not trusted after free text such as 内容, but
        # it is after a door (门牌).
        ("people", "姓名,门牌,\n王秀兰,3-201,低保\n"),
        # The extra cell belongs to 爱好, which is not imported.
        ("people", "姓名,门牌,爱好\n王秀兰,3-201,跳舞,唱歌\n"),
    ],
)
@pytest.mark.django_db  # an unread column may be one of the community's own
def test_a_file_that_loses_nothing_needs_no_answer(kind, text):
    assert prepare_draft(kind, text).open_questions == []


def test_extra_cells_are_joined_kept_apart_or_rejected_as_answered():
    joined_draft, split_draft, rejected_draft = (
        prepare_draft("voices", CALLS, {"commas": answer}) for answer in ("join", "apart", "back")
    )

    assert list_words(joined_draft) == ["灯坏了, 三天了,,请快修", "停水了"]
    assert list_unmapped_headings(joined_draft.sheet, joined_draft.mapped) == []

    assert list_words(split_draft) == ["灯坏了", "停水了"]
    # Beyond the two headings, column C holds 三天了, D is empty and E holds 请快修.
    assert list_unmapped_headings(split_draft.sheet, split_draft.mapped) == ["C 列", "E 列"]

    assert {line: list(faults) for line, faults in rejected_draft.sheet.faults.items()} == {2: ["words"]}


def test_a_cell_that_is_read_as_a_column_of_its_own_is_not_joined():
    # The second cell (index 1) has no heading, but the user maps it to the field "user", the caller's name.
    draft = prepare_draft("voices", "内容\n灯坏了,王女士\n", columns={"user": 1})

    assert list_words(draft) == ["灯坏了"]
    assert draft.asked_questions == {}  # these include the questions that have a default answer
