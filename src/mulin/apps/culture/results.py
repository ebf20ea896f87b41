"""Activities and courses that were held, each once with its dates, parts and write-ups; and lessons."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace

from django.db.models import Q, Sum
from django.db.models.functions import Coalesce
from django.urls import reverse

from mulin.apps.culture import association_results
from mulin.apps.culture.models import Activity, FinishedLesson, Lesson, Occasion, Presence
from mulin.apps.culture.rules import formatting
from mulin.core.dates import to_local_date
from mulin.core.parsing import amounts
from mulin.core.publications import news, results
from mulin.core.publications.news import ensure_full_stop
from mulin.core.publications.result_text import join_recorded_texts
from mulin.core.publications.results import (
    PEOPLE_PER_WEIGHT,
    Heading,
    Result,
    ResultScope,
    build_total,
)
from mulin.core.publications.summary_titles import quote_title
from mulin.core.publications.work_summary import join_counted_clauses
from mulin.core.records.models import Money
from mulin.core.worklog.results import describe_writeup, file_as_logged, map_logged_events


def _map_programmes(scope: ResultScope) -> dict[Activity, list[Occasion]]:
    """Return all dates of each activity that had one in the period; those of a festival's parts are the festival's."""
    occasions = Occasion.objects.annotate(whole=Coalesce("activity__parent", "activity"))
    street_path = scope.path.partition("/")[0] + "/"
    is_local = Q(activity__place_path__below=scope.path) | Q(activity__place_path=street_path)
    wholes = occasions.filter(is_local, scope.match_period("starts_at")).values("whole")
    activities = Activity.objects.filter(pk__in=wholes).select_related("thread", "place", "group").in_bulk()

    programmes: dict[Activity, list[Occasion]] = defaultdict(list)
    for occasion in occasions.filter(whole__in=list(activities)).select_related("activity").order_by("starts_at", "pk"):
        programmes[activities[occasion.whole]].append(occasion)
    return programmes


def _describe_attendance(held: Sequence[Occasion]) -> str:
    attendance = sum(occasion.came for occasion in held)
    if len(held) == 1:
        return f"到场{attendance}人" if attendance else ""
    return f"举办{len(held)}场" + (f"，到场{attendance}人次" if attendance else "")


def _describe_dates(activity: Activity, held: Sequence[Occasion], scope: ResultScope) -> str:
    days = dict.fromkeys(scope.format_day(to_local_date(occasion.starts_at)) for occasion in (held[0], held[-1]))
    host = activity.group.name if activity.group else ""
    verb = "开办" if activity.traits.learning else "开展"
    clauses = ["至".join(days), f"{host}{verb}{quote_title(activity.title)}", _describe_attendance(held)]
    return ensure_full_stop("，".join(clauses))


def _describe_helpers(held: Sequence[Occasion], helper_counts: Counter[int]) -> list[str]:
    minutes = sum(helper_counts[occasion.pk] * occasion.minutes for occasion in held)
    duration = formatting.format_duration(minutes).replace(" ", "")
    helper_count = sum(helper_counts[occasion.pk] for occasion in held)
    return join_counted_clauses((helper_count, "志愿者参与{}人次"), (minutes, f"共服务{duration}"))


def _describe_balance(activity: Activity, programme: Sequence[Occasion], spending: Mapping[int, int]) -> list[str]:
    """Say what was planned, spent and achieved, which is known only of all dates together."""
    thread_ids = {activity.thread_id, *(occasion.activity.thread_id for occasion in programme)}
    spent_fen = sum(spending.get(thread_id, 0) for thread_id in thread_ids)
    figures = join_counted_clauses(
        (activity.hoped or 0, "原计划{}人次"),
        (sum(occasion.cancelled for occasion in programme), "有{}场取消"),
        (spent_fen, f"共支出{amounts.format_hundredths(spent_fen)}元"),
    )
    return [*figures, join_recorded_texts([activity.outcome])]


def _list_activities(scope: ResultScope) -> Iterator[Result]:
    events = map_logged_events(scope)
    programmes = _map_programmes(scope)
    photos = results.map_public_photos(activity.thread for activity in programmes)
    helpers = Presence.objects.filter(scope.match_period("occasion__starts_at"), helped=True)
    helper_counts = Counter(helpers.values_list("occasion", flat=True))
    expenses = Money.objects.filter(thread__kind="activity", incoming=False, planned=False)
    spending = dict(expenses.order_by().values_list("thread").annotate(Sum("fen")))

    for activity, programme in programmes.items():
        dates = [occasion for occasion in programme if scope.start <= occasion.starts_at < scope.end]
        keys = {occasion: (occasion.activity.thread_id, occasion.order) for occasion in dates}
        logged = {occasion: events[key] for occasion, key in keys.items() if key in events}
        held = (
            [occasion for occasion in dates if occasion.came and not occasion.cancelled] if scope.public else [*logged]
        )
        if not held:
            continue

        sentences = [_describe_dates(activity, held, scope), *_describe_helpers(held, helper_counts)]
        if dates == programme:
            sentences += _describe_balance(activity, programme, spending)
        sentences += [sentence for event in logged.values() for sentence in describe_writeup(event)]

        result = replace(
            results.build_record_result(activity.thread, Heading.CULTURE, sentences, "活动", "culture:activity"),
            key=f"held:{activity.number}",
            day=to_local_date(held[-1].starts_at),
            weight=0 if activity.traits.regular else sum(occasion.came for occasion in held) // PEOPLE_PER_WEIGHT,
            public=activity.thread.public and not (scope.public and activity.traits.regular),
            headline=f"{activity.title}：{_describe_attendance(held)}",
            section=news.HELP,
            news_weight=7 if activity.traits.has_parts else 4,
            photos=photos[activity.thread_id],
        )
        yield file_as_logged(result, logged.get(held[0]))


def _list_lessons(scope: ResultScope) -> Iterator[Result]:
    if scope.own_work or scope.public:
        return

    lessons = Lesson.objects.filter(place__path__below=scope.path)
    finishings = FinishedLesson.objects.filter(lesson__in=lessons, finished_on__range=(scope.first_day, scope.last_day))
    sentences = join_counted_clauses(
        (lessons.filter(scope.match_period("published_at")).count(), "发布{}个课时"),
        (finishings.count(), "有{}人次学完课时"),
        opening="空中课堂",
    )
    yield build_total("lessons", Heading.CULTURE, sentences, "空中课堂", reverse("culture:lessons"))


def register_results() -> None:
    results.register("culture", _list_activities)
    results.register("associations", association_results.list_association_results)
    results.register("lessons", _list_lessons)
