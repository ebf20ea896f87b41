"""The demo's responsible units: committees, property companies, and the sub-district's bureaus and services."""

from __future__ import annotations

from datetime import datetime, timedelta

from django.utils.translation import gettext_noop

from mulin.apps.voice.actions.routes import add_assignment_route
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.groups.actions import appoint_to_office, create_group
from mulin.core.groups.models import Group, GroupKind
from mulin.demo.layout import COMMUNITIES
from mulin.demo.neighbourhood import STREET_NAME, STREET_NAME_EN, DemoPlaces

OFFICE = "street:office"
SUBDISTRICT_UNITS = (
    ("construction", GroupKind.BUREAU, "城建办", "Construction Office"),
    ("civil", GroupKind.BUREAU, "民政办", "Civil Affairs Office"),
    ("environment", GroupKind.UNIT, "环卫所", "Sanitation Station"),
    ("police", GroupKind.UNIT, "派出所", "Police Station"),
    ("water", GroupKind.UNIT, "自来水营业所", "Water Company Branch"),
    ("power", GroupKind.UNIT, "供电服务站", "Power Service Station"),
    ("gas", GroupKind.UNIT, "燃气服务站", "Gas Service Station"),
    ("culture", GroupKind.BUREAU, "文化站", "Culture Station"),
    ("clinic", GroupKind.UNIT, "社区卫生服务中心", "Community Health Centre"),
    ("bus", GroupKind.UNIT, "公交公司线路部", "Bus Company Routes Office"),
    ("market", GroupKind.UNIT, "百果菜市场管理处", "Baiguo Market Management"),
    ("river", GroupKind.UNIT, "河道管护队", "River Care Team"),
    ("volunteers", GroupKind.UNIT, "义工联合会", "Federation of Volunteers"),
)
PROPERTY_NAMES = {
    "GH": "桂花新村物业",
    "YX": "银杏里物业",
    "SL": "石榴坊物业",
    "WT": "梧桐苑物业",
    "ZT": "紫藤园物业",
    "PP": "枇杷弄物业",
    "XS": "新桑家园物业",
    "XZ": "香樟家园物业",
    "LP": "柳浦家园物业",
}
CHAIRS = {
    "GH": "方素琴", "YX": "袁启明", "SL": "顾月华", "WT": "黎志刚", "ZT": "尤静安", "PP": "丁春兰", "XS": "宋耀祖",
    "XZ": "娄建英", "LP": "潘永康", "HT": "荷根宝", "ZW": "竺水生", "LJ": "凌菊香", "CP": "茅有田", "YQ": "余爱国",
    "HB": "何埠生",
}  # fmt: skip

LEADERS = (
    (gettext_noop("党工委书记"), "傅实"),
    (gettext_noop("办事处主任"), "祝长风"),
    (gettext_noop("办事处副主任"), "阮清"),
    (gettext_noop("办事处副主任"), "卜一平"),
    (gettext_noop("人大工委主任"), "计真"),
)
CATEGORY_ROUTES = (
    ("utilities", "street:water"),
    ("clean", "street:environment"),
    ("green", "street:river"),
    ("safety", "street:police"),
    ("parking", "street:construction"),
    ("health", "street:clinic"),
    ("care", "street:civil"),
    ("culture", "street:culture"),
)
COMPOUND_CATEGORIES = ("shared", "property")


def seed_report_routing_rules(ground: DemoPlaces, groups: dict[str, Group], *, by: Viewer, now: datetime) -> int:
    """Seed rules for which unit handles each report category per place; return their count.

    The office handles the rest.
    """
    routes = [(ground.street, category, groups[key]) for category, key in CATEGORY_ROUTES]
    for plan in COMMUNITIES:
        unit = groups.get(f"{plan.code}:property") or groups[f"{plan.code}:committee"]
        routes += [(ground.communities[plan.code], category, unit) for category in COMPOUND_CATEGORIES]

    for place, category, unit in routes:
        add_assignment_route(
            place=place,
            category=category,
            unit=unit,
            starts_on=to_local_date(now),
            source=gettext_noop("街道分工会定的（演示）"),
            by=by,
            now=now,
        )

    return len(routes)


def _name_committee(place_name: str, *, is_village: bool) -> str:
    if is_village:
        return place_name.removesuffix("村") + "村委会"
    return place_name + "居委会"


def create_demo_units(ground: DemoPlaces, now: datetime) -> dict[str, Group]:
    """Create the office, units, committees and property companies, and return the groups by key.

    `now` is the day before the demo year starts, which is a year before the demo's "today".
    """
    groups = {
        OFFICE: create_group(
            key=OFFICE,
            kind=GroupKind.OFFICE,
            name=f"{STREET_NAME}办事处",
            name_en=f"{STREET_NAME_EN} Office",
            place=ground.street,
            by=SYSTEM,
            now=now,
            phone=ground.street.phone,
            hours="周一到周五 8:30–17:00",
        )
    }
    for title, leader in LEADERS:
        appoint_to_office(
            group=groups[OFFICE],
            title=title,
            holder_name=leader,
            starts_on=to_local_date(now) - timedelta(days=300),
            by=SYSTEM,
            now=now,
        )

    for index, (code, kind, name, name_en) in enumerate(SUBDISTRICT_UNITS):
        key = f"street:{code}"
        parent = groups[OFFICE] if kind == GroupKind.BUREAU else None
        groups[key] = create_group(
            key=key,
            kind=kind,
            name=name,
            name_en=name_en,
            place=ground.street,
            by=SYSTEM,
            now=now,
            parent=parent,
            phone=f"000-0000-{index + 201:04d}",
        )

    for plan in COMMUNITIES:
        place = ground.communities[plan.code]
        committee_name = _name_committee(place.name, is_village=plan.village)
        committee = create_group(
            key=f"{plan.code}:committee",
            kind=GroupKind.COMMITTEE,
            name=committee_name,
            name_en=f"{place.name_en} Committee",
            place=place,
            by=SYSTEM,
            now=now,
            phone=place.phone,
            hours="周一到周六 8:00–17:30",
        )
        groups[f"{plan.code}:committee"] = committee
        appoint_to_office(
            group=committee,
            title=gettext_noop("主任"),
            holder_name=CHAIRS[plan.code],
            # A term of five years (1280 + 545 days). By the demo's today, about half a year of it is left.
            starts_on=to_local_date(now) - timedelta(days=1280),
            ends_on=to_local_date(now) + timedelta(days=545),
            by=SYSTEM,
            now=now,
        )

        if plan.code in PROPERTY_NAMES:
            groups[f"{plan.code}:property"] = create_group(
                key=f"{plan.code}:property",
                kind=GroupKind.PROPERTY,
                name=PROPERTY_NAMES[plan.code],
                name_en=f"{place.name_en.removesuffix(' Community')} Property Management",
                place=place,
                by=SYSTEM,
                now=now,
                phone=f"000-0000-{300 + len(groups):04d}",  # the count of groups so far makes each number different
                hours="每天 7:30–19:30",
            )

    return groups
