"""Selections of residents by conditions on facts and a day; each is a query of the residents' list."""

from __future__ import annotations

from dataclasses import dataclass, replace
from datetime import date, datetime
from functools import cached_property, reduce
from operator import and_, or_

from django.db.models import Case, Count, Exists, OuterRef, Q, QuerySet, When
from django.http import QueryDict
from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.core import parsing
from mulin.core.gate import Viewer
from mulin.core.people.access_log import log_person_access
from mulin.core.people.facts.catalogue import EVERYBODY, NOBODY, ConditionMatch, Criterion, Fact, FactContext, get_facts
from mulin.core.people.facts.households import build_household_key
from mulin.core.people.facts.roll import adapt_to_day, load_homes, select_residents
from mulin.core.people.models import Person
from mulin.core.people.past.roll import Home
from mulin.core.refusals import Refusal

# parameters beside the facts' keys
DAY = "on"
ALSO = "also"
PER_HOUSEHOLD = "per_household"  # a way of showing the list, and no part of a selection
UNCOUNTED = "uncounted"
# the list's two boxes for an age
AGE_FROM = "age_from"
AGE_TO = "age_to"
# and its two for the day of leaving
DEPARTED_FROM = "departed_from"
DEPARTED_TO = "departed_to"
# the keys of facts
STATE = "state"
DEPARTED = "departed"
TABLE = "table"
ANSWER = "answer"
FIRST_YEAR = 1900
LAST_YEAR = 2200
MOST_VALUES = 100  # SQLite limits the depth of a condition
PURPOSE = gettext_noop("查名单或做统计")


def parse_resident_filter_date(text: str) -> date:
    """Parse the date as of which a filter on residents is evaluated, refusing an implausible year."""
    day = parsing.parse_typed_date(text)
    if not FIRST_YEAR <= day.year <= LAST_YEAR:
        raise Refusal(_("无法识别日期“%(text)s”，请按 2026-11-03 的格式填写。") % {"text": text})
    return day


@dataclass(frozen=True)
class Condition:
    """A filter condition on residents: the attribute named by `key` has one of `values`."""

    key: str
    values: tuple[str, ...]

    @classmethod
    def between(cls, key: str, low: int | date | None, high: int | date | None) -> Condition:
        """Return the condition that a number or date lies in a range; the ends are inclusive, and None is open."""
        low_text = "" if low is None else str(low)
        high_text = "" if high is None else str(high)
        return cls(key, (f"{low_text}..{high_text}",))

    @classmethod
    def from_text(cls, text: str) -> Condition:
        """Parse a condition such as "sex:female" or "age:60,70"."""
        key, _colon, values = text.partition(":")
        return cls(key, tuple(values.split(",")))

    def __str__(self) -> str:
        return f"{self.key}:{','.join(self.values)}"


@dataclass(frozen=True)
class SelectionCount:
    """The number of people who meet a selection and of those who lack the data, with a URL for each list."""

    number: int
    uncounted: int
    url: str
    uncounted_url: str


