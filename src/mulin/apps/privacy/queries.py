"""The text of the privacy notice and the figures on compliance sheets, built from the live configuration."""

from __future__ import annotations

import json
from collections.abc import Sequence
from datetime import date
from typing import NamedTuple

from django.db.models import Exists, OuterRef, QuerySet
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.apps.privacy import rules
from mulin.apps.privacy.models import Controller, Sheet, SheetKind
from mulin.apps.privacy.purposes import PURPOSES
from mulin.core.access.actor_names import get_actor_names_for_data_subject, get_public_actor_names
from mulin.core.access.capabilities import ROLES
from mulin.core.access.models import Look, RoleGrant
from mulin.core.dates import to_local_date
from mulin.core.groups.models import Group, GroupKind
from mulin.core.people import personal_data
from mulin.core.people.actions.data_requests import ANSWER_DAYS
from mulin.core.people.consent import CONSENT_AGE
from mulin.core.people.mark_kinds import list_mark_kinds_for_places
from mulin.core.people.models import Consent, Person, Purpose
from mulin.core.places.models import Place
from mulin.core.places.queries import find_subdistrict, is_community_alone
from mulin.core.records import retention

LabelledValues = list[tuple[str, str]]


class DocumentSection(NamedTuple):
    """A section of the privacy notice or of a compliance sheet, for both page and PDF."""

    key: str
    title: str
    paragraphs: Sequence[str] = ()
    facts: Sequence[tuple[str, str]] = ()


def get_data_controller() -> Controller:
    """Return the latest data controller; the unsaved default is the office, or the committee of a community alone."""
    if entered := Controller.objects.order_by("pk").last():
        return entered
    kind = GroupKind.COMMITTEE if is_community_alone() else GroupKind.OFFICE
    office = Group.objects.filter(kind=kind, ended_on=None).order_by("pk").first()
    whole = find_subdistrict()
    return Controller(name=office.title if office else _("街道办事处"), contact=whole.phone if whole else "")


def _build_sensitive_data_notice_section() -> DocumentSection:
    """Build the privacy notice's section on resident tags (marks): purpose, ground, review period."""
    kinds = list_mark_kinds_for_places([""])
    own = {kind.place_path for kind in kinds if not kind.is_shipped}
    places = {place.path: place.title for place in Place.objects.filter(path__in=own)}
    said = _("用途：%(purpose)s。依据：%(ground)s。每 %(months)s 个月核实一次。")
    return DocumentSection(
        "marks",
        _("登记哪些特别的情况"),
        [
            _(
                "这些情况、民族和身份证号，只有社区和街道办事的人看得到，管理员看不到。谁看过、交给过哪个单位，您都查得到。"
            )
        ],
        [
            (
                kind.title if kind.is_shipped else f"{kind.title} · {places.get(kind.place_path, '')}",
                said % {"purpose": kind.purpose_text, "ground": kind.ground_text, "months": kind.months},
            )
            for kind in kinds
        ],
    )


def build_privacy_notice(today: date) -> list[DocumentSection]:
    """Build the privacy notice: controller, readers, rights, children, purposes and retention periods."""
    holder = get_data_controller()
    who = [
        (_("负责的单位"), holder.name),
        (_("地址"), holder.address),
        (_("找谁，电话多少"), holder.contact or _("还没有登记，街道办可以补上")),
        (_("还交给哪些单位，做什么用"), holder.recipients),
    ]
    readers = [
        _("您的原话只有您自己和社区、街道的工作人员看得到。您点了“同意给大家看”，才会公开，不带姓名；随时可以改主意。"),
        _("单位看得到要办什么事，看不到是谁说的，也看不到您的电话。要联系您，由窗口转。"),
        _("公开台账记的是做了什么。您的话在台账里只有一个印记，没有原文。"),
        _("这个网站不用别家的任何东西，不跟踪您，不打广告。"),
    ]
    rights = [
        _(
            "记着哪些关于您的事、谁看过，您都可以查，可以要副本、要求改、要求删。"
            "凭邻里卡登录看“我的资料”，或者拿《我的资料申请表》到窗口。"
            "%(days)s 天内答复您，不同意的会写明理由。"
        )
        % {"days": ANSWER_DAYS},
        _("凭回执可以收回并删掉原话；也可以到窗口，请工作人员替您办。"),
        _("这几项同意，您随时可以收回：%(purposes)s。") % {"purposes": _("、").join(map(str, Purpose.labels))},
    ]
    children = [
        _("登记孩子的帮扶情况，刊登孩子的照片，都要监护人同意；孩子自己答应的不算。监护人请先到窗口登记。"),
        _("孩子的资料由监护人来查、改、删，同意也可以随时收回。"),
        _("只登记了出生年份、没有登记生日的，孩子满 %(age)s 周岁的那一整年，仍然照这个规则办。") % {"age": CONSENT_AGE},
        _("孩子受到侵害或者有危险，我们依法马上报告，不用等监护人同意。"),
    ]
    return [
        DocumentSection("holder", _("谁保管您的资料"), facts=[fact for fact in who if fact[1]]),
        DocumentSection("readers", _("谁看得到"), readers),
        DocumentSection("rights", _("您的权利"), rights),
        DocumentSection("children", _("未满 %(age)s 周岁的孩子") % {"age": CONSENT_AGE}, children),
        DocumentSection(
            "kinds",
            _("记些什么，做什么用"),
            facts=[
                (str(part.title), str(PURPOSES.get(part.name, "")))
                for part in personal_data.list_personal_data_stores()
            ],
        ),
        _build_sensitive_data_notice_section(),
        DocumentSection(
            "periods",
            _("留多久"),
            [_("从事情结束算起。档案到期，经两个人鉴定、批准才销毁；别的到期自动删除。")],
            [
                (str(one.kept.title), one.span)
                for one in sorted(retention.list_retention_periods(on=today), key=lambda one: -one.days)
            ],
        ),
    ]


