"""Queries of groups: the units responsible at a place, office holders and members."""

from __future__ import annotations

from datetime import date

from django.db.models import Case, IntegerField, Q, QuerySet, Value, When
from django.utils.translation import gettext as _

from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group, GroupKind, Membership, Office
from mulin.core.i18n.language import NameTranslator
from mulin.core.people.rules.presence import build_presence_filter
from mulin.core.places.models import Kind as PlaceKind
from mulin.core.places.models import Place
from mulin.core.places.normalization import build_name_key
from mulin.core.places.queries import get_community_path, is_community_alone
from mulin.core.refusals import Refusal

_RANK_BY_KIND = {
    GroupKind.COMMITTEE: 0,
    GroupKind.PROPERTY: 1,
    GroupKind.UNIT: 2,
    GroupKind.BUREAU: 4,
    GroupKind.OFFICE: 5,
}
_RANK_OF_OTHER_KINDS = 3
NAMES = NameTranslator("mulin.groups-in-english", Group.objects.all)


def _get_street_path(path: str) -> str:
    street_code, _slash, _rest = path.partition("/")
    return f"{street_code}/"


def list_responsible_units() -> QuerySet[Group]:
    """Return every organisation that can today be made responsible for resolving a matter."""
    return Group.objects.filter(answers=True, ended_on=None)


def list_units_for_place(path: str) -> list[Group]:
    """Return a place's responsible organisations: committee and property manager first, sub-district's last.

    A unit of one compound is left out for another; for a whole community all of its units are returned.
    """
    community_path = get_community_path(path)
    street_path = _get_street_path(path)
    units = list_responsible_units().filter(Q(place_path__startswith=community_path) | Q(place_path=street_path))
    local_units = [group for group in units if path.startswith(group.place_path) or group.place_path.startswith(path)]

    def get_sort_key(group: Group) -> tuple[bool, int, int]:
        belongs_to_street = group.place_path == street_path
        return belongs_to_street, _RANK_BY_KIND.get(GroupKind(group.kind), _RANK_OF_OTHER_KINDS), group.pk

    return sorted(local_units, key=get_sort_key)


def find_unit_by_name(name: str, place: Place) -> Group | None:
    """Return the responsible unit with exactly this name at a place; None if there is none or several."""
    name_key = build_name_key(name)
    units = [group for group in list_units_for_place(place.path) if group.name_key == name_key]
    return units[0] if len(units) == 1 else None


def get_community_committee(place_path: str) -> Group:
    """Return the committee (居委会, 村委会) of the community that contains a place; refuse if none exists."""
    committee = (
        Group.objects.filter(kind=GroupKind.COMMITTEE, place_path=get_community_path(place_path), ended_on=None)
        .order_by("pk")
        .first()
    )
    if committee is None:
        raise Refusal(_("尚未登记居（村）委会，请先登记。"))
    return committee


def get_subdistrict_office() -> Group:
    """Return the sub-district office, which is responsible when no other unit is."""
    office = Group.objects.filter(kind=GroupKind.OFFICE, ended_on=None).order_by("pk").first()
    if office is None and is_community_alone():
        raise Refusal(_("该事项须由街道办理。请移交街道后，通过“转外部门”登记。"))
    if office is None:
        raise Refusal(_("尚未登记街道办事处，请先登记。"))
    return office


def get_unit_of_last_resort(place_path: str) -> Group:
    """Return the unit to which a matter goes back: the sub-district office, or the committee of a community alone."""
    return get_community_committee(place_path) if is_community_alone() else get_subdistrict_office()


def list_office_holders(group: Group, today: date) -> QuerySet[Office]:
    """Return a group's offices that are held on a day; an office's last day still counts."""
    offices = Office.objects.filter(group=group)
    return filter_offices_held_on(offices, today).order_by("starts_on", "pk")


def filter_offices_held_on(rows: QuerySet[Office], today: date) -> QuerySet[Office]:
    """Narrow a queryset to the offices held on a day by a person who has not left."""
    rows = rows.filter(build_presence_filter(today, "person"), person__merged_into=None)
    return rows.filter(starts_on__lte=today).filter(Q(ends_on__isnull=True) | Q(ends_on__gte=today))


def list_groups_managed_by(viewer: Viewer, today: date) -> QuerySet[Group]:
    """Return the groups that the viewer may manage on a day, as an office holder or as the unit's staff.

    Signing in with a neighbour card is enough. That grants no permission, so the viewer reads no address or
    telephone number. An office does not count once its holder has moved away or died, even if nobody has
    ended it.
    """
    managed = Q(uuid__in=viewer.groups)
    if viewer.person:
        offices = Office.objects.filter(person__uuid=viewer.person, person__left_on=None)
        managed |= Q(pk__in=filter_offices_held_on(offices, today).values("group"))
    return Group.objects.filter(managed).filter(Q(ended_on=None) | Q(ended_on__gt=today))


def may_manage_group(viewer: Viewer, group: Group, today: date) -> bool:
    """Return whether the viewer may manage a group's affairs on a day."""
    if not viewer.person and not viewer.groups:
        return False
    return list_groups_managed_by(viewer, today).filter(pk=group.pk).exists()


def list_local_offices(place_path: str, today: date) -> QuerySet[Office]:
    """Return the offices held in a community's groups and then the street's: the decision makers to invite.

    Whoever leads an association or a volunteer team decides nothing for the community, and is left out.
    """
    community_path = get_community_path(place_path)
    street_path = _get_street_path(place_path)
    offices = Office.objects.filter(Q(group__place_path__startswith=community_path) | Q(group__place_path=street_path))
    offices = offices.exclude(group__kind__in=(GroupKind.ASSOCIATION, GroupKind.TEAM))
    street_last = Case(
        When(group__place_path=street_path, then=Value(1)), default=Value(0), output_field=IntegerField()
    )
    return filter_offices_held_on(offices, today).select_related("group").order_by(street_last, "group__name", "pk")


def filter_memberships_on(rows: QuerySet[Membership], day: date) -> QuerySet[Membership]:
    """Narrow a queryset to the memberships that hold on a day; the last day still counts."""
    has_begun = Q(starts_on__lte=day) | Q(start_unknown=True)
    return rows.filter(has_begun, Q(ends_on=None) | Q(ends_on__gte=day))


def may_see_member_list(viewer: Viewer, group: Group) -> bool:
    """Return whether the viewer may open a group's member list; a branch's is for those who do its party work."""
    verb = "meeting.call" if group.kind == GroupKind.BRANCH else "people.read"
    return viewer.can(verb, group.place_path)


def list_group_memberships(group: Group, today: date, *, viewer: Viewer) -> QuerySet[Membership]:
    """Return a group's memberships on a day that the viewer may see."""
    memberships = filter_memberships_on(Membership.objects.filter(group=group), today)
    return gate.filter_visible(memberships, viewer, "list").select_related("person").order_by("starts_on", "pk")


def list_groups_in_scope(viewer: Viewer, *, verb: str) -> QuerySet[Group]:
    """Return the groups where the viewer has this permission, and street-wide ones, by place and name."""
    in_scope = viewer.build_scope_filter(verb) | Q(place__kind=PlaceKind.STREET)
    groups = gate.filter_visible(Group.objects.filter(in_scope, ended_on=None), viewer, "list").select_related("place")
    return groups.order_by("place_path", "kind", "name", "pk")