@dataclass(frozen=True)
class Selection:
    """The residents who meet all of some conditions on a day, by default today.

    With `uncounted` it stands instead for the residents who lack the data to decide.
    """

    conditions: tuple[Condition, ...] = ()
    day: date | None = None
    uncounted: bool = False

    @classmethod
    def from_query(cls, query: QueryDict | str) -> Selection:
        """Parse the residents' list query string into filter conditions, ignoring other parameters such as order."""
        parameters = QueryDict(query) if isinstance(query, str) else query
        values_by_key = {}
        for key, typed_values in parameters.lists():
            if filled_values := [value for value in typed_values if value]:
                values_by_key[key] = tuple(dict.fromkeys(filled_values))
        facts = get_facts(values_by_key)

        # A key with a dot names a row, such as a mark. If that is gone, the list must not silently grow.
        conditions = [Condition(key, values) for key, values in values_by_key.items() if key in facts or "." in key]
        conditions += map(Condition.from_text, values_by_key.get(ALSO, ()))

        # Of a repeated age or day, the last value counts.
        last_values = {key: values[-1] for key, values in values_by_key.items()}
        min_age = parsing.parse_int(last_values[AGE_FROM]) if AGE_FROM in last_values else None
        max_age = parsing.parse_int(last_values[AGE_TO]) if AGE_TO in last_values else None
        if min_age is not None and max_age is not None and min_age > max_age:
            raise Refusal(_("最小年龄不能大于最大年龄。"))
        if min_age is not None or max_age is not None:
            conditions.append(Condition.between("age", min_age, max_age))

        ends = (last_values.get(name) for name in (DEPARTED_FROM, DEPARTED_TO))
        first_day, last_day = (parse_resident_filter_date(end) if end else None for end in ends)
        if first_day or last_day:
            conditions.append(Condition.between(DEPARTED, first_day, last_day))

        day = parse_resident_filter_date(last_values[DAY]) if DAY in last_values else None
        return cls(tuple(conditions), day, uncounted=UNCOUNTED in values_by_key)

    def to_query(self) -> QueryDict:
        """Return the resident filter as a query string; a second condition on one attribute goes under `also`."""
        query = QueryDict(mutable=True)
        for condition in self.conditions:
            if condition.key in query:
                query.appendlist(ALSO, str(condition))
            else:
                query.setlist(condition.key, list(condition.values))

        if self.day:
            query[DAY] = self.day.isoformat()
        if self.uncounted:
            query[UNCOUNTED] = "1"
        return query

    def with_conditions(self, *conditions: Condition) -> Selection:
        """Return a copy of the selection with further conditions."""
        return replace(self, conditions=tuple(dict.fromkeys((*self.conditions, *conditions))))

    def list_values(self, key: str) -> list[str]:
        """Return the values of all conditions on one fact."""
        return [value for condition in self.conditions if condition.key == key for value in condition.values]

    @property
    def includes_departed(self) -> bool:
        """Whether a condition asks for those who have moved away or died, who are otherwise left out."""
        return any(condition.key in {STATE, DEPARTED} for condition in self.conditions)

    @property
    def url(self) -> str:
        """The URL of the list of selected residents."""
        return reverse("people:list", query=self.to_query())

    @property
    def households_url(self) -> str:
        """The URL of the list with one of the selected residents for each household."""
        query = self.to_query()
        query[PER_HOUSEHOLD] = "1"
        return reverse("people:list", query=query)

    @property
    def uncounted_url(self) -> str:
        """The URL of the list of residents for whom missing data leaves open whether they meet the filter."""
        return replace(self, uncounted=True).url

    def run(self, viewer: Viewer, now: datetime, *, among: QuerySet[Person] | None = None) -> SelectionResult:
        """Evaluate the resident filter for a viewer, over the people in `among` or else all residents on the day.

        Raises a `Refusal` for a condition that is not understood or not permitted.
        """
        if sum(len(condition.values) for condition in self.conditions) > MOST_VALUES:
            raise Refusal(_("筛选条件过多，请减少后重试。"))

        context = FactContext(viewer, now, self.day)
        facts = get_facts(condition.key for condition in self.conditions)
        checked = [
            validate_resident_filter_condition(condition, facts.get(condition.key), context)
            for condition in self.conditions
        ]

        residents = select_residents(context, among=among, include_departed=self.includes_departed)
        return SelectionResult(self, context, residents, checked)


@dataclass(frozen=True)
class CheckedCondition:
    """A filter condition that is valid and permitted, with a label for each of its values."""

    fact: Fact
    criterion: Criterion
    values: dict[str, str]

    @property
    def setting(self) -> str:
        """The labels of the condition's values, joined as text."""
        return _("、").join(self.values.values())

    def match(self, reading: FactContext) -> ConditionMatch:
        """Return the condition as `Q` objects; people whose attribute the viewer may not read count as unknown."""
        joined_values = self.criterion.join(list(self.values), reading)  # merges adjacent values
        value_matches = [self.criterion.match(value, reading) for value in joined_values]
        yes = reduce(or_, (match.yes for match in value_matches))
        unknown = reduce(or_, (match.unknown for match in value_matches))

        permitted = reading.viewer.build_scope_filter(self.fact.verb) if self.fact.verb else Q()
        if permitted:  # an empty `Q` restricts nothing
            yes &= permitted
            unknown |= ~permitted
        return ConditionMatch(adapt_to_day(yes, reading), adapt_to_day(unknown, reading))


def validate_resident_filter_condition(
    condition: Condition, fact: Fact | None, reading: FactContext
) -> CheckedCondition:
    """Validate a filter condition, refusing one that is unknown or not permitted to the viewer."""
    if fact is None or fact.criterion is None:
        raise Refusal(_("有筛选条件已失效，请清除后重新选择。"))
    if fact.verb and not reading.viewer.can_somewhere(fact.verb):
        raise Refusal(_("您无权按此项筛选或统计。"))

    labels = {value: str(fact.criterion.describe(value, reading)) for value in condition.values}
    if not (labels and all(labels.values())):
        raise Refusal(_("%(fact)s中没有该选项，请重新选择。") % {"fact": fact.label})
    return CheckedCondition(fact, fact.criterion, labels)


