"""Benchmark data for rounds: one of 3,000 residents, a third done, and a full table of 5,000 rows and 30 columns."""

from __future__ import annotations

import random
from datetime import timedelta
from math import ceil

from django.db import transaction
from django.http import HttpRequest, HttpResponse
from django.utils import timezone

from mulin.apps.rounds.actions.attempts import record_stop_outcomes
from mulin.apps.rounds.actions.imports import import_table
from mulin.apps.rounds.actions.rounds import RoundTerms, create_rounds
from mulin.apps.rounds.models import Attempt, Round
from mulin.apps.rounds.queries.import_plan import CellChange, RowChange
from mulin.apps.rounds.queries.targets import TargetList, list_person_targets
from mulin.apps.rounds.rules.column_types import DATE, MONEY, PERSON, YES_NO
from mulin.apps.rounds.rules.kinds import TEMPLATES
from mulin.apps.rounds.rules.questions import RoundQuestion
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM
from mulin.core.people.actions import add_person
from mulin.core.people.models import Person
from mulin.core.places.actions import add_place
from mulin.core.places.models import Kind, Place
from mulin.core.questions import NUMBER, ONE, TEXT
from mulin.demo.names import NameGenerator

TITLE = "全社区信息核对"
STOP_COUNT = 3000
TABLE_ROWS = 5000
SMALL_TABLE_ROWS = 50
COLUMN_TYPES = (ONE, MONEY, TEXT, YES_NO, DATE, TEXT, ONE, NUMBER, TEXT, PERSON) * 3
OPTIONS = ("已缴费", "异地参保", "未缴费", "承诺缴费")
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


def create_large_round() -> Round:
    """Create the round with its community, once, and return it."""
    if existing_round := Round.objects.filter(title=TITLE).first():
        return existing_round

    now = timezone.now()
    check = TEMPLATES[Round.Kind.CHECK]
    due_on = to_local_date(now) + timedelta(days=check.days or 0)
    terms = RoundTerms(title=TITLE, due_on=due_on, purpose=check.purpose, questions=check.questions)
    with transaction.atomic():
        community = _add_community()
        residents = Person.objects.filter(place_path__startswith=community.path)
        targets = TargetList(Round.Target.PEOPLE, list_person_targets(residents)[:STOP_COUNT])
        (round_,) = create_rounds(kind=Round.Kind.CHECK, terms=terms, targets=targets, by=SYSTEM, now=now)
        finished_stops = list(round_.stops.order_by("pk"))[::3]  # every third
        record_stop_outcomes(stops=finished_stops, outcome=Attempt.Outcome.REACHED, by=SYSTEM, now=now)
    return round_


def _build_column(position: int, kind: str) -> RoundQuestion:
    return RoundQuestion(
        key=f"c{position}",
        kind=kind,
        label=f"第{position}列",
        options=OPTIONS if kind == ONE else (),
        unfinished=OPTIONS[2:] if position == 1 else (),
    )


def _build_cell(question: RoundQuestion, row_number: int, person: Person) -> CellChange:
    if question.options:
        return CellChange(question, question.options[row_number % len(question.options)])
    if question.kind == PERSON:
        return CellChange(question, person.name, person.pk)

    values = {
        MONEY: f"{row_number % 400}.50",
        NUMBER: str(row_number % 7),
        DATE: f"2026-12-{1 + row_number % 28:02}",
        TEXT: f"已告知，回执第{row_number}号",
    }
    return CellChange(question, values[question.kind])


def create_full_table(community_path: str, row_count: int) -> Round:
    """Create, once, a table of residents in which every cell is filled."""
    title = f"{row_count}人缴费登记"
    if existing_table := Round.objects.filter(title=title).first():
        return existing_table

    questions = [_build_column(position, kind) for position, kind in enumerate(COLUMN_TYPES, start=1)]
    residents = Person.objects.filter(place_path__startswith=community_path).order_by("pk")
    people = residents.in_bulk()
    targets = list_person_targets(residents)
    rows = [
        RowChange(target, [_build_cell(question, number, people[target.person_id]) for question in questions])
        for number, target in enumerate(targets[:row_count])
    ]
    terms = RoundTerms(title=title, purpose="提醒按时缴费", questions=questions)
    return import_table(
        community_path=community_path,
        target_kind=Round.Target.PEOPLE,
        terms=terms,
        rows=rows,
        by=SYSTEM,
        now=timezone.now(),
    )


def list_baseline_stops(round_: Round, _request: HttpRequest) -> HttpResponse:
    """Return the names and doors of a round's first fifty stops, with no permission check and no frame."""
    stops = round_.stops.select_related("person__place").order_by("pk")[:50]
    return HttpResponse("".join(f"<li>{stop.person} {stop.home} {stop.outcome}" for stop in stops))
