"""Sentences for an activity's register entries, which never name who attended."""

from __future__ import annotations

from django.utils.translation import gettext_lazy as _

from mulin.apps.culture.actions.locking import THREAD
from mulin.core.records import entry_text
from mulin.core.records.day_corrections import describe_late_entry
from mulin.core.records.writing import EntryData

ENTRY_TEXTS = {
    "activity_announced": _("活动已发布"),
    "activity_recorded": _("事后补记"),
    "activity_described": _("活动介绍已修改"),
    "occasions_added": _("已新增场次"),
    "occasion_moved": _("场次的时间或地点已调整"),
    "occasion_cancelled": _("第 %(order)s 场已取消"),
    "places_changed": _("名额调整为 %(places)s 个，其中预留 %(kept)s 个"),
    "sign_up_end_moved": _("报名截止时间已调整"),
    "sign_up_closed": _("报名截止：%(people)s 人报名，%(places)s 个名额"),
    "places_drawn": _("已抽签：%(in)s 人中签，%(waiting)s 人候补"),
    "draw_posted": _("抽签结果已张贴"),
    "roll_taken": _("第 %(order)s 场已点名：到场 %(came)s 人"),
    "activity_reported": _("活动总结已填写"),
    "redacted": _("已删除一个文件"),
}


def _describe_activity_entry(line: EntryData) -> tuple[str, str]:
    """Return a register entry's sentence, and the hash, phrase or code for checking the seat lottery."""
    payload = line.payload
    sentence = str(ENTRY_TEXTS[line.verb]) % payload

    if list_hash := payload.get("list"):  # of the closed sign-up list
        hash_groups = [list_hash[start : start + 8] for start in range(0, len(list_hash), 8)]
        return sentence, " ".join(hash_groups)

    # The draw is seeded with the announced phrase (`words`) and the closing day's `code`.
    return sentence, payload.get("words") or payload.get("code") or describe_late_entry(line)


def register_entry_text() -> None:
    entry_text.register([THREAD], _describe_activity_entry)
    entry_text.register_resident_label(THREAD, _("组织活动的居民"))
