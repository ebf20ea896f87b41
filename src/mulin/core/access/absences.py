"""Which staff are away on a day, and who stands in for them."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from datetime import date

from django.db.models import Q, QuerySet

from mulin.core.access.actor_names import parse_ref_uuids
from mulin.core.access.capabilities import ASSIGN
from mulin.core.access.models import Absence, Login, RoleGrant
from mulin.core.db.natural_order import NaturalOrder
from mulin.core.gate import Viewer
from mulin.core.places.queries import list_path_prefixes


@dataclass(frozen=True)
class Absences:
    """The stand-in of each staff member who is away on one day; both are actor references."""

    stand_ins: Mapping[str, str]

    def find_colleague_at_work(self, ref: str) -> str:
        """Return the staff member herself, or the first of her chain of stand-ins who is not away, or "".

        >>> Absences({"a": "b", "b": "c"}).find_colleague_at_work("a")
        'c'
        >>> Absences({"a": "b", "b": "a"}).find_colleague_at_work("a")
        ''
        """
        visited_refs = set()
        while ref in self.stand_ins:
            if ref in visited_refs:
                return ""
            visited_refs.add(ref)
            ref = self.stand_ins[ref]
        return ref


def load_absences(today: date) -> Absences:
    """Load a day's absences; whoever has lent her role to a colleague is away too."""
    # A lent role's `stands_for` is the grant of the colleague who lent it.
    lent_roles = RoleGrant.objects.current(today).exclude(stands_for=None).order_by("pk")
    absences = Absence.objects.filter(starts_on__lte=today, ends_on__gte=today).order_by("pk")
    stand_in_rows = [
        *lent_roles.values_list("stands_for__login__uuid", "login__uuid", "login__is_active"),
        *absences.values_list("login__uuid", "stand_in__uuid", "stand_in__is_active"),
    ]

    stand_ins = {}
    for absent_uuid, stand_in_uuid, stand_in_is_active in stand_in_rows:
        stand_ins[f"login:{absent_uuid}"] = f"login:{stand_in_uuid}" if stand_in_is_active else ""
    return Absences(stand_ins)


def _list_staff_holding(grants: QuerySet[RoleGrant]) -> QuerySet[Login]:
    staff = Login.objects.filter(kind=Login.Kind.STAFF, is_active=True, pk__in=grants.values("login"))
    return staff.order_by("-place__path", NaturalOrder("display_name"))  # a community's staff before the sub-district's


def list_staff_in_charge_of(viewer: Viewer, today: date) -> QuerySet[Login]:
    """Return the staff whose absence the viewer may record: herself, and those who work where she assigns tasks."""
    own_grants = Q(login__uuid__in=parse_ref_uuids([viewer.ref], "login:"))
    grants = RoleGrant.objects.current(today).filter(own_grants | viewer.build_scope_filter(ASSIGN, "place__path"))
    return _list_staff_holding(grants)


def list_possible_stand_ins(absent_ids: Iterable[int], today: date) -> QuerySet[Login]:
    """Return the staff who hold a role where one of these logins works, or above it."""
    grants = RoleGrant.objects.current(today)
    paths = grants.filter(login__in=absent_ids).values_list("place__path", flat=True)
    enclosing_paths = {prefix for path in paths for prefix in list_path_prefixes(path)}
    return _list_staff_holding(grants.filter(place__path__in=enclosing_paths))


def list_coming_absences(viewer: Viewer, today: date) -> QuerySet[Absence]:
    """Return the present and future absences in which the viewer is away or stands in."""
    own_uuids = parse_ref_uuids([viewer.ref], "login:")
    absences = Absence.objects.filter(
        Q(login__uuid__in=own_uuids) | Q(stand_in__uuid__in=own_uuids), ends_on__gte=today
    )
    return absences.select_related("login", "stand_in").order_by("starts_on", "pk")
