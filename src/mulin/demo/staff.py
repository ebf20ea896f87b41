"""The demo's invented community workers, office staff and unit staff, each with a login."""

from __future__ import annotations

from dataclasses import dataclass, field
from datetime import datetime

from django.contrib.auth.hashers import make_password

from mulin.core.access.actions import create_staff_login, create_unit_login, grant_role
from mulin.core.access.models import Login
from mulin.core.access.viewers import build_login_viewer
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.groups.models import Group, GroupKind
from mulin.core.places.models import Place
from mulin.demo.neighbourhood import DemoPlaces
from mulin.demo.units import OFFICE

PASSWORD = "baiguo-demo"  # noqa: S105 - printed in the terminal; the demo holds nothing but inventions
STEWARD = "steward"
CALLBACK = "callback"
DEPUTY = "deputy"
OFFICE_LOGINS = ("office-1", "office-2", "office-3")
OFFICE_NAMES = ("祝长风", "阮清", "卜一平")
# Each community's secretary, followed by one or two workers.
WORKERS = {
    "GH": ("桂明月", "白小雨", "纪文竹"), "YX": ("尹杏儿", "平安", "于小河"), "SL": ("石亦红", "牛向前", "温暖"),
    "WT": ("吴桐", "凌小枝", "左一舟"), "ZT": ("滕青", "花小满", "甘霖"), "PP": ("皮实", "路遥远", "季小秋"),
    "XS": ("桑榆", "成功", "关小云"), "XZ": ("章树声", "乐天", "喻小溪"), "LP": ("柳叶新", "浦江", "段小桥"),
    "HT": ("何满塘", "连心"), "ZW": ("竹青", "安小静"), "LJ": ("凌波", "水小草"), "CP": ("茶小山", "叶片"),
    "YQ": ("钱小巷", "俞乐", "苗苗"), "HB": ("舒小船", "江平", "蓝小布"),
}  # fmt: skip
UNIT_NAMES = {
    "construction": "老钟", "civil": "小舒", "environment": "老扫", "police": "片警小武", "water": "老龙头",
    "power": "小电工", "gas": "老炉", "culture": "小鼓", "clinic": "全科小柏", "bus": "老站长", "market": "老秤",
    "river": "船老大", "volunteers": "老热心",
    "GH": "物业老范", "YX": "物业小金", "SL": "物业老榴", "WT": "物业小叶", "ZT": "物业老滕", "PP": "物业小巴",
    "XS": "物业小桑", "XZ": "物业老樟", "LP": "物业小柳",
}  # fmt: skip


def format_unit_username(key: str) -> str:
    """Return a unit's username: `gh-property` for `GH:property`, `police` for `street:police`."""
    place, _, unit_code = key.partition(":")
    return unit_code if place == "street" else f"{place.lower()}-{unit_code}"


def get_representative_name(key: str) -> str:
    """Return the name of the person who represents a unit or committee, given a key such as `GH:property`."""
    place, _, unit_code = key.partition(":")
    if unit_code == "committee":
        secretary_name, *_worker_names = WORKERS[place]
        return secretary_name
    if key == OFFICE:
        return OFFICE_NAMES[0]
    if place == "street":
        return UNIT_NAMES[unit_code]
    return UNIT_NAMES[place]


@dataclass
class DemoStaff:
    """The demo's staff as `Viewer` objects by username, and their groups by key."""

    viewers: dict[str, Viewer] = field(default_factory=dict)
    groups: dict[str, Group] = field(default_factory=dict)

    def get_worker(self, community: str, turn: int) -> Viewer:
        """Return one of a community's demo workers; the number `turn` picks them in rotation."""
        prefix = community.lower()
        usernames = [username for username in (f"{prefix}-worker", f"{prefix}-worker2") if username in self.viewers]
        return self.viewers[usernames[turn % len(usernames)]]

    def get_other_colleague(self, community: str, ref: str) -> Viewer:
        """Return a worker or the secretary of a community other than the given staff member."""
        team = [
            self.get_worker(community, 0),
            self.get_worker(community, 1),
            self.viewers[f"{community.lower()}-secretary"],
        ]
        return next(viewer for viewer in team if viewer.ref != ref)

    def get_office_member(self, turn: int) -> Viewer:
        """Return a demo member of the sub-district office; the number `turn` picks them in rotation."""
        return self.viewers[OFFICE_LOGINS[turn % len(OFFICE_LOGINS)]]

    def get_unit_responder(self, group: Group, turn: int) -> Viewer:
        """Return the staff member who answers for a group: its own staff, a worker or an office member."""
        if group.kind == GroupKind.COMMITTEE:
            community, _, _unit_code = group.key.partition(":")
            return self.get_worker(community, turn)
        if group.kind == GroupKind.OFFICE:
            return self.get_office_member(turn)
        return self.viewers[format_unit_username(group.key)]


def create_demo_staff(ground: DemoPlaces, groups: dict[str, Group], *, now: datetime) -> DemoStaff:
    """Create all demo staff and unit logins with their roles and one shared password."""
    cast = DemoStaff(groups=groups)
    street = ground.street

    def create_login_with_role(username: str, name: str, role: str, place: Place) -> None:
        by = cast.viewers.get(STEWARD, SYSTEM)
        login = create_staff_login(username=username, display_name=name, place=place, by=by, now=now)
        grant_role(login, role=role, place=place, by=by, now=now)
        cast.viewers[username] = build_login_viewer(login, today=to_local_date(now))

    create_login_with_role(STEWARD, "管家老齐", "steward", street)
    for username, name in zip(OFFICE_LOGINS, OFFICE_NAMES, strict=True):
        create_login_with_role(username, name, "office", street)
    create_login_with_role(CALLBACK, "回访员知音", "callback", street)
    create_login_with_role(DEPUTY, "代表安民", "deputy", street)

    for code, (secretary_name, *worker_names) in WORKERS.items():
        place = ground.communities[code]
        prefix = code.lower()
        create_login_with_role(f"{prefix}-secretary", secretary_name, "secretary", place)
        for username, name in zip((f"{prefix}-worker", f"{prefix}-worker2"), worker_names, strict=False):
            create_login_with_role(username, name, "worker", place)

    for key, group in groups.items():
        if key == OFFICE or group.kind == GroupKind.COMMITTEE:
            continue
        name = get_representative_name(key)
        username = format_unit_username(key)
        login = create_unit_login(username=username, display_name=name, group=group, by=cast.viewers[STEWARD], now=now)
        cast.viewers[username] = build_login_viewer(login, today=to_local_date(now))

    # The password is hashed once and shared by every staff and unit login.
    Login.objects.exclude(kind=Login.Kind.RESIDENT).update(password=make_password(PASSWORD))
    return cast
