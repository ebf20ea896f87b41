"""The effect of departures and merges on care's rows.

A departure is a move away or a death. Each link below declares, for one foreign key to `Person`, what a departure
does to the rows that hold the key: they end (ending), are kept but left out of queries (dormant), or stay as they are
(unchanged). A link's sentence is documentation and is never shown. The links change nothing themselves:
`actions/pair_ending.py` ends and restores the pairs.

When two records of one person are merged, the rows move to the record that is kept. With `OnMerge.ONE`, only one of
two equivalent rows may remain.
"""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from django.db.models import QuerySet
from django.utils.translation import gettext as _

from mulin.apps.care.models import OPEN, Pair
from mulin.core.people import life_events
from mulin.core.people.life_events import (
    LifeEventHandlers,
    OnMerge,
    build_dormant_link,
    build_ending_link,
    build_unchanged_link,
)
from mulin.core.people.models import Person


def _select_open_pairs(_now: datetime) -> QuerySet[Pair]:
    return Pair.objects.filter(state__in=OPEN)


def _describe_roles_ended_by_departure(person: Person, now: datetime) -> Iterator[str]:
    """Yield how many households a person helps; being helped is shown only on pages that log the access."""
    if pair_count := _select_open_pairs(now).filter(helper__person=person).count():
        yield _("担任帮扶人：%(n)s 户") % {"n": pair_count}


life_events.register(
    "care",
    LifeEventHandlers(
        links=(
            build_ending_link(
                "care.Pair.person",
                "her helper is told, and visits are cancelled",
                _select_open_pairs,
                merged=OnMerge.ONE,
                once=("helper",),  # after a merge, a resident must not have two open pairs with the same helper
            ),
            # The `Helper` row itself is kept; what ends is the helper's `Pair` rows.
            build_dormant_link(
                "care.Helper.person", "her pairs end, and their households wait for another helper", OnMerge.ONE
            ),
            build_dormant_link(
                "care.Assessment.person", "nobody is matched to her and no review falls due", OnMerge.ONE
            ),
            build_dormant_link("care.Ask.person", "it leaves the list of those who wait for an answer"),
            build_unchanged_link("care.Emergency.person", "the look at her details must still be reviewed"),
            build_unchanged_link("care.Ban.person", "it holds again if she returns"),
        ),
        preview=_describe_roles_ended_by_departure,
    ),
)
