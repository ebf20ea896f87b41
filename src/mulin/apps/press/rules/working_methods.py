"""Rules of working methods (工作法): content, validation, states, comparison and ancestry."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import asdict, dataclass, fields
from difflib import SequenceMatcher
from itertools import zip_longest
from typing import Any, NamedTuple

from django.utils.functional import Promise
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core.refusals import require

DRAFT = "draft"
SHOWN = "shown"
WITHDRAWN = "withdrawn"
STATES: dict[str, str | Promise] = {
    DRAFT: gettext_lazy("草稿"),
    SHOWN: gettext_lazy("已公开"),
    WITHDRAWN: gettext_lazy("已撤回"),
}
PARTS: dict[str, tuple[str | Promise, int]] = {  # each part's label and greatest length
    "title": (gettext_lazy("名称"), 40),
    "problem": (gettext_lazy("解决的问题"), 600),
    "people": (gettext_lazy("所需人员"), 300),
    "cost": (gettext_lazy("费用和时间"), 300),
    "result": (gettext_lazy("取得的成效"), 600),
    "why": (gettext_lazy("调整原因"), 600),
}
REQUIRED_PARTS = ("title", "problem", "people", "cost", "result")
MAX_STEP_LENGTH = 200
MAX_STEPS = 12
MAX_FIGURES = 6


@dataclass(frozen=True)
class MethodCard:
    """The content of a working method; `figures` names its statistics, `why` explains a copy's changes."""

    title: str
    problem: str
    steps: tuple[str, ...]
    people: str
    cost: str
    result: str
    figures: tuple[str, ...] = ()
    why: str = ""

    def to_dict(self) -> dict[str, Any]:
        """Return the working method's content as the dictionary that is stored and exported."""
        return {name: list(value) if isinstance(value, tuple) else value for name, value in asdict(self).items()}


def parse_working_method_card(stored: Mapping[str, Any]) -> MethodCard:
    """Build a working method's content (card) from its stored dictionary.

    >>> card = MethodCard("三会", "没有人听", ("谈", "议", "评"), "书记", "不花钱", "办成了")
    >>> parse_working_method_card(card.to_dict()) == card
    True
    """
    names = {field.name for field in fields(MethodCard)}
    values: dict[str, Any] = {
        name: tuple(value) if isinstance(value, list) else value for name, value in stored.items() if name in names
    }
    return MethodCard(**values)


def list_working_method_errors(card: MethodCard, *, may_lack_result: bool = False) -> Iterator[str]:
    """Yield a sentence for each validation error in a working method's content."""
    required_parts = set(REQUIRED_PARTS) - {"result"} if may_lack_result else set(REQUIRED_PARTS)
    for name, (title, max_length) in PARTS.items():
        text = getattr(card, name)
        if name in required_parts and not text.strip():
            yield _("请填写“%(part)s”。") % {"part": title}
        if len(text) > max_length:
            yield _("“%(part)s”不能超过 %(most)s 字。") % {"part": title, "most": max_length}

    if not 1 <= len(card.steps) <= MAX_STEPS:
        yield _("步骤应为 1 至 %(most)s 步。") % {"most": MAX_STEPS}

    for number, step in enumerate(card.steps, 1):
        if not step.strip():
            yield _("第 %(n)s 步为空，请填写或删除。") % {"n": number}
        if len(step) > MAX_STEP_LENGTH:
            yield _("第 %(n)s 步不能超过 %(most)s 字。") % {"n": number, "most": MAX_STEP_LENGTH}

    if len(card.figures) > MAX_FIGURES or len(set(card.figures)) < len(card.figures):
        yield _("数据最多选择 %(most)s 项，且不能重复。") % {"most": MAX_FIGURES}


def require_valid_working_method(card: MethodCard, *, may_lack_result: bool = False) -> None:
    errors = list(list_working_method_errors(card, may_lack_result=may_lack_result))
    require(not errors, " ".join(errors))


