"""Ages in full years (周岁): exact from a birth date, approximate from a birth year alone."""

from __future__ import annotations

from datetime import date
from typing import Protocol

from django.db.models import Case, Expression, F, IntegerField, Q, Value, When

from mulin.core.dates import add_months


class HasBirthDate(Protocol):
    """Any object with a birth date or a birth year."""

    @property
    def birth_date(self) -> date | None:
        """The birth date, if known."""

    @property
    def birth_year(self) -> int | None:
        """The birth year, if known."""


def compute_age(person: HasBirthDate, day: date) -> int | None:
    """Return a person's age on a day; with only a birth year, the age reached in that year."""
    if person.birth_date:
        born = person.birth_date
        age = day.year - born.year
        birthday_is_later = (day.month, day.day) < (born.month, born.day)
        return age - 1 if birthday_is_later else age
    return None if person.birth_year is None else day.year - person.birth_year


def _is_last_day_of_year(day: date) -> bool:
    """Return whether everybody has had this year's birthday by a day."""
    return (day.month, day.day) == (12, 31)


def has_reached_age(person: HasBirthDate, age: int, day: date) -> bool | None:
    """Return whether a person has reached an age on a day; None if the known birth data cannot tell."""
    age_on_day = compute_age(person, day)
    if age_on_day is None:
        return None

    is_age_exact = person.birth_date or _is_last_day_of_year(day)
    if age_on_day == age and not is_age_exact:
        return None
    return age_on_day >= age


def compute_latest_birth_date(age: int, day: date) -> date:
    """Return the latest birth date that gives this age on a day; a 29 February birthday counts on 1 March."""
    return add_months(day, -12 * age)


def build_min_age_filter(age: int, day: date) -> Q:
    """Return a `Q` for people who have certainly reached an age on a day."""
    latest_birth_date = compute_latest_birth_date(age, day)
    latest_birth_year = latest_birth_date.year if _is_last_day_of_year(day) else latest_birth_date.year - 1
    return Q(birth_date__lte=latest_birth_date) | Q(birth_date=None, birth_year__lte=latest_birth_year)


def build_under_age_filter(age: int, day: date) -> Q:
    """Return a `Q` for people who are certainly under an age on a day."""
    return Q(birth_date__gt=compute_latest_birth_date(age, day)) | Q(birth_date=None, birth_year__gt=day.year - age)


def build_age_column(day: date) -> Expression:
    """Return a database expression for a person's age on a day, equivalent to `compute_age`."""
    birthday_is_later = Q(birth_date__month__gt=day.month) | Q(birth_date__month=day.month, birth_date__day__gt=day.day)
    age_this_year = Value(day.year) - F("birth_year")
    return Case(When(birthday_is_later, then=age_this_year - 1), default=age_this_year, output_field=IntegerField())
