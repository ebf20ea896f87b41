"""The choices of a model field, kept out of its migrations. Migrations name this module, so it cannot move."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import TYPE_CHECKING, Any

from django.db import models
from django.db.migrations.operations.base import Operation
from django.utils.translation import gettext_lazy

from mulin.core.dates import MONTH, UNKNOWN, YEAR

if TYPE_CHECKING:
    from django.db.migrations.state import ProjectState

_Choices = type[models.Choices] | Mapping[Any, Any] | Iterable[tuple[Any, Any]]


class CurrentChoices:
    """A callable for a field's `choices`, so that a reworded or added choice needs no migration.

    Django would write a plain function into the migration by its import path, which could then never change. This
    is written without its argument, so the models that a migration sees have no choices.

    >>> CurrentChoices({"f": "女"})()
    {'f': '女'}
    """

    def __init__(self, choices: _Choices = ()) -> None:
        self._choices = choices

    def __call__(self) -> Any:
        """Return the choices in any form that Django reads."""
        return self._choices

    def deconstruct(self) -> tuple[str, tuple[()], dict[str, Any]]:
        """Say how a migration writes this object."""
        return "mulin.core.db.choices.CurrentChoices", (), {}


class UseCurrentChoices(Operation):
    """A migration step that replaces the choices of all of an app's fields with `CurrentChoices`.

    An `AlterField` for each field would build the related models anew each time, and add half a minute to an upgrade.
    """

    def state_forwards(self, app_label: str, state: ProjectState) -> None:
        """Replace the fields with copies, because earlier states share them."""
        for model in state.models.values():
            if model.app_label != app_label:
                continue

            for name, field in list(model.fields.items()):
                if field.choices:
                    _name, _path, args, options = field.deconstruct()
                    options["choices"] = CurrentChoices()
                    model.fields[name] = type(field)(*args, **options)

    def database_forwards(self, *_args: Any, **_kwargs: Any) -> None:
        """Change no table."""

    def database_backwards(self, *_args: Any, **_kwargs: Any) -> None:
        """Change no table."""

    def describe(self) -> str:
        """Name the step for `migrate --plan`."""
        return "Take the choices out of the migrations"


_PRECISIONS = {MONTH: gettext_lazy("精确到月"), YEAR: gettext_lazy("精确到年"), UNKNOWN: gettext_lazy("不详")}


def build_precision_field() -> models.CharField[str, str]:
    """Return the column that says how roughly the date beside it is known (`dates.RoughDate`)."""
    return models.CharField(max_length=7, choices=CurrentChoices(_PRECISIONS), blank=True, default="", db_default="")
