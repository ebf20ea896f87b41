"""Turning a WeChat message into a voice, or a supplement to the one just sent, without calling WeChat."""

from __future__ import annotations

from dataclasses import dataclass, replace
from datetime import datetime, timedelta
from enum import StrEnum, auto

from django.db import transaction
from django.utils.translation import gettext as _

from mulin.apps.voice.actions import intake, whereabouts
from mulin.apps.voice.models import Channel, Voice, WeChatMessage
from mulin.apps.voice.rules.words import name_report_aloud, name_report_photo
from mulin.apps.voice.wechat import communities, links, media
from mulin.core import jobs
from mulin.core.access import limits, tokens
from mulin.core.access.viewers import build_login_viewer
from mulin.core.gate import ANONYMOUS, SYSTEM, Grant
from mulin.core.people.models import Person
from mulin.core.places.models import Kind, Place
from mulin.core.records import idempotency
from mulin.core.records.days import to_local_date
from mulin.core.refusals import Refusal

A_DAY = 30  # messages of one sender
TOGETHER = timedelta(minutes=5)  # a photo and the sentence that explains it come as two messages
NAME_FILE = {"image": name_report_photo, "voice": name_report_aloud}
NEW_SUBJECT = ("另外", "另一件", "还有一件")


@dataclass(frozen=True)
class Incoming:
    """An incoming WeChat message: a text, or the MediaId of an image or audio file."""

    openid: str
    message_id: str
    text: str = ""
    media_type: str = ""
    media_id: str = ""


class Outcome(StrEnum):
    """The result of a WeChat message: a new voice, a supplement, or only the choice of a community."""

    RECORDED = auto()
    ADDED = auto()
    COMMUNITY = auto()  # it only named her community


def receive_message(message: Incoming, now: datetime) -> tuple[Outcome, str]:
    """Store a message and return its outcome and voice number or community path; a repeat gets the first result."""
    key = "wechat:" + tokens.compute_mac("wechat-message", f"{message.openid} {message.message_id}")
    with transaction.atomic():
        result = idempotency.claim_form_token(key, now=now)
        if result is None:
            if not limits.consume_attempt(f"wechat:{message.openid}", limit=A_DAY, window=timedelta(days=1), now=now):
                raise Refusal(_("今天从这里说的太多了。请明天再说，或者打值班电话，我们替您记。"))
            result = " ".join(_store(message, now))
            idempotency.store_form_token_result(key, result)
    outcome, _space, subject = result.partition(" ")
    return Outcome(outcome), subject


def _find_open_voice(sender: links.Sender, person: Person | None, now: datetime) -> Voice | None:
    """Return the voice of the sender's last message if that is recent, still theirs and still waiting."""
    recent = WeChatMessage.objects.filter(sender_mac__in=sender, at__gte=now - TOGETHER).order_by("-pk")
    hers = Voice.objects.filter(speaker=person) if person else links.list_receipts(sender)
    last = recent.values_list("voice", flat=True).first()
    return hers.filter(pk=last, state=Voice.State.WAITING).first() if last else None


def _store(message: Incoming, now: datetime) -> tuple[Outcome, str]:
    sender, text = links.hash_openid(message.openid), message.text
    card = links.find_card(sender)
    person = card.person if card else None
    by = build_login_viewer(person.login, today=to_local_date(now), powers=False) if person else ANONYMOUS
    bare = None if person else communities.find_bare_community(text)
    named = None if person else bare or communities.find_named_community(text)
    voice = None if text.startswith(NEW_SUBJECT) else _find_open_voice(sender, person, now)
    row = WeChatMessage(sender_mac=sender[0], community_path=named.path if named else "", at=now)
    if voice:
        outcome = Outcome.ADDED
        if not message.media_type:
            number = voice.thread.number
            intake.correct(number=number, words=text, by=replace(by, slips=frozenset([number])), now=now)
        if named and voice.place.kind == Kind.STREET:
            sorter = replace(SYSTEM, grants=(Grant("matter.open", voice.place_path),))
            whereabouts.hand_to(number=voice.thread.number, community=named, text="", by=sorter, now=now)
    elif bare:
        row.save()
        return Outcome.COMMUNITY, bare.path
    else:
        outcome = Outcome.RECORDED
        place = person.place if person else named or communities.find_known_community(sender, message.openid)
        voice = intake.record(
            by=by,
            now=now,
            words=text,
            name_file=NAME_FILE.get(message.media_type),
            channel=Channel.ACCOUNT,
            place=place or _get_street(),
            speaker=intake.Speaker(person=person),
        ).voice
        if person is None:
            links.link_receipt(sender, voice, now)
    row.voice, row.media_type, row.media_key = voice, message.media_type, message.media_id
    row.save()
    if message.media_type:
        jobs.enqueue_job(media.JOB, by=SYSTEM, now=now, facts={"message": row.pk})
    return outcome, voice.thread.number


def _get_street() -> Place:
    street = Place.objects.filter(kind=Kind.STREET).order_by("path").first()
    if street is None:
        raise Refusal(_("这里还没有开通，请打社区的值班电话。"))
    return street
