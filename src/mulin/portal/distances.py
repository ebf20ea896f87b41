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
    wanted = (
        [one for one in indicator_definitions.list_indicators_in_force(month) if key in {"", one.key}] if month else []
    )
    if month is None or not wanted:
        raise Http404
    beside = indicator_definitions.list_caveat_indicators(wanted[0], month) if key else []
    book = IndicatorHistory(month, [*wanted, *beside], series=series)
    path = request.GET.get("place", "")
    place = next((one for one in (book.top, *book.communities) if path in {"", one.path}), None)
    if place is None:
        raise Http404
    return book, place, wanted


def _find_indicator_action_link(request: Request, told: IndicatorText, place: Place) -> tuple[str, str] | None:
    """Return a link for acting on an indicator; residents get the list of buildings that fail it, if any."""
    for door in told.one.doors:
        if not get_feature_switches().is_enabled_for(door.name, request.viewer, place.path):
            continue
        if not door.verb and told.one.rows == "buildings" and told.cell and told.cell.good < told.cell.n:
            return f"{reverse('distance-rows', args=[told.one.key])}?place={place.path}", _("查看未覆盖的楼栋")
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
        book, place, _wanted = _load_stored_indicators_or_404(request)
        shown = [
            (one, _find_indicator_action_link(request, one.lead, place))
            for one in list_indicator_sections(book, place.path)
        ]
        halves = [
            (_("四个距离（根据记录统计）"), [pair for pair in shown if pair[0].key in DISTANCES]),
            (_("四项感受（每年调查一次）"), [pair for pair in shown if pair[0].key not in DISTANCES]),
        ]
        context |= {"book": book, "place": place, "halves": halves, "month": format_year_month(book.month)}
    return render(request, "portal/distances.html", context)


def _format_indicator_value_cells(one: IndicatorDefinition, cell: IndicatorCell, *, told: bool) -> list[str]:
    if not told or not cell.n:
        return [str(one.nobody) if told else WITHHELD_MARK, ""]
    return [
        format_indicator_value(one, cell),
        str(cell.n) if one.shape is Aggregation.MEDIAN else f"{cell.good} / {cell.n}",
    ]


def _list_monthly_indicator_rows(book: IndicatorHistory, one: IndicatorDefinition, place: str) -> Iterator[list[str]]:
    """Yield an indicator's table rows by month, noting years without a survey and changes in how it is counted."""
    year = book.month.year
    version = one.version
    for count, told in book.list_monthly_counts(one, place):
        if one.shape is Aggregation.ASKED:
            yield from ([str(gap), _("未调查"), ""] for gap in range(year, count.month.year, -1))
            year = count.month.year - 1
        if count.version != version:
            version = count.version
            yield [_("以下采用第 %(n)s 版统计方法") % {"n": version}, "", ""]
        cells = _format_indicator_value_cells(one, count[place], told=told)
        again = count.again
        if told and again and again[place].n and again[place].figure != count[place].figure:
            said = _("（重新统计为 %(n)s）") % {"n": format_indicator_value(one, again[place])}
            cells[0] += "" if place in book.compute_suppressed_places(one, again) else said
        yield [format_year_month(count.month), *cells]


def _format_place_comparison_cells(told: IndicatorText, count: IndicatorCount, place: str) -> list[str]:
    one = told.one
    cell = count[place]
    shown = place not in told.hidden
    verdicts = (_("无明显差异"), _("明显较高"), _("明显较低"))
    verdict = verdicts[cell.compare_significantly(count[told.book.top.path])] if shown and cell.n else ""
    return [*_format_indicator_value_cells(one, cell, told=shown), *[verdict] * one.chance]


@declare_page_access(everybody=True)
def show_indicator_detail(request: Request, key: str) -> HttpResponse:
    """Show one indicator's method and history, and for the sub-district its breakdown by community and estate."""
    book, place, (one,) = _load_stored_indicators_or_404(request, key, series=True)
    told = IndicatorText(book, one, place.path)
    heads = [_("数值"), _("数量 / 总数")]
    tables = [(_("历史数据"), [_("时间"), *heads], list(_list_monthly_indicator_rows(book, one, place.path)))]
    if (count := told.count) and place == book.top:
        heads = [_("统计范围"), *heads, *[_("与街道整体相比")] * one.chance]
        apart = [
            [str(title), *_format_place_comparison_cells(told, count, name)]
            for name, title in BREAKDOWN_LABELS.items()
            if name in count.cells
        ]
        homes = [[home.title, *_format_place_comparison_cells(told, count, home.path)] for home in book.communities]
        tables[:0] = [(_("各社区（由北向南）"), heads, homes), (_("分类统计"), heads, apart)]
    shown = [
        (*head, [row for row in lines if row[1] != WITHHELD_MARK], [row[0] for row in lines if row[1] == WITHHELD_MARK])
        for *head, lines in tables
    ]
    context = {
        "title": TITLE,
        "told": told,
        "place": place,
        "door": _find_indicator_action_link(request, told, place),
        "tables": shown,
    }
    if count and count.number:
        context["survey"] = reverse("surveys:survey", args=[count.number])
    return render(request, "portal/distance.html", context)


