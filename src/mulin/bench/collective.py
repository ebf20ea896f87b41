"""Benchmark of collective assets: apportioning a payout, importing spreadsheets, and a village's public board."""

from __future__ import annotations

import random
import tempfile
import time
from collections.abc import Iterator
from contextlib import ExitStack
from datetime import date, datetime
from pathlib import Path
from typing import Any

from mulin.apps.collective.rules.apportionment import apportion_by_stakes
from mulin.bench import Figure, Options, time_callables_in_alternation
from mulin.bench.cluster import provide_database_url
from mulin.bench.pages import town
from mulin.core.dates import add_months
from mulin.operations.installing.schema_dump import migrate_database

TITLE = "Collective assets: a sum shared among 5,000; 2,000 assets and 2,000 contracts read in; a village's board"
MEMBERS = 5000
ROWS = 2000
SUMS = 200
# The size of the village whose board is measured.
ASSETS = 40
LEASES = 30


def run(options: Options) -> Iterator[Figure]:
    """Measure dividing money, spreadsheet import and a village's public finances page in a temporary database."""
    yield from bench_money_apportionment(20 if options.quick else SUMS)
    with ExitStack() as stack:
        url = stack.enter_context(provide_database_url(options))
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        town.set_up_django_in_folder(folder, url)
        # Django is only set up by the call above, so these imports cannot be at the top.
        from django.db import connection

        stack.callback(connection.close)
        migrate_database()
        yield from bench_asset_import_and_public_page(ROWS)


def bench_money_apportionment(sums: int) -> Iterator[Figure]:
    """Time dividing a sum among 5,000 random stakes, and check on random sums that no cent (fen) is lost."""
    rng = random.Random(0)
    stakes = [rng.randint(1, 3000) for _ in range(MEMBERS)]
    rounds = 9
    timing = time_callables_in_alternation(rounds, ours=lambda: apportion_by_stakes(123_456_789_01, stakes))["ours"]
    yield Figure("share5000.cpu_s", timing.cpu_s, "s", rounds, target=0.1)

    amounts = [rng.randint(1, 10 ** rng.randint(0, 11)) for _ in range(sums)]
    fen_off = sum(abs(sum(apportion_by_stakes(fen, stakes)) - fen) for fen in amounts)
    yield Figure("share5000.fen_off", fen_off, target=0, note=f"over {sums} sums")


def _import_spreadsheets(place: Any, files: list[tuple[str, bytes]], now: datetime) -> None:
    """Import the asset and contract XLSX files into the database, including the data for an undo."""
    from mulin.core.gate import SYSTEM
    from mulin.core.imports import history, lists, registry
    from mulin.core.spreadsheet import fields, read_spreadsheet

    for code, content in files:
        import_type = registry.IMPORT_TYPES[code]
        sheet = read_spreadsheet(content)
        source = history.create_import_record(kind=code, name=code, data=content, by=SYSTEM, now=now)
        mapping = fields.guess_column_mapping(import_type.fields, sheet.head)
        plan = lists.import_list(import_type, sheet, mapping, by=SYSTEM, now=now, community=place, source=source)
        assert not plan.problems, plan.problems[:3]  # noqa: S101


def _build_spreadsheets(assets: int, leases: int, year: int) -> list[tuple[str, bytes]]:
    from mulin.core.exports.spreadsheets import build_xlsx

    kinds = ("店面", "厂房", "鱼塘", "土地")
    asset_rows = [
        (f"Z{number}", f"{number} 号资产", kinds[number % 4], 40 + number % 90, 1000 * number)
        for number in range(assets)
    ]

    lease_rows = []
    for number in range(leases):
        starts_on = date(year - 3, number % 12 + 1, 1)
        ends_on = date(year + 5, 12, 31)
        lease_rows.append(
            (f"Z{number}", f"{number} 号商户", starts_on, ends_on, 9000 + number, "季付", "每年3%", starts_on)
        )

    lease_headings = ("资产编号", "承租方", "起始日期", "终止日期", "年租金", "付款方式", "递增", "已交至")
    return [
        ("assets", build_xlsx([("资产编号", "资产名称", "类别", "面积（㎡）", "原值"), *asset_rows])),
        ("contracts", build_xlsx([lease_headings, *lease_rows])),
    ]


def _pay_old_instalments(books: Any, today: date, now: datetime) -> int:
    """Pay each instalment older than two months on its due day; return how many there were."""
    from mulin.apps.collective import queries
    from mulin.apps.collective.actions import rent_payments
    from mulin.core.gate import SYSTEM

    other_payer = ""
    receipt = None
    payments = [
        (contract, instalment.day, instalment.fen, instalment.day, other_payer, receipt)
        for contract in books.contracts.all()
        for instalment in queries.list_contract_instalments(contract)
        if instalment.day < add_months(today, -2)
    ]
    rent_payments.record_rent_payments(books=books, payments=payments, by=SYSTEM, now=now)
    return len(payments)


def bench_asset_import_and_public_page(rows: int) -> Iterator[Figure]:
    """Time a large spreadsheet import, and a village's public finances page with three years of rent."""
    from django.test import Client
    from django.urls import reverse
    from django.utils import timezone

    from mulin.apps.collective.actions import books
    from mulin.bench.pages import measuring
    from mulin.core.gate import SYSTEM
    from mulin.core.places.actions import add_place

    now = timezone.now()
    today = timezone.localdate()
    action_kwargs: dict[str, Any] = {"by": SYSTEM, "now": now}
    street = add_place(kind="street", code="BG", name="百果街道", parent=None, **action_kwargs)
    large_village = add_place(kind="village", code="DA", name="DA 村", parent=street, **action_kwargs)
    usual_village = add_place(kind="village", code="XI", name="XI 村", parent=street, **action_kwargs)

    def open_books(village: Any) -> Any:
        return books.open_account_books(place=village, kind="collective", name=f"{village.name}合作社", **action_kwargs)

    open_books(large_village)
    usual_books = open_books(usual_village)

    files = _build_spreadsheets(assets=rows, leases=rows, year=today.year)
    cpu_start = time.process_time()
    wall_start = time.perf_counter()
    _import_spreadsheets(large_village, files, now)
    note = f"{rows:,} assets and {rows:,} contracts, XLSX; wall {time.perf_counter() - wall_start:.1f} s"
    yield Figure("read_in.cpu_s", time.process_time() - cpu_start, "s", target=5, note=note)

    _import_spreadsheets(usual_village, _build_spreadsheets(ASSETS, LEASES, today.year), now)
    payment_count = _pay_old_instalments(usual_books, today, now)

    client = Client(HTTP_HOST="localhost")
    url = reverse("collective:board", args=[usual_books.thread.number])

    def fetch_public_finances_page() -> bytes:
        response = client.get(url)
        assert response.status_code == 200  # noqa: S101
        return response.content

    rounds = 15
    note = f"{ASSETS} assets, {LEASES} leases, {payment_count} rents"
    with measuring.disable_page_caches():
        fetch_public_finances_page()
        query_count = len(measuring.capture_sql_queries(fetch_public_finances_page))
        uncached_ms = time_callables_in_alternation(rounds, ours=fetch_public_finances_page)["ours"].cpu_s * 1e3

    yield Figure("board.queries", query_count, note=note)
    yield Figure("board.anew_ms", uncached_ms, "ms", rounds, note="for the first who asks after a change")
    cached_ms = time_callables_in_alternation(rounds, ours=fetch_public_finances_page)["ours"].cpu_s * 1e3
    yield Figure("board.cpu_ms", cached_ms, "ms", rounds)
