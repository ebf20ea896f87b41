"""Reading a typed balance or price."""

from __future__ import annotations

import re

from django.utils.translation import gettext as _

from mulin.core import parsing
from mulin.core.parsing.numerals import parse_number
from mulin.core.refusals import Refusal

MOST_HOURS = 20_000
OTHER_UNITS = ("分钟", "分", "元")  # minutes, points and money must not pass for hours
_DURATION = re.compile(r"(?:(?P<hours>.+?) ?个?(?:小时|[hH]) ?)?(?:(?P<minutes>\d+) ?分(?(hours)钟?|钟))?")


def parse_duration(text: str) -> int:
    """Return a duration in whole minutes; a bare number means hours."""
    written = parsing.normalize_for_parsing(text).strip()
    written = "30分钟" if written in {"半小时", "半个小时"} else written.replace("个半小时", "小时30分钟")
    match = _DURATION.fullmatch(written)
    hours_text, minutes_text = match.groups("0") if match else (written, "0")

    hours = parse_number(hours_text)
    minutes = None if hours is None else round(hours * 60) + int(minutes_text)
    if minutes is None or not 0 <= minutes <= MOST_HOURS * 60:
        raise Refusal(_("请填写不超过 %(n)s 的小时数，如 12.5。") % {"n": MOST_HOURS})
    return minutes
