"""The names of shops. The roll knows a shop only as a door, so the first column of its table names it."""

from __future__ import annotations

from collections.abc import Iterable

from mulin.apps.rounds.models import Answer, Round, Stop
from mulin.apps.rounds.rules.questions import DECLINED_OR_UNSURE
from mulin.core.questions import TEXT


def _find_name_key(round_: Round) -> str:
    if round_.target != Round.Target.SHOPS or not round_.questions:
        return ""

    column = round_.questions[0]
    is_shown_text = column.kind == TEXT and not column.fact and not column.hidden
    return column.key if is_shown_text else ""


def load_shop_names(stops: Iterable[Stop]) -> dict[tuple[int, int | None], str]:
    """Return the names of the shops among some stops, by `Stop.door_key`."""
    shops = {stop.pk: stop for stop in stops if _find_name_key(stop.round)}
    name_keys = {_find_name_key(stop.round) for stop in shops.values()}
    answers = Answer.objects.filter(shown_in__in=shops, question__in=name_keys).exclude(value__in=DECLINED_OR_UNSURE)
    return {
        shops[stop_id].door_key: name
        for stop_id, key, name in answers.order_by("at", "pk").values_list("shown_in", "question", "value")
        if stop_id and key == _find_name_key(shops[stop_id].round)
    }
