"""The filters of the residents' list inside another form, which stores what they select."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import replace
from typing import Any, cast

from django import forms
from django.http import QueryDict
from django.utils.translation import gettext as _

from mulin.core.people.facts import YES, Condition, Selection
from mulin.core.people.facts.ages import parse_age_range
from mulin.core.people.facts.scope import AREAS, SelectionScope
from mulin.core.people.facts.selection import AGE_FROM, AGE_TO, ANSWER, DAY, DEPARTED, DEPARTED_FROM, DEPARTED_TO, TABLE
from mulin.core.people.queries.list_query import MARK, ResidentQuery
from mulin.core.refusals import catch_refusal
from mulin.core.web.pages import Request
from mulin.core.workbench.filters import FilterControl, FilterForm

_SHOWN = "shown_selection"  # the hidden field that says what the filters were opened with
_SCOPE = "scope"  # the buttons that replace the whole selection
_EVERYBODY = "all"
_BOXES = {"age": (AGE_FROM, AGE_TO), DEPARTED: (DEPARTED_FROM, DEPARTED_TO)}  # for the ends of a range
_MAIN_FILTERS = {"community", "compound", "grid", "building", AGE_FROM, "sex", MARK, "also", "table", "answer"}


def _encode(conditions: Iterable[Condition]) -> str:
    return Selection(tuple(conditions)).to_query().urlencode() or _EVERYBODY


def _spell_for_storage(condition: Condition) -> Condition:
    """Spell an age band or a single tag as a label's are, so that equal conditions compare equal."""
    if condition.key == "age" and all(spans := [parse_age_range(value) for value in condition.values]):
        return Condition("age", tuple(Condition.between("age", *span).values[0] for span in spans if span))
    if condition.key == MARK and len(condition.values) == 1:
        return Condition(f"{MARK}.{condition.values[0]}", (YES,))
    return condition


def _drop_day(control: FilterControl) -> FilterControl:
    """Take the day out of the menu for ages, because a stored selection holds for any day."""
    fields = [field for field in control.fields if field.name != DAY]
    if fields == control.fields:
        return control
    return replace(control, filter=replace(control.filter, label=_("指定年龄")), fields=fields)


class SelectionForm(forms.Form):
    """A form with the list's filters. Once it is cleaned, `chosen_conditions` is None unless they were changed.

    `people/list_filter_fields.html` shows them; it takes the user's saved views as `saved_lists`.
    """

    controls: Sequence[FilterControl] = ()
    chosen_conditions: tuple[Condition, ...] | None = None

    def __init__(self, *args: Any, request: Request, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.request = request

    def add_filters(self, scope: SelectionScope, conditions: Sequence[Condition], table: str = "") -> None:
        """Open the filters with some conditions: on the residents of the scope's place, or on the rows of a `table`."""
        self._scope = scope
        self.selects_table_rows = bool(table)
        self._given = (*scope.home, Condition(TABLE, (table,))) if table else scope.home
        self._stored = [condition for condition in conditions if scope.keep_own_areas(condition) not in self._given]
        # No filter shows a deleted tag or another community's building. If it were lost, the list would grow.
        self._unshown = [condition for condition in self._stored if not scope.check(condition)]
        self._shown = [scope.keep_own_areas(condition) for condition in self._stored if condition not in self._unshown]

        parameters = cast("QueryDict", self.data).copy() if _SHOWN in self.data else self._build_parameters()
        for condition in self._given:
            parameters.setlist(condition.key, list(condition.values))
        self._filter_form = FilterForm(parameters, ResidentQuery(self.request, scope.now, parameters).filters)

        hidden_names = {"q", *(condition.key for condition in self._given)}
        controls = (control for control in self._filter_form.controls if control.fields[0].name not in hidden_names)
        if table:  # its rows have no age and no tags
            controls = (control for control in controls if control.fields[0].name in {*AREAS, ANSWER})
        self.controls = list(map(_drop_day, controls))

    def _build_parameters(self) -> QueryDict:
        """Return the conditions as the list's own filters would send them: a range in its boxes, a tag in its menu."""
        boxes: dict[str, str] = {}
        listed_conditions = []
        for condition in self._shown:
            names = _BOXES.get(condition.key, ())
            is_range = len(condition.values) == 1 and ".." in condition.values[0]
            if names and is_range and names[0] not in boxes:
                boxes.update(zip(names, condition.values[0].split(".."), strict=True))
            elif condition.values == (YES,) and f"{condition.key}.detail" in self._scope.catalogue:  # as tags have
                listed_conditions.append(Condition(MARK, (condition.key.removeprefix(f"{MARK}."),)))
            else:
                listed_conditions.append(condition)

        parameters = Selection(tuple(listed_conditions)).to_query()
        parameters.update(boxes)
        return parameters

    @property
    def shown_selection(self) -> str:
        """What the filters were opened with, by which a change is told from a page that is merely outdated."""
        return str(self.data.get(_SHOWN, _encode(self._shown)))

    @property
    def main_controls(self) -> list[FilterControl]:
        """The filters that are always shown."""
        return [control for control in self.controls if control.setting or control.fields[0].name in _MAIN_FILTERS]

    @property
    def chips(self) -> list[tuple[str, str]]:
        """Each condition in words, with the selection that is left without it."""
        return [
            (self._scope.describe(condition), _encode(other for other in self._stored if other != condition))
            for condition in self._stored
        ]

    def _read_conditions(self, query: QueryDict | str) -> list[Condition]:
        conditions = map(_spell_for_storage, Selection.from_query(query).conditions)
        return [condition for condition in dict.fromkeys(conditions) if condition not in self._given]

    def clean(self) -> None:
        """Read the pressed button, or else the filters, and refuse what the residents' list would refuse."""
        if not self.controls:
            return

        with catch_refusal() as attempt:
            is_replaced = bool(self.data.get(_SCOPE))
            conditions = self._read_conditions(self.data[_SCOPE] if is_replaced else self.data)  # type: ignore[arg-type]
            new_conditions = tuple(condition for condition in conditions if condition not in self._stored)
            Selection(new_conditions).run(self._scope.viewer, self._scope.now)
            if is_replaced:
                self.chosen_conditions = tuple(conditions)
            elif set(conditions) != set(self._read_conditions(self.data.get(_SHOWN, ""))):
                self.chosen_conditions = tuple(dict.fromkeys((*self._unshown, *conditions)))

        errors = [error for errors in self._filter_form.errors.values() for error in errors]
        if attempt.why or errors:
            self.add_error(None, _("筛选条件有误：%(why)s") % {"why": attempt.why or errors[0]})
