"""The legal provisions on keeping and destroying data, for the pages on retention and archives."""

from __future__ import annotations

from django.utils.translation import gettext_lazy as _

from mulin.core import laws
from mulin.core.laws import Provision

ARCHIVES = (
    Provision(_("社区工作材料应当归档，任何人不得擅自销毁。"), laws.ARCHIVES, (13, 21)),
    Provision(
        _("村级会议记录、选票、调解协议永久保存；有处理结果的来信来访和救助材料保存 30 年，无处理结果的保存 10 年。"),
        laws.VILLAGE_ARCHIVES,
    ),
    Provision(_("村级档案到期后，须经鉴定、批准方可销毁，销毁清单永久保存。"), laws.VILLAGE_ARCHIVES, (13,)),
    Provision(_("社区档案到期后，须经鉴定、批准方可销毁，销毁清单永久保存。"), laws.COMMUNITY_ARCHIVES, (16,)),
    Provision(_("城市社区另有保管期限表，本系统暂按村级档案的年限执行。"), checked=False),
)
RETENTION = (
    *ARCHIVES,
    Provision(_("网络日志至少保存六个月。"), laws.CYBERSECURITY, (23,)),
    Provision(_("个人信息的保存期限应为实现处理目的所必需的最短时间。"), laws.PERSONAL_INFORMATION, (19,)),
    Provision(_("其他期限可由本地调整。")),
)
VILLAGES_EXEMPT = _("村级档案不随之缩短，仍按法定年限保存。")
