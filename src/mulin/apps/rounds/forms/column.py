"""The form of one column. Its buttons add, move and remove options by showing it again, so it needs no script."""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any
from uuid import uuid4

from django import forms
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, pgettext, pgettext_lazy

from mulin.apps.rounds.actions.columns import ColumnChange
from mulin.apps.rounds.forms.answers import TypedAnswerField
from mulin.apps.rounds.rules.column_changes import VERSION_LENGTH, compute_column_version
from mulin.apps.rounds.rules.column_types import NUMBER_TYPES, TYPE_LABELS, YES_NO, YES_NO_OPTIONS
from mulin.apps.rounds.rules.columns import DECLINED_OR_UNSURE, Column, translate_wording
from mulin.apps.rounds.rules.formulas import LONGEST_FORMULA, PREVIOUS_NAME, format_formula, parse_formula
from mulin.core.people.facts import Fact
from mulin.core.people.rules.forbidden_topics import find_forbidden_topic
from mulin.core.places.normalization import collapse_whitespace
from mulin.core.questions import LONGEST_LABEL, MANY, MOST_OPTIONS, ONE, TEXT
from mulin.core.refusals import Refusal, catch_refusal

FACT = "fact"  # offered among the types
EMPTY = "empty"  # where the rows of a deleted option go if they take no other
BLANK_LINES = 3
FORMULA_SIGNS = ("+", "-", "*", "/", "(", ")")
MOST_LINES = 2 * MOST_OPTIONS  # a deleted option keeps its line until the form is saved
TICKS = {
    "urgent": (gettext_lazy("紧急"), gettext_lazy("立即提醒经办人")),
    "reported": (gettext_lazy("生成诉求"), gettext_lazy("转入诉求受理")),
}
_YES_NO_LINES = dict(zip(("yes", "no"), YES_NO_OPTIONS, strict=True))


@dataclass(frozen=True)
class OptionLine:
    """One option's fields. Those of a yes-or-no column have no `text`; a used option that goes has a `move`."""

    name: str
    title: str
    row_count: int
    ticks: list[forms.BoundField]
    text: forms.BoundField | None = None
    move: forms.BoundField | None = None


