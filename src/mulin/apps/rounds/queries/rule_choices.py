"""The conditions and places from which a table's rule is put together."""

from __future__ import annotations

from collections.abc import Sequence

from django.db.models import Q
from django.utils.translation import gettext as _

from mulin.apps.rounds.models import TABLE_PERMISSION
from mulin.apps.rounds.rules.conditions import AT_LEAST, AT_MOST, BOUNDED_DAYS, BOUNDED_NUMBERS, split_condition
from mulin.core.people.facts import NO, Condition, Fact, FactContext, FactType, Selection
from mulin.core.people.facts.marks import PREFIX
from mulin.core.people.facts.selection import STATE
from mulin.core.places.grids import get_grid_title, list_grids
from mulin.core.places.models import Kind, Place
from mulin.core.places.normalization import build_natural_sort_key
from mulin.core.refusals import Refusal

# No table chooses by 民族, and its rule finds only those who live here.
_UNOFFERED_FACTS = ("ethnicity", STATE)


def _join_labels(fact: Fact, setting: object) -> str:
    return _("%(act)s：%(subject)s") % {"act": fact.label, "subject": setting}


def _list_fact_conditions(fact: Fact, context: FactContext) -> dict[str, str]:
    if fact.criterion is None or fact.key in _UNOFFERED_FACTS:
        return {}

    labels = {}
    if fact.key in BOUNDED_NUMBERS:
        labels[fact.key + AT_LEAST] = _join_labels(fact, _("不小于…"))
        labels[fact.key + AT_MOST] = _join_labels(fact, _("不大于…"))
    elif fact.key in BOUNDED_DAYS:
        labels[fact.key + AT_LEAST] = _join_labels(fact, _("不早于…"))
        labels[fact.key + AT_MOST] = _join_labels(fact, _("不晚于…"))
    elif fact.key == "grid":
        for grid in list_grids(context.viewer, TABLE_PERMISSION):
            labels[f"grid:{grid.uuid}"] = _join_labels(fact, get_grid_title(grid))

    for value in fact.criterion.offered:
        labels[f"{fact.key}:{value}"] = _join_labels(fact, fact.criterion.describe(value, context))
    return labels


def _describe_condition(condition: Condition, context: FactContext) -> str:
    try:
        return Selection((condition,)).run(context.viewer, context.now).describe()
    except Refusal:
        return _("已失效的条件，请重新选择")


def list_condition_choices(
    facts: Sequence[Fact], stored_conditions: Sequence[Condition], context: FactContext
) -> dict[str, dict[str, str]]:
    """Return by group the labels of the conditions on offer, which include those that a rule already has."""
    groups: dict[str, dict[str, str]] = {_("年龄"): {}, _("标签"): {}}
    for fact in facts:
        prefix, _dot, code = fact.key.partition(".")
        if prefix == PREFIX and fact.type == FactType.YES_NO:
            groups[_("标签")][f"{PREFIX}:{code}"] = _("有标签：%(tag)s") % {"tag": fact.label}
            groups[_("标签")][f"{fact.key}:{NO}"] = _("无标签：%(tag)s") % {"tag": fact.label}
        else:
            groups.setdefault(str(fact.label), {}).update(_list_fact_conditions(fact, context))

    for condition in stored_conditions:
        choice, _bound = split_condition(condition)
        if not any(choice in labels for labels in groups.values()):
            groups.setdefault(_("其他"), {})[choice] = _describe_condition(condition, context)
    return {group: labels for group, labels in groups.items() if labels}


def list_area_choices(community_paths: Sequence[str], stored_areas: Sequence[str]) -> list[tuple[str, str]]:
    """Return several communities or the buildings of a single one, and the places that a rule already has."""
    if len(community_paths) == 1:
        offered_places = Place.objects.standing().filter(kind=Kind.BUILDING, path__below=community_paths[0])
    else:
        offered_places = Place.objects.filter(path__in=community_paths)

    places = Place.objects.filter(Q(pk__in=offered_places) | Q(path__in=stored_areas)).defer("shape")
    names = {place.path: place.title for place in places}
    return [(path, names[path]) for path in sorted(names, key=build_natural_sort_key)]
