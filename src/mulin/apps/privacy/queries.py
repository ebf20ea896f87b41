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
from mulin.core.access.actor_names import get_actor_names_with_residents, get_public_actor_names
from mulin.core.access.capabilities import ROLES
from mulin.core.access.models import Look, RoleGrant
from mulin.core.dates import to_local_date
from mulin.core.groups.models import Group, GroupKind
from mulin.core.notifications.channel_settings import get_gateway_setting
from mulin.core.notifications.gateways import speech
from mulin.core.people import personal_data
from mulin.core.people.actions.data_requests import ANSWER_DAYS
from mulin.core.people.models import Consent, Person, Purpose
from mulin.core.people.queries.mark_kinds import list_mark_kinds_for_places
from mulin.core.people.rules.consent import CONSENT_AGE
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
    if controller := Controller.objects.order_by("pk").last():
        return controller

    kind = GroupKind.COMMITTEE if is_community_alone() else GroupKind.OFFICE
    office = Group.objects.filter(kind=kind, ended_on=None).order_by("pk").first()
    subdistrict = find_subdistrict()
    name = office.title if office else _("街道办事处")
    contact = subdistrict.phone if subdistrict else ""
    return Controller(name=name, contact=contact)


def _build_sensitive_data_notice_section() -> DocumentSection:
    """Build the privacy notice's section on residents' marks: purpose, ground, review period."""
    kinds = list_mark_kinds_for_places([""])  # the empty path lies above every place
    local_kind_paths = {kind.place_path for kind in kinds if not kind.is_shipped}
    place_titles = {place.path: place.title for place in Place.objects.filter(path__in=local_kind_paths)}

    template = _("用途：%(purpose)s。依据：%(ground)s。每 %(months)s 个月核实一次。")
    facts = []
    for kind in kinds:
        label = kind.title
        if not kind.is_shipped:
            label = f"{kind.title} · {place_titles.get(kind.place_path, '')}"
        description = template % {"purpose": kind.purpose_text, "ground": kind.ground_text, "months": kind.months}
        facts.append((label, description))

    introduction = _(
        "只有社区和街道的经办人员能查看上述情况及民族、身份证号，管理员看不到。您可以查询谁看过、提供给了哪些单位。"
    )
    return DocumentSection("marks", _("我们登记的特殊情况"), [introduction], facts)


def _describe_transcription() -> list[str]:
    """Return the notice's paragraph on the server that hears recordings; none while that channel is off."""
    if not speech.is_transcription_on():
        return []

    paragraph = _(
        "您反映、补充或评价时的录音，会交给语音转写服务转成文字，不附带您登记的姓名、门牌和电话。"
        "文字经社工核对后，才按您的原话处理；删除录音时一并删除。不想被转写的，可以打字或到窗口反映。"
    )
    if provider := get_gateway_setting(speech.PROVIDER):
        return [paragraph, _("语音转写服务由%(provider)s运行。") % {"provider": provider}]
    return [paragraph]


