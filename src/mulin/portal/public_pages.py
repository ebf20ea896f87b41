"""The public page and display name of each kind of thread."""

from __future__ import annotations

from django.urls import reverse
from django.utils.functional import Promise
from django.utils.translation import gettext_lazy as _
from django.utils.translation import pgettext_lazy

from mulin.core.gate import ANONYMOUS
from mulin.core.practices.state import get_feature_switches
from mulin.core.records.models import Thread

VOICE = "voice"  # a voice's page shows only its status, so it exists for every number
PAGES: dict[str, tuple[str, str | Promise]] = {
    VOICE: ("voice:thread", _("居民反映")),
    "matter": ("voice:thread", pgettext_lazy("kind", "事项")),
    "survey": ("surveys:survey", pgettext_lazy("kind", "问卷")),
    "brief": ("reports:brief", pgettext_lazy("brief", "建议")),
    "meeting": ("deliberation:meeting", _("会议")),
    "resolution": ("deliberation:resolution", _("决议")),
    "demand": ("governance:demand", _("联名提议开会")),
    "mandate": ("governance:mandate", _("给代表会议的授权")),
    "rating": ("governance:rating", _("民主评议")),
    "election": ("election:election", _("选举")),
    "activity": ("culture:activity", _("活动")),
    "books": ("collective:board", _("集体资产")),
    "contract": ("collective:contract", _("合同")),
    "payout": ("collective:payout", _("集体收益分配")),
    "statement": ("collective:statement", _("集体资产")),
    "siting": ("nearby:dossier", _("选址")),
    "rooms": ("nearby:dossier", _("中心功能配置")),
    "article": ("press:article", pgettext_lazy("kind", "文章")),
    "association": ("culture:association", _("社团")),
    "lesson": ("culture:lesson", _("空中课堂")),
    "method": ("press:method", pgettext_lazy("kind", "工作法")),
}


def find_thread_public_page_path(thread: Thread) -> str:
    """Return the path of a thread's public page, or "" if it has none."""
    if thread.kind in PAGES and (thread.public or thread.kind == VOICE):
        url_name, _title = PAGES[thread.kind]
        return reverse(url_name, args=[thread.number])
    return ""


def get_thread_link(thread: Thread) -> str:
    """Return the path of a thread's public page, or "" if it has none or its feature is switched off."""
    if thread.kind not in PAGES:
        return ""

    url_name, _title = PAGES[thread.kind]
    is_enabled = get_feature_switches().is_enabled_for(url_name, ANONYMOUS, thread.place_path)
    return find_thread_public_page_path(thread) if is_enabled else ""


def describe_thread_kind(thread: Thread) -> str:
    """Return the display name of a thread's kind."""
    _url_name, title = PAGES[thread.kind]
    return str(title)
