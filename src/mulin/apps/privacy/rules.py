"""The provisions of the privacy laws that apply, and the questions of each compliance sheet."""

from __future__ import annotations

from typing import Any

from django.utils.translation import gettext_lazy as _

from mulin.apps.privacy.models import SheetKind
from mulin.core import laws
from mulin.core.laws import Provision

ADULT_AGE = 18
NOTICE_PROVISIONS = (
    Provision(_("事先告诉您：谁在处理、为什么、哪些信息、留多久、您有什么权利。"), laws.PERSONAL_INFORMATION, (17,)),
    Provision(_("这些说明要集中放在好找的地方。"), laws.NETWORK_DATA, (21,)),
    Provision(_("公开您的信息，或者登记健康等敏感信息，要您单独同意。"), laws.PERSONAL_INFORMATION, (25, 29)),
    Provision(_("未满 14 周岁，要监护人同意，并且另有专门的规则。"), laws.PERSONAL_INFORMATION, (31,)),
    Provision(_("本人去世以后，近亲属可以查、改、删；本人生前另有安排的除外。"), laws.PERSONAL_INFORMATION, (49,)),
    Provision(_("答复申请的天数是本地定的。")),
)
SHEET_PROVISIONS = (
    Provision(
        _("处理敏感信息、公开或者交给别的单位以前，先做影响评估；报告和记录至少留 3 年。"),
        laws.PERSONAL_INFORMATION,
        (55, 56),
    ),
    Provision(_("工作人员查看未成年人的信息，要经过审批，并留下记录。"), laws.MINORS_ONLINE, (36,)),
    Provision(_("每年审计一次未成年人信息的处理情况，并报送有关部门。"), laws.MINORS_ONLINE, (37,)),
)
QUESTIONS: dict[str, dict[str, Any]] = {
    SheetKind.IMPACT: {
        "scope": _("处理哪些人的哪些信息，交给谁"),
        "need": _("目的和方式是否合法、正当、必要"),
        "risk": _("对本人有什么影响和风险"),
        "measures": _("有哪些保护措施，够不够"),
        "result": _("结论和要改进的事"),
    },
    SheetKind.ACCESS: {"scope": _("要看哪些信息"), "need": _("为了哪项工作")},
    SheetKind.AUDIT: {
        "consent": _("是否取得了监护人的同意"),
        "need": _("是否只记了必要的信息，到期的是否处理了"),
        "access": _("查看的人是否都经过审批"),
        "incidents": _("有没有泄露、投诉，怎么处理的"),
        "result": _("结论和要改进的事"),
    },
}
