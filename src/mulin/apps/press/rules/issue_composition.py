"""Turning the news that apps offer into an issue's pieces; the editors' changes take precedence.

A composed issue is stored as canonical JSON, page by page. Print, the read-aloud script and the web
edition are all made from it, so no edition differs from the paper.
"""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import asdict, dataclass, replace
from typing import Any

from mulin import canon
from mulin.core.publications import news
from mulin.core.publications.results import ResultStory
from mulin.engines import typeset
from mulin.engines.typeset import newspaper
from mulin.engines.typeset.newspaper import Story
from mulin.engines.typeset.newspaper.story import SHORT_STORY_LENGTH

HEADING = "# "  # begins a line that is a heading
SECTION_MIN_WEIGHT = 7
QR_CODE_WEIGHT = 8  # a long piece of this weight or more, or a required one, gets a QR code
LEAD_WEIGHT = 10  # the first piece of the paper
CHECK_CODE_KEY = "heads"  # key of the piece that carried the check code in earlier issues
CHOSEN_PHOTO = "newspaper-photo"  # the role of the newspaper's copy of a photo from the work log
MIN_PIECES = 3  # with fewer, a notice is offered
RECORD_KEYS = ("matter:", "meeting:", "held:", "election:")  # of the stories that tell of one record
MAX_CAPTION_LENGTH = 120
PAGE_COUNTS = (1, 2, 4, 8)
MAX_TITLE_LENGTH = 120
MAX_DECK_LENGTH = 120
MAX_BYLINE_LENGTH = 60
_TOP_STORIES_PER_SECTION = 2
_PHOTO_LEAD_BONUS = 2  # the weight that a photo adds when the lead story is chosen


@dataclass(frozen=True)
class PiecePhoto:
    """The photo of a newspaper piece: file, alternative text, caption, photographer and crop focus."""

    file: str
    alt: str
    caption: str
    credit: str = ""
    focus: tuple[int, int] = (50, 40)


@dataclass(frozen=True, kw_only=True)
class ComposedPiece:
    """A newspaper piece ready for layout; `page` is 0 until it is placed."""

    key: str
    section: str
    title: str
    text: tuple[str, ...]
    deck: str = ""
    byline: str = ""
    weight: int = 5
    must: bool = False
    number: str = ""
    link: str = ""
    photo: PiecePhoto | None = None
    table: news.StoryTable | None = None
    page: int = 0

    @property
    def heading(self) -> str:
        """Return the newspaper piece's title on one line."""
        return self.title.replace("\n", "")

    @property
    def blocks(self) -> list[tuple[bool, str]]:
        """Return each paragraph of the piece as (is a heading, text)."""
        return [(text.startswith(HEADING), text.removeprefix(HEADING)) for text in self.text]


@dataclass(frozen=True, kw_only=True)
class PieceEdit:
    """An editor's changes to a newspaper piece; empty fields keep the original, `page` fixes its page."""

    title: str = ""
    deck: str = ""
    text: str = ""
    weight: int | None = None
    must: bool = False
    page: int | None = None
    out: bool = False
    no_photo: bool = False


def split_paragraphs(text: str) -> tuple[str, ...]:
    r"""Split typed text into stripped, non-empty paragraphs.

    >>> split_paragraphs("灯亮了。\n\n# 后来\n 又灭了。")
    ('灯亮了。', '# 后来', '又灭了。')
    """
    return tuple(line.strip() for line in text.splitlines() if line.strip())


def format_photo_caption(text: str, names: str) -> str:
    """Format a photo's caption with the names of those shown; the description is shortened first.

    >>> format_photo_caption("灯亮了", "王桂芳、李志强")
    '灯亮了（照片上：王桂芳、李志强）'
    """
    names_note = f"（照片上：{names}）" if names else ""
    if len(names_note) > MAX_CAPTION_LENGTH:
        ending = "…）"
        return names_note[: MAX_CAPTION_LENGTH - len(ending)] + ending
    return text[: MAX_CAPTION_LENGTH - len(names_note)] + names_note


def apply_piece_edit(
    piece: news.Story, edit: PieceEdit, *, byline: str = "", photo: PiecePhoto | None = None
) -> ComposedPiece:
    """Apply an editor's changes to an offered newspaper piece."""
    if piece.table or edit.no_photo:
        photo = None

    return ComposedPiece(
        key=piece.key,
        section=piece.section,
        title=(edit.title or piece.title)[:MAX_TITLE_LENGTH],
        deck=(edit.deck or piece.deck)[:MAX_DECK_LENGTH],
        byline=byline[:MAX_BYLINE_LENGTH],
        text=split_paragraphs(edit.text) or piece.text,
        weight=edit.weight or piece.weight,
        must=edit.must or piece.must,
        number=piece.number,
        link=piece.link,
        photo=photo,
        table=piece.table,
    )


