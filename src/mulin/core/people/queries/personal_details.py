"""Validating and reading a resident's personal details; `facts.list_detail_facts` says which there are."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, datetime
from typing import Any

from django.utils.translation import gettext as _

from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.parsing import identity_numbers
from mulin.core.people.access_log import log_person_access
from mulin.core.people.facts import Fact, FactType, list_detail_facts
from mulin.core.people.facts.details import get_column_length
from mulin.core.people.models import Person
from mulin.core.people.rules.choices import ETHNICITIES, OTHER_ETHNICITIES, Sex
from mulin.core.places.normalization import collapse_whitespace
from mulin.core.refusals import require, require_max_length

OLDEST = 125  # years


def clean_birth_date(day: date | None, now: datetime) -> date | None:
    """Return a birth date, refusing one that is in the future or implausibly early."""
    today = to_local_date(now)
    if day is not None:
        require(day <= today, _("出生日期不能晚于今天。"))
        require(day.year >= today.year - OLDEST, _("出生年份 %(year)s 过早，请核对。") % {"year": day.year})
    return day


def clean_ethnicity(text: str) -> str:
    """Return an ethnicity, refusing one that is not on the official list."""
    require(text in {"", *ETHNICITIES, *OTHER_ETHNICITIES}, _("无法识别民族“%(text)s”，请核对。") % {"text": text[:10]})
    return text


def clean_unencrypted_text(text: str, most: int) -> str:
    """Normalise a text that is stored unencrypted, refusing one that contains an identity number."""
    cleaned = require_max_length(collapse_whitespace(text), most)
    require(
        identity_numbers.mask_identity_numbers_in_text(cleaned) == cleaned,
        _("此栏不加密，不能填写身份证号。请在“身份证号”中登记。"),
    )
    return cleaned


def clean_detail(fact: Fact, value: Any) -> Any:
    """Return the value of a personal detail as it is stored, refusing a choice that the fact does not have."""
    if fact.type is FactType.TEXT:
        return clean_unencrypted_text(value, get_column_length(fact.column))
    if fact.type is FactType.CHOICE:
        require(value in {"", *(choice.code for choice in fact.choices)}, _("请从列表中选择。"))
    return value


def describe_detail(fact: Fact, person: Person) -> str:
    """Return a person's detail as text, or "" if it is not recorded. This checks no permission."""
    value = getattr(person, fact.column)
    return fact.describe(value) if value else ""


def may_see_detail(fact: Fact, person: Person, viewer: Viewer) -> bool:
    """Return whether a viewer who sees a person may also see this detail of that person."""
    return not fact.verb or viewer.can(fact.verb, person.place_path)


def read_recorded_details(people: Sequence[Person], *, viewer: Viewer, purpose: str, now: datetime) -> list[Fact]:
    """List the details that any of the people has and that the viewer may see of all; log the sensitive ones."""
    details = [
        fact
        for fact in list_detail_facts()
        if any(getattr(person, fact.column) for person in people)
        and all(may_see_detail(fact, person, viewer) for person in people)
    ]

    for fact in details:
        if fact.sensitive:
            subjects = [person.uuid for person in people]
            log_person_access(subjects, field=fact.logged_as, purpose=purpose, viewer=viewer, now=now)
    return details


def parse_sex_from_identity_number(number: str) -> str:
    """Return the sex encoded in an identity number."""
    return Sex.MALE.value if identity_numbers.is_male_identity_number(number) else Sex.FEMALE.value
