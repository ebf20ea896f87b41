"""The subjects of a form's rows (people, households or other records), each with its values in Chinese.

A fact is a field of the roll, the register of residents. A mark is a yes/no fact such as 残疾 (disabled), and may have
a detail such as the grade. Each column of a form has a source, a string that says what fills it:

- `FACT`, as in "fact:phone": the resident's own fact.
- `HEAD`, as in "head:phone": that of the head of the resident's household. Other `RELATIVES` are alike.
- `MEMBER`, as in "member:phone": that of a household member who is listed on the resident's form.
- `OR_NO` and a mark's key: the mark, with 否 (no) where none is recorded.
- `IS`, as in "is:sex:female": whether the resident meets a condition on sex or age.
- `MARKS`: all the resident's marks.
- `TABLE`: a column of one of the community's own tables.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import date
from itertools import product
from uuid import UUID

from django.urls import reverse
from django.utils.translation import gettext_noop

from mulin.apps.sheets.queries.form_loading import OpenForm
from mulin.apps.sheets.rules.labels import is_value_within_condition
from mulin.apps.sheets.rules.relatives import Member, find_relative
from mulin.apps.sheets.rules.setup import (
    FACT,
    HEAD,
    HOUSEHOLD_SERIAL,
    IS,
    MARKS,
    MEMBER,
    OR_NO,
    RELATIVES,
    TABLE,
    RowMode,
    SlotAssignment,
)
from mulin.apps.sheets.rules.value_formats import NotRecorded, Value, Word
from mulin.core.exports.row_sources import RowQuery, RowSource
from mulin.core.people import facts
from mulin.core.people.access_log import log_person_access
from mulin.core.people.facts import Fact, FactType
from mulin.core.people.models import Person
from mulin.core.places.parent_areas import AREA_LABELS
from mulin.core.places.queries import get_community_path

PURPOSE = gettext_noop("填写上级的表格")
DETAIL = ".detail"
_OWN = (FACT, OR_NO, IS, MARKS)  # the sources about the row's own resident
_SPOUSE_BY_SEX: dict[object, tuple[str, ...]] = {"male": ("夫", "丈夫"), "female": ("妻", "妻子")}
PLACE_FACTS = ("address", *AREA_LABELS, "community", "grid", "compound", "building", "entrance", "door")
_HOUSEHOLD_FACTS = (*PLACE_FACTS, "household_size")


@dataclass
class RowSubject:
    """The person or record that one form row is about, with its values and everybody whose data it shows."""

    label: str = ""
    url: str = ""
    values: dict[str, Value] = field(default_factory=dict)
    people: tuple[UUID, ...] = ()
    person: Person | None = None
    refused_sources: set[str] = field(default_factory=set)  # empty because consent to calls was withdrawn


def build_empty_row_for_person(person: Person) -> RowSubject:
    """Return a form row's data for a resident, with name and link but no values yet."""
    url = reverse("people:person", args=[person.uuid])
    return RowSubject(label=person.name, url=url, people=(person.uuid,), person=person)


def sort_in_roll_order(people: Iterable[Person]) -> list[Person]:
    """Sort people by community and then in roll order, which puts newcomers at the end."""
    return sorted(people, key=lambda person: (get_community_path(person.place_path), person.pk))


def get_fact_word(fact: Fact) -> Word:
    """Return the spellings of a yes/no resident field's name, to match against a form's list of categories."""
    names = [heading for heading in fact.headings if not heading.startswith("是否")]
    names = names or [fact.headings[0].removeprefix("是否")]
    return Word(names[0], tuple(names))


def list_withheld_form_fields(opened: OpenForm) -> set[str]:
    """Return the keys of form fields left empty because the viewer may not read them or the list is public."""
    if opened.listed_table and opened.setup.wall:  # Mulin cannot tell what a community's own column holds
        return {slot.key for slot in opened.slots if opened.setup.get(slot).fact}
    if opened.setup.mode in {RowMode.RECORDS, RowMode.COUNTS}:  # these do not show a resident's facts
        return set()

    is_posted_publicly = opened.setup.wall  # as on a notice wall
    withheld_slot_keys = set()
    for slot in opened.slots:
        assignment = opened.setup.get(slot)
        # `MARKS` names no single fact. The catalogue's entry "mark" stands for all marks together.
        fact_key = "mark" if assignment.source == MARKS else assignment.fact
        fact = opened.catalogue.get(fact_key)  # the catalogue holds only the facts that the viewer may read
        if fact_key and (fact is None or (is_posted_publicly and fact.is_withheld_from_walls)):
            withheld_slot_keys.add(slot.key)

        is_from_table = assignment.source.startswith(TABLE)
        if is_from_table and (is_posted_publicly or assignment.source not in opened.table_columns):
            withheld_slot_keys.add(slot.key)
    return withheld_slot_keys


