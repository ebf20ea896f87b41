"""Ten years of rolls of two communities: nobody is lost, nobody is there twice, nobody turns into somebody else.

People move, marry, die, are born, come back and have second homes; every roll is numbered anew and may lack a column.
What the import asks is answered as a worker would who knows everybody.
"""

from __future__ import annotations

import random
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from unittest.mock import patch

import pytest

from mulin.core.gate import SYSTEM
from mulin.core.imports.journal import ImportJournal
from mulin.core.imports.roll.columns import PEOPLE
from mulin.core.imports.roll.people import PeopleImport
from mulin.core.imports.roll.resident_index import ResidentIndex
from mulin.core.people.actions import merge_people, record_departure
from mulin.core.people.match_rows import PersonInRow
from mulin.core.people.matching import MatchDoubt, MatchResult
from mulin.core.people.models import Person
from mulin.core.places.models import Place
from mulin.core.spreadsheet import read_spreadsheet
from mulin.core.spreadsheet.fields import guess_column_mapping
from tests.core.street_setup import NOW, Street, build

pytestmark = pytest.mark.django_db
NAMES = [f"{family}{given}" for family in "王李张" for given in ("芳", "桂芳", "桂英", "建国", "小明", "小红")]
COLUMNS = ["姓名", "门牌", "出生年份", "电话"]


@dataclass(eq=False)
class Neighbour:
    """Somebody as she really is; `record` is the key of her row once she is registered."""

    name: str
    born: int
    phone: str
    homes: dict[str, str]  # doors by community
    record: int = 0

    def row(self, community: str) -> dict[str, str]:
        return {"姓名": self.name, "门牌": self.homes[community], "出生年份": str(self.born), "电话": self.phone}


Told = tuple[Neighbour, str]  # somebody, and whether she is the one who was asked about
Asked = tuple[Neighbour, MatchResult]


