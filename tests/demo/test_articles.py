"""What the paper of the demo says can be read, and a year of it stands in the demo."""

from __future__ import annotations

from datetime import date

from mulin.apps.press.models import Article, Photo, State
from mulin.apps.press.rules import article_markup
from mulin.apps.press.rules.blocks import Heading, LiveFigure, Picture, Points, Quote
from mulin.core.records import figures
from mulin.demo import articles, build, stories
from mulin.demo.layout import COMMUNITIES

NAMED = {plan.name: f"BG/{plan.code}/" for plan in COMMUNITIES} | {"百果街道": "BG/"}


def test_every_article_reads_as_it_is_meant() -> None:
    known = article_markup.MarkupVocabulary(
        {str(figure.title): figure.key for figure in figures.list_quotable_figures()}, NAMED, "BG/"
    )
    told = {story.key for story in stories.load_all_demo_stories()}
    used = set()
    for raw in articles.load_articles():
        text = articles.PLACEHOLDER.sub("2026-01-01 到 2026-01-30", raw["text"])
        blocks = article_markup.parse_article_markup(articles.fill_figure_titles(text, known), known)
        used |= {type(block) for block in blocks}
        shown = [block.photo for block in blocks if isinstance(block, Picture)]
        assert sorted(shown) == list(range(1, len(raw.get("photos", ())) + 1)), raw["title"]
        assert {found[1][1:] for found in articles.PLACEHOLDER.finditer(raw["text"]) if found[1][0] == "#"} <= told
        assert len(raw["title"]) <= 24, raw["title"]
    assert {Heading, Quote, Points, Picture, LiveFigure} <= used


def test_a_notice_leaves_a_night_and_names_the_right_day() -> None:
    for day in range(1, 15):
        published = date(2026, 11, day)
        coming = articles.compute_next_weekday("周四", published)
        assert coming.isoweekday() == 4
        assert 2 <= (coming - published).days <= 8


def test_a_year_of_the_paper(demo: build.DemoInfo) -> None:
    assert demo.actions
    states = set(Article.objects.values_list("state", flat=True))
    assert states == {State.DRAFT, State.REVIEW, State.SCHEDULED, State.PUBLISHED, State.WITHDRAWN}
    assert Article.objects.filter(state=State.PUBLISHED).count() >= 35
    assert Photo.objects.filter(people=Photo.People.AGREED).count() == 2  # the third took her yes back
