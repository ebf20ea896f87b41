"""The articles of the demo's newspaper parse, and the demo holds a year of them."""

from __future__ import annotations

from datetime import date

from mulin.apps.press.models import Article, Photo, State
from mulin.apps.press.rules import article_markup
from mulin.apps.press.rules.blocks import Heading, LiveFigure, Picture, Points, Quote
from mulin.core.records import figures
from mulin.demo import articles, build, stories
from mulin.demo.layout import COMMUNITIES

PLACE_PATHS_BY_NAME = {plan.name: f"BG/{plan.code}/" for plan in COMMUNITIES} | {"百果街道": "BG/"}


def test_every_article_parses_and_refers_to_existing_photos_and_stories() -> None:
    """The demo's articles have placeholders in braces, which are filled when the demo is built.

    {#key} is a story's register number, {周四} the next Thursday, and {30} the 30 days before publication.
    """
    figure_keys = {str(figure.title): figure.key for figure in figures.list_quotable_figures()}
    vocabulary = article_markup.MarkupVocabulary(figure_keys, PLACE_PATHS_BY_NAME, "BG/")
    story_keys = {story.key for story in stories.load_all_demo_stories()}
    block_types = set()

    for article in articles.load_articles():
        # Of the three kinds, the parser needs a real value only for a period, so one period stands in for all.
        text = articles.PLACEHOLDER.sub("2026-01-01 到 2026-01-30", article["text"])
        # The files name a live figure by its key, such as "solved", but the markup names it by its title.
        markup = articles.fill_figure_titles(text, vocabulary)
        blocks = article_markup.parse_article_markup(markup, vocabulary)
        block_types |= {type(block) for block in blocks}

        photo_numbers = [block.photo for block in blocks if isinstance(block, Picture)]
        photo_count = len(article.get("photos", ()))
        assert sorted(photo_numbers) == list(range(1, photo_count + 1)), article["title"]

        placeholders = [match[1] for match in articles.PLACEHOLDER.finditer(article["text"])]
        cited_stories = {placeholder.removeprefix("#") for placeholder in placeholders if placeholder.startswith("#")}
        assert cited_stories <= story_keys
        assert len(article["title"]) <= 24, article["title"]

    assert {Heading, Quote, Points, Picture, LiveFigure} <= block_types


def test_announced_weekday_is_two_to_eight_days_after_publication() -> None:
    for day in range(1, 15):
        published_on = date(2026, 11, day)
        next_thursday = articles.compute_next_weekday("周四", published_on)
        assert next_thursday.isoweekday() == 4
        assert 2 <= (next_thursday - published_on).days <= 8


def test_demo_has_a_year_of_articles_in_every_state(demo: build.DemoInfo) -> None:
    assert demo.actions

    states = set(Article.objects.values_list("state", flat=True))
    assert states == {State.DRAFT, State.REVIEW, State.SCHEDULED, State.PUBLISHED, State.WITHDRAWN}
    assert Article.objects.filter(state=State.PUBLISHED).count() >= 35
    assert Photo.objects.filter(people=Photo.People.AGREED).count() == 2  # a third consent was withdrawn
