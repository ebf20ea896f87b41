"""One answer for each line of a chat sign-up list (接龙), however many people it names."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import date

from django.utils.translation import gettext as _

from mulin.core.parsing.sign_up_lines import SignUpParty, parse_party_wording
from mulin.core.people.forms.disambiguation import MOST
from mulin.core.people.guests import GuestDetails
from mulin.core.people.matching.lines import ResolvedLine, resolve_lines
from mulin.core.people.matching.remarks import list_mention_remarks
from mulin.core.people.matching.resolver import Resolution, Scope
from mulin.core.people.models import Person
from mulin.core.people.rules.phone import extract_phone_digits


@dataclass(frozen=True)
class LineMatch:
    """The match of a sign-up line: a resident, a question with candidates, or neither for a guest.

    `everybody` are the people of a line with several names, if none of them is in doubt. `remarks` are the words beside
    a name that were taken to name nobody.
    """

    party: SignUpParty
    resident: Person | None = None
    question: str = ""
    candidates: tuple[Person, ...] = ()
    everybody: tuple[Person | GuestDetails, ...] = ()
    remarks: tuple[str, ...] = ()


def _list_naming_words(resolution: Resolution) -> list[str]:
    """Return the name, and the words beside it if they may be what says who is meant."""
    mention = resolution.mention
    words = [mention.name, *mention.remark.split()] if mention.doubt else [mention.name]
    return [word for word in words if word]


def _build_party(line: ResolvedLine) -> SignUpParty:
    mentions = line.typed.mentions
    names = tuple(mention.name for mention in mentions if mention.name and not mention.doubt)
    door = next((mention.address for mention in mentions if mention.address), "")
    party = parse_party_wording(line.typed.wording, door)
    return replace(
        party,
        words=tuple(word for resolution in line.resolutions for word in _list_naming_words(resolution)),
        phone=next((extract_phone_digits(mention.phone) for mention in mentions if mention.phone), ""),
        names=names if len(names) > 1 else (),
        size=max(party.size, len(names)),
    )


def _match_several_names(line: ResolvedLine, party: SignUpParty) -> LineMatch:
    candidates = tuple(dict.fromkeys(person for answer in line.resolutions for person in answer.candidates[:MOST]))
    if questions := dict.fromkeys(answer.question for answer in line.resolutions if answer.is_question):
        return LineMatch(party, question=" ".join([_("包含多个姓名。"), *questions]), candidates=candidates)

    everybody = tuple(
        answer.person or GuestDetails(answer.mention.name, extract_phone_digits(answer.mention.phone) or party.phone)
        for answer in line.resolutions
    )
    return LineMatch(party, candidates=candidates, everybody=everybody)


def _match_line(line: ResolvedLine) -> LineMatch:
    party = _build_party(line)
    if not line.resolutions:
        return LineMatch(party, question=_("未填写姓名。"))
    if len(line.resolutions) > 1:
        return _match_several_names(line, party)

    (answer,) = line.resolutions
    return LineMatch(party, answer.person, answer.question, answer.candidates[:MOST])


def match_sign_up_lines(lines: Sequence[str], scope: Scope, *, on: date) -> list[LineMatch]:
    """Return the match of each sign-up line or group nickname."""
    return [
        replace(_match_line(line), remarks=tuple(list_mention_remarks(line.typed.mentions)))
        for line in resolve_lines(lines, scope, on=on)
    ]
