"""Public pages, poster and newspaper story for the "four distances" and four outcomes (四个距离、四样感受)."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterator
from dataclasses import replace
from datetime import date, timedelta
from functools import partial
from urllib.parse import quote

from django.core.paginator import Paginator
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.text import format_lazy
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core import gate
from mulin.core.exports.disclosure import NOBODY
from mulin.core.exports.pdf_response import render_pdf_response
from mulin.core.i18n.language import is_english_active
from mulin.core.indicators import compute
from mulin.core.indicators.queries import LANDLESS, NEWCOMERS, IndicatorCell, IndicatorCount, IndicatorHistory
from mulin.core.places.models import Estate, Place
from mulin.core.places.queries import choose_duty_phone, get_community_title
from mulin.core.practices.state import get_feature_switches
from mulin.core.publications import news
from mulin.core.records import figures, indicator_definitions
from mulin.core.records.indicator_definitions import (
    DISTANCES,
    Aggregation,
    IndicatorDefinition,
    MonthRange,
    Observation,
)
from mulin.core.records.models import Measured, Thread
from mulin.core.records.queries import find_latest_day_with_checksum
from mulin.core.web.pages import Request, declare_page_access
from mulin.engines.typeset import Block, Heading, Paragraph, Point, Points, Poster
from mulin.portal.indicator_text import (
    IndicatorSection,
    IndicatorText,
    format_indicator_value,
    format_year_month,
    join_sentences,
    list_indicator_sections,
)
from mulin.portal.page_cache import cache_public_page
from mulin.portal.public_pages import get_thread_link

PAGE_SIZE = 20
WITHHELD_MARK = "-"
TITLE = gettext_lazy("我们离得有多近")
METHOD_NOTE = gettext_lazy("数据来自办理记录和随机抽样调查，不能人工填报，不排名、不评奖。")
BREAKDOWN_LABELS = {
    compute.VILLAGE: gettext_lazy("各村合计"),
    **dict(Estate.choices),
    NEWCOMERS: gettext_lazy("居住不满五年的居民"),
    LANDLESS: gettext_lazy("被征地居民"),
}


def _load_stored_indicators_or_404(
    request: Request, key: str = "", *, series: bool = False
) -> tuple[IndicatorHistory, Place, list[IndicatorDefinition]]:
    """Load the latest month's stored indicators, all or one, for the requested place; else raise 404."""
    month = compute.find_latest_indicator_month(timezone.localdate())
    indicators = (
        [one for one in indicator_definitions.list_indicators_in_force(month) if key in {"", one.key}] if month else []
    )
    if month is None or not indicators:
        raise Http404

    caveat_indicators = indicator_definitions.list_caveat_indicators(indicators[0], month) if key else []
    history = IndicatorHistory(month, [*indicators, *caveat_indicators], series=series)

    path = request.GET.get("place", "")
    place = next((candidate for candidate in (history.top, *history.communities) if path in {"", candidate.path}), None)
    if place is None:
        raise Http404

    return history, place, indicators


def _find_indicator_action_link(request: Request, text: IndicatorText, place: Place) -> tuple[str, str] | None:
    """Return a link for acting on an indicator; residents get the list of buildings that fail it, if any."""
    for door in text.one.doors:
        if not get_feature_switches().is_enabled_for(door.name, request.viewer, place.path):
            continue
        if not door.verb and text.one.rows == "buildings" and text.cell and text.cell.good < text.cell.n:
            return f"{reverse('distance-rows', args=[text.one.key])}?place={place.path}", _("查看未覆盖的楼栋")
        if not door.verb or request.viewer.can(door.verb, place.path):
            query = door.query.format(path=quote(place.path, safe=""), code=place.code if place.parent_id else "")
            return f"{reverse(door.name)}?{query}".rstrip("?"), str(door.title)

    return None


