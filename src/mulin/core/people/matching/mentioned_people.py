"""Loading everybody whom some mentions may mean, in a number of queries that does not depend on how many they are."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Sequence
from datetime import date

from django.db.models import BooleanField, Exists, ExpressionWrapper, OuterRef, Q

from mulin.core.people.changes import former_values
from mulin.core.people.former_residents import build_taking_part_filter
from mulin.core.people.matching.mention import Mention
from mulin.core.people.matching.partial_names import complete_names
from mulin.core.people.matching.registered_people import COLUMNS, build_registered_person, list_former_entries
from mulin.core.people.matching.rows import RegisteredPerson, get_door_or_building_path
from mulin.core.people.matching.scope import Scope
from mulin.core.people.models import Person
from mulin.core.people.queries.sensitive_reads import split_into_batches
from mulin.core.people.rules.phone import build_phone_digits_expression, extract_phone_digits
from mulin.core.people.rules.presence import build_presence_filter
from mulin.core.places.normalization import build_name_key

_HIDDEN_PATH = "?/?/"  # no address agrees with it, so that trying doors does not tell where a hidden person lives


class MentionedPeople:
    """The present, merged and former entries of the people with some mentions' names, doors and telephones."""

    def __init__(self, mentions: Sequence[Mention], scope: Scope, on: date) -> None:
        self.hidden_ids: set[int] = set()  # of those whom the viewer may not see
        self._scope = scope
        self._day = on
        self._preferred_ids = {person.pk for person in scope.preferred}
        self._records: dict[int, RegisteredPerson] = {}
        self._by_name: dict[str, list[RegisteredPerson]] = defaultdict(list)
        self._by_door: dict[str, list[RegisteredPerson]] = defaultdict(list)
        self._by_phone: dict[str, list[RegisteredPerson]] = defaultdict(list)
        self._completions: dict[str, set[str]] = {}

        names = {build_name_key(mention.name) for mention in mentions} - {""}
        self._load_namesakes(names)
        if not scope.is_registering:
            self.load_records(scope.moved_people.keys())
            self._load_people_at_doors_and_phones(mentions)
            self._load_completed_names(names)

    def list_candidates(self, mention: Mention) -> list[RegisteredPerson]:
        """Return the entries with which a mention has to be compared."""
        name = build_name_key(mention.name)
        entries = list(self._by_name.get(name, ()))
        if mention.is_unregistered:
            return [entry for entry in entries if entry.is_guest and self._scope.with_guests]
        if self._scope.is_registering:
            return entries

        for full_name in sorted(self._completions.get(name, ())):
            entries += self._by_name[full_name]
        for path in mention.place_paths:
            entries += self._by_door.get(path, ())
        entries += self._by_phone.get(extract_phone_digits(mention.phone), ())
        return list(dict.fromkeys(entries))

    def load_records(self, person_ids: Collection[int]) -> None:
        """Load further people by their primary keys, such as the holders of cards."""
        for batch in split_into_batches(sorted(set(person_ids) - self._records.keys())):
            self._load_people(Q(pk__in=batch))

    def list_records(self, person_ids: Iterable[int]) -> list[RegisteredPerson]:
        """Return the present entries of those of some people who have been loaded."""
        return [self._records[person_id] for person_id in person_ids if person_id in self._records]

    def _load_namesakes(self, names: set[str]) -> None:
        """Load everybody in the sub-district who has or had one of the names."""
        if not names:
            return

        renamed_ids = former_values.select_renamed_ids(names)
        merged_records = Person.records.filter(name_key__in=names, merged_into__isnull=False)
        was_ever_named = Q(name_key__in=names) | Q(pk__in=renamed_ids)
        self._load_people(was_ever_named | Q(pk__in=merged_records.values("merged_into")))
        if not self._records:
            return

        for kept_id, *values in merged_records.order_by("pk").values_list("merged_into", *COLUMNS):
            self._add_earlier_entry(build_registered_person(values)._replace(pk=kept_id))
        for entry in list_former_entries(Person.objects.filter(was_ever_named)):
            self._add_earlier_entry(entry)

    def _load_people_at_doors_and_phones(self, mentions: Sequence[Mention]) -> None:
        doors = {get_door_or_building_path(path) for mention in mentions for path in mention.place_paths} - {""}
        for batch in split_into_batches(sorted(doors)):
            self._load_people(Q(place_path__in=batch))

        if phones := {extract_phone_digits(mention.phone) for mention in mentions} - {""}:
            spellings = {country_code + phone for phone in phones for country_code in ("", "86", "0086")}
            self._load_people(self._build_scope_filter() & Q(phone_digits__in=spellings))

    def _load_completed_names(self, names: set[str]) -> None:
        """Load those for whose names the texts may stand that are nobody's name in the scope."""
        unknown_names = [name for name in names if not any(entry.is_in_scope for entry in self._by_name[name])]
        if not unknown_names:
            return

        names_in_scope = set(self._scope.select_people().values_list("name_key", flat=True).distinct())
        names_in_scope.update(person.name_key for person in self._scope.preferred)
        self._completions = complete_names(unknown_names, names_in_scope)

        full_names = {name for completions in self._completions.values() for name in completions}
        for batch in split_into_batches(sorted(full_names)):
            self._load_people(self._build_scope_filter() & Q(name_key__in=batch))

    def _build_scope_filter(self) -> Q:
        return self._scope.build_place_filter() | Q(pk__in=self._preferred_ids)

    def _load_people(self, condition: Q) -> None:
        people = Person.with_guests.alias(phone_digits=build_phone_digits_expression("phone")).filter(condition)
        people = people.exclude(name_key="").order_by("pk")  # an erased record has no name
        build_filter = build_taking_part_filter if self._scope.with_guests else build_presence_filter
        rows = people.values_list(
            Exists(self._scope.select_visible_people().filter(pk=OuterRef("pk"))),
            ExpressionWrapper(self._scope.build_place_filter(), BooleanField()),
            ExpressionWrapper(build_filter(self._day), BooleanField()),
            "guest",
            "sex",
            *COLUMNS,
        )
        for is_visible, is_here, is_present, is_guest, sex, *values in rows:
            person = build_registered_person(values)
            if then := self._scope.moved_people.get(person.pk):
                person = person._replace(path=then.place_path, phone="")
            is_preferred = person.pk in self._preferred_ids
            is_in_scope = is_preferred or bool(then) or (is_visible and is_here)
            if person.pk in self._records or (is_guest and not is_in_scope):
                continue

            if not is_visible and not is_in_scope:
                self.hidden_ids.add(person.pk)
            person = person._replace(
                left=not is_present, sex=sex, is_guest=is_guest, is_in_scope=is_in_scope, is_preferred=is_preferred
            )
            self._records[person.pk] = person
            self._index_by_name(person)
            if is_in_scope:
                self._index_by_door_and_phone(person)

    def _add_earlier_entry(self, entry: RegisteredPerson) -> None:
        """Index the name, door and telephone of a merged record, or former ones, under the present record."""
        person = self._records.get(entry.pk)
        if person is None or person.pk in self._scope.moved_people:  # her other homes are not the viewer's to know
            return

        # A merged record without a door must not make every address fit.
        earlier_entry = person._replace(
            name=entry.name,
            path=get_door_or_building_path(entry.path) or person.path,
            year=entry.year or person.year,
            phone=entry.phone or person.phone,
            is_former_entry=entry.is_former_entry,
            is_renamed=entry.name != person.name,
        )
        self._index_by_name(earlier_entry)

    def _index_by_name(self, entry: RegisteredPerson) -> None:
        if entry.pk in self.hidden_ids and not self._scope.is_registering:
            entry = entry._replace(path=_HIDDEN_PATH)
        self._by_name[entry.name].append(entry)

    def _index_by_door_and_phone(self, person: RegisteredPerson) -> None:
        if door := get_door_or_building_path(person.path):
            self._by_door[door].append(person)
        if person.phone:
            self._by_phone[person.phone].append(person)
