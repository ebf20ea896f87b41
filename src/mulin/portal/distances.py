"""Public pages, poster and newspaper story for the "four distances" and four outcomes (四个距离、四样感受)."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterator
from dataclasses import replace
from datetime import date, timedelta
from functools import partial
from typing import NamedTuple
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
from mulin.core.i18n.date_formats import format_year_month
from mulin.core.i18n.language import is_english_active
from mulin.core.indicators import compute
from mulin.core.indicators.queries import LANDLESS, NEWCOMERS, IndicatorCount, IndicatorHistory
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
from mulin.core.web.colleague_links import build_colleague_url
from mulin.core.web.pages import Request, declare_page_access
from mulin.engines.typeset import Block, Heading, Paragraph, Point, Points, Poster
from mulin.portal.indicator_text import (
    IndicatorSection,
    IndicatorText,
    choose_indicator_wording,
    format_indicator_value,
    join_sentences,
    list_indicator_sections,
)
from mulin.portal.page_cache import cache_public_page
from mulin.portal.public_pages import get_thread_link

PAGE_SIZE = 20
WITHHELD_MARK = "-"
# values of `Observation.good`
_FAILS = 0
_MEETS = 1
TITLE = gettext_lazy("我们离得有多近")
METHOD_NOTE = gettext_lazy("数据来自办理记录和随机抽样调查，不能人工填报，不排名、不评奖。")
BREAKDOWN_LABELS = {
    compute.VILLAGE: gettext_lazy("各村合计"),
    **dict(Estate.choices),
    NEWCOMERS: gettext_lazy("居住不满五年的居民"),
    LANDLESS: gettext_lazy("被征地居民"),
}


class IndicatorTable(NamedTuple):
    """A table of an indicator's page; the rows that are withheld are only named, below it."""

    caption: str
    headings: list[str]
    rows: list[list[str]]
    withheld_labels: list[str]


class ObservationRow(NamedTuple):
    """A thread or a building that an indicator counted; only a visible thread has a link and a number."""

    title: str
    verdict: str
    href: str = ""
    number: str = ""


def _load_stored_indicators_or_404(
    request: Request, key: str = "", *, series: bool = False
) -> tuple[IndicatorHistory, Place, list[IndicatorDefinition]]:
    """Load the stored figures up to the latest counted month, and find the place in `?place=`; else raise 404.

    Return the history, the place (by default the sub-district, `history.top`) and the indicators: the one that `key`
    names, or all. With `series`, the history has every month of the last two years, for a table by month. Without
    it, the history has only what the current figure and that of a year earlier need.
    """
    month = compute.find_latest_indicator_month(timezone.localdate())
    if month is None:
        raise Http404

    in_force = indicator_definitions.list_indicators_in_force(month)
    indicators = list(in_force)
    if key:
        indicators = [indicator for indicator in in_force if indicator.key == key]
    if not indicators:
        raise Http404

    # A caveat is an indicator that is shown beside another to reveal whether that one is being gamed, such as the
    # reports left waiting beside the share solved. `IndicatorText` reads caveats from the history, so they are loaded
    # too. Without a `key`, they are among `indicators` already.
    caveat_indicators = indicator_definitions.list_caveat_indicators(indicators[0], month) if key else []
    history = IndicatorHistory(month, [*indicators, *caveat_indicators], series=series)

    requested_path = request.GET.get("place", "")
    if not requested_path:
        return history, history.top, indicators

    for place in (history.top, *history.communities):
        if place.path == requested_path:
            return history, place, indicators
    raise Http404


def _has_failing_buildings(text: IndicatorText) -> bool:
    if text.definition.rows != "buildings" or not text.cell:
        return False
    return text.cell.good < text.cell.n  # `good` of the `n` counted items meet the indicator


