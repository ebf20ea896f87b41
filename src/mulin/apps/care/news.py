"""Newspaper stories about paired help: sums only, no names."""

from __future__ import annotations

from collections.abc import Iterator

from mulin.apps.care.models import Assessment, Pair, Visit
from mulin.core.dates import to_local_date
from mulin.core.places.models import Place
from mulin.core.places.queries import get_duty_phone
from mulin.core.publications import news
from mulin.core.publications.news import HELP, NewsPeriod, Story, format_chinese_date

MIN_PUBLIC_PAIRS = 10  # pairs; of fewer one would know who they are


def _describe_care_shortfalls(span: NewsPeriod) -> Iterator[str]:
    """Yield a sentence on the shortfalls: unvisited pairs, unpaired households and denied visits."""
    active = Pair.objects.filter(person__place_path__below=span.path, state=Pair.State.ACTIVE)
    visits = Visit.objects.filter(
        pair__person__place_path__below=span.path, confirmed_at__gt=span.since, confirmed_at__lte=span.until
    )
    needing = Assessment.objects.filter(
        person__place_path__below=span.path, ended_at=None, expires_on__gte=to_local_date(span.until)
    )
    counts = {
        "户结了对，这一期却没有一次核实过的走访": active.exclude(
            pk__in=visits.filter(state=Visit.State.CONFIRMED).values("pair")
        ).count(),
        "户需要帮扶，还没有结上对": needing.exclude(person__in=active.values("person")).count(),
        "次走访，核实下来没有来过": visits.filter(state=Visit.State.DENIED).count(),
    }
    if any(counts.values()):
        yield "也有没做到的：" + "；".join(f"{count}{what}" for what, count in counts.items() if count) + "。"


def build_care_stories(span: NewsPeriod) -> Iterator[Story]:
    """Yield a newspaper story with the number of pairs and of confirmed visits."""
    pairs = Pair.objects.filter(person__place_path__below=span.path, state=Pair.State.ACTIVE).count()
    # The pairs are counted as they are today, so there is no story for a past period.
    if pairs < MIN_PUBLIC_PAIRS or span.past:
        return
    visits = Visit.objects.filter(pair__person__place_path__below=span.path, state=Visit.State.CONFIRMED)
    came = visits.filter(confirmed_at__gt=span.since, confirmed_at__lte=span.until).count()
    phone = get_duty_phone(Place.objects.filter(path=span.path).first())
    visited = f"这一期上门{came}次，次次都有第三个人核实过，没有来就是没有来。" if came else ""
    yield Story(
        key="pairs",
        section=HELP,
        title=f"{pairs}户人家，门上有人敲",
        text=(
            f"到{format_chinese_date(to_local_date(span.until))}，有{pairs}户人家结了对：谁会来，叫什么，长什么样，家里人都知道。{visited}",
            *_describe_care_shortfalls(span),
            f"家里老人一个人住，想有个人常来看看？打{phone}，或者到窗口说一声。愿意去看别人的，也是这个号码。",
        ),
        weight=5,
    )


def register_news() -> None:
    news.register("care", build_care_stories)
