"""The server address of the official account: WeChat's verification, its messages, and our passive replies."""

from __future__ import annotations

import logging
import re
from collections.abc import Mapping
from datetime import datetime

from django.conf import settings
from django.http import Http404, HttpResponse, HttpResponseBadRequest, HttpResponseForbidden
from django.urls import reverse
from django.utils import timezone, translation
from django.utils.translation import gettext as _
from django.views.decorators.cache import never_cache

from mulin.apps.voice.actions.alarms import record_undelivered_alarm
from mulin.apps.voice.forms.fields import UNIT_READS_WORDS_NOTICE
from mulin.apps.voice.models import Voice
from mulin.apps.voice.queries.emergency_phones import build_voice_danger_advice, list_holiday_calls
from mulin.apps.voice.rules.text_cleaning import strip_unstorable_characters
from mulin.apps.voice.wechat.receiving import (
    IncomingMessage,
    MessageOutcome,
    derive_message_secret,
    receive_wechat_message,
)
from mulin.core.danger.advice import DangerAdvice, choose_danger_advice
from mulin.core.danger.reading import detect_danger
from mulin.core.notifications.backends import OPENID
from mulin.core.notifications.failures import Failure
from mulin.core.notifications.health import record_message_arrival
from mulin.core.notifications.models import Channel
from mulin.core.notifications.official_account import find_sign_in_account, get_official_account_or_404
from mulin.core.notifications.receipts import record_undelivered_wechat_message
from mulin.core.notifications.wechat_messages import LARGEST, BadMessageError, BadSignatureError
from mulin.core.places.models import Kind, Place
from mulin.core.places.queries import find_community_of_path
from mulin.core.refusals import Refusal
from mulin.core.web.pages import Request, declare_page_access

MEDIA_ID = re.compile(r"[!-~]{1,256}")
RECEIPT_ID = re.compile(r"[0-9]{1,40}")
STICKER = "收到不支持的消息类型"  # WeChat sends this text, in brackets, for a sticker
GREETINGS = {"你好", "您好", "在吗", "在不在", "有人吗", "你好在吗", "您好在吗"}
THANKS = {"谢谢", "谢谢你", "谢谢您", "好", "好的", "好的谢谢", "收到", "知道了"}
TEXT = "text/plain; charset=utf-8"
log = logging.getLogger(__name__)


def _parse_incoming_message(fields: Mapping[str, str]) -> IncomingMessage | None:
    """Return a text, image or audio message from WeChat's fields, or None for any other type."""
    openid = fields["FromUserName"]
    message_id = fields.get("MsgId", "")
    kind = fields.get("MsgType", "")
    text = strip_unstorable_characters(fields.get("Content", ""))
    media_id = fields.get("MediaId", "")

    if not message_id:
        raise BadMessageError

    is_sticker = text.startswith(STICKER, 1)  # after the opening bracket
    if kind == "text" and text and not is_sticker:
        return IncomingMessage(openid, message_id, text=text)
    if kind in {"image", "voice"} and MEDIA_ID.fullmatch(media_id):
        return IncomingMessage(openid, message_id, media_type=kind, media_id=media_id)
    return None


def _describe_danger(advice: DangerAdvice) -> str:
    return advice.sentence + _("这里不是报警和急救平台，请不要等社区回复。")


def _acknowledge_danger_answer(voice: Voice) -> str:
    if voice.danger:
        return _describe_danger(build_voice_danger_advice(voice)) + "\n" + _("已标为紧急。")
    return _("好的，社区会照常办理。如果情况有变，请回复“有危险”。")


def _build_wechat_reply_text(request: Request, message: IncomingMessage, outcome: MessageOutcome, subject: str) -> str:
    """Return the reply to a message; `subject` is the path of the community chosen, or else the report's number."""
    if outcome is MessageOutcome.COMMUNITY:
        community = Place.objects.get(path=subject)
        return _("好的，您接下来反映的事将交给%(place)s，请直接发送。") % {"place": community.title}
    if outcome is MessageOutcome.ANSWERED:
        return _acknowledge_danger_answer(Voice.objects.get(thread__number=subject))

    lines = _list_acknowledgement_lines(message, outcome, number=subject)
    lines += _list_report_access_lines(request, message, outcome, number=subject)
    return "\n".join(lines)


