"""Register entries about logins and roles as sentences; they never hold a secret."""

from __future__ import annotations

from django.utils.translation import gettext_lazy as _

from mulin.core.records.writing import EntryData

_SENTENCES = {
    "card.issued": _("发了一张邻里卡"),
    "card.revoked": _("作废了一张邻里卡"),
    "card.unlocked": _("解开了一张锁住的邻里卡"),
    "key.made": _("给外面的程序发了一把接口密钥"),
    "key.revoked": _("作废了一把接口密钥"),
    "link.made": _("给单位发了一次性登录链接"),
    "login.closed": _("停用了一个登录"),
    "login.linked": _("改了一个登录对应的居民"),
    "login.opened": _("开通了一个登录"),
    "login.reopened": _("重新启用了一个登录"),
    "looks.expired": _("删掉了一批留够了日子的查看记录"),
    "person.corrected": _("有一笔记错了人，改到了本人名下"),
    "password.first": _("发了一个首次密码"),
    "role.ended": _("收回了一项职权"),
    "role.granted": _("给了一项职权"),
    "second.reset": _("重设了第二道验证"),
}


def describe_access_entry(line: EntryData) -> tuple[str, str]:
    """Return the sentence for a register entry about logins, roles or cards, with an empty detail text."""
    return str(_SENTENCES[line.verb]), ""
