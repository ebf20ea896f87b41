"""The permission gate: one set of access policies for all lists, counts, searches, exports and mail.

Each package registers a policy for its models in `AppConfig.ready`. A model without a policy cannot be asked about:
that is an error, never "everything".

Throughout this module `verb` is the name of a permission, such as "voice.read", and `path` is a place's path in the
tree of places. A permission granted for a path also holds for every place below it.
"""

from __future__ import annotations

from dataclasses import dataclass, field, replace
from functools import cached_property
from operator import attrgetter
from typing import Any, Protocol

from django.db.models import Model, Q, QuerySet
from django.http import Http404

from mulin.core.db import lookups, natural_order  # noqa: F401 - makes the lookup and the SQL function known
from mulin.core.registry import Registry


@dataclass(frozen=True)
class Grant:
    """A permission that holds at or below a place path; the empty path means everywhere.

    `is_former` marks a community that was merged into another: it has records, but is nobody's workplace.
    """

    verb: str
    path: str = ""
    is_former: bool = False


@dataclass(frozen=True)
class Viewer:
    """The identity and permissions of the current user, as plain values.

    `person` is the uuid of the viewer's resident record, if any. `groups` are the uuids of the organisations that
    the viewer works for. `slips` are the numbers of the receipts whose secret was entered in this session.
    """

    ref: str = ""  # "login:<uuid>", "unit:<uuid>", "link:<uuid>", "system"; empty if anonymous, even with a receipt
    name: str = ""
    person: str = ""
    groups: frozenset[str] = frozenset()
    grants: tuple[Grant, ...] = ()
    slips: frozenset[str] = field(default_factory=frozenset)
    home: str = field(default="", compare=False)  # the path of a resident's community; saves pages a query
    guest: str = ""  # the uuid of the guest record of somebody who is no resident; it grants no resident's rights
    confirmations: frozenset[str] = field(default=frozenset(), compare=False)  # see `refusals.Unconfirmed`

    @cached_property
    def verbs(self) -> frozenset[str]:
        """Return the permissions that the viewer holds for at least one place."""
        return frozenset(grant.verb for grant in self.grants)

    @property
    def participant(self) -> str:
        """Return the uuid of the record under which the viewer helps and takes part: a resident's or a guest's."""
        return self.person or self.guest

    def with_slips(self, slips: frozenset[str]) -> Viewer:
        """Return a copy that holds exactly these receipts; unlike `replace`, this works on a lazy `request.viewer`."""
        return replace(self, slips=slips)

    def with_confirmations(self, *confirmations: str) -> Viewer:
        """Return a copy that has also given these answers to `refusals.Unconfirmed`."""
        return replace(self, confirmations=self.confirmations.union(confirmations))

    def with_grant(self, verb: str, path: str) -> Viewer:
        """Return a copy that also holds this permission, for one step that the caller has allowed."""
        return replace(self, grants=(*self.grants, Grant(verb, path)))

    def can(self, verb: str, path: str) -> bool:
        """Return whether the viewer holds the permission at the given place path."""
        return any(grant.verb == verb and path.startswith(grant.path) for grant in self.grants)

    def can_somewhere(self, verb: str) -> bool:
        """Return whether the viewer holds the permission for at least one place."""
        return verb in self.verbs

    def build_scope_filter(self, verb: str, column: str = "place_path", lookup: str = "startswith") -> Q:
        """Return a Q for the rows whose place path lies where the viewer holds the permission.

        Pass `lookup="below"` if the query should use the index on the path column.
        """
        condition = Q()
        for grant in self.grants:
            if grant.verb == verb:
                if not grant.path:
                    return Q()
                condition |= Q(**{f"{column}__{lookup}": grant.path})
        # An empty Q would match every row, so a viewer without the permission gets one that matches none.
        return condition or Q(pk__in=[])


ANONYMOUS = Viewer()
SYSTEM = Viewer(ref="system", name="系统")


class Policy(Protocol):
    """The protocol of a model's access policy."""

    def visible(self, rows: QuerySet[Any], viewer: Viewer, purpose: str) -> QuerySet[Any]:
        """Filter a queryset to the rows that the viewer may see for a purpose such as listing or exporting."""
        ...

    def may(self, viewer: Viewer, verb: str, row: Any) -> bool:
        """Return whether the viewer has the permission on the row."""
        ...


@dataclass(frozen=True)
class PublicPolicy:
    """The access policy for rows that everybody may read.

    Any other operation needs the permission `verb` at the path in `column`. Without a `verb`, the
    actions check permissions themselves.
    """

    verb: str = ""
    column: str = "place_path"

    def visible(self, rows: QuerySet[Any], viewer: Viewer, purpose: str) -> QuerySet[Any]:
        """Return the queryset unfiltered, because every row is public."""
        return rows

    def may(self, viewer: Viewer, verb: str, row: Any) -> bool:
        """Allow reading to everybody, and other operations to holders of the policy's permission."""
        if verb == "read":
            return True
        return bool(self.verb) and viewer.can(self.verb, _get_place_path(row, self.column))


@dataclass(frozen=True)
class PermissionPolicy:
    """The access policy for rows restricted to holders of the permission `verb` at the path in `column`."""

    verb: str
    column: str = "place_path"

    def visible(self, rows: QuerySet[Any], viewer: Viewer, purpose: str) -> QuerySet[Any]:
        """Filter a queryset to the places where the viewer holds the policy's permission."""
        return rows.filter(viewer.build_scope_filter(self.verb, self.column))

    def may(self, viewer: Viewer, verb: str, row: Any) -> bool:
        """Allow any operation, reading included, to holders of the policy's permission at the row's place."""
        return viewer.can(self.verb, _get_place_path(row, self.column))


def _get_place_path(row: Model, column: str) -> str:
    path: str = attrgetter(column.replace("__", "."))(row)
    return path


_policies: Registry[type[Model], Policy] = Registry()


def register(model: type[Model], policy: Policy) -> None:
    """Register the access policy of a model."""
    _policies.add(model, policy)


def get_registered_policies() -> dict[type[Model], Policy]:
    """Return every registered policy by model, for the tests that check them all."""
    return dict(_policies)


def filter_visible[AnyModel: Model](rows: QuerySet[AnyModel], viewer: Viewer, purpose: str) -> QuerySet[AnyModel]:
    """Filter a queryset to the rows the viewer may see for a purpose.

    The usual purposes are `list`, `read`, `search`, `export`, `print` and `desk`; a model's policy may know others.
    """
    return _policies[rows.model].visible(rows, viewer, purpose)


def has_permission(viewer: Viewer, verb: str, row: Model) -> bool:
    """Return whether the model's policy gives the viewer the permission on the row."""
    return _policies[type(row)].may(viewer, verb, row)


def get_visible_or_404[AnyModel: Model](
    rows: QuerySet[AnyModel], viewer: Viewer, purpose: str, **lookup: Any
) -> AnyModel:
    """Return the one row that matches the lookup and is visible to the viewer.

    Hidden and missing rows both answer 404.
    """
    # Not `first()`: the lookup names one row, and Django takes twice as long to compile an ordered query with joins.
    matches = list(filter_visible(rows, viewer, purpose).filter(**lookup).order_by()[:1])
    if not matches:
        raise Http404
    return matches[0]


def require_permission(viewer: Viewer, verb: str, row: Model) -> None:
    """Raise Http404 unless the viewer has the permission on the row."""
    if not has_permission(viewer, verb, row):
        raise Http404
