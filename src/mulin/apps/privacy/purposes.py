"""The purpose for which each part of `core.people.personal_data` is held, for the privacy notice.

A test fails if a part is missing here.
"""

from __future__ import annotations

from django.utils.translation import gettext_lazy as _

_MEETINGS = _("算清会议的人数和票数，留下会议记录")
_GROUPS = _("知道谁能代表哪个组织开会、办事")
_PROOF = _("证明当初是照您的意思办的")
_IMPORTS = _("核对导入的名单，导错了能撤回")
PURPOSES = {
    "people": _("用姓名、门牌、电话和生日认出您、联系您；性别、民族、户籍和与户主的关系，用来替您填政府部门的表"),
    "marks": _("替您申请补贴、救助，安排探访；身份证号加密保存，办事用得着才登记"),
    "residence": _("房屋有事时联系房东；认出旧名单上的您，免得登记两次，或者把改过的内容改回去"),
    "handovers": _("让您查得到您的资料交给过哪个单位"),
    "consents": _PROOF,
    "delegations": _PROOF,
    "requests": _PROOF,
    "memberships": _GROUPS,
    "offices": _GROUPS,
    "signing_in": _("确认登录的是您本人"),
    "looks": _("让您查得到谁看过您的资料"),
    "register": _("证明办过的事没有被人改动"),
    "notifications": _("把和您有关的进展告诉您"),
    "meetings": _MEETINGS,
    "deliberation": _MEETINGS,
    "governance": _("算清联名的人数，公布民主评议的结果"),
    "election": _("登记选民，办理选举，公布结果"),
    "mediation": _("办理调解，依法存档"),
    "collective": _("确认集体成员的份额，发放收益；银行账号只交给代发的银行"),
    "voices": _("办您反映的事，答复您，请您评议"),
    "worklog": _("记录会议和活动，整理工作台账"),
    "diary": _("记住走访时听到的事，回头去办"),
    "sheets": _("下次填同一张表时，对比新增和减少了谁"),
    "surveys": _("统计大家需要什么"),
    "contacts": _("记下社区哪天上门或打过电话、联系上没有；一直联系不上时有人来找您"),
    "rounds": _("记下社区上门问了什么、您怎么答的；每项任务有自己的用途和保存期限"),
    "care": _("安排结对和走访；健康、困难情况是敏感信息，要您单独同意"),
    "nearby": _("安排上门服务"),
    "activities": _(
        "分活动的名额，通知改期，算帮忙的时间和到课的次数；扫码报名写的姓名、门牌和电话，用来核对是谁、通知结果"
    ),
    "timebank": _("记下和兑换志愿服务的时间"),
    "press": _("经您同意，刊登有您的照片和表扬您的文章"),
    "associations": _("让想加入社团的人找得到您"),
    "lessons": _("经您同意，播放有您的录像和录音"),
    "sharing": _("办借书借物，提醒归还，排借东西的先后"),
    "statutory": _("证明该报告的情况已经报告"),
    "imports": _IMPORTS,
    "imports-changes": _IMPORTS,
}
