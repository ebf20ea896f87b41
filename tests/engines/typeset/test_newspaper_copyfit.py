"""Lines, splits and columns: nothing is lost, and no line breaks a rule of Chinese print."""

from hypothesis import given
from hypothesis import strategies as st

from mulin.engines.typeset.newspaper import LineBlock, break_into_lines, split_text_at_line_limit
from mulin.engines.typeset.newspaper.copyfit import CLOSING, EM, HALF, MARKS, OPENING, CharWidths, flow_into_columns
from mulin.engines.typeset.newspaper.headlines import INSIDE_WORD_COST, HeadlineBreakCosts, break_headline_into_lines

WORDS = st.sampled_from(["睦", "邻居", "路灯修好了", "居委会", "Wi-Fi", "0571-8800", "72", "A", "说"])
SIGNS = st.sampled_from(["", "", "", "，", "。”", "：“", "、", "！", "》", "（", "）", "——", "……", " ", "%"])


def join_words_and_signs(pairs):
    return "".join(word + sign for word, sign in pairs)


def build_run(kind, text_line_count, block_id):
    """Build a paragraph of numbered lines, or a heading of one line."""
    line_count = text_line_count if kind == "text" else 1
    return LineBlock(kind, tuple(f"{block_id}-{line_number}" for line_number in range(line_count)))


TEXTS = st.lists(st.tuples(WORDS, SIGNS), min_size=1, max_size=60).map(join_words_and_signs)
RUNS = st.lists(
    st.builds(build_run, st.sampled_from(["text", "text", "head"]), st.integers(1, 12), st.integers()),
    min_size=1,
    max_size=12,
)


def remove_whitespace(text):
    return "".join(text.split())


def list_lines(runs):
    return [line for run in runs for line in run.lines]


@given(TEXTS, st.integers(12, 20))
def test_lines_keep_every_character_and_the_rules_of_their_edges(text, measure):
    lines = break_into_lines(text, measure)

    assert remove_whitespace("".join(lines)) == remove_whitespace(text)
    assert all(line[0] not in CLOSING for line in lines[1:])
    assert all(line[-1] not in OPENING for line in lines[:-1])


@given(TEXTS, st.integers(12, 20))
def test_lines_are_never_longer_than_their_measure(text, measure):
    for line in break_into_lines(text, measure, indent=0):
        # A punctuation mark can be squeezed by half an em.
        squeezable_width = HALF * sum(char in MARKS for char in line)
        narrowest_width = sum(CharWidths()[char] for char in line) - squeezable_width
        assert narrowest_width <= measure * EM


@given(RUNS, st.integers(0, 80))
def test_split_keeps_every_line_and_leaves_no_heading_behind(runs, max_lines):
    first, rest = split_text_at_line_limit(runs, max_lines)
    assert list_lines(first) + list_lines(rest) == list_lines(runs)
    assert len(list_lines(first)) <= max_lines
    if first and rest:
        assert first[-1].kind != "head"


@given(RUNS, st.lists(st.integers(1, 30), min_size=1, max_size=5), st.integers(0, 3))
def test_columns_hold_all_in_order_with_text_below_every_heading(runs, column_heights, loose):
    """`loose` is how many headings get an empty row above them."""
    placements = flow_into_columns(runs, column_heights, loose)
    if placements is None:  # the text does not fit into these columns
        return

    assert list_lines(run for _column, _row, run in placements) == list_lines(runs)

    previous_column = None
    next_free_row = 0
    for column, row, run in placements:
        if column != previous_column:
            next_free_row = 0
        rows_for_text_below = 2 if run.kind == "head" else 0

        assert row >= next_free_row
        assert row + len(run.lines) + rows_for_text_below <= column_heights[column]

        previous_column = column
        next_free_row = row + len(run.lines)


def test_a_continued_paragraph_does_not_open_again_when_it_spans_columns():
    continued = LineBlock("text", ("一", "二", "三"), opens=False)

    placements = flow_into_columns([continued], rooms=[2, 2])

    assert [part.opens for _column, _row, part in placements] == [False, False]


def break_headline(title, *, width, max_lines):
    """Return the cost and the lines, or None if the title does not fit; `width` is in thousandths of an em."""
    # Two characters count as a word if they stand together repeatedly in the issue's texts. Here that is 敲门.
    texts_of_the_issue = ["敲门的人很多，敲门要轻。", "三声敲门，给您送饭。"]
    break_costs = HeadlineBreakCosts(texts_of_the_issue)
    return break_headline_into_lines(title, width, max_lines, break_costs, CharWidths())


def test_a_headline_ends_its_lines_where_the_issue_shows_no_word():
    # A line holds three characters, so the title must break after the second or the third. A numeral such as 三
    # should not end a line, so the break after the third costs as much as one inside a word.
    break_cost, lines = break_headline("敲门三声响", width=3000, max_lines=2)

    assert break_cost < INSIDE_WORD_COST
    assert lines == ("敲门", "三声响")


def test_a_built_in_word_is_known_even_when_the_issue_has_no_text():
    # Gap 3 lies after the third character, in the middle of 现在, which is on the built-in list of words.
    assert HeadlineBreakCosts([]).compute_break_cost("家里现在最需要什么", gap=3) == INSIDE_WORD_COST


def test_the_writers_own_line_break_costs_nothing():
    assert break_headline("敲门三\n声响", width=3000, max_lines=2) == (0, ("敲门三", "声响"))


def test_a_headline_too_long_for_its_lines_does_not_fit():
    assert break_headline("一二三四五", width=2000, max_lines=2) is None


def test_digits_in_a_headline_take_a_quarter_of_an_em_on_each_side():
    # 3 Chinese characters at 1000, 2 digits at 500, and 2 gaps at 250 make 4500.
    assert break_headline("来了18位", width=4499, max_lines=1) is None
    assert break_headline("来了18位", width=4500, max_lines=1) == (0, ("来了18位",))
