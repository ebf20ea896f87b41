"""Matching the lines of a pasted chat sign-up list to residents; any doubt becomes a question.

Each line arrives parsed, as a `SignUpParty`. For example, "岁月静好 张三 3-201 2人" has the `door` "3-201" and the
`words` 岁月静好 (a chat nickname) and 张三. `names` is empty unless at least two of the words look like full
names, as in "张三、李四 3-201"; it then holds those words. `for_another` is set by wording such as 替我妈报名
(signing up my mother).
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import NamedTuple

from django.db.models import Q
from django.utils.translation import gettext as _

from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.parsing.sign_up_lines import SignUpParty, starts_with_surname
from mulin.core.parsing.sign_up_remarks import may_be_personal_name, mentions_company
from mulin.core.people import queries
from mulin.core.people.forms.disambiguation import MOST
from mulin.core.people.matching.registered_people import (
    FormerNamesakes,
    build_pasted_person,
    find_former_namesakes,
    find_typed_doors,
)
from mulin.core.people.models import Person
from mulin.core.people.rules import phone
from mulin.core.people.rules.choices import Sex
from mulin.core.places.models import Kind, Place
from mulin.core.places.normalization import build_name_key

_TITLE = (
    "(?:阿姨|大妈|大爷|大叔|大伯|大姐|大哥|叔叔?|伯伯?|奶奶|爷爷|阿婆|阿公|师傅|老师|医生|先生|女士|姐姐?|哥|姨|婶)"
)
_FORM_OF_ADDRESS = re.compile(rf"[老小阿](?P<after_prefix>.)|(?P<before_title>.){_TITLE}")  # 老王, 王阿姨
_LIKE_A_NAME = re.compile(r"[一-鿿]{2,3}|.*[·•].*")  # two or three characters, or a name with a dot in it
_OUTSIDER_WORDS = re.compile("小区|[苑村]|花园|外地|隔壁|邻居|朋友|同事|亲戚")
_MALE_TITLES = "爷|叔|伯|公|哥|先生"
_FEMALE_TITLES = "姨|妈|姐|奶|婆|婶|女士"
_SEXES = {"男": Sex.MALE.value, "女": Sex.FEMALE.value}
# By a resident's recorded sex: the titles that may be of the other sex, which is either if the sex is unknown ("").
_TITLE_OF_OTHER_SEX = {
    Sex.FEMALE.value: re.compile(f"(?:{_MALE_TITLES})$"),
    Sex.MALE.value: re.compile(f"(?:{_FEMALE_TITLES})$"),
    "": re.compile(f"(?:{_MALE_TITLES}|{_FEMALE_TITLES})$"),
}


@dataclass(frozen=True)
class LineMatch:
    """The match of a pasted sign-up line: a resident, a question with candidates, or neither for a guest.

    `remarks` are the words beside the resident's name that were taken to name nobody.
    """

    resident: Person | None = None
    question: str = ""
    candidates: tuple[Person, ...] = ()
    remarks: tuple[str, ...] = ()


class _FoundResidents(NamedTuple):
    """The residents to whom the parts of one line point; a resident may be in several of the lists."""

    by_phone: list[Person]  # they have the line's telephone number
    neighbours: list[Person]  # they have the line's telephone number or live at its door
    mentioned: list[Person]  # their name occurs anywhere in the line, even inside a longer word
    named: list[Person]  # those of `mentioned` whom the line is taken to name


def _list_possible_names_in_line(party: SignUpParty) -> set[str]:
    """Return a line's words and every run of 2 to 4 characters in them: a name may be joined to a nickname."""
    keys = {build_name_key(word) for word in party.words}
    names = set(keys)
    for key in keys:
        if key.isascii():
            continue
        for length in (2, 3, 4):
            names.update(key[start : start + length] for start in range(len(key) - length + 1))
    return names


def _get_name_character(form_of_address: re.Match[str]) -> str:
    """Return the character that stands for the name: 王 in 老王 (old Wang), or 芳 in 芳姐 (Sister Fang)."""
    return form_of_address["after_prefix"] or form_of_address["before_title"]


def _list_surnames(party: SignUpParty) -> set[str]:
    matches = (_FORM_OF_ADDRESS.fullmatch(word) for word in party.words)
    return {_get_name_character(match) for match in matches if match}


