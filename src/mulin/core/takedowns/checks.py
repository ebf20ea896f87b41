"""The check of `mulin verify` that masks hide only typed words, and only as the register says."""

from __future__ import annotations

import json
from collections.abc import Iterator

from mulin.core.records import checks
from mulin.core.records.checks import Finding
from mulin.core.records.models import Entry, EntryMask
from mulin.core.takedowns.actions import RESTORED, TAKEN_DOWN
from mulin.core.takedowns.masking import differs_only_in_text
from mulin.core.takedowns.models import KIND, Takedown
from mulin.core.takedowns.rewriting import compute_sha256


def _replay_takedown_entries() -> tuple[dict[str, str], dict[int, str]]:
    """Return what the register records: each mask's digest by entry number, and each take-down's ground in force."""
    recorded_masks: dict[str, str] = {}
    recorded_grounds: dict[int, str] = {}
    entries = Entry.objects.filter(thread__kind=KIND, verb__in=(TAKEN_DOWN, RESTORED)).order_by("seq")
    for verb, payload in entries.values_list("verb", "payload"):
        facts = json.loads(payload)
        recorded_masks |= facts["masks"]
        if verb == TAKEN_DOWN:
            recorded_grounds[facts["takedown"]] = facts["ground"]
        else:
            recorded_grounds.pop(facts["takedown"], None)
    return recorded_masks, recorded_grounds


def _verify_takedowns() -> Iterator[int | Finding]:
    """Compare every mask and every take-down in force with the entries that record them."""
    recorded_masks, recorded_grounds = _replay_takedown_entries()

    for mask in EntryMask.objects.select_related("entry__thread").iterator():
        entry = mask.entry
        recorded_digest = recorded_masks.pop(str(entry.seq), "")
        if recorded_digest != compute_sha256(mask.payload):
            yield Finding(entry.thread.number, f"第 {entry.seq} 条显示的内容与隐去记录不一致")
        elif not differs_only_in_text(json.loads(entry.payload), json.loads(mask.payload)):
            yield Finding(entry.thread.number, f"第 {entry.seq} 条记录除文字外，另有内容被改动")
        yield 1  # progress: one mask is checked

    for seq, digest in recorded_masks.items():  # those left have no stored mask
        if digest:  # an empty digest records that the mask was removed
            yield Finding(f"#{seq}", f"第 {seq} 条隐去的文字重新显示，但没有恢复记录")

    stored_grounds = dict(Takedown.objects.filter(restored_at=None).values_list("pk", "ground"))
    pairs_on_one_side_only = stored_grounds.items() ^ recorded_grounds.items()
    for number in sorted({number for number, _ground in pairs_on_one_side_only}):
        yield Finding("隐去记录", f"第 {number} 号隐去记录与台账不一致")


def register_checks() -> None:
    checks.register(checks.Check("隐去记录", EntryMask.objects.count, _verify_takedowns))
