"""The catalogue of facts about residents. One entry serves import, filter, count and the filling of forms."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import date, datetime
from enum import StrEnum
from functools import cached_property, reduce
from operator import or_
from typing import Any

from django.db.models import Q
from django.utils.translation import gettext as _

from mulin.core import parsing
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.people.facts.masks import Mask, hide_value
from mulin.core.people.models import Person
from mulin.core.people.past.roll import PastRoll
from mulin.core.people.queries.sensitive_reads import get_present_path
from mulin.core.places.normalization import build_name_key, collapse_whitespace
from mulin.core.places.queries import get_community_path
from mulin.core.refusals import Refusal
from mulin.core.registry import Registry
from mulin.core.spreadsheet.core_words import list_heading_spellings
from mulin.core.spreadsheet.vocabulary import normalize_heading
from mulin.core.workbench.action_pages import Text

Value = str | int | bool | date | None  # None is unknown: neither no nor zero
ListTicked = Callable[[str], list[str]]  # returns the values that a selection has for a fact's key

# values of conditions
UNKNOWN = "unknown"
YES = "yes"
NO = "no"
NOBODY = Q(pk__in=[])
EVERYBODY = ~Q(pk__in=[])
MOST_KEYS = 5000  # more people are looked up by their communities, since SQLite limits the parameters of a query
_WORDS_FOR_UNKNOWN = frozenset(("", "-", "--", "—", "——", "/", "\\", "不详", "未知", "不清楚", "待核实"))
_WORDS_FOR_YES = frozenset(("是", "有", "√", "✓", "✔", "☑", "y", "yes", "true", "1"))
_WORDS_FOR_NO = frozenset(("否", "无", "不是", "没有", "×", "n", "no", "false", "0"))
_LEADING_CODE = re.compile(r"^\d+[-—_:、.]?(?=\D)|^[a-z][-—_:、.]?(?=[\u4e00-\u9fff])")  # 01-户主, A.男
_MAX_QUOTED_LENGTH = 40  # characters of an unreadable cell that a refusal repeats
_MAX_LISTED_CHOICES = 12  # in a refusal


class FactType(StrEnum):
    """The type of a resident attribute's value: text, integer, date, boolean, or the code of a choice."""

    TEXT = "text"
    NUMBER = "number"
    DAY = "day"
    YES_NO = "yes_no"
    CHOICE = "choice"


@dataclass(frozen=True)
class FactChoice:
    """One possible value of a resident attribute; `spellings` are its Chinese wordings, commonest first."""

    code: str
    label: Text
    spellings: tuple[str, ...]


@dataclass(frozen=True)
class ConditionMatch:
    """A condition as two `Q` objects: the people who meet it, and those for whom the data is missing."""

    yes: Q
    unknown: Q = field(default_factory=lambda: NOBODY)


@dataclass
class FactContext:
    """The context of a query on resident attributes: the viewer, the day, and the people to load values for."""

    viewer: Viewer
    now: datetime
    named_day: date | None = None
    people: Sequence[Person] = ()
    _shared: dict[object, Any] = field(default_factory=dict)

    @property
    def day(self) -> date:
        """The day on which residents' ages and marks are evaluated."""
        return self.named_day or to_local_date(self.now)

    @property
    def past(self) -> PastRoll | None:
        """The roll on the day, if that is over; otherwise the present records hold."""
        return PastRoll(self.day) if self.day < to_local_date(self.now) else None

    def rewind(self, people: Iterable[Person]) -> list[Person]:
        """Return people with the homes and details that they had on the day."""
        return self.past.rewind(people, self.viewer) if self.past else list(people)

    @cached_property
    def communities(self) -> Q:
        """A `Q` for everybody who lives in the same community as one of `people`, on the day or at present."""
        homes = {path for person in self.people for path in (person.place_path, get_present_path(person))}
        paths = sorted(set(map(get_community_path, homes)))
        return reduce(or_, (Q(place_path__below=path) for path in paths), NOBODY)

    def build_people_filter(self, column: str = "person") -> Q:
        """Return a `Q` on a foreign key that covers all of `people`; for large sets, their whole communities."""
        if len(self.people) <= MOST_KEYS:
            return Q((f"{column}__in", [person.pk for person in self.people]))
        return Q((f"{column}__in", Person.objects.filter(self.communities).values("pk")))

    def load_once[Shared](self, load: Callable[[FactContext], Shared]) -> Shared:
        """Run a loader once and cache its result for all resident attributes (facts) that need it."""
        if load not in self._shared:
            self._shared[load] = load(self)
        result: Shared = self._shared[load]
        return result


