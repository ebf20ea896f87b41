"""Filling in a form from its HTML alone, and mending what the page then refuses."""

from __future__ import annotations

import re
import string
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from datetime import timedelta
from operator import methodcaller
from random import Random

from tests.simulation.community import Community
from tests.simulation.files import Upload, build_upload
from tests.simulation.pages import TEXT_KINDS, Field, Form, name_route

Values = dict[str, list[str] | list[Upload]]
# A marked text is typed once in a life, so wherever its mark turns up, it came from that field.
MARK = re.compile(r"qz[a-z]{6}")
ROW = re.compile(r"[-_](\d{1,2})$")
SUBJECTS = ("路灯", "电梯", "花坛", "合唱", "停车", "食堂")
SURNAMES = "林罗梁宋唐董袁邓"
GIVEN_NAMES = "琳瑶璇瑾珂玥琦珊岚峻崧屹澜沁涵淳"
LATER_DAY = re.compile(
    r"due|until|ends|close|last_|expire|follow|perform_by|starts_at|culture:new|timebank:plan|sharing:"
    r"|期限|时限|截止|结束|计划|预计|到期|下次|有效"
)


def make_mark(dice: Random) -> str:
    return "qz" + "".join(dice.choices(string.ascii_lowercase, k=6))


def make_name(dice: Random) -> str:
    return dice.choice(SURNAMES) + "".join(dice.sample(GIVEN_NAMES, 2))


def make_phone(dice: Random) -> str:
    return f"139{dice.randrange(10**8):08}"


def make_door(dice: Random) -> str:
    index = dice.randrange(12)
    return f"{1 + index % 2}幢{101 + index}"


@dataclass
class Typist:
    """Somebody at a form. `thoroughness` is the chance that she fills in a field that she may leave alone."""

    community: Community
    form: Form
    thoroughness: float

    @property
    def dice(self) -> Random:
        return self.community.dice

    def pick(self, values: Sequence[str]) -> str:
        """Return one of several values that would all do."""
        return self.dice.choice(values)

    def fill_form(self) -> Values:
        """Return the values that she changes on a fresh form."""
        typed: Values = {}
        for field in self.form.visible_fields:
            is_missing = field.is_required and not any(field.values)
            if is_missing or self.dice.random() < self._compute_chance(field):
                typed[field.name] = self.choose_values(field)
        return typed

    def _compute_chance(self, field: Field) -> float:
        row = ROW.search(field.name)
        if row and not any(field.values):
            return 0.8 if int(row[1]) <= 1 else 0  # of a table with many empty rows she fills the first
        if any(field.values) or field.element.xpath("ancestor::details[not(@open)]"):
            return self.thoroughness / 4
        if field.kind in {"checkbox", "radio"} and len(self.form.visible_fields) <= 3:
            return 0.7  # on so short a form, the box is what it is about
        return self.thoroughness

    def mend_form(self, earlier: Values, *, is_question: bool) -> Values:
        """Return the values that she changes on a form that came back; `earlier` are those she has typed so far."""
        fields = self.form.visible_fields
        refused_fields = [field for field in fields if field.is_refused]
        typed: Values = {field.name: earlier[field.name] for field in fields if _is_lost_file(field, earlier)}

        for field in fields:
            is_new_choice = field.options and not field.values and field.name not in earlier
            if field.name == "confirmations" or (is_new_choice and (field.is_required or field.name.endswith("_is"))):
                typed[field.name] = self.choose_values(field)
        if is_question and not any(field.options for field in refused_fields):
            return typed

        for field in refused_fields:
            typed[field.name] = self._mend_field(field)
        if not refused_fields:  # the page names no field, so she takes out some things and tries others
            optional_names = [field.name for field in fields if field.name in earlier and field.is_optional]
            typed |= {name: [] for name in optional_names if name not in typed and self.dice.random() < 0.5}
            typed |= self.fill_form()
        return typed

    def _mend_field(self, field: Field) -> list[str] | list[Upload]:
        if not any(field.values):
            return self.choose_values(field)
        if field.is_optional and self.dice.random() < 0.7:
            return []
        if field.kind in TEXT_KINDS and not field.names_person and self.dice.random() < 0.5:
            return [self.dice.choice(GUESSES)(self)]
        return self.choose_values(field)

    def choose_values(self, field: Field) -> list[str] | list[Upload]:
        if field.kind == "file":
            return [build_upload(field, name_route(self.form.url), self.community)]
        if field.options or field.kind == "select":
            return self._choose_options(field)
        if field.kind in {"date", "datetime-local", "month"}:
            return [self._choose_day(field)]
        if field.kind == "time":
            return ["16:00" if "end" in field.name or "until" in field.name else "14:00"]
        return [self._choose_text(field)]

    def _choose_text(self, field: Field) -> str:
        if field.names_person or "data-names" in field.element.attrib:
            return self.type_resident()
        if suggestions := field.element.xpath("//datalist[@id=$id]/option/@value", id=field.element.get("list", "")):
            return str(self.pick(suggestions))

        description = f"{name_route(self.form.url)} {field.name} {field.label}"
        type_text = next((hint for pattern, hint in HINTS if re.search(pattern, description)), None)
        wants_digits = field.element.get("inputmode") in {"numeric", "decimal"}
        if field.kind == "number" or (wants_digits and type_text is None):
            return self._choose_number(field)
        return type_text(self) if type_text else self.type_words()

    def _choose_options(self, field: Field) -> list[str]:
        values = [value for value in field.options if value]
        if not values:
            return []
        if field.kind == "checkbox":
            return values if self.dice.random() < 0.5 else [self.dice.choice(values)]
        return [values[0] if self.dice.random() < 0.4 else self.dice.choice(values)]

    def _choose_day(self, field: Field) -> str:
        later_chance = 0.9 if LATER_DAY.search(f"{name_route(self.form.url)} {field.name} {field.label}") else 0.25
        if self.dice.random() < later_chance:
            days = self.dice.choice([1, 2, 5, 12, 25])
        else:
            days = -self.dice.choice([0, 0, 1, 3, 20])

        day = str(self.community.today + timedelta(days=days))
        return {"date": day, "datetime-local": f"{day}T08:30", "month": day[:7]}[field.kind]

    def _choose_number(self, field: Field) -> str:
        if re.search("year$|年份|年度", f"{field.label} {field.name}"):
            return str(self.community.today.year)

        least = int(float(field.element.get("min", 0)))
        most = int(float(field.element.get("max", 10_000)))
        return str(min(most, max(least, self.dice.choice([0, 1, 1, 2, 3, 5, 30, 60]))))

    def type_words(self) -> str:
        return self.dice.choice(SUBJECTS) + make_mark(self.dice)

    def type_resident(self) -> str:
        account = self.community.account
        if name_route(self.form.url).startswith(("people:", "access:")):
            return self.dice.choice(account.residents)  # these forms change records, which is left to life events
        if account.deaths and self.dice.random() < 0.15:
            return self.dice.choice(account.deaths).name

        # The first few do most, so that one person's records meet each other.
        regulars = account.residents[:6] + account.spare_residents[:2]
        return self.dice.choice(regulars if self.dice.random() < 0.7 else account.residents)

    def type_residents(self) -> str:
        names = self.community.account.residents[: self.dice.choice([2, 6, 12, 30])]
        return "\n".join(dict.fromkeys([*names, self.type_resident()]))

    def type_any_name(self) -> str:
        return self.type_resident() if self.dice.random() < 0.7 else make_name(self.dice)

    def type_reference_number(self) -> str:
        return self.pick(self.community.account.numbers or ["GH-2026-000001-2"])

    def type_new_code(self) -> str:
        code = f"B{self.dice.randrange(1000, 10_000)}"
        self.community.account.codes.append(code)
        return code

    def type_known_code(self) -> str:
        codes = self.community.account.codes
        return self.dice.choice(codes) if codes and self.dice.random() < 0.6 else self.type_resident()