_TRANSITIONS = {  # by verb, the state before and the state after; "" is a method that does not exist yet
    "method_written": {"": DRAFT},
    "method_copied": {"": DRAFT},
    "method_brought": {"": SHOWN, SHOWN: SHOWN},
    "method_shown": {DRAFT: SHOWN, SHOWN: SHOWN, WITHDRAWN: SHOWN},
    "method_withdrawn": {SHOWN: WITHDRAWN},
}


def compute_next_working_method_state(state: str, verb: str) -> str:
    """Return a working method's state after an event, refusing a transition that is not allowed.

    >>> compute_next_working_method_state("", "method_written")
    'draft'
    >>> compute_next_working_method_state("draft", "method_shown")
    'shown'
    >>> compute_next_working_method_state("shown", "method_withdrawn")
    'withdrawn'
    """
    require(state in _TRANSITIONS[verb], gettext_lazy("工作法状态已变化，不能执行此操作，请刷新页面。"))
    return _TRANSITIONS[verb][state]


class ComparisonRow(NamedTuple):
    """One step or requirement of a working method beside that of its copy; empty where one has none."""

    title: str
    before: str
    after: str

    @property
    def same(self) -> bool:
        """Return whether the copied working method kept this step or requirement unchanged."""
        return self.before == self.after


def _pair_original_and_copied_steps(old: tuple[str, ...], new: tuple[str, ...]) -> Iterator[ComparisonRow]:
    """Pair a copied working method's steps with the original's, by new number or, if removed, the old."""
    opcodes = SequenceMatcher(None, old, new, autojunk=False).get_opcodes()
    # Each opcode is a stretch of old steps and the stretch of new ones that stands for it; either may be the shorter.
    for _tag, old_start, old_end, new_start, new_end in opcodes:
        for old_index, new_index in zip_longest(range(old_start, old_end), range(new_start, new_end)):
            old_step = "" if old_index is None else old[old_index]
            if new_index is None:
                yield ComparisonRow(_("原第 %(n)s 步") % {"n": old_index + 1}, old_step, "")
            else:
                yield ComparisonRow(_("第 %(n)s 步") % {"n": new_index + 1}, old_step, new[new_index])


def compare_working_method_cards(original: MethodCard, copy: MethodCard) -> list[ComparisonRow]:
    """Compare the steps, people and cost of a working method and its copy; other parts are always local.

    >>> first = MethodCard("三会", "没有人听", ("贴通知", "谈", "评"), "书记", "不花钱", "办成了")
    >>> second = MethodCard("三会", "没有人听", ("贴通知", "上门请", "谈"), "书记", "茶水", "办成了")
    >>> [tuple(one) for one in compare_working_method_cards(first, second) if not one.same]
    [('第 2 步', '', '上门请'), ('原第 3 步', '评', ''), ('费用和时间', '不花钱', '茶水')]
    """
    rows = list(_pair_original_and_copied_steps(original.steps, copy.steps))
    for name in ("people", "cost"):
        title, _max_length = PARTS[name]
        rows.append(ComparisonRow(str(title), getattr(original, name), getattr(copy, name)))
    return rows


def flatten_working_method_tree(came_from: Mapping[str, str]) -> list[tuple[int, str]]:
    """Return each working method's key and tree depth, copies after their original, else in the given order.

    >>> flatten_working_method_tree({"a": "", "b": "", "c": "a", "d": "c"})
    [(0, 'a'), (1, 'c'), (2, 'd'), (0, 'b')]
    """
    copies_by_original: dict[str, list[str]] = {}
    for key, original in came_from.items():
        parent = original if original in came_from else ""  # "" is the root of the tree
        copies_by_original.setdefault(parent, []).append(key)

    def walk_working_method_copies(original: str, depth: int) -> Iterator[tuple[int, str]]:
        for key in copies_by_original.get(original, ()):
            yield depth, key
            yield from walk_working_method_copies(key, depth + 1)

    return list(walk_working_method_copies("", 0))
