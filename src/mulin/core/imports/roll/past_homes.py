"""The homes of those who have left, which a list may write as they were called at the time."""

from __future__ import annotations

from datetime import timedelta
from functools import cache

from mulin.core import parsing
from mulin.core.imports.place_index import PlaceIndex
from mulin.core.imports.plan import ImportRow
from mulin.core.imports.questions import ImportDraft
from mulin.core.imports.roll.columns import ADDRESS_FIELDS
from mulin.core.imports.roll.person_columns import join_address_cells
from mulin.core.imports.steps.past_addresses import DatedAddress, read_addresses_of_their_day
from mulin.core.imports.steps.states import ENDED, ENDED_ON
from mulin.core.spreadsheet import SheetRow


def read_homes_of_departed(draft: ImportDraft) -> None:
    """Read the address of a row with a day of departure as of the last day spent there."""
    get_place_index = cache(lambda: PlaceIndex(doors=False))

    def read_row(line: SheetRow) -> DatedAddress | None:
        if not draft.get_row_text(line, ENDED):
            return None

        last_day = parsing.parse_typed_date(draft.get_row_text(line, ENDED_ON)) - timedelta(days=1)
        row = ImportRow({code: draft.get_row_text(line, code) for code in ADDRESS_FIELDS})
        community = get_place_index().get_row_community(row.text("community"), draft.community)
        return DatedAddress(community, [join_address_cells(row)], last_day)

    read_addresses_of_their_day(draft, read_row)
