"""The sub-district of the access tables, with one viewer for each role.

Every viewer with a login comes from `build_login_viewer`, over real grants, offices and pairs. Some of these begin
or end today or ended yesterday, so a wrong comparison of dates changes the tables too.
"""

from __future__ import annotations

from datetime import date, datetime, timedelta
from itertools import count
from typing import Any
from uuid import uuid4
from zoneinfo import ZoneInfo

from django.db import models

from mulin.apps.care.models import Helper, Pair
from mulin.core.access.models import Login, RoleGrant
from mulin.core.access.viewers import build_login_viewer
from mulin.core.gate import ANONYMOUS, SYSTEM, Viewer
from mulin.core.groups.models import Group, Office
from mulin.core.people.models import Household, Person
from mulin.core.places.models import Place
from mulin.core.places.normalization import build_name_key

NOW = datetime(2026, 3, 2, 7, 0, tzinfo=ZoneInfo("Asia/Shanghai"))  # in UTC it is still the day before
TODAY = date(2026, 3, 2)
YESTERDAY = date(2026, 3, 1)
TOMORROW = date(2026, 3, 3)
LONG_AGO = date(2025, 1, 1)
HOUR = timedelta(hours=1)
SLIP = "GH-2026-000001-0"  # the number on the slip holder's slip

ROLES = {
    "passer_by": "not signed in",
    "slip_holder": "not signed in; has shown the secret of the slip `SLIP`",
    "resident": "the resident concerned, signed in with her card",
    "housemate": "lives in the resident's household",
    "neighbour": "lives next door",
    "helper": "is paired with the resident",
    "former_helper": "her pair with the resident has ended",
    "leader": "holds an office in the club; today is its last day",
    "former_leader": "her office in the club ended yesterday",
    "moved_away": "helped the resident and left; nobody has ended her office in the club",
    "unit": "staff of the property company",
    "other_unit": "staff of the water works",
    "worker": "works in the resident's community from today on, and lives there",
    "secretary": "heads the resident's community until today, and lives there",
    "former_worker": "her role as worker ended yesterday, and her role as secretary was taken away",
    "other_worker": "works in the other community",
    "other_secretary": "heads the other community",
    "office": "the sub-district office",
    "caller": "makes the follow-up calls of the whole sub-district",
    "deputy": "a people's deputy of the whole sub-district",
    "steward": "administers the whole sub-district",
    "local_steward": "administers the resident's community",
    "system": "Mulin itself, in jobs and commands",
}
_WITH_CARD = ("resident", "housemate", "neighbour", "helper", "former_helper", "leader", "former_leader", "moved_away")


