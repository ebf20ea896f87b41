"""Pure functions that describe a change of dates, by comparing what a person was told with the current dates."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import date, datetime, time, timedelta
from functools import partial
from itertools import pairwise
from typing import NamedTuple

from mulin.core.dates import ZONE
from mulin.core.i18n.date_formats import format_brief_time, format_chinese_date, format_chinese_datetime
from mulin.core.notifications.kinds import MessageWording
from mulin.core.notifications.template_fields import ShortMessage, TemplateKind
from mulin.core.publications.news import ensure_full_stop

NOON = 12
EVENING = 18
LISTED_AT_MOST = 3  # a longer series is named by its first date, where that leaves no doubt
WEEK = timedelta(days=7)


@dataclass(frozen=True)
class Slot:
    """A time and place of an appointment; for a visit, `place` names the other person."""

    starts: datetime
    ends: datetime | None = None
    place: str = ""

    @property
    def over_at(self) -> datetime:
        """Return the moment after which the appointment is no longer worth announcing."""
        return self.ends or self.starts

    @property
    def days(self) -> tuple[date, ...]:
        """Return the first and last day of an all-day appointment, without duplicates; otherwise nothing."""
        if self.ends is None:
            return ()
        if any(at.astimezone(ZONE).time() != time() for at in (self.starts, self.ends)):
            return ()

        first_day = self.starts.astimezone(ZONE).date()
        last_day = (self.ends - timedelta(hours=1)).astimezone(ZONE).date()  # `ends` is the following midnight
        return (first_day,) if first_day == last_day else (first_day, last_day)


@dataclass(frozen=True)
class DateBelief:
    """One appointment: every time the recipient may have been told, and the current one (None if cancelled).

    A None in `believed_slots` means that the recipient may think that it does not take place: they were told so, were
    warned about it, or have never heard of it. `was_heard_before` says that they have heard of this date before.
    """

    believed_slots: tuple[Slot | None, ...]
    current_slot: Slot | None
    why: str = ""
    was_heard_before: bool = False

    @property
    def slots(self) -> list[Slot]:
        """List every time slot of this appointment: those the recipient may have been told, and the current one."""
        return [slot for slot in (*self.believed_slots, self.current_slot) if slot]


class Phrase(NamedTuple):
    """A sentence template, its short form, and the event's name in at most five characters.

    Both may use `{title}`, `{when}`, `{place}`, `{was}` (the believed time), `{old_place}` and `{n}`.
    """

    long: str
    short: str
    event: str = ""


@dataclass(frozen=True)
class DateWordingStyle:
    """An app's sentences for date changes; "relocated" falls back to the "moved" one, "kept" to the "new" one.

    With `agreed`, the recipient may know of a date before any message, so its cancellation is always sent.
    With `asks_again`, a date that was moved and moved back is sent too, because the answer to it has lapsed.
    `all_off` cancels a long series in one sentence, such as "all 8 sessions from {was} on are cancelled".
    With `names_end`, a time is given with its end.
    """

    name: str
    new: Phrase
    moved: Phrase
    off: Phrase
    relocated: Phrase | None = None
    kept: Phrase | None = None
    all_off: Phrase | None = None
    heading: str = ""
    agreed: bool = False
    asks_again: bool = False
    names_end: bool = True
    digits: bool = False  # 14:00, as on a slip, in place of 下午2点


@dataclass
class _Sentence:
    """One sentence of a message, before its phrase is filled in."""

    phrase: Phrase
    form: TemplateKind
    was: list[Slot] = field(default_factory=list)  # the times that the recipient may believe, and that no longer hold
    when: list[Slot] = field(default_factory=list)  # the times that hold; none for a cancellation
    count: int = 1  # how many dates were merged into it


def _name_part_of_day(at: datetime) -> str:
    if at.hour < NOON:
        return "上午"
    return "下午" if at.hour < EVENING else "晚上"


def format_time_slot_as_spoken(slot: Slot, *, end: bool = True, digits: bool = False) -> str:
    """Format a time slot in Chinese, as one would say it on the telephone.

    >>> slot = Slot(datetime(2026, 10, 9, 9, tzinfo=ZONE), datetime(2026, 10, 9, 14, 30, tzinfo=ZONE))
    >>> format_time_slot_as_spoken(slot)
    '10月9日（星期五）上午9点到下午2点半'
    """
    starts = slot.starts.astimezone(ZONE)
    if slot.days:
        return "到".join(map(format_chinese_date, slot.days))
    if digits:
        # The spaces set the digits apart from the Chinese text around them.
        until = f"到{slot.ends.astimezone(ZONE):%H:%M}" if end and slot.ends else ""
        return f" {format_chinese_date(starts.date())} {starts:%H:%M}{until} "
    if not (end and slot.ends):
        return format_chinese_datetime(starts)

    ends = slot.ends.astimezone(ZONE)
    until = format_chinese_datetime(ends)
    if ends.date() == starts.date():
        # On the same day, repeat neither the date, which ends with the weekday in brackets, nor the part of the day.
        _day, _bracket, end_time = until.partition("）")
        end_time = end_time.replace("下午12点", "中午12点")
        until = end_time.removeprefix(_name_part_of_day(starts))

    return f"{format_chinese_datetime(starts)}到{until}"


def _format_time_slot_briefly(slot: Slot, *, end: bool = True) -> str:
    if slot.days:
        return "-".join(map(format_brief_time, slot.days))
    if not (end and slot.ends):
        return format_brief_time(slot.starts)
    start_day_text = format_brief_time(slot.starts.astimezone(ZONE).date())
    end_text = format_brief_time(slot.ends).removeprefix(start_day_text)
    return f"{format_brief_time(slot.starts)}-{end_text}"


def _join_unique_texts(separator: str, texts: Iterable[str]) -> str:
    return separator.join(dict.fromkeys(texts))


def _format_time_slot_list(slots: Sequence[Slot], format_slot: Callable[[Slot], str], *, are_alternatives: bool) -> str:
    """List time slots as "A、B" (all of them), or as "A或B" (one or the other) if they are alternatives.

    A long weekly series is shortened to its first slot and its last day.
    """
    is_weekly = all(
        (later.starts - earlier.starts, later.over_at - earlier.over_at) == (WEEK, WEEK)
        for earlier, later in pairwise(slots)
    )
    if is_weekly and len(slots) > LISTED_AT_MOST and not are_alternatives:
        last_day = slots[-1].starts.astimezone(ZONE).date()
        return f"{format_slot(slots[0])}起每周一次，至{format_chinese_date(last_day)}止"
    return _join_unique_texts("或" if are_alternatives else "、", map(format_slot, slots))


def _choose_date_change_sentence(style: DateWordingStyle, belief: DateBelief, now: datetime) -> _Sentence | None:
    """Return the sentence that corrects what a recipient believes about one date, or None if none is needed."""
    told_slots = [slot for slot in belief.believed_slots if slot]
    current_slot = belief.current_slot
    # An appointment that was moved to a time which has passed is, like a cancelled one, no longer to be attended.
    if current_slot is None or current_slot.over_at <= now:
        return _build_cancellation_sentence(style, told_slots, now)

    if any(slot != current_slot for slot in told_slots):
        return _build_move_sentence(style, told_slots, current_slot)

    is_sure_of_current_slot = belief.believed_slots == (current_slot,)
    if is_sure_of_current_slot:
        return _build_moved_back_sentence(style, current_slot)

    # The recipient was told no wrong time or place, but may not expect the appointment at all.
    phrase = style.kept if style.kept and belief.was_heard_before else style.new
    return _Sentence(phrase, TemplateKind.DATE, when=[current_slot])


def _build_cancellation_sentence(style: DateWordingStyle, told_slots: list[Slot], now: datetime) -> _Sentence | None:
    """Call off the times that the recipient was told and that are not yet over; return None if there are none."""
    upcoming_slots = [slot for slot in told_slots if slot.over_at > now]
    return _Sentence(style.off, TemplateKind.CANCELLED, was=upcoming_slots) if upcoming_slots else None


def _build_move_sentence(style: DateWordingStyle, told_slots: list[Slot], current_slot: Slot) -> _Sentence:
    """Correct the wrong times that the recipient was told or, if the time is right, the wrong places."""
    other_times = [slot for slot in told_slots if (slot.starts, slot.ends) != (current_slot.starts, current_slot.ends)]
    if other_times:
        return _Sentence(style.moved, TemplateKind.MOVED, was=other_times, when=[current_slot])

    other_places = [slot for slot in told_slots if slot != current_slot]
    return _Sentence(style.relocated or style.moved, TemplateKind.MOVED, was=other_places, when=[current_slot])


def _build_moved_back_sentence(style: DateWordingStyle, slot: Slot) -> _Sentence | None:
    """Return the sentence for a date that was moved and then moved back before the recipient heard of it.

    The recipient knows the right time, so normally nothing is sent. With `asks_again`, the move has made their answer
    lapse, so they get the "moved" sentence, in which the former and the new time are the same.
    """
    if not style.asks_again:
        return None
    return _Sentence(style.moved, TemplateKind.MOVED, was=[slot], when=[slot])


def _get_first_start(sentence: _Sentence) -> datetime:
    slots = sentence.was or sentence.when
    return slots[0].starts


def _merge_date_change_sentences(sentences: Iterable[_Sentence]) -> list[_Sentence]:
    """Merge cancelled dates into one sentence, and likewise new dates at the same place."""
    sorted_sentences = sorted(sentences, key=_get_first_start)
    sentences_by_key: dict[object, _Sentence] = {}
    for index, sentence in enumerate(sorted_sentences):
        place = sentence.when[0].place if sentence.when else ""  # cancellations have none, so they all share a key
        # A moved date gets a key of its own, so it is never merged.
        key: object = index if sentence.form is TemplateKind.MOVED else (sentence.phrase, place)

        if key in sentences_by_key:
            merged_sentence = sentences_by_key[key]
            merged_sentence.was += sentence.was
            merged_sentence.when += sentence.when
            merged_sentence.count += 1
        else:
            sentences_by_key[key] = sentence

    return list(sentences_by_key.values())


def _fill_template(
    template: str,
    sentence: _Sentence,
    title: str,
    format_was: Callable[[Slot], str],
    format_when: Callable[[Slot], str],
) -> str:
    # If the sentence is about a single date, several former times are alternatives that the recipient may believe.
    is_single_date = sentence.count == 1
    return template.format(
        was=_format_time_slot_list(sentence.was, format_was, are_alternatives=is_single_date),
        when=_format_time_slot_list(sentence.when, format_when, are_alternatives=False),
        title=title,
        n="一" if is_single_date else sentence.count,  # 新增一场 (one more session), but 新增3场
        place=sentence.when[0].place if sentence.when else "",
        old_place=_join_unique_texts("、", (slot.place for slot in sentence.was)),
    )


def _build_long_text(sentence: _Sentence, title: str, style: DateWordingStyle) -> str:
    # A former time is normally given by its start alone: "9:00 is moved to 14:00-16:00". If the start stays the same,
    # that would hide the change, so its end is given too: "9:00-10:00 is moved to 9:00-11:00".
    is_start_unchanged = bool(sentence.when) and all(slot.starts == sentence.when[0].starts for slot in sentence.was)
    format_was = partial(format_time_slot_as_spoken, digits=style.digits, end=style.names_end and is_start_unchanged)
    format_when = partial(format_time_slot_as_spoken, digits=style.digits, end=style.names_end)

    text = _fill_template(sentence.phrase.long, sentence, title, format_was, format_when)
    return re.sub(r" +([，。、])", r"\1", text).strip()  # a time in digits brings spaces around it


def _fill_sentence_templates(sentence: _Sentence, title: str, style: DateWordingStyle) -> tuple[str, str]:
    """Return a sentence's long and short text; the short one always gives a former time by its start alone."""
    long_text = _build_long_text(sentence, title, style)

    format_was = partial(_format_time_slot_briefly, end=False)
    format_when = partial(_format_time_slot_briefly, end=style.names_end)
    short_text = _fill_template(sentence.phrase.short, sentence, title, format_was, format_when)
    return long_text, short_text


