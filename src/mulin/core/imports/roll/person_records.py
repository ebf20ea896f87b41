"""The column 档案记录 of a full export: a person's consents, delegations and flats, as JSON that is read to the letter.

A record that names two people stands in both their rows. So it is stored with whichever comes in later, however the
list is sorted or divided into batches.
"""

from __future__ import annotations

import json
from collections import defaultdict
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass
from datetime import date, datetime
from typing import Any, NamedTuple

from django.core.exceptions import ValidationError
from django.utils import timezone
from django.utils.functional import Promise
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core.people.actions.delegations import DELEGABLE_PURPOSES, validate_date_range
from mulin.core.people.models import Consent, Delegation, Different, Person, Purpose
from mulin.core.refusals import Refusal

HEADING = "档案记录"
TYPE_HEADING = "档案类别"  # empty for a resident
_SELF = "本人"
_DOORS = "名下房屋"
_LATEST_DEPARTURE = "最迟离开日期"
_MOVE_BEFORE_DEATH = "生前迁出日期"


def _is_valid_consent(consent: Consent) -> bool:
    moments = [moment for moment in (consent.given_at, consent.withdrawn_at) if moment]
    for moment in moments:
        validate_date_range(moment.date(), None)

    says_something = bool(consent.wording or consent.withdrawn_at)
    return consent.purpose in Purpose.values and says_something and all(map(timezone.is_aware, moments))


def _is_valid_delegation(delegation: Delegation) -> bool:
    validate_date_range(delegation.starts_on, delegation.ends_on)
    return set(delegation.purposes.split(",")) <= {code for code, _label in DELEGABLE_PURPOSES}


@dataclass(frozen=True)
class RecordType:
    """A model whose rows travel with the people whom they name.

    `people` and `values` give each field's key in the JSON. `identity` are the columns that make two rows the same.
    """

    word: str
    label: str | Promise
    model: Any
    people: Mapping[str, str]
    values: Mapping[str, str]
    identity: tuple[str, ...]
    is_valid: Callable[[Any], bool] = lambda _row: True


RECORD_TYPES = (
    RecordType(
        "同意",
        gettext_lazy("同意和撤回"),
        Consent,
        people={"person": "同意人", "given_by": "代为同意的人"},
        values={
            "purpose": "事项",
            "wording": "措辞",
            "given_at": "时间",
            "withdrawn_at": "撤回时间",
            "withdrawn_on": "提出撤回的日期",
        },
        identity=("person_id", "purpose", "wording", "given_at"),
        is_valid=_is_valid_consent,
    ),
    RecordType(
        "委托",
        gettext_lazy("委托代办"),
        Delegation,
        people={"principal": "委托人", "delegate": "受托人"},
        values={"purposes": "事项", "starts_on": "起", "ends_on": "止"},
        identity=("principal_id", "delegate_id", "purposes", "starts_on"),
        is_valid=_is_valid_delegation,
    ),
    RecordType(
        "同名不同人",
        gettext_lazy("同名不同人"),
        Different,
        people={"one": "一人", "other": "另一人"},
        values={},
        identity=("one_id", "other_id"),
    ),
)


class PersonReference(NamedTuple):
    """Another person of the same list, by what her own row says."""

    name: str
    door: str
    phone: str
    birth_year: int | None
    is_guest: bool


class Link(NamedTuple):
    """One record; in `people`, None stands for the row's own person."""

    type: RecordType
    people: dict[str, PersonReference | None]
    values: dict[str, Any]


class PersonRecords(NamedTuple):
    """A cell's records, the addresses of the flats that the person owns, and the bound of an undated departure.

    `moved_on` is the day on which somebody moved away who died later; the row's own day is that of the death.
    """

    links: list[Link]
    doors: list[str]
    latest_departure: date | None
    moved_on: date | None


def format_door(person: Person) -> str:
    """Return a person's door for a list; the number of a door that has ended may be another family's today."""
    return "" if person.place.ended_on else person.place.exported_address


def build_person_reference(person: Person) -> PersonReference:
    return PersonReference(person.name, format_door(person), person.phone, person.birth_year, person.guest)


def _format_value(value: str | date) -> str:
    if isinstance(value, datetime):
        return timezone.localtime(value).isoformat()
    return str(value)