class Town:
    """`here` is the resident's community, `there` the other one. `people`, `logins` and `viewers` are keyed by role."""

    def __init__(self) -> None:
        self._serial = count(1)
        self.street = self.add_place("street", "BG", parent=None)
        self.here = self.add_place("community", "GH", self.street)
        self.there = self.add_place("community", "GHX", self.street)  # its code begins like the first
        self.building = self.add_place("building", "3", self.here)
        self.club = self.make(Group, kind="association")
        self.unit = self.make(Group, kind="property", answers=True)
        self.other_unit = self.make(Group, kind="unit", answers=True, place=self.street)
        self.people: dict[str, Person] = {}
        self.logins: dict[str, Login] = {}
        self._add_residents()
        self._add_offices_and_pairs()
        self._add_staff()
        self.viewers = {role: build_login_viewer(login, today=TODAY) for role, login in self.logins.items()}
        self.viewers |= {"passer_by": ANONYMOUS, "slip_holder": Viewer(slips=frozenset({SLIP})), "system": SYSTEM}

        assert self.viewers.keys() == ROLES.keys()

    @property
    def resident(self) -> Person:
        return self.people["resident"]

    def ref(self, role: str) -> str:
        """How rows name the login of a role."""
        return f"login:{self.logins[role].uuid}"

    def make[Row: models.Model](self, model: type[Row], /, **fields: Any) -> Row:
        """Store a row. What it needs beyond the given fields is filled in, and lies in the resident's community."""
        for field in model._meta.concrete_fields:
            is_optional = field.null or field.has_default() or field.auto_created
            if field.name == "place_path":
                fields.setdefault("place_path", self._path_of(fields))
            elif field.name not in fields and not is_optional:
                fields[field.name] = self._fill(field)
        return model._default_manager.create(**fields)

    def _path_of(self, fields: dict[str, Any]) -> str:
        if isinstance(fields.get("place"), Place):
            return fields["place"].path
        if fields.get("person"):
            return fields["person"].place_path
        return self.here.path

    def _fill(self, field: models.Field) -> Any:
        if field.related_model is Place:
            return self.here
        if field.related_model:
            return self.make(field.related_model)
        if isinstance(field, models.CharField | models.TextField):
            return f"n{next(self._serial)}" if field.unique else ""

        value_by_field_type = {
            "DateTimeField": NOW,
            "DateField": TODAY,
            "UUIDField": uuid4(),
            "BooleanField": False,
            "BinaryField": b"",
        }
        return value_by_field_type.get(field.get_internal_type(), next(self._serial))

    def add_place(self, kind: str, code: str, parent: Place | None) -> Place:
        parent_path = parent.path if parent else ""
        return Place.objects.create(kind=kind, code=code, path=f"{parent_path}{code}/", parent=parent)

    def add_person(
        self, name: str = "somebody", *, lives_with: Person | None = None, at: Place | None = None, **more: Any
    ) -> Person:
        """Somebody in that person's household, or behind a new door at a place."""
        if lives_with:
            household = lives_with.household
        else:
            door = self.add_place("door", str(next(self._serial)), at or self.building)
            household = Household.objects.create(door=door)
        return self.make(
            Person, name=name, name_key=build_name_key(name), household=household, place=household.door, **more
        )

    def add_pair(self, helper: Person, person: Person, state: str, **more: Any) -> Pair:
        if state != "proposed":
            more = {"helper_yes_at": NOW, "home_yes_at": NOW, "began_at": NOW - 9 * HOUR, "next_due": TODAY, **more}
        if state == "ended":
            more.setdefault("ended_at", NOW - HOUR)
        helper_record = Helper.objects.filter(person=helper).first()
        if helper_record is None:
            helper_record = self.make(Helper, person=helper, capacity=3)
        return self.make(Pair, helper=helper_record, person=person, state=state, **more)

    def add_role(self, role: str, granted: str, place: Place) -> None:
        """Give one of the staff a further role."""
        RoleGrant.objects.create(login=self.logins[role], role=granted, place=place, starts_on=LONG_AGO)
        self.viewers[role] = build_login_viewer(self.logins[role], today=TODAY)

    def link_resident(self, role: str, person: Person) -> None:
        """Link a staff member's login to their record as a resident."""
        self.logins[role].resident = person
        self.logins[role].save()
        self.viewers[role] = build_login_viewer(self.logins[role], today=TODAY)

    def _add_login(self, role: str, kind: str, **more: Any) -> Login:
        self.logins[role] = self.make(Login, username=role, display_name=role, kind=kind, **more)
        return self.logins[role]

    def _add_residents(self) -> None:
        for role in (*_WITH_CARD, "worker", "secretary"):
            lives_with = self.resident if role == "housemate" else None
            left_on = YESTERDAY if role == "moved_away" else None
            self.people[role] = self.add_person(role, lives_with=lives_with, left_on=left_on)
        for role in _WITH_CARD:
            self._add_login(role, "resident", person=self.people[role])

    def _add_offices_and_pairs(self) -> None:
        for role, ends_on in {"leader": TODAY, "former_leader": YESTERDAY, "moved_away": None}.items():
            self.make(Office, group=self.club, person=self.people[role], starts_on=LONG_AGO, ends_on=ends_on)
        states = {"helper": "active", "former_helper": "ended", "moved_away": "ended"}
        self.pairs = {role: self.add_pair(self.people[role], self.resident, state) for role, state in states.items()}

    def _add_staff(self) -> None:
        self._add_login("unit", "unit", group=self.unit)
        self._add_login("other_unit", "unit", group=self.other_unit)
        # The viewer's key in `ROLES`, the role that is granted, where, and the dates that differ from "since long ago".
        grants: list[tuple[str, str, Place, dict[str, Any]]] = [
            ("worker", "worker", self.here, {"starts_on": TODAY}),
            ("secretary", "secretary", self.here, {"ends_on": TODAY}),
            ("former_worker", "worker", self.here, {"ends_on": YESTERDAY}),
            ("former_worker", "secretary", self.here, {"ended_at": NOW - HOUR}),
            ("other_worker", "worker", self.there, {}),
            ("other_worker", "worker", self.here, {"starts_on": TOMORROW}),
            ("other_secretary", "secretary", self.there, {}),
            ("office", "office", self.street, {}),
            ("caller", "callback", self.street, {}),
            ("deputy", "deputy", self.street, {}),
            ("steward", "steward", self.street, {}),
            ("local_steward", "steward", self.here, {}),
        ]
        for role, granted_role, place, dates in grants:
            if role not in self.logins:
                self._add_login(role, "staff", place=place, resident=self.people.get(role))
            grant_dates = {"starts_on": LONG_AGO, **dates}
            RoleGrant.objects.create(login=self.logins[role], role=granted_role, place=place, **grant_dates)
