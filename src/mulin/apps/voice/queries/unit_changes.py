"""What a unit's page shows first: the changes since the unit last pressed a key, and what happened before its turn."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from datetime import datetime
from functools import cached_property
from operator import attrgetter
from typing import NamedTuple

from django.utils.translation import gettext as _
from django.utils.translation import ngettext

from mulin.apps.voice.models import Voice
from mulin.apps.voice.queries.corrections import map_reports_to_units
from mulin.apps.voice.queries.job_sheet import JobSheet
from mulin.apps.voice.queries.speaker_input import Supplement, list_locations_for_unit
from mulin.apps.voice.queries.timeline import HistoryLine, build_thread_history
from mulin.apps.voice.queries.unit_facts import compute_public_digest, list_reminders, name_supplements
from mulin.apps.voice.queries.unit_wording import NEWS_SENTENCES, describe_ending
from mulin.apps.voice.rules.corrections import RESULT_EVENT_TYPES, list_steps
from mulin.apps.voice.rules.unit_news import News, UnitFacts, list_moved_spots, parse_unit_facts, sort_news
from mulin.core.danger.advice import choose_danger_advice
from mulin.core.danger.reading import read_danger
from mulin.core.i18n.date_formats import format_deadline
from mulin.core.records.undated import describe_undated_deadline

MAX_EARLIER_STEPS = 6
_EARLIER_VERBS = frozenset({"declined", "handover_refused", "progress", "delivered", "explained", "reopened"})
_HEADLINE_NEWS = (News.DANGER, News.AGAIN)


class Change(NamedTuple):
    """One line of what is new: its kind, its content, and when it came."""

    label: str
    text: str = ""
    at: datetime | None = None
    is_quote: bool = False  # of a resident, so it may tell what the danger is


@dataclass(frozen=True)
class UnitChanges:
    """The changes of one job; `supplements` are those that the unit may read."""

    job: JobSheet
    voices: Sequence[Voice]
    supplements: Sequence[Supplement]

    @cached_property
    def news(self) -> set[News]:
        """The kinds of change."""
        return self.job.dispatch.unseen_news

    @cached_property
    def _seen(self) -> UnitFacts:
        return parse_unit_facts(self.job.dispatch.seen_facts) or UnitFacts()

    @cached_property
    def _facts(self) -> UnitFacts:
        return self.job.dispatch.present_facts or UnitFacts()

    @property
    def is_danger(self) -> bool:
        """Whether a danger is among them."""
        return News.DANGER in self.news

    @property
    def is_end(self) -> bool:
        """Whether somebody else has ended the unit's work."""
        return News.END in self.news

    @property
    def headline(self) -> str:
        """The most pressing change, or else how many there are."""
        if self.is_end:
            return describe_ending(self.job.dispatch, self._facts).headline
        for kind in _HEADLINE_NEWS:
            if kind in self.news:
                return str(NEWS_SENTENCES[kind])

        count = len(self.lines)
        return ngettext("有%(n)s条新情况", "有%(n)s条新情况", count) % {"n": count}

    @cached_property
    def lines(self) -> list[Change]:
        """The changes: what a danger or 没解决 consists in, the place, and then the rest."""
        lines = [line for kind in sort_news(self.news) for line in self._describe(kind)]
        quotes = [line for line in lines if line.is_quote and line.at]
        if quotes and self.news.intersection(_HEADLINE_NEWS):
            latest = max(quotes, key=attrgetter("at"))
            lines.sort(key=lambda line: line is not latest)
        return lines

    @property
    def advice(self) -> str:
        """What to avoid at a danger, if the words that the unit may read say which it is."""
        quotes = [line.text for line in self.lines if line.is_quote] if self.is_danger else []
        for text in quotes:
            if sign := read_danger(text):
                return str(choose_danger_advice(sign.kind, text).advice)
        return ""

    @cached_property
    def new_supplements(self) -> list[Supplement]:
        """The supplements that stand among the changes, the newest first."""
        if not self.news & {News.WORDS, News.AGAIN}:
            return []

        named = list(name_supplements(self.supplements))[::-1]
        is_again = News.AGAIN in self.news
        return [one for name, one in named if name not in self._seen.words or (is_again and one.is_unsolved_reason)]

    def _find_time(self, name: str) -> datetime | None:
        stored = (self.job.dispatch.changed_at or {}).get(name)
        return datetime.fromisoformat(stored) if stored else None

    def _describe(self, kind: News) -> Iterator[Change]:
        if kind is News.END:
            ending = describe_ending(self.job.dispatch, self._facts)
            yield Change("", ending.reason + ending.outlook)
        elif kind is News.WORDS:
            yield from self._describe_words()
        elif kind is News.AGAIN:
            yield from self._describe_rejected_result()
        elif kind is News.DANGER:  # it is the headline
            return
        elif detail := self._find_detail(kind):
            yield Change(str(NEWS_SENTENCES[kind]), detail, self._find_time(kind))
        else:
            yield Change("", str(NEWS_SENTENCES[kind]), self._find_time(kind))

    def _find_detail(self, kind: News) -> str:
        job = self.job
        if kind is News.PLACE:
            return self._describe_place()
        if kind is News.NEW_PART:
            return job.get_request_text()
        if kind is News.REMINDER:
            return str(list_reminders(job)[-1].payload["text"])
        if kind in {News.DATE, News.TIME_GRANTED, News.TIME_REFUSED} and job.deadline:
            dated = _("请于%(day)s前完成") % {"day": format_deadline(job.deadline)}
            return describe_undated_deadline(job.deadline) or dated
        return ""

    def _describe_place(self) -> str:
        place = self.job.dispatch.matter.where
        if self._seen.place == self._facts.place:
            moved = list_moved_spots(self._seen, self._facts)
            spots = list_locations_for_unit(voice for voice in self.voices if voice.thread.number in moved)
            return _("；").join(f"{spot.words} {spot.place}".strip() for spot in spots)

        earlier_places = (entry.payload.get("where", "") for entry in self.job.entries)
        former = next((one for one in earlier_places if compute_public_digest(one) == self._seen.place), "")
        return _("是%(place)s，不是%(former)s") % {"place": place, "former": former} if place and former else place

    def _describe_words(self) -> Iterator[Change]:
        names = sorted(set(self._facts.words) - set(self._seen.words))
        founder = self.job.dispatch.matter.thread.number
        for supplement in self.new_supplements:
            label = _("居民补充") if supplement.number == founder else _("邻居补充")
            if supplement.is_unsolved_reason:
                label = _("居民说")
            yield Change(label, supplement.text, supplement.at, is_quote=True)

        for voice in self.voices:
            number = voice.thread.number
            name = next((name for name in names if name.startswith(f"text:{number}:")), "")
            if name and voice.dispatch_text:
                label = _("派单内容改了") if number == founder else _("邻居反映")
                yield Change(label, voice.dispatch_text.text, self._find_time(name), is_quote=True)

        if photo_names := [name for name in names if name.startswith("photo:")]:
            yield Change("", _("照片有更新"), self._find_time(photo_names[-1]))

    def _describe_rejected_result(self) -> Iterator[Change]:
        if News.WORDS not in self.news:
            for supplement in self.new_supplements:
                yield Change(_("居民说"), supplement.text, supplement.at, is_quote=True)

        results = [step for step in list_steps(self.job.entries) if step.entry.verb in RESULT_EVENT_TYPES]
        units = map_reports_to_units(results)
        own_results = [step.entry for step in results if units[step.name] == self.job.unit and not step.undone]
        if own_results:
            yield Change(_("你们上次报的"), own_results[-1].payload["text"], own_results[-1].at)


def list_earlier_steps(job: JobSheet) -> list[HistoryLine]:
    """Return what other units answered or did before this one was given the matter, from its public history."""
    if not any(entry.verb in _EARLIER_VERBS or "from" in entry.payload for entry in job.entries):
        return []

    lines = build_thread_history(job.dispatch.matter.thread)
    handings = [index for index, line in enumerate(lines) if job.is_handing(line.verb, line.facts)]
    until = handings[-1] + 1 if handings else 0
    earlier = [line for line in lines[:until] if line.verb in _EARLIER_VERBS or "from_name" in line.facts]
    return earlier[-MAX_EARLIER_STEPS:]
