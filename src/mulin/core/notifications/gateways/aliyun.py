"""SMS through Alibaba Cloud (阿里云短信服务, API 2017-05-25), signed with ACS3-HMAC-SHA256."""

from __future__ import annotations

import hashlib
import hmac
import json
import re
from collections.abc import Mapping
from datetime import date, datetime, timedelta
from typing import Any
from urllib.parse import quote, urlencode, urlsplit
from uuid import uuid4

from django.utils import timezone

from mulin.core.notifications.failures import Failure
from mulin.core.notifications.gateways.provider import (
    UNSENDABLE,
    Account,
    FittingGateway,
    get_required_gateway_setting,
    log_provider_refusal,
    read_provider_code,
    request_provider_json,
)
from mulin.core.notifications.message import UNKNOWN_RECEIPT, Message, Receipt, UndeliverableError
from mulin.core.parsing.phones import find_mainland_mobile

API = "https://dysmsapi.aliyuncs.com"
ALGORITHM = "ACS3-HMAC-SHA256"
EMPTY_BODY = hashlib.sha256(b"").hexdigest()
MAX_VARIABLE_LENGTH = 35  # characters in a variable of a notification template
VARIABLE_LENGTH_LIMITS = {"place": 30, "when": 30, "was": 30, "time": 30}  # variables of the types address and time
# 【】 mark the sender's name, and the other brackets are among the symbols that a template may not hold.
_PLAIN_BRACKETS = str.maketrans("【】〖〗「」『』", "（）（）“”“”")
# Of the subjects that Alibaba Cloud bars on pain of closing the account (document 463270), those of a community.
_BARRED_SUBJECTS = re.compile("党政|问卷调查|殡葬|慈善募捐|众筹|调解|法律维权|宗教|职业培训")
UNREGISTERED_SIGN = "PORT_NOT_REGISTERED"  # in a receipt
# Any other code may pass.
FAILURES: dict[object, Failure] = {
    "isv.AMOUNT_NOT_ENOUGH": Failure.NO_MONEY,
    "isv.OUT_OF_SERVICE": Failure.NO_MONEY,
    "isv.DAY_LIMIT_CONTROL": Failure.QUOTA,
    "isv.MONTH_LIMIT_CONTROL": Failure.QUOTA,
    "InvalidAccessKeyId.NotFound": Failure.ACCOUNT,
    "InvalidAccessKeyId.Inactive": Failure.ACCOUNT,
    "SignatureDoesNotMatch": Failure.ACCOUNT,
    "isp.RAM_PERMISSION_DENY": Failure.ACCOUNT,
    "isv.ACCOUNT_ABNORMAL": Failure.ACCOUNT,
    "isv.ACCOUNT_NOT_EXISTS": Failure.ACCOUNT,
    "isv.PRODUCT_UN_SUBSCRIPT": Failure.ACCOUNT,
    "isv.PRODUCT_UNSUBSCRIBE": Failure.ACCOUNT,
    "isv.SECURITY_FROZEN_ACCOUNT": Failure.ACCOUNT,
    "isv.DENY_IP_RANGE": Failure.IP_NOT_LISTED,
    "InvalidTimeStamp.Expired": Failure.CLOCK,  # by more than 15 minutes
    "isv.SMS_TEST_NUMBER_LIMIT": Failure.TEMPLATE,  # this and the next two: a new account's trial name or template
    "isv.SMS_TEST_SIGN_TEMPLATE_LIMIT": Failure.TEMPLATE,
    "isv.SMS_TEST_TEMPLATE_PARAMS_ILLEGAL": Failure.TEMPLATE,
    "isv.SMS_SIGN_ILLEGAL": Failure.TEMPLATE,
    "isv.SMS_SIGNATURE_ILLEGAL": Failure.TEMPLATE,
    "isv.SMS_SIGNATURE_SCENE_ILLEGAL": Failure.TEMPLATE,
    "isv.SIGN_STATE_ILLEGAL": Failure.TEMPLATE,
    "isv.SMS_TEMPLATE_ILLEGAL": Failure.TEMPLATE,
    "isv.TEMPLATE_MISSING_PARAMETERS": Failure.TEMPLATE,
    "isv.MOBILE_NUMBER_ILLEGAL": Failure.BAD_ADDRESS,
    "isv.SMS_CONTENT_ILLEGAL": Failure.CONTENT,
    "isv.BLACK_KEY_CONTROL_LIMIT": Failure.CONTENT,
    "isv.PARAM_NOT_SUPPORT_URL": Failure.CONTENT,
    "isv.INVALID_PARAMETERS": Failure.CONTENT,
    "isv.PARAM_LENGTH_LIMIT": Failure.CONTENT,
    "isv.TEMPLATE_PARAMS_ILLEGAL": Failure.CONTENT,
    "isv.BUSINESS_LIMIT_CONTROL": Failure.TOO_OFTEN,  # counted for each number
}
# SendStatus; 1 means that the carrier has not answered yet
FAILED = 2
DELIVERED = 3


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