def _list_acknowledgement_lines(message: IncomingMessage, outcome: MessageOutcome, number: str) -> list[str]:
    """Return the lines that confirm a new report or a supplement, with any advice about a danger first."""
    voice = Voice.objects.get(thread__number=number)
    place = find_community_of_path(voice.place_path)
    place_title = place.title if place else None
    params = {"number": number, "place": place_title}
    if outcome is MessageOutcome.ADDED:
        lines = [_("已补充到 %(number)s，由%(place)s办理。如要反映其他问题，请以“另外”开头。") % params]
    else:
        lines = [
            _("已收到，编号 %(number)s，已交给%(place)s。") % params,
            _("5 分钟内继续发送的文字、照片和语音，都会作为这条反映的补充。"),
            str(UNIT_READS_WORDS_NOTICE),
        ]

    # A report whose sender's community is unknown is filed under the whole sub-district (STREET).
    is_community_unknown = place is not None and place.kind == Kind.STREET
    if is_community_unknown:
        lines.append(_("请再发一条消息，告诉我们您所在社区的名称。"))
    if message.media_type == "image":
        lines.append(_("照片不公开，承办单位可以看到。"))
    if voice.danger_since:
        lines.insert(0, _describe_danger(build_voice_danger_advice(voice)))
    elif voice.is_danger_in_question:
        lines.insert(0, _("现在有人身危险吗？请回复“有危险”或“没有危险”。拿不准，就回复“有危险”。"))
    elif calls := list_holiday_calls(voice, timezone.localdate()):
        lines.append(_("节假日答复会顺延。如遇停水、停电、停气、停暖等急事，请直接打电话："))
        lines += [f"{call.label} {call.number}" for call in calls]
    if message.media_type == "voice" and not voice.danger_since:
        lines.append(_("社工稍后收听语音。如有危险，请直接拨打 110、119 或 120。"))
    return lines


def _list_report_access_lines(
    request: Request, message: IncomingMessage, outcome: MessageOutcome, number: str
) -> list[str]:
    """Return the link to a report; without WeChat sign-in, it opens with a secret, as a paper receipt does."""
    lines = []
    if find_sign_in_account() is not None:
        address = reverse("voice:wechat_in", query={"next": reverse("voice:slip", args=[number])})
    else:
        address = reverse("voice:slip_door", query={"number": number})
        if outcome is MessageOutcome.RECORDED:
            lines.append(_("查询码 %(secret)s，请勿告诉他人。") % {"secret": derive_message_secret(message, number)})
    return [*lines, _("查询进度、评价：%(url)s") % {"url": request.build_absolute_uri(address)}]


def _record_delivery_report(fields: Mapping[str, str], now: datetime) -> None:
    """Act on WeChat's report on whether a template message, which it had accepted, arrived."""
    status = fields.get("Status", "")
    receipt_id = fields.get("MsgID", "")
    if status == "success":
        record_message_arrival(Channel.WECHAT, now)
    if not status.startswith("failed") or not RECEIPT_ID.fullmatch(receipt_id):
        return

    failure = Failure.BLOCKED if "user block" in status else Failure.PROVIDER_FAILED
    record_undelivered_wechat_message(openid=fields["FromUserName"], receipt_id=receipt_id, failure=failure, now=now)
    record_undelivered_alarm(receipt_id, failure)


def _process_wechat_message(request: Request, fields: Mapping[str, str], now: datetime) -> str:
    """Process a WeChat message and return the reply text; empty if none is needed."""
    if not OPENID.fullmatch(fields.get("FromUserName", "")):
        raise BadMessageError

    if fields.get("Event") == "TEMPLATESENDJOBFINISH":
        _record_delivery_report(fields, now)
        return ""

    bare_text = "".join(filter(str.isalnum, fields.get("Content", "")))
    if fields.get("Event") == "subscribe" or bare_text in GREETINGS:
        return _("如有问题要反映，请直接发送文字、照片或语音，我们会立即给您编号。首次使用请先发送您所在社区的名称。")
    if fields.get("MsgType") == "event" or bare_text in THANKS:
        return ""

    message = _parse_incoming_message(fields)
    if message is None:
        return _("这条消息未能登记，目前只支持文字、照片和语音。")
    try:
        outcome, subject = receive_wechat_message(message, now)
        return _build_wechat_reply_text(request, message, outcome, subject)
    except Refusal as refusal:
        reply = _("这条消息未能登记。%(why)s") % {"why": refusal}
        if danger := detect_danger(message.text):
            reply = _describe_danger(choose_danger_advice(danger, message.text)) + "\n" + reply
        return reply


@declare_page_access(everybody=True, post=True, program=True)
@never_cache
def receive_wechat_callback(request: Request) -> HttpResponse:
    """Echo WeChat's verification of the server URL, or process and answer a message."""
    envelope = get_official_account_or_404().envelope
    now = timezone.now()
    query = request.GET.dict()
    if envelope is None:
        raise Http404

    try:
        if request.method != "POST":
            envelope.verify_signature(query, now)
            return HttpResponse(query.get("echostr", ""), content_type=TEXT)
        body = request.read(LARGEST + 1)  # the extra byte shows that the body is too large
        if len(body) > LARGEST:
            return HttpResponse(status=413)
        fields = envelope.read_signed_message(query, body, now)
        with translation.override(settings.LANGUAGE_CODE):
            text = _process_wechat_message(request, fields, now)
    except BadSignatureError:
        log.warning("token, key, mode or clock do not match", extra={"event": "wechat.bad_signature"})
        return HttpResponseForbidden()
    except BadMessageError:
        log.warning("the message cannot be read", extra={"event": "wechat.bad_message"})
        return HttpResponseBadRequest()

    if not text:
        return HttpResponse("success", content_type=TEXT)
    return HttpResponse(envelope.write_reply(fields, text, now), content_type="application/xml; charset=utf-8")
