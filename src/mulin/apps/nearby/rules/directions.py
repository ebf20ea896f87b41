"""Walking directions in words: a few stretches with rounded lengths."""

from __future__ import annotations

from collections.abc import Sequence

from django.utils.text import capfirst
from django.utils.translation import gettext as _

from mulin.engines.reach import Leg

SHORT_M = 25  # shorter pieces without a name are corners and crossings


def _continues_leg(leg: Leg, previous: Leg) -> bool:
    """Return whether a leg is only a corner or crossing, or goes straight on along the same street."""
    is_corner = not leg.name and leg.kind in {"path", "way"} and leg.metres < SHORT_M
    is_same_street = leg.name == previous.name and leg.kind == previous.kind
    return is_corner or (is_same_street and leg.turn in {"", "直行"})


def merge_route_legs(legs: Sequence[Leg]) -> list[Leg]:
    """Merge a route's legs, absorbing corners and crossings and joining legs along the same street.

    >>> merge_route_legs([Leg("桂花路", "path", 90), Leg("", "path", 12, "直行"), Leg("桂花路", "path", 60, "直行")])
    [Leg(name='桂花路', kind='path', metres=162, turn='')]
    """
    merged_legs: list[Leg] = []
    for leg in legs:
        previous = merged_legs[-1] if merged_legs else None
        if previous and _continues_leg(leg, previous):
            merged_legs[-1] = Leg(previous.name, previous.kind, previous.metres + leg.metres, previous.turn)
        else:
            merged_legs.append(leg)

    return merged_legs


def round_walking_distance(metres: int) -> int:
    """Round a distance to ten metres, or to fifty from one kilometre up.

    >>> round_walking_distance(3), round_walking_distance(147), round_walking_distance(1234)
    (10, 150, 1250)
    """
    step = 50 if metres >= 1000 else 10
    rounded_metres = (metres + step // 2) // step * step
    return max(step, rounded_metres)


def describe_route_steps(legs: Sequence[Leg]) -> list[str]:
    """Return one sentence of walking directions for each stretch of a route."""
    turns = {"左转": _("左转"), "右转": _("右转"), "掉头": _("掉头"), "直行": _("直行")}
    sentences = []
    for leg in merge_route_legs(legs):
        placeholders = {"name": leg.name, "metres": round_walking_distance(leg.metres)}
        if leg.kind == "steps":
            text = _("走台阶 %(metres)s 米") % placeholders
        elif leg.kind == "ramp":
            text = _("走坡道 %(metres)s 米") % placeholders
        elif leg.name:
            text = _("沿%(name)s走 %(metres)s 米") % placeholders
        else:
            text = _("走小路 %(metres)s 米") % placeholders

        if leg.turn:
            text = _("%(turn)s，%(walk)s") % {"turn": turns[leg.turn], "walk": text}
        sentences.append(capfirst(text))

    return sentences
