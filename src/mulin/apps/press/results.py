"""What was published and put up, as totals of a summary. What is withdrawn later has still appeared."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator

from django.urls import reverse

from mulin.apps.press.models import Article, Issue, Kind, Sign, State
from mulin.core.publications import results
from mulin.core.publications.results import Heading, Result, ResultScope, build_total
from mulin.core.publications.work_summary import join_counted_clauses
from mulin.core.records.models import Entry


def _count_articles(scope: ResultScope) -> Result:
    articles = Article.objects.filter(
        scope.match_period("publish_at"), place_path__below=scope.path, state__in=(State.PUBLISHED, State.WITHDRAWN)
    )
    kinds = list(articles.values_list("kind", flat=True))
    notice_count = kinds.count(Kind.NOTICE)
    sentences = join_counted_clauses((len(kinds) - notice_count, "刊发文章{}篇"), (notice_count, "发布公告{}则"))
    return build_total("articles", Heading.CULTURE, sentences, "文章公告", reverse("press:articles"))


def _count_issues(scope: ResultScope) -> Result:
    issues = Issue.objects.filter(place_path__below=scope.path, day__range=(scope.first_day, scope.last_day))
    counts = Counter(issues.exclude(printed_at=None).order_by("day", "pk").values_list("name", flat=True))
    # Only a paper with a permit may be called a newspaper, so each goes by its name.
    papers = "、".join(f"《{name}》{count}期" for name, count in counts.items())
    sentences = [f"编印{papers}。"] if papers else []
    return build_total("issues", Heading.CULTURE, sentences, "社区报", reverse("press:issues"))


def _count_signs(scope: ResultScope) -> Result:
    is_local = scope.match_past_place(Sign)
    signs = Sign.objects.filter(is_local, installed_on__range=(scope.first_day, scope.last_day))
    sentences = join_counted_clauses((signs.count(), "安装指路标牌{}块"))
    return build_total("signs", Heading.ENVIRONMENT, sentences, "社区标识", reverse("press:signs"))


def _count_methods(scope: ResultScope) -> Result:
    showings = Entry.objects.filter(scope.match_period("at"), verb="method_shown", thread__place_path__below=scope.path)
    sentences = join_counted_clauses((showings.values("thread").distinct().count(), "总结并公开工作法{}项"))
    return build_total("methods", Heading.SERVICES, sentences, "工作法", reverse("press:methods"))


def _list_results(scope: ResultScope) -> Iterator[Result]:
    if scope.public or scope.own_work:
        return

    yield _count_articles(scope)
    yield _count_issues(scope)
    yield _count_signs(scope)
    yield _count_methods(scope)


def register_results() -> None:
    results.register("press", _list_results)
