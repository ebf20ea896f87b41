"""Volunteers' hours as a result. Only approved ones count, and nobody is thanked by name without having agreed."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from datetime import datetime

from django.db.models import Count, QuerySet
from django.urls import reverse

from mulin.apps.timebank.community_figures import count_credited_minutes, select_credited_help
from mulin.apps.timebank.models import Help, Service
from mulin.core.people.models import Person, Purpose
from mulin.core.people.queries import has_consented
from mulin.core.publications import news, results
from mulin.core.publications.results import (
    Heading,
    Result,
    ResultScope,
    build_total,
)

MAX_SERVICES_LISTED = 3
MAX_HELPERS_NAMED = 12


def _write_thanks_to_helpers(helps: QuerySet[Help], now: datetime) -> list[str]:
    """Return a sentence thanking the helpers who agreed to be named, without amounts or ranking; or none."""
    # The query only narrows the candidates; `has_consented` decides.
    candidates = Person.with_guests.filter(
        consents__purpose=Purpose.NEWS, consents__withdrawn_at=None, pk__in=helps.values("helper")
    )
    candidates = candidates.distinct().order_by("name_key", "pk")[:MAX_HELPERS_NAMED]
    names = "、".join(person.name for person in candidates if has_consented(person, Purpose.NEWS, now=now))
    return [f"感谢{names}，也感谢各位没有留名的邻居。"] if names else []


def _list_results(scope: ResultScope) -> Iterator[Result]:
    helps = select_credited_help(scope)
    totals = helps.aggregate(times=Count("pk"), helpers=Count("helper", distinct=True))
    if not totals["times"]:
        return

    hours, minutes = divmod(count_credited_minutes(scope).total(), 60)
    duration = (f"{hours}小时" if hours else "") + (f"{minutes}分钟" if minutes else "")
    services = helps.values_list("service").annotate(times=Count("pk")).order_by("-times", "service")
    main_services = "，".join(f"{Service(code).label}{count}次" for code, count in services[:MAX_SERVICES_LISTED])
    total = f"{totals['helpers']}名志愿者经审核计入服务时长{duration}。"
    sentences = [total, f"共服务{totals['times']}次，其中{main_services}。"]
    yield replace(
        build_total(news.THANKS, Heading.CULTURE, sentences, "爱心储蓄卡", reverse("timebank:bank")),
        material=total,  # a rare kind of help could point to whoever got it
        public=True,
        headline=f"邻里互助{totals['times']}次，共{duration}",
        details=_write_thanks_to_helpers(helps, scope.now) if scope.public else (),
        section=news.HELP,
        news_weight=6,
    )


def register_results() -> None:
    results.register("timebank", _list_results)