@dataclass(frozen=True)
class Criterion:
    """The functions with which residents are filtered and counted by one attribute (fact).

    A condition's values are short strings, as in a URL. `describe` turns a value into text, and returns ""
    for one it does not understand. `match` gets only understood values. `offered` are the values that the
    residents' list offers as checkboxes, and `offer` returns more that depend on the viewer or on what is ticked.
    `join` merges adjacent values.
    """

    match: Callable[[str, FactContext], ConditionMatch]
    describe: Callable[[str, FactContext], Text]
    offered: tuple[str, ...] = ()
    join: Callable[[list[str], FactContext], list[str]] = lambda values, _context: values
    offer: Callable[[FactContext, ListTicked], Iterable[str]] = lambda _context, _list_ticked: ()


@dataclass(frozen=True)
class Fact:
    """An attribute of a resident that can be imported, filtered, counted and filled into forms.

    Attributes
    ----------
    headings
        What Chinese forms call it, the commonest first.
    load
        Returns the values of `FactContext.people` by primary key, in a fixed number of queries; absent is unknown.
    read
        Reads a cell, where the plain reader of its `type` is not enough.
    verb
        The permission needed where a person lives, beyond seeing the person. Without it the value is unknown.
    logged_as
        The field under which a read of this fact is written to the access log; a key of
        `core.access.actor_names.get_access_log_field_labels`.
    of_household
        All members of a household have the same value.
    place_path
        The community whose own column it is; empty if all have it.
    column
        The column of `Person` that holds a personal detail. Such a fact is edited, imported, merged, undone and
        copied for the resident without further code; `build_detail_fact` makes one.
    erasable
        A personal detail that was emptied since a backup is emptied again when that backup is restored.
    on_walls
        The function that masks the value on a list that is posted in public. The default, `hide_value`, hides all of
        it; a partial mask leaves some, as of an identity number. The on-screen preview uses partial masks too.
    of_anybody
        A form may ask for it about other people than the resident: 电话 (telephone) may stand under 配偶 (spouse).
    verbatim
        A text that a form gets as it is stored, without looking for it among the form's choices.
    internal
        A worker's own note or means of contact: it is imported, but never offered to another body's form.
    load_owners
        Returns whose value stands beside each person, where it may be somebody else's. A read is logged for the owner.
    filter_only
        It selects residents but has no value to show, so `list_facts` leaves it out.
    """

    key: str
    label: Text
    type: FactType
    headings: tuple[str, ...]
    load: Callable[[FactContext], Mapping[int, Value]]
    criterion: Criterion | None = None
    choices: tuple[FactChoice, ...] = ()
    read: Callable[[str], Value] | None = None
    verb: str = ""
    logged_as: str = ""
    of_household: bool = False
    place_path: str = ""
    column: str = ""
    erasable: bool = True
    on_walls: Mask = hide_value
    of_anybody: bool = False
    verbatim: bool = False
    internal: bool = False
    load_owners: Callable[[FactContext], Mapping[int, Person]] | None = None
    filter_only: bool = False

    @property
    def sensitive(self) -> bool:
        """Whether every read of this resident attribute is written to the access log."""
        return bool(self.logged_as)

    @property
    def is_withheld_from_walls(self) -> bool:
        """Whether a public list leaves the fact's column empty."""
        return self.sensitive and self.on_walls is hide_value

    @property
    def is_masked_on_pages(self) -> bool:
        """Whether the on-screen preview of a filled form shows only a part of the value, as of an identity number.

        The preview is for a worker to check the values, so it never hides one wholly. A sensitive fact that has no
        partial mask is shown there in full, unless it is a telephone number.
        """
        has_partial_mask = self.on_walls is not hide_value
        return self.sensitive and has_partial_mask

    def parse(self, text: str) -> Value:
        """Parse a spreadsheet cell; return None if empty or "not known", and raise `Refusal` if unreadable."""
        cleaned = collapse_whitespace(text)
        if parsing.normalize_input(cleaned) in _WORDS_FOR_UNKNOWN:
            return None

        readers: dict[FactType, Callable[[str], Value]] = {
            FactType.TEXT: str,
            FactType.NUMBER: parsing.parse_int,
            FactType.DAY: parsing.parse_typed_date,
            FactType.YES_NO: self._parse_yes_no,
            FactType.CHOICE: self._parse_choice,
        }
        read = self.read or readers[self.type]
        return read(cleaned)

    def _parse_yes_no(self, text: str) -> bool:
        word = _LEADING_CODE.sub("", build_name_key(text))
        if word in _WORDS_FOR_YES or word in map(normalize_heading, self.headings):
            return True
        if word in _WORDS_FOR_NO:
            return False

        message = _("无法识别“%(text)s”，%(fact)s请填写“是”或“否”。")
        raise Refusal(message % {"text": text[:_MAX_QUOTED_LENGTH], "fact": self.label})

    def _parse_choice(self, text: str) -> str:
        word = _LEADING_CODE.sub("", build_name_key(text))
        for choice in self.choices:
            if word in map(build_name_key, (*choice.spellings, str(choice.label))):
                return choice.code

        labels = _("、").join(str(choice.label) for choice in self.choices[:_MAX_LISTED_CHOICES])
        message = _("无法识别“%(text)s”，%(fact)s可填写：%(words)s。")
        raise Refusal(message % {"text": text[:_MAX_QUOTED_LENGTH], "fact": self.label, "words": labels})

    def describe(self, value: Value) -> str:
        """Return a value of this resident attribute as text in the user's language."""
        if value is None:
            return _("不详")
        if isinstance(value, bool):
            return _("是") if value else _("否")
        for choice in self.choices:
            if choice.code == value:
                return str(choice.label)
        return str(value)


