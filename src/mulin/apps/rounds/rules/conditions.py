"""A rule's conditions as the form shows them: a choice from a list, and for a bound the number or day typed beside it.

A choice is a whole condition, such as "mark:alone", or a fact's key with a bound, such as "age>=".
"""

from __future__ import annotations

from collections.abc import Iterable

from django.utils.translation import gettext as _

from mulin.core import parsing
from mulin.core.people.facts import Condition, Selection
from mulin.core.people.facts.selection import parse_resident_filter_date
from mulin.core.refusals import require

AT_LEAST = ">="
AT_MOST = "<="
BOUNDED_NUMBERS = ("age", "birth_year")
BOUNDED_DAYS = ("arrived",)


def split_condition(condition: Condition) -> tuple[str, str]:
    """Return the choice and the typed bound that stand for a condition."""
    if condition.key in {*BOUNDED_NUMBERS, *BOUNDED_DAYS} and len(condition.values) == 1:
        low, dots, high = condition.values[0].partition("..")
        if dots and not high:
            return condition.key + AT_LEAST, low
        if dots and not low:
            return condition.key + AT_MOST, high
    return str(condition), ""


def parse_condition(choice: str, typed_bound: str) -> Condition:
    """Return the condition that a choice and its typed bound stand for."""
    if not choice.endswith((AT_LEAST, AT_MOST)):
        return Condition.from_text(choice)

    require(typed_bound, _("请在条件后填写数值或日期。"))
    key = choice.removesuffix(AT_LEAST).removesuffix(AT_MOST)
    bound = parse_resident_filter_date(typed_bound) if key in BOUNDED_DAYS else parsing.parse_int(typed_bound)
    return Condition.between(key, bound, None) if choice.endswith(AT_LEAST) else Condition.between(key, None, bound)


def dump_conditions(conditions: Iterable[Condition]) -> str:
    """Return conditions as the query string that a table stores."""
    return Selection().with_conditions(*conditions).to_query().urlencode()
