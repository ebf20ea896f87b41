"""Whom mentions mean on a day: somebody for certain, a question with candidates, or nobody."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from datetime import date

from django.utils.translation import gettext as _

from mulin.core.people.changes.departures import annotate_deaths
from mulin.core.people.matching.decision import match_row_to_person
from mulin.core.people.matching.documents import MentionedDocuments
from mulin.core.people.matching.evidence import MatchDoubt, MatchResult
from mulin.core.people.matching.mention import Mention
from mulin.core.people.matching.mentioned_people import MentionedPeople
from mulin.core.people.matching.rows import ImportedListIndex, PersonInRow, RegisteredPerson
from mulin.core.people.matching.scope import Scope
from mulin.core.people.models import Person
from mulin.core.people.queries.sensitive_reads import split_into_batches
from mulin.core.people.rules.phone import extract_phone_digits
from mulin.core.places.models import Kind
from mulin.core.places.normalization import build_name_key

__all__ = ["MatchDoubt", "Resolution", "Scope", "resolve_mention", "resolve_mentions"]

MOST_CANDIDATES = 50  # more than any page offers, so that a page can tell when there are too many
_BATCH_SIZE = 5000  # mentions; a query holds each name three times, and SQLite takes 32,766 values
_NO_OTHER_ROWS = ImportedListIndex(is_one_typed_person=True)


@dataclass(frozen=True)
class Resolution:
    """The answer for a mention: a certain `person`, a question with the reason `why`, or neither for nobody.

    `candidates` are those to offer, the likeliest first; a certain person is the only one. `hidden` are those whom the
    viewer may not see, so a question can be without candidates.
    """

    mention: Mention
    person: Person | None = None
    candidates: tuple[Person, ...] = ()
    why: MatchDoubt | None = None
    hidden: tuple[Person, ...] = ()

    @property
    def is_certain(self) -> bool:
        """Whether one person is meant beyond doubt."""
        return self.person is not None

    @property
    def is_question(self) -> bool:
        """Whether the user has to say who is meant."""
        return self.why is not None

    @property
    def is_nobody(self) -> bool:
        """Whether nobody in the scope can be meant."""
        return self.person is None and self.why is None

    @property
    def question(self) -> str:
        """The sentences that say why the user is asked, or ""."""
        if self.why is None or (self.why is MatchDoubt.WORDING and self.mention.doubt):
            return self.mention.doubt
        return f"{self.mention.doubt} {self._describe_doubt(self.why)}".strip()

    def _describe_doubt(self, why: MatchDoubt) -> str:
        name = self.mention.name or self.mention.label
        if why is MatchDoubt.LEFT:
            departed = self.candidates[0]
            return _("档案显示“%(name)s”%(absence)s。") % {"name": departed.name, "absence": departed.departure_label}
        if why is MatchDoubt.ELSEWHERE and name and not self.candidates:
            return _("档案显示“%(name)s”%(absence)s。") % {"name": name, "absence": _("是其他社区的居民")}

        sentences = {
            MatchDoubt.SEVERAL: _("有多位同名居民。"),
            MatchDoubt.MOVED: _("门牌与档案不一致。"),
            MatchDoubt.PHONE: _("电话与档案不一致。"),
            MatchDoubt.YEAR: _("出生日期与档案不一致。"),
            MatchDoubt.SEX: _("性别与档案不一致。"),
            MatchDoubt.RENAMED: _("“%(name)s”是档案中更正前的姓名。") % {"name": name},
            MatchDoubt.ELSEWHERE: _("该居民的住址不在本次范围内。"),
            MatchDoubt.OTHER_NAME: _("该号码登记在另一姓名下。"),
            MatchDoubt.OTHER_NUMBER: _("身份证号与档案不一致。"),
            MatchDoubt.UNCHECKED: _("仅姓名一致，身份证号无法核对。"),
            MatchDoubt.INVALID: _("卡号或身份证号有误。"),
            MatchDoubt.MASKED: _("姓名或号码部分被遮盖。"),
            MatchDoubt.PARTIAL: _("姓名不完整或与档案不一致。"),
            MatchDoubt.GUEST: _("已登记过同名的不在册人员。"),
            MatchDoubt.WORDING: _("含有其他姓名或昵称。"),
        }
        return sentences[why]


def resolve_mention(mention: Mention, scope: Scope, *, on: date) -> Resolution:
    """Return whom one mention means on a day."""
    return resolve_mentions([mention], scope, on=on)[0]


def resolve_mentions(mentions: Sequence[Mention], scope: Scope, *, on: date) -> list[Resolution]:
    """Return whom each mention means; somebody who had died or moved away by the day `on` is never certain.

    An answer does not depend on the other mentions.
    """
    resolutions = []
    for start in range(0, len(mentions), _BATCH_SIZE):
        resolutions += _resolve_batch(mentions[start : start + _BATCH_SIZE], scope, on)
    return resolutions


def _resolve_batch(mentions: Sequence[Mention], scope: Scope, on: date) -> list[Resolution]:
    mentioned_people = MentionedPeople(mentions, scope, on)
    documents = MentionedDocuments(mentions, scope, mentioned_people)

    matches = []
    for mention in mentions:
        entries = mentioned_people.list_candidates(mention)
        row = _build_row(mention, scope)
        if mention.is_unregistered:  # not even a resident's number makes her that resident
            matches.append(match_row_to_person(row, entries, _NO_OTHER_ROWS))
            continue

        entries += documents.list_possible_holders(mention)
        matches.append(match_row_to_person(row, entries, _NO_OTHER_ROWS, documents.get_documents(mention)))

    people = _load_people({entry.pk for match in matches for entry in _list_entries(match)})
    people |= scope.moved_people
    resolutions = []
    for mention, match in zip(mentions, matches, strict=True):
        checked_match = _ask_unless_confirmed(mention, match, people) if scope.is_registering else match
        resolutions.append(_build_resolution(mention, checked_match, people, mentioned_people.hidden_ids))
    return resolutions


def _build_row(mention: Mention, scope: Scope) -> PersonInRow:
    has_home = scope.is_registering and len(mention.place_paths) == 1
    return PersonInRow(
        name=build_name_key(mention.name),
        path=mention.place_paths[0] if has_home else scope.within,
        year=mention.birth_date.year if mention.birth_date else mention.birth_year,
        phone=extract_phone_digits(mention.phone),
        born=mention.birth_date,
        reference=None if scope.is_registering else mention,
    )


def _list_entries(match: MatchResult) -> Sequence[RegisteredPerson]:
    return [match.person] if match.person else match.ask[:MOST_CANDIDATES]


def _load_people(person_ids: Collection[int]) -> dict[int, Person]:
    people = {}
    for batch in split_into_batches(sorted(person_ids)):
        for person in annotate_deaths(Person.with_guests.filter(pk__in=batch).select_related("place")):
            people[person.pk] = person
    return people


def _accept_expected_namesake(mention: Mention, match: MatchResult) -> MatchResult:
    """Take a name without a telephone for the one preferred person who has it."""
    expected = [entry for entry in match.ask if entry.is_preferred and not entry.is_former_entry]
    return MatchResult(expected[0]) if len(expected) == 1 and not mention.phone else match


def _ask_unless_confirmed(mention: Mention, match: MatchResult, people: Mapping[int, Person]) -> MatchResult:
    """Ask about the match of somebody who is being registered, unless her present door or telephone was given."""
    entry = match.person
    if entry is None:
        return _accept_expected_namesake(mention, match)

    is_same_door = entry.path in mention.place_paths and people[entry.pk].place.kind == Kind.DOOR
    is_same_phone = bool(entry.phone) and entry.phone == extract_phone_digits(mention.phone)
    if not entry.is_former_entry and (is_same_door or is_same_phone):
        return match
    return MatchResult(ask=(entry,), why=MatchDoubt.RENAMED if entry.is_renamed else MatchDoubt.SEVERAL)


def _build_resolution(
    mention: Mention, match: MatchResult, people: Mapping[int, Person], hidden_ids: Collection[int]
) -> Resolution:
    entries = _list_entries(match)
    candidates = tuple(people[entry.pk] for entry in entries if entry.pk not in hidden_ids)
    hidden = tuple(people[entry.pk] for entry in entries if entry.pk in hidden_ids)

    why = match.why
    if hidden and not candidates:
        why = MatchDoubt.ELSEWHERE  # any other reason would tell something of the record
    if why is None and mention.doubt:
        why = MatchDoubt.WORDING

    person = candidates[0] if candidates and why is None else None
    return Resolution(mention, person, candidates, why, hidden)
