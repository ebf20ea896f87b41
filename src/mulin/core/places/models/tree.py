"""The model of the tree of places."""

from __future__ import annotations

import uuid
from collections import defaultdict
from collections.abc import Iterable, Sequence
from datetime import date
from typing import Any

from django.db import models
from django.utils.translation import gettext_lazy as _

from mulin.core.db.choices import CurrentChoices
from mulin.core.i18n.language import choose_localized_name, is_english_active
from mulin.core.places import address
from mulin.core.places.codes import strip_code_suffix
from mulin.core.places.naming import LabelParts, NamedBuilding, compute_label_parts, join_place_names
from mulin.core.places.paths import get_community_path


class Kind(models.TextChoices):
    """The kind of a place, from sub-district down to door."""

    STREET = "street", _("街道")
    COMMUNITY = "community", _("社区")
    VILLAGE = "village", _("村")
    COMPOUND = "compound", _("小区")
    HAMLET = "hamlet", _("自然村")
    BUILDING = "building", _("楼栋")
    DOOR = "door", _("户")


class Estate(models.TextChoices):
    """The type of a housing compound, by which indicators are broken down; set on places, never on people."""

    RESETTLED = "resettled", _("安置小区")
    OLD = "old", _("老旧小区")


LEVEL = {
    Kind.STREET: 0,
    Kind.COMMUNITY: 1,
    Kind.VILLAGE: 1,
    Kind.COMPOUND: 2,
    Kind.HAMLET: 2,
    Kind.BUILDING: 3,
    Kind.DOOR: 4,
}


def list_title_columns(relation: str = "") -> list[str]:
    """List the columns that a label reads, for `only()` on places or on rows with this relation to one."""
    prefix = f"{relation}__" if relation else ""
    return [prefix + column for column in ("kind", "path", "name", "name_en", *LabelParts._fields)]


class PlaceQuerySet(models.QuerySet["Place"]):
    """Places, whose labels stay right when they are created in bulk."""

    def standing(self) -> PlaceQuerySet:
        """Filter to the places of today, leaving out those that were ended, moved or merged."""
        return self.filter(ended_on=None)

    def standing_on(self, day: date) -> PlaceQuerySet:
        """Filter to the places as they were at the end of a day."""
        return self.exclude(began_on__gt=day).exclude(ended_on__lte=day)

    def bulk_create(self, objs: Iterable[Any], *args: Any, **kwargs: Any) -> list[Any]:
        """Create places with their labels, and relabel their namesakes."""
        places = list(objs)
        self.label_doors(places)
        created_places = super().bulk_create(places, *args, **kwargs)
        self.relabel_around([place for place in places if place.kind == Kind.BUILDING])
        return created_places

    def label_doors(self, places: Sequence[Place]) -> None:
        """Give the doors among these places the stored label parts of their buildings, without saving them."""
        doors = [place for place in places if place.kind == Kind.DOOR]
        if not doors:
            return

        buildings = self.filter(pk__in={door.parent_id for door in doors}).values_list("pk", *LabelParts._fields)
        parts_by_building = {pk: LabelParts(*parts) for pk, *parts in buildings}
        for door in doors:
            if door.parent_id in parts_by_building:
                door.area_name, door.area_name_en, door.needs_area = parts_by_building[door.parent_id]

    def relabel_around(self, places: Sequence[Place]) -> None:
        """Update the labels in the communities where these places were added, renamed or deleted."""
        communities = {get_community_path(place.path) for place in places if place.kind != Kind.DOOR}
        if not communities:
            return

        parts_by_path = self.relabel(communities.pop() if len(communities) == 1 else "")
        for place in places:
            if place.path in parts_by_path:
                place.area_name, place.area_name_en, place.needs_area = parts_by_path[place.path]

    def relabel(self, within: str = "") -> dict[str, LabelParts]:
        """Update the outdated labels of a community, or of all; return the parts of each building by path."""
        columns = ("path", "code", "name", "name_en", "parent__name", "parent__name_en")
        buildings = self.standing().filter(kind=Kind.BUILDING, path__startswith=within).exclude(parent=None)
        rows = list(buildings.values("pk", *columns, *LabelParts._fields))
        parts_by_path = compute_label_parts([NamedBuilding._make(row[column] for column in columns) for row in rows])

        outdated_ids = defaultdict(list)
        for row in rows:
            parts = parts_by_path[row["path"]]
            if parts != LabelParts._make(row[column] for column in LabelParts._fields):
                outdated_ids[parts].append(row["pk"])

        for parts, building_ids in outdated_ids.items():
            self.filter(models.Q(pk__in=building_ids) | models.Q(parent__in=building_ids)).update(**parts._asdict())
        return parts_by_path


