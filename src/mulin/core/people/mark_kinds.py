"""The kinds of resident marks (标签): five built-in ones, and each community's approved custom ones."""

from __future__ import annotations

from collections.abc import Iterable

from django.utils.translation import gettext_noop

from mulin.core.gate import Viewer
from mulin.core.people.models import SENSITIVE, MarkKind

ALONE = "alone"
DIBAO = "dibao"
DISABLED = "disabled"
VETERAN = "veteran"
LANDLESS = "landless"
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


def list_mark_kinds_for_places(paths: Iterable[str]) -> list[MarkKind]:
    """Return the kinds of resident tag in use at, above or below these places, built-in first; one query."""
    places = set(paths)
    own = MarkKind.objects.filter(approved_at__isnull=False, retired_at=None).order_by("pk")
    near = [one for one in own if any(at.startswith(one.place_path) or one.place_path.startswith(at) for at in places)]
    return [*BUILTIN_KINDS.values(), *near]


def list_visible_resident_mark_kinds(viewer: Viewer) -> list[MarkKind]:
    """Return the kinds of resident tag (mark) a viewer works with; none without the sensitive data permission."""
    paths = [grant.path for grant in viewer.grants if grant.verb == SENSITIVE]
    return list_mark_kinds_for_places(paths) if paths else []


def get_resident_mark_kinds_by_code() -> dict[str, MarkKind]:
    """Return every kind of resident tag (mark) by code, in one query and without a permission check."""
    return BUILTIN_KINDS | {kind.code: kind for kind in MarkKind.objects.order_by("pk")}
