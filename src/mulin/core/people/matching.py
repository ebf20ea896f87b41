"""Matching a line of a list with a registered person.

The name leads to those who may be meant; year of birth, door and telephone say whether one of them is. A number that
the list gives her helps where the name agrees and decides nothing alone. What is not known speaks neither for nor
against anybody. Where two answers are possible, the answer is a question.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Collection, Iterable
from dataclasses import dataclass
from enum import StrEnum
from typing import NamedTuple

from mulin.core.places.queries import community_path


class Said(NamedTuple):
    """What a row says of somebody. Names are in normal form, telephones only digits; what is not said is empty.

    `path` is her door, or the building or community when no door is said. `number` begins with the list it belongs to:
    `BG/GH/#A001`. `same` answers an earlier question: she is the one who was asked about, or she is not.
    `shared_phone`: so many people have her telephone, as in a care home, that it does not say who she is.
    """

    name: str
    path: str
    year: int | None = None
    phone: str = ""
    number: str = ""
    same: bool | None = None
    shared_phone: bool = False


class Known(NamedTuple):
    """What is registered of somebody, written like `Said`; `since` is the year she was registered.

    Who has two records that were merged is known twice, with one `pk`.
    """

    pk: int
    name: str
    path: str
    year: int | None = None
    phone: str = ""
    number: str = ""
    left: bool = False
    since: int = 9999


class Why(StrEnum):
    """What a question is about."""

    SEVERAL = "several"  # more than one may be meant
    MOVED = "moved"  # the same name behind another door
    PHONE = "phone"  # the same name with another telephone
    YEAR = "year"  # another year of birth
    RENAMED = "renamed"  # another name, and the rest agrees
    NUMBER = "number"  # her number belongs to another name
    LEFT = "left"  # registered as gone
    ELSEWHERE = "elsewhere"  # registered in another community
    UNASKED = "unasked"  # answered with "not the same", but the row fits somebody who was not asked about


@dataclass(frozen=True)
class Answer:
    """A registered person; or somebody new, when all is empty; or a question about those who may be meant."""

    person: Known | None = None
    ask: tuple[Known, ...] = ()
    why: Why | None = None


class Listed:
    """Who else is on the list: whoever is there with her own door or telephone is not meant by another row.

    `names` holds each name behind the path of its community. `bare` is a list that knows people by their names alone:
    it has neither doors nor years of birth.
    """

    def __init__(self, names: Iterable[str] = (), *, bare: bool = False) -> None:
        self.names, self.bare = frozenset(names), bare
        self._rows = Counter[Said]()
        self._of: dict[str, set[Said]] = defaultdict(set)
        self._years: dict[tuple[str, str], set[int | None]] = defaultdict(set)
        self._phones: dict[tuple[str, str], set[str]] = defaultdict(set)

    def add(self, said: Said) -> None:
        """Note what a row says; needed only where a community has the name more than once."""
        told = _without_count(said)
        self._rows[told] += 1
        self._of[keys(said)[0]].add(told)
        for fact in (door_of(said.path), said.phone):
            if fact:
                self._years[said.name, fact].add(said.year)
        if door_of(said.path) and said.phone:
            self._phones[said.name, said.path].add(said.phone)

    def alone(self, said: Said) -> bool:
        """Whether no row of that name says anything else."""
        return len(self._of.get(keys(said)[0], ())) < 2

    def twice(self, said: Said) -> bool:
        """Whether another row says exactly the same: of one person, or of two whom it does not tell apart."""
        return self._rows[_without_count(said)] > 1

    def shares(self, said: Said) -> bool:
        """Whether two of one name are behind her door or share her telephone, told apart by their years."""
        return any(len(self._years.get((said.name, fact), ())) > 1 for fact in (door_of(said.path), said.phone) if fact)

    def shares_door(self, said: Said) -> bool:
        """Whether two of one name are behind her door, told apart by their telephones."""
        return len(self._phones.get((said.name, door_of(said.path)), ())) > 1

    def has_name(self, one: Known) -> bool:
        """Whether a row of her community bears her name."""
        return community_path(one.path) + one.name in self.names

    def has(self, one: Known, said: Said) -> bool:
        """Whether another row than this one is about that person."""
        if one.name != said.name:
            return self.has_name(one)
        other_year = _agree(said.year, one.year) < 0
        return any(
            (other_year or _agree(fact, mine) < 0) and any(_agree(year, one.year) >= 0 for year in years)
            for fact, mine in ((door_of(one.path), door_of(said.path)), (one.phone, said.phone))
            if (years := self._years.get((one.name, fact)))
        )


def _without_count(said: Said) -> Said:
    number = said.number and not counts_rows(said.number) and said.number
    return said._replace(number=number or "", same=None)


ALONE = Listed()


class _Facts(NamedTuple):
    """Whether each fact agrees (1), contradicts (-1), or is not known of both (0)."""

    year: int
    door: int
    phone: int
    number: int

    @property
    def weight(self) -> int:
        """How well they fit. Years do not change; a number only decides between those who fit equally well."""
        return 3 * self.year + 2 * (self.door + self.phone) + self.number


def match(said: Said, known: Iterable[Known], listed: Listed = ALONE) -> Answer:
    """Say who is meant.

    Parameters
    ----------
    said
        The row.
    known
        Registered people who may be meant: those whom `candidates.Candidates` finds for the row.
    listed
        The whole list.

    Examples
    --------
    >>> wang = Known(1, "王桂芳", "BG/GH/3/201/", 1944)
    >>> match(Said("王桂芳", "BG/GH/3/201/", phone="13800001234"), [wang]).person.pk
    1
    >>> str(match(Said("王桂芳", "BG/GH/4/101/", 1944), [wang]).why)
    'moved'
    >>> match(Said("李建国", "BG/GH/3/201/", 1951), [wang])
    Answer(person=None, ask=(), why=None)

    """
    return _denied(said, list(known), listed) if said.same is False else _match(said, known, listed)


def _denied(said: Said, known: list[Known], listed: Listed) -> Answer:
    """不是 holds for those whom the row leads to a question about, and for a namesake who only shares its door.

    It may not have been said of anybody else whom the row fits, so that is a new question.
    """
    certain = [one for one in known if _says_all(said, one) or _beyond_question(said, one)]
    if (answer := _match(said, certain, listed)) != Answer():
        return answer
    plain = said._replace(same=None)
    asked = {one.pk for one in _match(plain, known, listed).ask}
    she = _match(plain, [one for one in known if one.pk not in asked], listed).person
    if she is None or she.pk < 0:
        return Answer()
    facts = _compare(said, she)
    return Answer(ask=(she,), why=Why.UNASKED) if facts.phone > 0 or min(facts.door, facts.year) > 0 else Answer()


def _match(said: Said, known: Iterable[Known], listed: Listed) -> Answer:
    sure: list[_Fit] = []
    likely: list[_Fit] = []
    asked: list[_Fit] = []
    for one in known:
        if one.name != said.name and _agree(said.year, one.year) < 0:
            continue  # somebody else of the household
        facts = _compare(said, one)
        verdict = _verdict(said, one, facts, listed)
        if verdict is True or verdict is False:
            (sure if verdict else likely).append(_Fit(facts.weight, one))
        elif verdict is not None:
            asked.append(_Fit(facts.weight, one, verdict))
    if sure:
        return Answer(sure[0].one) if len(sure) == 1 else _one_of(_best(sure))
    if not likely and not asked:
        return Answer()
    alone = listed.alone(said)
    agreeing = [fit for fit in likely if fit.weight > 0]
    numbered = [fit for fit in likely if alone and said.number and fit.one.number == said.number]
    return _choose(said, _best(agreeing) or numbered or likely, asked, alone=alone)


class _Fit(NamedTuple):
    """Somebody who may be meant, how well she fits, and what would have to be asked."""

    weight: int
    one: Known
    why: Why = Why.SEVERAL


def _best(fits: list[_Fit]) -> list[_Fit]:
    best = max((fit.weight for fit in fits), default=0)
    return [fit for fit in fits if fit.weight == best]


def _one_of(fits: list[_Fit], *, sure: bool = True) -> Answer:
    """The one person; several, or one who is not sure, are a question. Who has two records is one."""
    people = {fit.one.pk: fit for fit in sorted(fits, key=lambda fit: fit.weight)}
    if len(people) > 1:
        return Answer(ask=tuple(fit.one for fit in reversed(people.values())), why=Why.SEVERAL)
    for fit in people.values():
        return Answer(fit.one) if sure else Answer(ask=(fit.one,), why=fit.why)
    return Answer()


def _choose(said: Said, likely: list[_Fit], asked: list[_Fit], *, alone: bool) -> Answer:
    """Without a door or telephone that agrees, she is only who is the one person and the one row of that name."""
    same_name = [fit for fit in asked if fit.one.name == said.name]
    certain = {fit.one.pk for fit in likely}
    if len(certain) == 1 and (alone or said.same) and {fit.one.pk for fit in same_name} <= certain:
        return _one_of(likely)
    questions = likely + (same_name or asked)
    return _one_of(_best(questions) if said.same else questions, sure=bool(said.same))


def _verdict(said: Said, one: Known, facts: _Facts, listed: Listed) -> bool | Why | None:
    """Whether it is she, as far as the rest of the list allows."""
    verdict = _one_name(said, one, facts) if one.name == said.name else _other_name(said, one, facts)
    if verdict is True:
        if facts.weight <= 0 and listed.has(one, said):  # her door here, her telephone in another row
            return Why.PHONE if facts.phone < 0 else Why.MOVED
        either = listed.shares(said) or (facts.phone <= 0 and listed.shares_door(said))
        return Why.SEVERAL if facts.year == 0 and either else True
    came_back = verdict is Why.LEFT and facts.phone > 0  # whoever has her name at her old door now is another
    if verdict is None or (listed.has(one, said) and not came_back):
        return None
    return False if verdict is Why.PHONE and listed.bare else verdict


def _one_name(said: Said, one: Known, facts: _Facts) -> bool | Why | None:
    """Somebody of the same name: it is she (True), it is if nobody else is (False), a question, or somebody else."""
    agrees, against = max(facts.door, facts.phone, facts.number) > 0, (facts.door < 0) + (facts.phone < 0)
    nothing_else = (said.path, said.year, said.phone) == (one.path, one.year, one.phone)
    if one.left:
        return Why.LEFT if facts.year >= 0 and (agrees or facts.year > against - 1) else None
    if community_path(one.path) != community_path(said.path):
        return Why.ELSEWHERE if facts.year >= 0 and max(facts.phone, facts.number) > 0 else None
    if facts.year < 0:
        return Why.YEAR if agrees else None
    own_number = facts.number > 0 and not counts_rows(said.number)
    if nothing_else or facts.door > 0 or facts.phone > 0 or (own_number and against <= facts.year + 1):
        return True
    if against > facts.year + 1:
        return None
    why = (
        Why.MOVED if facts.door < 0 or facts.number < 0 else Why.PHONE if facts.phone < 0 and facts.year == 0 else None
    )
    return False if why is None or facts.number > 0 else why


def _other_name(said: Said, one: Known, facts: _Facts) -> Why | None:
    """Whether somebody of another name may be meant: a slip of the pen, a new name, a number that was hers.

    `candidates._likenesses` must let everybody through who is asked about here.
    """
    if facts.year < 0 or one.left or community_path(one.path) != community_path(said.path):
        return None
    if facts.number > 0 and not counts_rows(said.number):
        return Why.NUMBER
    agree = facts.year + facts.door + (0 if said.shared_phone else facts.phone)
    all_three, two = 3, 2
    slip = agree == two and min(facts) >= 0 and alike(said.name, one.name)
    return Why.RENAMED if agree == all_three or slip else None


def is_institution(names: Collection[str]) -> bool:
    """Whether the people who have one telephone are too many, or of too many families, to be a household.

    >>> is_institution(["王建国", "李桂芳", "王小明", "王小红", "赵秀兰"]), is_institution(list("王李赵孙周"))
    (False, True)
    """
    return len(names) >= 8 or (len(names) >= 5 and len({name[:1] for name in names}) >= 4)


def alike(one: str, other: str) -> bool:
    """Whether two names differ in one character, or one has a character more.

    >>> alike("王桂芳", "王桂英"), alike("王桂芳", "王芳"), alike("王桂芳", "李建国"), alike("王芳", "李芳芳")
    (True, True, False, False)
    """
    short, long = sorted((one, other), key=len)
    if len(long) == len(short):
        return sum(a != b for a, b in zip(short, long, strict=True)) == 1
    return len(long) == len(short) + 1 and any(long[:at] + long[at + 1 :] == short for at in range(len(long)))


def counts_rows(number: str) -> bool:
    """Whether a number only says which row it is: the next list gives it to somebody else.

    >>> [counts_rows(number) for number in ("BG/GH/#17", "BG/GH/#A017", "BG/GH/#20230017")]
    [True, False, False]
    """
    plain = number.rpartition("#")[2]
    return len(plain) <= 5 and plain.isdecimal() and plain[0] != "0"


def keys(one: Said | Known) -> list[str]:
    """By what she is looked for: name in her community, telephone with name, number; the name alone if she left.

    >>> keys(Said("王桂芳", "BG/GH/3/201/", phone="110"))
    ['BG/GH/王桂芳', '110王桂芳', '王桂芳']
    """
    anywhere = one.name if isinstance(one, Said) or one.left else ""
    here, by_phone = community_path(one.path) + one.name, one.phone and one.phone + one.name
    return list(filter(None, (here, by_phone, one.number, anywhere)))


def _compare(said: Said, one: Known) -> _Facts:
    born = one.year or (-1 if said.year and said.year > one.since else None)  # nobody is born after her registration
    same_list = said.number.partition("#")[0] == one.number.partition("#")[0]
    return _Facts(
        year=_agree(said.year, born),
        door=_agree_on_door(said.path, one.path),
        phone=_agree(said.phone, one.phone),
        number=max(_agree(said.number, one.number), -1 if same_list and not counts_rows(said.number) else 0),
    )


def _agree(one: object, other: object) -> int:
    if not one or not other:
        return 0
    return 1 if one == other else -1


def _agree_on_door(one: str, other: str) -> int:
    """A building neither agrees with a door in it nor contradicts it."""
    if one == other:
        return 1 if door_of(one) else 0
    return 0 if one.startswith(other) or other.startswith(one) else -1


def door_of(path: str) -> str:
    """The path of a door or building; empty for a whole community."""
    return path if community_path(path) != path else ""


def _says_all(said: Said, one: Known) -> bool:
    """Whether all that the row says is registered of her: then she came in with an earlier copy of the list."""
    wanted = (bool(said.year), bool(door_of(said.path)), bool(said.phone))
    return one.name == said.name and _compare(said, one)[:3] == wanted


def _beyond_question(said: Said, one: Known) -> bool:
    """Whether name, year and telephone are those of a resident here. Nobody asks about her, so 不是 meant another."""
    here = one.pk > 0 and not one.left and community_path(one.path) == community_path(said.path)
    return here and one.name == said.name and min(_agree(said.year, one.year), _agree(said.phone, one.phone)) > 0
