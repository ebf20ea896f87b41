"""The import of a reading room's books, from its previous software or its spreadsheet."""

from __future__ import annotations

import re
from collections import Counter
from datetime import datetime
from typing import NamedTuple

from django.db.models import Count
from django.utils.translation import gettext as _

from mulin.apps.sharing.actions.cataloguing import (
    MOST_COPIES,
    ItemDetails,
    NewCopy,
    add_copies_to_catalogue,
    update_copy_state_and_barcode,
)
from mulin.apps.sharing.imports.columns import BOOKS
from mulin.apps.sharing.models import OPEN_STATES, Copy, Station
from mulin.apps.sharing.queries import stations
from mulin.apps.sharing.rules import call_numbers, codes
from mulin.core import parsing
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.imports.journal import ImportJournal
from mulin.core.imports.plan import ImportPlan, ImportRow, ProgressCallback, Wrong, validate_import_rows
from mulin.core.imports.row_numbers import compare_names_by_number, find_row_numbers
from mulin.core.imports.steps.states import ENDED, ENDED_WORDS
from mulin.core.places.models import Place
from mulin.core.places.normalization import build_name_key, collapse_whitespace
from mulin.core.refusals import require_max_length
from mulin.core.spreadsheet import Sheet
from mulin.core.spreadsheet.fields import Mapped

ENDED_STATES = (Copy.State.LOST, Copy.State.WITHDRAWN, Copy.State.BROKEN)
_PARTIAL_COUNT = re.compile(r"[\d一两二三四五六七八九十]\s*[本册]|部分|其中")  # 丢失1本


_LONGEST_NAME = 120  # of an author or a publisher
_LONGEST_TITLE = 200


class _BarcodeUse(NamedTuple):
    """The title that has a barcode, and the line of the sheet that last gave it; 0 if no line has yet."""

    title: str
    line: int = 0