def _require_mainland_mobile(phone: str) -> str:
    """Return the eleven digits that a domestic template can be sent to, or raise UndeliverableError."""
    mobile_number = find_mainland_mobile(phone)
    if mobile_number is None:
        raise UndeliverableError("not a mobile number of mainland China")
    return mobile_number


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
        if ours == "phone":  # a contact must be a landline or a service number
            return not (find_mainland_mobile(value) or UNSENDABLE.search(value))
        return not (UNSENDABLE.search(value) or _BARRED_SUBJECTS.search(value))

    def send_template(self, message: Message) -> None:
        """Send a message as a templated SMS, or raise OSError."""
        mobile_number = _require_mainland_mobile(message.to)
        if message.retry and self._was_sms_already_sent(mobile_number, message.key):
            return

        template_code, values = self.fill(message)
        self._call_aliyun_api(
            "SendSms",
            PhoneNumbers=mobile_number,
            SignName=self.sign,
            TemplateCode=template_code,
            TemplateParam=json.dumps(values, ensure_ascii=False).translate(_PLAIN_BRACKETS),
            OutId=message.key,
        )

    def _was_sms_already_sent(self, phone: str, key: str) -> bool:
        """Return whether the provider's records show this message as sent today or yesterday.

        SendSms is not idempotent, and a retry may come the next morning.
        """
        today = timezone.localdate()
        for day in (today, today - timedelta(days=1)):
            if any(record.get("SendStatus") != FAILED for record in self._list_send_records(phone, key, day)):
                return True

        return False

    def fetch_receipt(self, *, to: str, key: str, sent_at: datetime) -> Receipt:
        """Return the carrier's word on an SMS, or raise OSError. SendSms's OK only says that it was accepted."""
        phone = _require_mainland_mobile(to)
        day = timezone.localdate(sent_at)
        records = self._list_send_records(phone, key, day)
        if not records:  # a retry that found it already sent may have come the next morning
            records = self._list_send_records(phone, key, day - timedelta(days=1))

        statuses = {record.get("SendStatus") for record in records}
        if DELIVERED in statuses:
            return Receipt(is_delivered=True)
        if statuses == {FAILED}:
            code = read_provider_code(records[0].get("ErrCode"))
            failure = Failure.UNREGISTERED if code == UNREGISTERED_SIGN else Failure.NOT_DELIVERED
            return Receipt(failure=failure, code=code)
        return UNKNOWN_RECEIPT

    def _list_send_records(self, phone: str, key: str, day: date) -> list[dict[str, Any]]:
        answer = self._call_aliyun_api(
            "QuerySendDetails", PhoneNumber=phone, SendDate=f"{day:%Y%m%d}", PageSize="50", CurrentPage="1"
        )
        records = answer.get("SmsSendDetailDTOs", {}).get("SmsSendDetailDTO", [])
        return [record for record in records if record.get("OutId") == key]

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
            raise log_provider_refusal(code, failure=FAILURES.get(code))

        return answer