@declare_page_access(everybody=True)
@cache_public_page
def show_indicator_overview(request: Request) -> HttpResponse:
    """Show the eight lead indicators of the sub-district or one community."""
    context: dict[str, object] = {"title": TITLE, "nobody_typed": METHOD_NOTE}
    if Measured.objects.filter(month__lt=timezone.localdate().replace(day=1)).exists():
        history, place, _indicators = _load_stored_indicators_or_404(request)
        shown = [
            (one, _find_indicator_action_link(request, one.lead, place))
            for one in list_indicator_sections(history, place.path)
        ]
        halves = [
            (_("四个距离（根据记录统计）"), [pair for pair in shown if pair[0].key in DISTANCES]),
            (_("四项感受（每年调查一次）"), [pair for pair in shown if pair[0].key not in DISTANCES]),
        ]
        context |= {"book": history, "place": place, "halves": halves, "month": format_year_month(history.month)}

    return render(request, "portal/distances.html", context)


def _format_indicator_value_cells(indicator: IndicatorDefinition, cell: IndicatorCell, *, told: bool) -> list[str]:
    if not told or not cell.n:
        return [str(indicator.nobody) if told else WITHHELD_MARK, ""]
    return [
        format_indicator_value(indicator, cell),
        str(cell.n) if indicator.shape is Aggregation.MEDIAN else f"{cell.good} / {cell.n}",
    ]


def _list_monthly_indicator_rows(
    history: IndicatorHistory, indicator: IndicatorDefinition, place: str
) -> Iterator[list[str]]:
    """Yield an indicator's table rows by month, noting years without a survey and changes in how it is counted."""
    year = history.month.year
    version = indicator.version
    for count, is_disclosed in history.list_monthly_counts(indicator, place):
        if indicator.shape is Aggregation.ASKED:
            yield from ([str(missed_year), _("未调查"), ""] for missed_year in range(year, count.month.year, -1))
            year = count.month.year - 1
        if count.version != version:
            version = count.version
            yield [_("以下采用第 %(n)s 版统计方法") % {"n": version}, "", ""]

        cells = _format_indicator_value_cells(indicator, count[place], told=is_disclosed)
        recount = count.again
        if is_disclosed and recount and recount[place].n and recount[place].figure != count[place].figure:
            recount_note = _("（重新统计为 %(n)s）") % {"n": format_indicator_value(indicator, recount[place])}
            cells[0] += "" if place in history.compute_suppressed_places(indicator, recount) else recount_note

        yield [format_year_month(count.month), *cells]


def _format_place_comparison_cells(text: IndicatorText, count: IndicatorCount, place: str) -> list[str]:
    indicator = text.one
    cell = count[place]
    is_disclosed = place not in text.hidden
    verdicts = (_("无明显差异"), _("明显较高"), _("明显较低"))
    verdict = verdicts[cell.compare_significantly(count[text.book.top.path])] if is_disclosed and cell.n else ""
    return [*_format_indicator_value_cells(indicator, cell, told=is_disclosed), *[verdict] * indicator.chance]


@declare_page_access(everybody=True)
def show_indicator_detail(request: Request, key: str) -> HttpResponse:
    """Show one indicator's method and history, and for the sub-district its breakdown by community and estate."""
    history, place, (indicator,) = _load_stored_indicators_or_404(request, key, series=True)
    text = IndicatorText(history, indicator, place.path)
    headings = [_("数值"), _("数量 / 总数")]
    tables = [
        (_("历史数据"), [_("时间"), *headings], list(_list_monthly_indicator_rows(history, indicator, place.path)))
    ]
    if (count := text.count) and place == history.top:
        headings = [_("统计范围"), *headings, *[_("与街道整体相比")] * indicator.chance]
        breakdown_rows = [
            [str(title), *_format_place_comparison_cells(text, count, name)]
            for name, title in BREAKDOWN_LABELS.items()
            if name in count.cells
        ]
        community_rows = [
            [community.title, *_format_place_comparison_cells(text, count, community.path)]
            for community in history.communities
        ]
        tables[:0] = [(_("各社区（由北向南）"), headings, community_rows), (_("分类统计"), headings, breakdown_rows)]

    shown_tables = [
        (*head, [row for row in lines if row[1] != WITHHELD_MARK], [row[0] for row in lines if row[1] == WITHHELD_MARK])
        for *head, lines in tables
    ]
    context = {
        "title": TITLE,
        "told": text,
        "place": place,
        "door": _find_indicator_action_link(request, text, place),
        "tables": shown_tables,
    }
    if count and count.number:
        context["survey"] = reverse("surveys:survey", args=[count.number])

    return render(request, "portal/distance.html", context)


