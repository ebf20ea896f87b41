"""Public names for the register's actor references: staff, units and programs, but never residents."""

from __future__ import annotations

from collections.abc import Iterable
from contextlib import suppress
from uuid import UUID

from django.db.models import QuerySet, Value
from django.utils.translation import gettext as _

from mulin.core.access.models import ApiKey, Login
from mulin.core.groups.models import Group
from mulin.core.i18n.language import choose_localized_name

LINK_HOLDER = "link:"  # before a unit's uuid: somebody who acted for it through a link, without a login


def parse_ref_uuids(refs: Iterable[str], kind: str) -> list[UUID]:
    """Return the UUIDs of the references that have this prefix, skipping malformed ones."""
    uuids = []
    for ref in refs:
        if ref.startswith(kind):
            with suppress(ValueError):
                uuids.append(UUID(ref.removeprefix(kind)))
    return uuids


def _query_staff_and_unit_names(
    logins: Iterable[UUID], groups: Iterable[UUID]
) -> QuerySet[Login, tuple[UUID, str, str, str]]:
    """Return staff and units in one query: uuid, own name (empty for a unit), and the unit's two names."""
    named_logins = Login.objects.filter(uuid__in=logins).exclude(kind=Login.Kind.RESIDENT)
    units = Group.objects.filter(uuid__in=groups).values_list("uuid", Value(""), "name", "name_en")
    return named_logins.values_list("uuid", "display_name", "group__name", "group__name_en").union(units, all=True)


def get_public_actor_names(refs: Iterable[str]) -> dict[str, str]:
    """Return public names by actor reference, in two queries at most; residents are left out."""
    unique_refs = set(refs)
    login_uuids = parse_ref_uuids(unique_refs, "login:")
    link_uuids = parse_ref_uuids(unique_refs, LINK_HOLDER)
    unit_uuids = [*parse_ref_uuids(unique_refs, "unit:"), *link_uuids]
    key_uuids = parse_ref_uuids(unique_refs, "key:")

    names = {"system": _("系统"), "scrutineer": _("监票人")}
    if login_uuids or unit_uuids:
        for actor_uuid, own_name, unit_name, unit_name_en in _query_staff_and_unit_names(login_uuids, unit_uuids):
            if not own_name:
                names[f"unit:{actor_uuid}"] = choose_localized_name(unit_name, unit_name_en)
            elif unit_name:
                names[f"login:{actor_uuid}"] = f"{choose_localized_name(unit_name, unit_name_en)} · {own_name}"
            else:
                names[f"login:{actor_uuid}"] = own_name

    for unit_uuid in link_uuids:
        if unit_name := names.get(f"unit:{unit_uuid}", ""):
            names[f"{LINK_HOLDER}{unit_uuid}"] = _("%(unit)s（通过链接）") % {"unit": unit_name}

    if key_uuids:
        names |= {api_key.ref: api_key.name for api_key in ApiKey.objects.filter(uuid__in=key_uuids)}

    return names


def get_actor_names_with_residents(refs: Iterable[str]) -> dict[str, str]:
    """Return actor names for a private page, on which a helping neighbour or an organiser is named too."""
    unique_refs = set(refs)
    public_names = get_public_actor_names(unique_refs)
    other_logins = Login.objects.filter(uuid__in=parse_ref_uuids(unique_refs - public_names.keys(), "login:"))
    return public_names | {
        f"login:{login_uuid}": display_name
        for login_uuid, display_name in other_logins.values_list("uuid", "display_name")
    }


def get_access_log_field_labels() -> dict[str, str]:
    """Return a plain-language label for each field name in the access log."""
    return {
        "phone": _("电话"),
        "door": _("门牌"),
        "everything": _("登记的全部资料"),
        "diary": _("民情日记中的相关内容"),
        "care": _("帮扶情况"),
        "dealings": _("反映、走访、互助和参会记录"),
        "mediation": _("调解卷宗"),
        "portion": _("集体经济份额和分红"),
        "hours": _("爱心储蓄卡明细"),
        "looks": _("以往的查阅记录"),
        "name": _("登记的姓名"),
        "address": _("姓名和住址"),
        "contact": _("姓名、门牌和电话"),
        "resident": _("姓名、门牌和出生年份"),
        "identity": _("身份证号"),
        "marks": _("登记的情况（如独居、低保）"),
        "ethnicity": _("民族"),
        "words": _("反映的原话"),
        "loans": _("借用情况"),
        "login": _("登录名和角色"),
        "request": _("资料申请记录"),
        "mention": _("记录中提到他人的片段"),
    }
