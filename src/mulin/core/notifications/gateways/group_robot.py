"""A group robot (群机器人) of WeCom or DingTalk, which posts texts into the staff's chat group."""

from __future__ import annotations

import base64
import hmac
import json
import re
from dataclasses import dataclass
from urllib.parse import urlencode

from django.conf import settings
from django.utils import timezone

from mulin.core.notifications.backends import SettingError
from mulin.core.notifications.failures import Failure
from mulin.core.notifications.gateways.provider import log_provider_refusal, request_provider_json

WEBHOOK = re.compile(r"https?://[!-~]+\?[!-~]*(?:key|access_token)=[!-~]+")
KEYWORD = "【睦邻】"  # begins every text, so that DingTalk's check for a keyword can be set to 睦邻
LONGEST_TEXT = 2048  # bytes; WeCom's limit, which is the lower one
# Any other code, such as those for too many messages a minute, may pass.
FAILURES: dict[object, Failure] = {
    93000: Failure.ROBOT_GONE,  # WeCom: the webhook is invalid, or the robot was removed from the group
    93004: Failure.ROBOT_GONE,  # WeCom: the robot is disabled
    300001: Failure.ROBOT_GONE,  # DingTalk, as all below: no such token
    300005: Failure.ROBOT_GONE,
    400101: Failure.ROBOT_GONE,
    400102: Failure.ROBOT_GONE,  # the robot is disabled
    310000: Failure.ROBOT_SECURITY,  # the keyword, the signature or the list of IP addresses
    90030: Failure.QUOTA,  # the month's calls are used up
}


@dataclass(frozen=True)
class GroupRobot:
    """A robot's webhook, with the secret of DingTalk's signature (加签) if that is on."""

    url: str
    secret: str

    def send(self, *, to: str = "", text: str, key: str = "") -> None:
        """Post a text to the group, or raise OSError."""
        content_bytes = f"{KEYWORD}{text}".encode()[:LONGEST_TEXT]
        content = content_bytes.decode(errors="ignore")  # the cut may fall inside a character
        body = json.dumps({"msgtype": "text", "text": {"content": content}}, ensure_ascii=False).encode()

        answer = request_provider_json(self._build_signed_url(), body, {"Content-Type": "application/json"})
        code = answer.get("errcode")
        if code != 0:
            raise log_provider_refusal(code, failure=FAILURES.get(code))

    def _build_signed_url(self) -> str:
        if not self.secret:
            return self.url

        milliseconds = int(timezone.now().timestamp() * 1000)
        signature = hmac.digest(self.secret.encode(), f"{milliseconds}\n{self.secret}".encode(), "sha256")
        signed_query = urlencode({"timestamp": milliseconds, "sign": base64.b64encode(signature)})
        return f"{self.url}&{signed_query}"


def find_group_robot() -> GroupRobot | None:
    """Return the robot of the settings, or None; raise SettingError if its address is no webhook."""
    url = settings.MULIN_GATEWAYS.get("MULIN_ROBOT_URL", "")
    if not url:
        return None

    if not WEBHOOK.fullmatch(url):
        raise SettingError(
            "MULIN_ROBOT_URL 须为完整的 Webhook 地址，包含 key= 或 access_token=。",
            "MULIN_ROBOT_URL is the whole webhook address, with its key= or access_token=.",
        )

    return GroupRobot(url, settings.MULIN_GATEWAYS.get("MULIN_ROBOT_SECRET", ""))