def _lives_at_typed_address(person: Person, door: str) -> bool:
    """Return whether a person lives at a typed door; a bare flat number matches the end of the door code."""
    digits = re.sub(r"\D", "", door)
    _building_code, _dash, flat_code = person.place.code.rpartition("-")
    is_flat_number = door.removesuffix("室") == digits and flat_code == digits
    return is_flat_number or bool(queries.narrow_namesakes([person], door))


def _extends_name(rest: str) -> bool:
    """Return whether the text joined to a name is one more Chinese character of it, rather than a remark."""
    return len(rest) == 1 and not rest.isascii() and rest not in _SEXES


def _split_words_at_name(party: SignUpParty, person: Person) -> tuple[list[str], list[str]] | None:
    """Return a line's words before and after a resident's name, or None if the name is not written there.

    A remark may be joined to the name, but one more character makes another name: 高明亮 is not 高明.
    """
    keys = [build_name_key(word) for word in party.words]
    if person.name_key in keys:
        position = keys.index(person.name_key)
        return list(party.words[:position]), list(party.words[position + 1 :])

    for position, word in enumerate(party.words):
        before, found_name, after = word.partition(person.name)
        if not found_name:
            continue

        # A name is not cut out of a word in Latin letters or a transliterated name with a dot. There it may be only
        # part of somebody else's name, as "Ann" is in "Joanna" and 买买提 in 阿依古丽·买买提.
        is_longer_name = _extends_name(before) or _extends_name(after)
        if is_longer_name or found_name.isascii() or "·" in word:
            continue

        words_before = list(party.words[:position])
        words_after = list(party.words[position + 1 :])
        if before:
            words_before.append(before)
        if after:
            words_after.insert(0, after)
        return words_before, words_after

    return None


def _names_somebody_else(word: str, person: Person, neighbours: Sequence[Person]) -> bool:
    """Return whether a word is a name that is not the resident's; 王阿姨 or 桂芳 beside 王桂芳 still means 王桂芳."""
    if word in person.name:
        return False

    housemates_given_names = {other.name[1:] for other in neighbours if other.place_id == person.place_id}
    if len(word) > 1 and word in housemates_given_names:
        return True
    if word in _SEXES:
        return person.sex not in {"", _SEXES[word]}

    form_of_address = _FORM_OF_ADDRESS.fullmatch(word)
    if not form_of_address:
        return may_be_personal_name(word)
    return _addresses_somebody_else(form_of_address, person)


def _addresses_somebody_else(form_of_address: re.Match[str], person: Person) -> bool:
    """Return whether a form of address, such as 王阿姨 (Auntie Wang) or 老王 (old Wang), is not the resident's.

    The line also has the resident's full name, so a form of address that is too vague to identify them does no harm.
    """
    word = form_of_address.string
    character = _get_name_character(form_of_address)
    if character not in person.name:
        # Ordinary words such as 小区 (estate) match too. Only a real surname or 阿姨 (auntie) makes the word a person.
        is_surname = starts_with_surname(f"{character}某")  # it expects a whole name: 李某 is "a certain Li"
        return is_surname or word == "阿姨"

    has_title = form_of_address["before_title"] is not None
    if not has_title or not person.sex:
        return False

    is_young_person = character == "小"  # 小师傅 is "young master", even beside the name 王小明
    return is_young_person or bool(_TITLE_OF_OTHER_SEX[person.sex].search(word))


def _may_name_another_person(
    party: SignUpParty, person: Person, neighbours: Sequence[Person], *, confirmed: bool
) -> bool:
    """Return whether a sign-up line has a word that may mean somebody other than the matched resident.

    `confirmed` says that the line's door or telephone is the resident's too. The other words are then taken for
    remarks, unless one of them refers to a person. With only the name to go by, the test is stricter: the one thing
    allowed beside it is a chat nickname such as 岁月静好. WeChat puts the nickname first, so no word may follow the
    name, and no word before it may look like a name or suggest an outsider.
    """
    before, after = _split_words_at_name(party, person) or ([], [])
    if not confirmed:
        if after:
            return True
        return any(
            _LIKE_A_NAME.fullmatch(word) or starts_with_surname(word) or _OUTSIDER_WORDS.search(word) for word in before
        )

    # `joined_words` are the words that 、, + or & ties to another word, as in "张三+小宝".
    is_joined_to_another_word = any(person.name in word for word in party.joined_words)
    # `mentions_company` finds words about companions: 我和 (I and) before a name, or 带孙子 (with grandson) after.
    return (
        is_joined_to_another_word
        or any(_names_somebody_else(word, person, neighbours) for word in (*before, *after))
        or any(mentions_company(word, follows_name=False) for word in before)
        or any(mentions_company(word, follows_name=True) for word in after)
    )


