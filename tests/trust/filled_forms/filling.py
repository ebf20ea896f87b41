"""Filling in every field of a form without chance: each field has a row of values, and a refused one gets its next."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass, field, replace
from datetime import timedelta
from random import Random
from typing import Any

from tests.simulation.files import Upload
from tests.simulation.filling import LATER_DAY, ROW, Typist, Values
from tests.simulation.pages import Field, Form, name_route
from tests.simulation.sending import Press
from tests.trust.filled_forms.town import RESIDENTS, Town
from tests.trust.filled_forms.typed_values import find_typed_values

TURNS = 3  # values that are tried in one field
ROW_KEY = re.compile(r"[0-9a-f-]{32,}|[0-9]+")
NAME_LABEL = re.compile(r"(人|人员|者|姓名|名单|老师|居民|户主|承租方|调解员|成员|帮扶对象|服务对象)(（.*）)?( 选填)?$")
SAMPLE_RESIDENTS = ("王桂芳", "李志强")  # they have the cards, pairs and hours that some forms ask for


def name_column(form_field: Field) -> str:
    """Return a name that a field shares with those of the other rows of its table."""
    return ROW_KEY.sub("N", form_field.name)


def list_fillable_fields(form: Form) -> list[Field]:
    """Return the fields that a user can change; of a table's like rows, only the first."""
    fields: dict[str, Field] = {}
    for form_field in form.visible_fields:
        is_row = ROW.search(form_field.name) or re.search(r"[0-9a-f]{8}", form_field.name)
        fills_sheet = form_field.kind == "file" and any("extend" in button.values for button in form.buttons)
        if "readonly" not in form_field.element.attrib and not fills_sheet:
            key = name_column(form_field) if is_row and not form_field.is_required else form_field.name
            fields.setdefault(key, form_field)
    return list(fields.values())


@dataclass
class SteadyTypist(Typist):
    """Somebody at one field, who types the value of her `turn`. Her dice only spell marks, names and numbers."""

    turn: int = 0
    position: int = 0  # of the field in its form, so that two fields get different people, days and numbers
    has_typed_name: bool = False

    def pick(self, values: Sequence[str]) -> str:
        return values[self.turn % len(values)]

    def _choose_options(self, field: Field) -> list[str]:
        values = [value for value in field.options if value]
        if not values:
            return []
        if field.kind == "checkbox":
            return [values, values[:1], values[-1:]][self.turn % TURNS]

        preselected = [value for value in field.values if value]
        return [self.pick(list(dict.fromkeys([*preselected, *values])))]

    def _choose_day(self, field: Field) -> str:
        is_later = LATER_DAY.search(f"{name_route(self.form.url)} {field.name} {field.label}")
        offsets = (9 + self.position, 0, -2) if is_later else (-2, 0, 9 + self.position)
        days = [str(self.community.today + timedelta(days=offset)) for offset in offsets]
        endings = {"date": days, "datetime-local": [f"{day}T08:30" for day in days], "month": ["2026-11", "2026-12"]}
        return self.pick(list(dict.fromkeys([*filter(None, field.values), *endings[field.kind]])))

    def _choose_number(self, field: Field) -> str:
        if re.search("year$|年份|年度", f"{field.label} {field.name}"):
            numbers = [self.community.today.year, self.community.today.year - 1]
        else:
            least = int(float(field.element.get("min", 0)))
            most = int(float(field.element.get("max", 10_000)))
            raised_presets = [int(value) + 1 for value in field.values if value.isdigit()]
            numbers = [min(most, max(least, number)) for number in (*raised_presets, 2, 1, least + 3, most - 1)]
        return self.pick(list(dict.fromkeys([*filter(None, field.values), *map(str, numbers)])))

    def type_resident(self) -> str:
        self.has_typed_name = True
        return self.pick([RESIDENTS[self.position % len(RESIDENTS)], *SAMPLE_RESIDENTS])

    def type_residents(self) -> str:
        self.has_typed_name = True
        return self.pick(["\n".join(RESIDENTS), *SAMPLE_RESIDENTS])

    def type_any_name(self) -> str:
        return self.type_resident()

    def type_known_code(self) -> str:
        return self.type_resident()


