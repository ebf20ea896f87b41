"""The personal details in a text that is to become public, or that a unit is to read.

What is found tells who is on the roll, so it is shown to staff only. A model whose rows publish a telephone, such as
a unit's, names those columns in `PUBLIC_PHONE_FIELDS`; these numbers are not personal.
"""

from __future__ import annotations

from collections.abc import Iterable

from django.apps import apps
from django.db.models.functions import Left

from mulin.core.parsing.personal_details import (
    DetailKind,
    PersonalDetail,
    find_names,
    find_written_details,
    remove_details,
    squeeze_name,
)
from mulin.core.parsing.phones import extract_phone_digits
from mulin.core.people.models import Person
from mulin.core.places.models import Kind, Place

_MOST_PARAMETERS = 900  # for a longer text, reading every name is quicker than asking for its beginnings
_LOCAL_DIGITS = 7  # the shortest number without its area code


def _list_names_on_roll(text: str) -> list[str]:
    """Return the names in a text of residents and guests, also of those who have left or died."""
    squeezed_text = squeeze_name(text)
    beginnings = {squeezed_text[index : index + 2] for index in range(len(squeezed_text) - 1)}

    people = Person.records.all()
    if len(beginnings) <= _MOST_PARAMETERS:
        people = people.alias(beginning=Left("name_key", 2)).filter(beginning__in=beginnings)
    name_keys = people.values_list("name_key", flat=True)
    return [name for name in name_keys if name[:2] in beginnings and name in squeezed_text]


def _list_public_phones() -> set[str]:
    """Return the digits of the telephones of places, units, facilities and those on duty."""
    first_column, *other_columns = (
        model._default_manager.exclude(**{field: ""}).order_by().values_list(field, flat=True)
        for model in apps.get_models()
        for field in getattr(model, "PUBLIC_PHONE_FIELDS", ())
    )
    return {extract_phone_digits(phone.partition("转")[0]) for phone in first_column.union(*other_columns)}


def _is_same_phone(digits: str, other_digits: str) -> bool:
    """Return whether two numbers are the same, if one of them may lack its area code."""
    shorter, longer = sorted((digits, other_digits), key=len)
    if shorter == longer:
        return True
    return len(shorter) >= _LOCAL_DIGITS and longer.startswith("0") and longer.endswith(shorter)


def _drop_public_phones(details: list[PersonalDetail]) -> list[PersonalDetail]:
    phones = [detail for detail in details if detail.kind == DetailKind.PHONE]
    if not phones:
        return details

    public_numbers = _list_public_phones()
    public_phones = {phone for phone in phones if any(_is_same_phone(phone.key, number) for number in public_numbers)}
    return [detail for detail in details if detail not in public_phones]


def _drop_parts_of_place_names(text: str, details: list[PersonalDetail]) -> list[PersonalDetail]:
    """Leave out a name that is only part of a place's, as a resident called 金桂 is of 金桂花园."""
    names = [detail for detail in details if detail.kind == DetailKind.NAME]
    if not names:
        return details

    place_names = Place.objects.exclude(kind__in=[Kind.BUILDING, Kind.DOOR]).values_list("name", flat=True)
    places = list(find_names(text, place_names))
    parts = {name for name in names for place in places if place.start <= name.start and name.end <= place.end}
    return [detail for detail in details if detail not in parts]


def find_personal_details(text: str, *, names: Iterable[str] = (), reads_roll: bool = True) -> list[PersonalDetail]:
    """Return the telephones, identity numbers, doors and residents' names in a text, in order; at most three queries.

    `names` are further names to look for, such as the speaker's. Pass `reads_roll=False` where somebody who may not
    know the residents sees the result.
    """
    names_on_roll = _list_names_on_roll(text) if reads_roll else []
    details = find_written_details(text, [*names, *names_on_roll])
    return _drop_parts_of_place_names(text, _drop_public_phones(details))


def remove_personal_details(text: str, *, names: Iterable[str] = ()) -> str:
    """Return a text without its personal details, which is empty if it held nothing else."""
    return remove_details(text, find_personal_details(text, names=names))
