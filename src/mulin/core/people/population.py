"""The figures of population change (人口变动) for a period, an area and a group of residents.

Area and group are the conditions of a `Selection`. Everything goes by the day on which it happened and the home on
that day, and so does the viewer's permission.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, field, replace
from datetime import date, datetime, timedelta
from functools import cache, cached_property, partial, reduce
from itertools import chain
from operator import or_

from django.db.models import Q
from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.people.facts import UNKNOWN, YES, Condition, Fact, Selection
from mulin.core.people.facts.ages import OLDEST, parse_age_range
from mulin.core.people.facts.catalogue import EVERYBODY
from mulin.core.people.facts.households import build_household_key
from mulin.core.people.facts.personal import LIVING
from mulin.core.people.facts.selection import CheckedCondition
from mulin.core.people.models import Change, Person
from mulin.core.people.past import erased_lives, lives
from mulin.core.people.past.limits import find_first_day_of_roll, list_journal_limits
from mulin.core.people.past.roll import Home, PastRoll, list_dated_changes
from mulin.core.people.rules.choices import HukouKind
from mulin.core.people.rules.population import Entry, Step, Tally, Term
from mulin.core.places.grids import GridMap
from mulin.core.refusals import Refusal, require

READ = "people.read"
_MOST_CONDITIONS = 8
AREA_KEYS = ("community", "compound", "building", "grid")
_COLUMNS = {"sex": "sex", "hukou": "hukou_kind", "hukou_area": "hukou_area"}  # by the key of their fact


@dataclass(frozen=True)
class Balance:
    """The residents in each figure of one period; the start plus the increases minus the decreases is the end.

    `erased` is what deleted records add to the figures. It is known only for everybody in whole communities; for
    less, `lacks_erased` says that the figures may be too low, because records or tags were deleted.
    """

    first: date
    last: date
    area: tuple[Condition, ...]
    group: tuple[Condition, ...]
    entries: dict[Term, list[Entry]]
    erased: Counter[Term] = field(default_factory=Counter)
    lacks_erased: bool = False

    def count(self, *terms: Term) -> int:
        """Count the entries of some figures; whoever moved in twice counts twice."""
        return sum(len(self.entries[term]) + self.erased[term] for term in terms)

    def build_url(self, *terms: Term) -> str:
        """Return the URL of the page of these figures, with the list of the residents in `terms`."""
        query = {
            "from": [self.first.isoformat()],
            "to": [self.last.isoformat()],
            "area": [Selection(self.area).to_query().urlencode()] if self.area else [],
            "group": [Selection(self.group).to_query().urlencode()] if self.group else [],
            "term": [term.value for term in terms],
        }
        return reverse("population", query=query)


def _iter_group_steps(key: str, value: str) -> lives.GroupSteps:
    """Yield when residents began and ceased to meet one value of a condition; refuse what has no history."""
    if key == "mark":
        return lives.iter_mark_steps(value)
    if key.startswith("mark.") and value == YES:
        return lives.iter_mark_steps(key.removeprefix("mark."))
    if (key, value) == ("newcomer", YES):
        key, value = "hukou", HukouKind.NEWCOMER
    if (key, value) == ("hukou", LIVING):
        kinds = [kind for kind in ("", *HukouKind.values) if kind != HukouKind.AWAY]
        return chain.from_iterable(lives.iter_detail_steps("hukou_kind", kind) for kind in kinds)
    if key == "hukou" and value not in {*HukouKind.values, UNKNOWN}:  # older links name rural and urban there
        key = "hukou_area"
    if key in _COLUMNS:
        return lives.iter_detail_steps(_COLUMNS[key], "" if value == UNKNOWN else value)
    if (key, value) == ("age", UNKNOWN):
        return lives.iter_unknown_age_steps()
    if key == "age" and (ages := parse_age_range(value)):
        low, high = ages
        return lives.iter_age_steps(min(low or 0, OLDEST), None if high is None else min(high, OLDEST))
    raise Refusal(_("人口变动只能按范围、标签、年龄、性别和户籍统计。"))


class Population:
    """The pasts of the residents who ever lived in a viewer's places, loaded once for any number of balances."""

    def __init__(self, viewer: Viewer, now: datetime) -> None:
        self.viewer = viewer
        self.now = now
        self.today = to_local_date(now)
        self._grid_map = GridMap()
        self._balances: dict[tuple[date, date, tuple[Condition, ...]], Balance] = {}
        self._group_steps: dict[Condition, dict[int, list[Step]]] = {}
        self._checked_conditions: dict[Condition, CheckedCondition] = {}
        self._homes: dict[date, dict[int, Home]] = {}

    @cached_property
    def _ever_here(self) -> Q:
        lives_here = self.viewer.build_scope_filter(READ)
        moves = list_dated_changes(Change.PLACE).filter(self.viewer.build_scope_filter(READ, "old_place__path"))
        return lives_here | Q(pk__in=moves.values("person")) if lives_here else EVERYBODY

    @cached_property
    def _lives(self) -> dict[int, lives.Life]:
        return lives.load_lives(Person.objects.filter(self._ever_here))

    @cached_property
    def _erased_changes(self) -> erased_lives.ErasedChanges:
        return erased_lives.load_erased_changes()

    @cached_property
    def _days_of_expired_tags(self) -> dict[str, date]:
        return erased_lives.load_days_of_expired_tags()

    def _check(self, condition: Condition) -> CheckedCondition:
        if condition not in self._checked_conditions:
            (self._checked_conditions[condition],) = Selection((condition,)).run(self.viewer, self.now).conditions
        return self._checked_conditions[condition]

    def describe(self, conditions: Iterable[Condition]) -> str:
        """Return the name of an area or a group, such as 低保、女; "" without conditions."""
        checked = map(self._check, conditions)
        names = [condition.fact.label if set(condition.values) == {YES} else condition.setting for condition in checked]
        return _("、").join(map(str, names))

    def _get_group_steps(self, condition: Condition) -> dict[int, list[Step]]:
        if condition not in self._group_steps:
            steps = defaultdict[int, list[Step]](list)
            for value in condition.values:
                for pk, step in _iter_group_steps(condition.key, value):
                    steps[pk].append(step._replace(requirement=str(condition)))
            self._group_steps[condition] = dict(steps)
        return self._group_steps[condition]

    def _build_area_test(self, area: Sequence[Condition], facts: Sequence[Fact]) -> Callable[[str], bool]:
        """Return the test for the paths of an area at which the facts are in use and the viewer may read them."""
        needed_verbs = {READ, *(fact.verb for fact in facts if fact.verb)}

        def meets(path: str, condition: Condition) -> bool:
            if condition.key == "grid":
                return self._grid_map.get_filter_value(path) in condition.values
            return path.startswith(condition.values)

        @cache
        def is_in_area(path: str) -> bool:
            is_inside = all(meets(path, condition) for condition in area)
            has_facts = all(path.startswith(fact.place_path) for fact in facts)
            return is_inside and has_facts and all(self.viewer.can(verb, path) for verb in needed_verbs)

        return is_in_area

    def compute_balance(self, first: date, last: date, conditions: Iterable[Condition] = ()) -> Balance:
        """Compute the figures from `first` to `last`, or to today; refuse a condition that is not permitted."""
        key = first, last, tuple(conditions)
        if key not in self._balances:
            self._balances[key] = self._compute_balance(*key)
        return self._balances[key]

    def _compute_balance(self, first: date, last: date, conditions: tuple[Condition, ...]) -> Balance:
        if first > self.today:
            raise Refusal(_("该时段尚未开始。"))
        require(len(conditions) <= _MOST_CONDITIONS, _("筛选条件过多，请减少后重试。"))
        facts = [self._check(condition).fact for condition in conditions]
        area = tuple(condition for condition in conditions if condition.key in AREA_KEYS)
        group = tuple(condition for condition in conditions if condition.key not in AREA_KEYS)
        tally = Tally(first, min(last, self.today), self._build_area_test(area, facts), list(map(str, group)))
        steps_by_condition = [self._get_group_steps(condition) for condition in group]

        entries: dict[Term, list[Entry]] = {term: [] for term in Term}
        for pk in set(self._lives).intersection(*steps_by_condition):
            life = self._lives[pk]
            if not group and len(life.steps) == 1 and life.steps[0].day < first:  # most people, so worth a shortcut
                if tally.is_in_area(life.first_path):
                    entries[Term.OPENING].append(Entry(pk, Term.OPENING, life.first_path))
                    entries[Term.CLOSING].append(Entry(pk, Term.CLOSING, life.first_path))
            elif tally.is_in_area(life.first_path) or len(life.steps) > 1:
                group_steps = [step for steps in steps_by_condition for step in steps[pk]]
                for entry in tally.iter_entries(pk, life.first_path, [*life.steps, *group_steps]):
                    entries[entry.term].append(entry)
        return self._add_erased(Balance(first, last, area, group, entries), tally)

    def _add_erased(self, balance: Balance, tally: Tally) -> Balance:
        """Return a balance with the residents whose records were deleted, or with the warning that it lacks them."""
        count_erased = partial(erased_lives.count_erased_terms, self._erased_changes, tally.first, tally.last)
        is_narrowed = balance.group or any(condition.key != "community" for condition in balance.area)
        if not is_narrowed:
            return replace(balance, erased=count_erased(tally.is_in_area))

        communities = [condition for condition in balance.area if condition.key == "community"]
        is_in_communities = self._build_area_test(communities, facts=())
        lacks_records = any(count_erased(is_in_communities).values())
        return replace(balance, lacks_erased=lacks_records or self._lacks_expired_tags(balance, is_in_communities))

    def _lacks_expired_tags(self, balance: Balance, is_in_communities: Callable[[str], bool]) -> bool:
        if not any(condition.key.startswith("mark") for condition in balance.group):
            return False

        opening_day = balance.first - timedelta(days=1)
        return any(is_in_communities(path) and opening_day <= day for path, day in self._days_of_expired_tags.items())

    def count_households(self, balance: Balance, term: Term, *, absent_at: Term | None = None) -> tuple[int, int]:
        """Count the households at the start or the end, and the residents who are in none.

        With `absent_at`, the other end, only those households count of which nobody was counted then.
        """
        keys = self._map_households(balance, term)
        other_keys = self._map_households(balance, absent_at) if absent_at else {}
        lasting_keys = {key for person, key in keys.items() if person in other_keys}
        unplaced_count = sum(key is None and person not in other_keys for person, key in keys.items())
        return len(set(keys.values()) - lasting_keys - {None}), unplaced_count

    def _map_households(self, balance: Balance, term: Term) -> dict[int, object]:
        day = balance.first - timedelta(days=1) if term == Term.OPENING else balance.last
        if day not in self._homes:
            self._homes[day] = dict(PastRoll(day).iter_homes(Person.objects.filter(self._ever_here)))

        homes = {entry.person: self._homes[day][entry.person] for entry in balance.entries[term]}
        return {person: build_household_key(home.household, home.place, home.kind) for person, home in homes.items()}

    def find_first_day(self, balance: Balance) -> date | None:
        """Return the day on which the roll of a balance's communities was begun; None if they have no residents."""
        paths = [path for condition in balance.area if condition.key == "community" for path in condition.values]
        in_communities = reduce(or_, (Q(place_path__below=path) for path in paths), Q())
        return find_first_day_of_roll(self.viewer.build_scope_filter(READ) & in_communities)

    def list_limits(self, *balances: Balance) -> list[str]:
        """Return sentences that say what some balances cannot know."""
        earliest = min(balances, key=lambda balance: balance.first)
        sentences = list_journal_limits(earliest.first - timedelta(days=1), self.today)
        first_day = self.find_first_day(earliest)
        if first_day and first_day >= earliest.first:
            sentences.append(_("居民档案自 %(day)s 起登记，此前的人数无法得知。") % {"day": first_day})
        if any(balance.lacks_erased for balance in balances):
            sentences.append(_("部分档案或标签已删除，按网格、标签等统计的人数可能偏少，全社区的人数不受影响。"))
            sentences.append(_("为免认出本人，档案删除后不保留其住址、标签和年龄。"))
        return sentences
