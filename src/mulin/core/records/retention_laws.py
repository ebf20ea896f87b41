"""The legal provisions on keeping and destroying data, for the pages on retention and archives."""

from __future__ import annotations

from django.utils.translation import gettext_lazy as _

from mulin.core import laws
from mulin.core.laws import Provision

ARCHIVES = (
    Provision(_("社区工作的材料要归档，谁也不能擅自销毁。"), laws.ARCHIVES, (13, 21)),
    Provision(
        _("村里的会议记录、选票、调解协议永久保存；有处理结果的来信来访和救助材料留 30 年，没有处理结果的留 10 年。"),
        laws.VILLAGE_ARCHIVES,
    ),
    Provision(_("村里的档案到期，鉴定、批准以后才能销毁，清单永久保存。"), laws.VILLAGE_ARCHIVES, (13,)),
    Provision(_("社区的档案到期，鉴定、批准以后才能销毁，清单永久保存。"), laws.COMMUNITY_ARCHIVES, (16,)),
    Provision(_("城市社区另有保管期限表，这里先照村里的年限办。"), checked=False),
)
RETENTION = (
    *ARCHIVES,
    Provision(_("网络日志至少留六个月。"), laws.CYBERSECURITY, (23,)),
    Provision(_("个人信息只留办事必需的最短时间。"), laws.PERSONAL_INFORMATION, (19,)),
    Provision(_("别的天数可以在本地改。")),
)
VILLAGES_EXEMPT = _("村里的不跟着改短，仍按法定的年限留。")