class BooksImport:
    """The importer of library books; a repeated import adds only the missing copies.

    A copy is known by its barcode. Rows without one say how many copies of a title there are, alone or together.
    They are compared by "stock key", which is the station with the item's key. Each row uses up as many catalogued
    copies as it lists, and only the rest are new. For example, with 3 copies in the catalogue, two rows of 2 add 1.

    A row that lists lost, withdrawn or broken copies is "ended". `row.text(ENDED)` is then that `Copy.State`, and
    `row.text(ENDED_WORDS)` is the text of the cell that said so.
    """

    def __init__(self, *, by: Viewer, now: datetime, community: Place | None = None) -> None:
        self._by = by
        self._now = now
        self._community = community
        today = to_local_date(now)
        usable_stations = (
            stations.list_stations() if by.ref == SYSTEM.ref else stations.list_managed_stations(by, today)
        )
        self._stations = list(usable_stations)
        self._new_copies: list[NewCopy] = []
        self._state_changes: list[tuple[Copy, str]] = []
        self._barcode_uses: dict[tuple[int, str], _BarcodeUse] = {}  # by station and barcode
        # Catalogued copies that no row has matched yet, by stock key: the station and the item's key.
        self._unmatched = Counter[tuple[int, str]]()
        # The lost, withdrawn and broken copies that no ended row has matched yet, by stock key and state.
        self._unmatched_ended = Counter[tuple[int, str, str]]()
        self._catalogued_keys: set[tuple[int, str]] = set()  # the stock keys before the import
        self._row_numbers: set[str] = set()  # values of the barcode column that are no barcodes

    def _load_catalogue(self) -> None:
        """Load the barcodes and the counts of copies with which the rows are compared."""
        copies = Copy.objects.filter(home__in=self._stations)
        barcodes = copies.values_list("home", "barcode", "item__title")
        self._barcode_uses = {(station_id, barcode): _BarcodeUse(title) for station_id, barcode, title in barcodes}

        copy_counts = copies.values_list("home", "item__key").annotate(Count("pk"))
        self._unmatched = Counter({(station_id, item_key): count for station_id, item_key, count in copy_counts})
        self._catalogued_keys = set(self._unmatched)

        ended_copies = copies.filter(state__in=ENDED_STATES)
        ended_counts = ended_copies.values_list("home", "item__key", "state").annotate(Count("pk"))
        self._unmatched_ended = Counter(
            {(station_id, item_key, state): count for station_id, item_key, state, count in ended_counts}
        )

    def check(self, sheet: Sheet, mapped: Mapped, progress: ProgressCallback | None = None) -> ImportPlan:
        """Validate every row and return the import plan, with all problems found; keep the changes for `write`."""
        self._new_copies = []
        self._state_changes = []
        self._load_catalogue()
        self._row_numbers = self._find_row_numbers_in_barcodes(sheet, mapped)

        plan = validate_import_rows(sheet, BOOKS, mapped, self._plan_book_row_import, progress)
        if self._row_numbers:
            message = _("“%(column)s”为表格序号，未作为条码导入。将为这些图书生成新条码，导入后请打印标签。")
            plan.notes.append(message % {"column": sheet.head[mapped["barcode"]]})

        return plan

    def _list_community_stations(self) -> list[Station]:
        """Return the stations of the chosen community, or all if none was chosen."""
        if not self._community:
            return self._stations
        return [station for station in self._stations if station.place_path == self._community.path]

    def _find_row_numbers_in_barcodes(self, sheet: Sheet, mapped: Mapped) -> set[str]:
        """Return the barcode column's values that only number the sheet's rows and must not become barcodes.

        A short number such as 17 may be a row number, or a real barcode of a small library. The values are taken for
        row numbers only if they include 1, and are either written as a spreadsheet counts (1, 2 rather than 001, 002)
        or are known in the catalogue as barcodes of other books.
        """
        if "barcode" not in mapped:
            return set()

        titles_by_number = {}
        for line in reversed(sheet.lines):  # of two rows with one number, the first has it
            title = codes.normalize_book_title(line.cells[mapped["title"]].text)
            titles_by_number[line.cells[mapped["barcode"]].text] = build_name_key(title)

        # `find_row_numbers` keeps the values that are short or form a series.
        numbers = {number for number in find_row_numbers(titles_by_number.keys()) if number.isdecimal()}
        includes_one = 1 in map(int, numbers)  # also when padded, as in 001
        if not includes_one:
            return set()

        is_unpadded = {"1", "2"} <= numbers
        if is_unpadded or self._are_barcodes_of_other_books(numbers, titles_by_number):
            return numbers
        return set()

    def _are_barcodes_of_other_books(self, numbers: set[str], titles_by_number: dict[str, str]) -> bool:
        """Return whether, of the numbers that are catalogued barcodes, at least half have another title there."""
        station_ids = {station.pk for station in self._list_community_stations()}
        stored_titles = {
            code: build_name_key(use.title)
            for (station_id, code), use in self._barcode_uses.items()
            if code in numbers and station_id in station_ids
        }
        return compare_names_by_number(titles_by_number, stored_titles).is_another_list

    def _get_lending_station(self, text: str) -> Station:
        if text:
            matches = [
                station for station in self._stations if build_name_key(station.facility.name) == build_name_key(text)
            ]
        else:
            local_stations = self._list_community_stations()
            libraries = [station for station in local_stations if station.facility.need == stations.LIBRARY]
            matches = libraries or local_stations

        if len(matches) != 1:
            names = _("、").join(map(str, self._stations))
            message = _("请填写所属借用点：%(names)s。") if names else _("请先在“借还登记”中开设借用点。")
            raise Wrong("station", message % {"names": names})

        return matches[0]

    def _plan_book_row_import(self, row: ImportRow) -> str:
        """Plan a row and return "new", "changed" or "same"; "" if it has errors, which `parse_field` notes on it."""
        details = _parse_item_details(row)
        barcode_text = "" if row.text("barcode") in self._row_numbers else row.text("barcode")
        barcode = row.parse_field("barcode", "", codes.parse_barcode, barcode_text)
        count = row.parse_field("count", 1, _parse_copy_count, row.text("count"))
        station = row.parse_field("station", None, self._get_lending_station, collapse_whitespace(row.text("station")))
        if row.faults or station is None:
            return ""

        ended_state = row.text(ENDED)  # lost, withdrawn or broken; empty for a copy in stock
        if barcode and barcode != details.isbn:  # some lists call the ISBN the barcode
            if count != 1:
                raise Wrong("count", _("一个条码只能对应一件。登记多件时，请将条码留空。"))
            new_copy = NewCopy(details, station, barcode=barcode, state=ended_state or Copy.State.KEPT)
            return self._plan_barcoded_book_import(new_copy, row)

        if ended_state:
            return self._plan_lost_or_withdrawn_copies(NewCopy(details, station, state=ended_state), count, row)

        return self._plan_copies_in_stock(NewCopy(details, station), count)

    def _plan_copies_in_stock(self, new_copy: NewCopy, count: int) -> str:
        """Plan a row of copies without barcodes: match them with catalogued copies, and add only the surplus."""
        stock_key = (new_copy.station.pk, new_copy.details.compute_key(new_copy.station))
        matched_count = min(count, self._unmatched[stock_key])
        new_count = count - matched_count
        self._unmatched[stock_key] -= matched_count
        self._new_copies += [new_copy] * new_count
        return "new" if new_count else "same"

    def _plan_lost_or_withdrawn_copies(self, new_copy: NewCopy, count: int, row: ImportRow) -> str:
        """Plan the import of a row of book copies without barcodes that are lost, withdrawn or broken.

        A title that is not in the catalogue is added in that state. For a catalogued title, the row is unchanged
        if enough copies are in that state already. Otherwise some copy would have to change its state, and without
        a barcode nobody can tell which, so the row is an error.
        """
        if count > 1 and _PARTIAL_COUNT.search(row.text(ENDED_WORDS)):
            message = _("“%(text)s”仅涉及部分册数，请将这几册另列一行。")
            raise Wrong("count", message % {"text": row.text(ENDED_WORDS)[:20]})

        stock_key = (new_copy.station.pk, new_copy.details.compute_key(new_copy.station))
        is_catalogued_title = stock_key in self._catalogued_keys
        if not is_catalogued_title:
            self._new_copies += [new_copy] * count
            return "new"
        if self._unmatched_ended[*stock_key, new_copy.state] < count:
            raise Wrong("barcode", _("该书已登记，无法确定是哪一册，请填写条码。"))

        # These copies are now accounted for, so that a later row cannot match them again. `_unmatched` counts copies in
        # every state, so an earlier row of copies in stock may have used it up already; it stops at 0.
        self._unmatched_ended[*stock_key, new_copy.state] -= count
        self._unmatched[stock_key] = max(0, self._unmatched[stock_key] - count)
        return "same"

    def _plan_copy_state_change(self, new_copy: NewCopy, row: ImportRow) -> str:
        """Plan the change of an existing copy to lost, withdrawn or broken."""
        copy = (
            Copy.objects.filter(home=new_copy.station, barcode=new_copy.barcode).select_related("home").earliest("pk")
        )
        if copy.state == new_copy.state:
            return "same"
        if copy.state == Copy.State.TRAVELLING or copy.loans.filter(state__in=OPEN_STATES).exists():
            raise Wrong("barcode", _("该册已借出、已预留或已装箱，请在“借还登记”中办理。"))

        row.note_change(
            new_copy.details.title, new_copy.barcode, copy.get_state_display(), Copy.State(new_copy.state).label
        )
        self._state_changes.append((copy, new_copy.state))
        return "changed"

    def _plan_barcoded_book_import(self, new_copy: NewCopy, row: ImportRow) -> str:
        barcode_key = (new_copy.station.pk, new_copy.barcode)
        known_title, earlier_line = self._barcode_uses.get(barcode_key, _BarcodeUse(title=""))
        if earlier_line:
            raise Wrong("barcode", _("条码与第 %(line)s 行重复。") % {"line": earlier_line})
        if known_title and build_name_key(known_title) != build_name_key(new_copy.details.title):
            raise Wrong("barcode", _("该条码已用于《%(title)s》。") % {"title": known_title})

        self._barcode_uses[barcode_key] = _BarcodeUse(new_copy.details.title, line=row.line)
        if known_title:  # the copy is already in the catalogue
            stock_key = (new_copy.station.pk, new_copy.details.compute_key(new_copy.station))
            self._unmatched[stock_key] = max(0, self._unmatched[stock_key] - 1)
            return self._plan_copy_state_change(new_copy, row) if row.text(ENDED) else "same"

        self._new_copies.append(new_copy)
        return "new"

    def write(self, journal: ImportJournal) -> None:
        """Save the validated book copies, all or none."""
        journal.track_changes(Copy, [copy.pk for copy, _state in self._state_changes])
        for copy, state in self._state_changes:
            update_copy_state_and_barcode(copy=copy, state=state, barcode=copy.barcode, by=self._by, now=self._now)

        items, copies = add_copies_to_catalogue(lines=self._new_copies, by=self._by, now=self._now, imported=True)
        journal.track_created([*items, *copies])


