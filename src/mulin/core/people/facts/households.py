"""Households as rows and counts, and the facts that all their members share."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable
from dataclasses import dataclass, replace
from datetime import date, datetime

from django.db.models import Case, F, IntegerField, Min, Q, QuerySet, When
from django.db.models.functions import Coalesce
from django.utils import timezone
from django.utils.translation import gettext_lazy

from mulin.core.gate import Viewer
from mulin.core.people.facts import masks
from mulin.core.people.facts.catalogue import MOST_KEYS, Fact, FactContext, FactType, Value
from mulin.core.people.facts.personal import load_phones
from mulin.core.people.facts.roll import adapt_to_day, select_residents
from mulin.core.people.models import Person
from mulin.core.people.queries.sensitive_reads import get_present_path
from mulin.core.people.rules.choices import Relation
from mulin.core.places.models import Kind
from mulin.core.places.normalization import build_natural_sort_key
from mulin.core.spreadsheet import vocabulary

HEAD_PHONE = "head_phone"
HouseholdKey = tuple[str, int]
_RANKS = {relation: rank for rank, relation in enumerate(Relation.values)}


@dataclass(frozen=True)
class HouseholdRow:
    """One household in a list of households.

    `members` are all who live in it, the head first; `chosen` are the members that were selected.
    `head` represents the household, but is recorded as its head only if `has_head`.
    """

    members: list[Person]
    chosen: list[Person]
    has_door: bool = True

    @property
    def head(self) -> Person:
        """The head of the household (户主), or else its first member."""
        return self.members[0]

    @property
    def has_head(self) -> bool:
        """Whether the household has exactly one recorded head, or a single member who counts as its head."""
        relations = [member.relation for member in self.members]
        lives_alone_without_relation = relations == [""] and self.has_door
        return relations.count(Relation.HEAD) == 1 or lives_alone_without_relation


def build_household_key(household: int | None, place: int, kind: str) -> HouseholdKey | None:
    """Return the key that groups the members of a household; None for a person without a door."""
    if household is not None:
        return "household", household
    return ("door", place) if kind == Kind.DOOR else None


def select_household_key() -> Case:
    """Return `build_household_key` as an expression on people: a number for each household, else null."""
    return Case(
        When(household__isnull=False, then="household"),
        When(place__kind=Kind.DOOR, then=-F("place")),
        output_field=IntegerField(),
    )


def select_one_per_household(people: QuerySet[Person], context: FactContext) -> QuerySet[Person]:
    """Keep one person for each key of `build_household_key`: the head, if she is among these people."""
    if context.past:  # the database knows only the present households
        head_ids = set(people.filter(context.past.rewrite(Q(relation=Relation.HEAD))).values_list("pk", flat=True))
        homes = sorted(context.past.iter_homes(people), key=lambda entry: (entry[0] in head_ids, -entry[0]))
        id_by_key = {build_household_key(home.household, home.place, home.kind): pk for pk, home in homes}
        return people.filter(pk__in=[pk for key, pk in id_by_key.items() if key])

    members = Person.records.filter(Q(household__isnull=False) | Q(place__kind=Kind.DOOR), pk__in=people.values("pk"))
    households = members.order_by().values(key=select_household_key())
    chosen_id = Coalesce(Min("pk", filter=Q(relation=Relation.HEAD)), Min("pk"))
    return people.filter(pk__in=households.annotate(chosen_id=chosen_id).values("chosen_id"))


def get_member_sort_key(person: Person) -> tuple[int, date, int]:
    """Return the key that orders a household's members: the head, then by relation and age."""
    birth_year = person.birth_year or date.max.year  # an unknown age sorts last
    born = person.birth_date or date(birth_year, 1, 1)
    relation_rank = _RANKS.get(person.relation, len(_RANKS))
    return relation_rank, born, person.pk


def _list_residents_at_same_doors(context: FactContext) -> list[Person]:
    """Return the visible residents at the doors of the context's people; of their communities if those are many."""
    people = context.people
    if len(people) <= MOST_KEYS:
        lives_nearby = Q(place__in={person.place_id for person in people})
    else:
        lives_nearby = context.communities  # a `Q` for everybody in the same communities
    lives_at_door = adapt_to_day(lives_nearby & Q(place__kind=Kind.DOOR), context)
    return context.rewind(select_residents(context).filter(lives_at_door))


