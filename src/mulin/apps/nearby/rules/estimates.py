"""What an estimated walk says about ten minutes: within, about, or beyond. Only beyond is a gap."""

from __future__ import annotations

from django.db import models
from django.utils.translation import gettext_lazy as _

from mulin.core.places.walk_time import WalkTime, compute_gap_limit, compute_sure_limit


class Verdict(models.TextChoices):
    """The side of ten minutes on which the range of an estimated walk lies."""

    NEAR = "near", _("估计十分钟内")
    EDGE = "edge", _("十分钟上下")
    FAR = "far", _("超过十分钟")


def judge_estimate(seconds: int) -> Verdict:
    """Return the verdict on an estimated walk; negative seconds mean that there is no way.

    >>> [judge_estimate(seconds).value for seconds in (480, 481, 750, 751, -1)]
    ['near', 'edge', 'edge', 'far', 'far']
    """
    if seconds < 0 or seconds > compute_gap_limit(estimated=True):
        return Verdict.FAR
    return Verdict.NEAR if seconds <= compute_sure_limit(estimated=True) else Verdict.EDGE


def format_estimate(seconds: int) -> str:
    """Format an estimated walk as its range, for a list whose heading says 估计.

    >>> [format_estimate(seconds) for seconds in (20, 480, 481, 750, 751)]
    ['1～2 分钟', '7～10 分钟', '7～11 分钟', '10～16 分钟', '11～16 分钟']
    """
    return WalkTime(seconds, estimated=True).bare
