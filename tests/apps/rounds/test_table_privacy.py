"""A table picks nobody by ethnic group, logs what it tells, and deletes nothing early or of somebody else."""

from __future__ import annotations

from datetime import date

import pytest
from django.utils import timezone

from mulin.apps.rounds.actions.imports import import_table
from mulin.apps.rounds.actions.rounds import RoundTerms, set_round_closed
from mulin.apps.rounds.models import Round
from mulin.apps.rounds.queries.import_plan import CellChange, RowChange
from mulin.apps.rounds.queries.targets import Target
from mulin.apps.rounds.rules.questions import RoundQuestion, dump_questions
from mulin.core.access.models import Look
from mulin.core.gate import SYSTEM
from mulin.core.people.models import Person
from mulin.core.people.personal_data import collect_personal_data
from tests.new_street import NewStreet, street

__all__ = ["street"]

GROUP = RoundQuestion("group", "text", "民族", optional=True)


def build_target(person: Person) -> Target:
    return Target(person.place_path, person_id=person.pk)


@pytest.fixture
def table(street: NewStreet) -> Round:
    groups = {"贺敏": "回族", "段建军": "汉族", "高立群": ""}
    rows = [RowChange(build_target(street.people[name]), [CellChange(GROUP, group)]) for name, group in groups.items()]
    terms = RoundTerms(title="补贴申报", purpose="申报", questions=[GROUP], due_on=date(2027, 6, 30), keep_months=3)
    return import_table(
        community_path=street.community.path,
        target_kind="people",
        terms=terms,
        rows=rows,
        by=SYSTEM,
        now=timezone.now(),
    )


@pytest.mark.both_databases
@pytest.mark.parametrize("fact", ["", "ethnicity"])
def test_an_ethnic_group_is_shown_but_picks_nobody(street: NewStreet, table: Round, fact: str) -> None:
    Round.objects.update(stored_questions=dump_questions([RoundQuestion("group", "text", "民族", fact=fact)]))
    for name, group in (("贺敏", "回族"), ("段建军", "汉族")):
        Person.objects.filter(name=name).update(ethnicity=group)

    page = street.open(f"/desk/rounds/{table.uuid}/?is.group=(filled)&sort=by_group&by=group")
    assert [words in page.text for words in ("回族", "汉族", "已填写 2", "高立群")] == [True, True, True, False]
    for query in ("?is.group=回族", "?q=回族"):
        assert "贺敏" not in page.open(query).text
    for query in ("?column=group", "?do=print&parts=group"):
        assert "回族" not in page.open(query).text


def test_a_count_of_one_resident_is_logged(street: NewStreet, table: Round) -> None:
    look_count = Look.objects.count()
    street.open(f"/desk/rounds/{table.uuid}/?column=group&q=贺敏")
    assert Look.objects.count() == look_count + 1


def test_ending_a_table_early_deletes_nothing_sooner(table: Round) -> None:
    for keep_until in (date(2027, 9, 30), None):  # a round of an earlier version has none
        Round.objects.update(keep_until=keep_until, closed_at=None)
        set_round_closed(round_=table, closed=True, by=SYSTEM, now=timezone.now())
        assert Round.objects.get().keep_until == keep_until


def test_a_line_with_her_name_at_another_door_is_not_hers(street: NewStreet, table: Round) -> None:
    for door in ("3-101", "住女儿家", ""):
        table.stops.create(place=street.community, typed_name="陆文华", typed_door=door)

    copy = str(collect_personal_data(street.people["陆文华"]))
    assert ("3-101" in copy, "住女儿家" in copy, copy.count("补贴申报")) == (False, True, 2)
