"""Register entries about logins and roles as sentences; they never hold a secret."""

from __future__ import annotations

from django.utils.translation import gettext_lazy as _

from mulin.core.records.writing import EntryData

_SENTENCES = {
    "card.issued": _("已发放邻里卡"),
    "card.revoked": _("已停用邻里卡"),
    "card.unlocked": _("已解锁邻里卡"),
    "data.exported": _("已导出社区全部数据"),
    "key.made": _("已向外部系统签发接口密钥"),
    "key.revoked": _("已作废接口密钥"),
    "link.made": _("已为单位生成一次性登录链接"),
    "login.closed": _("已停用账号"),
    "login.linked": _("已变更账号关联的居民"),
    "login.opened": _("已开通账号"),
    "login.reopened": _("已重新启用账号"),
    "looks.expired": _("已删除到期的查阅记录"),
    "person.corrected": _("已更正记录所属的居民"),
    "password.first": _("已发放初始密码"),
    "role.ended": _("已移除角色"),
    "role.granted": _("已授予角色"),
    "second.reset": _("已重置两步验证"),
}


def describe_access_entry(line: EntryData) -> tuple[str, str]:
    """Return the sentence for a register entry about logins, roles or cards, with an empty detail text."""
    return str(_SENTENCES[line.verb]), ""