def _is_lost_file(field: Field, earlier: Values) -> bool:
    return field.kind == "file" and field.name in earlier


def _type_one_of(*texts: str) -> Callable[[Typist], str]:
    return lambda typist: typist.pick(texts)


# The first pattern that is found in "route name label" says what a field wants. Any other field gets marked words.
HINTS: tuple[tuple[str, Callable[[Typist], str]], ...] = (
    (r"phone|mobile|电话|手机", lambda typist: make_phone(typist.dice)),
    (r"email|邮箱", _type_one_of("office@example.org")),
    (r" (pin|password\w*|new\w* 新密码|secret) ", _type_one_of("739184", "guihua-kai-2026")),
    (r"身份证", _type_one_of("330106194403081228", "")),
    (r"birth_year", _type_one_of("1948", "1975", "2015-06-01")),
    (r" (\w+_)?door(-\d+)? ", lambda typist: make_door(typist.dice)),
    (r" (names|sheet|helpers|pasted|\w+-names) |名单", methodcaller("type_residents")),
    (r"people:add name|display_name|username", lambda typist: make_name(typist.dice)),
    (
        r" (who|for_whom|teacher|mediator|keepers?|chair|mover|seconder|helper|recipient)(-\d+)? ",
        methodcaller("type_resident"),
    ),
    (r"姓名|来电人|您的称呼", methodcaller("type_any_name")),
    (r" barcode | ticket |资产编号", methodcaller("type_new_code")),
    (r"sharing:\w+ code ", methodcaller("type_known_code")),
    (r" isbn ", _type_one_of("9787020002207", "9787530216781")),
    (r"编号| (about|because|matters?) (?!说明)", methodcaller("type_reference_number")),
    (r" (code|mark) ", lambda typist: "".join(typist.dice.choices("CDEFJKLM", k=3))),
    (r" options ", _type_one_of("食堂\n活动室\n药店")),
    (r" questions ", _type_one_of("1. 最需要什么？\nA.食堂 B.活动室\n2. 其他建议")),
    (r" points ", _type_one_of("120.003,30.0", "120.012,30.0", "1幢")),
    (r" lat ", _type_one_of("30.0")),
    (r" lon ", _type_one_of("120.005")),
    (r"开放时间|服务时间", _type_one_of("周一至周五 8:30-17:00")),
    (r"（元）|金额|收益| (fen|reserve|welfare|yearly) ", _type_one_of("100", "300", "1200")),
    (r"面积|份额|时长|小时", _type_one_of("1", "2", "60")),
    (r" year |年份", _type_one_of("2026")),
    (r"比例", _type_one_of("1/2", "2/3")),
    (r" (day|on|\w+_on)(-\d+)? ", lambda typist: str(typist.community.today)),
    (r" began(-\d+)? ", _type_one_of("08:00")),
    (r" rise ", _type_one_of("每年3%")),
    (r" call_number ", _type_one_of("I247.5")),
    (r"nearby:maps where", _type_one_of("120.01,30.0")),
    (r"surveys:\w+ (age|q\d+)\S* ", _type_one_of("1", "2")),
    (r"takedown\S* \w*words?", _type_one_of(*SUBJECTS)),
    (r"name_en|title_en", lambda typist: make_mark(typist.dice)),
)
# What she tries when a text was refused.
GUESSES: tuple[Callable[[Typist], str], ...] = (
    Typist.type_words,
    Typist.type_resident,
    Typist.type_reference_number,
    _type_one_of("1", "2", "10"),
)