def _mentions_another_resident(person: Person, mentioned: list[Person]) -> bool:
    """Return whether the line has the name of a resident other than `person`."""
    for other in mentioned:
        # Writing 高明亮 mentions both 高明亮 and any resident called 高明. Neither is a second name on the line.
        is_within_own_name = other.name_key in person.name_key
        # Any two adjacent characters of the line count as a mention, so a short name can occur by chance.
        may_be_chance = len(other.name_key) <= 2 and other.place_id != person.place_id
        if not is_within_own_name and not may_be_chance:
            return True
    return False


def _narrow_by_phone_and_door(party: SignUpParty, line_residents: _FoundResidents) -> list[Person]:
    """Return the named residents who have the line's telephone, if any does, and live at its door, if it gives one."""
    named_with_phone = [resident for resident in line_residents.named if resident in line_residents.by_phone]
    residents = named_with_phone or line_residents.named
    if party.door:
        return [resident for resident in residents if _lives_at_typed_address(resident, party.door)]
    return residents


def _describe_doubt_about_resident(party: SignUpParty, person: Person, line_residents: _FoundResidents) -> str:
    """Return why the worker must check a line whose name, and door if it has one, fit only `person`; else ""."""
    is_door_confirmed = bool(party.door)
    is_phone_confirmed = person in line_residents.by_phone
    confirmed = is_door_confirmed or is_phone_confirmed

    may_name_another = _may_name_another_person(party, person, line_residents.neighbours, confirmed=confirmed)
    if may_name_another or _mentions_another_resident(person, line_residents.mentioned):
        return _("含有其他姓名或昵称。")

    is_phone_of_other_household = line_residents.by_phone and all(
        owner.place_id != person.place_id for owner in line_residents.by_phone
    )
    if is_phone_of_other_household:
        return _("该电话属于另一户居民。")

    # A telephone other than the recorded one is accepted only if the door fits.
    has_other_phone = party.phone and person.phone and not is_phone_confirmed
    if has_other_phone and not is_door_confirmed:
        return _("电话与档案不一致。")
    return ""


def _match_by_full_name(party: SignUpParty, line_residents: _FoundResidents) -> LineMatch:
    """Match a line that names at least one resident in full; a match is one of `line_residents.named`."""
    fitting = _narrow_by_phone_and_door(party, line_residents)
    if len({resident.name_key for resident in line_residents.named}) > 1:
        return LineMatch(question=_("包含多位居民的姓名。"))
    if len(fitting) != 1:
        question = _("有多位同名居民。") if fitting else _("门牌与档案不一致。")
        return LineMatch(question=question)

    person = fitting[0]
    if doubt := _describe_doubt_about_resident(party, person, line_residents):
        return LineMatch(question=doubt)

    before, after = _split_words_at_name(party, person) or ([], [])
    return LineMatch(resident=person, remarks=(*before, *after))


def _find_addressed_resident(party: SignUpParty, line_residents: _FoundResidents, door_ids: set[int]) -> Person | None:
    """Return the resident meant by a lone word such as 王阿姨: the only one of that surname, if door and phone fit."""
    name_keys = {build_name_key(word) for word in party.words}
    surnames = _list_surnames(party)
    same_surname = [person for person in dict.fromkeys(line_residents.neighbours) if person.name[0] in surnames]
    if len(name_keys) != 1 or len(same_surname) != 1:
        return None

    [person] = same_surname
    is_confirmed = person in line_residents.by_phone and person.place_id in door_ids
    # 小何 (young He) may be the resident's child, and 何叔叔 (Uncle He) a woman's relative.
    word = party.words[0]
    may_be_relative = word.startswith("小") or _TITLE_OF_OTHER_SEX[person.sex].search(word)
    return person if is_confirmed and not may_be_relative else None


def _find_residents_for_line(party: SignUpParty, people: Sequence[Person], door_ids: set[int]) -> _FoundResidents:
    by_phone = [person for person in people if party.phone and phone.extract_phone_digits(person.phone) == party.phone]
    at_door = [person for person in people if person.place_id in door_ids]
    surnames = _list_surnames(party)  # 王 for a line with 王阿姨; the neighbours called 王 then come first
    neighbours = sorted([*by_phone, *at_door], key=lambda person: person.name[0] not in surnames)

    possible_names = _list_possible_names_in_line(party)
    mentioned = [person for person in people if person.name_key in possible_names]

    words = {build_name_key(word) for word in party.words}
    named = [person for person in people if person.name_key in words]
    if not named:
        # A name that is joined to other text (岁月静好王桂芳) will do, provided that the door or telephone fits too.
        named = [person for person in mentioned if person in neighbours and _split_words_at_name(party, person)]
    return _FoundResidents(by_phone=by_phone, neighbours=neighbours, mentioned=mentioned, named=named)


