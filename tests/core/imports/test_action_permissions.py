"""Who may bring in each kind of list, and who may undo it.

The assertions are made by `who_may`, whose table gives each action a rule. `s.do(action, by=viewer)` first tries the
call as other people and rolls it back, and then makes it for real as `by`. The test fails if anybody is accepted or
refused against the rule. `allowed=` replaces the table's rule for one call.

In a rule, a word with a dot is a permission, held at the place concerned or, with "anywhere", at any place. Any other
word is a person named by `s.party`. "and" binds closer than "or", so "a or b and c" means "a or (b and c)".

`s.worker`, `s.colleague` and `s.secretary` are staff of the community `s.world.gh`. `s.steward` manages the logins.
"""

from __future__ import annotations

from datetime import timedelta
from typing import Any

from mulin.apps.collective.actions.books import open_account_books
from mulin.apps.sharing.actions.stations import open_lending_station
from mulin.core.imports import history, lists, workbooks
from mulin.core.imports.models import Import
from mulin.core.imports.registry import IMPORT_TYPES
from mulin.core.imports.roll import own_columns
from mulin.core.imports.undo import undoing
from mulin.core.spreadsheet import read_spreadsheet
from mulin.core.spreadsheet.fields import guess_column_mapping
from mulin.operations.import_commands import console, message_import
from tests.actions.permission_lines import Open, Step
from tests.actions.scenarios import Scene, who_may
from tests.apps.sharing.station_setup import create_facility

# `tests/actions/test_every_action_has_a_line.py` reads this. It lists the actions that check no permission themselves:
# an `Open` one gives the reason, and a `Step` names the action that checks before calling it.
UNCHECKED = {
    history.create_import_record: Open("it only notes that a file was read; `import_list` checks each row"),
    lists.prepare_import_draft: Open("it writes nothing"),
    console.prepare_answered_draft: Open("it writes nothing"),
    own_columns.write_kinds: Open("it saves only the columns that the import's step has allowed this user"),
    workbooks.find_unfinished_workbook: Open("it writes nothing"),
    workbooks.list_sheet_choices: Open("it writes nothing"),
    message_import.import_messages_file: Open("only the operator's command calls it; `import_list` checks each row"),
    undoing.undo_next_batch: Step(undoing.undo_whole_import),
}
LISTS = {  # by kind: who may bring it in, and a list of one row
    "places": ("places.edit", "类别,代号,名称,在哪里下面\n楼栋,7,7幢,桂花新村社区"),
    "people": ("people.edit", "姓名,门牌\n赵春兰,3-201"),
    "units": ("places.edit", "名称,类别,在哪里\n东门物业,物业,桂花新村社区"),
    "logins": ("access.manage", "姓名,角色,在哪里工作,登录名\n小周,社工,桂花新村社区,xiaozhou"),
    "helpers": ("care.work", "姓名,门牌,培训管到哪天\n李志强,3-202,{ahead}"),
    "homes": (
        "care.work and people.edit",
        "姓名,门牌,需要帮什么,有多要紧,多久去一次,本人签了字\n王桂芳,3-201,有人说说话,家里帮不上多少,每周一次,是",
    ),
    "pairs": ("care.work", "帮扶人,帮扶对象\n李志强,王桂芳"),
    "facilities": ("map.edit", "名称,哪一样,纬度,经度\n桂花药店,药店,30.25,120.15"),
    "books": ("things.lend", "书名,册数\n三国演义,1"),
    "voices": ("voice.record", "说了什么\n楼道的灯坏了"),
    "assets": ("collective.keep", "资产编号,资产名称,资产类别\nZ01,一号店面,商铺"),
    "contracts": (
        "collective.keep",
        "租的资产,承租方,起始日期,终止日期,年租金,付款方式\n一号店面,荷香商店,2020-01-01,{ahead},12000,按年",
    ),
    "stakes": ("collective.keep", "姓名,门牌,股数\n王桂芳,3-201,100"),
}


def build_import_arguments(s: Scene, kind: str, text: str) -> tuple[Any, ...]:
    """Return the import type, the sheet and its column mapping; `{ahead}` in the text becomes a day 300 days on."""
    sheet = read_spreadsheet(text.format(ahead=s.today + timedelta(days=300)).encode())
    return IMPORT_TYPES[kind], sheet, guess_column_mapping(IMPORT_TYPES[kind].fields, sheet.head)


def has_imported_cleanly(plan: Any) -> bool:
    """`import_list` reports a refused row instead of raising, so this tells `s.do` whether a call was accepted."""
    return bool(plan.new) and not plan.problems


@who_may({lists.import_list: "people.edit"})
def test_bringing_in_each_kind_of_list(s: Scene) -> None:
    assert LISTS.keys() == IMPORT_TYPES.keys(), "give the new kind of list a line"

    open_account_books(place=s.world.gh, kind="collective", name="桂花合作社", **s.system)
    open_lending_station(facility=create_facility("桂花图书室", s.world.gh), group=s.world.committee, **s.system)
    use_rule_of_table = ""  # the default of `allowed`; `who_may` requires at least one call that tests its own rule
    for kind, (allowed, text) in LISTS.items():
        allowed_instead = use_rule_of_table if kind == "people" else allowed
        importer = s.steward if kind == "logins" else s.secretary
        s.do(
            lists.import_list,
            *build_import_arguments(s, kind, text),
            community=s.world.gh,
            succeeded=has_imported_cleanly,
            allowed=allowed_instead,
            by=importer,
        )


@who_may(
    {
        undoing.begin_import_undo: "people.edit or importer and people.edit anywhere",
        undoing.undo_whole_import: "people.edit",
    }
)
def test_undoing_a_list(s: Scene) -> None:
    for name in ("赵春兰", "钱秋生"):
        source = history.create_import_record(
            kind="people", name="名单.csv", data=name.encode(), by=s.worker, now=s.now
        )
        import_arguments = build_import_arguments(s, "people", f"姓名,门牌\n{name},3-201")
        lists.import_list(*import_arguments, community=s.world.gh, source=source, by=s.worker, now=s.now)
        history.mark_import_done(source)

    first_import, second_import = Import.objects.order_by("pk")
    s.do(undoing.undo_whole_import, first_import, by=s.colleague)
    # Whoever made an import may also begin to undo it, provided that they still hold people.edit somewhere. As a party,
    # the worker tries this in the calls that are rolled back, before the colleague makes the real one.
    s.party("importer", s.worker)
    s.do(undoing.begin_import_undo, second_import, by=s.colleague)