def _find_indicator_action_link(request: Request, text: IndicatorText, place: Place) -> tuple[str, str] | None:
    """Return the URL and label of the first of an indicator's links that the viewer may open, or None.

    A link's `name` is a URL name, and its `verb` is the permission that it requires, or "" if it is for everybody.
    A link that requires a permission always leads to its own page. A link for everybody is replaced by a link to the
    list of buildings if some buildings fail the indicator.
    """
    action_links = text.definition.doors  # here "doors" are links to pages, not homes
    for link in action_links:
        if not get_feature_switches().is_enabled_for(link.name, request.viewer, place.path):
            continue

        is_for_everybody = not link.verb
        if is_for_everybody and _has_failing_buildings(text):
            # On a drawing the list also has the buildings at about ten minutes, which are no gap.
            label = _("查看未覆盖的楼栋") if text.wording is text.definition else _("查看其余楼栋")
            return f"{reverse('distance-rows', args=[text.definition.key])}?place={place.path}", label
        if is_for_everybody or request.viewer.can(link.verb, place.path):
            is_community = place.parent_id is not None  # otherwise it is the sub-district, the root of the place tree
            community_code = place.code if is_community else ""
            # `link.query` is a format string, such as "community={code}" or "place={path}".
            query = link.query.format(path=quote(place.path, safe=""), code=community_code)
            return f"{reverse(link.name)}?{query}".rstrip("?"), str(link.title)

    return None


@declare_page_access(everybody=True)
@cache_public_page
def show_indicator_overview(request: Request) -> HttpResponse:
    """Show the eight lead indicators of the sub-district or one community."""
    context: dict[str, object] = {"title": TITLE, "nobody_typed": METHOD_NOTE}
    if Measured.objects.filter(month__lt=timezone.localdate().replace(day=1)).exists():
        history, place, _indicators = _load_stored_indicators_or_404(request)
        distance_sections = []
        outcome_sections = []
        for section in list_indicator_sections(history, place.path):
            link = _find_indicator_action_link(request, section.lead, place)
            if section.key in DISTANCES:
                distance_sections.append((section, link))
            else:
                outcome_sections.append((section, link))

        halves = [
            (_("四个距离（根据记录统计）"), distance_sections),
            (_("四项感受（每年调查一次）"), outcome_sections),
        ]
        context |= {"book": history, "place": place, "halves": halves, "month": format_year_month(history.month)}

    return render(request, "portal/distances.html", context)


def _format_indicator_value_cells(
    history: IndicatorHistory, indicator: IndicatorDefinition, count: IndicatorCount, place: str, *, is_published: bool
) -> list[str]:
    if not is_published:
        return [WITHHELD_MARK, ""]
    if explanation := history.explain_missing_data(indicator, count, place):
        return [explanation, ""]

    cell = count[place]
    sample_size = str(cell.n) if indicator.shape is Aggregation.MEDIAN else f"{cell.good} / {cell.n}"
    return [format_indicator_value(indicator, cell), sample_size]


def _describe_recount(
    history: IndicatorHistory, indicator: IndicatorDefinition, stored_figures: IndicatorCount, place: str
) -> str:
    """Return a note on a later count that gave another figure, or "" if there is none that may be shown."""
    recount = stored_figures.again
    if not recount or not recount[place].n or recount[place].figure == stored_figures[place].figure:
        return ""
    if place in history.compute_suppressed_places(indicator, recount):
        return ""
    return _("（重新统计为 %(n)s）") % {"n": format_indicator_value(indicator, recount[place])}


def _list_monthly_indicator_rows(
    history: IndicatorHistory, indicator: IndicatorDefinition, place: str
) -> Iterator[list[str]]:
    """Yield an indicator's table rows, newest first, noting years without a survey and changes in how it is counted.

    For example, if the history ends in 2026 and surveys were held in 2025 and 2023, the rows are: 2026 (not surveyed),
    the survey of 2025, 2024 (not surveyed), the survey of 2023.
    """
    is_from_yearly_survey = indicator.shape is Aggregation.ASKED
    next_year_to_list = history.month.year  # counts down
    version = indicator.version
    for stored_figures, is_disclosed in history.list_monthly_counts(indicator, place):
        if is_from_yearly_survey:
            survey_year = stored_figures.month.year
            for missed_year in range(next_year_to_list, survey_year, -1):
                yield [str(missed_year), _("未调查"), ""]
            next_year_to_list = survey_year - 1
        if stored_figures.version != version:
            version = stored_figures.version
            yield [_("以下采用第 %(n)s 版统计方法") % {"n": version}, "", ""]

        value, sample_size = _format_indicator_value_cells(
            history, indicator, stored_figures, place, is_published=is_disclosed
        )
        if is_disclosed:
            value += _describe_recount(history, indicator, stored_figures, place)
        yield [format_year_month(stored_figures.month), value, sample_size]