def _build_indicator_rows_for_threads(request: Request, cases: list[Observation]) -> list[tuple[str, str, str, str]]:
    rows = Thread.objects.filter(number__in=[case.number for case in cases])
    seen = {row.number: row for row in gate.filter_visible(rows, request.viewer, "list")}
    found = []
    for case in cases:
        verdict = _("未评价") if case.good is None else _("是") if case.good else _("不是")
        row = seen.get(case.number)
        verdict = _("%(verdict)s（重新办理后）") % {"verdict": verdict} if case.again else verdict
        # A thread that the viewer may not see still gets a row, without its title or number.
        found.append(
            (row.title, get_thread_link(row), row.number, verdict) if row else (_("不公开事项"), "", "", verdict)
        )
    return found


def _build_indicator_rows_for_buildings(sums: list[tuple[str, Counter[int | None]]]) -> list[tuple[str, str, str, str]]:
    rows = Place.objects.filter(path__in=[path for path, _doors in sums]).select_related("parent")
    names = {row.path: f"{row.parent.title if row.parent else ''} {row.title}" for row in rows}
    return [
        (
            f"{get_community_title(path)} {names[path]}",
            "",
            "",
            _("未在地图上标注") if doors[None] else f"{doors[1]} / {doors.total()}",
        )
        for path, doors in sums
    ]


@declare_page_access(everybody=True)
def list_cases_counted_in_indicator(request: Request, key: str) -> HttpResponse:
    """Show the threads or buildings counted in an indicator, those that fail to meet it first."""
    book, place, (one,) = _load_stored_indicators_or_404(request, key)
    told = IndicatorText(book, one, place.path)
    number = request.GET.get("page")
    if key == "contact":  # its first version had a list; one by building would now show who asked
        return redirect(reverse("distance", args=[key], query={"place": place.path}))
    if not one.rows or told.count is None or told.withheld:
        raise Http404
    span = MonthRange(told.count.first, told.count.last, place.path)
    cases = [case for case in Counter(one.count(span)).elements() if case.path.startswith(place.path)]
    if one.rows == "threads":
        shown = Paginator(sorted(cases, key=lambda case: case.good != 0), PAGE_SIZE).get_page(number)
        context: dict[str, object] = {"page": shown, "rows": _build_indicator_rows_for_threads(request, list(shown))}
    else:
        doors: dict[str, Counter[int | None]] = defaultdict(Counter)
        for case in cases:
            doors[case.path][case.good] += 1
        houses = Paginator(sorted(doors.items(), key=lambda pair: (not pair[1][0], pair[0])), PAGE_SIZE).get_page(
            number
        )
        context = {"page": houses, "rows": _build_indicator_rows_for_buildings(list(houses))}
    now = {"n": sum(case.good is not None for case in cases), "good": sum(case.good or 0 for case in cases)}
    context |= {"told": told, "place": place, "now": str(one.of) % now}
    return render(request, "portal/distance_rows.html", context)


def _build_indicator_poster_blocks(eight: list[IndicatorSection]) -> Iterator[Block]:
    """Yield the indicator poster's blocks; the four outcome figures share their notes, to keep the print large."""
    counted = [(part.lead, part.caveats) for part in eight if part.key in DISTANCES]
    yield Points(
        [
            Point(it.sentence, join_sentences([it.of, it.silent, it.days, it.before, it.cautions, more]))
            for it, more in counted
        ]
    )
    asked = [part.lead for part in eight if part.key not in DISTANCES]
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
    book, place, _wanted = _load_stored_indicators_or_404(request)
    day = find_latest_day_with_checksum()
    poster = Poster(
        community=place.title,
        kind=format_year_month(book.month),
        title=str(TITLE),
        blocks=list(_build_indicator_poster_blocks(list_indicator_sections(book, place.path))),
        day=timezone.localdate(),
        phone=choose_duty_phone(place, book.top),
        link=request.build_absolute_uri(f"{reverse('distances')}?place={place.path}"),
        scan=_("统计方法"),
        day_code=day.code if day else "",
        paper="A3",
        dense=True,
        english=is_english_active(),
    )
    return render_pdf_response(
        "poster", poster, file=f"distances-{place.code}-{book.month:%Y-%m}", place_path=place.path, discloses=NOBODY
    )


def _build_yearly_indicator_article(span: news.NewsPeriod) -> Iterator[news.Story]:
    """Yield the yearly indicators story for the first newspaper issue after December's count was stored."""
    kept = Measured.objects.filter(month__month=12, turn=0, counted_at__gt=span.since, counted_at__lte=span.until)
    if month := kept.order_by("-month").values_list("month", flat=True).first():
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


def _wrap_indicator_as_citable_figure(one: IndicatorDefinition) -> figures.QuotableFigure:
    median = one.shape is Aggregation.MEDIAN
    unit = gettext_lazy("（截至上月底）") if median else gettext_lazy("（百分比，截至上月底）")
    title = format_lazy("{}{}", one.title, unit)
    return figures.QuotableFigure(f"distance-{one.key}", title, partial(_get_stored_indicator_value, one.key))


def register_indicators() -> None:
    """Register the indicators, which the apps have defined by now, for the newspaper and for citing in texts."""
    compute.register_indicator_job()
    news.register("distances", _build_yearly_indicator_article)
    for one in indicator_definitions.list_indicators_in_force(date.max):
        caveats = map(_wrap_indicator_as_citable_figure, indicator_definitions.list_caveat_indicators(one, date.max))
        figures.register(replace(_wrap_indicator_as_citable_figure(one), against=tuple(caveats)))