def _build_indicator_rows_for_threads(
    request: Request, observations: list[Observation]
) -> list[tuple[str, str, str, str]]:
    rows = Thread.objects.filter(number__in=[case.number for case in observations])
    seen = {row.number: row for row in gate.filter_visible(rows, request.viewer, "list")}
    found = []
    for case in observations:
        verdict = _("未评价") if case.good is None else _("是") if case.good else _("不是")
        row = seen.get(case.number)
        verdict = _("%(verdict)s（重新办理后）") % {"verdict": verdict} if case.again else verdict
        # A thread that the viewer may not see still gets a row, without its title or number.
        found.append(
            (row.title, get_thread_link(row), row.number, verdict) if row else (_("不公开事项"), "", "", verdict)
        )

    return found


def _build_indicator_rows_for_buildings(
    door_counts: list[tuple[str, Counter[int | None]]],
) -> list[tuple[str, str, str, str]]:
    buildings = Place.objects.filter(path__in=[path for path, _doors in door_counts]).select_related("parent")
    names = {
        building.path: f"{building.parent.title if building.parent else ''} {building.title}" for building in buildings
    }
    return [
        (
            f"{get_community_title(path)} {names[path]}",
            "",
            "",
            _("未在地图上标注") if doors[None] else f"{doors[1]} / {doors.total()}",
        )
        for path, doors in door_counts
    ]


@declare_page_access(everybody=True)
def list_cases_counted_in_indicator(request: Request, key: str) -> HttpResponse:
    """Show the threads or buildings counted in an indicator, those that fail to meet it first."""
    history, place, (indicator,) = _load_stored_indicators_or_404(request, key)
    text = IndicatorText(history, indicator, place.path)
    page_number = request.GET.get("page")
    if key == "contact":  # this indicator once had a list; a list by building would now reveal who asked
        return redirect(reverse("distance", args=[key], query={"place": place.path}))
    if not indicator.rows or text.count is None or text.withheld:
        raise Http404

    span = MonthRange(text.count.first, text.count.last, place.path)
    observations = [
        observation
        for observation in Counter(indicator.count(span)).elements()
        if observation.path.startswith(place.path)
    ]
    if indicator.rows == "threads":
        shown = Paginator(sorted(observations, key=lambda observation: observation.good != 0), PAGE_SIZE).get_page(
            page_number
        )
        context: dict[str, object] = {"page": shown, "rows": _build_indicator_rows_for_threads(request, list(shown))}
    else:
        doors: dict[str, Counter[int | None]] = defaultdict(Counter)
        for observation in observations:
            doors[observation.path][observation.good] += 1
        houses = Paginator(sorted(doors.items(), key=lambda pair: (not pair[1][0], pair[0])), PAGE_SIZE).get_page(
            page_number
        )
        context = {"page": houses, "rows": _build_indicator_rows_for_buildings(list(houses))}

    totals = {
        "n": sum(observation.good is not None for observation in observations),
        "good": sum(observation.good or 0 for observation in observations),
    }
    context |= {"told": text, "place": place, "now": str(indicator.of) % totals}
    return render(request, "portal/distance_rows.html", context)


def _build_indicator_poster_blocks(sections: list[IndicatorSection]) -> Iterator[Block]:
    """Yield the indicator poster's blocks; the four outcome figures share their notes, to keep the print large."""
    counted = [(part.lead, part.caveats) for part in sections if part.key in DISTANCES]
    yield Points(
        [
            Point(it.sentence, join_sentences([it.of, it.silent, it.days, it.before, it.cautions, more]))
            for it, more in counted
        ]
    )
    asked = [part.lead for part in sections if part.key not in DISTANCES]
    yield Heading(_("四项感受（每年调查一次）"))
    if same := next((one for one in asked if one.cell), None):
        yield Points([Point(one.sentence, join_sentences([one.of, one.doubt, one.before])) for one in asked])
        yield Heading(_("统计方法"))
        yield Paragraph(
            join_sentences(
                [same.days, same.silent, *(it.sentence for it in same.caveats), same.written, str(METHOD_NOTE)]
            )
        )
    else:
        yield Paragraph(join_sentences([*(one.sentence for one in asked), str(METHOD_NOTE)]))


