"""Facts (filterable attributes) of residents, their values, and selections by them. See docs/facts.md."""

from mulin.core.people.facts import ages, arrivals, departure_days, dwellings, homes, households, marks, personal
from mulin.core.people.facts.catalogue import (
    NO,
    UNKNOWN,
    YES,
    ConditionMatch,
    Criterion,
    Fact,
    FactChoice,
    FactContext,
    FactType,
    Value,
    find_fact_by_heading,
    get_facts,
    is_fact_of_anybody,
    list_detail_columns,
    list_detail_facts,
    list_facts,
    register,
    register_fact_source,
)
from mulin.core.people.facts.criteria import build_choice_filter_criterion, build_flag_criterion, build_range_criterion
from mulin.core.people.facts.details import build_detail_fact
from mulin.core.people.facts.households import HouseholdRow, group_households
from mulin.core.people.facts.selection import Condition, Selection, SelectionCount, SelectionResult
from mulin.core.people.facts.values import load_fact_values, load_household_values

__all__ = [
    "NO",
    "UNKNOWN",
    "YES",
    "Condition",
    "ConditionMatch",
    "Criterion",
    "Fact",
    "FactChoice",
    "FactContext",
    "FactType",
    "HouseholdRow",
    "Selection",
    "SelectionCount",
    "SelectionResult",
    "Value",
    "build_choice_filter_criterion",
    "build_detail_fact",
    "build_flag_criterion",
    "build_range_criterion",
    "find_fact_by_heading",
    "get_facts",
    "group_households",
    "is_fact_of_anybody",
    "list_detail_columns",
    "list_detail_facts",
    "list_facts",
    "load_fact_values",
    "load_household_values",
    "register",
    "register_builtin_facts",
    "register_fact_source",
]


def register_builtin_facts() -> None:
    """Register the filterable resident attributes (facts) that come from the residents' own records."""
    register(*personal.FACTS, *ages.FACTS, *homes.FACTS, *households.FACTS, *dwellings.FACTS, *marks.FACTS)
    register(arrivals.FACT, *departure_days.FACTS)
    register_fact_source(marks.PREFIX, marks.list_mark_facts)
