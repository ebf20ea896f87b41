"""What a result shows of a text: the words where they stand, and no more than fits."""

from __future__ import annotations

import random
from itertools import pairwise

from mulin.engines.text.excerpts import ELLIPSIS, EXCERPT_LENGTH, build_search_excerpt, find_match_spans
from mulin.engines.text.tokens import normal, query


def test_every_marked_piece_is_a_word_and_every_word_is_marked() -> None:
    rng = random.Random("showing")
    alphabet = "路灯坏ＡbＣ１2 　\n𠮷😀é①灯灯"
    span_count = 0
    for _ in range(300):
        text = "".join(rng.choice(alphabet) for _ in range(rng.randint(1, 40)))
        start = rng.randrange(len(text))
        search_text = text[start : start + rng.randint(1, 4)]
        words = query(search_text).words
        spans = find_match_spans(text, words)

        for left, right in spans:
            marked_text = normal(text[left:right])
            assert any(word in marked_text for word in words)
        assert bool(spans) == bool(words), (text, words)
        assert all(end < next_start for (_start, end), (next_start, _end) in pairwise(spans))
        span_count += len(spans)

    assert span_count > 300


def test_a_long_text_is_cut_about_the_first_word() -> None:
    text = "前" * 500 + "灯" + "后" * 500
    pieces = build_search_excerpt(text, ("灯",))
    excerpt = "".join(piece.text for piece in pieces)

    assert excerpt[0] == excerpt[-1] == ELLIPSIS
    assert "灯" in excerpt
    assert len(excerpt) == EXCERPT_LENGTH + 2  # and an ellipsis at each end
    assert [piece.text for piece in pieces if piece.found] == ["灯"]


def test_a_short_text_is_shown_whole() -> None:
    for text in ("路灯坏了", "", "灯", "坏灯"):
        pieces = build_search_excerpt(text, ("灯",))
        assert "".join(piece.text for piece in pieces) == text
