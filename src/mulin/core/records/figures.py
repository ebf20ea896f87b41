"""The registry of statistics that texts can quote: a text stores the key, place and dates, never the number.

Each app registers its statistics in `AppConfig.ready` with `register`. They are computed when the text
is shown, so the number is as current as the register and states its dates. `rows` are the threads
behind it, where there are any.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from datetime import date

from django.db.models import QuerySet
from django.utils.functional import Promise

from mulin.core.records.models import Thread
from mulin.core.registry import Registry

Text = str | Promise


@dataclass(frozen=True)
class QuotableFigure:
    """A statistic counted at and below a place, between two days, both included.

    Attributes
    ----------
    key, title
        Its code, and what is counted, as the line under the number.
    ask
        Place path, first and last day; None where so few people stand behind it that one might be recognised.
    rows
        The same question for the threads behind the number.
    against
        The figure or figures to be shown beside this one, because this one alone looks too good.
    reword
        Returns the title to show today, where that varies. Articles refer to the figure by `title`.
    """

    key: str
    title: Text
    ask: Callable[[str, date, date], int | None]
    rows: Callable[[str, date, date], QuerySet[Thread]] | None = None
    against: QuotableFigure | tuple[QuotableFigure, ...] | None = None
    reword: Callable[[], Text] | None = None

    @property
    def shown_title(self) -> Text:
        """Return the line to show under the number."""
        return self.reword() if self.reword else self.title

    @property
    def caveats(self) -> tuple[QuotableFigure, ...]:
        """Return the companion statistics that are shown beside this one to put it in context."""
        if isinstance(self.against, QuotableFigure):
            return (self.against,)
        return self.against or ()

    def count_caveats(self, place: str, first: date, last: date) -> list[tuple[Text, int]]:
        """Return the title and value of each companion statistic shown beside this one, unless it is withheld."""
        counted = ((caveat.shown_title, caveat.ask(place, first, last)) for caveat in self.caveats)
        return [(title, number) for title, number in counted if number is not None]


_figures: Registry[str, QuotableFigure] = Registry()


def register(figure: QuotableFigure) -> None:
    """Register a quotable statistic, replacing one of the same key."""
    _figures.add(figure.key, figure)


def list_quotable_figures() -> list[QuotableFigure]:
    """Return every quotable statistic, in order of registration."""
    return list(_figures.values())


def find_quotable_figure(key: str) -> QuotableFigure | None:
    """Return the quotable statistic with this key, or None if no installed app provides it."""
    return _figures.get(key)
