"""The summary's figures and problems of residents' reports, counted as in the monthly report; and proposals."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterator
from dataclasses import replace
from datetime import timedelta
from typing import Any
from urllib.parse import urlencode

from django.db.models import Exists, OuterRef, Q, QuerySet
from django.urls import reverse

from mulin.apps.reports.community_figures import count_matter_figure, get_scope_days
from mulin.apps.reports.models import Brief
from mulin.apps.reports.queries.month import FIGURE_TYPES
from mulin.apps.voice.models import Matter, Voice
from mulin.apps.voice.queries.as_of import (
    rewind_matters_in_memory,
    rewind_overdue_matters_in_memory,
    select_matters_running_at,
)
from mulin.apps.voice.queries.categories import get_category_name
from mulin.apps.voice.results import select_tellable_matters, waits_for_meeting
from mulin.apps.voice.rules.matter import Outcome, Phase
from mulin.core.dates import to_deadline_day, to_local_date
from mulin.core.places.models import Kind, Place
from mulin.core.places.paths import get_community_path, list_path_prefixes
from mulin.core.publications import results
from mulin.core.publications.result_states import ResultState
from mulin.core.publications.result_text import join_recorded_texts
from mulin.core.publications.results import (
    Heading,
    Result,
    ResultKind,
    ResultScope,
    build_total,
)
from mulin.core.publications.summary_titles import quote_title
from mulin.core.publications.work_summary import join_counted_clauses
from mulin.core.records.models import Entry

MIN_RECURRENCES = 3
_OVERDUE_WEIGHT = 1000  # no other problem pushes it out of a draft
MAX_LISTED_MATTERS = 8
_FIRST_MONTH = timedelta(days=30)
_YEAR = timedelta(days=365)


def _select_counted(figure_name: str, scope: ResultScope) -> QuerySet[Any]:
    rows: QuerySet[Any] = FIGURE_TYPES[figure_name].rows(get_scope_days(scope), scope.now)
    return rows.filter(counted_in__below=scope.path)


def _select_reports(scope: ResultScope) -> QuerySet[Voice]:
    reports = _select_counted("heard", scope)
    return reports.filter(recorded_by=scope.viewer.ref) if scope.own_work else reports


def _link_matters(**filters: str) -> str:
    return f"{reverse('voice:matters')}?{urlencode(filters)}"


def _describe_change(scope: ResultScope, total: int) -> str:
    if scope.earlier is None:
        return ""

    first_day, last_day, name = scope.earlier
    # Where Mulin came into use later than the first month of that period, its total is not the period's.
    first_month_end = min(first_day + _FIRST_MONTH, last_day)
    if not _select_reports(replace(scope, first_day=first_day - _YEAR, last_day=first_month_end)).exists():
        return ""

    earlier_total = _select_reports(replace(scope, first_day=first_day, last_day=last_day)).count()
    if not earlier_total:
        return ""
    if earlier_total == total:
        return f"，与{name}持平"
    direction = "增加" if total > earlier_total else "减少"
    return f"，比{name}{direction}{abs(total - earlier_total)}件"


def _count_reports(scope: ResultScope) -> Result:
    states = Counter(_select_reports(scope).values_list("state", flat=True))
    verb = "登记" if scope.own_work else "收到"
    sentences = join_counted_clauses(
        (states.total(), f"{scope.period_word}共{verb}居民诉求{{}}件{_describe_change(scope, states.total())}"),
        (states[Voice.State.ANSWERED], "当场答复{}件"),
        (states[Voice.State.REFERRED], "转有关部门{}件"),
    )
    if not scope.own_work:
        clauses = {
            "opened": "受理事项{}件",
            "delivered": "承办单位办结{}项",
            "solved": "居民确认解决{}件",
            "not_solved": "未解决或无法办理{}件",
            "withdrawn": "因反映人撤回结案{}件",
        }
        counted_clauses = [(count_matter_figure(name, scope).total(), clause) for name, clause in clauses.items()]
        sentences += join_counted_clauses(*counted_clauses)
    total = build_total("reports", Heading.SERVICES, sentences, "事项", _link_matters(place=scope.path))
    return replace(total, weight=1)  # it opens its paragraph


def _describe_delay(matter: Matter, scope: ResultScope) -> str:
    due = scope.format_day(to_deadline_day(matter.due_at or scope.now))
    return f"{quote_title(matter.title)}由{matter.holder.name}承办，期限为{due}。"


def _list_overdue_problem(scope: ResultScope) -> Iterator[Result]:
    matters = list(_select_counted("late", scope).select_related("holder", "thread").order_by("due_at", "pk"))
    if scope.end <= scope.now:
        matters = rewind_overdue_matters_in_memory(matters, scope.end)

    tellable = select_tellable_matters(scope).filter(pk__in=[matter.pk for matter in matters])
    tellable_numbers = {matter.thread.number for matter in tellable}
    if scope.public:  # as on its own page, the meeting is then its next step
        on_agenda = {matter for matter in tellable if waits_for_meeting(matter)}
        matters = [matter for matter in matters if matter not in on_agenda]

    untold_matters = [matter for matter in matters if matter.thread.number not in scope.told]
    delays = [_describe_delay(matter, scope) for matter in untold_matters if matter.thread.number in tellable_numbers]
    if delays and len(matters) > 1:
        delays[0] = f"其中{delays[0]}"

    if untold_matters or (matters and not scope.public):
        opening = f"截至{scope.format_day(scope.last_day)}，{len(matters)}件事项逾期未办结。"
        sentences = [opening, *delays[: MAX_LISTED_MATTERS if scope.public else 1]]
        total = build_total("late", Heading.SERVICES, sentences, "事项", _link_matters(state="late", place=scope.path))
        headline = f"{len(matters)}件事项逾期未办好"
        yield replace(
            total, kind=ResultKind.PROBLEM, weight=_OVERDUE_WEIGHT, public=True, headline=headline, news_weight=6
        )


def _find_unsolved_keys(matters: QuerySet[Matter], scope: ResultScope) -> set[int]:
    """Return which matters were still running or had been given up on the last day, whatever became of them since."""
    given_up = Q(outcome=Outcome.EXPLAINED, closed_at__lt=scope.end)
    running = Q(pk__in=select_matters_running_at(scope.end))
    candidates = Matter.objects.filter(given_up | running, pk__in=matters.values("pk"))
    phases = dict(candidates.values_list("pk", "phase"))

    # A matter without a later entry stood then as it stands now, so only the others are replayed.
    has_changed = Exists(Entry.objects.filter(thread=OuterRef("thread"), at__gte=scope.end))
    changed_since = list(candidates.filter(has_changed).select_related("holder"))
    rewind_matters_in_memory(changed_since, scope.end)
    phases.update((matter.pk, matter.phase) for matter in changed_since)
    return {key for key, phase in phases.items() if phase not in (Phase.DONE, Phase.MERGED)}


def _list_recurring_problems(scope: ResultScope) -> Iterator[Result]:
    """Yield each kind of matter that came up again and again in one compound or hamlet, or else in one community."""
    estates = Place.objects.filter(path__below=scope.path, kind__in=(Kind.COMPOUND, Kind.HAMLET))
    estate_names = dict(estates.values_list("path", "name"))

    opened = _select_counted("opened", scope).exclude(category="other")
    unsolved_keys = _find_unsolved_keys(opened, scope)

    groups = defaultdict(list)
    for key, place_path, category in opened.order_by("pk").values_list("pk", "counted_in", "category"):
        estate_paths = (path for path in list_path_prefixes(place_path) if path in estate_names)
        groups[next(estate_paths, get_community_path(place_path)), category].append(key)

    for (path, category), matter_keys in groups.items():
        if len(matter_keys) < MIN_RECURRENCES:
            continue
        unsolved_count = len(unsolved_keys.intersection(matter_keys))
        sentences = join_counted_clauses(
            (len(matter_keys), f"{estate_names.get(path, '')}{scope.period_word}受理{{}}件"),
            (unsolved_count, f"截至{scope.format_day(scope.last_day)}仍有{{}}件未解决"),
            opening=f"{get_category_name(category)}方面的问题多次出现，",
        )
        link = _link_matters(place=get_community_path(path), category=category)
        total = build_total(f"recurring:{path}{category}", Heading.SERVICES, sentences, "事项", link)
        yield replace(total, kind=ResultKind.PROBLEM, place_path=path, weight=len(matter_keys))


def _list_proposals(scope: ResultScope) -> Iterator[Result]:
    has_news = scope.match_period("published_at") | Q(answered_on__range=(scope.first_day, scope.last_day))
    briefs = Brief.objects.filter(has_news, place_path__below=scope.path, thread__public=True)
    for brief in briefs.select_related("thread").order_by("pk"):
        day = to_local_date(brief.published_at or scope.now)
        headline = f"向{brief.asked}提出建议{quote_title(brief.title)}"
        sentences = [f"{scope.format_day(day)}，{headline}。"]
        if brief.answered_on and scope.has_day(brief.answered_on):
            day = brief.answered_on
            headline = f"{brief.asked}答复{quote_title(brief.title)}"
            sentences.append(f"{scope.format_day(day)}收到答复：{join_recorded_texts([brief.answer])}")

        result = results.build_record_result(brief.thread, Heading.SERVICES, sentences, "建议", "reports:brief")
        yield replace(result, state=ResultState.PROPOSED, day=day, headline=headline, weight=1)


def _list_results(scope: ResultScope) -> Iterator[Result]:
    if not scope.public:
        yield _count_reports(scope)
    if scope.own_work:
        return

    yield from _list_proposals(scope)
    if not scope.past:
        yield from _list_overdue_problem(scope)
    if not scope.public:
        yield from _list_recurring_problems(scope)


def register_results() -> None:
    results.register("reports", _list_results, last=True)