def _build_short_date_message(sentences: Sequence[_Sentence], news: str, title: str, note: str) -> ShortMessage:
    """Build the short version of a date-change message, whose text is `news`.

    A message about a single date also gives its time and place as separate fields, for a message template to use.
    """
    sentence = sentences[0]
    has_several_dates = len(sentences) > 1 or sentence.count > 1
    has_several_former_times = len({slot.starts for slot in sentence.was}) > 1
    if has_several_dates or has_several_former_times:
        return ShortMessage(news, title=title, note=note)

    slot = sentence.when[0] if sentence.when else sentence.was[0]  # the time that holds, or the cancelled one
    was_at: datetime | None = None
    names_former_time = sentence.when and sentence.was and "{was}" in sentence.phrase.short
    if names_former_time and sentence.was[0].starts != slot.starts:
        was_at = sentence.was[0].starts

    return ShortMessage(
        news,
        form=sentence.form,
        title=title,
        event=sentence.phrase.event,
        when=slot.days[0] if slot.days else slot.starts,
        ends=slot.days[-1] if slot.days else slot.ends,
        was=was_at,
        place=slot.place,
        note=note,
    )


def compose_date_message(
    style: DateWordingStyle, title: str, dates: Mapping[str, DateBelief], now: datetime, *, nothing_left: bool = False
) -> MessageWording | None:
    """Return the text telling a recipient of changed dates, or None if the known dates are right or past.

    `nothing_left` says that the subject has no upcoming date any more, so that "all are cancelled" is true.
    """
    changed_beliefs = []
    single_sentences = []
    for belief in dates.values():
        sentence = _choose_date_change_sentence(style, belief, now)
        if sentence:
            changed_beliefs.append(belief)
            single_sentences.append(sentence)
    if not single_sentences:
        return None

    sentences = _merge_date_change_sentences(single_sentences)
    for sentence in sentences:
        cancels_long_series = not sentence.when and sentence.count > LISTED_AT_MOST
        if style.all_off and nothing_left and cancels_long_series:
            sentence.phrase = style.all_off
            sentence.was = sentence.was[:1]  # that phrase names only the first cancelled date

    text_pairs = [_fill_sentence_templates(sentence, title, style) for sentence in sentences]
    reasons = _join_unique_texts("", (ensure_full_stop(belief.why) for belief in changed_beliefs if belief.why))
    text = style.heading.format(title=title) + "".join(long_text for long_text, _short_text in text_pairs) + reasons
    news = "；".join(short_text for _long_text, short_text in text_pairs)
    return MessageWording(text, _build_short_date_message(sentences, news, title, reasons.removesuffix("。")))
