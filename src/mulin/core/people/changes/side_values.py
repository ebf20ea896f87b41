"""The side values of a fact: what a change to it stores besides the fact's text, and an undo has to put back.

An emergency contact's name comes with a number, an identity number fills in the birth date and sex, and a tag has dates
and a detail. Writing the earlier text again restores none of these.
"""

from __future__ import annotations

import json
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import datetime
from typing import Any

from django.core.serializers.json import DjangoJSONEncoder
from django.db import transaction
from django.utils.translation import gettext as _

from mulin.core.gate import Viewer
from mulin.core.people.actions.undoing import restore_person_fields
from mulin.core.people.changes import reviews
from mulin.core.people.facts.marks import PREFIX
from mulin.core.people.models import Mark, Person
from mulin.core.people.models.residence import RecordReview
from mulin.core.people.queries import mark_kinds
from mulin.core.refusals import Changed

SideValues = dict[str, Any]  # as JSON, by a column of `Person`, the fact key of a tag, or `_REVIEWS`

_REVIEWS = "reviews"  # the reasons of the household's open reviews, which a change may settle
_NAMES_BY_FACT = {
    "id_number": ("birth_date", "birth_year", "sex"),
    "birth_date": ("birth_year",),
    "relation": (_REVIEWS,),
    f"{PREFIX}.{mark_kinds.CONTACT}": (f"{PREFIX}.{mark_kinds.CONTACT_PHONE}",),
    f"{PREFIX}.{mark_kinds.ALONE}": (_REVIEWS,),
}
_MARK_CONTENT = ("id", "value", "starts_on", "ends_on")
_MARK_COLUMNS = (*_MARK_CONTENT, "uuid", "checked_on", "checked_by", "check_due_on")


def _find_mark_code(name: str) -> str:
    prefix, _dot, code = name.partition(".")
    return code if prefix == PREFIX else ""


def _read_side_value(person: Person, name: str) -> Any:
    if code := _find_mark_code(name):
        return list(Mark.objects.filter(person=person, kind=code).order_by("pk").values(*_MARK_COLUMNS))
    if name == _REVIEWS:
        open_reviews = RecordReview.objects.filter(person__household=person.household_id)
        return sorted(open_reviews.values_list("reason", flat=True)) if person.household_id else []
    return Person.records.values_list(name, flat=True).get(pk=person.pk)


def read_side_values(person: Person, fact_key: str) -> SideValues:
    """Return the side values of a resident's fact. They may hold a whole telephone number, so keep them encrypted."""
    names = list(_NAMES_BY_FACT.get(fact_key, ()))
    if _find_mark_code(fact_key):
        names.append(fact_key)

    values = {name: _read_side_value(person, name) for name in names}
    as_json: SideValues = json.loads(json.dumps(values, cls=DjangoJSONEncoder))
    return as_json


def _get_content(values: SideValues, name: str) -> Any:
    """Return the part of a side value that a colleague can have corrected; confirming a tag corrects nothing."""
    if _find_mark_code(name):
        return [[mark[column] for column in _MARK_CONTENT] for mark in values[name]]
    return None if name == _REVIEWS else values[name]


def _write_side_values(person: Person, values: SideValues, viewer: Viewer, now: datetime) -> None:
    columns = {}
    for name, value in values.items():
        if code := _find_mark_code(name):
            Mark.objects.filter(person=person, kind=code).delete()
            Mark.objects.bulk_create(Mark(person=person, kind=code, **mark) for mark in value)
        elif name != _REVIEWS:
            columns[name] = Person._meta.get_field(name).to_python(value)  # type: ignore[union-attr]

    if columns:
        restore_person_fields(person=Person.records.get(pk=person.pk), values=columns, by=viewer, now=now)
    if values.get(_REVIEWS):
        reviews.review_households([person.household_id], now, values[_REVIEWS])


@contextmanager
def restore_side_values(
    person: Person, fact_key: str, before: SideValues, after: SideValues, *, viewer: Viewer, now: datetime
) -> Iterator[None]:
    """Put back the side values that a change replaced, or raise `Changed` if one of them was changed again.

    The block writes the fact's earlier text, through the action that checks the permission.
    """
    with transaction.atomic():
        current = read_side_values(person, fact_key)
        replaced = {name: value for name, value in before.items() if value != after[name]}
        if any(_get_content(current, name) != _get_content(after, name) for name in replaced):
            raise Changed(_("相关内容此后又被修改，无法恢复原值。"))

        yield
        _write_side_values(person, current | replaced, viewer, now)