@declare_page_access(everybody=True)
def download_indicator_poster(request: Request) -> HttpResponse:
    """Return the eight lead indicators as a one-page A3 poster."""
    history, place, _indicators = _load_stored_indicators_or_404(request)
    sealed_day = find_latest_day_with_checksum()
    poster = Poster(
        community=place.title,
        kind=format_year_month(history.month),
        title=str(TITLE),
        blocks=list(_build_indicator_poster_blocks(list_indicator_sections(history, place.path))),
        day=timezone.localdate(),
        phone=choose_duty_phone(place, history.top),
        link=request.build_absolute_uri(f"{reverse('distances')}?place={place.path}"),
        scan=_("统计方法"),
        day_code=sealed_day.code if sealed_day else "",
        paper="A3",
        dense=True,
        english=is_english_active(),
    )
    return render_pdf_response(
        "poster", poster, file=f"distances-{place.code}-{history.month:%Y-%m}", place_path=place.path, discloses=NOBODY
    )


def _build_yearly_indicator_article(span: news.NewsPeriod) -> Iterator[news.Story]:
    """Yield the yearly indicators story for the first newspaper issue after December's count was stored."""
    december_counts = Measured.objects.filter(
        month__month=12, turn=0, counted_at__gt=span.since, counted_at__lte=span.until
    )
    if month := december_counts.order_by("-month").values_list("month", flat=True).first():
        eight = list_indicator_sections(
            IndicatorHistory(month, indicator_definitions.list_indicators_in_force(month)), span.path
        )
        if any(part.lead.cell for part in eight):
            once = {*DISTANCES, eight[-1].key}  # the four outcomes have their caveats in common
            said = (join_sentences([it.lead.sentence, it.lead.ground, it.caveats * (it.key in once)]) for it in eight)
            yield news.Story(
                key=f"distances:{month.year}",
                section=news.DEEDS,
                title=f"{month.year}年，{TITLE}",
                text=(
                    *said,
                    join_sentences([eight[-1].lead.written, str(METHOD_NOTE)]),
                ),  # the same for all four outcomes
                weight=8,
                place_path=span.path,
                link=f"{reverse('distances')}?place={span.path}",
            )


def _get_stored_indicator_value(key: str, place: str, _since: date, until: date) -> int | None:
    """Return an indicator's stored value for the last month that had ended by a given day, or None."""
    month = compute.find_latest_indicator_month(min(until + timedelta(days=1), timezone.localdate()))
    wanted = [one for one in indicator_definitions.list_indicators_in_force(month) if one.key == key] if month else []
    cell = IndicatorText(IndicatorHistory(month, wanted), wanted[0], place).cell if month and wanted else None
    return cell.figure if cell else None


def _wrap_indicator_as_citable_figure(indicator: IndicatorDefinition) -> figures.QuotableFigure:
    is_median = indicator.shape is Aggregation.MEDIAN
    unit = gettext_lazy("（截至上月底）") if is_median else gettext_lazy("（百分比，截至上月底）")
    title = format_lazy("{}{}", indicator.title, unit)
    return figures.QuotableFigure(
        f"distance-{indicator.key}", title, partial(_get_stored_indicator_value, indicator.key)
    )


def register_indicators() -> None:
    """Register the indicators, which the apps have defined by now, for the newspaper and for citing in texts."""
    compute.register_indicator_job()
    news.register("distances", _build_yearly_indicator_article)
    for indicator in indicator_definitions.list_indicators_in_force(date.max):
        caveats = map(
            _wrap_indicator_as_citable_figure, indicator_definitions.list_caveat_indicators(indicator, date.max)
        )
        figures.register(replace(_wrap_indicator_as_citable_figure(indicator), against=tuple(caveats)))