class ColumnForm(forms.Form):
    """A new or stored column. A line's number is its option's place in the stored column, wherever it is moved."""

    many = forms.BooleanField(label=gettext_lazy("可多选"), required=False)
    hidden = forms.BooleanField(label=gettext_lazy("隐藏此列"), required=False)
    secret = forms.BooleanField(label=pgettext_lazy("one column", "保密"), required=False)
    has_formula = forms.BooleanField(label=gettext_lazy("用公式算"), required=False)
    # A stored formula grows when its columns get longer names, and must still pass unchanged.
    formula = forms.CharField(
        label=gettext_lazy("公式"),
        required=False,
        max_length=LONGEST_FORMULA * LONGEST_LABEL,
        widget=forms.TextInput({"autocomplete": "off", "spellcheck": "false"}),
    )
    has_total = forms.BooleanField(label=gettext_lazy("表尾显示合计"), required=False)
    reports_filled_rows = forms.BooleanField(
        label=gettext_lazy("勾选了“生成诉求”的选项，已填的行也各生成一条"), required=False
    )
    version = forms.CharField(required=False, max_length=VERSION_LENGTH, widget=forms.HiddenInput)
    order = forms.CharField(required=False, max_length=LONGEST_LABEL, widget=forms.HiddenInput)

    def __init__(
        self,
        data: Mapping[str, Any] | None,
        *,
        column: Column | None,
        columns: Sequence[Column],
        facts: Sequence[Fact],
        value_counts: Mapping[str, int],
        draft: Mapping[str, Any] | None = None,
    ) -> None:
        super().__init__(data)
        self.column = column or Column(f"q{uuid4().hex[:8]}", TEXT, "")
        self.columns = columns
        self.value_counts = value_counts
        self.option_counts = Counter[str]()
        for value, row_count in value_counts.items():
            self.option_counts.update(dict.fromkeys(self.column.list_chosen_options(value), row_count))

        self.fact_labels = {fact.key: str(fact.label) for fact in facts}
        if self.column.fact:  # it may be retired, or be one that this viewer cannot choose
            self.fact_labels.setdefault(self.column.fact, self.column.title)

        self.stored_options = {str(number): option for number, option in enumerate(self.column.options)}
        self.initial = dict(draft or self._build_initial(columns.index(column) if column else len(columns)))
        self._add_column_fields([other for other in columns if other != column])
        self.lines = self._read_order()
        self._add_option_fields()

    def _build_initial(self, position: int) -> dict[str, Any]:
        column = self.column
        kind = ONE if column.kind == MANY else column.kind
        line_count = max(len(self.stored_options) + 1, BLANK_LINES)
        initial: dict[str, Any] = {
            "label": column.label,
            "kind": FACT if column.fact else kind,
            "fact": column.fact,
            "many": column.kind == MANY,
            "hidden": column.hidden,
            "secret": column.secret,
            "has_formula": bool(column.formula),
            "formula": format_formula(column, self.columns),
            "has_total": column.has_total or column.kind not in NUMBER_TYPES,
            "position": position,
            "version": compute_column_version(column),
            "order": " ".join(map(str, range(line_count))),
        }
        for line, option in (self.stored_options | _YES_NO_LINES).items():
            initial[f"option_{line}"] = option
            initial |= {f"{tick}_{line}": option in getattr(column, tick) for tick in TICKS}
        return initial

    def _add_column_fields(self, other_columns: Sequence[Column]) -> None:
        kinds = [(kind, str(label)) for kind, label in TYPE_LABELS.items() if kind != MANY]
        if self.fact_labels:
            kinds.append((FACT, _("档案信息")))
        positions = [_("最前"), *(_("在“%(column)s”之后") % {"column": other.title} for other in other_columns)]

        self.fields["label"] = TypedAnswerField(pgettext("one column", "列名"))
        self.fields["kind"] = forms.ChoiceField(label=_("类型"), choices=kinds, widget=forms.RadioSelect)
        self.fields["fact"] = forms.ChoiceField(
            label=_("档案信息"), choices=[("", ""), *self.fact_labels.items()], required=False
        )
        self.fields["position"] = forms.TypedChoiceField(
            label=_("列的位置"), choices=list(enumerate(positions)), coerce=int
        )

    def _read_text(self, name: str) -> str:
        return collapse_whitespace(str(self[name].value() or ""))

    def _read_order(self) -> list[str]:
        possible_lines = set(map(str, range(MOST_LINES)))
        sent_lines = [line for line in self._read_text("order").split() if line in possible_lines]
        return list(dict.fromkeys([*sent_lines, *self.stored_options]))

    def _read_options(self) -> dict[str, str]:
        """Return the typed options by line."""
        texts = {line: self._read_text(f"option_{line}") for line in self.lines}
        return {line: text for line, text in texts.items() if text}

    def _add_option_fields(self) -> None:
        for number, line in enumerate(self.lines, 1):
            self.fields[f"option_{line}"] = TypedAnswerField(_("选项 %(n)s") % {"n": number})
        for line in (*self.lines, *_YES_NO_LINES):
            for tick, (label, _hint) in TICKS.items():
                self.fields[f"{tick}_{line}"] = forms.BooleanField(label=label, required=False)

        options = self._read_options()
        choices = [("", ""), *options.items(), (EMPTY, _("留空"))]
        for line, option in self.stored_options.items():
            is_deleted = line not in options and option not in options.values()
            if is_deleted and (row_count := self.option_counts[option]):
                prompt = _("已填“%(option)s”的 %(n)s 行改为") % {"option": option, "n": row_count}
                self.fields[f"move_{line}"] = forms.ChoiceField(label=prompt, choices=choices, required=False)

    def _list_ticks(self, line: str) -> list[forms.BoundField]:
        return [self[f"{tick}_{line}"] for tick in TICKS]

    @property
    def option_lines(self) -> list[OptionLine]:
        """The lines of a choice."""
        option_lines = []
        for line in self.lines:
            text = self[f"option_{line}"]
            move = self[f"move_{line}"] if f"move_{line}" in self.fields else None
            row_count = self.option_counts[self.stored_options.get(line, "")]
            option_lines.append(OptionLine(line, str(text.label), row_count, self._list_ticks(line), text, move))
        return option_lines

    @property
    def yes_no_lines(self) -> list[OptionLine]:
        """The two lines of a yes-or-no column."""
        return [
            OptionLine(line, translate_wording(option), self.option_counts[option], self._list_ticks(line))
            for line, option in _YES_NO_LINES.items()
        ]

    @property
    def formula_words(self) -> list[str]:
        """The names and signs that a button puts into the formula."""
        others = [other for other in self.columns if other.key != self.column.key]
        titles = [other.title for other in others if other.kind in NUMBER_TYPES and not other.fact]
        names = [f"[{title}]" if title.isdecimal() else title for title in titles]
        return [*names, translate_wording(PREVIOUS_NAME), *FORMULA_SIGNS]

    def _read_formula(self, column: Column) -> str:
        """Return the formula of a column of numbers as it is stored, or raise `Refusal`."""
        typed = self._read_text("formula")
        if not self["has_formula"].value() or column.kind not in NUMBER_TYPES:
            return ""
        if typed and typed == format_formula(self.column, self.columns):
            return self.column.formula
        return parse_formula(typed, column, self.columns)

    def explain_refused_formula(self) -> str:
        """Return what is wrong with the formula, or ""."""
        try:
            self._read_formula(self.build_column())
        except Refusal as refusal:
            return str(refusal)
        return ""

    def build_draft(self, step: str) -> dict[str, Any]:
        """Return what was typed after a button's step: "more", "up <line>", "drop <line>", "put <word>" or none."""
        draft = {name: self[name].value() for name in self.fields}
        lines = list(self.lines)
        verb, _space, line = step.partition(" ")

        if verb == "more":
            unused_lines = [str(number) for number in range(MOST_LINES) if str(number) not in lines]
            lines += unused_lines[:BLANK_LINES]
        elif verb == "put":
            draft |= {"formula": (draft["formula"] or "=") + line, "has_formula": True}
        elif verb == "up" and line in lines[1:]:
            position = lines.index(line)
            lines.insert(position - 1, lines.pop(position))
        elif verb == "drop" and line in lines:
            draft[f"option_{line}"] = ""
            draft |= {f"{tick}_{line}": False for tick in TICKS}
        return draft | {"order": " ".join(lines)}

    def clean(self) -> dict[str, Any]:
        """Check the formula, and ask for the fact and for where the rows of a deleted option go."""
        kind = self.cleaned_data.get("kind")
        if kind == FACT and not self._read_text("fact"):
            self.add_error("fact", _("请从列表中选择。"))
        if reason := self.explain_refused_formula():
            self.add_error("formula", reason)
        if kind == ONE:
            for line in self.option_lines:
                if line.move is not None and not line.move.value():
                    self.add_error(line.move.name, _("请选择这些行改为哪个选项。"))
        return self.cleaned_data

    def build_column(self) -> Column:
        """Return the column as the form shows it, whether or not that is valid."""
        kind = self._read_text("kind")
        column = Column(
            self.column.key,
            kind=MANY if kind == ONE and self["many"].value() else kind,
            label=self._read_text("label"),
            hidden=bool(self["hidden"].value()),
            secret=kind == TEXT and bool(self["secret"].value()),
        )
        if kind == FACT:
            return self._build_fact_column(column)
        if kind in NUMBER_TYPES:
            with catch_refusal():
                column = replace(column, formula=self._read_formula(column))
            return replace(column, has_total=bool(self["has_total"].value()))

        options = {ONE: self._read_options(), YES_NO: _YES_NO_LINES}.get(kind, {})
        ticks: dict[str, Any] = {
            tick: tuple(option for line, option in options.items() if self[f"{tick}_{line}"].value()) for tick in TICKS
        }
        return replace(column, options=tuple(options.values()), **ticks)

    def _build_fact_column(self, column: Column) -> Column:
        fact = self._read_text("fact")
        if fact not in self.fact_labels:
            return replace(column, kind=TEXT)

        label = column.label or self.fact_labels[fact]
        if fact == self.column.fact:
            return replace(self.column, label=label, hidden=column.hidden)
        # The fact's own type decides which answers are valid.
        return replace(column, kind=TEXT, label=label, fact=fact)

    def _read_moves(self) -> dict[str, str]:
        """Return what each renamed or deleted option becomes. One that was only retyped on another line stays."""
        options = self._read_options()
        moves = {}
        for line, stored_option in self.stored_options.items():
            new_line = self.cleaned_data.get(f"move_{line}", line)
            if stored_option in options.values():
                continue
            if new_line == EMPTY:
                moves[stored_option] = ""
            elif new_line in options:
                moves[stored_option] = options[new_line]
        return moves

    def read_change(self) -> ColumnChange:
        """Return what a valid form asks for."""
        values = self.cleaned_data
        column = self.build_column()
        if values["kind"] == ONE and not column.options and not self.stored_options and not self.column.secret:
            # A filled column that becomes a choice has its options already.
            answers = [value for value in self.value_counts if value not in DECLINED_OR_UNSURE]
            options = tuple(value for value in answers if not find_forbidden_topic(value))
            column = replace(column, options=options, has_imported_options=bool(options))

        return ColumnChange(
            column,
            moves=self._read_moves() if values["kind"] == ONE else {},
            position=values["position"],
            version=values["version"],
            reports_filled_rows=values["reports_filled_rows"],
        )


class ColumnDeletionForm(forms.Form):
    """Whether a column's cells go for good."""

    def __init__(self, *args: Any, row_count: int) -> None:
        super().__init__(*args)
        label = _("彻底删除此列及已填的 %(n)s 行内容，不能恢复") % {"n": row_count}
        help_text = _("不应收集的信息请勾选此项。")
        self.fields["with_cells"] = forms.BooleanField(label=label, help_text=help_text, required=False)