@dataclass(frozen=True)
class Filling:
    """What is typed into a form and into the questions that follow it, by the name of the field."""

    press: str
    seed: str
    turns: Counter[str] = field(default_factory=Counter)
    untouched: frozenset[str] = frozenset()
    fixed: Values = field(default_factory=dict)
    blind_steps: int = 0  # taken after refusals that named no field

    def advance(self, *names: str) -> Filling:
        return replace(self, turns=self.turns + Counter(names))

    def leave(self, *names: str) -> Filling:
        return replace(self, untouched=self.untouched | set(names))

    def take_up(self, *names: str) -> Filling:
        turns = Counter({name: turn for name, turn in self.turns.items() if name not in names})
        return replace(self, untouched=self.untouched - set(names), turns=turns)

    def fix(self, name: str, values: list[str]) -> Filling:
        return replace(self.take_up(name), fixed=self.fixed | {name: values})

    def _build_typist(self, town: Town, form: Form, form_field: Field) -> SteadyTypist:
        turn = self.turns[form_field.name]
        town.dice = Random(f"{self.seed} {form_field.name} {turn}")
        return SteadyTypist(town, form, 1, turn, list(form.fields).index(form_field.name))

    def choose_values(self, town: Town, form: Form, form_field: Field) -> list[Any]:
        if form_field.name in self.fixed:
            return self.fixed[form_field.name]

        typist = self._build_typist(town, form, form_field)
        if texts := find_typed_values(self.press, form_field, town.typed_values):
            text = typist.pick(texts)
            return [Upload("名单.csv", text.encode()) if form_field.kind == "file" else text]
        return typist.choose_values(form_field)

    def fill(self, town: Town, form: Form, fields: list[Field]) -> Values:
        filled_fields = [form_field for form_field in fields if form_field.name not in self.untouched]
        return {form_field.name: self.choose_values(town, form, form_field) for form_field in filled_fields}

    def find_dead_values(self, town: Town, form: Form, form_field: Field, name: str) -> list[str]:
        """Return the values that name the dead resident, if a field takes a name or offers her."""
        if form_field.kind not in {"text", "textarea"}:
            return [value for value, label in form_field.options.items() if name in label]

        typist = self._build_typist(town, form, form_field)
        typist.choose_values(form_field)
        typed_text = "".join(self.choose_values(town, form, form_field))
        is_given_name = any(resident in typed_text for resident in RESIDENTS)
        takes_name = typist.has_typed_name or is_given_name or NAME_LABEL.search(form_field.label)
        return [name] if takes_name else []


@dataclass
class Sending:
    """A form with the questions and previews that followed it."""

    filling: Filling
    presses: list[Press] = field(default_factory=list)

    @property
    def last(self) -> Press:
        return self.presses[-1]

    @property
    def has_stored(self) -> bool:
        is_redirected = self.last.answer.status == 302
        return bool(self.last.writes) and (self.last.is_accepted or is_redirected)

    @property
    def is_refused(self) -> bool:
        return bool(self.last.answer.errors) or self.last.answer.status >= 400

    @property
    def refusal(self) -> str:
        answer = self.last.answer
        return " ".join(answer.errors + answer.warnings) or f"{answer.status}, and nothing was written"

    def find_values(self, name: str) -> list[Any]:
        """Return what was last sent in a field, without the empty values."""
        presses = (press for press in reversed(self.presses) if name in press.form.fields)
        return next(([value for value in press.values.get(name, []) if value] for press in presses), [])

    def list_fields(self) -> list[tuple[Press, Field]]:
        """Return each field with the press at which it was first shown."""
        fields: dict[str, tuple[Press, Field]] = {}
        for press in self.presses:
            for form_field in list_fillable_fields(press.form):
                is_spare_row = press is not self.presses[0] and press.page.errors and not form_field.options
                if not is_spare_row:
                    fields.setdefault(form_field.name, (press, form_field))
        return list(fields.values())
