"""Queries for the goods that saved hours can buy."""

from __future__ import annotations

from collections import Counter
from datetime import date
from uuid import UUID

from django.db.models import Q, QuerySet

from mulin.apps.timebank.models import Goods
from mulin.apps.timebank.queries.cards import select_unreversed_postings
from mulin.apps.timebank.rules.purchases import parse_purchase
from mulin.core.places.queries import get_community_path


def select_goods(place_path: str, *, since: date) -> QuerySet[Goods]:
    """Return the goods of a place's community that were not yet withdrawn on a day, cheapest first."""
    is_listed = Q(withdrawn_on=None) | Q(withdrawn_on__gt=since)
    return Goods.objects.filter(is_listed, place__path=get_community_path(place_path)).order_by("minutes", "pk")


def count_goods_handed_out() -> Counter[UUID]:
    quantities = Counter[UUID]()
    for basis in select_unreversed_postings("redeem").values_list("basis", flat=True):
        if purchase := parse_purchase(basis):
            quantities[purchase.goods] += purchase.quantity
    return quantities