def list_minors(year: int) -> QuerySet[Person]:
    """Return the residents who were under 18 at some time in a year."""
    return Person.objects.filter(birth_year__range=(year - rules.ADULT_AGE, year))


def list_staff_with_permission(verbs: set[str], today: date) -> dict[str, str]:
    """Return the names, by reference, of the active staff whose role has one of these permissions."""
    roles = [code for code, role in ROLES.items() if verbs & set(role.verbs)]
    grants = (
        RoleGrant.objects.current(today).filter(role__in=roles, login__is_active=True).order_by("place__path", "pk")
    )
    return {f"login:{uuid}": name for uuid, name in grants.values_list("login__uuid", "login__display_name")}


def _compute_privacy_audit_statistics(year: int) -> LabelledValues:
    young = list_minors(year)
    looks = Look.objects.filter(subject__in=young.values("uuid"), at__year=year)
    # An access counts as approved only if a sheet naming the viewer had been approved by then.
    approvals = Sheet.objects.filter(
        kind=SheetKind.ACCESS,
        year=year,
        approved=True,
        decided_at__lte=OuterRef("at"),
        staff__contains=OuterRef("viewer"),
    )
    unapproved = set(looks.filter(~Exists(approvals)).values_list("viewer", flat=True))
    who = get_actor_names_for_data_subject(unapproved)
    return [
        (gettext_noop("登记的未成年人"), str(young.count())),
        (
            gettext_noop("监护人代为同意的项数"),
            str(Consent.objects.filter(person__in=young, withdrawn_at=None).exclude(given_by=None).count()),
        ),
        (gettext_noop("记下的查看次数"), str(looks.count())),
        (gettext_noop("没有审批就查看的人"), "、".join(sorted(who.get(ref, ref) for ref in unapproved)) or "0"),
    ]


def compute_compliance_sheet_statistics(kind: str, year: int, staff: Sequence[str] = ()) -> LabelledValues:
    """Return the system's figures for a compliance sheet, labelled with untranslated message ids."""
    if kind == SheetKind.AUDIT:
        return _compute_privacy_audit_statistics(year)
    if kind == SheetKind.ACCESS:
        who = get_public_actor_names(staff)
        return [(gettext_noop("可以查看的人"), "、".join(who.get(ref, ref) for ref in staff))] if staff else []
    agreed = Consent.objects.filter(withdrawn_at=None).values("person").distinct()
    return [
        (gettext_noop("登记的居民"), str(Person.objects.count())),
        (gettext_noop("登记的未成年人"), str(list_minors(year).count())),
        (gettext_noop("同意登记帮扶情况的人"), str(agreed.filter(purpose=Purpose.CARE).count())),
        (gettext_noop("同意公开照片的人"), str(agreed.filter(purpose=Purpose.PHOTO).count())),
    ]


def build_compliance_sheet_sections(row: Sheet) -> list[DocumentSection]:
    """Build the sections of a compliance sheet for display and printing."""
    who = get_public_actor_names([row.made_by, row.decided_by])
    answers = json.loads(row.answers)
    about = [(_("年份"), str(row.year)), *((_(name), value) for name, value in json.loads(row.facts))]
    steps = [(_("填表人"), f"{who.get(row.made_by, '')} {to_local_date(row.made_at)}")]
    if row.decided_at:
        steps.append((_("审批人"), f"{who.get(row.decided_by, '')} {to_local_date(row.decided_at)} {row.note}"))
    if row.filed_on:
        steps.append((_("报送给哪个部门"), f"{row.filed_with} {row.filed_on}"))
    asked = [DocumentSection(key, str(title), [answers[key]]) for key, title in rules.QUESTIONS[row.kind].items()]
    return [
        DocumentSection("about", row.subject, facts=about),
        *asked,
        DocumentSection("steps", row.standing, facts=steps),
    ]