@dataclass(frozen=True)
class SelectionResult:
    """A resident filter evaluated for one viewer; reading who meets a sensitive condition logs each access."""

    selection: Selection
    reading: FactContext
    among: QuerySet[Person]
    conditions: list[CheckedCondition]

    @cached_property
    def _condition_filters(self) -> list[ConditionMatch]:
        return [condition.match(self.reading) for condition in self.conditions]

    @cached_property
    def _joint_match(self) -> ConditionMatch:
        """All conditions as one; whoever is in both `yes` and `unknown` counts as yes."""
        matches = self._condition_filters
        meets_all = reduce(and_, (match.yes for match in matches), EVERYBODY)
        fails_none = reduce(and_, (match.yes | match.unknown for match in matches), EVERYBODY)
        lacks_data = reduce(or_, (match.unknown for match in matches), NOBODY)
        return ConditionMatch(yes=meets_all, unknown=lacks_data & fails_none)

    @cached_property
    def _people_meeting_conditions(self) -> QuerySet[Person]:
        return self.among.filter(self._joint_match.yes)

    def _log_sensitive_access(self, people: QuerySet[Person]) -> QuerySet[Person]:
        viewer = self.reading.viewer
        facts = [condition.fact for condition in self.conditions]
        verbs_by_field = {fact.logged_as: fact.verb for fact in facts if fact.sensitive}

        for field, verb in verbs_by_field.items():
            # Being in a list filtered by a sensitive fact discloses that fact, so it counts as an access.
            disclosed = people.filter(adapt_to_day(viewer.build_scope_filter(verb), self.reading)) if verb else people
            subjects = disclosed.values_list("uuid", flat=True)
            log_person_access(subjects, field=field, purpose=PURPOSE, viewer=viewer, now=self.reading.now)
        return people

    @cached_property
    def people(self) -> QuerySet[Person]:
        """The people who meet every condition, unordered."""
        if self.selection.uncounted:
            return self._log_sensitive_access(self._people_lacking_data)
        return self._log_sensitive_access(self._people_meeting_conditions)

    @property
    def unlogged_people(self) -> QuerySet[Person]:
        """The people who meet every condition, for a count that is shown without them."""
        return self._people_meeting_conditions

    @property
    def unlogged_uncounted(self) -> QuerySet[Person]:
        """The people who fail no condition but lack some data, for a count that is shown without them."""
        return self._people_lacking_data

    @cached_property
    def uncounted(self) -> QuerySet[Person]:
        """The people who fail no condition but lack the data for at least one."""
        if self.selection.uncounted:
            return self.among.none()  # they are `people` then
        return self._log_sensitive_access(self._people_lacking_data)

    @cached_property
    def _people_lacking_data(self) -> QuerySet[Person]:
        if not self.conditions:
            return self.among.none()
        # Asked of the few who lack data; a list of all who meet the conditions would read the whole roll again.
        meets_conditions = Exists(self._people_meeting_conditions.filter(pk=OuterRef("pk")))
        return self.among.filter(self._joint_match.unknown, ~meets_conditions)

    def build_aggregates(self) -> tuple[Count, Count]:
        """Return what counts `people` and `uncounted` in a query on `among`; follow it with `log_counts`."""
        match = self._joint_match
        # Not `~match.yes`: a comparison with a missing value stays untrue when it is negated.
        unless_met = Case(When(match.yes, then=None), default="pk")
        return Count("pk", filter=match.yes), Count(unless_met, filter=match.unknown)

    def log_counts(self, number: int, uncounted: int) -> None:
        """Log the access to those whom the aggregates counted, as reading `people` and `uncounted` does."""
        if number:
            self._log_sensitive_access(self._people_meeting_conditions)
        if uncounted:
            self._log_sensitive_access(self._people_lacking_data)

    def load_homes(self) -> dict[int, Home]:
        """Return where each of `people` lived on the day, by primary key."""
        return load_homes(self.people, self.reading)

    def count(self, *, households: bool = False) -> SelectionCount:
        """Count the selected people, or their households; a person without a door is in no household."""
        number = self.people.count()
        uncounted = self.uncounted.count()
        if households:
            keys = [build_household_key(home.household, home.place, home.kind) for home in self.load_homes().values()]
            number = len(set(keys) - {None})
            uncounted += keys.count(None)  # the people who are in no household
        return SelectionCount(number, uncounted, self.selection.url, self.selection.uncounted_url)

    def describe(self) -> str:
        """Return the selection's conditions as text."""
        parts = [
            _("%(act)s：%(subject)s") % {"act": condition.fact.label, "subject": condition.setting}
            for condition in self.conditions
        ]
        if self.selection.day:
            parts.append(_("截至 %(day)s") % {"day": self.selection.day})
        if self.selection.uncounted:
            parts.append(_("仅看资料不全的居民"))
        return _("；").join(parts) or _("全部居民")
