"""The questions of surveys and rounds, and the parsing of their answers, the same for phone, paper and counter."""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass
from typing import Any

from django.utils.translation import gettext as _

from mulin.core import parsing
from mulin.core.parsing import amounts
from mulin.core.refusals import Refusal, require

ONE = "one"
MANY = "many"
SCALE = "scale"
NUMBER = "number"
RANK = "rank"
TEXT = "text"
BUDGET = "budget"
AGREE = "agree"
KINDS = (ONE, MANY, SCALE, NUMBER, RANK, TEXT, BUDGET, AGREE)
MULTI_SELECT_KINDS = frozenset({MANY, BUDGET})  # any number of options is ticked
TICKS = "ticks"  # the two rules that decide a budget: most ticks first, or the Method of Equal Shares
SHARES = "shares"
SCALE_TOP = 5
LONGEST_END = 20
MOST_QUESTIONS = 40
MOST_OPTIONS = 20
LONGEST_LABEL = 200
MAX_LONG_QUESTIONS = 5  # budgets and lists of statements; each takes much of a page
MAX_NUMBER_ANSWER = 1_000_000
MOST_DIGITS = 20  # typed in one go; longer ones are no ticks
_MAX_QUOTED_LENGTH = 20  # of typed text in an error message

Values = dict[str, list[int]]


@dataclass(frozen=True)
class Question:
    """A question, with any limit on ticks and any earlier answer on which asking it depends.

    Options are numbered from 1, on the screen, on paper and in the stored answer. A budget has the `costs` of its
    options and the `money` in hundredths of its `unit` (none: yuan), and the `rule` that decides. A scale has the
    words of its two `ends`; without them it runs from very bad to very good. `most` limits the ticks (0: no limit).
    With `when`, the key of an earlier question, it is asked only if that was answered with one of the options `among`.
    An AGREE question's options are statements, each answered with 1 (agree), 2 (disagree), 3 (unsure) or 0 (blank).
    """

    key: str
    kind: str
    label: str
    options: tuple[str, ...] = ()
    most: int = 0
    unit: str = ""
    when: str = ""
    among: tuple[int, ...] = ()
    costs: tuple[int, ...] = ()
    money: int = 0
    rule: str = ""
    ends: tuple[str, ...] = ()

    @property
    def offered(self) -> list[str]:
        """Return the options as respondents read them, those of a budget with their costs."""
        if self.kind != BUDGET:
            return list(self.options)
        return [
            _("%(name)s（%(title)s）") % {"name": name, "title": amounts.format_amount(cost, self.unit)}
            for name, cost in zip(self.options, self.costs, strict=True)
        ]

    @property
    def steps(self) -> list[str]:
        """Return a scale's step labels, with both ends in words so that nobody takes 1 for the best."""
        low_label, high_label = self.ends or (_("很不好"), _("很好"))
        return [f"1 {low_label}", *map(str, range(2, SCALE_TOP)), f"{SCALE_TOP} {high_label}"]

    @property
    def span(self) -> str:
        """Return a scale's two ends as text, such as 1 很不方便 … 5 很方便."""
        return f"{self.steps[0]} … {self.steps[-1]}"

    @property
    def texts(self) -> tuple[str, ...]:
        """Return the question's text, followed by its options or the ends of its scale."""
        return (self.label, *(self.ends or self.options))

    @property
    def top(self) -> int:
        """Return the highest option or scale step that can be answered."""
        return SCALE_TOP if self.kind == SCALE else len(self.options)

    def to_stored_dict(self) -> dict[str, Any]:
        """Return the question as the dictionary that is stored."""
        unused_names = () if self.kind == BUDGET else ("costs", "money", "rule")
        values = {name: value for name, value in asdict(self).items() if name not in unused_names}
        # A hash of a survey's stored questions is recorded permanently, and older questions were stored without the
        # key `ends`. Writing an empty `ends` would change their hash, so the key is left out.
        if not self.ends:
            del values["ends"]
        return {name: list(value) if isinstance(value, tuple) else value for name, value in values.items()}


