"""The catalogue of switchable features, with the names of their pages, task types and search sections."""

from __future__ import annotations

from django.utils.functional import Promise
from django.utils.translation import gettext_lazy as _
from django.utils.translation import pgettext_lazy

from mulin.core.practices.registry import Practice

NEEDS_NOTHING = _("不需要准备。")
NEEDS_RESIDENT_LIST = _("先导入居民名单。")


def _build_switchable_feature(
    code: str,
    title: str | Promise,
    purpose: str | Promise,
    needs: str | Promise,
    names: str,
    *,
    lasting: str = "",
    requires: str = "",
) -> Practice:
    return Practice(code, title, purpose, needs, tuple(names.split()), tuple(lasting.split()), requires)


BASICS = (
    "voice reports: notifications people places: grids groups records. takedown access: privacy. reporting upkeep desk "
    "press:home_photo press:picture press:theme press:motifs practices checklist district worklog: care:follow_up "
    "search.units search.held search.staff search.matters search.elsewhere search.others"
)
PRACTICES = (
    Practice(
        "basics",
        _("诉求、居民和法定事项"),
        _("诉求办理、居民档案、强制报告和个人信息保护，其他功能都靠它们。"),
        NEEDS_NOTHING,
        tuple(BASICS.split()),
        always=True,
    ),
    Practice(
        "notices",
        pgettext_lazy("menu", "文章公告"),
        _("写公告和文章，发到网站，也能打印张贴。"),
        NEEDS_NOTHING,
        ("press:", "press.", "search.articles", "search.drafts"),
        ("press.unreviewed",),
        at_start=True,
    ),
    Practice(
        "rounds",
        pgettext_lazy("menu", "上门任务"),
        _("挨户上门或打电话，问到的直接记进档案和上级的表。"),
        NEEDS_RESIDENT_LIST,
        ("rounds",),
        ("rounds.conflict", "rounds.reply"),
        at_start=True,
    ),
    _build_switchable_feature(
        "diary",
        pgettext_lazy("menu", "民情日记"),
        _("走访时随手记，居民说的事可以转成诉求。"),
        NEEDS_NOTHING,
        "diary: voice.diary_ search.diary",
        lasting="voice.diary_",
    ),
    _build_switchable_feature(
        "sheets",
        pgettext_lazy("menu", "填表"),
        _("用居民档案填上级要的表。"),
        NEEDS_RESIDENT_LIST,
        "sheets",
        lasting="sheets.answer",
    ),
    _build_switchable_feature(
        "mediation",
        pgettext_lazy("menu", "纠纷调解"),
        _("登记邻里纠纷，按期限调解，出具协议书。"),
        NEEDS_NOTHING,
        "mediation search.mediations",
        lasting="mediation.",
    ),
    _build_switchable_feature(
        "care",
        pgettext_lazy("menu", "结对帮扶"),
        _("给需要照看的居民安排帮扶人和走访。"),
        NEEDS_RESIDENT_LIST,
        "care imports:helpers imports:homes imports:pairs",
        lasting="care.danger care.follow_up care.found care.ask care.emergency",
    ),
    _build_switchable_feature(
        "timebank",
        pgettext_lazy("menu", "爱心储蓄卡"),
        _("记下志愿服务的时长，可以开证明、换帮助。"),
        NEEDS_RESIDENT_LIST,
        "timebank: hours.",
        lasting="hours.objection hours.asked hours.record hours.approve hours.application hours.close",
    ),
    _build_switchable_feature(
        "meetings",
        pgettext_lazy("menu", "会议"),
        _("开恳谈会、议事会和听证会，公布纪要和决议。"),
        NEEDS_RESIDENT_LIST,
        "meetings deliberation: resolutions. talk search.meetings",
        lasting="meetings. resolutions.",
    ),
    _build_switchable_feature(
        "governance",
        pgettext_lazy("menu", "联名与例会"),
        _("受理居民联名，提醒召开法定的例会。"),
        NEEDS_RESIDENT_LIST,
        "governance",
        lasting="governance.demanded",
        requires="meetings",
    ),
    _build_switchable_feature(
        "election",
        pgettext_lazy("menu", "换届选举"),
        _("从登记选民到计票公布，办完一次选举。"),
        NEEDS_RESIDENT_LIST,
        "election",
        lasting="election.",
        requires="meetings",
    ),
    _build_switchable_feature(
        "collective",
        pgettext_lazy("menu", "集体资产"),
        _("公开集体的资产、合同、收支和分红。"),
        _("准备好资产和合同的清单。"),
        "collective imports:assets imports:contracts imports:stakes search.contracts",
        lasting="collective.",
        requires="meetings",
    ),
    _build_switchable_feature(
        "surveys",
        pgettext_lazy("menu", "问卷调查"),
        _("用纸、电话和网页问居民需要什么。"),
        NEEDS_RESIDENT_LIST,
        "surveys: voice.survey search.surveys",
        lasting="voice.survey",
    ),
    _build_switchable_feature(
        "briefs",
        pgettext_lazy("menu", "建议上报"),
        _("把反复出现的问题写成给上级的建议。"),
        NEEDS_NOTHING,
        "reports:brief",
    ),
    _build_switchable_feature(
        "nearby",
        pgettext_lazy("menu", "十分钟生活圈"),
        _("告诉居民附近哪里能办事、买药、吃饭。"),
        _("准备好设施的清单；算步行时间还要地图。"),
        "nearby: imports:facilities search.errands search.places search.coming",
    ),
    _build_switchable_feature(
        "activities",
        pgettext_lazy("menu", "活动课程"),
        _("发布活动和课程，报名、抽签、点名。"),
        NEEDS_NOTHING,
        "culture search.activities",
        lasting="culture.setback culture.offer culture.check culture.post culture.hours",
    ),
    _build_switchable_feature(
        "associations",
        pgettext_lazy("menu", "社团"),
        _("给社团备案，公示每年的账目。"),
        NEEDS_RESIDENT_LIST,
        "culture:association culture.filing culture.account search.clubs",
        lasting="culture.filing",
    ),
    _build_switchable_feature(
        "lessons",
        pgettext_lazy("menu", "空中课堂"),
        _("把讲课的视频和录音放到网站上。"),
        NEEDS_NOTHING,
        "culture:lesson culture.review culture.mend search.lessons",
    ),
    _build_switchable_feature(
        "sharing",
        pgettext_lazy("menu", "图书物品"),
        _("出借图书和工具，到期催还。"),
        _("准备好图书和物品的清单。"),
        "sharing imports:books search.items",
        lasting="sharing.",
    ),
    _build_switchable_feature(
        "newspaper",
        pgettext_lazy("menu", "社区报"),
        _("把社区里的事排成能印的报纸。"),
        _("印发之前要办内部资料准印证。"),
        "press:issue press:permits press:retire_permit press.proof press.sample press.permit",
        lasting="press.sample",
        requires="notices",
    ),
    _build_switchable_feature(
        "identity",
        pgettext_lazy("menu", "社区标识"),
        _("做社区的标志、门牌和指路牌。"),
        NEEDS_NOTHING,
        "press:face press:guide press:kit press:sign",
    ),
    _build_switchable_feature(
        "distances",
        _("四个零距离"),
        _("从已有的记录算出社区和居民离得有多近。"),
        _("先用一段时间，有了记录才有数。"),
        "distance",
    ),
    _build_switchable_feature(
        "methods", pgettext_lazy("menu", "工作法"), _("写下好的做法，让别的社区照着做。"), NEEDS_NOTHING, "press:method"
    ),
)
