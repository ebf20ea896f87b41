"""Who takes part in a short history, and what they say. Everybody is invented."""

from __future__ import annotations

from dataclasses import dataclass

from django.test import Client

from mulin.apps.voice.models import UnitContact
from mulin.core.access.actions import grant_role
from mulin.core.access.models import Login
from mulin.core.access.viewers import build_login_viewer
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.groups.models import EscalationLevel, Group, GroupKind
from mulin.core.places.models import Place
from tests.world import NOON, World, build_world

FIRM = "桂花新村物业"
OTHER_FIRM = "老周维修队"
UNIT_WITH_LOGIN = "自来水营业所"  # it has no mobile
COMMITTEE = "桂花新村居委会"
OFFICE = "街道办事处"
UNITS = (FIRM, OTHER_FIRM, UNIT_WITH_LOGIN)
UNIT_LOGIN = "unit-water"

WORKER = "gh-worker"
SECRETARY = "gh-colleague"
CLERK = "office-1"
STAFF = (WORKER, SECRETARY, CLERK)
STAFF_OF_HOLDER = {COMMITTEE: (WORKER, SECRETARY), OFFICE: (CLERK,)}

MOBILES = {FIRM: "13700000001", OTHER_FIRM: "13700000002"}
HER_NAME = "吴桂珍"
HER_MOBILE = "13800000101"
HER_DOOR = "3幢402"
HER_DETAILS = f"我叫{HER_NAME}，住{HER_DOOR}，电话{HER_MOBILE}"

TITLE = "楼道墙面渗水"
OTHER_TITLE = "车棚顶上滴水"
PLACE = "3幢二单元"
CORRECTED_PLACE = "5幢后门"


@dataclass(frozen=True)
class Cast:
    """The rows that no history changes: the community, its units by name, and the staff by user name."""

    community: Place
    units: dict[str, Group]
    staff: dict[str, Viewer]
    unit_login: Viewer
    browser: Client  # of somebody who is not signed in
    her_phone: Client


def _give_role(username: str, role: str, place: Place) -> Viewer:
    login = Login.objects.get(username=username)
    grant_role(login, role=role, place=place, by=SYSTEM, now=NOON)
    return build_login_viewer(login, today=to_local_date(NOON))


def _create_other_firm(world: World) -> Group:
    return Group.objects.create(
        key="GH:repairs",
        kind=GroupKind.UNIT,
        name=OTHER_FIRM,
        name_key=OTHER_FIRM,
        place=world.gh,
        place_path=world.gh.path,
        answers=True,
        level=EscalationLevel.UNIT,
    )


def build_cast() -> Cast:
    world = build_world()
    Login.objects.filter(group=world.property).update(is_active=False)

    groups = (world.property, _create_other_firm(world), world.water, world.committee, world.office)
    units = {group.name: group for group in groups}
    for name, mobile in MOBILES.items():
        UnitContact.objects.create(unit=units[name], mobile=mobile)

    staff = {
        WORKER: _give_role(WORKER, "worker", world.gh),
        SECRETARY: _give_role(SECRETARY, "secretary", world.gh),
        CLERK: _give_role(CLERK, "office", world.street),
    }
    return Cast(world.gh, units, staff, world.water_unit, Client(), Client())
