"""The grid column (网格) of a residents' import, which assigns each home to a management grid."""

from __future__ import annotations

from functools import partial

from django.utils.translation import gettext as _

from mulin.core.access.actions.grids import LONGEST_NAME
from mulin.core.gate import Viewer
from mulin.core.imports.journal import ImportJournal
from mulin.core.imports.plan import ImportRow, Wrong
from mulin.core.imports.questions import ImportDraft, join_first_names
from mulin.core.imports.roll.fact_columns import parse_column
from mulin.core.people.queries.personal_details import clean_unencrypted_text
from mulin.core.places.grids import GridMap, get_grid_title, normalize_grid_name
from mulin.core.places.imported_grids import assign_homes_to_grids
from mulin.core.places.models import GridPlace
from mulin.core.places.queries import get_community_path, list_communities
from mulin.core.spreadsheet.import_field import EMPTY_WORDS

GRID = "grid"
NO_GRID = frozenset((*EMPTY_WORDS, "未划入网格", "未划分", "待定"))


def read_management_grid_column(draft: ImportDraft) -> None:
    """Give each import row the name of its management grid; a bare number 1 becomes 第1网格."""
    for column in draft.list_columns(GRID):
        community_names = sorted(list_communities().values_list("name", flat=True), key=len, reverse=True)
        names_by_word = parse_column(draft, column, partial(_clean_management_grid_name, community_names), NO_GRID)
        draft.set_column_texts(column, GRID, names_by_word)
        draft.add_preview_column(column, _("网格"), names_by_word.get)

        grid_names = list(dict.fromkeys(names_by_word.values()))
        if grid_names:
            message = _(
                "将按“%(column)s”列把楼栋和门牌划入以下网格：%(names)s。尚未建立的网格会自动新建，"
                "没有门牌的行不划入网格。"
            )
            draft.add_note(message % {"column": draft.sheet.head[column], "names": join_first_names(grid_names)})


def _clean_management_grid_name(community_names: list[str], word: str) -> str:
    """Strip a leading community name from a management grid's name, and expand a bare number."""
    name = clean_unencrypted_text(word, LONGEST_NAME)
    for community_name in community_names:
        short_name = name.removeprefix(community_name).strip(" -—·")
        is_shortened = short_name != name
        if is_shortened and short_name not in {"", "网格"}:
            name = short_name
            break

    key = normalize_grid_name(name)
    if key.isdecimal() and "网格" not in name:
        return f"第{key}网格"
    return name


class GridAssignments:
    """The management grids named by an import's rows, keyed by the path of each home."""

    def __init__(self) -> None:
        self._stored_grids = GridMap()
        self._homes: dict[str, tuple[str, int]] = {}  # by home path: the grid's name, and the line that first gave it
        self._changed_communities: set[str] = set()  # the paths of the communities in which a grid changes
        self._pending: tuple[str, str] | None = None  # the person's name and the home path of the row being checked

    def check(self, row: ImportRow, who: str, path: str, *, gone: bool) -> None:
        """Refuse a second management grid for one flat; only accepted rows of people who have not left count.

        A row that names a grid is left in `_pending`, for `accept_row_grid` to record once the row is accepted.
        """
        name = row.text(GRID)
        self._pending = None
        has_no_home_in_community = path == get_community_path(path)
        if not name or gone or has_no_home_in_community:
            return

        first_name, first_line = self._homes.get(path, (name, row.line))
        if normalize_grid_name(first_name) != normalize_grid_name(name):
            raise Wrong(
                "door",
                _("同一门牌在第 %(line)s 行属于%(grid)s，请核对网格。") % {"line": first_line, "grid": first_name},
            )
        self._pending = who, path

    def accept_row_grid(self, row: ImportRow, outcome: str) -> str:
        """Record an accepted row's management grid; a new grid makes an otherwise unchanged row a changed one.

        Only a row that `check` has just left in `_pending` is recorded. `outcome` is "new", "changed" or "same", or ""
        for a refused row.
        """
        pending = self._pending
        self._pending = None
        if pending is None or not outcome or row.faults:
            return outcome

        who, path = pending
        name = row.text(GRID)
        self._homes.setdefault(path, (name, row.line))
        grid = self._stored_grids.find_grid(path)
        if grid and grid.name_key == normalize_grid_name(name):
            return outcome

        self._changed_communities.add(get_community_path(path))
        # The preview lists changes to what is stored. The first grid of a newly added row replaces nothing.
        is_first_grid_of_new_row = not grid and outcome == "new"
        if not is_first_grid_of_new_row:
            old_title = get_grid_title(grid) if grid else None
            row.note_change(who, _("网格"), old_title, name)

        return "changed" if outcome == "same" else outcome

    def write(self, journal: ImportJournal, *, by: Viewer) -> None:
        """Save the grids and their homes; the doors must already exist."""
        names = {
            path: name
            for path, (name, _line) in self._homes.items()
            if get_community_path(path) in self._changed_communities
        }
        if not names:
            return

        assignment = assign_homes_to_grids(names=names, by=by)
        journal.track_created(assignment.grids)
        journal.track_created(GridPlace.objects.bulk_create(assignment.links))
        journal.track_changes(GridPlace, [link.pk for link in assignment.moved])
        GridPlace.objects.bulk_update(assignment.moved, ["grid"])