def _get_home_key(person: Person) -> HouseholdKey:
    """Return what a person shares with their housemates: the recorded household, or else the place where they live."""
    if person.household_id is not None:
        return "household", person.household_id
    return "door", person.place_id


def _build_household_rows(context: FactContext) -> list[HouseholdRow]:
    """Return a row for each household of the context's people, and one for each of them who is in none."""
    members_by_key = defaultdict[HouseholdKey, list[Person]](list)
    for resident in _list_residents_at_same_doors(context):
        members_by_key[_get_home_key(resident)].append(resident)

    chosen_by_key = defaultdict[HouseholdKey, list[Person]](list)
    rows_without_household = []
    for person in context.people:
        key = _get_home_key(person)
        # A person who has no door, has left, or is not yet born on the day is not among the members loaded above.
        lives_in_household = person in members_by_key[key]
        if lives_in_household:
            chosen_by_key[key].append(person)
        else:
            rows_without_household.append(HouseholdRow(members=[person], chosen=[person], has_door=False))

    household_rows = []
    for key, chosen in chosen_by_key.items():
        members = sorted(members_by_key[key], key=get_member_sort_key)
        household_rows.append(HouseholdRow(members=members, chosen=sorted(chosen, key=get_member_sort_key)))

    all_rows = [*household_rows, *rows_without_household]
    return sorted(all_rows, key=lambda row: (build_natural_sort_key(row.head.place_path), row.head.pk))


def group_households(
    people: Iterable[Person], *, viewer: Viewer, day: date | None = None, now: datetime | None = None
) -> list[HouseholdRow]:
    """Group people into households in door order; a person who has no door or has left is a separate row."""
    context = FactContext(viewer, now or timezone.now(), day)
    context.people = context.rewind(people)
    return _build_household_rows(context)


def _load_heads(context: FactContext) -> dict[int, Person]:
    households = (household for household in context.load_once(_build_household_rows) if household.has_head)
    return {person.pk: household.head for household in households for person in household.chosen}


def _load_household_head_names(context: FactContext) -> dict[int, Value]:
    return {pk: head.name for pk, head in _load_heads(context).items()}


def _load_household_head_phones(context: FactContext) -> dict[int, Value]:
    heads = _load_heads(context)
    # A head of an earlier day may since have moved to where the viewer reads no telephones.
    readable_heads = {head for head in heads.values() if context.viewer.can("people.edit", get_present_path(head))}
    phones = load_phones(replace(context, people=list(readable_heads)))
    return {pk: phones.get(head.pk) for pk, head in heads.items()}


def _load_household_sizes(context: FactContext) -> dict[int, Value]:
    sizes: dict[int, Value] = {}
    for household in context.load_once(_build_household_rows):
        if household.has_door:
            for person in household.chosen:
                sizes[person.pk] = len(household.members)
    return sizes


_SIZE_HEADINGS = (
    "家庭人口数",
    "家庭人口",
    "家庭人数",
    "户内人数",
    "家庭成员数",
    "家庭成员人数",
    "家庭总人口",
    "人口数",
    "户人数",
)
FACTS = (
    Fact(
        "head_name",
        gettext_lazy("户主姓名"),
        FactType.TEXT,
        vocabulary.HEAD_NAME,
        _load_household_head_names,
        of_household=True,
        on_walls=masks.show_value,
        verbatim=True,
    ),
    Fact(
        HEAD_PHONE,
        gettext_lazy("户主电话"),
        FactType.TEXT,
        headings=(),  # forms and imports read 户主电话 as the head's own 电话
        load=_load_household_head_phones,
        verb="people.edit",
        logged_as="phone",
        of_household=True,
        on_walls=masks.mask_phone,
        internal=True,
        load_owners=_load_heads,
    ),
    Fact(
        "household_size",
        gettext_lazy("家庭人口数"),
        FactType.NUMBER,
        _SIZE_HEADINGS,
        _load_household_sizes,
        of_household=True,
        on_walls=masks.show_value,
    ),
)