def parse_stored_question(stored_values: Mapping[str, Any]) -> Question:
    """Build a question from its stored dictionary."""
    values: dict[str, Any] = {
        name: tuple(value) if isinstance(value, list) else value for name, value in stored_values.items()
    }
    return Question(**values)


def require_valid_question(question: Question, earlier_questions: Sequence[Question]) -> None:
    """Refuse a question that is invalid in itself or cannot follow the questions before it."""
    if question.kind not in KINDS or not question.label.strip():
        raise Refusal(_("请填写题目。"))
    if len(question.label) > LONGEST_LABEL or any(len(option) > LONGEST_LABEL for option in question.options):
        raise Refusal(_("题目和每个选项最多 %(n)s 个字。") % {"n": LONGEST_LABEL})
    if len(earlier_questions) >= MOST_QUESTIONS:
        raise Refusal(_("每份问卷最多 %(n)s 道题。") % {"n": MOST_QUESTIONS})

    if question.kind in {ONE, MANY, RANK, AGREE}:
        if not 2 <= len(question.options) <= MOST_OPTIONS:
            raise Refusal(_("请填写 2 至 %(n)s 个选项，每行一个。") % {"n": MOST_OPTIONS})
        if len(set(question.options)) != len(question.options):
            raise Refusal(_("选项不能重复。"))

    _require_valid_scale_ends(question)
    if question.kind == BUDGET:
        require(question.rule in {TICKS, SHARES}, _("请选择计票规则。"))
        amounts.validate_costed_options(
            list(zip(question.options, question.costs, strict=True)), question.money, question.unit
        )

    if question.kind in {BUDGET, AGREE}:
        long_count = sum(other.kind in {BUDGET, AGREE} for other in earlier_questions)
        require(
            long_count < MAX_LONG_QUESTIONS,
            _("预算分配题和观点表态题合计最多 %(n)s 道。") % {"n": MAX_LONG_QUESTIONS},
        )
        require(not question.when, _("该题型须向所有人显示，不能设置显示条件。"))

    if question.most > len(question.options):
        raise Refusal(_("最多可选项数不能超过选项总数。"))

    _require_valid_question_dependency(question, earlier_questions)


def _require_valid_scale_ends(question: Question) -> None:
    if question.ends:
        has_two_distinct_ends = len(question.ends) == 2 and len(set(question.ends) - {""}) == 2
        require(question.kind == SCALE and has_two_distinct_ends, _("请分别填写 1 分和 5 分的含义，两者不能相同。"))


def _require_valid_question_dependency(question: Question, earlier_questions: Sequence[Question]) -> None:
    if not question.when:
        return

    earlier_question = next((other for other in earlier_questions if other.key == question.when), None)
    if earlier_question is None or earlier_question.kind not in {ONE, MANY, SCALE}:
        raise Refusal(_("显示条件只能关联前面的选择题。"))

    are_its_options = all(1 <= number <= earlier_question.top for number in question.among)
    if not question.among or not are_its_options:
        raise Refusal(_("请填写触发选项：关联题目选了这些选项时，才显示本题。"))


def format_condition_options(earlier: Question, among: Sequence[int]) -> str:
    """Format the earlier answers that a question depends on: options in quotes, scale steps as numbers."""
    if not earlier.options:
        return _("、").join(map(str, among))
    return _("、").join(_("“%(option)s”") % {"option": earlier.options[number - 1]} for number in among)


def is_question_asked(question: Question, values: Mapping[str, Sequence[int]]) -> bool:
    """Return whether a conditional question applies, given the earlier answers."""
    if not question.when:
        return True
    earlier_answer = values.get(question.when, ())
    return any(number in question.among for number in earlier_answer)


