"""Measurements for `mulin bench sharing`: the book importer and the lending pages of a volunteer librarian."""

from __future__ import annotations

import random
import statistics
import time
from collections.abc import Callable, Iterator
from datetime import date, timedelta
from itertools import cycle
from urllib.parse import quote

from django.utils import timezone

from mulin.apps.sharing.actions import stations, waiting_list
from mulin.apps.sharing.models import Copy, Loan, Station
from mulin.bench import Figure, Missing
from mulin.bench.pages import measuring, town
from mulin.bench.pages.simulated_browsers import Browser, build_signed_in_browser
from mulin.core.access.actions import issue_neighbour_card, sign_in_by_card
from mulin.core.exports.spreadsheets import build_xlsx
from mulin.core.gate import SYSTEM
from mulin.core.groups.actions import appoint_to_office, create_group
from mulin.core.imports import history
from mulin.core.imports.lists import import_list
from mulin.core.imports.registry import IMPORT_TYPES
from mulin.core.people.models import Person
from mulin.core.places.models import Facility, Place
from mulin.core.spreadsheet import read_spreadsheet
from mulin.core.spreadsheet.fields import guess_column_mapping

TITLE_CHARACTERS = "春夏秋冬山水花鸟城乡家国日月星风雨云河桥茶米竹梅书画诗歌人生故事旧新长远"
TIMES = 40  # copies that are searched for, lent and returned
BROKEN_LINES = (7, 500, 900)  # the spreadsheet lines that get a fault


def _create_library_station(residents: int) -> Station:
    now = timezone.now()
    street = Place.objects.create(kind="street", code="BG", path="BG/", name="百果街道")
    community = Place.objects.create(kind="community", code="GH", path="BG/GH/", name="桂花新村社区", parent=street)
    Person.objects.bulk_create(
        (
            Person(
                name=f"居民{index}", name_key=f"居民{index}", place=community, place_path=community.path, added_at=now
            )
            for index in range(residents)
        ),
        batch_size=2000,
    )

    room = Facility.objects.create(
        need="library", name="图书室", place_path=community.path, lat_e7=0, lon_e7=0, starts_on=date.min
    )
    group = create_group(key="GH:readers", kind="team", name="图书室小组", place=community, by=SYSTEM, now=now)
    appoint_to_office(
        group=group,
        title="组长",
        person=Person.objects.earliest("pk"),
        starts_on=timezone.localdate(),
        by=SYSTEM,
        now=now,
    )
    return stations.open_lending_station(facility=room, group=group, by=SYSTEM, now=now)


def _build_book_spreadsheet(books: int) -> bytes:
    """Build an XLSX list of made-up books, with one fault on each of `BROKEN_LINES`."""
    rng = random.Random(1)
    headings = ["书名", "作者", "出版社", "出版年", "ISBN", "索书号", "条码"]
    rows = [
        [
            "".join(rng.choices(TITLE_CHARACTERS, k=6)),
            f"作者{index % 900}",
            "百果书社",
            "2019",
            "",
            f"I247.5/{index}",
            f"TS{index:06}",
        ]
        for index in range(books)
    ]

    faults = (("书名", ""), ("ISBN", "9787020002208"), ("索书号", "不知道放哪里"))  # a column and its wrong text
    for line_number, (heading, text) in zip(BROKEN_LINES, faults, strict=True):
        # Spreadsheet lines count from 1, and the first is the header.
        rows[line_number - 2][headings.index(heading)] = text

    return build_xlsx([headings, *rows])


def _bench_book_import(books: int) -> Iterator[Figure]:
    content = _build_book_spreadsheet(books)

    wall_start = time.perf_counter()
    cpu_start = time.process_time()
    now = timezone.now()
    sheet = read_spreadsheet(content)
    import_type = IMPORT_TYPES["books"]
    source = history.create_import_record(kind="books", name="books.xlsx", data=content, by=SYSTEM, now=now)
    plan = import_list(
        import_type,
        sheet,
        guess_column_mapping(import_type.fields, sheet.head),
        by=SYSTEM,
        now=now,
        leave_out=True,  # import the good lines despite the broken ones
        source=source,
    )

    note = f"{plan.new:,} came in from XLSX; {time.process_time() - cpu_start:.1f} s of CPU"
    yield Figure("import.s", round(time.perf_counter() - wall_start, 1), "s", target=30, note=note)

    reported_count = 0  # stays 0 unless there are exactly as many problems as broken lines
    if len(plan.problems) == len(BROKEN_LINES):
        reported_count = len({problem.line for problem in plan.problems} & set(BROKEN_LINES))
    yield Figure("import.broken_named", reported_count, target=len(BROKEN_LINES), at_most=False)


