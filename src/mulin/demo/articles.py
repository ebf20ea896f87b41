"""A year of demo newspaper articles: written by workers, reviewed by secretaries and corrected publicly.

Besides its content, an article's TOML row may have these keys:

- `until`: its last day, as a day of the demo year or a weekday such as 周四.
- `shown`: the key of the story whose resident is recognisable in its last photo.
- `regret`: the days after which that resident withdraws the consent.
- `before`: a correct passage of the text, and the wrong one that is published first; `correction` then mends it.
- `withdraw`: the reason for which it is withdrawn after publication.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import replace
from datetime import date, datetime, timedelta
from pathlib import Path
from typing import Any

from mulin.apps.press.actions import article_review, articles, photos
from mulin.apps.press.actions.articles import ArticleContent
from mulin.apps.press.actions.photos import PhotoDetails
from mulin.apps.press.models import Article, Photo
from mulin.apps.press.queries import article_display
from mulin.apps.press.rules import article_markup
from mulin.core.dates import start_of_day
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_brief_time
from mulin.core.people.actions.consents import withdraw_consent
from mulin.core.people.models import Person, Purpose
from mulin.demo import stories
from mulin.demo.context import DemoContext, get_story_reference_number
from mulin.demo.pictures import get_demo_photo
from mulin.demo.schedule import get_demo_date

FOLDER = Path(__file__).with_suffix("")
WEEKDAYS = "一二三四五六日"
PLACEHOLDER = re.compile(r"\{([^{}]+)\}")
FIGURE_KEY = re.compile("(?<=【数字】)[a-z]+")  # the files name a figure by its key, as its title may be reworded
WRITTEN_AT = timedelta(hours=16, minutes=40)  # on the day before publication
REVIEWED_AT = timedelta(hours=8, minutes=35)
CHANGED_AFTER = timedelta(hours=30)  # from the review to a correction or withdrawal
NEXT_WEEK = timedelta(days=7)


def load_articles() -> list[dict[str, Any]]:
    """Load the demo articles from their TOML files, in date order."""
    rows = [row for file in sorted(FOLDER.glob("*.toml")) for row in stories.read_toml_file(file)["article"]]
    return sorted(rows, key=lambda row: row["day"])


def compute_next_weekday(weekday: str, after: date) -> date:
    """Return the first date with the given weekday (such as 周四) at least two days after `after`."""
    weekday_number = WEEKDAYS.index(weekday[-1])
    earliest = after + timedelta(days=2)
    return earliest + timedelta(days=(weekday_number - earliest.weekday()) % 7)


def fill_article_placeholders(text: str, published: date) -> str:
    """Fill dates and reference numbers into an article, dropping lines about stories that were not seeded.

    `{#key}` is a story's number, `{周四}` the next such weekday, and `{30}` the thirty days before publication.
    """

    def resolve_placeholder(match: re.Match[str]) -> str:
        placeholder = match[1]
        if placeholder.startswith("#"):
            return get_story_reference_number(placeholder.removeprefix("#"))
        if placeholder.startswith("周"):
            day = compute_next_weekday(placeholder, published)
            return f"{format_brief_time(day)}星期{placeholder[-1]}"
        last_day = published - timedelta(days=1)
        first_day = last_day - timedelta(days=int(placeholder) - 1)
        return f"{first_day} 到 {last_day}"

    lines = (PLACEHOLDER.sub(resolve_placeholder, line) for line in text.strip().splitlines())
    # A story that was not seeded has no number, which leaves its line as a bare 【编号】.
    return "\n".join(line for line in lines if not line.endswith("】"))


def fill_figure_titles(text: str, vocabulary: article_markup.MarkupVocabulary) -> str:
    """Replace the keys of an article's figures with the titles by which an author names them."""
    titles = {key: title for title, key in vocabulary.figures.items()}
    return FIGURE_KEY.sub(lambda match: titles[match.group()], text)


