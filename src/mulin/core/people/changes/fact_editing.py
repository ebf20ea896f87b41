"""Reading and writing one fact of the roll as text, for pages that ask for facts which they do not know in advance.

The text of a choice is its code, of a tag `YES` or `NO`, of a day its ISO form, and "" if the roll does not know.
"""

from __future__ import annotations

from datetime import date, datetime

from django.utils.translation import gettext as _

from mulin.core.gate import Viewer
from mulin.core.people.actions.dwellings import update_dwelling
from mulin.core.people.actions.marks import set_resident_column
from mulin.core.people.actions.personal_details import (
    remove_identity_number,
    set_identity_number,
    update_personal_details,
)
from mulin.core.people.actions.registration import update_person
from mulin.core.people.facts import NO, YES, Fact, FactType, Value
from mulin.core.people.facts.dwellings import DOOR_USE, OWNER_PHONE
from mulin.core.people.facts.households import HEAD_PHONE
from mulin.core.people.facts.marks import PREFIX
from mulin.core.people.models import Person
from mulin.core.people.rules.phone import mask_phone, split_off_phone
from mulin.core.refusals import require
from mulin.core.workbench.action_pages import Text

PHONE = "phone"
ID_NUMBER = "id_number"


def get_mark_code(fact: Fact) -> str:
    """Return the code of the tag or column that a fact stands for, or ""."""
    prefix, _dot, code = fact.key.partition(".")
    is_detail = "." in code  # as in "mark.<code>.detail"
    if prefix != PREFIX or is_detail:
        return ""
    return code


def is_editable_fact(fact: Fact) -> bool:
    """Return whether `write_fact` can store a fact; the others are computed, or have an action of their own."""
    return bool(fact.column or get_mark_code(fact)) or fact.key in {PHONE, ID_NUMBER, DOOR_USE.key}


def is_phone_fact(fact: Fact) -> bool:
    """Return whether a fact is a telephone number, her own, her head's, her landlord's or one in a column."""
    if fact.key in {PHONE, HEAD_PHONE, OWNER_PHONE}:
        return True
    # Of the custom columns, only those for telephone numbers have a `read` function.
    return bool(get_mark_code(fact) and fact.read)


def list_fact_choices(fact: Fact) -> list[tuple[str, Text]]:
    """Return the texts that a fact can have, each with its label; none if it is typed."""
    if fact.type is FactType.YES_NO:
        return [(YES, _("是")), (NO, _("否"))]
    return [(choice.code, choice.label) for choice in fact.choices]


def format_fact_text(value: Value) -> str:
    """Return a loaded value as its text."""
    if isinstance(value, bool):
        return YES if value else NO
    return "" if value is None else str(value)


def parse_fact_text(fact: Fact, typed: str) -> str:
    """Return the text of what was chosen or typed for a fact, or raise `Refusal`."""
    if typed in dict(list_fact_choices(fact)):
        return typed

    text = format_fact_text(fact.parse(typed))
    require(text, _("无法识别“%(text)s”，请填写完整。") % {"text": typed[:40]})
    return text


def mask_fact_text(fact: Fact, text: str) -> str:
    """Return a fact's text without any whole telephone or identity number."""
    if not text or fact.type is not FactType.TEXT:
        return text
    if not any(character.isdigit() for character in text):
        return text
    if fact.key == ID_NUMBER:
        # `on_walls` is the fact's mask for lists that are posted in public; here it gives "990101********0124".
        return str(fact.on_walls(text))
    if is_phone_fact(fact):
        return mask_phone(text)

    _rest, phone = split_off_phone(text)
    return text.replace(phone, mask_phone(phone)) if phone else text


def write_fact(person: Person, fact: Fact, text: str, viewer: Viewer, now: datetime, *, on: date | None = None) -> None:
    """Store a fact's text, or with "" remove it, through the action that checks it; `on` dates a tag or column."""
    if code := get_mark_code(fact):
        clears_mark = fact.type is FactType.YES_NO and text == NO
        value = "" if clears_mark else text
        set_resident_column(person=person, kind=code, value=value, on=on, by=viewer, now=now)
    elif fact.key == PHONE:
        update_person(person=person, name=person.name, birth_year=person.birth_year, phone=text, by=viewer, now=now)
    elif fact.key == ID_NUMBER and text:
        set_identity_number(person=person, number=text, by=viewer, now=now)
    elif fact.key == ID_NUMBER:
        remove_identity_number(person=person, by=viewer, now=now)
    elif fact.key == DOOR_USE.key:
        update_dwelling(door=person.place, use=text, by=viewer, now=now)
    else:
        _write_detail(person, fact, text, viewer, now)


def _write_detail(person: Person, fact: Fact, text: str, viewer: Viewer, now: datetime) -> None:
    value: str | date | None = text
    if fact.type is FactType.DAY:
        value = date.fromisoformat(text) if text else None
    update_personal_details(person=person, values={fact.column: value}, by=viewer, now=now)
