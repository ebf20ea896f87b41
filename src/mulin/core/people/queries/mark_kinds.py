"""The kinds of resident marks (标签) and columns: the built-in ones, and each community's own."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass

from django.utils.translation import gettext_noop

from mulin.core.gate import Viewer
from mulin.core.people.models import SENSITIVE, MarkKind
from mulin.core.spreadsheet.vocabulary import normalize_heading

ALONE = "alone"
DIBAO = "dibao"
DISABLED = "disabled"
VETERAN = "veteran"
LANDLESS = "landless"
CONTACT = "contact"
CONTACT_PHONE = "contact_phone"
SECOND_PHONE = "second_phone"
REMARK = "remark"
_CARE = gettext_noop("居民委员会组织法第十条（关心老年人、残疾人和困难居民）；个人信息保护法第十三条第三项")
_ASSISTING = gettext_noop("居民委员会组织法第十条（协助街道办事处工作）；个人信息保护法第十三条第三项")

BUILTIN_KINDS = {
    code: MarkKind(code=code, name=name, purpose=purpose, ground=ground, months=months)
    for code, name, purpose, ground, months in (
        (ALONE, gettext_noop("独居"), gettext_noop("安排探访，高温、寒潮和停水停电时先上门"), _CARE, 12),
        (
            DIBAO,
            gettext_noop("低保"),
            gettext_noop("协助申请和复核社会救助，安排慰问"),
            gettext_noop("社会救助法第五条、第三十九条；个人信息保护法第十三条第三项"),
            12,
        ),
        (DISABLED, gettext_noop("残疾"), gettext_noop("协助申请补贴和无障碍改造，安排上门服务"), _CARE, 24),
        (VETERAN, gettext_noop("退役军人"), gettext_noop("协助落实优待，安排走访慰问"), _ASSISTING, 60),
        (LANDLESS, gettext_noop("失地农民"), gettext_noop("协助办理被征地农民的社会保障和就业服务"), _ASSISTING, 60),
    )
}


@dataclass(frozen=True)
class ColumnPurpose:
    """A ready-made purpose of a column, with its legal ground and the months after which a value is reviewed."""

    text: str
    ground: str
    months: int


PURPOSES = {
    "contact": ColumnPurpose(gettext_noop("有急事或联系不上时，找到本人或家人"), _CARE, 24),
    "service": ColumnPurpose(gettext_noop("上门走访和日常服务"), _CARE, 24),
    "benefits": ColumnPurpose(gettext_noop("协助居民办理补贴、社保和证明"), _ASSISTING, 24),
    "safety": ColumnPurpose(gettext_noop("消防、燃气和停车等公共安全事务"), _ASSISTING, 12),
    "statistics": ColumnPurpose(gettext_noop("协助街道做人口和就业统计"), _ASSISTING, 36),
}


def _build_builtin_column(code: str, name: str, value_type: str, purpose_code: str) -> MarkKind:
    purpose = PURPOSES[purpose_code]
    return MarkKind(
        code=code, name=name, type=value_type, purpose=purpose.text, ground=purpose.ground, months=purpose.months
    )


BUILTIN_COLUMNS = {
    kind.code: kind
    for kind in (
        _build_builtin_column(CONTACT, gettext_noop("紧急联系人"), MarkKind.Type.TEXT, "contact"),
        _build_builtin_column(CONTACT_PHONE, gettext_noop("紧急联系电话"), MarkKind.Type.PHONE, "contact"),
        _build_builtin_column(SECOND_PHONE, gettext_noop("备用电话"), MarkKind.Type.PHONE, "contact"),
        _build_builtin_column(REMARK, gettext_noop("备注"), MarkKind.Type.TEXT, "service"),
    )
}


@dataclass(frozen=True)
class OfferedColumn:
    """A text column that is off until a community adds it; `headings` are its other names in lists and forms."""

    purpose_code: str
    headings: tuple[str, ...]


OFFERED_COLUMNS = {
    gettext_noop("工作单位"): OfferedColumn(
        "benefits", ("单位名称", "所在单位", "就业单位", "服务处所", "工作单位及职务")
    ),
    gettext_noop("文化程度"): OfferedColumn("statistics", ("学历", "最高学历", "受教育程度", "文化水平")),
    gettext_noop("婚姻状况"): OfferedColumn("benefits", ("婚姻", "婚否", "婚姻情况", "婚姻状态")),
}


def find_offered_column_name(heading: str) -> str:
    """Return the name of the offered column that a heading means, or ""."""
    key = normalize_heading(heading)
    for name, column in OFFERED_COLUMNS.items():
        if key == name or key in column.headings:
            return name
    return ""


def list_mark_kinds_for_places(paths: Iterable[str]) -> list[MarkKind]:
    """Return the kinds of resident tag in use at, above or below these places, with one query.

    The built-in columns come last, so that a community's older column of the same name keeps its imports.
    """
    place_paths = set(paths)
    custom_kinds = MarkKind.objects.filter(approved_at__isnull=False, retired_at=None).order_by("pk")
    local_kinds = [
        kind
        for kind in custom_kinds
        if any(path.startswith(kind.place_path) or kind.place_path.startswith(path) for path in place_paths)
    ]
    return [*BUILTIN_KINDS.values(), *local_kinds, *BUILTIN_COLUMNS.values()]


def list_visible_resident_mark_kinds(viewer: Viewer) -> list[MarkKind]:
    """Return the kinds of resident tag a viewer works with; none without the sensitive data permission."""
    paths = [grant.path for grant in viewer.grants if grant.verb == SENSITIVE]
    return list_mark_kinds_for_places(paths) if paths else []


def get_resident_mark_kinds_by_code() -> dict[str, MarkKind]:
    """Return every kind of resident tag by code, in one query and without a permission check."""
    return BUILTIN_KINDS | BUILTIN_COLUMNS | {kind.code: kind for kind in MarkKind.objects.order_by("pk")}