def _rank_candidates(line_residents: _FoundResidents) -> tuple[Person, ...]:
    """Return the residents to offer to the worker, each once and the likeliest first."""
    named_neighbours_first = sorted(line_residents.named, key=lambda person: person not in line_residents.neighbours)
    return tuple(dict.fromkeys([*named_neighbours_first, *line_residents.mentioned, *line_residents.neighbours]))[:MOST]


def _match_pasted_line(party: SignUpParty, people: Sequence[Person], door_ids: set[int]) -> LineMatch:
    """Match one line against `people`; `door_ids` are the doors that the line's address may mean."""
    line_residents = _find_residents_for_line(party, people, door_ids)
    candidates = _rank_candidates(line_residents)
    addressed = _find_addressed_resident(party, line_residents, door_ids)
    has_several_names = bool(party.names)

    if party.for_another:
        match = LineMatch(question=_("可能是代他人报名。"))
    elif line_residents.named:
        match = _match_by_full_name(party, line_residents)
    elif addressed:
        match = LineMatch(resident=addressed)
    elif candidates:
        match = LineMatch(question=_("姓名不完整或与档案不一致。"))
    elif has_several_names:
        match = LineMatch(question=_("包含多个姓名。"))
    elif not party.words:
        match = LineMatch(question=_("未填写姓名。"))
    else:
        match = LineMatch()  # a guest
    return replace(match, candidates=candidates)


def _add_former_namesakes(match: LineMatch, name: str, former: FormerNamesakes) -> LineMatch:
    """Turn a line into a question if one of its names is a resident's former one, or that of somebody absent."""
    if former.renamed:
        question = _("“%(name)s”是档案中更正前的姓名。")
    elif former.absence:
        question = _("档案显示“%(name)s”%(absence)s。")
    else:
        return match

    question %= {"name": name, "absence": former.absence}
    candidates = tuple(dict.fromkeys([*former.renamed, *match.candidates]))
    return replace(match, question=f"{match.question} {question}".strip(), candidates=candidates)


def _ask_about_former_namesakes(
    parties: Sequence[SignUpParty], doors: Sequence[list[Place]], matches: list[LineMatch], within: str, viewer: Viewer
) -> list[LineMatch]:
    """Check each word of the lines that have no resident against former names and absent residents."""
    typed_by_line_and_word = {}
    for position, party in enumerate(parties):
        if matches[position].resident:
            continue
        for word in party.words:
            typed_by_line_and_word[position, word] = build_pasted_person(word, doors[position], party.phone, within)

    namesakes = find_former_namesakes(list(typed_by_line_and_word.values()), viewer, within)
    for (position, word), former in zip(typed_by_line_and_word, namesakes, strict=True):
        matches[position] = _add_former_namesakes(matches[position], word, former)
    return matches


def match_signups_to_residents(parties: Sequence[SignUpParty], within: str, viewer: Viewer) -> list[LineMatch]:
    """Match each pasted sign-up to the residents of a place whom the viewer may see."""
    doors = [find_typed_doors(party.door, within) for party in parties]
    door_ids = [{door.pk for door in line_doors} for line_doors in doors]

    wanted = Q(name_key__in={key for party in parties for key in _list_possible_names_in_line(party)})
    wanted |= Q(place__in={pk for ids in door_ids for pk in ids}, place__kind=Kind.DOOR)
    wanted |= Q(digits__in={party.phone for party in parties if party.phone})
    residents = (
        queries.list_current_residents()
        .filter(place_path__startswith=within)
        .alias(digits=phone.build_phone_digits_expression("phone"))
        .filter(wanted)
    )
    residents = residents.select_related("place__parent__parent__parent__parent").order_by("place_path", "pk")
    people = list(gate.filter_visible(residents, viewer, "search"))

    matches = [_match_pasted_line(party, people, ids) for party, ids in zip(parties, door_ids, strict=True)]
    return _ask_about_former_namesakes(parties, doors, matches, within, viewer)