def _format_place_comparison_cells(text: IndicatorText, stored_figures: IndicatorCount, place: str) -> list[str]:
    indicator = text.definition
    cell = stored_figures[place]
    is_disclosed = place not in text.withheld_places
    verdicts = {0: _("无明显差异"), 1: _("明显较高"), -1: _("明显较低")}
    verdict = ""
    if is_disclosed and cell.n:
        subdistrict_cell = stored_figures[text.history.top.path]
        verdict = verdicts[cell.compare_significantly(subdistrict_cell)]

    cells = _format_indicator_value_cells(text.history, indicator, stored_figures, place, is_published=is_disclosed)
    return [*cells, verdict] if indicator.chance else cells  # only a figure in which chance plays a part is compared


def _build_indicator_table(caption: str, headings: list[str], rows: list[list[str]]) -> IndicatorTable:
    disclosed_rows = [[label, value, *rest] for label, value, *rest in rows if value != WITHHELD_MARK]
    withheld_labels = [label for label, value, *_rest in rows if value == WITHHELD_MARK]
    return IndicatorTable(caption, headings, disclosed_rows, withheld_labels)


@declare_page_access(everybody=True)
def show_indicator_detail(request: Request, key: str) -> HttpResponse:
    """Show one indicator's method and history, and for the sub-district its breakdown by community and estate."""
    history, place, (indicator,) = _load_stored_indicators_or_404(request, key, series=True)
    text = IndicatorText(history, indicator, place.path)
    value_headings = [_("数值"), _("数量 / 总数")]
    monthly_rows = list(_list_monthly_indicator_rows(history, indicator, place.path))

    tables = []
    stored_figures = text.stored_figures
    if stored_figures and place == history.top:  # the sub-district
        headings = [_("统计范围"), *value_headings]
        if indicator.chance:
            headings.append(_("与街道整体相比"))

        breakdown_rows = [
            [str(title), *_format_place_comparison_cells(text, stored_figures, name)]
            for name, title in BREAKDOWN_LABELS.items()
            if name in stored_figures.cells
        ]
        community_rows = [
            [community.title, *_format_place_comparison_cells(text, stored_figures, community.path)]
            for community in history.communities
        ]
        tables.append(_build_indicator_table(_("各社区（由北向南）"), headings, community_rows))
        tables.append(_build_indicator_table(_("分类统计"), headings, breakdown_rows))
    tables.append(_build_indicator_table(_("历史数据"), [_("时间"), *value_headings], monthly_rows))

    context = {
        "title": TITLE,
        "told": text,
        "place": place,
        "door": _find_indicator_action_link(request, text, place),
        "tables": tables,
    }
    if stored_figures and stored_figures.number:
        context["survey"] = reverse("surveys:survey", args=[stored_figures.number])

    return render(request, "portal/distance.html", context)


def _build_indicator_rows_for_threads(request: Request, observations: list[Observation]) -> list[ObservationRow]:
    """Return each thread's title, link, number and whether it meets the indicator."""
    threads = Thread.objects.filter(number__in=[observation.number for observation in observations])
    visible_threads = {thread.number: thread for thread in gate.filter_visible(threads, request.viewer, "list")}

    rows = []
    for observation in observations:
        verdict = _("未评价")
        if observation.good is not None:
            verdict = _("是") if observation.good else _("不是")
        if observation.again:
            verdict = _("%(verdict)s（重新办理后）") % {"verdict": verdict}

        thread = visible_threads.get(observation.number)
        if thread:
            rows.append(ObservationRow(thread.title, verdict, get_thread_link(thread), thread.number))
        else:
            # A thread that the viewer may not see still gets a row, without its title or number.
            rows.append(ObservationRow(_("不公开事项"), verdict))

    return rows