def _list_sources(opened: OpenForm, *prefixes: str) -> set[str]:
    """Return the form's sources that begin with one of the prefixes and are not withheld."""
    withheld = list_withheld_form_fields(opened)
    sources = {opened.setup.get(slot).source for slot in opened.slots if slot.key not in withheld}
    return {source for source in sources if source.startswith(prefixes)}


def _list_named_fact_keys(opened: OpenForm, sources: Collection[str]) -> set[str]:
    """Return the keys of the facts that these sources name, such as "sex" for "is:sex:female"."""
    keys = {SlotAssignment(source=source).fact for source in sources if source != MARKS}
    if MARKS in sources:
        keys |= {key for key, fact in opened.catalogue.items() if fact.type == FactType.YES_NO or key.endswith(DETAIL)}
    if "relation" in keys:  # a form may offer 妻 and 夫 in place of 配偶
        keys.add("sex")
    return keys | {key.removesuffix(DETAIL) for key in keys}  # a mark's detail needs the mark too


def _build_tag_word(tag: Fact, roll_values: Mapping[str, facts.Value]) -> Word:
    """Return the word for a resident's tag, which its detail makes more precise: 二级残疾 for 残疾."""
    word = get_fact_word(tag)
    detail = roll_values.get(tag.key + DETAIL)
    return replace(word, precise=(f"{detail}{word.label}", f"{word.label}{detail}")) if detail else word


def _convert_resident_value_for_form(opened: OpenForm, fact: Fact, roll_values: Mapping[str, facts.Value]) -> Value:
    """Return a fact's value as the form's cells need it.

    None means that the value is unknown, and is reported as missing. `NotRecorded` means that there is none to know,
    as with the detail of a mark that the resident does not have. It is written as the form's symbol for "none".
    """
    value = roll_values[fact.key]
    is_empty_detail = value is None and fact.key.endswith(DETAIL)
    if is_empty_detail and not roll_values[fact.key.removesuffix(DETAIL)]:  # the resident does not have that mark
        return NotRecorded()
    if not isinstance(value, str) or fact.verbatim:  # a verbatim text is written as it is stored
        return value

    # Any other text becomes a `Word`, whose spellings are later matched with the form's drop-down or codes.
    if fact.key.endswith(DETAIL):
        return Word(value, _build_tag_word(opened.catalogue[fact.key.removesuffix(DETAIL)], roll_values).precise)

    precise = _SPOUSE_BY_SEX.get(roll_values.get("sex"), ()) if (fact.key, value) == ("relation", "spouse") else ()
    choice = next((candidate for candidate in fact.choices if candidate.code == value), None)
    return Word(choice.spellings[0], choice.spellings, precise) if choice else Word(value)


def _map_sources_to_values(
    opened: OpenForm, sources: Collection[str], roll_values: Mapping[str, facts.Value]
) -> dict[str, Value]:
    """Return one resident's value for each source; most are a prefix and a fact's key, as in "fact:phone"."""
    values: dict[str, Value] = {}
    for source in sources:
        _prefix, _colon, fact_key = source.partition(":")
        fact = opened.catalogue.get(fact_key)
        if source == MARKS:
            values[source] = tuple(
                _build_tag_word(tag, roll_values)
                for key, tag in opened.catalogue.items()
                if roll_values.get(key) is True
            )
        elif fact and source.startswith(OR_NO):
            values[source] = bool(roll_values[fact.key])
        elif source.startswith(IS):
            condition = facts.Condition.from_text(source.removeprefix(IS))
            value = roll_values[condition.key]
            values[source] = None if value is None else is_value_within_condition(condition, value)
        elif fact:
            values[source] = _convert_resident_value_for_form(opened, fact, roll_values)

    return values


def _add_values(opened: OpenForm, subject: RowSubject, owner: Person | None, values: Mapping[str, Value]) -> None:
    """Add a resident's values to a row, noting a telephone number that is withheld rather than missing."""
    subject.values.update(values)
    empty_phones = {source for source, value in values.items() if source.endswith(":phone") and value is None}
    if empty_phones and owner and owner.phone and owner.has_refused_calls(now=opened.now):
        subject.refused_sources |= empty_phones


