"""A simulation of ten years of rolls in two communities: no resident is lost, duplicated or mistaken for another.

People move, marry, die, are born, come back and have second homes; every roll is renumbered and may lack a column.
The import's questions are answered as by a worker who knows everybody.

The import matches each row to a `MatchResult`: its `person` is a record that certainly fits, its `ask` are doubtful
candidates, and `why` is the reason for the doubt. An empty result stands for a new person.
"""

from __future__ import annotations

import random
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from typing import NamedTuple
from unittest.mock import patch

import pytest

from mulin.core.gate import SYSTEM
from mulin.core.imports.journal import ImportJournal
from mulin.core.imports.roll.columns import PEOPLE
from mulin.core.imports.roll.people import PeopleImport
from mulin.core.imports.roll.resident_index import ResidentIndex
from mulin.core.people.actions import merge_people, record_departure
from mulin.core.people.matching.evidence import MatchDoubt, MatchResult
from mulin.core.people.matching.rows import PersonInRow
from mulin.core.people.models import Person
from mulin.core.places.models import Place
from mulin.core.spreadsheet import Sheet, read_spreadsheet
from mulin.core.spreadsheet.fields import guess_column_mapping
from tests.core.street_setup import NOW, Street, build

pytestmark = pytest.mark.django_db
NAMES = [f"{family}{given}" for family in "王李张" for given in ("芳", "桂芳", "桂英", "建国", "小明", "小红")]
COLUMNS = ["姓名", "门牌", "出生年份", "电话"]
FIRST_ROW_LINE = 2  # line 1 holds the headings


@dataclass(eq=False)
class Neighbour:
    """The true facts about a resident; `record` is the primary key of her `Person`, or 0 until she is registered."""

    name: str
    born: int
    phone: str
    homes: dict[str, str]  # doors by community
    record: int = 0

    def build_row(self, community: str) -> dict[str, str]:
        return {"姓名": self.name, "门牌": self.homes[community], "出生年份": str(self.born), "电话": self.phone}


Reply = tuple[Neighbour, str]  # a resident, and what the worker writes in her 同一位 ("same person") cell
Question = tuple[Neighbour, MatchResult]


class RowOutcome(NamedTuple):
    """What an import did with one row."""

    match: MatchResult
    is_rejected: bool
    new_person: Person | None  # the record that the row created, if any