def boost_top_stories_per_section(pieces: Sequence[news.Story]) -> list[news.Story]:
    """Raise the priority of each newspaper section's top two stories, so that no section is crowded out.

    >>> letters = [news.Story(key=str(n), section="来信", title="谢谢", text=("好。",), weight=n) for n in (3, 5, 4)]
    >>> [piece.weight for piece in boost_top_stories_per_section(letters)]
    [3, 7, 7]
    """
    ranked_by_section: dict[str, list[news.Story]] = {}
    for piece in sorted(pieces, key=lambda piece: -piece.weight):
        ranked_by_section.setdefault(piece.section, []).append(piece)

    top_keys: set[str] = set()
    for ranked in ranked_by_section.values():
        top_keys.update(piece.key for piece in ranked[:_TOP_STORIES_PER_SECTION])

    return [
        replace(piece, weight=max(piece.weight, SECTION_MIN_WEIGHT)) if piece.key in top_keys else piece
        for piece in pieces
    ]


def _is_story_prioritized_by_editor(edit: PieceEdit) -> bool:
    """Return whether an editor required, pinned, weighted or rewrote a piece."""
    return bool(edit.must or edit.page or edit.weight or edit.text)


def _find_quoting_article(
    articles: Iterable[news.Story], numbers: Iterable[str], text_by_key: Mapping[str, str]
) -> news.Story | None:
    """Return the first article whose text quotes one of these register numbers, or None."""
    for article in articles:
        if any(number in text_by_key[article.key] for number in numbers):
            return article
    return None


def _list_covered_numbers(story: news.Story) -> tuple[str, ...]:
    """Return the register numbers of the matters that a story covers: those in `about`, or else its own."""
    return story.about or (story.number,)


def _find_replacing_piece(
    story: news.Story,
    kept_by_number: Mapping[str, news.Story],
    articles: Sequence[news.Story],
    text_by_key: Mapping[str, str],
) -> news.Story | None:
    """Return the piece that covers a story's first matter, or None unless every one of its matters is covered.

    A matter is covered by a story that is already kept, or by an article that quotes its number. An article that
    quotes the story's own number, such as that of the meeting it reports on, covers all of the story's matters.
    """
    event_numbers = {story.number}
    if isinstance(story, ResultStory) and story.state.startswith("已开会"):  # the meeting is all its matter's news
        event_numbers.update(story.result.covers)
    for article in articles:
        if event_numbers.intersection(article.about):  # it was written on this very event
            return article

    # An article that is less than half as long as the story only mentions the subject, so it cannot replace it.
    story_length = len(text_by_key[story.key])
    long_articles = [article for article in articles if 2 * len(text_by_key[article.key]) >= story_length]

    covering_pieces = []
    for number in _list_covered_numbers(story):
        covering_piece = kept_by_number.get(number)
        if covering_piece is None:
            covering_piece = _find_quoting_article(long_articles, (number, story.number), text_by_key)
        if covering_piece is None:
            return None
        covering_pieces.append(covering_piece)
    return covering_pieces[0]


def drop_duplicate_stories(
    pieces: Sequence[news.Story], edits: Mapping[str, PieceEdit]
) -> tuple[list[news.Story], dict[str, str]]:
    """Return the pieces without those that repeat another, and `{dropped key: title of the piece that replaces it}`.

    A piece's key says what it is. An article ("article:") is written by a person, whereas a story is generated from
    the record of a matter or an event (`RECORD_KEYS`). Only stories are dropped, and never one that an
    editor has prioritized.

    A story gives way to an article that quotes its register number and is at least half as long. Between stories,
    the one that covers more matters wins, then the one of higher weight. The piece that is kept takes the weight of
    the one it replaces, if that is higher, and its photo if it has none.

    >>> lamp = news.Story(key="matter:7", section="", title="灯", text=("修好了。",), number="GH-7", weight=8)
    >>> story = news.Story(key="article:9", section="", title="灯亮了", text=("见 GH-7。",), number="GH-9")
    >>> kept, again = drop_duplicate_stories([lamp, story], {})
    >>> [(piece.key, piece.weight) for piece in kept], again
    ([('article:9', 8)], {'matter:7': '灯亮了'})
    """
    edit_by_key = {piece.key: edits.get(piece.key, PieceEdit()) for piece in pieces}
    included = [piece for piece in pieces if not edit_by_key[piece.key].out]  # `out`: removed by an editor
    text_by_key = {piece.key: edit_by_key[piece.key].text or "".join(piece.text) for piece in included}

    articles = [piece for piece in included if piece.key.startswith("article:")]
    stories = [piece for piece in included if piece.key.startswith(RECORD_KEYS)]

    def rank_story(piece: news.Story) -> tuple[bool, int, int]:
        is_prioritized = _is_story_prioritized_by_editor(edit_by_key[piece.key])
        matter_count = max(len(piece.about), 1)
        return is_prioritized, matter_count, piece.weight

    stories.sort(key=rank_story, reverse=True)

    # The best stories come first, so each story is compared only with the articles and with better stories.
    kept_by_number: dict[str, news.Story] = {}  # for each matter's register number, the kept story that covers it
    duplicate_titles = {}
    weights = {piece.key: piece.weight for piece in pieces}
    photos = {piece.key: piece.photo for piece in pieces}
    for story in stories:
        replacement = _find_replacing_piece(story, kept_by_number, articles, text_by_key)
        if replacement and not _is_story_prioritized_by_editor(edit_by_key[story.key]):
            replacement_title = edit_by_key[replacement.key].title or replacement.title
            duplicate_titles[story.key] = replacement_title.replace("\n", "")
            weights[replacement.key] = max(weights[replacement.key], story.weight)
            photos[replacement.key] = photos[replacement.key] or story.photo
        else:
            for number in _list_covered_numbers(story):
                kept_by_number.setdefault(number, story)

    kept_pieces = [
        replace(piece, weight=weights[piece.key], photo=photos[piece.key])
        for piece in pieces
        if piece.key not in duplicate_titles
    ]
    return kept_pieces, duplicate_titles


