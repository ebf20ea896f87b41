"""SMS through Alibaba Cloud (阿里云短信服务, API 2017-05-25), signed with ACS3-HMAC-SHA256."""

from __future__ import annotations

import hashlib
import hmac
import json
import re
from collections.abc import Mapping
from datetime import timedelta
from typing import Any
from urllib.parse import quote, urlencode, urlsplit
from uuid import uuid4

from django.utils import timezone

from mulin.core.notifications.gateways.provider import (
    UNSENDABLE,
    Account,
    FittingGateway,
    get_required_gateway_setting,
    log_provider_refusal,
    request_provider_json,
)
from mulin.core.notifications.message import Message, UndeliverableError

API = "https://dysmsapi.aliyuncs.com"
ALGORITHM = "ACS3-HMAC-SHA256"
EMPTY_BODY = hashlib.sha256(b"").hexdigest()
MOBILE = re.compile(r"(?:\+?86)?(?P<number>1[0-9]{10})")  # eleven digits, with or without +86
MAX_VARIABLE_LENGTH = 35  # characters in a variable of a notification template
VARIABLE_LENGTH_LIMITS = {"place": 30, "when": 30, "was": 30, "time": 30}  # variables of the types address and time
BAD_VALUES = {"isv.PARAM_NOT_SUPPORT_URL", "isv.PARAM_LENGTH_LIMIT", "isv.TEMPLATE_PARAMS_ILLEGAL"}
PERMANENT_ERROR_CODES = {"isv.MOBILE_NUMBER_ILLEGAL", "isv.BLACK_KEY_CONTROL_LIMIT", *BAD_VALUES}
FAILED = 2  # SendStatus


def build_canonical_query(query: Mapping[str, str]) -> str:
    """Return query parameters in the order and encoding that Alibaba Cloud's signature covers."""
    return urlencode(sorted(query.items()), quote_via=quote)


def build_authorization_header(key_id: str, secret: str, query: Mapping[str, str], headers: Mapping[str, str]) -> str:
    """Return the signed Authorization header of a bodiless POST to `/`; header names must be lower case."""
    header_names = ";".join(sorted(headers))
    header_lines = "".join(f"{name}:{value}\n" for name, value in sorted(headers.items()))
    canonical_request = f"POST\n/\n{build_canonical_query(query)}\n{header_lines}\n{header_names}\n{EMPTY_BODY}"
    string_to_sign = f"{ALGORITHM}\n{hashlib.sha256(canonical_request.encode()).hexdigest()}"
    signature = hmac.new(secret.encode(), string_to_sign.encode(), "sha256").hexdigest()
    return f"{ALGORITHM} Credential={key_id},SignedHeaders={header_names},Signature={signature}"


class AliyunSms(FittingGateway):
    """The Alibaba Cloud SMS gateway, selected by `MULIN_SMS=aliyun`."""

    def __init__(self, _way: str) -> None:
        self.account = Account("MULIN_SMS")
        self.sign = get_required_gateway_setting("MULIN_SMS_SIGN")

    @staticmethod
    def accepts(name: str, ours: str, value: str) -> bool:  # noqa: ARG004 - the name says nothing of the type
        """Return whether Alibaba Cloud accepts the value for a template variable; `ours` is Mulin's name for it."""
        if len(value) > VARIABLE_LENGTH_LIMITS.get(ours, MAX_VARIABLE_LENGTH):
            return False
        return ours == "phone" or not UNSENDABLE.search(value)

    def send_template(self, message: Message) -> None:
        """Send a message as a templated SMS, or raise OSError."""
        mobile_match = MOBILE.fullmatch(re.sub(r"[ -]", "", message.to))
        if mobile_match is None:
            raise UndeliverableError("not a mobile number")

        mobile_number = mobile_match["number"]
        if message.retry and self._was_sms_already_sent(mobile_number, message.key):
            return

        template_code, values = self.fill(message)
        self._call_aliyun_api(
            "SendSms",
            PhoneNumbers=mobile_number,
            SignName=self.sign,
            TemplateCode=template_code,
            TemplateParam=json.dumps(values, ensure_ascii=False),
            OutId=message.key,
        )

    def _was_sms_already_sent(self, phone: str, key: str) -> bool:
        """Return whether the provider's records show this message as sent today or yesterday.

        SendSms is not idempotent, and a retry may come the next morning.
        """
        today = timezone.localdate()
        for day in (today, today - timedelta(days=1)):
            answer = self._call_aliyun_api(
                "QuerySendDetails", PhoneNumber=phone, SendDate=f"{day:%Y%m%d}", PageSize="50", CurrentPage="1"
            )
            send_records = answer.get("SmsSendDetailDTOs", {}).get("SmsSendDetailDTO", [])
            if any(record.get("OutId") == key and record.get("SendStatus") != FAILED for record in send_records):
                return True

        return False

    def _call_aliyun_api(self, action: str, **query: str) -> dict[str, Any]:
        headers = {
            "accept": "application/json",
            "content-type": "application/x-www-form-urlencoded",
            "host": urlsplit(API).netloc,
            "x-acs-action": action,
            "x-acs-content-sha256": EMPTY_BODY,
            "x-acs-date": f"{timezone.now():%Y-%m-%dT%H:%M:%SZ}",
            "x-acs-signature-nonce": uuid4().hex,
            "x-acs-version": "2017-05-25",
        }
        headers["authorization"] = build_authorization_header(self.account.id, self.account.secret, query, headers)

        answer = request_provider_json(f"{API}/?{build_canonical_query(query)}", b"", headers)
        code = answer.get("Code")
        if code != "OK":
            raise log_provider_refusal(code, final=code in PERMANENT_ERROR_CODES)

        return answer
