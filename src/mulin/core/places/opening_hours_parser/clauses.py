"""Grouping the tokens of opening hours into clauses, such as "Mon-Fri 8-17" and "holidays closed"."""

from __future__ import annotations

from collections.abc import Iterable

from mulin.core.places.opening_hours import OpeningHours
from mulin.core.places.opening_hours_parser.days import DayCollector
from mulin.core.places.opening_hours_parser.errors import UnparsableHoursError
from mulin.core.places.opening_hours_parser.times import TimeCollector
from mulin.core.places.opening_hours_parser.tokens import Token, TokenKind
from mulin.core.places.opening_hours_parser.week import HoursClause, WeekBuilder

_DAY_KINDS = {TokenKind.WEEKDAY, TokenKind.DAY_SET, TokenKind.REMAINING_DAYS}
_PUNCTUATION_KINDS = {TokenKind.SEMICOLON, TokenKind.OPENING_BRACKET, TokenKind.CLOSING_BRACKET, TokenKind.FILLER}


class ClauseParser:
    """A parser that collects the days and times of one clause, and writes them into the week when the clause ends.

    `is_short_form` says that the text is in OpenStreetMap's form, such as "Mo-Fr 08:00-17:00".
    """

    def __init__(self, *, is_short_form: bool) -> None:
        self._week = WeekBuilder(is_short_form=is_short_form)
        self._day_collector = DayCollector()
        self._time_collector = TimeCollector(is_on_24_hour_clock=is_short_form)

        self._are_holidays_pending = False  # public holidays were named, but not yet whether it opens on them
        self._is_except_pending = False  # 除 (except) was read, and its days are not closed yet
        self._follows_range_sign = False

    def parse_tokens(self, tokens: Iterable[Token]) -> OpeningHours:
        """Return the opening hours that the tokens give; reject days or holidays of which nothing is said."""
        for token in tokens:
            self._read_token(token)
            self._time_collector.cut_out_pending_break()
            if token.kind is not TokenKind.FILLER:
                self._follows_range_sign = token.kind is TokenKind.RANGE_SIGN

        self._end_clause(keeps_times=False)
        if self._day_collector.days or self._are_holidays_pending:
            raise UnparsableHoursError
        return self._week.build_opening_hours()

    def _read_token(self, token: Token) -> None:
        if token.kind in _DAY_KINDS:
            self._write_collected_hours()  # days after times begin the next clause, even without punctuation
            self._read_days(token)
        elif token.kind in _PUNCTUATION_KINDS:
            self._read_punctuation(token)
        elif token.kind is TokenKind.HOLIDAYS:
            self._write_collected_hours()
            self._are_holidays_pending = True
        elif token.kind is TokenKind.EXCEPT:
            self._write_collected_hours()
            self._is_except_pending = True
            self._day_collector.begin_exception()
        elif token.kind is TokenKind.CLOSED:
            self._read_closed(token)
        elif token.kind is TokenKind.OPEN_AS_USUAL:
            self._open_on_holidays()
        else:
            self._read_time_word(token)

    def _read_days(self, token: Token) -> None:
        if token.kind is TokenKind.WEEKDAY:
            self._day_collector.add_weekday(token.text, ends_range=self._follows_range_sign)
        elif token.kind is TokenKind.DAY_SET:
            self._day_collector.add_day_set(token.text)
        elif token.kind is TokenKind.REMAINING_DAYS:
            self._day_collector.days = self._week.list_unsettled_days()

    def _read_time_word(self, token: Token) -> None:
        """Pass a token to the time collector, which needs neither a range sign nor the words "no break"."""
        if token.kind is TokenKind.TIME:
            self._time_collector.add_time(token.text)
        elif token.kind is TokenKind.ALL_DAY:
            self._time_collector.add_whole_day()
        elif token.kind is TokenKind.DAY_PART:
            self._time_collector.note_day_part(token.text)
        elif token.kind is TokenKind.NEXT_DAY:
            self._time_collector.note_next_day()
        elif token.kind is TokenKind.BREAK:
            self._time_collector.note_break()

    def _read_punctuation(self, token: Token) -> None:
        if token.kind is TokenKind.SEMICOLON:
            self._end_clause(keeps_times=False)
        elif token.kind is TokenKind.OPENING_BRACKET:
            self._day_collector.begin_exception()  # in case one follows, as in "Mon-Fri (Wed closed) 9-17"
        elif token.kind is TokenKind.CLOSING_BRACKET:
            self._end_clause(keeps_times=True)  # more times may follow, as in "Mon-Fri (8-12) (14-17)"
        elif "," in token.text and self._time_collector.awaits_closing_time:  # "8, 10" are two times, not a slot
            raise UnparsableHoursError

    def _read_closed(self, token: Token) -> None:
        if self._time_collector.is_last_slot_within_previous():  # "8:30-17:00 (12:00-13:30 closed)"
            self._time_collector.note_break()
        else:
            names_holidays = token.text == "closed on public holidays"  # this whole phrase is one token
            self._close_collected_days(also_holidays=names_holidays)

    def _end_clause(self, *, keeps_times: bool) -> None:
        if self._is_except_pending:  # "except Mon" closes Monday without the word "closed"
            self._close_collected_days(also_holidays=False)
        elif self._are_days_for_previous_hours():
            self._week.limit_previous_hours(self._day_collector.days)
            self._clear_collectors()
        elif not keeps_times:
            self._write_collected_hours()

        self._day_collector.end_exception()

    def _are_days_for_previous_hours(self) -> bool:
        """Return whether the clause has only days and follows hours that had none, as in "8-17 (Mon-Fri)"."""
        has_time_words = bool(self._time_collector.minutes or self._time_collector.pending_day_part)
        has_only_days = bool(self._day_collector.days) and not has_time_words and not self._are_holidays_pending
        return has_only_days and self._week.were_previous_days_assumed

    def _write_collected_hours(self) -> None:
        """Write the collected times, if there are any, into the week for the collected days."""
        if not self._time_collector.minutes:
            return
        if self._are_holidays_pending or self._is_except_pending:  # neither can have hours of its own
            raise UnparsableHoursError

        clause = HoursClause(
            days=self._day_collector.days,
            slots=self._time_collector.pair_into_slots(),
            says_daily=self._day_collector.says_daily,
            mentions_afternoon=self._time_collector.mentions_afternoon,
        )
        self._week.add_hours(clause)
        self._clear_collectors()

    def _close_collected_days(self, *, also_holidays: bool) -> None:
        """Close the days and the public holidays that were named last; reject "closed" if it is about neither."""
        self._write_collected_hours()

        # "Mon (closed)" takes Monday, but in "Mon (holidays closed) 9-17" Monday stays and awaits its hours.
        days = self._day_collector.take_last_named_days(mentions_holidays=self._are_holidays_pending)
        closes_on_holidays = self._are_holidays_pending or also_holidays
        if not days and not closes_on_holidays:
            raise UnparsableHoursError

        if closes_on_holidays:
            self._week.opens_on_holidays = False
        if days:
            self._week.close_days(days, day_part=self._time_collector.pending_day_part)
            self._time_collector.clear()

        self._are_holidays_pending = False
        self._is_except_pending = False

    def _open_on_holidays(self) -> None:
        """Read "holidays as usual"; reject "Sat as usual", which does not say at which hours Saturday is open."""
        self._write_collected_hours()

        days = self._day_collector.take_last_named_days(mentions_holidays=self._are_holidays_pending)
        if days or not self._are_holidays_pending:
            raise UnparsableHoursError

        self._week.opens_on_holidays = True
        self._are_holidays_pending = False
        self._is_except_pending = False

    def _clear_collectors(self) -> None:
        self._day_collector.clear()
        self._time_collector.clear()
