"""Who may see and do what: the one gate that lists, counts, search, exports and mail all pass through.

Each package registers a policy for its models in `AppConfig.ready`. A model without a policy cannot be asked about:
that is an error, never "everything".
"""

from __future__ import annotations

from dataclasses import dataclass, field
from functools import cached_property
from operator import attrgetter
from typing import Any, Protocol, TypeVar

from django.db.models import Model, Q, QuerySet
from django.http import Http404

from mulin.core import lookups  # noqa: F401 - makes the lookup known


@dataclass(frozen=True)
class Grant:
    """A verb that holds for every place at or below a path; the empty path is everywhere."""

    verb: str
    path: str = ""


@dataclass(frozen=True)
class Viewer:
    """Whoever looks or acts, as plain values.

    `groups` are the units whose staff the viewer is; `slips` the register numbers whose secret was shown in this visit.
    """

    ref: str = ""  # "login:<uuid>", "unit:<uuid>", "system"; empty for a passer-by, a slip in her hand or not
    name: str = ""
    person: str = ""
    groups: frozenset[str] = frozenset()
    grants: tuple[Grant, ...] = ()
    slips: frozenset[str] = field(default_factory=frozenset)
    home: str = field(default="", compare=False)  # the path of a resident's community, so that no page asks for it

    @cached_property
    def verbs(self) -> frozenset[str]:
        """The verbs that hold at any place."""
        return frozenset(grant.verb for grant in self.grants)

    def can(self, verb: str, path: str) -> bool:
        """Whether the verb holds at that place path."""
        return any(grant.verb == verb and path.startswith(grant.path) for grant in self.grants)

    def can_somewhere(self, verb: str) -> bool:
        """Whether the verb holds at any place."""
        return verb in self.verbs

    def scope(self, verb: str, column: str = "place_path", lookup: str = "startswith") -> Q:
        """The condition that a row's place path lies where the verb holds; `below` where the path's index is best."""
        condition = Q()
        for grant in self.grants:
            if grant.verb == verb:
                if not grant.path:
                    return Q()
                condition |= Q(**{f"{column}__{lookup}": grant.path})
        return condition or Q(pk__in=[])


PASSER_BY = Viewer()
SYSTEM = Viewer(ref="system", name="系统")

AnyModel = TypeVar("AnyModel", bound=Model)


class Policy(Protocol):
    """What a package says about one of its models."""

    def visible(self, rows: QuerySet[Any], viewer: Viewer, purpose: str) -> QuerySet[Any]:
        """Only the rows the viewer may see for the purpose."""
        ...

    def may(self, viewer: Viewer, verb: str, row: Any) -> bool:
        """Whether the viewer may do the verb to the row."""
        ...


@dataclass(frozen=True)
class Public:
    """The policy of rows that everybody reads.

    Anything else takes `verb` at the path in `column`. Without a verb the actions decide by themselves.
    """

    verb: str = ""
    column: str = "place_path"

    def visible(self, rows: QuerySet[Any], viewer: Viewer, purpose: str) -> QuerySet[Any]:  # noqa: ARG002
        """Every row, for any purpose."""
        return rows

    def may(self, viewer: Viewer, verb: str, row: Any) -> bool:
        """Reading is free."""
        return verb == "read" or (bool(self.verb) and viewer.can(self.verb, _path(row, self.column)))


@dataclass(frozen=True)
class Holders:
    """The policy of rows that are only for those who hold `verb` at the path in `column`."""

    verb: str
    column: str = "place_path"

    def visible(self, rows: QuerySet[Any], viewer: Viewer, purpose: str) -> QuerySet[Any]:  # noqa: ARG002
        """The rows of her places, for any purpose."""
        return rows.filter(viewer.scope(self.verb, self.column))

    def may(self, viewer: Viewer, verb: str, row: Any) -> bool:  # noqa: ARG002
        """The one verb covers reading and everything else."""
        return viewer.can(self.verb, _path(row, self.column))


def _path(row: Model, column: str) -> str:
    path: str = attrgetter(column.replace("__", "."))(row)
    return path


_policies: dict[type[Model], Policy] = {}


def register(model: type[Model], policy: Policy) -> None:
    """Name the policy of a model."""
    _policies[model] = policy


def policies() -> dict[type[Model], Policy]:
    """Every registered policy, for the tests that walk them."""
    return dict(_policies)


def visible(rows: QuerySet[AnyModel], viewer: Viewer, purpose: str) -> QuerySet[AnyModel]:
    """Only the rows the viewer may see for the purpose (`list`, `read`, `search`, `export`, `print`)."""
    return _policies[rows.model].visible(rows, viewer, purpose)


def may(viewer: Viewer, verb: str, row: Model) -> bool:
    """Whether the viewer may do the verb to the row."""
    return _policies[type(row)].may(viewer, verb, row)


def get(rows: QuerySet[AnyModel], viewer: Viewer, purpose: str, **lookup: Any) -> AnyModel:
    """The one visible row of that lookup.

    Hidden and missing rows both answer 404.
    """
    # Not `first()`: the lookup names one row, and Django takes twice as long to compile an ordered query with joins.
    for row in visible(rows, viewer, purpose).filter(**lookup).order_by()[:1]:
        return row
    raise Http404


def need(viewer: Viewer, verb: str, row: Model) -> None:
    """Insist that the viewer may do the verb to the row."""
    if not may(viewer, verb, row):
        raise Http404