def _create_loan_history(station: Station) -> None:
    """Create one loan for every copy, leaving every twentieth still out."""
    lent_at = timezone.now() - timedelta(days=9)
    people = list(Person.objects.order_by("-pk")[:1000])
    loans = []
    for index, copy in enumerate(Copy.objects.select_related("item").order_by("-pk")):
        loan = waiting_list.build_loan_request(copy.item, people[index % len(people)], station, lent_at)
        loan.copy = copy
        loan.out_at = lent_at
        if index % 20 == 0:
            loan.state = Loan.State.OUT
            loan.closed_at = None
        else:
            loan.state = Loan.State.BACK
            loan.closed_at = lent_at
        loans.append(loan)

    Loan.objects.bulk_create(loans, batch_size=500)


def _bench_library_requests(name: str, requests: list[Callable[[], bytes]]) -> Iterator[Figure]:
    """Measure a list of requests: the first warms up, the second has its queries counted, the rest are timed."""
    warm_up_request, counted_request, *timed_requests = requests
    warm_up_request()
    query_count = len(measuring.capture_sql_queries(counted_request))

    cpu_times = []
    for send_request in timed_requests:
        cpu_start = time.process_time() + measuring.get_database_cpu_seconds()
        send_request()
        cpu_times.append(time.process_time() + measuring.get_database_cpu_seconds() - cpu_start)

    yield Figure(f"{name}.cpu_ms", round(statistics.median(cpu_times) * 1e3, 1), "ms", len(cpu_times))
    yield Figure(f"{name}.queries", query_count)


def bench_library(books: int, residents: int) -> Iterator[Figure]:
    """Fill an empty database with books and residents, then time import, search, lending and return."""
    station = _create_library_station(residents)
    now = timezone.now()
    yield from _bench_book_import(books)
    _create_loan_history(station)
    town.update_planner_statistics()

    librarian, *readers = (
        issue_neighbour_card(person, by=SYSTEM, now=now) for person in Person.objects.order_by("pk")[:9]
    )
    desk = build_signed_in_browser(sign_in_by_card(librarian.card, pin=librarian.pin, now=now), method="card")
    free_copies = Copy.objects.exclude(loans__state=Loan.State.OUT).select_related("item").order_by("pk")
    copies = list(free_copies[:TIMES])

    # Scanning a reader's card leads to that reader's lending page. A book scanned there is lent to them; one scanned
    # on the desk's start page is returned.
    lending_paths = []
    for reader in readers:
        desk.send_request("/desk/lend/", {"code": reader.card.number})
        lending_paths.append(desk.location)

    def build_page_request(browser: Browser, path: str) -> Callable[[], bytes]:
        return lambda: browser.send_request(path)

    def build_barcode_scan_request(path: str, code: str) -> Callable[[], bytes]:
        def submit_barcode() -> bytes:
            desk.cookies.pop("messages", None)  # as the page that follows would have shown them
            return desk.send_request(path, {"code": code})

        return submit_barcode

    title_searches = [build_page_request(Browser(), f"/borrow/?q={quote(copy.item.title[:4])}") for copy in copies]
    yield from _bench_library_requests("find", title_searches)

    character_searches = [
        build_page_request(Browser(), f"/borrow/?q={quote(character)}") for character in TITLE_CHARACTERS
    ]
    yield from _bench_library_requests("find_common", character_searches)

    lending_scans = [
        build_barcode_scan_request(lending_path, copy.barcode)
        for copy, lending_path in zip(copies, cycle(lending_paths))
    ]
    yield from _bench_library_requests("loan", lending_scans)
    if Loan.objects.filter(copy__in=copies, state=Loan.State.OUT).count() != len(copies):
        raise Missing("有的书没有借出去")

    lending_pages = [build_page_request(desk, lending_path) for lending_path in lending_paths]
    yield from _bench_library_requests("line_page", lending_pages)

    return_scans = [build_barcode_scan_request("/desk/lend/", copy.barcode) for copy in copies]
    yield from _bench_library_requests("return", return_scans)
