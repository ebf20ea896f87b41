"""The purpose for which each part of `core.people.personal_data` is held, for the privacy notice.

A test fails if a part is missing here.
"""

from __future__ import annotations

from django.utils.translation import gettext_lazy as _

_MEETINGS = _("统计出席人数和票数，留存会议记录")
_GROUPS = _("确认可代表各组织参会、办事的人员")
_PROOF = _("证明相关事项是按您的意愿办理的")
_IMPORTS = _("核对导入的名单，并在出错时撤销")
PURPOSES = {
    "people": _("姓名、门牌、电话和出生日期用于识别和联系您；性别、民族、户籍和与户主的关系用于代您填报政府部门的表格"),
    "marks": _("代您申请补贴、救助，安排探访；身份证号仅在办事需要时登记，并加密保存"),
    "residence": _("就房屋事务联系房东；与旧名单比对，避免重复登记或覆盖已更正的信息"),
    "handovers": _("供您查询个人信息曾提供给哪些单位"),
    "consents": _PROOF,
    "delegations": _PROOF,
    "requests": _PROOF,
    "memberships": _GROUPS,
    "offices": _GROUPS,
    "signing_in": _("确认是您本人登录"),
    "looks": _("供您查询谁查看过您的个人信息"),
    "register": _("证明办理记录未被改动"),
    "notifications": _("向您通知与您有关的进展"),
    "meetings": _MEETINGS,
    "deliberation": _MEETINGS,
    "governance": _("统计联名人数，公布民主评议结果"),
    "election": _("登记选民，办理选举，公布结果"),
    "mediation": _("办理调解，依法存档"),
    "collective": _("确认集体成员的份额，发放收益；银行账号只交给代发的银行"),
    "voices": _("办理并答复您反映的事，请您评价"),
    "worklog": _("记录会议和活动，整理工作台账"),
    "diary": _("记录走访中了解到的情况，以便跟进办理"),
    "sheets": _("再次填报同一表格时，比对人员增减"),
    "surveys": _("统计居民需求"),
    "contacts": _("记录社区上门或致电的日期和结果，一直联系不上您时会派人查看"),
    "rounds": _("记录社区上门询问的内容和您的回答；每项任务有各自的用途和保存期限"),
    "care": _("安排结对和走访；健康、困难情况属于敏感信息，须经您单独同意"),
    "nearby": _("安排上门服务"),
    "activities": _(
        "分配活动名额，通知改期，统计服务时长和到课次数；扫码报名时填写的姓名、门牌和电话用于核对身份、通知结果"
    ),
    "timebank": _("记录和兑换志愿服务时长"),
    "press": _("经您同意，刊登您的照片及表扬您的文章"),
    "associations": _("方便想加入社团的居民联系您"),
    "lessons": _("经您同意，播放您的录像和录音"),
    "sharing": _("办理图书和物品借用，提醒归还，安排借用顺序"),
    "statutory": _("证明依法应报告的情况已经报告"),
    "imports": _IMPORTS,
    "imports-changes": _IMPORTS,
}
