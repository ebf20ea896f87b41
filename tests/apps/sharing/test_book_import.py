"""A list of books is imported, imported again, and undone."""

from __future__ import annotations

from mulin.apps.sharing.models import Copy, Item
from mulin.core.imports import history
from mulin.core.imports.lists import import_list
from mulin.core.imports.models import Import
from mulin.core.imports.registry import IMPORT_TYPES
from mulin.core.imports.undo import undoing
from mulin.core.spreadsheet import read_spreadsheet
from mulin.core.spreadsheet.fields import guess_column_mapping
from tests.apps.sharing.station_setup import Town, is_register_consistent
from tests.core.imports import import_runner

# Lines 2 and 3 are two copies of one book, whose ISBN is written in both forms. Lines 4 and 5 are 2 + 1 copies of
# another. The rest are broken: 6 has no title, 7 a wrong check digit, 8 a rounded ISBN, and 9 the barcode of line 2.
BOOK_LIST = """题名,责任者,出版日期,ISBN,索书号,条码号,册数
《红楼梦》,曹雪芹,1996.12,7-02-000220-X,I242.4/1,0001,
红楼梦,曹雪芹,1996,978-7-02-000220-7,I242.4/1,0002,1
老街,某人,1980年,10019·1985,文学,,2册
老街,某人,1980,,I,,
,没有书名,,,,,
错号,,,9787020002208,,,
变了样,,,9.78702E+12,,,
重号,,,,,0001,
""".encode()


def import_book_list(town: Town):
    """Import the valid rows of `BOOK_LIST`, leaving out the others; return the plan and the import's record."""
    sheet = read_spreadsheet(BOOK_LIST)
    kind = IMPORT_TYPES["books"]
    as_worker = {"by": town.world.worker, "now": town.now}
    source = history.create_import_record(kind="books", name="书.csv", data=BOOK_LIST, **as_worker)
    column_mapping = guess_column_mapping(kind.fields, sheet.head)
    plan = import_list(kind, sheet, column_mapping, leave_out=True, source=source, **as_worker)
    history.mark_import_done(source)
    return plan, source


def test_import_names_broken_rows_adds_nothing_twice_and_undo_keeps_lent_copies(town: Town) -> None:
    plan, source = import_book_list(town)

    assert [(problem.line, problem.column) for problem in plan.problems] == [
        (6, "书名"), (7, "书号（ISBN）"), (8, "书号（ISBN）"), (9, "条码"),
    ]  # fmt: skip
    assert Item.objects.count() == 2
    assert Copy.objects.count() == 5

    repeated_plan, _repeated_source = import_book_list(town)
    assert repeated_plan.same == 4  # the four valid rows
    assert Copy.objects.count() == 5

    lent_copy = Copy.objects.get(barcode="0002")
    town.lend(lent_copy, town.world.wang)
    undoing.undo_whole_import(source, by=town.world.worker, now=town.now)
    assert list(Copy.objects.all()) == [lent_copy]
    assert list(Item.objects.all()) == [lent_copy.item]
    assert is_register_consistent()


def test_lost_and_withdrawn_copies_come_in_as_such_once_and_are_taken_back(town: Town) -> None:
    head = "书名,条码,册数,馆藏状态\n"
    by = town.world.worker
    import_runner.import_rows("books", f"{head}老街,B101,,在馆\n新街,B102,,在馆\n小巷,,2,在馆\n", by=by)
    town.lend(Copy.objects.get(barcode="B102"), town.world.wang)
    rows = (
        "老街,B101,,丢失\n"  # changed: the copy is now lost
        "新街,B102,,丢失\n"  # refused: the copy is lent
        "小巷,,1,丢失\n"  # refused: without a barcode, it could be either of the two copies
        "河边,,2,剔旧\n"  # new: two withdrawn copies
        "河边,,1,在馆\n"  # new: one copy in stock
        "山上,,3,丢失1本\n"  # refused: only one of the row's three copies is lost
    )
    # The import asks what each status word means, under the key "state:<column heading>:<word>".
    answers = {"state:馆藏状态:丢失": "lost", "state:馆藏状态:剔旧": "withdrawn"}
    ended_copies = Copy.objects.exclude(state="kept").order_by("pk").values_list("item__title", "state")
    # `import_rows` returns three counts of rows, followed by one message for each refused row.
    new, changed, unchanged, lent_problem, ambiguous_problem, partial_problem = import_runner.import_rows(
        "books", head + rows, answers, by=by
    )

    assert (new, changed, unchanged) == (2, 1, 0)
    assert "该册已借出" in lent_problem
    assert "哪一册" in ambiguous_problem
    assert "只涉及其中几册" in partial_problem
    assert list(ended_copies.all()) == [("老街", "lost"), ("河边", "withdrawn"), ("河边", "withdrawn")]

    new, changed, unchanged, *_problems = import_runner.import_rows("books", head + rows, answers, by=by)
    assert (new, changed, unchanged) == (0, 0, 3)

    undoing.undo_whole_import(Import.objects.get(changed=1), by=by, now=town.now)
    assert list(ended_copies.all()) == []
    assert Copy.objects.count() == 4  # those of the first import
    assert is_register_consistent()


def test_a_second_list_that_counts_from_one_gets_new_labels(town: Town) -> None:
    """Numbers that only count a sheet's rows are not taken as barcodes, and those copies get generated ones."""
    second_list = "登录号,书名\n001,河边\n002,山上\n"
    by = town.world.worker
    import_runner.import_rows("books", "登录号,书名\n001,老街\n002,新街\n", by=by)

    # 001 and 002 are already the barcodes of other titles, so in the second list they are taken for row numbers.
    new, changed, unchanged = import_runner.import_rows("books", second_list, by=by)
    assert (new, changed, unchanged) == (2, 0, 0)

    new, changed, unchanged = import_runner.import_rows("books", second_list, by=by)
    assert (new, changed, unchanged) == (0, 0, 2)
    assert Copy.objects.get(barcode="001").item.title == "老街"
    assert Copy.objects.count() == 4

    # A plain 1 and 2 are always taken for row numbers, even if no copy has them as its barcode.
    new, changed, unchanged = import_runner.import_rows("books", "登录号,书名\n1,湖心\n2,桥头\n", by=by)
    assert (new, changed, unchanged) == (2, 0, 0)
    assert not Copy.objects.filter(barcode__in=("1", "2")).exists()
