"""The catalogue of switchable features, with the names of their pages, task types and search sections."""

from __future__ import annotations

from django.utils.functional import Promise
from django.utils.translation import gettext_lazy as _
from django.utils.translation import pgettext_lazy

from mulin.core.practices.registry import Practice

NEEDS_NOTHING = _("无需准备。")
NEEDS_RESIDENT_LIST = _("需先导入居民名单。")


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
    """Build a practice; `names` and `lasting` are beginnings of names, separated by spaces.

    `names` covers its pages, task types and search sections; `lasting` the task types that stay while it is off.
    """
    return Practice(code, title, purpose, needs, tuple(names.split()), tuple(lasting.split()), requires)


BASICS = (
    "voice reports: notifications people places: grids groups records. takedown access: privacy. reporting upkeep desk "
    "press:home_photo press:picture press:theme press:motifs practices checklist district worklog: care:follow_up "
    "search.units search.held search.staff search.matters search.elsewhere search.others "
    "diary: search.diary steps. circulars"
)
PRACTICES = (
    Practice(
        "basics",
        _("诉求、居民和法定事项"),
        purpose=_("包括诉求办理、居民档案、强制报告和个人信息保护，是其他功能的基础。"),
        needs=NEEDS_NOTHING,
        names=tuple(BASICS.split()),
        always=True,
    ),
    Practice(
        "notices",
        pgettext_lazy("menu", "文章公告"),
        purpose=_("撰写公告和文章，可在网站发布或打印张贴。"),
        needs=NEEDS_NOTHING,
        names=("press:", "press.", "search.articles", "search.drafts"),
        lasting=("press.unreviewed",),
        at_start=True,
    ),
    Practice(
        "rounds",
        pgettext_lazy("menu", "登记表"),
        purpose=_("自己建表登记各类事务，名单随居民档案更新，可上门或电话填写。"),
        needs=NEEDS_RESIDENT_LIST,
        names=("rounds",),
        lasting=("rounds.conflict", "rounds.reply"),
        at_start=True,
    ),
    _build_switchable_feature(
        "diary",
        pgettext_lazy("menu", "民情日记"),
        purpose=_("把自己的随手记汇成日记，可装订成册、交接给同事。"),
        needs=NEEDS_NOTHING,
        names="diary:diary diary:hand voice.diary_",
        lasting="voice.diary_",
    ),
    _build_switchable_feature(
        "sheets",
        pgettext_lazy("menu", "填表"),
        purpose=_("根据居民档案填写上级表格。"),
        needs=NEEDS_RESIDENT_LIST,
        names="sheets",
    ),
    _build_switchable_feature(
        "mediation",
        pgettext_lazy("menu", "纠纷调解"),
        purpose=_("登记邻里纠纷，按期调解并出具协议书。"),
        needs=NEEDS_NOTHING,
        names="mediation search.mediations",
        lasting="mediation.",
    ),
    _build_switchable_feature(
        "care",
        pgettext_lazy("menu", "结对帮扶"),
        purpose=_("为需要照护的居民安排帮扶人和走访。"),
        needs=NEEDS_RESIDENT_LIST,
        names="care imports:helpers imports:homes imports:pairs",
        lasting="care.danger care.follow_up care.found care.ask care.emergency",
    ),
    _build_switchable_feature(
        "timebank",
        pgettext_lazy("menu", "爱心储蓄卡"),
        purpose=_("记录志愿服务时长，可开具证明、兑换服务。"),
        needs=NEEDS_RESIDENT_LIST,
        names="timebank: hours.",
        lasting="hours.objection hours.asked hours.record hours.approve hours.application hours.close",
    ),
    _build_switchable_feature(
        "meetings",
        pgettext_lazy("menu", "会议"),
        purpose=_("召开恳谈会、议事会和听证会，公布纪要和决议。"),
        needs=NEEDS_RESIDENT_LIST,
        names="meetings deliberation: resolutions. talk search.meetings",
        lasting="meetings. resolutions.",
    ),
    _build_switchable_feature(
        "governance",
        pgettext_lazy("menu", "联名与例会"),
        purpose=_("受理居民联名提议，提醒召开法定例会。"),
        needs=NEEDS_RESIDENT_LIST,
        names="governance",
        lasting="governance.demanded",
        requires="meetings",
    ),
    _build_switchable_feature(
        "election",
        pgettext_lazy("menu", "换届选举"),
        purpose=_("办理换届选举，从登记选民到计票、公布结果。"),
        needs=NEEDS_RESIDENT_LIST,
        names="election",
        lasting="election.",
        requires="meetings",
    ),
    _build_switchable_feature(
        "collective",
        pgettext_lazy("menu", "集体资产"),
        purpose=_("公开集体资产、合同、收支和分红。"),
        needs=_("需准备资产和合同清单。"),
        names="collective imports:assets imports:contracts imports:stakes search.contracts",
        lasting="collective.",
        requires="meetings",
    ),
    _build_switchable_feature(
        "surveys",
        pgettext_lazy("menu", "问卷调查"),
        purpose=_("通过纸质、电话和网上问卷了解居民需求。"),
        needs=NEEDS_RESIDENT_LIST,
        names="surveys: voice.survey search.surveys",
        lasting="voice.survey",
    ),
    _build_switchable_feature(
        "briefs",
        pgettext_lazy("menu", "建议上报"),
        purpose=_("将反复出现的问题整理成建议，报送上级。"),
        needs=NEEDS_NOTHING,
        names="reports:brief",
    ),
    _build_switchable_feature(
        "nearby",
        pgettext_lazy("menu", "十分钟生活圈"),
        purpose=_("方便居民查找附近办事、买药、就餐的地点。"),
        needs=_("需准备设施清单；计算步行时间还需地图。"),
        names="nearby: imports:facilities search.errands search.places search.coming",
    ),
    _build_switchable_feature(
        "activities",
        pgettext_lazy("menu", "活动课程"),
        purpose=_("发布活动和课程，支持报名、抽签和点名。"),
        needs=NEEDS_NOTHING,
        names="culture search.activities",
        lasting="culture.setback culture.offer culture.check culture.post culture.hours",
    ),
    _build_switchable_feature(
        "associations",
        pgettext_lazy("menu", "社团"),
        purpose=_("办理社团备案，公示年度账目。"),
        needs=NEEDS_RESIDENT_LIST,
        names="culture:association culture.filing culture.account search.clubs",
        lasting="culture.filing",
    ),
    _build_switchable_feature(
        "lessons",
        pgettext_lazy("menu", "空中课堂"),
        purpose=_("在网站发布视频和音频课程。"),
        needs=NEEDS_NOTHING,
        names="culture:lesson culture.review culture.mend search.lessons",
    ),
    _build_switchable_feature(
        "sharing",
        pgettext_lazy("menu", "图书物品"),
        purpose=_("出借图书和工具，到期提醒归还。"),
        needs=_("需准备图书和物品清单。"),
        names="sharing imports:books search.items",
        lasting="sharing.",
    ),
    _build_switchable_feature(
        "newspaper",
        pgettext_lazy("menu", "社区报"),
        purpose=_("将社区动态编排成可印刷的报纸。"),
        needs=_("印发前需办理内部资料准印证。"),
        names="press:issue press:permits press:retire_permit press.proof press.sample press.permit",
        lasting="press.sample press.permit",
        requires="notices",
    ),
    _build_switchable_feature(
        "identity",
        pgettext_lazy("menu", "社区标识"),
        purpose=_("制作社区标志、门牌和指路牌。"),
        needs=NEEDS_NOTHING,
        names="press:face press:guide press:kit press:sign",
    ),
    _build_switchable_feature(
        "distances",
        _("四个距离"),
        purpose=_("根据已有记录，评估社区与居民联系的紧密程度。"),
        needs=_("需积累一段时间的记录。"),
        names="distance",
    ),
    _build_switchable_feature(
        "methods",
        pgettext_lazy("menu", "工作法"),
        purpose=_("总结经验做法，供其他社区借鉴。"),
        needs=NEEDS_NOTHING,
        names="press:method",
    ),
)
