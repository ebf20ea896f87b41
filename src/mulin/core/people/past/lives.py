"""Loading residents' pasts as steps: their arrivals, moves and departures, and when they belonged to a group."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Sequence
from datetime import date, datetime, timedelta
from functools import cache
from itertools import groupby, pairwise
from typing import Any, NamedTuple

from django.db.models import Q, QuerySet

from mulin.core.dates import add_months, to_local_date
from mulin.core.people.changes.departures import annotate_deaths
from mulin.core.people.models import Change, Mark, Person
from mulin.core.people.past.roll import annotate_entry_days, list_dated_changes
from mulin.core.people.rules.ages import compute_latest_birth_date
from mulin.core.people.rules.choices import Arrival
from mulin.core.people.rules.population import Stage, Step, Term

_DAY = timedelta(days=1)
_ANYBODYS = Q()
_ARRIVAL_TERMS = {Arrival.BORN.value: Term.BORN, Arrival.MOVED_IN.value: Term.MOVED_IN}
_DEPARTURE_TERMS = {True: Term.DIED, False: Term.MOVED_OUT, None: Term.REMOVED}  # by whether it was a death
GroupSteps = Iterator[tuple[int, Step]]


class Life(NamedTuple):
    """A resident's first home, and the steps since."""

    first_path: str
    steps: list[Step]


def load_lives(people: QuerySet[Person], *, are_few: bool = False) -> dict[int, Life]:
    """Return the people's pasts by their keys; unless they `are_few`, it is faster to read everybody's changes."""
    whose = Q(person__in=people.values("pk")) if are_few else _ANYBODYS
    moves = _group_by_person(Change.PLACE, "on", "day_unknown", "old_place__path", whose=whose)
    absences = _load_absence_steps(people, whose)

    # Most people came with an import and have not moved, so they can share their steps.
    get_entry_steps = cache(lambda added_at: [_build_entry_step(added_at, ())])

    lives = {}
    columns = ("pk", "place_path", "arrival", "arrived_on", "added_at")
    for pk, present_path, arrival, arrived_on, added_at in people.order_by().values_list(*columns):
        if not (arrived_on or pk in moves or pk in absences):
            lives[pk] = Life(present_path, get_entry_steps(added_at))
            continue

        own_moves = moves.get(pk, [])
        paths = [*(old_path for _day, _is_undated, old_path in own_moves), present_path]
        steps = absences.get(pk, [])
        for (day, is_undated, _old_path), new_path in zip(own_moves, paths[1:], strict=True):
            term = Term.ENTERED if is_undated else Term.MOVED_IN
            steps.append(Step(day, Stage.MOVE, term, Change.PLACE, path=new_path))

        if arrived_on:
            steps.append(Step(arrived_on, Stage.ARRIVAL, _ARRIVAL_TERMS[arrival], Change.REGISTRATION, sign=1))
        else:
            steps.append(_build_entry_step(added_at, steps))
        lives[pk] = Life(paths[0], steps)
    return lives


def _build_entry_step(added_at: datetime, steps: Sequence[Step]) -> Step:
    """Return the step for an arrival on an unknown day: the first on which the person is known to have been here."""
    day = min([to_local_date(added_at), *(step.day for step in steps)])
    return Step(day, Stage.ARRIVAL, Term.ENTERED, Change.REGISTRATION, sign=1)


def _group_by_person(field: str, *columns: str, whose: Q = _ANYBODYS) -> dict[int, list[tuple[Any, ...]]]:
    """Return some columns of a field's dated changes by person, earliest first."""
    rows = list_dated_changes(field).filter(whose).order_by("person", "on", "pk").values_list("person", *columns)
    return {pk: [row[1:] for row in own_rows] for pk, own_rows in groupby(rows, key=lambda row: row[0])}


