"""Correcting the day of a step that moves reports into or out of a matter: linking, merging, splitting and undoing.

Such a step has entries on several threads. One transaction wrote them, so they are known by their time of typing.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import date, datetime
from itertools import pairwise
from typing import Any

from django.utils.translation import gettext as _

from mulin.apps.voice.actions.step_days import follow_corrected_matter_days, iter_step_dates
from mulin.apps.voice.actions.transition import lock_matter
from mulin.apps.voice.models import Matter, VoiceLink
from mulin.apps.voice.rules import act_times
from mulin.apps.voice.rules.corrections import list_steps
from mulin.core.dates import to_local_date
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.records.day_corrections import Text, write_date_correction_entry
from mulin.core.records.models import Thread
from mulin.core.records.writing import EntryData, RegisterWriter
from mulin.core.refusals import Refusal


class _CorrectedStep:
    """A matter's step whose own entry has its new day, while the rest of it still has the day `was`."""

    def __init__(self, writer: RegisterWriter, matter: Matter, entry: EntryData, was: date) -> None:
        self.writer = writer
        self.matter = matter
        self.entry = entry
        self.was = was
        self.day = act_times.get_act_day(entry)

    def correct_entries(self, thread: Thread, verb: str, label: Text) -> list[EntryData]:
        """Put the step's entries of one type on its new day, and return them."""
        entries = []
        for entry, day in iter_step_dates(thread, {verb: label}):
            if entry.at == self.entry.at and day.value == self.was:
                write_date_correction_entry(self.writer, thread, day, self.day)
                entries.append(entry)
        return entries

    def correct_voice_entries(self, numbers: Sequence[str], verb: str, label: Text) -> None:
        """Put the step on its new day in the reports' own histories."""
        for thread in Thread.objects.filter(number__in=numbers).order_by("pk"):
            self.correct_entries(thread, verb, label)

    def move_links(self, numbers: Sequence[str], *, away: Matter) -> None:
        """End the reports' links to one matter on the new day, and begin then those that the step made instead."""
        moment = act_times.get_act_time(self.entry)
        for number in numbers:
            links = VoiceLink.objects.filter(voice__thread__number=number).order_by("pk")
            ended_links = links.filter(matter=away, undone_at__date=self.was)
            # If a report left twice that day, only the first leaving can be earlier, and only the last later.
            ended_link = ended_links.first() if self.day < self.was else ended_links.last()
            if ended_link is None:
                continue

            links.filter(pk=ended_link.pk).update(undone_at=moment)
            next_link = links.filter(pk__gt=ended_link.pk).first()
            if next_link and self.entry.verb != "unlinked":
                links.filter(pk=next_link.pk).update(at=moment)


def _list_voice_numbers(entries: Sequence[EntryData]) -> list[str]:
    return [entry.payload["voice"] for entry in entries]


def _follow_merge(step: _CorrectedStep) -> list[str]:
    target = lock_matter(step.writer, step.entry.payload["into"]).matter
    act_times.require_after_linking(step.day, target.opened_at)

    numbers = _list_voice_numbers(step.correct_entries(target.thread, "linked", _("合并日期")))
    step.move_links(numbers, away=step.matter)
    follow_corrected_matter_days(target, {}, step.writer)
    return numbers


def _follow_unmerge(step: _CorrectedStep, into: str) -> list[str]:
    label = _("取消合并的日期")
    target = lock_matter(step.writer, into).matter
    step.correct_entries(step.matter.thread, "unlinked", label)  # the reports that had left meanwhile

    numbers = _list_voice_numbers(step.correct_entries(target.thread, "unlinked", label))
    step.move_links(numbers, away=target)
    follow_corrected_matter_days(target, {}, step.writer)
    return numbers


def _follow_split(step: _CorrectedStep) -> list[str]:
    label = _("拆分日期")
    split_off = lock_matter(step.writer, step.entry.payload["into"]).matter
    numbers = _list_voice_numbers(step.correct_entries(step.matter.thread, "unlinked", label))
    step.correct_voice_entries(numbers, "linked_to", label)
    step.move_links(numbers, away=step.matter)

    step.correct_entries(split_off.thread, "opened", label)
    follow_corrected_matter_days(split_off, {"opened_0": step.was}, step.writer)
    return numbers


def _follow_unlinking(step: _CorrectedStep) -> list[str]:
    numbers = _list_voice_numbers([step.entry])
    step.correct_voice_entries(numbers, "unlinked_from", _("移出诉求的日期"))
    step.move_links(numbers, away=step.matter)
    return numbers


def _follow_step(step: _CorrectedStep, merged_into: str) -> list[str]:
    """Put the rest of a step on its new day, and return the numbers of the reports that left a matter in it."""
    payload = step.entry.payload
    match step.entry.verb:
        case "merged":
            return _follow_merge(step)
        case "unmerged":
            return _follow_unmerge(step, merged_into)
        case "split":
            return _follow_split(step)
        case "unlinked":
            return _follow_unlinking(step)
        case "opened":
            step.correct_voice_entries(payload["voices"], "linked_to", _("受理日期"))
        case "linked":
            step.correct_voice_entries([payload["voice"]], "linked_to", _("合并日期"))
    return []


def _require_links_in_order(number: str) -> None:
    """Refuse days by which a report would leave a matter before it joined, or be in two at once."""
    links = VoiceLink.objects.filter(voice__thread__number=number).order_by("pk")
    moments: list[datetime] = [moment for span in links.values_list("at", "undone_at") for moment in span if moment]
    for earlier_day, later_day in pairwise(map(to_local_date, moments)):
        if later_day < earlier_day:
            message = _("%(number)s 归入和离开事项的日期先后颠倒（%(first)s、%(second)s）。")
            days = {"first": format_short_date(earlier_day), "second": format_short_date(later_day)}
            raise Refusal(message % {"number": number, **days})


def follow_corrected_days(matter: Matter, old_days: Mapping[str, Any], writer: RegisterWriter) -> None:
    """Recompute a matter after its days were corrected, and bring along the other side of each step."""
    follow_corrected_matter_days(matter, old_days, writer)

    moved_numbers: list[str] = []
    merged_into = ""
    for listed_step in list_steps(writer.list_thread_entries(matter.thread)):
        entry = listed_step.entry
        if entry.verb == "merged":
            merged_into = entry.payload["into"]
        if listed_step.name not in old_days:
            continue

        step = _CorrectedStep(writer, matter, entry, was=old_days[listed_step.name])
        moved_numbers += _follow_step(step, merged_into)

    # Checked last, because one form may move a merge and its undoing past each other's old days.
    for number in moved_numbers:
        _require_links_in_order(number)