def parse_natural_number(text: str) -> int | None:
    """Parse a non-negative integer in digits or Chinese; return None if invalid or vague (七八: 7 or 8).

    >>> parse_natural_number("１２")
    12
    >>> parse_natural_number("二十三")
    23
    >>> parse_natural_number("两百")
    200
    >>> parse_natural_number(" 7 ")
    7
    >>> parse_natural_number("二〇二六")
    2026
    >>> parse_natural_number("多") is None
    True
    >>> parse_natural_number("-3") is None
    True
    >>> parse_natural_number("七八") is None
    True
    >>> parse_natural_number("五六十") is None
    True
    >>> parse_natural_number("两三百") is None
    True
    """
    try:
        number = parsing.parse_int(text)
    except Refusal:
        return None
    return None if number < 0 else number


def _list_digit_splits(digits: str, top: int) -> list[list[str]]:
    """Return every way to split a string of digits into distinct numbers up to `top`.

    >>> _list_digit_splits("12", 12), _list_digit_splits("13", 12), _list_digit_splits("11", 12)
    ([['1', '2'], ['12']], [['1', '3']], [['11']])
    """
    if not digits:
        return [[]]
    if digits.startswith("0"):
        return []

    splits = []
    for length in (1, 2):  # an option number has one or two digits
        first = digits[:length]
        if len(first) == length and int(first) <= top:
            splits += [[first, *rest] for rest in _list_digit_splits(digits[length:], top) if first not in rest]
    return splits


def _split_unspaced_option_numbers(digits: str, top: int) -> list[str]:
    """Split option numbers typed without spaces, refusing input that two-digit options make ambiguous."""
    splits = _list_digit_splits(digits, top) if len(digits) <= MOST_DIGITS else []
    if len(splits) > 1:
        readings = {"typed": digits, "one": " ".join(splits[0]), "other": " ".join(splits[-1])}
        raise Refusal(
            _("无法判断“%(typed)s”是 %(one)s 还是 %(other)s。多选请用空格分隔，单选请在数字后加点号。") % readings
        )
    return splits[0] if splits else [digits]


def _refuse_ambiguous_range(text: str, top: int) -> None:
    """Refuse input like 1-3, which may mean 1 and 3 or 1 to 3; 1-2 and 1-3-5 are unambiguous."""
    dashed_text = re.sub(r"\s*[-~〜到至]+\s*", "-", text)
    for piece in re.split(r"[\s,、.。;/+]+", dashed_text):
        ends = [parse_natural_number(end) or 0 for end in piece.strip("-").split("-")]  # 0 for what is no number
        if len(ends) != 2:
            continue

        first, last = ends
        has_options_between = last - first > 1
        if first >= 1 and last <= top and has_options_between:
            message = _("无法判断是 %(first)s 和 %(last)s，还是 %(first)s 至 %(last)s。请输入 %(two)s 或 %(all)s。")
            whole_range = " ".join(map(str, range(first, last + 1)))
            raise Refusal(message % {"first": first, "last": last, "two": f"{first} {last}", "all": whole_range})


def _join_option_answer(raw: str | Sequence[str]) -> str:
    """Return a typed answer, or the values ticked on a screen, as one text with plain digits."""
    parts = [raw] if isinstance(raw, str) else list(raw)
    return unicodedata.normalize("NFKC", " ".join(parts)).translate(str.maketrans("①②③④⑤⑥⑦⑧⑨", "123456789"))


def _split_at_separators(text: str) -> list[str]:
    return [piece for piece in re.split(r"[\s,、.。;/+-]+", text) if piece]


def _split_one_digit_option_numbers(text: str) -> list[str]:
    """Split an answer to a question with at most nine options, where "135" means the same as "1 3 5"."""
    pieces = _split_at_separators(text)
    is_one_run_of_digits = len(pieces) == 1 and pieces[0].isdecimal()
    return list(pieces[0]) if is_one_run_of_digits else pieces