class ArticleSeeder:
    """The seeder of one demo article, from draft to publication."""

    def __init__(self, stage: DemoContext, raw: dict[str, Any], turn: int) -> None:
        self.stage = stage
        self.raw = raw
        self.day = get_demo_date(raw["day"])
        code = raw["community"]
        if code:
            self.place = stage.places.communities[code]
            self.writer = stage.staff.get_worker(code, turn)
            self.reviewer = stage.staff.viewers[f"{code.lower()}-secretary"]
        else:
            self.place = stage.places.street
            self.writer = stage.staff.get_office_member(1)
            self.reviewer = stage.staff.get_office_member(0)

    def build_content(self, **overrides: str) -> ArticleContent:
        """Build the article's `ArticleContent` from its TOML row, with optional overrides."""
        raw = {**self.raw, **overrides}
        until = raw.get("until")
        last_day: date | None = None
        if isinstance(until, str):  # a weekday
            last_day = compute_next_weekday(until, self.day)
        elif until:
            last_day = get_demo_date(until)

        vocabulary = article_display.build_markup_vocabulary(self.place.path)
        text = fill_figure_titles(fill_article_placeholders(raw["text"], self.day), vocabulary)
        headings = {name: raw.get(name, "") for name in ("title", "title_en", "deck", "section")}
        kind = raw.get("kind", "story")
        default_byline = "" if kind == "notice" else self.writer.name
        return ArticleContent(
            blocks=article_markup.parse_article_markup(text, vocabulary),
            kind=kind,
            byline=raw.get("byline", default_byline),
            until=last_day,
            **headings,
        )

    @property
    def person(self) -> Person | None:
        """The resident who is recognisable in the article's last photo and consented to it, if any."""
        for story in stories.load_all_demo_stories():
            if story.key == self.raw.get("shown"):
                return self.stage.get_speaker(story.first)
        return None

    def _add_photos(self, article: Article, now: datetime) -> None:
        captions = self.raw.get("photos", [])
        person = self.person
        for caption in captions:
            details = PhotoDetails(caption, self.writer.name)
            if person and caption == captions[-1]:
                details = replace(details, people=Photo.People.AGREED, shown=[person])
            photos.add_article_photo(
                uuid=article.uuid, data=get_demo_photo(caption), taken=details, by=self.writer, now=now
            )

    def seed_article(self) -> Iterator[datetime]:
        """Write the article in the afternoon, review it the next morning, then apply any later changes."""
        now = start_of_day(self.day) - timedelta(days=1) + WRITTEN_AT
        step = self.raw.get("step", "")  # where the article stops: "review", "draft", "scheduled", or "" if published

        yield now
        correct_text, wrong_text = self.raw.get("before", ("", ""))
        if correct_text:
            first_draft = self.build_content(text=self.raw["text"].replace(correct_text, wrong_text))
        else:
            first_draft = self.build_content()
        article = articles.create_article(said=first_draft, place=self.place, by=self.writer, now=now)
        self._add_photos(article, now)
        article_review.submit_article_for_review(uuid=article.uuid, by=self.writer, now=now)
        self.stage.action_count += 2
        if step == "review":
            return

        now = start_of_day(self.day) + REVIEWED_AT
        yield now
        self.stage.action_count += 1
        if step == "draft":
            article_review.return_article_to_writer(uuid=article.uuid, note=self.raw["note"], by=self.reviewer, now=now)
            return

        scheduled_for = now + NEXT_WEEK if step else None
        article_review.approve_article(uuid=article.uuid, by=self.reviewer, now=now, on=scheduled_for)
        yield from self._seed_changes_after_publication(article, self.reviewer, now + CHANGED_AFTER)

    def _seed_changes_after_publication(self, article: Article, by: Viewer, now: datetime) -> Iterator[datetime]:
        """Correct or withdraw the article, or withdraw a photo consent, if the TOML row says so."""
        raw = self.raw
        if "correction" in raw:
            yield now
            articles.correct_article(
                uuid=article.uuid, said=self.build_content(), correction=raw["correction"], based_on=1, by=by, now=now
            )
            article_review.confirm_published_article(
                uuid=article.uuid, by=self.stage.staff.get_office_member(2), now=now
            )

        if "withdraw" in raw:
            yield now
            article_review.withdraw_article(uuid=article.uuid, why=raw["withdraw"], by=by, now=now)

        if "regret" in raw and self.person:
            now += timedelta(days=raw["regret"])
            yield now
            withdraw_consent(person=self.person, purpose=Purpose.PHOTO, by=self.writer, now=now)


def seed_articles(stage: DemoContext, communities: set[str]) -> Iterator[Iterator[datetime]]:
    """Yield one timeline for each article of the given communities and of the sub-district."""
    for turn, raw in enumerate(load_articles()):
        if not raw["community"] or raw["community"] in communities:
            yield ArticleSeeder(stage, raw, turn).seed_article()
