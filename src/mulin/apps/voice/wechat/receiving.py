"""Turning a WeChat message into a voice, or a supplement to the one just sent, without calling WeChat."""

from __future__ import annotations

from dataclasses import dataclass, replace
from datetime import datetime, timedelta
from enum import StrEnum, auto

from django.db import transaction
from django.utils.translation import gettext as _

from mulin.apps.voice.actions import attention, danger_question, intake, location, receipts
from mulin.apps.voice.actions.locking import lock_voice
from mulin.apps.voice.models import Channel, Voice, WeChatMessage
from mulin.apps.voice.rules.text_cleaning import format_photo_placeholder, format_recording_placeholder
from mulin.apps.voice.wechat import communities, links, media
from mulin.core import jobs
from mulin.core.access import rate_limits, tokens
from mulin.core.access.viewers import build_login_viewer
from mulin.core.danger.words import Danger
from mulin.core.dates import to_local_date
from mulin.core.gate import ANONYMOUS, SYSTEM, Grant, Viewer
from mulin.core.people.models import Person
from mulin.core.places.models import Kind, Place
from mulin.core.records import idempotency
from mulin.core.refusals import Refusal

DAILY_LIMIT = 30  # messages of one sender
SUPPLEMENT_WINDOW = timedelta(minutes=5)  # a photo and the sentence that explains it come as two messages
PLACEHOLDER_FORMATTERS = {"image": format_photo_placeholder, "voice": format_recording_placeholder}
NEW_SUBJECT = ("另外", "另一件", "还有一件")
# Replies to the question about danger, without their punctuation
YES = frozenset({"有危险", "有", "有的", "是", "是的", "危险"})
NO = frozenset({"没有危险", "没有", "没危险", "没", "不是", "不危险", "无"})
ANSWER_WINDOW = timedelta(days=1)


@dataclass(frozen=True)
class IncomingMessage:
    """An incoming WeChat message: a text, or the MediaId of an image or audio file."""

    openid: str
    message_id: str
    text: str = ""
    media_type: str = ""
    media_id: str = ""


class MessageOutcome(StrEnum):
    """The result of a WeChat message: a new voice, a supplement, or only the choice of a community."""

    RECORDED = auto()
    ADDED = auto()
    COMMUNITY = auto()  # the message only named the sender's community
    ANSWERED = auto()  # the message only answered the question about danger


def receive_wechat_message(message: IncomingMessage, now: datetime) -> tuple[MessageOutcome, str]:
    """Store a message and return its outcome and voice number or community path; a repeat gets the first result."""
    key = "wechat:" + tokens.compute_mac("wechat-message", f"{message.openid} {message.message_id}")
    with transaction.atomic():
        result = idempotency.claim_form_token(key, now=now)
        if result is None:
            is_within_limit = rate_limits.consume_rate_limit_attempt(
                f"wechat:{message.openid}", limit=DAILY_LIMIT, window=timedelta(days=1), now=now
            )
            if not is_within_limit:
                raise Refusal(_("今日提交次数已达上限。请明天再试，或拨打值班电话，由我们为您登记。"))
            # The token keeps one text for a repeated message, so outcome and subject are joined by a space.
            result = " ".join(_store_wechat_message(message, now))
            idempotency.store_form_token_result(key, result)

    outcome, _space, subject = result.partition(" ")
    return MessageOutcome(outcome), subject


def _build_receipt_key(message: IncomingMessage) -> str:
    return tokens.compute_mac("wechat receipt", f"{message.openid} {message.message_id}")


def derive_message_secret(message: IncomingMessage, number: str) -> str:
    """Return the receipt secret of the report that a message became, also when WeChat repeats the message."""
    return receipts.derive_receipt_secret(number, _build_receipt_key(message))


def _find_sender_recent_waiting_voice(sender: links.Sender, person: Person | None, now: datetime) -> Voice | None:
    """Return the voice of the sender's last message if that is recent, still theirs and still waiting.

    `sender` is a list: the MAC of the WeChat user's openid under the current secret key and under each older one.
    """
    recent = WeChatMessage.objects.filter(sender_mac__in=sender, at__gte=now - SUPPLEMENT_WINDOW).order_by("-pk")
    # Without a resident's card, the sender's voices are those whose receipts are linked to their WeChat account.
    own_voices = Voice.objects.filter(speaker=person) if person else links.list_linked_receipts(sender)
    last_voice_pk = recent.values_list("voice", flat=True).first()
    if not last_voice_pk:
        return None
    return own_voices.filter(pk=last_voice_pk, state=Voice.State.WAITING).first()