def _load_absence_steps(people: QuerySet[Person], whose: Q) -> dict[int, list[Step]]:
    """Return the departures and returns by person, in their order."""
    steps = defaultdict[int, list[Step]](list)
    for pk, absences in _group_by_person(Change.RETURN, "old", "new", "on", "day_unknown", whose=whose).items():
        for left_text, reason, returned_on, is_return_undated in absences:
            leaving_term = Term.MOVED_OUT if reason == Change.MOVED else Term.REMOVED
            return_term = Term.ENTERED if is_return_undated else Term.MOVED_IN
            steps[pk].append(
                Step(date.fromisoformat(left_text), Stage.ABSENCE, leaving_term, Change.DEPARTURE, sign=-1)
            )
            steps[pk].append(Step(returned_on, Stage.ABSENCE, return_term, Change.RETURN, sign=1))

    departed: Any = annotate_deaths(people.exclude(left_on=None))
    columns = ("pk", "left_on", "left_day_unknown", "departure_died", "later_death_on")
    for pk, left_on, is_undated, died, later_death_on in departed.values_list(*columns):
        term = Term.REMOVED if is_undated else _DEPARTURE_TERMS[died and not later_death_on]
        steps[pk].append(Step(left_on, Stage.ABSENCE, term, Change.DEPARTURE, sign=-1))
    return steps


def _build_gain(day: date, field: str, *, is_undated: bool = False) -> Step:
    return Step(day, Stage.GAIN, Term.ENTERED if is_undated else Term.GAINED, field, sign=1)


def _build_loss(day: date, field: str, *, is_undated: bool = False) -> Step:
    return Step(day, Stage.LOSS, Term.REMOVED if is_undated else Term.LOST, field, sign=-1)


def iter_mark_steps(code: str) -> GroupSteps:
    """Yield the starts and ends of a kind of tag. Where the day is unknown, that of the entry counts."""
    field = Change.MARK_PREFIX + code
    undated_changes = list_dated_changes(field).filter(day_unknown=True).exclude(old="")
    undated_ends = set(undated_changes.values_list("person", "on"))

    marks = annotate_entry_days(Mark.objects.filter(kind=code))
    for pk, starts_on, ends_on, entered_on in marks.values_list("person", "starts_on", "ends_on", "entered_on"):
        last_day = ends_on or date.max
        first_day = starts_on or min(entered_on or date.min, last_day)
        yield pk, _build_gain(first_day, field, is_undated=starts_on is None)
        if last_day < date.max:
            lost_on = last_day + _DAY
            yield pk, _build_loss(lost_on, field, is_undated=(pk, lost_on) in undated_ends)


def iter_detail_steps(column: str, value: str) -> GroupSteps:
    """Yield the days on which people began and ceased to have a value in a column of their record."""
    changes = _group_by_person(column, "on", "day_unknown", "old")
    ever_had_value = Q((column, value)) | Q(pk__in=list_dated_changes(column).filter(old=value).values("person"))
    for pk, present_value in Person.objects.filter(ever_had_value).values_list("pk", column):
        own_changes = changes.get(pk, [])
        values = [*(old for _day, _is_undated, old in own_changes), present_value]
        if values[0] == value:
            yield pk, _build_gain(date.min, column)

        for (day, is_undated, _old), (before, after) in zip(own_changes, pairwise(values), strict=True):
            if before != value == after:
                yield pk, _build_gain(day, column, is_undated=is_undated)
            elif before == value != after:
                yield pk, _build_loss(day, column, is_undated=is_undated)


def _compute_birthday(born: date, age: int) -> date:
    birthday = add_months(born, 12 * age)
    return birthday if compute_latest_birth_date(age, birthday) >= born else birthday + _DAY  # 29 February


def iter_age_steps(low: int, high: int | None) -> GroupSteps:
    """Yield the days on which people certainly are in a range of ages, and from which they may be too old."""
    people = Person.objects.exclude(birth_year=None)
    for pk, birth_date, birth_year in people.values_list("pk", "birth_date", "birth_year"):
        year = birth_year or 1
        first_day = _compute_birthday(birth_date or date(year, 12, 31), low) if low else date.min
        yield pk, _build_gain(first_day, "birth_date")
        if high is not None:
            yield pk, _build_loss(_compute_birthday(birth_date or date(year, 1, 1), high + 1), "birth_date")


def iter_unknown_age_steps() -> GroupSteps:
    """Yield a step from the beginning for each person whose age is unknown."""
    for pk in Person.objects.filter(birth_year=None).values_list("pk", flat=True):
        yield pk, _build_gain(date.min, "birth_date")
