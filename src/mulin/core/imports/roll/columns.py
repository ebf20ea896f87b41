"""The columns of a list of residents, and the words that say that one has left."""

from __future__ import annotations

from dataclasses import replace

from django.utils.translation import gettext_lazy as _

from mulin.core.imports.steps.state_words import ELSEWHERE, GONE, MISSING, PERHAPS_GONE, PRESENT
from mulin.core.imports.steps.states import KEEP, StatusVocabulary
from mulin.core.spreadsheet import vocabulary
from mulin.core.spreadsheet.column_owners import FORMER_HOMES, RELATIVES
from mulin.core.spreadsheet.import_field import ImportField

ADDRESS_FIELDS = ("community", "compound", "building", "unit", "door")
ROAD_FIELDS = ("road", "room")  # `roads.py` reads them into the fields above
_ROAD = ("街路巷名", "街路巷名称", "街巷", "街巷名称", "路名", "路街巷", "道路", "道路名称", "所在道路", "road")
DOOR = (
    "门牌", "门牌号", "门牌号码", *vocabulary.ADDRESS, *vocabulary.ROOM, "室", "号", "door", "door number",
    "address", *vocabulary.RESIDENCE,
)  # fmt: skip
VILLAGE_GROUP = ("组", "组别", "小组", "所在组")
_BUILDING = (*vocabulary.BUILDING, "幢", "栋", "幢数", "栋数", *VILLAGE_GROUP, "building")
PERSON_FIELDS: tuple[ImportField, ...] = (
    ImportField(
        "name",
        _("姓名"),
        (*vocabulary.NAME, *vocabulary.HEAD_NAME, "name"),  # lists of members repeat the head in every row
        required=True,
        others=RELATIVES,
        person=True,
    ),
    ImportField("community", _("社区或村"), (*vocabulary.COMMUNITY, "社区代号", "community"), may_lack=False),
    ImportField("compound", _("小区"), (*vocabulary.COMPOUND, "compound"), offered=False),
    ImportField("building", _("楼栋或组"), _BUILDING, numbered=True, offered=False),
    ImportField("unit", _("单元"), ("单元", "单元号", "unit"), offered=False),
    ImportField("door", _("门牌"), DOOR, numbered=True, others=FORMER_HOMES, last_resort=("户号",)),
    ImportField("road", _("街路巷"), _ROAD, others=FORMER_HOMES, offered=False),
    ImportField("room", _("门牌内的房间"), (), numbered=True, offered=False),
    ImportField(
        "phone",
        _("电话"),
        (*vocabulary.PHONE, "phone"),
        identifier=True,
        others=RELATIVES,
        personal=True,
    ),
    ImportField(
        "birth_year",
        _("出生年份"),
        (*vocabulary.BIRTH_YEAR, *vocabulary.BIRTH_DATE, "birth_year"),
        others=RELATIVES,
        personal=True,
    ),
    ImportField(
        "id_card",
        _("身份证号"),
        (*vocabulary.IDENTITY_NUMBER, "identity card number"),
        offered=False,
        others=RELATIVES,
        personal=True,
    ),
    ImportField(
        "same", _("同一人"), ("是不是同一位", "同一人"), offered=False, former_labels=("同一位", "Same person")
    ),
)
OWNER = "owner_name"
OWNER_PHONE = "owner_phone"
OWNERS = ("房东", "房主", "业主", "产权人", "出租人")
_OWNER_NAMES = (*OWNERS, *(f"{owner}姓名" for owner in OWNERS), "房东及电话")
_OWNER_PHONES = tuple(owner + phone for owner in OWNERS for phone in vocabulary.PHONE)
PEOPLE: tuple[ImportField, ...] = (
    *(replace(field, unless=OWNER) if field.person else field for field in PERSON_FIELDS),
    ImportField("source_key", _("编号"), ("编号", "人员编号", "居民编号", "序列号", "source_key", "id"), numbered=True),
    ImportField(OWNER, _("房东（业主）"), _OWNER_NAMES, offered=False, either=True),
    ImportField(OWNER_PHONE, _("房东电话"), _OWNER_PHONES, offered=False, either=True),
)

RESIDENT_STATUSES = StatusVocabulary(
    PRESENT,
    (
        GONE,
        replace(GONE, words=f"{MISSING}|{ELSEWHERE}", default="", default_elsewhere=KEEP),
        replace(GONE, words=PERHAPS_GONE, default=""),
    ),
    about_people=True,
)
