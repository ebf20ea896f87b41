"""Setting where a unit is sent its matters."""

from __future__ import annotations

import re
from collections.abc import Mapping

from django.http import Http404
from django.utils.translation import gettext as _

from mulin.apps.voice.models import UnitContact
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group
from mulin.core.parsing.phones import is_mobile_number
from mulin.core.refusals import require

# Staff type this address and the server posts to it, so it may only be one of the two providers'.
_ROBOT_URL = re.compile(
    r"https://(?:qyapi\.weixin\.qq\.com/cgi-bin/webhook/send\?key|oapi\.dingtalk\.com/robot/send\?access_token)"
    r"=[A-Za-z0-9_-]+"
)


def may_set_unit_contact(viewer: Viewer, unit: Group) -> bool:
    """Return whether the viewer may; a unit of the whole sub-district is not one community's to redirect."""
    return viewer.can("matter.open", unit.place_path) or viewer.can("places.edit", unit.place_path)


def clean_mobile(number: str) -> str:
    """Return a number that may be empty, and refuse one that gets no SMS."""
    require(not number or is_mobile_number(number), _("请填写手机号码。固定电话收不到短信。"))
    return number


def clean_robot_url(url: str) -> str:
    """Return an address that may be empty, and refuse one that is no robot of WeCom or DingTalk."""
    require(not url or _ROBOT_URL.fullmatch(url), _("请粘贴企业微信或钉钉群机器人的完整 Webhook 地址。"))
    return url


def set_unit_contact(*, unit: Group, addresses: Mapping[str, str], by: Viewer) -> None:
    """Set some of a unit's `mobile`, `email`, `robot_url` and `robot_secret`; they are private, so no entry is made."""
    if not may_set_unit_contact(by, unit):
        raise Http404

    clean_mobile(addresses.get("mobile", ""))
    clean_robot_url(addresses.get("robot_url", ""))
    UnitContact.objects.update_or_create(unit=unit, defaults=addresses)
