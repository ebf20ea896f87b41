"""全部服务: every page for residents, by subject."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass

from django.http import HttpResponse
from django.shortcuts import render
from django.urls import reverse
from django.utils import timezone
from django.utils.functional import Promise
from django.utils.translation import gettext_lazy as _
from django.utils.translation import pgettext_lazy

from mulin.core.access.phone_memory import find_own_community
from mulin.core.gate import Viewer
from mulin.core.places.queries import CommunitySummary, get_community_or_404
from mulin.core.practices.state import get_feature_switches
from mulin.core.web.pages import Request, declare_page_access
from mulin.portal.contacts import list_public_phone_contacts
from mulin.portal.navigation import get_page_access_rule


@dataclass(frozen=True)
class Service:
    """A page for residents. `narrowed_by` is its parameter for a community: `community` takes a code, `place` a path.

    `other_names` are the words by which the search also finds it.
    """

    url_name: str
    title: str | Promise
    icon: str
    narrowed_by: str = ""
    need: str = ""
    other_names: str = ""

    def build_url(self, community: CommunitySummary | None) -> str:
        """Return the page's URL, narrowed to a community if it can be."""
        query = {"need": self.need} if self.need else {}
        if community and self.narrowed_by:
            query[self.narrowed_by] = community.code if self.narrowed_by == "community" else community.path
        return reverse(self.url_name, query=query)

    def is_offered(self, viewer: Viewer, community: CommunitySummary | None) -> bool:
        """Return whether the page is switched on, and the viewer may open it."""
        is_on = get_feature_switches().is_enabled_for(self.url_name, viewer, community.path if community else "")
        needs_card = not get_page_access_rule(reverse(self.url_name)).admits(Viewer())
        return is_on and (bool(viewer.person) or not needs_card)


SERVICES = {
    _("办事"): (
        Service("mine", _("我的事"), "user-round", other_names="进度 回执 查询码 评价 登录 邻里卡"),
        Service("nearby:everyday", _("办事材料"), "file-text", "community"),
        Service("care:near", _("有事找谁"), "users-round", "community", other_names="帮扶人 网格员"),
        Service("nearby:everyday", _("食堂营业时间"), "clock", "community", need="canteen"),
        Service("nearby:where", _("附近有什么"), "map-pin"),
        Service("paper", _("打印纸质表格"), "printer"),
    ),
    _("邻里互助"): (
        Service("care:mine", _("邻里帮扶"), "hand-heart", other_names="帮扶人 结对"),
        Service("timebank:skills", _("搭把手"), "handshake"),
        Service("timebank:bank", _("爱心储蓄卡"), "piggy-bank", other_names="储蓄卡 时间银行 服务时长"),
        Service("sharing:catalogue", _("借书借物"), "book-open", other_names="借书 借东西 借工具"),
    ),
    _("文化生活"): (
        Service("culture:activities", _("活动和课程"), "calendar-days", other_names="活动 课程 报名"),
        Service("calendar", _("近期安排"), "clock", "place", other_names="日历"),
        Service("culture:lessons", _("空中课堂"), "graduation-cap", other_names="网课"),
        Service("culture:associations", pgettext_lazy("menu", "社团"), "users-round"),
        Service("press:issues", _("社区报"), "newspaper", other_names="报纸"),
        Service("press:articles", _("公告和文章"), "megaphone", "place"),
    ),
    _("议事和公开"): (
        Service("press:board", _("公告栏"), "megaphone", "place", other_names="通知"),
        Service("deliberation:meetings", _("开会议事"), "vote", other_names="开会"),
        Service("surveys:list", _("问卷"), "clipboard-list"),
        Service("reports:briefs", _("建议和答复"), "file-text"),
        Service("election:elections", _("选举"), "vote"),
        Service("collective:overview", _("集体资产"), "building-2", other_names="分红"),
        Service("press:methods", _("工作法"), "layers"),
        Service("distances", _("我们离得有多近"), "route", "place"),
        Service("register", _("公开台账"), "shield-check", other_names="校验码"),
        Service("privacy", _("隐私说明"), "lock"),
    ),
}


def list_offered_services(viewer: Viewer, community: CommunitySummary | None) -> Iterator[Service]:
    """List the services of all subjects that a visitor can use."""
    for services in SERVICES.values():
        yield from (service for service in services if service.is_offered(viewer, community))


@declare_page_access(everybody=True)
def list_services(request: Request) -> HttpResponse:
    """List the services that are switched on in the chosen or the visitor's community, and its telephones."""
    code = request.GET.get("community")
    community = get_community_or_404(code) if code else find_own_community(request)
    offered = list(list_offered_services(request.viewer, community))
    subjects = {
        subject: [(service, service.build_url(community)) for service in services if service in offered]
        for subject, services in SERVICES.items()
    }
    context = {
        "place": community,
        "subjects": subjects.items(),
        "desks": list_public_phone_contacts(community.path, timezone.localdate()) if community else [],
    }
    return render(request, "portal/services.html", context)
