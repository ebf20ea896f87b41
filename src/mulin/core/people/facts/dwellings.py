"""Facts about a resident's flat and household: its use, its owner and the 户号."""

from __future__ import annotations

from dataclasses import replace

from django.utils.translation import gettext_lazy

from mulin.core import gate
from mulin.core.people.facts import masks
from mulin.core.people.facts.catalogue import (
    ConditionMatch,
    Criterion,
    Fact,
    FactChoice,
    FactContext,
    FactType,
    Value,
)
from mulin.core.people.facts.personal import load_phones
from mulin.core.people.models import Person
from mulin.core.people.models.residence import Dwelling
from mulin.core.people.past.dwellings import build_use_filter, load_dwellings
from mulin.core.people.rules.choices import DoorUse
from mulin.core.spreadsheet import vocabulary

OWNER_PHONE = "owner_phone"
_USE_SPELLINGS = {
    DoorUse.OWNER_OCCUPIED: "自住 自有 自用 自购 自有住房 自有房 自住房 业主自住",
    DoorUse.LET: "出租 租住 租赁 租房 租用 承租 合租 租户 出租房 出租屋",
    DoorUse.EMPTY: "空置 空 空房 空关 空户 闲置 无人 无人居住 空置房",
    DoorUse.SHOP: "商铺 商用 商业 店面 店铺 门面 门面房 经营",
}
USES = tuple(FactChoice(use.value, use.label, tuple(words.split())) for use, words in _USE_SPELLINGS.items())


def _load_dwellings(context: FactContext) -> dict[int, Dwelling]:
    dwellings = load_dwellings({person.place_id for person in context.people}, context.past)
    return {person.pk: dwellings[person.place_id] for person in context.people if person.place_id in dwellings}


def _load_door_uses(context: FactContext) -> dict[int, Value]:
    return {pk: dwelling.use or None for pk, dwelling in context.load_once(_load_dwellings).items()}


def _load_owners(context: FactContext) -> dict[int, Person]:
    return {pk: dwelling.owner for pk, dwelling in context.load_once(_load_dwellings).items() if dwelling.owner}


def _load_owner_names(context: FactContext) -> dict[int, Value]:
    return {pk: owner.name for pk, owner in _load_owners(context).items()}


def _load_owners_with_readable_phones(context: FactContext) -> dict[int, Person]:
    """Return the owners, without those who live where the viewer reads no telephones."""
    owners = _load_owners(context)
    return {pk: owner for pk, owner in owners.items() if context.viewer.can("people.edit", owner.place_path)}


def _load_owner_phones(context: FactContext) -> dict[int, Value]:
    owners = _load_owners_with_readable_phones(context)
    phones = load_phones(replace(context, people=list(set(owners.values()))))
    return {pk: phones.get(owner.pk) for pk, owner in owners.items()}


def _load_household_numbers(context: FactContext) -> dict[int, Value]:
    people = Person.objects.filter(context.build_people_filter("pk"), household__number__gt="")
    # The number follows a household that moves, so the present one is given for any day.
    return dict(gate.filter_visible(people, context.viewer, "list").values_list("pk", "household__number"))


def _build_door_use_filter(value: str, context: FactContext) -> ConditionMatch:
    is_unknown = ~build_use_filter(DoorUse.values, context.past)
    return ConditionMatch(build_use_filter([value], context.past), is_unknown)


DOOR_USE = Fact(
    "door_use",
    gettext_lazy("房屋使用"),
    FactType.CHOICE,
    ("房屋使用", "房屋性质", "房屋用途", "房屋状态", "房屋使用情况", "住房性质", "居住性质", "居住类型", "居住方式"),
    _load_door_uses,
    criterion=Criterion(
        match=_build_door_use_filter,
        describe=lambda value, _context: dict(DoorUse.choices).get(value, ""),
        offered=tuple(DoorUse.values),
    ),
    choices=USES,
    of_household=True,
    on_walls=masks.show_value,
)
OWNER_NAME = Fact(
    "owner_name",
    gettext_lazy("房东"),
    FactType.TEXT,
    ("房东", "房东姓名", "出租人", "出租人姓名", "房东及电话"),
    _load_owner_names,
    of_household=True,
    verbatim=True,
)
HOUSEHOLD_NUMBER = Fact(
    "household_number",
    gettext_lazy("户号"),
    FactType.TEXT,
    ("户号", "户编号", "家庭编号", "户口簿号", "户口本号", "户籍号"),
    _load_household_numbers,
    of_household=True,
    verbatim=True,
)
_OWNER_PHONE = Fact(
    OWNER_PHONE,
    gettext_lazy("房东电话"),
    FactType.TEXT,
    tuple(owner + phone for owner in ("房东", "出租人") for phone in vocabulary.PHONE),
    _load_owner_phones,
    verb="people.edit",
    logged_as="phone",
    of_household=True,
    on_walls=masks.mask_phone,
    verbatim=True,
    load_owners=_load_owners_with_readable_phones,
)
FACTS = (DOOR_USE, OWNER_NAME, _OWNER_PHONE, HOUSEHOLD_NUMBER)
