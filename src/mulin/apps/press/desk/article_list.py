"""The staff list of articles, with a tab for each state."""

from __future__ import annotations

from typing import NamedTuple

from django.http import HttpResponse
from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.press.actions.articles import PUBLISH, WRITE
from mulin.apps.press.models import Article, Kind, State
from mulin.apps.press.queries import drafts
from mulin.apps.press.table import build_article_export_rows
from mulin.core import gate
from mulin.core.access import actor_names
from mulin.core.exports.disclosure import NOBODY
from mulin.core.places.list_filters import build_community_filter
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import (
    Cell,
    ChoiceFilter,
    Column,
    DateFilter,
    Export,
    Link,
    Listing,
    ListTab,
    SearchFilter,
    serve_list,
)
from mulin.core.workbench.action_pages import Text

STATES: dict[str, tuple[Text, str]] = {
    State.REVIEW: (gettext_lazy("待审核"), "state state--waiting"),
    State.DRAFT: (gettext_lazy("草稿"), "state"),
    State.SCHEDULED: (gettext_lazy("定时发布"), "state state--doing"),
    State.PUBLISHED: (gettext_lazy("已发布"), "state state--done"),
    State.WITHDRAWN: (gettext_lazy("已撤稿"), "state"),
    State.DROPPED: (gettext_lazy("已作废"), "state"),
}


def build_article_list_link() -> Link:
    return Link(_("文章公告"), reverse("press:desk"))


def build_article_state_cell(article: Article) -> Cell:
    """Build the table cell that shows an article's state and any pending review."""
    label, style = STATES.get(article.state, ("", ""))
    if article.state == State.PUBLISHED and article.unreviewed_at:
        return Cell(label, style=style, tags=((_("待补审"), "gold"),))
    return Cell(label, style=style)


class _ArticleRow(NamedTuple):
    article: Article
    writer_name: str


def _attach_writer_names(articles: list[Article]) -> list[_ArticleRow]:
    names = actor_names.get_public_actor_names(article.made_by for article in articles)
    return [_ArticleRow(article, names.get(article.made_by, "")) for article in articles]


def _build_article_title_cell(row: _ArticleRow) -> Cell:
    number = row.article.thread.number
    return Cell(row.article.title, href=reverse("press:write", args=[number]), note=number)


@declare_page_access(verb=WRITE)
def list_articles(request: Request) -> HttpResponse:
    """List the articles in one state, by default those waiting for the viewer's review."""
    viewer = request.viewer
    requested_state = request.GET.get("state", "")
    state_counts = drafts.count_articles_by_state(viewer)
    if requested_state in {*STATES, "all"}:
        state = requested_state
    elif state_counts[State.REVIEW] and viewer.can_somewhere(PUBLISH):
        state = State.REVIEW
    else:
        state = State.DRAFT

    if state == "all":
        articles = gate.filter_visible(Article.objects.select_related("thread", "place"), viewer, "desk")
        articles = articles.order_by("-thread__changed_at", "-pk")
    else:
        articles = drafts.list_articles_in_state(viewer, state)

    state_tabs = []
    for code, (label, _style) in STATES.items():
        is_shown_by_default = code == state and state != requested_state
        query = "?" if is_shown_by_default else f"?state={code}"
        state_tabs.append(ListTab(label, query, state_counts.get(State(code))))

    listing = Listing(
        title=gettext_lazy("文章公告"),
        rows=articles,
        prepare=_attach_writer_names,
        views=[*state_tabs, ListTab(_("全部"), "?state=all")],
        filters=[
            SearchFilter(_("标题或编号"), ["title", "title_en", "thread__number"], storable=True),
            ChoiceFilter("kind", _("类别"), Kind.choices),
            build_community_filter(viewer, WRITE),
            DateFilter(_("发布日期"), "publish_at__date"),
        ],
        columns=[
            Column(_("标题"), _build_article_title_cell, sort="title"),
            Column(_("类别"), lambda row: row.article.get_kind_display(), sort="kind"),
            Column(_("发布范围"), lambda row: row.article.place.title, sort="place_path"),
            Column(_("拟稿人"), lambda row: row.writer_name),
            Column(_("状态"), lambda row: build_article_state_cell(row.article)),
            Column(_("最近更新"), lambda row: row.article.thread.changed_at, sort="thread__changed_at"),
        ],
        export=Export(NOBODY, build_article_export_rows),
        links=[
            Link(_("预览公开页面"), reverse("press:articles"), "eye"),
            Link(_("写公告"), f"{reverse('press:new')}?kind=notice", "megaphone"),
        ],
        primary=Link(_("写文章"), reverse("press:new"), "pencil-line"),
    )
    return serve_list(request, listing)
