"""Newspaper stories about paired help: sums only, no names."""

from __future__ import annotations

from collections.abc import Iterator

from mulin.apps.care.models import Assessment, Pair, Visit
from mulin.core.dates import to_local_date
from mulin.core.i18n.date_formats import format_chinese_date
from mulin.core.places.models import Place
from mulin.core.places.queries import get_duty_phone
from mulin.core.publications import news
from mulin.core.publications.news import HELP, NewsPeriod, Story

MIN_PUBLIC_PAIRS = 10  # fewer pairs could be identified


def _describe_care_shortfalls(span: NewsPeriod) -> Iterator[str]:
    """Yield a sentence on the shortfalls: unvisited pairs, unpaired households and denied visits."""
    active_pairs = Pair.objects.filter(person__place_path__below=span.path, state=Pair.State.ACTIVE)
    visits = Visit.objects.filter(place__path__below=span.path, ended_at__gt=span.since, ended_at__lte=span.until)
    assessments = Assessment.objects.filter(person__place_path__below=span.path, ended_at=None).exclude(
        expires_on__lt=to_local_date(span.until)
    )

    visited_pairs = visits.filter(state=Visit.State.CONFIRMED).values("pair")
    counts = {
        "户已结对，但本期没有经核实的走访": active_pairs.exclude(pk__in=visited_pairs).count(),
        "户需要帮扶，尚未结对": assessments.exclude(person__in=active_pairs.values("person")).count(),
        "次走访经核实未上门": visits.filter(state=Visit.State.DENIED).count(),
    }
    if any(counts.values()):
        shortfalls = "；".join(f"{count}{phrase}" for phrase, count in counts.items() if count)
        yield "不足之处：" + shortfalls + "。"


def build_care_stories(span: NewsPeriod) -> Iterator[Story]:
    """Yield a newspaper story with the number of pairs and of confirmed visits."""
    pair_count = Pair.objects.filter(person__place_path__below=span.path, state=Pair.State.ACTIVE).count()
    # The pairs are counted as they are today, so there is no story for a past period.
    if pair_count < MIN_PUBLIC_PAIRS or span.past:
        return

    visits = Visit.objects.filter(place__path__below=span.path, state=Visit.State.CONFIRMED)
    visit_count = visits.filter(ended_at__gt=span.since, ended_at__lte=span.until).count()
    phone = get_duty_phone(Place.objects.filter(path=span.path).first())
    visits_sentence = f"本期上门走访{visit_count}次，每次都经第三人核实。" if visit_count else ""
    yield Story(
        key="pairs",
        section=HELP,
        title=f"{pair_count}户居民有了结对帮扶人",
        text=(
            f"截至{format_chinese_date(to_local_date(span.until))}，已有{pair_count}户居民结对，由固定的帮扶人上门看望。{visits_sentence}",
            *_describe_care_shortfalls(span),
            f"家有独居老人，希望有人常来看望？请拨打{phone}，或到社区窗口登记。愿意担任帮扶人的，也欢迎来电。",
        ),
        weight=5,
    )


def register_news() -> None:
    news.register("care", build_care_stories)
