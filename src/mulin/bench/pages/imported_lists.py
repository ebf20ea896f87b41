"""The measurement of what the roll's journal adds to an import of residents."""

from __future__ import annotations

import random
from collections.abc import Iterator, Sequence
from contextlib import ExitStack
from functools import partial
from unittest.mock import patch

from django.db import transaction
from django.utils import timezone

from mulin.bench import Figure, Missing
from mulin.bench.pages.past_lists import time_with_database_server
from mulin.core.gate import SYSTEM
from mulin.core.imports import history
from mulin.core.imports.lists import import_list
from mulin.core.imports.roll.import_types import PEOPLE
from mulin.core.people.journal import EditRecorder
from mulin.core.people.models import Person
from mulin.core.spreadsheet import read_spreadsheet
from mulin.core.spreadsheet.fields import guess_column_mapping
from mulin.demo.names import NameGenerator

IMPORT_RATIO = 1.3
_HEADINGS = ("姓名", "社区", "门牌", "出生年份", "电话", "户籍类别")
_SHARE = 25  # a list has one row for so many residents: with 50,000, twice the batch of a background import


def _format_row(name: str, path: str, year: int | None, phone: str) -> str:
    _street, community, _estate, building, flat = path.strip("/").split("/")
    return ",".join((name, community, f"{building}-{flat}", str(year), phone, "本地户籍"))


def _build_lists(residents: Sequence[Person], chance: random.Random) -> dict[str, bytes]:
    """Build a list of newcomers, and one that gives each of its residents another telephone and a 户籍类别."""
    names = NameGenerator(chance)
    rows: dict[str, list[str]] = {"new": [], "changed": []}
    for number, person in enumerate(residents):
        phone = f"139{number:08}"
        rows["changed"].append(_format_row(person.name, person.place_path, person.birth_year, phone))
        rows["new"].append(_format_row(names.pick_full_name(2022, woman=False), person.place_path, 2022, phone))
    return {kind: "\n".join([",".join(_HEADINGS), *lines]).encode() for kind, lines in rows.items()}


def _import_and_roll_back(data: bytes, outcome: str, *, with_journal: bool) -> None:
    """Read, check and write a list, with all that its undo needs."""
    now = timezone.now()
    with ExitStack() as stack, transaction.atomic():
        if not with_journal:
            for method in ("watch", "watch_doors", "note_registered", "save"):
                stack.enter_context(patch.object(EditRecorder, method, lambda *_arguments: None))

        sheet = read_spreadsheet(data)
        mapped = guess_column_mapping(PEOPLE.fields, sheet.head)
        source = history.create_import_record(kind=PEOPLE.code, name="", data=data, by=SYSTEM, now=now)
        plan = import_list(PEOPLE, sheet, mapped, by=SYSTEM, now=now, leave_out=True, source=source)
        transaction.set_rollback(True)

    # A few invented names are those of a neighbour, and their rows are returned.
    if getattr(plan, outcome) < 0.9 * len(sheet.lines):
        raise Missing(f"Only {getattr(plan, outcome)} of {len(sheet.lines)} rows were imported as {outcome}.")


def bench_imported_lists(rounds: int) -> Iterator[Figure]:
    """Time imports into the seeded roll in turns with the same imports that record nothing in the journal."""
    residents = list(Person.objects.order_by("pk")[: Person.objects.count() // _SHARE])
    for outcome, data in _build_lists(residents, random.Random(0)).items():
        run_import = partial(_import_and_roll_back, data, outcome)
        cost = time_with_database_server(
            rounds, plain=partial(run_import, with_journal=False), recorded=partial(run_import, with_journal=True)
        )
        note = (
            f"{len(residents):,} rows in {cost['recorded']:.0f} ms of CPU; {cost['plain']:.0f} ms without the journal"
        )
        ratio = cost["recorded"] / cost["plain"]
        yield Figure(f"import.{outcome}.ratio", ratio, "×", rounds, target=IMPORT_RATIO, note=note)
