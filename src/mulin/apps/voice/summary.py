"""The work summary's sentences on residents' reports: how many came, and where each stands now."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import replace
from datetime import date, timedelta

from django.db.models import Q, QuerySet

from mulin.apps.voice.models import Matter, Voice, VoiceLink
from mulin.apps.voice.queries.as_of import select_past_voice_place
from mulin.apps.voice.queries.categories import get_category_name
from mulin.apps.voice.rules.state import JUDGING, LIVE, Phase
from mulin.core.dates import end_of_day
from mulin.core.publications import work_summary
from mulin.core.publications.work_summary import SummaryPart, SummaryScope, SummaryTopic, join_counted_clauses

TOP_CATEGORIES = 3


def _list_reports(scope: SummaryScope) -> QuerySet[Voice]:
    """Return a scope's reports, dated and placed as in the monthly report."""
    chosen = scope.build_filter(at="heard_at", path="heard_in", actor=Q(recorded_by=scope.viewer.ref))
    heard_in = select_past_voice_place(end_of_day(scope.last_day))
    return Voice.objects.alias(heard_in=heard_in).filter(chosen).exclude(state=Voice.State.MISTAKE)


def _list_matters_of_reports(reports: QuerySet[Voice]) -> list[Matter]:
    """Return each linked report's matter, so that a matter appears once for each of its reports."""
    links = VoiceLink.objects.filter(voice__in=reports.filter(state=Voice.State.LINKED), undone_at=None)
    links = links.exclude(matter__phase=Phase.MERGED).select_related("matter")
    return list({link.voice_id: link.matter for link in links}.values())


def _format_percent(part: int, total: int) -> str:
    return f"{round(100 * part / total, 1):g}%"


def _describe_change(scope: SummaryScope, total: int) -> str:
    if scope.earlier is None:
        return ""

    first_day, last_day, name = scope.earlier
    earlier_total = _list_reports(replace(scope, first_day=first_day, last_day=last_day)).count()
    if not earlier_total:  # Mulin may not have been in use then
        return ""
    if earlier_total == total:
        return f"，与{name}持平"
    direction = "增加" if total > earlier_total else "减少"
    return f"，比{name}{direction}{abs(total - earlier_total)}件"


def _describe_top_categories(matters: Sequence[Matter]) -> str:
    counts = Counter(matter.category for matter in matters if matter.category != "other")
    names = [get_category_name(code) for code, count in counts.most_common(TOP_CATEGORIES) if count > 1]
    return f"，主要集中在{'、'.join(names)}方面" if names else ""


def _describe_results(total: int, states: Counter[str], matters: Sequence[Matter]) -> list[str]:
    """Say how many are done and, apart from that, how many the reporters themselves call solved."""
    done = states[Voice.State.ANSWERED] + sum(matter.phase not in LIVE for matter in matters)
    solved = sum(matter.outcome == "solved" for matter in matters)

    sentences = join_counted_clauses(
        (done, f"目前已办结{{}}件，办结率{_format_percent(done, total)}"),
        (solved, f"其中{{}}件经反映人确认解决，占总数的{_format_percent(solved, total)}"),
    )
    return sentences + join_counted_clauses(
        (states[Voice.State.REFERRED], "{}件转有关部门办理"), (states[Voice.State.WITHDRAWN], "{}件由反映人撤回")
    )


def _describe_problems(scope: SummaryScope, states: Counter[str], matters: Sequence[Matter]) -> list[str]:
    running = [matter for matter in matters if matter.phase in LIVE]
    overdue = sum(matter.due_at is not None and matter.due_at <= scope.now for matter in running)
    reopened = sum(matter.round > 1 for matter in running)
    overdue_note = f"（其中{overdue}件已逾期）" if overdue else ""

    return join_counted_clauses(
        (states[Voice.State.WAITING], "{}件尚未受理"),
        (len(running), "{}件正在办理" + overdue_note),
        (reopened, "{}件因反映人表示未解决而重新办理"),
        (sum(matter.phase in JUDGING for matter in matters), "{}件办结后有待回访"),
        opening=f"{scope.period_word}收到的诉求中，",
    )


def _list_summary_parts(scope: SummaryScope) -> Iterator[SummaryPart]:
    reports = _list_reports(scope)
    states = Counter(reports.values_list("state", flat=True))
    total = states.total()

    if total:
        matters = _list_matters_of_reports(reports)
        verb = "登记" if scope.own_work else "收到"
        opening = (
            f"{scope.period_word}共{verb}居民诉求{total}件{_describe_change(scope, total)}"
            f"{_describe_top_categories(matters)}。"
        )
        sentences = [opening, *_describe_results(total, states, matters)]
        yield SummaryPart(SummaryTopic.REPORTS, sentences, _describe_problems(scope, states, matters))

    older = _list_reports(replace(scope, first_day=date(1970, 1, 1), last_day=scope.first_day - timedelta(days=1)))
    older_open = older.filter(Q(state=Voice.State.WAITING) | Q(links__undone_at=None, links__matter__phase__in=LIVE))
    problems = join_counted_clauses((older_open.distinct().count(), "此前收到的诉求还有{}件未办结"))
    yield SummaryPart(SummaryTopic.REPORTS, problems=problems)


def register_summary() -> None:
    work_summary.register("voice", _list_summary_parts)
