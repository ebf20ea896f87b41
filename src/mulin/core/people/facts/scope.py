"""A stored selection's conditions for one viewer at one place, which need not be where they were chosen."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace
from datetime import datetime
from functools import cached_property

from django.utils.translation import gettext as _
from django.utils.translation import pgettext

from mulin.core.gate import Viewer
from mulin.core.people.facts.catalogue import UNKNOWN, YES, Fact, FactContext, get_facts, list_facts
from mulin.core.people.facts.marks import DISABILITY_GRADE
from mulin.core.people.facts.selection import ANSWER, CheckedCondition, Condition, validate_resident_filter_condition
from mulin.core.places.models import Grid, Kind, Place
from mulin.core.refusals import catch_refusal

AREAS = ("community", "compound", "grid", "building")  # the widest first


class SelectionScope:
    """A reader of conditions for a place. Those of the office may name the areas of any community."""

    def __init__(self, viewer: Viewer, now: datetime, place: Place) -> None:
        self.viewer = viewer
        self.now = now
        self.place = place
        self.home = () if place.kind == Kind.STREET else (Condition("community", (place.path,)),)
        self._context = FactContext(viewer, now)

    @cached_property
    def catalogue(self) -> dict[str, Fact]:
        """The facts that the viewer may read at the place, by key."""
        return {fact.key: fact for fact in list_facts(self.viewer, self.place.path)}

    @cached_property
    def _grid_paths(self) -> dict[str, str]:
        return {str(uuid): path for uuid, path in Grid.objects.values_list("uuid", "place_path")}

    def _is_own_area(self, key: str, value: str) -> bool:
        # A deleted grid stays, so that it is refused and not taken for an empty one.
        path = self._grid_paths.get(value, self.place.path) if key == "grid" else value
        return path.startswith(self.place.path)

    def keep_own_areas(self, condition: Condition) -> Condition:
        """Return a condition without the areas outside the place."""
        if condition.key not in AREAS:
            return condition
        own_values = tuple(value for value in condition.values if self._is_own_area(condition.key, value))
        return replace(condition, values=own_values)

    def is_elsewhere(self, conditions: Iterable[Condition]) -> bool:
        """Return whether a condition names only areas outside the place, so that nobody here meets it."""
        return any(not self.keep_own_areas(condition).values for condition in conditions)

    def check(self, condition: Condition) -> CheckedCondition | None:
        """Return a condition with the labels of its values; None if it is outdated, or not permitted to the viewer."""
        fact = self.catalogue.get(condition.key) or get_facts([condition.key]).get(condition.key)
        with catch_refusal():
            return validate_resident_filter_condition(self.keep_own_areas(condition), fact, self._context)
        return None

    def describe(self, condition: Condition) -> str:
        """Return a condition in words, with the name of its fact unless the values speak for themselves."""
        checked = self.check(condition)
        if checked is None:
            return _("不在本次填报范围内") if self.is_elsewhere([condition]) else _("没有权限，或此项已停用")
        if condition.values == (YES,):
            return str(checked.fact.label)
        if condition.key == ANSWER:
            return checked.setting

        speaks_for_itself = checked.fact.choices or condition.key in {*AREAS, "age", "mark", DISABILITY_GRADE}
        if speaks_for_itself and UNKNOWN not in condition.values:
            return pgettext("count", "或").join(checked.values.values())
        return _("%(act)s：%(subject)s") % {"act": checked.fact.label, "subject": checked.setting}
