"""The diary's checks for `mulin verify`."""

from __future__ import annotations

from collections.abc import Iterator

from django.db.models import Exists, F, OuterRef

from mulin.apps.diary.models import DiaryEntry, DiaryPhoto, DiaryThing, DiaryVoice
from mulin.apps.diary.rules import CLOCK_TOLERANCE, EDIT_WINDOW, WITH_DAY
from mulin.apps.voice.models import Channel
from mulin.apps.voice.rules.text_cleaning import MAX_TEXT_LENGTH
from mulin.core.records import checks
from mulin.core.records.checks import Finding


def _verify_diary_entries() -> Iterator[int | Finding]:
    """Check diary entries' times, lengths and deadlines, and the origin of the voices created from them."""
    for entry in DiaryEntry.objects.filter(written_at__gt=F("received_at") + EDIT_WINDOW).only("uuid"):
        yield Finding(f"日记 {entry.uuid}", "原文在记录当天之后被修改")

    for entry in DiaryEntry.objects.filter(heard_at__gt=F("received_at") + EDIT_WINDOW + CLOCK_TOLERANCE).only("uuid"):
        yield Finding(f"日记 {entry.uuid}", "记录时间晚于接收时间")

    for issue in DiaryThing.objects.filter(way__in=WITH_DAY, due_on=None).select_related("entry"):
        yield Finding(f"日记 {issue.entry.uuid}", "限期督办事项未设期限")

    for link in DiaryVoice.objects.select_related("entry", "voice__thread").iterator():
        if link.voice.channel != Channel.DIARY or link.voice.recorded_by != link.entry.author:
            yield Finding(link.voice.thread.number, "该诉求并非来自此日记")

    entries = DiaryEntry.objects.annotate(has_photos=Exists(DiaryPhoto.objects.filter(entry=OuterRef("pk"))))
    for uuid, text, has_photos in entries.values_list("uuid", "text", "has_photos").iterator():
        is_empty = not text and not has_photos
        if is_empty or len(text) > MAX_TEXT_LENGTH:
            yield Finding(f"日记 {uuid}", "日记内容为空或过长")
        yield 1  # reports progress: one more entry is checked


def register_checks() -> None:
    checks.register(checks.Check("民情日记", DiaryEntry.objects.count, _verify_diary_entries))
