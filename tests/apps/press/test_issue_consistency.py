"""What one part of an issue says holds in the others, and the script can be read aloud."""

from __future__ import annotations

from datetime import date

from mulin.apps.press.actions.articles import ArticleContent
from mulin.apps.press.rules import editions
from mulin.apps.press.rules.blocks import LiveFigure, Paragraph
from mulin.apps.press.rules.issue_composition import CHECK_CODE_KEY, ComposedPiece
from mulin.apps.voice.actions.intake import Speaker
from mulin.core.publications import news
from tests.apps.press.test_articles import publish_article
from tests.apps.reports.briefs import create_matter, deliver_and_evaluate
from tests.world import NOON, World, later


def test_article_on_a_matter_is_printed_with_what_became_of_the_matter(world: World) -> None:
    number = create_matter(world, "灯坏了", Speaker(person=world.wang))
    figure = LiveFigure("delivered", place="BG/", since="2026-03-01", until="2026-03-31")
    publish_article(world, ArticleContent("灯亮了", (Paragraph(f"见{number}。"), figure)))
    # After the article is published, the repair is reported done once, and the resident rates it as unsolved.
    # A matter has the same number as the report (`voice`) from which it was opened.
    deliver_and_evaluate(world, number=number, voice=number, solved=False)

    stories = news.collect_stories(news.NewsPeriod("BG/", NOON, later(days=7)))
    story = next(story for story in stories if story.title == "灯亮了")

    _own_paragraph, figure_text, outcome_text, *_rest = story.text
    assert figure_text.startswith("单位办结次数：1；未解决重办次数：1")
    assert outcome_text.endswith("未解决，重新办理。")


def test_no_check_code_is_read_aloud() -> None:
    pieces = [
        ComposedPiece(key=CHECK_CODE_KEY, section="", title="留着有用", text=("3月1日的是：MGSW-HEM3-20E7。",)),
        ComposedPiece(key=news.THANKS, section="", title="谁帮了忙？", text=("一共2次。", "末尾是03fa77c1e09b42d5。")),
    ]

    script = editions.format_read_aloud_script("睦邻", issue=1, day=date(2026, 3, 2), pieces=pieces)

    # The piece with CHECK_CODE_KEY is left out whole; other pieces lose only the paragraphs that hold a hash.
    # The reading time is rounded to tens of seconds, and is at least ten.
    _greeting, *spoken_pieces, _closing = script.split("\n\n")
    assert spoken_pieces == ["【1，约10秒】\n谁帮了忙？\n一共两次。\n（停顿）"]
