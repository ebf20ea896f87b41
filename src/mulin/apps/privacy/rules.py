"""The provisions of the privacy laws that apply, and the questions of each compliance sheet."""

from __future__ import annotations

from typing import Any

from django.utils.translation import gettext_lazy as _

from mulin.apps.privacy.models import SheetKind
from mulin.core import laws
from mulin.core.laws import Provision

ADULT_AGE = 18
NOTICE_PROVISIONS = (
    Provision(_("须事先告知您：处理者、处理目的、信息种类、保存期限和您的权利。"), laws.PERSONAL_INFORMATION, (17,)),
    Provision(_("上述说明须集中展示，便于查找。"), laws.NETWORK_DATA, (21,)),
    Provision(_("公开您的信息或登记健康等敏感信息，须经您单独同意。"), laws.PERSONAL_INFORMATION, (25, 29)),
    Provision(_("未满 14 周岁的，须经监护人同意，并制定专门规则。"), laws.PERSONAL_INFORMATION, (31,)),
    Provision(
        _("本人去世后，近亲属可以查询、更正、删除其信息；本人生前另有安排的除外。"), laws.PERSONAL_INFORMATION, (49,)
    ),
    Provision(_("申请的答复时限由本地规定。")),
)
SHEET_PROVISIONS = (
    Provision(
        _("处理敏感信息、公开信息或向其他单位提供信息前，须进行影响评估；报告和记录至少保存 3 年。"),
        laws.PERSONAL_INFORMATION,
        (55, 56),
    ),
    Provision(_("工作人员查看未成年人信息须经审批，并留存记录。"), laws.MINORS_ONLINE, (36,)),
    Provision(_("每年审计一次未成年人信息的处理情况，并报送有关部门。"), laws.MINORS_ONLINE, (37,)),
)
QUESTIONS: dict[str, dict[str, Any]] = {
    SheetKind.IMPACT: {
        "scope": _("涉及的人员、信息种类和接收方"),
        "need": _("目的和方式是否合法、正当、必要"),
        "risk": _("对个人的影响和风险"),
        "measures": _("保护措施及其是否充分"),
        "result": _("结论和改进事项"),
    },
    SheetKind.ACCESS: {"scope": _("需查看的信息"), "need": _("工作事由")},
    SheetKind.AUDIT: {
        "consent": _("是否取得了监护人的同意"),
        "need": _("是否只登记必要信息，到期信息是否已处理"),
        "access": _("查看人员是否均经审批"),
        "incidents": _("有无泄露、投诉及处理情况"),
        "result": _("结论和改进事项"),
    },
}