def _rank_as_lead(piece: ComposedPiece, reporter_count: int) -> tuple[int, ...]:
    is_prose = not piece.table
    pictured_reporters = reporter_count if piece.photo else 0
    photo_bonus = _PHOTO_LEAD_BONUS if piece.photo else 0
    return is_prose, pictured_reporters, piece.weight + photo_bonus, reporter_count, len(piece.text)


def choose_lead_story(pieces: Sequence[ComposedPiece], reporter_counts: Mapping[str, int]) -> list[ComposedPiece]:
    """Choose the lead, unless an editor did: the solved matter with a photo that most residents raised.

    `reporter_counts` has the keys of solved matters. Without one the weight decides, favouring a piece with a photo.
    """
    if not pieces or any(piece.weight >= LEAD_WEIGHT for piece in pieces):
        return list(pieces)
    lead = max(pieces, key=lambda piece: _rank_as_lead(piece, reporter_counts.get(piece.key, 0)))
    return [replace(piece, weight=LEAD_WEIGHT) if piece is lead else piece for piece in pieces]


def build_typesetter_story(piece: ComposedPiece, photos: Mapping[str, bytes], site: str) -> Story:
    """Convert a piece to the typesetter's `Story`, leaving out a photo whose file is gone.

    Raises
    ------
    BadSheet
        Something in it cannot be printed; the message says what.
    """
    is_prominent = piece.must or piece.weight >= QR_CODE_WEIGHT
    qr_code_link = ""
    is_long = len("".join(piece.text)) >= SHORT_STORY_LENGTH
    if is_prominent and is_long and site and piece.link:
        qr_code_link = site + piece.link

    text_blocks: list[typeset.Heading | typeset.Paragraph] = [
        typeset.Heading(text) if is_heading else typeset.Paragraph(text) for is_heading, text in piece.blocks
    ]

    photo = None
    if piece.photo and (data := photos.get(piece.photo.file)):
        photo = newspaper.Photo(
            data=data,
            alt=piece.photo.alt,
            caption=piece.photo.caption,
            credit=piece.photo.credit,
            focus=piece.photo.focus,
        )

    table = None
    if piece.table:
        columns = [typeset.Column(*head) for head in piece.table.heads]  # each a title and a relative width
        table = newspaper.Table(columns, piece.table.rows, piece.table.tones)

    return Story(
        key=piece.key,
        title=piece.title,
        deck=piece.deck,
        byline=piece.byline,
        section=piece.section,
        text=text_blocks,
        priority=piece.weight,
        must=piece.must or (piece.weight == LEAD_WEIGHT and not is_long),  # a long one would run on over pages
        number=piece.number,
        link=qr_code_link,
        photo=photo,
        table=table,
    )


def dump_newspaper_pieces(pieces: Iterable[ComposedPiece]) -> str:
    """Serialise an issue's pieces as canonical JSON.

    >>> piece = ComposedPiece(key="a", section="", title="灯亮了", text=("好。",), photo=PiecePhoto("f", "灯", "灯"))
    >>> load_newspaper_pieces(dump_newspaper_pieces([piece])) == [piece]
    True
    """
    return canon.to_canonical_json([asdict(piece) for piece in pieces])


def _load_fields(stored: dict[str, Any]) -> dict[str, Any]:
    return {name: canon.convert_lists_to_tuples(value) for name, value in stored.items()}


def load_newspaper_pieces(text: str) -> list[ComposedPiece]:
    """Parse stored JSON into an issue's pieces."""
    pieces = []
    for stored in json.loads(text or "[]"):
        values = _load_fields(stored)
        if isinstance(values["photo"], dict):
            values["photo"] = PiecePhoto(**_load_fields(values["photo"]))
        if isinstance(values["table"], dict):
            values["table"] = news.StoryTable(**_load_fields(values["table"]))
        pieces.append(ComposedPiece(**values))

    return pieces