@dataclass
class Town:
    """The truth, and the rolls that are made from it."""

    street: Street
    chance: random.Random
    everybody: list[Neighbour] = field(default_factory=list)
    gone: list[Neighbour] = field(default_factory=list)
    now: datetime = NOW
    steps: int = 0

    def place(self, community: str) -> Place:
        return self.street.gh if community == "GH" else self.street.yx

    def door(self, community: str) -> str:
        return f"{self.chance.choice('34') if community == 'GH' else '6'}-{self.chance.randint(101, 999)}"

    def phone(self) -> str:
        return f"139{self.chance.randint(0, 99999999):08}"

    def add(self, community: str, born: int, door: str = "", phone: str = "") -> None:
        taken = {one.name for one in self.everybody + self.gone if one.born == born}
        name = self.chance.choice([name for name in NAMES if name not in taken])
        homes = {community: door or self.door(community)}
        self.everybody.append(Neighbour(name, born, phone or self.phone(), homes))

    def happen(self, year: int) -> None:
        """One thing that happens to somebody whose record is up to date."""
        self.steps += 1
        one = self.chance.choice(self.everybody)
        what = self.chance.random()
        [community, *second] = one.homes
        other = "YX" if community == "GH" else "GH"
        if what < 0.2:
            child = what < 0.1
            self.add(community, year if child else year - self.chance.randint(20, 80), child * one.homes[community])
        elif what >= 0.95:
            self.everybody += [self.gone.pop(self.chance.randrange(len(self.gone)))] if self.gone else []
        elif second or not self.up_to_date(one, community):
            return
        elif what < 0.4:
            one.homes[community] = self.door(community)
        elif what < 0.5:  # she moves in with somebody
            one.homes[community] = self.chance.choice(self.everybody).homes.get(community) or self.door(community)
        elif what < 0.65:
            one.phone = self.phone()
        elif what < 0.7:
            one.homes[other] = self.door(other)
        else:
            self.leave(one, self.door(other) if what < 0.8 else "", other, told=what < 0.9)

    def leave(self, one: Neighbour, door: str, other: str, *, told: bool) -> None:
        """She moves to the other community, or out of the town; not every worker hears of it."""
        if told:
            record_departure(person=Person.objects.get(pk=one.record), on=self.now.date(), by=SYSTEM, now=self.now)
        if door:
            one.homes = {other: door}
        else:
            self.everybody.remove(one)
            self.gone.append(one)

    def up_to_date(self, one: Neighbour, community: str) -> bool:
        row = Person.objects.filter(pk=one.record, birth_year=one.born, phone=one.phone).first()
        return row is not None and row.place_path.startswith(self.place(community).path)

    def roll(self, community: str) -> None:
        """Bring in this year's roll; who is asked about comes in with a second list that has every column."""
        people = [one for one in self.everybody if community in one.homes]
        self.chance.shuffle(people)
        columns = [name for name in COLUMNS if name != self.chance.choice(["", "", "门牌", "出生年份", "电话"])]
        if columns == ["姓名"]:  # by her name alone nobody can tell a newcomer from the one resident who has it
            columns.append("门牌")
        if self.chance.random() < 0.7:
            columns.insert(0, "编号")

        first = self.chance.randint(1, 9000)  # these are some of the people of a large community
        rows = [{**one.row(community), "编号": str(at)} for at, one in enumerate(people, start=first)]
        asked = self.bring(community, columns, people, rows)
        for _round in range(3):
            answered = list[Told]()
            more = list[Told]()
            for one, answer in asked:
                same = "是" if self.is_she(one, answer, community) else "不是"
                if answer == MatchResult() or (answer.why is MatchDoubt.SEVERAL and columns != COLUMNS):
                    more.append((one, ""))
                else:
                    (answered if answer.ask else more).append((one, same))

            asked = self.again(community, columns, answered) + self.again(community, COLUMNS, more)
            columns = COLUMNS

        assert not asked, asked

    def again(self, community: str, columns: list[str], told: list[Told]) -> list[Asked]:
        """Bring in rows that came back, with what the worker wrote beside them."""
        rows = [{**one.row(community), "同一位": same} for one, same in told]
        columns = [*(name for name in columns if name != "编号"), "同一位"]
        return self.bring(community, columns, [one for one, _same in told], rows) if told else []

    def is_she(self, one: Neighbour, answer: MatchResult, community: str) -> bool:
        if not answer.ask:
            return answer.person is not None and answer.person.pk == one.record
        second_home = len(one.homes) > 1 and not any(
            known.path.startswith(self.place(community).path) for known in answer.ask if known.pk == one.record
        )
        return not second_home and one.record in {known.pk for known in answer.ask}

    def bring(
        self, community: str, columns: list[str], people: list[Neighbour], rows: list[dict[str, str]]
    ) -> list[Asked]:
        """Import a list as the desk does, and look whom it took everybody for; gives who was asked about."""
        text = "\n".join([",".join(columns), *(",".join(row[name] for name in columns) for row in rows), ""])
        sheet = read_spreadsheet(text.encode())
        job = PeopleImport(by=SYSTEM, now=self.now, community=self.place(community))
        answers = list[MatchResult]()
        meant = ResidentIndex.match_row

        def heard(residents: ResidentIndex, said: PersonInRow, *, gone: bool) -> MatchResult:
            answers.append(meant(residents, said, gone=gone))
            return answers[-1]

        last = max(Person.records.values_list("pk", flat=True), default=0)
        with patch.object(ResidentIndex, "match_row", heard):
            plan = job.check(sheet, guess_column_mapping(PEOPLE, sheet.head))
        job.write(ImportJournal())
        new = list(Person.objects.filter(pk__gt=last).order_by("pk"))
        self.steps += len(rows)
        for problem in plan.problems:
            if "名单中有多位" in problem.what:  # refused before anybody is looked for
                answers.insert(problem.line - 2, MatchResult())
        asked = {problem.line - 2 for problem in plan.problems}
        for at, (one, answer) in enumerate(zip(people, answers, strict=True)):
            if at in asked:
                continue
            if answer.person is not None:
                alike = [
                    who.record
                    for who, row in zip(people, rows, strict=True)
                    if _facts(row, columns) == _facts(rows[at], columns)
                ]
                assert answer.person.pk in alike, f"{one} was taken for {answer.person}"
            else:
                self.registered(one, new.pop(0), denied=rows[at].get("同一位") == "不是")
        assert new == []
        return [(people[at], answers[at]) for at in sorted(asked)]

    def registered(self, one: Neighbour, row: Person, *, denied: bool) -> None:
        """A second record is made where she has a second home, or where the list says nothing that tells it is she.

        After 不是 a door alone does not tell that: a mother and a daughter may share a name and a door.
        """
        assert row.name == one.name

        if not one.record:
            one.record = row.pk
            return

        kept = Person.objects.get(pk=one.record)
        taken = list[str]()
        if len(one.homes) == 1:
            agree = [name for name in ("place_id", "phone") if getattr(kept, name) == getattr(row, name) != ""]
            assert not agree or (denied and kept.birth_year is None and agree == ["place_id"]), (
                f"{one} is registered twice"
            )
            taken = ["home", *(["phone"] if row.phone else [])]

        merge_people(keep=kept, other=row, taken=taken, by=SYSTEM, now=self.now)


def _facts(row: dict[str, str], columns: list[str]) -> list[str]:
    return [row[name] for name in columns if name != "编号"]


def live(seed: int, years: int, people: int) -> int:
    town = Town(build(), random.Random(seed))  # noqa: S311
    for number in range(people):
        town.add("GH" if number % 2 else "YX", town.chance.randint(1930, 2015))

    for year in range(years):
        for community in ("GH", "YX"):
            town.roll(community)

        for _event in range(people // 5):
            town.happen(NOW.year + year)

        town.now += timedelta(days=365)
        here = {one.record: one for one in town.everybody if one.record}
        rows = {row.pk: row for row in Person.objects.filter(pk__in=here)}

        assert len(here) == len(rows) == sum(one.record > 0 for one in town.everybody)
        assert all(row.name == here[pk].name and row.birth_year in {None, here[pk].born} for pk, row in rows.items())

    return town.steps


@pytest.mark.full
def test_nobody_is_lost_doubled_or_somebody_else() -> None:
    assert live(seed=0, years=10, people=120) > 1000


@pytest.mark.soak
@pytest.mark.parametrize("seed", range(1, 100))
def test_many_towns(seed: int) -> None:
    live(seed=seed, years=10, people=150)
