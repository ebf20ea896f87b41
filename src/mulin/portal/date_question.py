"""The question about a doubted date, which stands above every staff page and the pages of their sign-in."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime

from django.conf import settings
from django.http import HttpRequest

from mulin.core import clock
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer

_LONGEST_HOLIDAY_DAYS = 31
_SIGN_IN_PAGES = {"access:staff", "access:new_password", "access:second"}


@dataclass(frozen=True)
class DateQuestion:
    """A doubted reading of the clock, beside the last one that was believed."""

    now: datetime
    trusted_at: datetime
    is_behind: bool
    is_office_computer: bool

    @property
    def day(self) -> str:
        """The doubted date, as the form sends it back."""
        return to_local_date(self.now).isoformat()

    @property
    def gap_days(self) -> int:
        """The number of days between the two readings."""
        return abs((to_local_date(self.now) - to_local_date(self.trusted_at)).days)

    @property
    def is_impossible(self) -> bool:
        """Whether the date is certainly wrong, so that nobody may confirm it."""
        return self.now < clock.FIRST_POSSIBLE_TIME

    @property
    def is_far_behind(self) -> bool:
        """Whether the clock says nothing about today's date; one in a wrong time zone still does."""
        return self.is_impossible or self.trusted_at - self.now > clock.JUMP_THRESHOLD

    @property
    def is_unlikely(self) -> bool:
        """Whether no holiday explains the gap, so that a press out of habit must not suffice."""
        return self.gap_days > _LONGEST_HOLIDAY_DAYS


def find_date_question() -> DateQuestion | None:
    """Return the question if the date is doubted."""
    now = clock.read_clock()
    state = clock.load_clock_state()
    if state is None or not state.is_doubted(now):
        return None
    return DateQuestion(now, state.trusted_at, state.is_behind(now), settings.MULIN_DESKTOP)


def find_date_question_for_page(request: HttpRequest, viewer: Viewer) -> DateQuestion | None:
    """Return the question if the date is doubted and the page is read by staff."""
    is_signing_in = request.resolver_match is not None and request.resolver_match.view_name in _SIGN_IN_PAGES
    question = find_date_question()
    return question if question and (is_signing_in or viewer.grants) else None
