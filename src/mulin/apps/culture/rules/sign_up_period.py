"""The default sign-up deadline, and the published phrase that seeds the draw."""

from __future__ import annotations

import unicodedata
from datetime import datetime, timedelta

from django.utils.translation import gettext as _

from mulin.core.dates import start_of_day, to_local_date
from mulin.core.refusals import require

DEFAULT_DRAW_PHRASE = "远亲不如近邻"
MAX_PHRASE_LENGTH = 40
LARGEST_PARTY = 8


def compute_default_sign_up_deadline(first: datetime, now: datetime) -> datetime | None:
    """Return the earliest 17:00, three to one days before the first date, that is still six hours off, or None."""
    for days_before in (3, 2, 1):
        day = to_local_date(first) - timedelta(days=days_before)
        deadline = start_of_day(day) + timedelta(hours=17)
        if deadline >= now + timedelta(hours=6):
            return deadline
    return None


def normalize_lottery_seed_phrase(typed: str) -> str:
    """Reduce the lottery's seed phrase to letters and digits, so that it is unambiguous on a poster.

    >>> normalize_lottery_seed_phrase("活到老， 学到老！２０２６"), normalize_lottery_seed_phrase("")
    ('活到老学到老2026', '远亲不如近邻')
    """
    phrase = "".join(character for character in unicodedata.normalize("NFKC", typed) if character.isalnum())
    require(phrase or not typed.strip(), _("抽签用语须包含文字或数字。"))
    require(
        len(phrase) <= MAX_PHRASE_LENGTH,
        _("最多 %(most)s 字，当前 %(now)s 字。") % {"most": MAX_PHRASE_LENGTH, "now": len(phrase)},
    )
    return phrase or DEFAULT_DRAW_PHRASE