@dataclass
class Town:
    """The true population, and the rolls that are made from it."""

    street: Street
    chance: random.Random
    everybody: list[Neighbour] = field(default_factory=list)
    gone: list[Neighbour] = field(default_factory=list)
    now: datetime = NOW
    steps: int = 0

    def get_place(self, community: str) -> Place:
        return self.street.gh if community == "GH" else self.street.yx

    def draw_door(self, community: str) -> str:
        building = self.chance.choice("34") if community == "GH" else "6"
        return f"{building}-{self.chance.randint(101, 999)}"

    def draw_phone(self) -> str:
        return f"139{self.chance.randint(0, 99999999):08}"

    def add_neighbour(self, community: str, born: int, door: str = "", phone: str = "") -> None:
        taken_names = {neighbour.name for neighbour in self.everybody + self.gone if neighbour.born == born}
        name = self.chance.choice([name for name in NAMES if name not in taken_names])
        homes = {community: door or self.draw_door(community)}
        self.everybody.append(Neighbour(name, born, phone or self.draw_phone(), homes))

    def simulate_event(self, year: int) -> None:
        """Let somebody arrive or return, or change the life of a resident whose record is up to date."""
        self.steps += 1
        neighbour = self.chance.choice(self.everybody)
        draw = self.chance.random()
        [community, *second_homes] = neighbour.homes

        if draw < 0.1:  # a child is born
            self.add_neighbour(community, year, neighbour.homes[community])
        elif draw < 0.2:  # an adult moves in
            self.add_neighbour(community, year - self.chance.randint(20, 80))
        elif draw >= 0.95:  # somebody comes back
            if self.gone:
                returning_index = self.chance.randrange(len(self.gone))
                self.everybody.append(self.gone.pop(returning_index))
        elif not second_homes and self.is_up_to_date(neighbour, community):
            self.change_life(neighbour, community, draw)

    def change_life(self, neighbour: Neighbour, community: str, draw: float) -> None:
        """Apply the change that `draw` selects. `simulate_event` passes on its own draw, from 0.2 up to 0.95."""
        other_community = "YX" if community == "GH" else "GH"
        if draw < 0.4:  # moves within the community
            neighbour.homes[community] = self.draw_door(community)
        elif draw < 0.5:  # moves in with somebody
            host = self.chance.choice(self.everybody)
            neighbour.homes[community] = host.homes.get(community) or self.draw_door(community)
        elif draw < 0.65:  # gets a new telephone number
            neighbour.phone = self.draw_phone()
        elif draw < 0.7:  # gets a second home
            neighbour.homes[other_community] = self.draw_door(other_community)
        elif draw < 0.8:  # moves to the other community
            self.leave(neighbour, self.draw_door(other_community), other_community, is_reported=True)
        else:  # leaves the town; from 0.9 on, nobody reports it
            self.leave(neighbour, door="", other_community=other_community, is_reported=draw < 0.9)

    def leave(self, neighbour: Neighbour, door: str, other_community: str, *, is_reported: bool) -> None:
        """Move a resident to the other community or, without a door, out of the town."""
        if is_reported:
            person = Person.objects.get(pk=neighbour.record)
            record_departure(person=person, on=self.now.date(), by=SYSTEM, now=self.now)

        if door:
            neighbour.homes = {other_community: door}
        else:
            self.everybody.remove(neighbour)
            self.gone.append(neighbour)

    def is_up_to_date(self, neighbour: Neighbour, community: str) -> bool:
        person = Person.objects.filter(pk=neighbour.record, birth_year=neighbour.born, phone=neighbour.phone).first()
        return person is not None and person.place_path.startswith(self.get_place(community).path)

    def import_roll(self, community: str) -> None:
        """Import this year's roll; rows that raise a question are imported again, if need be with every column."""
        people = [neighbour for neighbour in self.everybody if community in neighbour.homes]
        self.chance.shuffle(people)

        # Every column but the name is in the lot once, so it is left out with a chance of one in five.
        lot = ["", "", "门牌", "出生年份", "电话"]
        columns = [name for name in COLUMNS if self.chance.choice(lot) != name]
        if columns == ["姓名"]:  # a name alone cannot tell a newcomer from the one resident who has it
            columns.append("门牌")
        if self.chance.random() < 0.7:
            columns.insert(0, "编号")

        first_number = self.chance.randint(1, 9000)  # these are some of the people of a large community
        rows = [
            {**neighbour.build_row(community), "编号": str(number)}
            for number, neighbour in enumerate(people, start=first_number)
        ]
        questions = self.import_rows(community, columns, people, rows)
        self.settle_questions(community, columns, questions)

    def settle_questions(self, community: str, columns: list[str], questions: list[Question]) -> None:
        """Import the rejected rows of a roll with these `columns` again, with the worker's reply or further facts."""
        # A reply or a further column can raise a new question. Three more imports must be enough to settle all.
        for _round in range(3):
            with_same_columns = list[Reply]()
            with_all_columns = list[Reply]()
            for neighbour, match in questions:
                reply = "是" if self.is_same_person(neighbour, match, community) else "不是"
                was_refused_unmatched = match == MatchResult()  # as is a bare name that the list has several times
                needs_more_columns = match.why is MatchDoubt.SEVERAL and columns != COLUMNS
                asks_about_candidates = bool(match.ask)
                if was_refused_unmatched or needs_more_columns:
                    # Yes or no would settle nothing, so the worker adds the missing facts instead.
                    with_all_columns.append((neighbour, ""))
                elif asks_about_candidates:
                    # The import asks "is this the same person?", and the reply is all that it needs.
                    with_same_columns.append((neighbour, reply))
                else:
                    # The row fits `match.person` but was refused all the same, so the worker gives all that she has.
                    with_all_columns.append((neighbour, reply))

            questions = self.import_replies(community, columns, with_same_columns)
            questions += self.import_replies(community, COLUMNS, with_all_columns)
            columns = COLUMNS  # after the first round, the worker always gives every column

        assert not questions, questions

    def import_replies(self, community: str, columns: list[str], replies: list[Reply]) -> list[Question]:
        """Import rejected rows again, with the worker's replies beside them."""
        if not replies:
            return []

        people = [neighbour for neighbour, _reply in replies]
        rows = [{**neighbour.build_row(community), "同一位": reply} for neighbour, reply in replies]
        columns = [*(name for name in columns if name != "编号"), "同一位"]
        return self.import_rows(community, columns, people, rows)

    def is_same_person(self, neighbour: Neighbour, match: MatchResult, community: str) -> bool:
        """Return the worker's answer: whether the record that the import proposes is this neighbour's.

        Without candidates in `match.ask`, the proposal is `match.person`. For a second home she answers no even about
        the neighbour's own record, since the neighbour has not moved here; `check_new_record` then merges the two.
        """
        if not match.ask:
            return match.person is not None and match.person.pk == neighbour.record

        own_records = [candidate for candidate in match.ask if candidate.pk == neighbour.record]
        is_registered_here = any(record.path.startswith(self.get_place(community).path) for record in own_records)
        is_second_home = len(neighbour.homes) > 1 and not is_registered_here
        return bool(own_records) and not is_second_home

    def import_rows(
        self, community: str, columns: list[str], people: list[Neighbour], rows: list[dict[str, str]]
    ) -> list[Question]:
        """Import a list, check the record that each row got, and return the questions about the rejected rows.

        `people[i]` is the neighbour behind `rows[i]`.
        """
        outcomes = self.run_import(community, columns, rows)
        self.steps += len(rows)

        questions = list[Question]()
        for neighbour, row, (match, is_rejected, new_person) in zip(people, rows, outcomes, strict=True):
            if is_rejected:
                questions.append((neighbour, match))
            elif new_person is not None:
                self.check_new_record(neighbour, new_person, denied=row.get("同一位") == "不是")
            else:
                # Rows that are alike in every listed column cannot be told apart, so either one's record will do.
                records_with_same_facts = [
                    other.record
                    for other, other_row in zip(people, rows, strict=True)
                    if _list_facts(other_row, columns) == _list_facts(row, columns)
                ]
                assert match.person.pk in records_with_same_facts, f"{neighbour} was taken for {match.person}"

        return questions

    def run_import(self, community: str, columns: list[str], rows: list[dict[str, str]]) -> list[RowOutcome]:
        """Import a list as the desk does, and return the outcome of each row."""
        lines = [",".join(row[name] for name in columns) for row in rows]
        sheet = read_spreadsheet("\n".join([",".join(columns), *lines, ""]).encode())
        importer = PeopleImport(by=SYSTEM, now=self.now, community=self.get_place(community))

        last_pk = max(Person.records.values_list("pk", flat=True), default=0)
        matches, rejected_indexes = _check_rows_and_collect_matches(importer, sheet)
        importer.write(ImportJournal())

        # Each accepted row that matched nobody has created a record, and these were saved in the order of the rows.
        unassigned_people = list(Person.objects.filter(pk__gt=last_pk).order_by("pk"))
        outcomes = []
        for index, match in enumerate(matches):
            is_rejected = index in rejected_indexes
            has_created_record = not is_rejected and match.person is None
            new_person = unassigned_people.pop(0) if has_created_record else None
            outcomes.append(RowOutcome(match, is_rejected, new_person))

        assert unassigned_people == []
        return outcomes

    def check_new_record(self, neighbour: Neighbour, new_person: Person, *, denied: bool) -> None:
        """Note a neighbour's first record. Check that a second one could not be avoided, and merge it into the first.

        `denied` means that the worker answered 不是 ("not the same person").
        """
        assert new_person.name == neighbour.name

        if not neighbour.record:
            neighbour.record = new_person.pk
            return

        kept_person = Person.objects.get(pk=neighbour.record)
        taken_fields = list[str]()  # what the merged record takes from the new one
        has_second_home = len(neighbour.homes) != 1
        if not has_second_home:
            assert not _should_have_matched(kept_person, new_person, denied=denied), f"{neighbour} is registered twice"
            taken_fields = ["home", "phone"] if new_person.phone else ["home"]

        merge_people(keep=kept_person, other=new_person, taken=taken_fields, by=SYSTEM, now=self.now)