def _count_doors_by_building(observations: list[Observation]) -> list[tuple[str, Counter[int | None]]]:
    """Count each building's doors that meet, fail or were not measured (None); buildings with failures come first."""
    counts_by_path: dict[str, Counter[int | None]] = defaultdict(Counter)
    for observation in observations:
        counts_by_path[observation.path][observation.good] += 1

    failing_paths = sorted(path for path, counts in counts_by_path.items() if counts[_FAILS])
    other_paths = sorted(path for path, counts in counts_by_path.items() if not counts[_FAILS])
    return [(path, counts_by_path[path]) for path in (*failing_paths, *other_paths)]


def _build_indicator_rows_for_buildings(
    door_counts: list[tuple[str, Counter[int | None]]],
) -> list[ObservationRow]:
    """Return each building's name and coverage."""
    buildings = Place.objects.filter(path__in=[path for path, _doors in door_counts])
    names = {building.path: building.title_with_area for building in buildings}

    rows = []
    for path, doors in door_counts:
        has_unmeasured_doors = doors[None] > 0
        coverage = _("未在地图上标注") if has_unmeasured_doors else f"{doors[_MEETS]} / {doors.total()}"
        rows.append(ObservationRow(f"{get_community_title(path)} {names[path]}", coverage))
    return rows


@declare_page_access(everybody=True)
def list_indicator_observations(request: Request, key: str) -> HttpResponse:
    """Show the threads or buildings counted in an indicator, those that fail to meet it first."""
    history, place, (indicator,) = _load_stored_indicators_or_404(request, key)
    text = IndicatorText(history, indicator, place.path)
    page_number = request.GET.get("page")
    if key == "contact":  # this indicator once had a list; a list by building would now reveal who asked
        return redirect(reverse("distance", args=[key], query={"place": place.path}))
    row_kind = indicator.rows  # "threads", "buildings", or "" if the counted items may not be listed
    if not row_kind or text.stored_figures is None or text.is_withheld:
        raise Http404

    # Only totals are stored, so the items are fetched again by calling the indicator's counting function, `count`.
    # It yields them singly or as a Counter; `elements` gives them singly either way.
    span = MonthRange(text.stored_figures.first, text.stored_figures.last, place.path)
    all_observations = Counter(indicator.count(span)).elements()
    # A counting function is free to ignore `span.path` and return the items of other places too.
    observations = [observation for observation in all_observations if observation.path.startswith(place.path)]
    if row_kind == "threads":
        observations_failing_first = sorted(observations, key=lambda observation: observation.good != _FAILS)
        thread_page = Paginator(observations_failing_first, PAGE_SIZE).get_page(page_number)
        context: dict[str, object] = {
            "page": thread_page,
            "rows": _build_indicator_rows_for_threads(request, list(thread_page)),
        }
    else:
        building_page = Paginator(_count_doors_by_building(observations), PAGE_SIZE).get_page(page_number)
        context = {"page": building_page, "rows": _build_indicator_rows_for_buildings(list(building_page))}

    totals = {
        "n": sum(observation.good is not None for observation in observations),
        "good": sum(observation.good or 0 for observation in observations),
    }
    totals_format = str(indicator.of)  # a sentence that says "%(good)s out of %(n)s"
    live_totals = totals_format % totals
    context |= {"told": text, "place": place, "now": live_totals}
    return render(request, "portal/distance_rows.html", context)


def _build_distance_point(section: IndicatorSection) -> Point:
    lead = section.lead
    notes = [
        lead.counts_note,
        lead.non_response_note,
        lead.period_note,
        lead.last_year_note,
        lead.quality_warnings,
        section.caveats,
    ]
    return Point(lead.sentence, join_sentences(notes))


def _build_outcome_point(outcome: IndicatorText) -> Point:
    notes = [outcome.counts_note, outcome.sampling_error_note, outcome.last_year_note]
    return Point(outcome.sentence, join_sentences(notes))