def _load_rows(opened: OpenForm, people: Sequence[Person], sources: set[str], *, log: bool) -> list[RowSubject]:
    """Return a row for each person with their own values for these sources, whatever relative those name."""
    roll_values = _load_facts(opened, people, _list_named_fact_keys(opened, sources), log=log)
    subjects = [build_empty_row_for_person(person) for person in people]
    for person, subject in zip(people, subjects, strict=True):
        _add_values(opened, subject, person, _map_sources_to_values(opened, sources, roll_values[person.pk]))
    return subjects


def _load_facts(
    opened: OpenForm, people: Iterable[Person], keys: set[str], *, log: bool
) -> dict[int, dict[str, facts.Value]]:
    return facts.load_fact_values(
        people, keys, viewer=opened.viewer, now=opened.now, day=opened.day, purpose=PURPOSE, log=log
    )


def _add_table_values(opened: OpenForm, subjects: Sequence[RowSubject], *, log: bool) -> None:
    """Add to each row what the community's own tables hold about its resident."""
    table_sources = _list_sources(opened, TABLE)
    if not table_sources:
        return

    residents = [(subject.person, subject) for subject in subjects if subject.person]
    people = [person for person, _subject in residents]
    for source in table_sources:
        column = opened.table_columns[source]
        values = column.load_values(people)
        for person, subject in residents:
            value = values[person.pk]
            subject.values[source] = Word(str(value)) if value in column.options else value

    if log:
        uuids = {uuid for subject in subjects for uuid in subject.people}
        for source in table_sources:
            uuids |= opened.table_columns[source].list_named_people(people)
        log_person_access(uuids, field="dealings", purpose=PURPOSE, viewer=opened.viewer, now=opened.now)


def load_person_rows(opened: OpenForm, people: Sequence[Person], *, log: bool) -> list[RowSubject]:
    """Return each person's values for a form's row. With `log`, access to sensitive values is logged."""
    subjects = _load_rows(opened, people, _list_sources(opened, *_OWN), log=log)
    _add_table_values(opened, subjects, log=log)
    _add_values_of_relatives(opened, subjects, RELATIVES, log=log)
    return subjects


def _find_relatives(
    opened: OpenForm, people: Sequence[Person], prefixes: Sequence[str]
) -> dict[str, dict[int, Person]]:
    """Return, by prefix and each resident's primary key, the member of their household whom that prefix means."""
    households = group_by_household(opened, people)
    relatives: dict[str, dict[int, Person]] = {prefix: {} for prefix in prefixes}
    if HEAD in prefixes:
        headed_households = [household for household in households if household.has_head]
        relatives[HEAD] = {person.pk: household.head for household in headed_households for person in household.chosen}

    kin_prefixes = [prefix for prefix in prefixes if prefix != HEAD]
    if not kin_prefixes:
        return relatives

    everybody = {person.pk: person for household in households for person in household.members}
    sexes = _load_facts(opened, everybody.values(), {"sex"}, log=False)
    members = {pk: Member(pk, person.relation, sexes[pk]["sex"]) for pk, person in everybody.items()}
    for household in households:
        housemates = [members[person.pk] for person in household.members] if household.has_head else []
        for person, prefix in product(household.chosen, kin_prefixes):
            if relative := find_relative(prefix, members[person.pk], housemates):
                relatives[prefix][person.pk] = everybody[relative.pk]
    return relatives


def _add_values_of_relatives(
    opened: OpenForm, subjects: Sequence[RowSubject], prefixes: Iterable[str], *, log: bool
) -> None:
    """Add to each row the values of the resident's relatives, whose data the row then discloses too."""
    people = [subject.person for subject in subjects if subject.person]
    used_prefixes = [prefix for prefix in prefixes if _list_sources(opened, prefix)]
    if not used_prefixes:
        return

    for prefix, relatives in _find_relatives(opened, people, used_prefixes).items():
        sources = _list_sources(opened, prefix)
        roll_values = _load_facts(opened, set(relatives.values()), _list_named_fact_keys(opened, sources), log=log)
        for person, subject in zip(people, subjects, strict=True):
            if relative := relatives.get(person.pk):
                subject.people += (relative.uuid,)
                values = _map_sources_to_values(opened, sources, roll_values[relative.pk])
                _add_values(opened, subject, relative, values)


def load_member_rows(opened: OpenForm, members: Sequence[Person], *, log: bool) -> list[RowSubject]:
    """Return each member's values for the lines of a form's small table."""
    return _load_rows(opened, members, _list_sources(opened, MEMBER), log=log)