def _check_rows_and_collect_matches(importer: PeopleImport, sheet: Sheet) -> tuple[list[MatchResult], set[int]]:
    """Validate a list. Return the match of each row, in the order of the rows, and the indexes of the rejected rows."""
    # The plan does not hold the matches, so they are noted as the importer calls `match_row` for each row in turn.
    matches = list[MatchResult]()
    match_row = ResidentIndex.match_row

    def match_and_record(residents: ResidentIndex, person_in_row: PersonInRow, **options) -> MatchResult:
        matches.append(match_row(residents, person_in_row, **options))
        return matches[-1]

    with patch.object(ResidentIndex, "match_row", match_and_record):
        plan = importer.check(sheet, guess_column_mapping(PEOPLE, sheet.head))

    # A row that has only a name, which the list has several times (名单中有多位), is refused before it is matched. Each
    # such gap is filled with an empty result. The problems come in the order of the rows, so the earlier gaps are
    # already filled when an index is used.
    for problem in plan.problems:
        if "名单中有多位" in problem.what:
            matches.insert(problem.line - FIRST_ROW_LINE, MatchResult())

    rejected_indexes = {problem.line - FIRST_ROW_LINE for problem in plan.problems}
    return matches, rejected_indexes


def _should_have_matched(kept_person: Person, new_person: Person, *, denied: bool) -> bool:
    """Return whether the import had enough to recognise a resident: the same telephone, or the same door.

    A mother and a daughter may share a name and a door. So the door alone is not enough after the worker has said
    "not the same person", if the old record has no year of birth by which to tell.
    """
    has_same_phone = new_person.phone != "" and new_person.phone == kept_person.phone
    has_same_door = new_person.place_id == kept_person.place_id
    may_be_namesake = denied and kept_person.birth_year is None
    return has_same_phone or (has_same_door and not may_be_namesake)


