"""Finding a station's copies by a title typed at the counter."""

from __future__ import annotations

import re
from typing import Any

from django.db.models import OuterRef, Q, Subquery
from django.db.models.functions import Length

from mulin.apps.sharing.models import Copy, Loan, Station
from mulin.apps.sharing.queries.scanning import is_out

MOST_CHOICES = 30
CHOICES_ON_ONE_SCREEN = 6
_MOST_WORDS = 20
_LONGEST_WORD = 60
_PUNCTUATION = "[ ,，、.。:：·!！?？()（）《》“”—-]*"  # which nobody types inside a title


def _split_words(title: str) -> list[str]:
    return re.findall(r"\w+", title)


def has_title(copy: Copy, text: str) -> bool:
    """Return whether a text is a copy's whole title, apart from case, blanks and punctuation."""
    return "".join(_split_words(copy.item.title)).casefold() == "".join(_split_words(text)).casefold()


def find_copies_by_title(text: str, station: Station, *, lent_first: bool = False) -> list[Any]:
    """Return the station's copies whose title holds the typed words, shortest title first, with `out` and `borrower`.

    One more than `MOST_CHOICES` shows that there are more.
    """
    words = _split_words(text)[:_MOST_WORDS]
    if not words:
        return []

    matches_title = Q(*(Q(item__title__iregex=_PUNCTUATION.join(word[:_LONGEST_WORD])) for word in words))
    if text.isdecimal():  # a misread barcode is no part of a title
        matches_title = Q(item__title=text)

    # A keeper sees the borrowers of her own station only.
    borrowers = Loan.objects.filter(copy=OuterRef("pk"), state=Loan.State.OUT, station=station).values("person__name")
    copies = (
        Copy.objects.filter(matches_title, station=station)
        .exclude(state=Copy.State.WITHDRAWN)
        .select_related("item", "station__facility")
        .annotate(out=is_out, borrower=Subquery(borrowers[:1]))
        .order_by(Length("item__title"), "-out" if lent_first else "out", "pk")
    )
    return list(copies[: MOST_CHOICES + 1])
