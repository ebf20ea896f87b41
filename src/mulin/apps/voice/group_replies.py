"""Replies for a chat group to the reports that were pasted from it; whoever wrote there got no receipt."""

from __future__ import annotations

import json
from collections.abc import Iterator
from dataclasses import replace
from datetime import datetime

from django.db.models import Q
from django.urls import reverse
from django.utils.text import Truncator
from django.utils.translation import gettext as _

from mulin.apps.voice.models import Voice, VoiceLink
from mulin.apps.voice.queries.voices import read_direct_answer
from mulin.core import gate
from mulin.core.dates import to_local_time
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.parsing.sign_up_lines import choose_written_name, parse_sign_up_line
from mulin.core.publications import group_posts
from mulin.core.publications.group_posts import GroupPost
from mulin.core.records.models import Entry, Thread
from mulin.core.workbench import Link

PASTED_KEY_PREFIX = "group:"  # begins the `source_key` of a report that was pasted from a chat
QUOTED_LENGTH = 40
MOST_REPLIES = 10


def is_pasted_from_group(voice: Voice) -> bool:
    """Return whether a report's words were copied from a chat group, and so are known to its members."""
    return voice.source_key.startswith(PASTED_KEY_PREFIX) and not voice.confidential


def format_heard_time(voice: Voice) -> str:
    """Return the day and the minute at which a report was made."""
    heard = to_local_time(voice.heard_at)
    return f"{format_short_date(heard.date())} {heard:%H:%M}"


def _list_pasted_voices(thread: Thread, viewer: Viewer) -> list[Voice]:
    """Return a thread's own report and those linked to its matter, if pasted and in the viewer's care."""
    linked = VoiceLink.objects.filter(matter__thread=thread, undone_at=None).values("voice")
    voices = Voice.objects.filter(Q(thread=thread) | Q(pk__in=linked), viewer.build_scope_filter("voice.read"))
    voices = voices.filter(source_key__startswith=PASTED_KEY_PREFIX, confidential=False)
    voices = voices.filter(words__shredded_at=None, petition=None).exclude(state__in=Voice.GONE)
    voices = gate.filter_visible(voices, viewer, "read").select_related("thread", "words", "speaker")
    return list(voices.order_by("-heard_at", "-pk")[:MOST_REPLIES])


def _read_referral(voice: Voice) -> str:
    entry = Entry.objects.filter(thread=voice.thread, verb="referred").order_by("-seq").first()
    return str(json.loads(entry.shown_payload)["where"]) if entry else ""


def _build_outcome_post(voice: Voice, now: datetime) -> GroupPost:
    """Return what became of a report: its answer, its referral, or what anybody may read of its progress."""
    if voice.state == Voice.State.ANSWERED:
        facts = [(_("社区答复"), read_direct_answer(voice))]
        return GroupPost(kind=_("答复"), title="", facts=facts, call=_("查看办理进度"))

    if voice.state == Voice.State.REFERRED:
        facts = [(_("已转交"), _read_referral(voice))]
        return GroupPost(kind=_("答复"), title="", facts=facts, call=_("查看办理进度"))

    link = voice.links.filter(undone_at=None).select_related("matter__thread").order_by("-pk").first()
    if link:
        (matter_post,) = group_posts.build_public_posts(link.matter.thread, now)
        return replace(matter_post, facts=[(_("办理事项"), matter_post.title), *matter_post.facts])

    (receipt_post,) = group_posts.build_public_posts(voice.thread, now)
    # 您的反映 only tells the speaker which report is meant, and the reply quotes the report anyway.
    other_facts = [(label, value) for label, value in receipt_post.facts if label != _("您的反映")]
    return replace(receipt_post, facts=other_facts)


def list_links_after_reply(thread: Thread, viewer: Viewer, _now: datetime) -> Iterator[Link]:
    """Yield the way back to the waiting reports, for the staff who handle this one."""
    if viewer.can("matter.open", thread.place_path):
        yield Link(_("返回诉求列表"), reverse("voice:pile"), "inbox")


def build_replies_for_group(thread: Thread, viewer: Viewer, now: datetime) -> Iterator[GroupPost]:
    """Yield, for staff, a reply to each pasted report that quotes it and says what became of it."""
    for voice in _list_pasted_voices(thread, viewer):
        # Only the nickname is used: the group never saw the speaker's name in the resident records.
        nickname = choose_written_name(parse_sign_up_line(voice.speaker_name))
        quote = {
            "when": format_heard_time(voice),
            "words": Truncator(" ".join(voice.shown_words.split())).chars(QUOTED_LENGTH),
        }
        # Under the name "notice" the reply replaces the public post of the report's own thread.
        is_own_receipt = voice.thread == thread and thread.kind == "voice"
        post_name = "notice" if is_own_receipt else f"reply-{voice.thread.number}"
        title = _("回复 @%(name)s") % {"name": nickname} if nickname else _("回复群里的邻居")
        speaker_uuid = voice.speaker.uuid if voice.speaker else None
        yield replace(
            _build_outcome_post(voice, now),
            name=post_name,
            title=title,
            text=_("您 %(when)s 在群里说：“%(words)s”") % quote,
            people=[speaker_uuid],
        )