def group_by_household(opened: OpenForm, people: Sequence[Person]) -> list[facts.HouseholdRow]:
    """Return the households of these people in the order of the roll."""
    households = facts.group_households(people, viewer=opened.viewer, day=opened.day, now=opened.now)
    return sorted(
        households,
        key=lambda household: (
            get_community_path(household.head.place_path),
            min(member.pk for member in household.members),
        ),
    )


def load_household_rows(opened: OpenForm, people: Sequence[Person], *, log: bool) -> list[RowSubject]:
    """Return a row for each household of these people, with its head's details and the marks of any member."""
    households = group_by_household(opened, people)
    sources = _list_sources(opened, *_OWN, HEAD)  # the row is about the head
    keys = _list_named_fact_keys(opened, sources)
    roll_values = facts.load_household_values(
        households, keys, viewer=opened.viewer, now=opened.now, day=opened.day, purpose=PURPOSE, log=log
    )

    subjects = []
    for number, household in enumerate(households, 1):
        household_values = roll_values[household.head.pk]
        if not household.has_head:
            household_values = _clear_personal_values(household_values)

        subject = build_empty_row_for_person(household.head)
        head = household.head if household.has_head else None
        _add_values(opened, subject, head, _map_sources_to_values(opened, sources, household_values))
        subject.values[HOUSEHOLD_SERIAL] = number
        subject.people = tuple(member.uuid for member in household.members)
        subjects.append(subject)

    _add_table_values(opened, subjects, log=log)
    _add_values_of_relatives(opened, subjects, RELATIVES.keys() - {HEAD}, log=log)
    return subjects


def _clear_personal_values(household_values: Mapping[str, facts.Value]) -> dict[str, facts.Value]:
    """Keep only what holds for a whole household that has no recorded head.

    Its `head` is then just the first member, whose name and number must not pass for the head's. What stays is the
    address and size, and the yes/no facts, which are true if they are true of any member.
    """
    return {
        key: value if key in _HOUSEHOLD_FACTS or isinstance(value, bool) else None
        for key, value in household_values.items()
    }


def load_person_or_household_rows(
    opened: OpenForm, people: Sequence[Person], *, log: bool, only_given_people: bool = False
) -> list[RowSubject]:
    """Return the rows for the chosen people, according to the form's mode.

    - HOUSEHOLDS: one row for each of their households.
    - MEMBERS: one row for each member of their households, or with `only_given_people` for each of `people`.
    - Any other mode: one row for each of `people`.
    """
    if opened.setup.mode == RowMode.HOUSEHOLDS:
        return load_household_rows(opened, people, log=log)
    if opened.setup.mode == RowMode.MEMBERS:
        return _load_rows_grouped_by_household(opened, people, only_given_people=only_given_people, log=log)

    has_household_number_column = opened.find_column_by_source(HOUSEHOLD_SERIAL) is not None
    if has_household_number_column:
        return _load_rows_grouped_by_household(opened, people, only_given_people=True, log=log)
    people_on_day = facts.FactContext(opened.viewer, opened.now, opened.day).rewind(people)
    return load_person_rows(opened, sort_in_roll_order(people_on_day), log=log)


def _load_rows_grouped_by_household(
    opened: OpenForm, people: Sequence[Person], *, only_given_people: bool, log: bool
) -> list[RowSubject]:
    """Return one row for each person, household by household, each with its household's serial number."""
    households = group_by_household(opened, people)
    # `household.chosen` are those of its members who are in `people`.
    member_lists = [household.chosen if only_given_people else household.members for household in households]
    subjects = load_person_rows(opened, [member for members in member_lists for member in members], log=log)

    household_numbers = (number for number, members in enumerate(member_lists, 1) for _member in members)
    for subject, number in zip(subjects, household_numbers, strict=True):
        subject.values[HOUSEHOLD_SERIAL] = number

    return subjects


def get_form_period_start(opened: OpenForm) -> date:
    """Return the first day of the period that a form covers: as chosen, else the first of the month."""
    chosen_day = opened.setup.first_day
    return date.fromisoformat(chosen_day) if chosen_day else opened.day.replace(day=1)


def load_non_resident_record_rows(
    opened: OpenForm, record_type: RowSource, keys: Collection[str] | None = None
) -> list[RowSubject]:
    """Return the non-resident records for a form: those with the given keys, or those in its period."""
    conditions = opened.select_residents(*(opened.conditions if keys is None else ())).conditions
    query = RowQuery(opened.viewer, opened.place.path, get_form_period_start(opened), opened.day, keys, conditions)
    return [
        RowSubject(record.label, record.url, {FACT + key: value for key, value in record.values.items()}, record.people)
        for record in record_type.list_rows(query)
    ]