def _parse_item_details(row: ImportRow) -> ItemDetails:
    # `parse_field` takes the field, the value to return after an error, the parser and the parser's arguments.
    return ItemDetails(
        title=row.parse_field("title", "", _parse_book_title, row.text("title")),
        author=row.parse_field("author", "", _clean_text_with_max_length, row.text("author"), _LONGEST_NAME),
        publisher=row.parse_field("publisher", "", _clean_text_with_max_length, row.text("publisher"), _LONGEST_NAME),
        year=row.parse_field("year", None, codes.parse_publication_year, row.text("year")),
        isbn=row.parse_field("isbn", "", codes.require_valid_isbn, row.text("isbn")),
        call_number=row.parse_field("call_number", "", call_numbers.parse_call_number, row.text("call_number")),
    )


def _clean_text_with_max_length(text: str, max_length: int) -> str:
    return require_max_length(collapse_whitespace(text), max_length)


def _parse_book_title(text: str) -> str:
    return codes.normalize_book_title(_clean_text_with_max_length(text, _LONGEST_TITLE))


def _parse_copy_count(text: str) -> int:
    count = parsing.parse_int(text.removesuffix(".0").rstrip("本册 ")) if text else 1
    if not 1 <= count <= MOST_COPIES:
        raise Wrong("count", _("册数应在 1 至 200 之间。"))
    return count
