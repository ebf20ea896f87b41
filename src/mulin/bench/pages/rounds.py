"""Benchmark data for rounds: one of 3,000 residents, a third done, and a full table of 5,000 rows and 30 columns."""

from __future__ import annotations

import random
from datetime import timedelta
from math import ceil

from django.db import transaction
from django.http import HttpRequest, HttpResponse
from django.utils import timezone

from mulin.apps.rounds.actions.attempts import record_row_outcomes
from mulin.apps.rounds.actions.hand_outs import HandOutTerms
from mulin.apps.rounds.actions.imports import import_table
from mulin.apps.rounds.actions.tables import TableTerms, create_tables
from mulin.apps.rounds.models import Attempt, Table
from mulin.apps.rounds.queries.import_plan import CellChange, RowChange
from mulin.apps.rounds.queries.targets import TargetList, list_person_targets
from mulin.apps.rounds.rules.column_types import DATE, MONEY, NUMBER_TYPES, PERSON, YES_NO
from mulin.apps.rounds.rules.columns import Column
from mulin.apps.rounds.rules.kinds import TEMPLATES
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM
from mulin.core.people.actions import add_person
from mulin.core.people.models import Person
from mulin.core.places.actions import add_place
from mulin.core.places.models import Kind, Place
from mulin.core.questions import NUMBER, ONE, TEXT
from mulin.demo.names import NameGenerator

TITLE = "全社区信息核对"
COMMUNITY_TITLE = "网格入户核对"
ROUND_ROWS = 3000
COMMUNITY_ROUND_ROWS = 300
TABLE_ROWS = 5000
SMALL_TABLE_ROWS = 50
COLUMN_TYPES = (ONE, MONEY, TEXT, YES_NO, DATE, TEXT, ONE, NUMBER, TEXT, PERSON) * 3
OPTIONS = ("已缴费", "异地参保", "未缴费", "承诺缴费")
FORMULA_COLUMNS = (
    Column("due", MONEY, "应发", formula="{c2}*{c8}", has_total=True),
    Column("paid", MONEY, "实发", formula="MIN({due},600)-IF({c8}<3,{c2}*5%,0)", has_total=True),
    Column("balance", MONEY, "余额", formula="{^}+{c2}-{paid}", has_total=True),
)
TYPED_BESIDE_FORMULAS = 8
DOORS_PER_BUILDING = 30
RESIDENTS_PER_DOOR = 2
BIRTH_YEAR = 1950


def _add_community() -> Place:
    street = Place.objects.get(kind=Kind.STREET)
    community = add_place(
        parent=street, kind=Kind.COMMUNITY, code="RD", name="五千人社区", by=SYSTEM, now=timezone.now()
    )

    names = NameGenerator(random.Random(1))
    building_count = ceil(TABLE_ROWS / (DOORS_PER_BUILDING * RESIDENTS_PER_DOOR))
    for number in range(1, building_count + 1):
        _add_building(community, number, names)
    return community


def _add_building(community: Place, number: int, names: NameGenerator) -> None:
    now = timezone.now()
    building = add_place(parent=community, kind=Kind.BUILDING, code=str(number), name=f"{number}幢", by=SYSTEM, now=now)
    for code in range(101, 101 + DOORS_PER_BUILDING):
        door = add_place(parent=building, kind=Kind.DOOR, code=str(code), name=f"{number}幢{code}", by=SYSTEM, now=now)
        phone = f"138{number:04}{code:04}"
        for position in range(RESIDENTS_PER_DOOR):
            name = names.pick_full_name(BIRTH_YEAR, woman=position == 0)
            add_person(name=name, place=door, birth_year=BIRTH_YEAR, phone=phone, by=SYSTEM, now=now)


def _create_round(title: str, community: Place, row_count: int) -> Table:
    now = timezone.now()
    check = TEMPLATES[Table.Kind.CHECK]
    due_on = to_local_date(now) + timedelta(days=check.days or 0)
    terms = TableTerms(
        title=title, purpose=check.purpose, columns=check.columns, hand_out=HandOutTerms(check.way, due_on)
    )
    residents = Person.objects.filter(place_path__startswith=community.path)
    targets = TargetList(Table.Target.PEOPLE, list_person_targets(residents)[:row_count])
    (table,) = create_tables(kind=Table.Kind.CHECK, terms=terms, targets=targets, by=SYSTEM, now=now)
    return table


def create_community_round(community: Place) -> Table:
    """Create, once, a round of about a grid's size in one of the town's communities, and return it."""
    existing_table = Table.objects.filter(title=COMMUNITY_TITLE, place_path=community.path).first()
    return existing_table or _create_round(COMMUNITY_TITLE, community, COMMUNITY_ROUND_ROWS)


def create_large_round() -> Table:
    """Create the round with its community, once, and return it."""
    if existing_table := Table.objects.filter(title=TITLE).first():
        return existing_table

    with transaction.atomic():
        table = _create_round(TITLE, _add_community(), ROUND_ROWS)
        finished_rows = list(table.rows.order_by("pk"))[::3]  # every third
        record_row_outcomes(rows=finished_rows, outcome=Attempt.Outcome.REACHED, by=SYSTEM, now=timezone.now())
    return table


def _build_column(position: int, kind: str) -> Column:
    return Column(
        key=f"c{position}",
        kind=kind,
        label=f"第{position}列",
        options=OPTIONS if kind == ONE else (),
        has_total=kind in NUMBER_TYPES,
    )


def _build_cell(column: Column, row_number: int, person: Person) -> CellChange:
    if column.options:
        return CellChange(column, column.options[row_number % len(column.options)])
    if column.kind == PERSON:
        return CellChange(column, person.name, person.pk)

    values = {
        MONEY: f"{row_number % 400}.50",
        NUMBER: str(row_number % 7),
        DATE: f"2026-12-{1 + row_number % 28:02}",
        TEXT: f"已告知，回执第{row_number}号",
    }
    return CellChange(column, values[column.kind])


def create_full_table(community_path: str, row_count: int, *, with_formulas: bool = False) -> Table:
    """Create, once, a table of residents in which every cell is filled."""
    title = f"{row_count}人补贴发放" if with_formulas else f"{row_count}人缴费登记"
    if existing_table := Table.objects.filter(title=title).first():
        return existing_table

    kinds = COLUMN_TYPES[:TYPED_BESIDE_FORMULAS] if with_formulas else COLUMN_TYPES
    columns = [_build_column(position, kind) for position, kind in enumerate(kinds, start=1)]
    residents = Person.objects.filter(place_path__startswith=community_path).order_by("pk")
    people = residents.in_bulk()
    targets = list_person_targets(residents)
    rows = [
        RowChange(target, [_build_cell(column, number, people[target.person_id]) for column in columns])
        for number, target in enumerate(targets[:row_count])
    ]
    terms = TableTerms(
        title=title, purpose="提醒按时缴费", columns=[*columns, *FORMULA_COLUMNS] if with_formulas else columns
    )
    return import_table(
        community_path=community_path,
        target_kind=Table.Target.PEOPLE,
        terms=terms,
        rows=rows,
        by=SYSTEM,
        now=timezone.now(),
    )


def list_baseline_rows(table: Table, _request: HttpRequest) -> HttpResponse:
    """Return the names and doors of a round's first fifty rows, with no permission check and no frame."""
    rows = table.rows.select_related("person__place").order_by("pk")[:50]
    return HttpResponse("".join(f"<li>{row.person} {row.home} {row.outcome}" for row in rows))
