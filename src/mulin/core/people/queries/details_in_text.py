"""The personal details in a text that is to become public, or that a unit is to read.

What is found tells who is on the roll, so it is shown to staff only. A model whose rows publish a telephone, such as
a unit's, names those columns in `PUBLIC_PHONE_FIELDS`; these numbers are not personal.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence

from django.apps import apps

from mulin.core.parsing.personal_details import (
    DetailKind,
    PersonalDetail,
    find_names,
    find_written_details,
    remove_details,
    squeeze_name,
)
from mulin.core.parsing.phones import extract_phone_digits
from mulin.core.parsing.sign_up_remarks import PLAIN_SURNAMES
from mulin.core.people.models import Person
from mulin.core.places.models import Kind, Place

_LONGEST_SHORT_TEXT = 150  # for a longer text, reading every name is quicker than asking for each of its parts
_NAME_LENGTHS = range(2, 21)
_CLAUSE_END = re.compile(r"[。,;“”]")  # no name runs across these; a squeezed text has ASCII commas
_WORD_LENGTH = 2
_BEFORE_NAME = re.compile(
    r"(?:^|[\W\d找叫是和与跟给被让向请由经室]|\d的|联系|居民|村民|业主|住户|邻居|感谢|楼[上下]|隔壁|对门)$"
)
_AFTER_NAME = re.compile(r"[家说等、\d（(]|反映|同意|电话|女士|先生|阿姨|师傅|老师|同志|老人")
_LOCAL_DIGITS = 7  # the shortest number without its area code


def _list_names_on_roll(text: str) -> list[str]:
    """Return the names in a text of residents and guests, also of those who have left or died."""
    squeezed_text = squeeze_name(text)
    name_keys = Person.records.values_list("name_key", flat=True)
    if len(squeezed_text) <= _LONGEST_SHORT_TEXT:
        clauses = _CLAUSE_END.split(squeezed_text)
        parts = {
            clause[start : start + length]
            for clause in clauses
            for start in range(len(clause))
            for length in _NAME_LENGTHS
        }
        return list(name_keys.filter(name_key__in=parts))

    pairs = {squeezed_text[start : start + 2] for start in range(len(squeezed_text))}
    return [name for name in name_keys if name[:2] in pairs and name in squeezed_text]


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


def _stands_for_a_person(text: str, name: PersonalDetail) -> bool:
    """Return whether a name from the roll is used as one: some resident is called 安静, but 恢复安静 is about noise."""
    may_be_a_word = len(name.key) == _WORD_LENGTH and name.key[0] not in PLAIN_SURNAMES
    if not may_be_a_word:
        return True
    return bool(_BEFORE_NAME.search(text[max(0, name.start - 2) : name.start]) or _AFTER_NAME.match(text, name.end))


def find_personal_details(text: str, *, names: Iterable[str] = (), reads_roll: bool = True) -> list[PersonalDetail]:
    """Return the telephones, identity numbers, doors and residents' names in a text, in order; at most three queries.

    `names` are further names to look for, such as the speaker's. Pass `reads_roll=False` where somebody who may not
    know the residents sees the result.
    """
    names_on_roll = _list_names_on_roll(text) if reads_roll else []
    used_names = [name.text for name in find_names(text, names_on_roll) if _stands_for_a_person(text, name)]
    details = find_written_details(text, [*names, *used_names])
    return _drop_parts_of_place_names(text, _drop_public_phones(details))


def find_details_of_texts(
    texts: Sequence[str], *, names: Iterable[str] = (), sure_names: Iterable[str] = ()
) -> list[list[PersonalDetail]]:
    """Return the personal details of each text, reading the roll only once.

    `names` count as if they were on the roll. `sure_names`, such as the speaker's, count wherever they stand.
    """
    separator = "。\n"  # no detail runs across it
    whole_text = separator.join(texts)
    used_names = [name.text for name in find_names(whole_text, names) if _stands_for_a_person(whole_text, name)]
    details = find_personal_details(whole_text, names=[*used_names, *sure_names])

    details_of_texts = []
    start = 0
    for text in texts:
        own_details = [
            detail._replace(start=detail.start - start, end=detail.end - start)
            for detail in details
            if start <= detail.start < start + len(text)
        ]
        details_of_texts.append(own_details)
        start += len(text) + len(separator)
    return details_of_texts


def remove_personal_details(text: str, *, names: Iterable[str] = ()) -> str:
    """Return a text without its personal details, which is empty if it held nothing else."""
    return remove_details(text, find_personal_details(text, names=names))