def _add_message_to_voice(
    message: IncomingMessage, voice: Voice, named_community: Place | None, by: Viewer, now: datetime
) -> None:
    """Add a message's text to a voice, and move a voice that has no community yet to the one it names.

    A photo or recording is not added here: it must first be fetched from WeChat, which `media.JOB` does later.
    """
    if message.media_type == "voice":
        attention.ask_about_danger(lock_voice(voice.thread.number), Danger.STATED, now)
    elif not message.media_type:
        number = voice.thread.number
        # A supplement is accepted from whoever holds the voice's receipt, and `slips` lists the receipts that a viewer
        # holds. The caller has established that the voice is the sender's.
        receipt_holder = replace(by, slips=frozenset([number]))
        intake.add_voice_supplement(number=number, words=message.text, by=receipt_holder, now=now)

    if named_community and voice.place.kind == Kind.STREET:
        # A transfer requires the permission "matter.open" at the voice's place, and `SYSTEM` has no permissions.
        sorter = replace(SYSTEM, grants=(Grant("matter.open", voice.place_path),))
        location.transfer_voice_to_community(
            number=voice.thread.number, community=named_community, text="", by=sorter, now=now
        )


def _record_message_as_voice(
    message: IncomingMessage,
    sender: links.Sender,
    person: Person | None,
    named_community: Place | None,
    *,
    by: Viewer,
    now: datetime,
) -> Voice:
    """Record a new voice at the card holder's home, or else in the community that is named or known for the sender."""
    place = person.place if person else named_community
    if place is None:
        place = communities.find_sender_community(sender, message.openid)

    voice = intake.record_voice(
        by=by,
        now=now,
        words=message.text,
        name_file=PLACEHOLDER_FORMATTERS.get(message.media_type),
        channel=Channel.ACCOUNT,
        place=place or _get_subdistrict(),
        speaker=intake.Speaker(person=person),
        words_for_unit=True,  # the account's reply says so
        key=_build_receipt_key(message),
    ).voice
    if person is None:
        links.link_receipt_to_wechat(sender, voice, now)
    return voice


def _record_danger_answer(text: str, sender: links.Sender, person: Person | None, by: Viewer, now: datetime) -> str:
    """Record a text that only says yes or no to the sender's latest question; return its voice's number, or ""."""
    answer = "".join(filter(str.isalnum, text))
    if answer not in YES | NO:
        return ""

    own_voices = Voice.objects.filter(speaker=person) if person else links.list_linked_receipts(sender)
    asked = own_voices.filter(danger_asked_at__gte=now - ANSWER_WINDOW).exclude(state__in=Voice.GONE)
    number = asked.order_by("-danger_asked_at", "-pk").values_list("thread__number", flat=True).first()
    if number is None:
        return ""

    receipt_holder = replace(by, slips=frozenset([number]))
    record_answer = danger_question.confirm_danger if answer in YES else danger_question.deny_danger
    record_answer(number=number, by=receipt_holder, now=now)
    return str(number)


def _store_wechat_message(message: IncomingMessage, now: datetime) -> tuple[MessageOutcome, str]:
    """Store a message as a supplement to the sender's recent voice, as a choice of community, or as a new voice."""
    sender = links.hash_openid(message.openid)
    text = message.text
    card = links.find_linked_card(sender)
    person = card.person if card else None
    # A card holder writes as a resident. `powers=False` leaves out any staff roles and units of their login.
    by = build_login_viewer(person.login, today=to_local_date(now), powers=False) if person else ANONYMOUS

    if answered_number := _record_danger_answer(text, sender, person, by, now):
        return MessageOutcome.ANSWERED, answered_number

    # A card holder's community is known. For anybody else it is looked for in the text.
    exact_community: Place | None = None  # if the whole message is a community's name
    named_community: Place | None = None  # that one, or else one that the message mentions
    if not person:
        exact_community = communities.find_exact_community(text)
        named_community = exact_community or communities.find_mentioned_community(text)

    current_mac, *_macs_under_old_keys = sender
    community_path = named_community.path if named_community else ""

    voice = None if text.startswith(NEW_SUBJECT) else _find_sender_recent_waiting_voice(sender, person, now)
    if voice:
        outcome = MessageOutcome.ADDED
        _add_message_to_voice(message, voice, named_community, by, now)
    elif exact_community:
        # This row has no voice. It only remembers the community for the sender's next messages.
        WeChatMessage.objects.create(sender_mac=current_mac, community_path=community_path, at=now)
        return MessageOutcome.COMMUNITY, exact_community.path
    else:
        outcome = MessageOutcome.RECORDED
        voice = _record_message_as_voice(message, sender, person, named_community, by=by, now=now)

    stored_message = WeChatMessage.objects.create(
        sender_mac=current_mac,
        community_path=community_path,
        at=now,
        voice=voice,
        media_type=message.media_type,
        media_key=message.media_id,
    )
    if message.media_type:
        jobs.enqueue_job(media.JOB, by=SYSTEM, now=now, facts={"message": stored_message.pk})
    return outcome, voice.thread.number


def _get_subdistrict() -> Place:
    street = Place.objects.filter(kind=Kind.STREET).order_by("path").first()
    if street is None:
        raise Refusal(_("此服务尚未开通，请拨打社区值班电话。"))
    return street