class Place(models.Model):
    """A node of the place tree; `path` joins the codes from the street down (`BG/GH/3/201/`) for prefix queries.

    A place's code and path never change. One that moves or is merged ends, and goes on as its `successor`; its row
    stays for what happened there. `began_on` is set only on a place that a move created.

    Coordinates are WGS-84 in units of 1e-7 degree; `shape` is GeoJSON text.
    """

    PUBLIC_PHONE_FIELDS = ("phone",)  # see `core.people.queries.details_in_text`

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    kind = models.CharField(max_length=12, choices=CurrentChoices(Kind))
    parent = models.ForeignKey("self", on_delete=models.PROTECT, null=True, blank=True, related_name="children")
    code = models.CharField(max_length=20)
    path = models.CharField(max_length=120, unique=True)
    name = models.CharField(max_length=80)
    name_key = models.CharField(max_length=80, db_index=True)  # the name normalised for searching
    name_en = models.CharField(max_length=120, blank=True)
    phone = models.CharField(max_length=40, blank=True)
    lat_e7 = models.IntegerField(null=True, blank=True)
    lon_e7 = models.IntegerField(null=True, blank=True)
    shape = models.TextField(blank=True)
    estate = models.CharField(max_length=10, choices=CurrentChoices(Estate), blank=True, default="", db_default="")
    # A building and its doors carry the names of the place above the building, so that a label needs no query.
    area_name = models.CharField("所在小区", max_length=80, blank=True, default="", db_default="")
    area_name_en = models.CharField("所在小区的英文名", max_length=120, blank=True, default="", db_default="")
    needs_area = models.BooleanField("须注明小区", default=False, db_default=False)
    former_names = models.TextField("曾用名", blank=True, default="", db_default="")  # one a line, the latest last
    new_number = models.CharField("重新编排的门牌号", max_length=20, blank=True, default="", db_default="")
    # Of a community or the sub-district; see `parent_areas.py`.
    province_name = models.CharField("所属省", max_length=40, blank=True, default="", db_default="")
    city_name = models.CharField("所属市", max_length=40, blank=True, default="", db_default="")
    district_name = models.CharField("所属区县", max_length=40, blank=True, default="", db_default="")
    street_name = models.CharField("所属街道", max_length=40, blank=True, default="", db_default="")
    began_on = models.DateField("划入日期", null=True, blank=True)
    ended_on = models.DateField("停用日期", null=True, blank=True)
    successor = models.ForeignKey(
        "self", on_delete=models.PROTECT, null=True, blank=True, related_name="predecessors", verbose_name="现地点"
    )

    objects = PlaceQuerySet.as_manager()

    class Meta:
        constraints = [models.UniqueConstraint(fields=["parent", "code"], name="place_code_among_siblings")]
        indexes = [models.Index(fields=["kind", "path"], name="place_kind")]  # fifteen communities among all doors

    def __str__(self) -> str:
        return self.title

    def save(self, **kwargs: Any) -> None:
        """Save the place, and update the labels that depend on its name."""
        update_fields = kwargs.get("update_fields")
        may_be_renamed = update_fields is None or not {"name", "name_en"}.isdisjoint(update_fields)
        is_new_area = self.pk is None and self.kind != Kind.BUILDING  # nothing lies in it yet
        places = Place.objects.using(kwargs.get("using"))
        if update_fields is None:
            places.label_doors([self])

        super().save(**kwargs)
        if may_be_renamed and not is_new_area:
            places.relabel_around([self])

    @property
    def number(self) -> str:
        """Return the number on the plate of a building or door, which after a renumbering is not its code."""
        number = address.parse_building_number(self.name) if self.kind == Kind.BUILDING else self.new_number
        return number or strip_code_suffix(self.code)

    def list_former_names(self) -> list[str]:
        """List the names that the place had before, the latest last."""
        return self.former_names.splitlines()

    def list_former_numbers(self) -> set[str]:
        """List the numbers in a building's or door's former names, and its code, which was its first number."""
        numbers = {strip_code_suffix(self.code)}
        for name in self.list_former_names():
            if self.kind == Kind.BUILDING:
                numbers.add(address.parse_building_number(name))
            elif parsed_address := address.parse_address(name):
                numbers.add(parsed_address.code)
        return numbers - {""}

    @property
    def title(self) -> str:
        """Return the label in the visitor's language: 1幢101, or 稻香园1幢101 if the community has another 1幢."""
        if not is_english_active():
            return self.chinese_title
        return self.title_with_area if self.is_house and self.needs_area else self.own_title

    @property
    def chinese_title(self) -> str:
        """Return the label in Chinese, for texts that are stored."""
        return join_place_names(self.area_name, self.name) if self.is_house and self.needs_area else self.name

    @property
    def title_with_area(self) -> str:
        """Return the label with its estate even if it has no namesake, for a choice among many estates' buildings."""
        return join_place_names(choose_localized_name(self.area_name, self.area_name_en), self.own_title, " ")

    @property
    def exported_address(self) -> str:
        """Return a home's label for a file, or "" for an area; with its estate, as a namesake may be built later."""
        if not self.is_house:
            return ""
        return join_place_names(self.area_name, self.name) if self.is_in_estate else self.chinese_title

    @property
    def is_in_estate(self) -> bool:
        """Return whether an estate or hamlet stands between the place and its community."""
        codes_below_community = self.path.removeprefix(get_community_path(self.path)).count("/")
        return codes_below_community > (2 if self.kind == Kind.DOOR else 1)

    @property
    def is_house(self) -> bool:
        """Return whether the place is a building or a door."""
        return self.kind in (Kind.BUILDING, Kind.DOOR)

    @property
    def own_title(self) -> str:
        """Return the place's own name in the visitor's language, for where its estate stands beside it."""
        if not is_english_active():
            return self.name
        if self.name_en:
            return self.name_en
        if self.is_house:
            return address.translate_address_name(self.name)
        return self.name