def _list_facts(row: dict[str, str], columns: list[str]) -> list[str]:
    return [row[name] for name in columns if name != "编号"]


def simulate_town(seed: int, years: int, people: int) -> int:
    """Run the simulation and return the number of events and imported rows."""
    town = Town(build(), random.Random(seed))
    for number in range(people):
        town.add_neighbour("GH" if number % 2 else "YX", town.chance.randint(1930, 2015))

    for year in range(years):
        for community in ("GH", "YX"):
            town.import_roll(community)

        for _event in range(people // 5):
            town.simulate_event(NOW.year + year)

        town.now += timedelta(days=365)
        neighbours_by_pk = {neighbour.record: neighbour for neighbour in town.everybody if neighbour.record}
        people_by_pk = {person.pk: person for person in Person.objects.filter(pk__in=neighbours_by_pk)}

        registered_count = sum(neighbour.record > 0 for neighbour in town.everybody)
        assert len(neighbours_by_pk) == registered_count  # no two neighbours share a record
        assert len(people_by_pk) == registered_count  # no record is lost
        for pk, person in people_by_pk.items():
            assert person.name == neighbours_by_pk[pk].name
            assert person.birth_year in {None, neighbours_by_pk[pk].born}

    return town.steps


@pytest.mark.full
def test_no_resident_is_lost_duplicated_or_mistaken_in_ten_years() -> None:
    step_count = simulate_town(seed=0, years=10, people=120)
    assert step_count > 1000


@pytest.mark.soak
@pytest.mark.parametrize("seed", range(1, 100))
def test_simulation_holds_for_many_seeds(seed: int) -> None:
    simulate_town(seed=seed, years=10, people=150)
