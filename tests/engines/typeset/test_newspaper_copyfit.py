"""Lines, splits and columns: nothing is lost, and no line breaks a rule of Chinese print."""

from hypothesis import given
from hypothesis import strategies as st

from mulin.engines.typeset.newspaper import LineBlock, break_into_lines, split_text_at_line_limit
from mulin.engines.typeset.newspaper.copyfit import CLOSING, EM, HALF, MARKS, OPENING, CharWidths, flow_into_columns
from mulin.engines.typeset.newspaper.headlines import INSIDE_WORD_COST, HeadlineBreakCosts, break_headline_into_lines

WORDS = st.sampled_from(["睦", "邻居", "路灯修好了", "居委会", "Wi-Fi", "0571-8800", "72", "A", "说"])
SIGNS = st.sampled_from(["", "", "", "，", "。”", "：“", "、", "！", "》", "（", "）", "——", "……", " ", "%"])
TEXTS = st.lists(st.tuples(WORDS, SIGNS), min_size=1, max_size=60).map(lambda pairs: "".join(map("".join, pairs)))
RUNS = st.lists(
    st.builds(
        lambda kind, count, block_id: LineBlock(
            kind, tuple(f"{block_id}-{line_number}" for line_number in range(count if kind == "text" else 1))
        ),
        st.sampled_from(["text", "text", "head"]),
        st.integers(1, 12),
        st.integers(),
    ),
    min_size=1,
    max_size=12,
)


def list_lines(runs):
    return [line for run in runs for line in run.lines]


@given(TEXTS, st.integers(12, 20))
def test_lines_keep_every_character_and_the_rules_of_their_edges(text, measure):
    lines = break_into_lines(text, measure)
    assert "".join("".join(lines).split()) == "".join(text.split())
    assert all(line[0] not in CLOSING for line in lines[1:])
    assert all(line[-1] not in OPENING for line in lines[:-1])


@given(TEXTS, st.integers(12, 20))
def test_lines_are_never_longer_than_their_measure(text, measure):
    for line in break_into_lines(text, measure, indent=0):
        narrowest_width = sum(CharWidths()[char] - (HALF if char in MARKS else 0) for char in line)
        assert narrowest_width <= measure * EM


@given(RUNS, st.integers(0, 80))
def test_split_keeps_every_line_and_leaves_no_heading_behind(runs, most):
    first, rest = split_text_at_line_limit(runs, most)
    assert list_lines(first) + list_lines(rest) == list_lines(runs)
    assert len(list_lines(first)) <= most
    assert not (rest and first and first[-1].kind == "head")


@given(RUNS, st.lists(st.integers(1, 30), min_size=1, max_size=5), st.integers(0, 3))
def test_columns_hold_all_in_order_with_text_below_every_heading(runs, rooms, loose):
    placements = flow_into_columns(runs, rooms, loose)
    if placements is None:
        return

    assert list_lines(run for *_, run in placements) == list_lines(runs)

    next_free_row = 0
    for column, row, run in placements:
        assert row >= (next_free_row if column == find_previous_column(placements, run) else 0)
        assert row + len(run.lines) + 2 * (run.kind == "head") <= rooms[column]
        next_free_row = row + len(run.lines)


def find_previous_column(placements, run):
    position = next(index for index, (*_, other_run) in enumerate(placements) if other_run is run)
    if position == 0:
        return -1

    column, _row, _run = placements[position - 1]
    return column


def test_a_headline_ends_its_lines_where_the_issue_shows_no_word():
    break_costs = HeadlineBreakCosts(["敲门的人很多，敲门要轻。", "三声敲门，给您送饭。"])
    break_cost, lines = break_headline_into_lines("敲门三声响", 3000, 2, break_costs, CharWidths())

    assert (break_cost < INSIDE_WORD_COST, lines) == (True, ("敲门", "三声响"))
    assert HeadlineBreakCosts([]).compute_break_cost("家里现在最需要什么", 3) == INSIDE_WORD_COST
    assert break_headline_into_lines("敲门三\n声响", 3000, 2, break_costs, CharWidths()) == (0, ("敲门三", "声响"))
    assert break_headline_into_lines("一二三四五", 2000, 2, break_costs, CharWidths()) is None
    assert break_headline_into_lines("来了18位", 4499, 1, break_costs, CharWidths()) is None, (
        "a quarter of an em stands on each side of the digits"
    )
    assert break_headline_into_lines("来了18位", 4500, 1, break_costs, CharWidths()) == (0, ("来了18位",))
