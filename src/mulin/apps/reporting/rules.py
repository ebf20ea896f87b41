"""The authorities that must receive each kind of mandatory report, and the laws that require it."""

from __future__ import annotations

from django.utils.translation import gettext_lazy as _

from mulin.apps.reporting.models import Authority, ReportKind
from mulin.core import laws
from mulin.core.laws import Provision

AUTHORITIES: dict[str, tuple[Authority, ...]] = {
    ReportKind.CHILD: (Authority.POLICE, Authority.CIVIL, Authority.EDUCATION),
    ReportKind.VIOLENCE: (Authority.POLICE,),
    ReportKind.HARDSHIP: (Authority.STREET,),
}
PROVISIONS = (
    Provision(_("未成年人受到侵害、疑似受到侵害或者面临危险，立即向公安、民政、教育等部门报告。"), laws.MINORS, (11,)),
    Provision(
        _("儿童、失智老人等无民事行为能力人、限制民事行为能力人遭受或者疑似遭受家庭暴力，及时向公安机关报案。"),
        laws.DOMESTIC_VIOLENCE,
        (14,),
    ),
    Provision(_("发现需要救助的困难家庭，向街道办事处报告。"), laws.SOCIAL_ASSISTANCE, (39,)),
)