def _split_into_option_numbers(question: Question, raw: str | Sequence[str]) -> list[str]:
    """Split an answer into one text for each option; `raw` is a typed text, or the values ticked on a screen."""
    text = _join_option_answer(raw)
    takes_several = question.kind in {*MULTI_SELECT_KINDS, RANK}
    if takes_several:
        _refuse_ambiguous_range(parsing.normalize_input(text), question.top)

    if question.top <= 9:
        return _split_one_digit_option_numbers(text)

    # With ten or more options, a typed "12" may be option 12 or options 1 and 2, if the question takes several.
    # A separator settles it: "12." is option 12, and "1 2" is options 1 and 2.
    was_typed = isinstance(raw, str)
    if was_typed and takes_several and re.fullmatch(r"\d{2,}", text.strip()):
        return _split_unspaced_option_numbers(text.strip(), question.top)
    return _split_at_separators(text)


def _parse_option_numbers(question: Question, raw: str | Sequence[str]) -> list[int]:
    """Parse chosen or typed option numbers, with any separator or, where unambiguous, with none."""
    numbers = []
    for piece in _split_into_option_numbers(question, raw):
        number = parse_natural_number(piece)
        if number is None or not 1 <= number <= question.top:
            message = _("“%(typed)s”不是有效的选项序号，请输入 1 至 %(top)s。")
            raise Refusal(message % {"typed": piece[:_MAX_QUOTED_LENGTH], "top": question.top})
        numbers.append(number)

    if len(set(numbers)) != len(numbers):
        raise Refusal(_("选项序号重复。"))

    return numbers


def _parse_agree_disagree_answers(question: Question, raw: str | Sequence[str]) -> list[int]:
    """Parse one digit per statement, refusing a wrong count because a missing digit would shift the rest."""
    text = re.sub(r"[\s,、.;/]", "", parsing.normalize_input("".join(raw)))
    invalid_match = re.search("[^0-3]", text)
    if invalid_match:
        message = _("第 %(n)s 位“%(typed)s”无效。请输入：1 同意，2 不同意，3 说不好，0 未填。")
        raise Refusal(message % {"n": invalid_match.start() + 1, "typed": invalid_match[0]})
    if text and len(text) != question.top:
        message = _("共 %(n)s 条观点，已输入 %(typed)s 位。每条请输入一个数字：1 同意，2 不同意，3 说不好，0 未填。")
        raise Refusal(message % {"n": question.top, "typed": len(text)})

    is_skipped = all(digit == "0" for digit in text)
    return [] if is_skipped else [int(digit) for digit in text]


def parse_question_answer(question: Question, raw: str | Sequence[str]) -> list[int]:
    """Parse the answer to a question that is answered in numbers; empty if it was skipped."""
    if question.kind == AGREE:
        return _parse_agree_disagree_answers(question, raw)

    if question.kind == NUMBER:
        text = raw if isinstance(raw, str) else " ".join(raw)
        if not text.strip():
            return []
        number_text = text.strip().removesuffix(question.unit) if question.unit else text
        number = parse_natural_number(number_text)
        if number is None or number > MAX_NUMBER_ANSWER:
            raise Refusal(_("无法识别“%(typed)s”，请填写整数，如 3。") % {"typed": text.strip()[:_MAX_QUOTED_LENGTH]})
        return [number]

    numbers = _parse_option_numbers(question, raw)
    if question.kind in {ONE, SCALE} and len(numbers) > 1:
        raise Refusal(_("本题为单选，当前选了 %(n)s 项。") % {"n": len(numbers)})
    if question.kind in MULTI_SELECT_KINDS and question.most and len(numbers) > question.most:
        raise Refusal(_("本题最多选 %(most)s 项，当前选了 %(n)s 项。") % {"most": question.most, "n": len(numbers)})

    return sorted(numbers) if question.kind in MULTI_SELECT_KINDS else numbers
