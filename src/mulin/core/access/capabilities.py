"""Permissions, and roles as bundles of them; a permission is granted for a place and below, between dates."""

from __future__ import annotations

from dataclasses import dataclass

from django.utils.functional import Promise
from django.utils.translation import gettext_lazy as _

ASSIGN = "task.assign"
SUPERVISE = "step.take"
SUPERVISOR = "supervisor"  # the role of a resident who takes the steps from which the staff must stand aside
PERMISSIONS: dict[str, str | Promise] = {
    "voice.record": _("登记诉求和随手记"),
    "voice.read": _("查看诉求原话和办理情况"),
    "voice.judge": _("登记回访"),
    "matter.open": _("受理、合并、派单"),
    "matter.steer": _("督办事项，协调提级办理的事项"),
    "survey.run": _("开展问卷调查"),
    "brief.write": _("撰写建议"),
    "people.read": _("查询居民"),
    "people.edit": _("登记居民"),
    "people.sensitive": _("查看和登记居民标签、民族和身份证号"),
    "marks.approve": _("审核社区自设标签"),
    "people.erase": _("依本人申请删除资料"),
    "data.export": _("导出社区全部数据"),
    "places.edit": _("维护楼栋房屋和组织"),
    "map.edit": _("编辑地图（道路、出入口和设施）"),
    "meeting.call": _("召集会议"),
    "election.run": _("组织选举"),
    "election.oversee": _("认定选举无效，处理任职后的异议"),
    "collective.keep": _("管理集体资产账目"),
    "care.work": _("安排结对和走访"),
    "care.confirm": _("核实走访"),
    "care.trust": _("查看结对的保密原因"),
    "card.issue": _("发放邻里卡"),
    "hours.keep": _("管理爱心储蓄卡时长"),
    "activity.run": _("组织活动、代为报名"),
    "association.file": _("办理社团备案"),
    "things.lend": _("办理图书和物品借用"),
    "press.write": _("撰写文章和公告"),
    "press.publish": _("审核、发布稿件"),
    "access.manage": _("开通和停用账号"),
    "task.assign": _("指派待办、安排代岗"),
    "step.take": _("代办回避事项"),
    "community.see": _("查看社区概览和月报"),
    "office.see": _("查看街道整体情况"),
    "rules.set": _("设置时限、分工和工作日"),
    "system.run": _("管理系统运行和备份"),
}


@dataclass(frozen=True)
class Role:
    """A named bundle of permissions."""

    code: str
    name: str | Promise
    verbs: tuple[str, ...]


_COUNTER = (
    "voice.record",
    "voice.read",
    "voice.judge",
    "matter.open",
    "people.read",
    "people.edit",
    "people.sensitive",
    "card.issue",
    "map.edit",
    "care.work",
    "care.confirm",
    "hours.keep",
    "things.lend",
    "activity.run",
    "press.write",
)
ROLES: dict[str, Role] = {
    role.code: role
    for role in (
        Role("worker", _("社工"), _COUNTER),
        Role("accountant", _("集体会计"), ("collective.keep", "people.read")),
        Role("election", _("选举委员会"), ("election.run", "people.read")),
        Role("callback", _("回访员"), ("voice.judge", "care.confirm")),
        Role(SUPERVISOR, _("居务监督员"), (SUPERVISE,)),
        Role(
            "secretary",
            _("社区书记"),
            (
                *_COUNTER,
                "survey.run",
                "people.erase",
                "data.export",
                "marks.approve",
                "meeting.call",
                "election.run",
                "collective.keep",
                "places.edit",
                "task.assign",
                "community.see",
                "care.trust",
                "press.publish",
            ),
        ),
        Role(
            "office",
            _("街道办"),
            (
                *_COUNTER,
                "survey.run",
                "people.erase",
                "data.export",
                "marks.approve",
                "matter.steer",
                "election.oversee",
                "brief.write",
                "meeting.call",
                "election.run",
                "collective.keep",
                "places.edit",
                "office.see",
                "association.file",
                "rules.set",
                "task.assign",
                "community.see",
                "care.trust",
                "press.publish",
            ),
        ),
        Role("deputy", _("人大代表"), ("brief.write",)),
        Role(
            "steward",
            _("管理员"),
            ("access.manage", "places.edit", "people.read", "rules.set", "system.run"),
        ),
    )
}
# With no sub-district office above her, the secretary of a community alone does this part of its work.
SECRETARY_ALONE = ("matter.steer", "brief.write", "association.file")