def _format_link(record_type: RecordType, row: Any, person: Person) -> dict[str, object]:
    fields: dict[str, object] = {}
    for name, key in record_type.people.items():
        if named_person := getattr(row, name):
            fields[key] = _SELF if named_person == person else build_person_reference(named_person)
    for name, key in record_type.values.items():
        if value := getattr(row, name):
            fields[key] = _format_value(value)
    return fields


def format_person_records(person: Person, rows: Iterable[tuple[RecordType, Any]], doors: Sequence[str]) -> str:
    """Return a person's cell, from the rows that name her and the addresses of her flats."""
    links_by_word = defaultdict(list)
    for record_type, row in rows:
        links_by_word[record_type.word].append(_format_link(record_type, row, person))

    fields: dict[str, object] = dict(links_by_word)
    if doors:
        fields[_DOORS] = doors
    if person.left_on and person.left_day_unknown:
        fields[_LATEST_DEPARTURE] = person.left_on.isoformat()
    elif person.left_on and person.later_death_on:
        fields[_MOVE_BEFORE_DEATH] = person.left_on.isoformat()
    return json.dumps(fields, ensure_ascii=False) if fields else ""


def _require_text(value: object) -> str:
    if not isinstance(value, str) or "\0" in value:
        raise TypeError(value)
    value.encode()  # JSON can spell half a character, which no database takes
    return value


def _parse_reference(value: Any) -> PersonReference | None:
    if value == _SELF:
        return None
    reference = PersonReference(*value)
    _require_text(reference.name)
    return reference


def _parse_value(field: Any, text: str) -> object:
    if not text and field.null:
        return None
    value = field.to_python(text)
    field.run_validators(value)
    return value


def _parse_link(record_type: RecordType, fields: dict[str, Any]) -> Link:
    get_field = record_type.model._meta.get_field
    people = {
        name: _parse_reference(fields[key])
        for name, key in record_type.people.items()
        if key in fields or not get_field(name).null
    }
    values = {
        name: _parse_value(get_field(name), _require_text(fields.get(key, "")))
        for name, key in record_type.values.items()
    }

    names_row_person_once = list(people.values()).count(None) == 1
    if not names_row_person_once or not record_type.is_valid(record_type.model(**values)):
        raise ValueError(fields)
    return Link(record_type, people, values)


def _parse_day(text: str) -> date | None:
    return date.fromisoformat(text) if text else None


def parse_person_records(text: str) -> PersonRecords:
    """Parse a cell of the column, or raise `Refusal`."""
    try:
        fields = json.loads(text)
        links = [
            _parse_link(record_type, link) for record_type in RECORD_TYPES for link in fields.pop(record_type.word, ())
        ]
        doors = [_require_text(door) for door in fields.pop(_DOORS, ())]
        latest_departure = _parse_day(fields.pop(_LATEST_DEPARTURE, ""))
        moved_on = _parse_day(fields.pop(_MOVE_BEFORE_DEATH, ""))
    except (ValueError, TypeError, KeyError, AttributeError, RecursionError, ValidationError) as error:
        raise Refusal(text) from error

    if fields:  # such as those of a later version, which must not be dropped unseen
        raise Refusal(text)
    return PersonRecords(links, doors, latest_departure, moved_on)


def describe_link(link: Link) -> str:
    """Describe a record for the preview."""
    details = [reference.name for reference in link.people.values() if reference]
    if link.type.model is Consent:
        state = _("已撤回") if link.values["withdrawn_at"] else _("已同意")
        details = [f"{Purpose(link.values['purpose']).label} {state}", *details]
    return _("%(name)s（%(title)s）") % {"name": link.type.label, "title": _("、").join(details)}


def describe_person_records(records: PersonRecords) -> str:
    """Describe a cell for the preview."""
    texts = [describe_link(link) for link in records.links]
    if records.doors:
        texts.append(_("%(name)s（%(title)s）") % {"name": _("房东"), "title": _("、").join(records.doors)})
    if records.latest_departure:
        texts.append(_("不晚于 %(day)s 迁出或去世") % {"day": records.latest_departure})
    if records.moved_on:
        texts.append(_("生前已于 %(day)s 迁出") % {"day": records.moved_on})
    return _("、").join(texts)