def build_privacy_notice(today: date) -> list[DocumentSection]:
    """Build the privacy notice: controller, readers, rights, children, purposes and retention periods."""
    controller = get_data_controller()
    controller_facts = [
        (_("负责单位"), controller.name),
        (_("地址"), controller.address),
        (_("联系人及电话"), controller.contact or _("尚未登记")),
        (_("其他接收单位及用途"), controller.recipients),
    ]
    readers = [
        _("完整的原话只有您本人和社区、街道的工作人员可以看到。经您同意后才会公开，且不显示姓名；您可以随时撤回同意。"),
        _(
            "事先告知过您的，承办单位能看到您反映的内容、位置和照片，其中的姓名、门牌和电话会先去掉。"
            "经您同意，上门人员才能查看您的门牌或电话；否则由窗口转达。"
        ),
        *_describe_transcription(),
        _("公开台账只记录办理情况，不含您的原话，只保留原话的校验值。"),
        _("本网站不使用任何第三方资源，不跟踪您，也没有广告。"),
    ]
    rights = [
        _(
            "您可以查询我们保存了您的哪些信息、谁查看过，也可以要求获取副本、更正或删除。"
            "请用邻里卡登录后查看“我的资料”，或持《个人信息申请表》到窗口办理。"
            "我们会在 %(days)s 天内答复（节假日顺延），不能办理会说明理由。"
        )
        % {"days": ANSWER_DAYS},
        _("您可以凭回执撤回并删除原话，也可以到窗口请工作人员代办。"),
        _("您可以随时撤回以下同意：%(purposes)s。") % {"purposes": _("、").join(map(str, Purpose.labels))},
    ]
    children = [
        _("登记儿童的帮扶情况、刊登儿童的照片，须经监护人同意，儿童本人同意无效。请监护人先到窗口登记。"),
        _("监护人可以查询、更正、删除儿童的信息，也可以随时撤回同意。"),
        _("如果只登记了出生年份，本规则适用到孩子满 %(age)s 周岁那年的年底。") % {"age": CONSENT_AGE},
        _("儿童受到侵害或面临危险时，我们会依法立即报告，无需监护人同意。"),
    ]

    purpose_facts = [
        (str(store.title), str(PURPOSES.get(store.name, ""))) for store in personal_data.list_personal_data_stores()
    ]
    longest_first = sorted(retention.list_retention_periods(on=today), key=lambda period: -period.days)
    period_facts = [(str(period.kept.title), period.span) for period in longest_first]  # `kept` is the data category

    return [
        DocumentSection(
            "holder", _("谁保管您的信息"), facts=[(label, value) for label, value in controller_facts if value]
        ),
        DocumentSection("readers", _("谁可以查看"), readers),
        DocumentSection("rights", _("您的权利"), rights),
        DocumentSection("children", _("未满 %(age)s 周岁的儿童") % {"age": CONSENT_AGE}, children),
        DocumentSection("kinds", _("信息种类和用途"), facts=purpose_facts),
        _build_sensitive_data_notice_section(),
        DocumentSection(
            "periods",
            _("保存期限"),
            [_("保存期限从事情办完时算起。档案到期后，经两人鉴定、批准才能销毁。其他信息到期自动删除。")],
            facts=period_facts,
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
    minors = list_minors(year)
    accesses = Look.objects.filter(subject__in=minors.values("uuid"), at__year=year)

    # An access counts as approved only if a sheet naming the viewer had been approved by then.
    approvals = Sheet.objects.filter(
        kind=SheetKind.ACCESS,
        year=year,
        approved=True,
        decided_at__lte=OuterRef("at"),
        staff__contains=OuterRef("viewer"),
    )
    unapproved_viewers = set(accesses.filter(~Exists(approvals)).values_list("viewer", flat=True))
    names = get_actor_names_with_residents(unapproved_viewers)
    unapproved_names = "、".join(sorted(names.get(ref, ref) for ref in unapproved_viewers))
    guardian_consents = Consent.objects.filter(person__in=minors, withdrawn_at=None).exclude(given_by=None)

    return [
        (gettext_noop("登记的未成年人"), str(minors.count())),
        (gettext_noop("监护人代为同意的项数"), str(guardian_consents.count())),
        (gettext_noop("记下的查看次数"), str(accesses.count())),
        (gettext_noop("没有审批就查看的人"), unapproved_names or "0"),
    ]


def compute_compliance_sheet_statistics(kind: str, year: int, staff: Sequence[str] = ()) -> LabelledValues:
    """Return the system's figures for a compliance sheet, labelled with untranslated message ids."""
    if kind == SheetKind.AUDIT:
        return _compute_privacy_audit_statistics(year)
    if kind == SheetKind.ACCESS:
        if not staff:
            return []
        names = get_public_actor_names(staff)
        return [(gettext_noop("可以查看的人"), "、".join(names.get(ref, ref) for ref in staff))]

    consenting_people = Consent.objects.filter(withdrawn_at=None).values("person").distinct()
    return [
        (gettext_noop("登记的居民"), str(Person.objects.count())),
        (gettext_noop("登记的未成年人"), str(list_minors(year).count())),
        (gettext_noop("同意登记帮扶情况的人"), str(consenting_people.filter(purpose=Purpose.CARE).count())),
        (gettext_noop("同意公开照片的人"), str(consenting_people.filter(purpose=Purpose.PHOTO).count())),
    ]


def build_compliance_sheet_sections(sheet: Sheet) -> list[DocumentSection]:
    """Build the sections of a compliance sheet for display and printing."""
    names = get_public_actor_names([sheet.made_by, sheet.decided_by])
    answers = json.loads(sheet.answers)
    # `facts` holds the system's figures as they were stored, each under an untranslated label.
    stored_figures = [(_(label), value) for label, value in json.loads(sheet.facts)]
    summary_facts = [(_("年份"), str(sheet.year)), *stored_figures]

    steps = [(_("填表人"), f"{names.get(sheet.made_by, '')} {to_local_date(sheet.made_at)}")]
    if sheet.decided_at:
        steps.append((_("审批人"), f"{names.get(sheet.decided_by, '')} {to_local_date(sheet.decided_at)} {sheet.note}"))
    if sheet.filed_on:
        steps.append((_("报送部门"), f"{sheet.filed_with} {sheet.filed_on}"))

    question_sections = [
        DocumentSection(key, str(title), [answers[key]]) for key, title in rules.QUESTIONS[sheet.kind].items()
    ]
    return [
        DocumentSection("about", sheet.subject, facts=summary_facts),
        *question_sections,
        DocumentSection("steps", sheet.standing, facts=steps),
    ]
