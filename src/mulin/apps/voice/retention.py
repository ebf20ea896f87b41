"""Which voices and WeChat messages have expired, and the retention period of withdrawn files."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from django.db.models import Exists, OuterRef, Q, QuerySet
from django.utils.translation import gettext_lazy as _

from mulin.apps.voice.models import Matter, Voice, VoiceLink, WeChatMessage
from mulin.apps.voice.rules.matter import Phase
from mulin.core.gate import SYSTEM
from mulin.core.places.queries import build_village_filter
from mulin.core.records import attachments, retention
from mulin.core.records.models import Attachment
from mulin.core.records.retention import RetentionCategory, compute_retention_cutoff

THIRTY_YEARS = 10_958
TEN_YEARS = 3_653
_ENDED = (Voice.State.ANSWERED, Voice.State.REFERRED, Voice.State.WITHDRAWN)


def _list_voices_ended_before(now: datetime, days: int) -> QuerySet[Voice]:
    """Return the voices that ended more than `days` ago, on their own or with their last matter."""
    cutoff = compute_retention_cutoff(now, days)
    links = VoiceLink.objects.filter(voice=OuterRef("pk"), undone_at=None)
    has_open_matter = ~Q(matter__phase__in=[Phase.CLOSED, Phase.MERGED])
    links_to_recent_matters = links.filter(has_open_matter | Q(matter__closed_at__gte=cutoff))
    ended_alone = Q(state__in=_ENDED, thread__changed_at__lt=cutoff)
    ended_with_matter = Q(state=Voice.State.LINKED, thread__changed_at__lt=cutoff) & ~Exists(links_to_recent_matters)
    voices = Voice.objects.filter(ended_alone | ended_with_matter, words__shredded_at=None)
    return voices.select_related("thread", "words", "speaker").order_by("pk")


def list_expired_voices(now: datetime, days: int) -> QuerySet[Voice]:
    if days >= THIRTY_YEARS:
        return _list_voices_ended_before(now, days)
    # Petitions and village voices that were handled keep the statutory 30 years, even under a shorter local
    # period.
    statutory = (Q(petition__isnull=False) | build_village_filter("place_path")) & ~Q(state=Voice.State.WITHDRAWN)
    past_statutory_period = Q(pk__in=_list_voices_ended_before(now, THIRTY_YEARS).values("pk"))
    return _list_voices_ended_before(now, days).filter(~statutory | past_statutory_period)


def _list_expired_withdrawn_voice_files(now: datetime, days: int) -> QuerySet[Attachment]:
    """Return the files of voices withdrawn more than `days` ago under whose number no matter was opened."""
    own_matter = Matter.objects.filter(thread=OuterRef("thread"))
    files = Attachment.objects.filter(
        ~Exists(own_matter),
        thread__voice__state=Voice.State.WITHDRAWN,
        thread__changed_at__lt=compute_retention_cutoff(now, days),
    )
    return files.select_related("thread").order_by("pk")


def list_expired_mistaken_voices(now: datetime, days: int) -> QuerySet[Voice]:
    """Return the voices that were voided as mistakes more than `days` ago."""
    voices = Voice.objects.filter(state=Voice.State.MISTAKE, thread__changed_at__lt=compute_retention_cutoff(now, days))
    return voices.filter(words__shredded_at=None).select_related("thread", "words", "speaker").order_by("pk")


def _delete_attachments(files: Sequence[Attachment], now: datetime) -> int:
    for attachment in files:
        attachments.delete_attachment(attachment, by=SYSTEM, now=now)
    return len(files)


def list_expired_wechat_messages(now: datetime, days: int) -> QuerySet[WeChatMessage]:
    return WeChatMessage.objects.filter(at__lt=compute_retention_cutoff(now, days)).order_by("pk")


def register_retention() -> None:
    retention.register(
        RetentionCategory(
            name="voice.files",
            title=_("已撤回反映的照片"),
            days=30,
            source=_("撤回后不应继续保存（个人信息保护法第四十七条）"),
            due=_list_expired_withdrawn_voice_files,
            remove=_delete_attachments,
        )
    )