def build_filter_fact(key: str, label: Text, criterion: Criterion, *, logged_as: str = "") -> Fact:
    """Build a fact that is nothing but a filter of the residents' list."""
    return Fact(key, label, FactType.TEXT, (), lambda _context: {}, criterion, logged_as=logged_as, filter_only=True)


_facts: Registry[str, Fact] = Registry()
_sources: Registry[str, Callable[[], Iterable[Fact]]] = Registry()


def register(*facts: Fact) -> None:
    """Register filterable resident attributes (facts); call this in `AppConfig.ready`."""
    for fact in facts:
        _facts.add(fact.key, fact)


def register_fact_source(prefix: str, source: Callable[[], Iterable[Fact]]) -> None:
    """Register a function that builds resident attributes from database rows, keyed by `prefix` and a dot."""
    _sources.add(prefix, source)


def list_facts(viewer: Viewer, path: str = "", *, internal: bool = False) -> list[Fact]:
    """Return the resident attributes that the viewer may read anywhere, or in communities at or below a path.

    A fact is listed if there is a place that lies within all three of `path`, the fact's own `place_path` and one of
    the viewer's grants. With `internal`, the list includes the facts that are only for the workers' own use.
    """

    def place_paths_overlap(first: str, second: str) -> bool:
        """Return whether one place contains the other; the empty path contains every place."""
        return first.startswith(second) or second.startswith(first)

    def may_read_attribute(fact: Fact) -> bool:
        if not place_paths_overlap(fact.place_path, path):
            return False

        # Two places are either nested or apart. So if each pair of the three paths overlaps, the smallest of the
        # places lies within the other two.
        needed_verb = fact.verb or "people.read"
        grant_paths = (grant.path for grant in viewer.grants if grant.verb == needed_verb)
        return any(
            place_paths_overlap(grant_path, path) and place_paths_overlap(grant_path, fact.place_path)
            for grant_path in grant_paths
        )

    all_facts = [fact for fact in _facts.values() if not fact.filter_only]
    for source in _sources.values():
        all_facts.extend(source())
    return [fact for fact in all_facts if may_read_attribute(fact) and (internal or not fact.internal)]


def list_detail_facts() -> list[Fact]:
    """List the personal details, the facts with a `column`, in the order of the model's fields."""
    by_column = {fact.column: fact for fact in _facts.values() if fact.column}
    columns = (field.name for field in Person._meta.concrete_fields)
    return [by_column[column] for column in columns if column in by_column]


def list_detail_columns() -> list[str]:
    """List the columns of `Person` that hold personal details."""
    return [fact.column for fact in list_detail_facts()]


def is_fact_of_anybody(key: str) -> bool:
    """Return whether a form's column for this fact may be about somebody else, such as the household head's 电话."""
    return key in _facts and _facts[key].of_anybody


def get_facts(keys: Iterable[str]) -> dict[str, Fact]:
    """Return the resident attributes (facts) with these keys, without a permission check; skip unknown keys."""
    wanted = list(keys)
    known = dict(_facts)
    wanted_prefixes = {key.partition(".")[0] for key in wanted if "." in key}
    for prefix in _sources.keys() & wanted_prefixes:
        known |= {fact.key: fact for fact in _sources[prefix]()}
    return {key: known[key] for key in wanted if key in known}


def find_fact_by_heading(heading: str, catalogue: Iterable[Fact]) -> Fact | None:
    """Return the resident attribute that a column heading names, or None.

    It is tried as written, and then in its plain form: 是否低保 for 是否享受低保待遇. A heading that says whose
    value it is, such as 配偶电话 (spouse's telephone), is not reduced to 电话, and so does not find the resident's own.
    """
    facts = list(catalogue)
    for spelling in filter(None, list_heading_spellings(heading)):
        for fact in facts:
            if spelling in map(normalize_heading, fact.headings):
                return fact
    return None
