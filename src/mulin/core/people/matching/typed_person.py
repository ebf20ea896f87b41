"""Whom the text of a field for one person means."""

from __future__ import annotations

import re
from dataclasses import replace
from datetime import date

from django.utils.translation import gettext as _

from mulin.core.people import search
from mulin.core.people.matching.mention import Mention
from mulin.core.people.matching.reader import TypedName, read_lines
from mulin.core.people.matching.resolver import MOST_CANDIDATES, MatchDoubt, Resolution, Scope, resolve_mention
from mulin.core.people.models import Person
from mulin.core.people.queries import search_people
from mulin.core.people.rules.phone import parse_phone_search
from mulin.core.places.normalization import build_name_key
from mulin.core.refusals import require

LONGEST_QUOTE = 60  # characters of a typed text that a refusal repeats
# A revoked or mistyped card has no holder, and must not become somebody's name.
_CARD_NUMBER = re.compile(r"(?=.*\d)(?=.*[a-z])[a-z\d]{4}-?[a-z\d]{4}", re.IGNORECASE)


def read_typed_person(
    text: str, within: str = "", *, door: str = "", phone: str = "", on: date | None = None
) -> TypedName:
    """Read a text, and the door and telephone typed beside it; refuse one that names several people."""
    # A scanner types the link in a card's QR code.
    looks_like_card = "://" in text or _CARD_NUMBER.fullmatch(text.strip())
    if looks_like_card or search.find_card_holder(text):
        return TypedName(Mention(card=text.strip()))

    [line] = read_lines([f"{text} {door}".strip()], within, on=on)
    require(len(line.names) < 2, _("此处只能填写一人。"))

    name = line.names[0] if line.names else TypedName(Mention(name=text.strip()))
    return replace(name, mention=replace(name.mention, phone=name.mention.phone or phone))


def resolve_typed_name(name: TypedName, text: str, scope: Scope, *, on: date) -> Resolution:
    """Return whom a text that has been read means. Digits that fit nobody are searched for as part of a telephone."""
    resolution = resolve_mention(name.mention, scope, on=on)
    if resolution.candidates or name.is_unregistered or scope.viewer is None or not parse_phone_search(text):
        return resolution

    people = tuple(search_people(text, viewer=scope.viewer, within=scope.within)[:MOST_CANDIDATES])
    return Resolution(name.mention, candidates=people, why=MatchDoubt.PARTIAL) if people else resolution


def resolve_typed_person(text: str, scope: Scope, *, on: date, door: str = "") -> Resolution:
    """Return whom a name, door, telephone or card means on a day."""
    return resolve_typed_name(read_typed_person(text, scope.within, door=door, on=on), text, scope, on=on)


def find_resident_for_public_form(name: str, door: str, within: str, *, on: date) -> Person | None:
    """Return the resident whom a whole name certainly means. The sender must never learn whether there is one."""
    [line] = read_lines([f"{name} {door}"], within)
    if len(line.names) != 1:
        return None

    [mention] = line.mentions
    person = resolve_mention(mention, Scope(None, within), on=on).person
    return person if person and person.name_key == build_name_key(mention.name) else None


def describe_missing_person(text: str, mention: Mention) -> str:
    """Return the advice for a text without candidates, which is the same whether or not a hidden record fits."""
    if mention.card and not mention.name:
        return _("未找到该卡的持卡人，或该卡已停用。请按姓名查找。")
    return _("未找到“%(text)s”。请核对姓名和门牌，或先新增居民。") % {"text": text.strip()[:LONGEST_QUOTE]}
