"""Adding a table's row for the name or address that is typed below its last one."""

from __future__ import annotations

from collections.abc import Mapping

from django.utils.translation import gettext as _

from mulin.apps.rounds.actions.row_editing import add_named_row, remove_untouched_row
from mulin.apps.rounds.desk.table_query import DOOR, NAME, TableQuery
from mulin.apps.rounds.desk.typed_targets import build_resident_target, find_place_target, is_table_of_places
from mulin.apps.rounds.models import Row, Table
from mulin.apps.rounds.queries.targets import Target
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.people.matching.resolver import Resolution, Scope
from mulin.core.people.matching.typed_person import LONGEST_QUOTE, resolve_typed_person
from mulin.core.people.queries import list_current_residents
from mulin.core.places.queries import find_place_by_address
from mulin.core.refusals import Refusal, require

_MOST_NAMED_CANDIDATES = 5


class TableRowNamer:
    """The `RowNamer` of a table of residents, households or places."""

    def __init__(self, table_query: TableQuery) -> None:
        self.table = table_query.table
        self.viewer = table_query.viewer
        self.now = table_query.now

    def _find_only_household(self, address: str) -> Target | None:
        door = find_place_by_address(self.table.place_path, address)
        if door is None:
            return None

        residents = gate.filter_visible(list_current_residents().filter(place=door), self.viewer, "list")
        targets = {build_resident_target(self.table, person) for person in residents.select_related("place")}
        require(len(targets) < 2, _("该门牌住有不止一户，请输入其中一位居民的姓名。"))
        return next(iter(targets), None)

    def _ask_who_is_meant(self, text: str, resolution: Resolution) -> Refusal:
        candidates = resolution.candidates[:_MOST_NAMED_CANDIDATES]
        if not candidates:
            advice = _("未找到“%(text)s”。请核对；不在册的，请用“新增一行”。") % {"text": text[:LONGEST_QUOTE]}
            return Refusal(f"{resolution.question} {advice}".strip())

        names = _("、").join(f"{person.name} {person.place}" for person in candidates)
        advice = _("是哪一位：%(names)s？请输入全名和门牌，或在“新增一行”中选择。") % {"names": names}
        return Refusal(f"{resolution.question} {advice}".strip())

    def _find_target(self, text: str) -> Target:
        table = self.table
        if is_table_of_places(table):
            if target := find_place_target(table, text):
                return target
            raise Refusal(_("未找到该地点。请核对，或先登记门牌。"))

        if table.target == Table.Target.HOUSEHOLDS and (household := self._find_only_household(text)):
            return household

        resolution = resolve_typed_person(text, Scope(self.viewer, table.place_path), on=to_local_date(self.now))
        if resolution.person is None:
            raise self._ask_who_is_meant(text, resolution)
        return build_resident_target(table, resolution.person)

    def add_row(self, texts: Mapping[str, str]) -> Row:
        """Add the row of whom or what the texts certainly mean."""
        text = f"{texts.get(NAME, '')} {texts.get(DOOR, '')}".strip()
        require(text, _("新增一行，请先在第一列输入姓名或门牌。"))
        return add_named_row(table=self.table, target=self._find_target(text), by=self.viewer)

    def remove_row(self, row: Row) -> None:
        """Take back a row that was added."""
        remove_untouched_row(row=row, by=self.viewer)