def _build_indicator_poster_blocks(sections: list[IndicatorSection]) -> Iterator[Block]:
    """Yield the indicator poster's blocks; the four outcome figures share their notes, to keep the print large."""
    yield Points([_build_distance_point(section) for section in sections if section.key in DISTANCES])

    outcomes = [section.lead for section in sections if section.key not in DISTANCES]
    yield Heading(_("四项感受（每年调查一次）"))
    surveyed_outcome = next((outcome for outcome in outcomes if outcome.cell), None)
    if not surveyed_outcome:
        yield Paragraph(join_sentences([*(outcome.sentence for outcome in outcomes), str(METHOD_NOTE)]))
        return

    yield Points([_build_outcome_point(outcome) for outcome in outcomes])
    yield Heading(_("统计方法"))
    method_sentences = [
        surveyed_outcome.period_note,
        surveyed_outcome.non_response_note,
        *(caveat.sentence for caveat in surveyed_outcome.caveats),
        surveyed_outcome.staff_entry_note,
        str(METHOD_NOTE),
    ]
    yield Paragraph(join_sentences(method_sentences))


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
        link=build_colleague_url(request, f"{reverse('distances')}?place={place.path}"),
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
    # Turn 0 is the count as it was first stored, not a later recount.
    december_counts = Measured.objects.filter(
        month__month=12, turn=0, counted_at__gt=span.since, counted_at__lte=span.until
    )
    month = december_counts.order_by("-month").values_list("month", flat=True).first()
    if not month:
        return

    history = IndicatorHistory(month, indicator_definitions.list_indicators_in_force(month))
    sections = list_indicator_sections(history, span.path)
    if not any(section.lead.cell for section in sections):
        return

    # The four outcomes share their caveats and method, so these are printed once, with the last of them.
    last_outcome = sections[-1]
    keys_with_caveats = {*DISTANCES, last_outcome.key}
    paragraphs = []
    for section in sections:
        caveats = section.caveats if section.key in keys_with_caveats else ""
        paragraphs.append(join_sentences([section.lead.sentence, section.lead.standard_notes, caveats]))
    paragraphs.append(join_sentences([last_outcome.lead.staff_entry_note, str(METHOD_NOTE)]))

    yield news.Story(
        key=f"distances:{month.year}",
        section=news.DEEDS,
        title=f"{month.year}年，{TITLE}",
        text=tuple(paragraphs),
        weight=8,
        place_path=span.path,
        link=f"{reverse('distances')}?place={span.path}",
    )


def _get_stored_indicator_value(key: str, place: str, _since: date, until: date) -> int | None:
    """Return an indicator's stored value for the last month that had ended by a given day, or None."""
    day_after = until + timedelta(days=1)
    month = compute.find_latest_indicator_month(min(day_after, timezone.localdate()))
    if not month:
        return None

    indicators = [
        indicator for indicator in indicator_definitions.list_indicators_in_force(month) if indicator.key == key
    ]
    if not indicators:
        return None

    cell = IndicatorText(IndicatorHistory(month, indicators), indicators[0], place).cell
    return cell.figure if cell else None


def _wrap_indicator_as_citable_figure(indicator: IndicatorDefinition) -> figures.QuotableFigure:
    is_median = indicator.shape is Aggregation.MEDIAN
    unit = gettext_lazy("（截至上月底）") if is_median else gettext_lazy("（百分比，截至上月底）")
    title = format_lazy("{}{}", indicator.title, unit)
    return figures.QuotableFigure(
        f"distance-{indicator.key}",
        title,
        partial(_get_stored_indicator_value, indicator.key),
        reword=lambda: format_lazy("{}{}", choose_indicator_wording(indicator).title, unit),
    )


def register_indicators() -> None:
    """Register the indicators, which the apps have defined by now, for the newspaper and for citing in texts."""
    compute.register_indicator_job()
    news.register("distances", _build_yearly_indicator_article)
    for indicator in indicator_definitions.list_indicators_in_force(date.max):
        caveat_indicators = indicator_definitions.list_caveat_indicators(indicator, date.max)
        caveats = tuple(_wrap_indicator_as_citable_figure(caveat) for caveat in caveat_indicators)
        figures.register(replace(_wrap_indicator_as_citable_figure(indicator), against=caveats))
