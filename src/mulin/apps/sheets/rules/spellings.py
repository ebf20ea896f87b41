"""Formatting values as a form wants them, judging by its drop-downs, code lists, notes and example row."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date
from decimal import Decimal

from mulin.apps.sheets.rules.setup import Assignment, Slot
from mulin.core.people import phone
from mulin.core.typed import normalize_input

_CODE_FIRST = re.compile(r"[(\[]?[0-9a-z]{1,12}(?:[-._:=、)\]|]+|(?=[^\x00-\x7f]))(.+)")
_CODE_LAST = re.compile(r"(.+?)[-:=(\[][0-9a-z]{1,12}[)\]]?")
_ENDING = re.compile("(?<=.)(?:社区居委会|居委会|村委会|社区|人员|对象|家庭|户口|户籍|[族户性人])$")
_NUMERALS = {word: str(number) for number, word in enumerate("一二三四五六七八九", 1)}
_SAID = re.compile(r"""(?:写|填)[成为作]?\s*[“"‘「]([^”"’」]{1,8})[”"’」]""")
_DAY = re.compile(r"(\d{4})[-./年]?(?:(\d{1,2})[-./月]?(?:(\d{1,2})日?)?)?")
_NUMBER = re.compile(r"(?:0|[1-9]\d{0,8})(?:\.\d{0,1}[1-9])?")
# The import reads these as a relation or a kind of 户籍, but they say more than the roll knows.
_NARROWER = re.compile(
    "[长次三养继][子女]|独生.|妻(?:子)?|丈?夫|[兄弟姐妹哥]{1,2}|外?祖[父母]|租客|保姆|.在.不在|人户一致|外籍"
)
YES = ("是", "有", "√", "✓", "y", "yes")
NO = ("否", "无", "×", "n", "no")


@dataclass(frozen=True)
class Word:
    """A value that forms spell in several ways. `label` is the roll's spelling."""

    label: str
    spellings: tuple[str, ...] = ()


@dataclass(frozen=True)
class NotRecorded:
    """A detail that does not exist because the resident lacks the mark; written as the form's "none"."""


Value = str | int | bool | date | Word | tuple[Word, ...] | NotRecorded | None
Written = str | int | Decimal | bool | date | list[str] | None


@dataclass(frozen=True)
class Spelt:
    """A value to write. `word` is the roll's value if it needs a code; `asks` is true until confirmed."""

    value: Written
    word: str = ""
    asks: bool = False


def _simplify(text: str) -> str:
    return "".join(normalize_input(text).casefold().split())


def strip_code(choice: str) -> str:
    """Return a code list's entry without its code.

    >>> [strip_code(one) for one in ("2-女", "01 汉族", "户主(02)", "1级", "女")]
    ['女', '汉族', '户主', '1级', '女']
    """
    text = _simplify(choice)
    found = _CODE_FIRST.fullmatch(text) or _CODE_LAST.fullmatch(text)
    return found[1] if found and not re.fullmatch(r"\d+[级岁类人]", text) else text


def _loosen(text: str) -> str:
    return "".join(_NUMERALS.get(sign, sign) for sign in _ENDING.sub("", text).removeprefix("第"))


def find_choice(word: Word, choices: Sequence[str]) -> str | None:
    """Return the single choice that means a word, or None. 其他 never stands in for a missing word.

    >>> find_choice(Word("低保"), ["低保户", "特困户"]), find_choice(Word("孙"), ["01-户主", "99-其他"])
    ('低保户', None)
    """
    words = [_simplify(one) for one in (word.label, *(one for one in word.spellings if not _NARROWER.fullmatch(one)))]
    entries = {choice: strip_code(choice) for choice in choices}
    # Exact label first, then other spellings, then a loose match. An ambiguous level gives no match at all.
    for wanted, compare in (([words[0]], str), (words, str), (words, _loosen)):
        forms = {compare(one) for one in wanted}
        if found := [choice for choice, text in entries.items() if compare(text) in forms]:
            return found[0] if len(found) == 1 else None
    return None


def is_coded_by_example(slot: Slot) -> bool:
    """Return whether the example row shows a code although the form has no code list."""
    example = _simplify(str(slot.column.example)) if slot.column and slot.column.example is not None else ""
    return not slot.choices and bool(example) and (example.isdigit() or strip_code(example) != example)


def _spell_word(word: Word, slot: Slot, assignment: Assignment, notes: str) -> Spelt:
    if word.label in assignment.codes and (code := assignment.codes[word.label]) in (*(slot.choices or [code]), ""):
        return Spelt(code or None, word.label)
    example = str(slot.column.example or "") if slot.column else ""
    if slot.choices or is_coded_by_example(slot):
        found = find_choice(word, slot.choices or [example])
        plainly = found == word.label and not (slot.column and found in slot.column.codes)
        return Spelt(found) if plainly else Spelt(found, word.label, asks=True)
    said = [*_SAID.findall(f"{slot.hint} {notes}"), *([example] if example else [])]
    return Spelt(
        next(
            (one for one in said if one in word.spellings and not _NARROWER.fullmatch(one) and word.label not in said),
            word.label,
        )
    )


def _spell_truth(slot: Slot, assignment: Assignment, title: str, *, value: bool) -> Spelt:
    if slot.column and slot.column.tick:
        return Spelt(value)
    word = Word("是", (*YES, title)) if value else Word("否", (*NO, f"非{title}"))
    return _spell_word(word, slot, assignment, "")


def _spell_marks(words: tuple[Word, ...], slot: Slot, assignment: Assignment) -> Spelt:
    if not slot.choices:
        return Spelt("、".join(word.label for word in words) or None)
    if slot.blank and slot.blank.kind == "boxes":
        return Spelt([choice for word in words if (choice := find_choice(word, slot.choices))] or None)
    fitting = [word for word in words if find_choice(word, slot.choices)] or list(words)
    if not fitting:
        return Spelt(None)
    # A cell holds one entry; which of several marks it names is for the worker to say.
    word = fitting[0] if len(fitting) == 1 else Word("、".join(word.label for word in fitting))
    return _spell_word(word, slot, assignment, "")


def spell(value: Value, slot: Slot, assignment: Assignment, *, title: str = "", notes: str = "") -> Spelt:
    """Format a value as a slot expects. `title` names the fact, for lists that offer 党员 instead of 是."""
    if isinstance(value, bool):
        spelt = _spell_truth(slot, assignment, title, value=value)
    elif isinstance(value, Word):
        spelt = _spell_word(value, slot, assignment, notes)
    elif isinstance(value, tuple):
        spelt = _spell_marks(value, slot, assignment)
    else:
        return Spelt(None if isinstance(value, NotRecorded) or value == "" else value)
    if slot.blank and slot.blank.kind == "boxes" and isinstance(spelt.value, str):
        return Spelt([spelt.value], spelt.word, spelt.asks)
    return spelt


def read_typed(text: str) -> str | Decimal | None:
    """Parse typed text as a number, so that sums include it; texts like 007 and 1940.10 stay texts."""
    return Decimal(text) if _NUMBER.fullmatch(text) else text or None


def mask(key: str, value: Value) -> Value:
    """Mask an identity number, phone number, address or birth date for public display.

    >>> mask("id_number", "990101193503080124"), mask("address", "桂花新村1幢101室")
    ('990101********0124', '桂花新村1幢***室')
    """
    if isinstance(value, date) and key == "birth_date":
        return f"{value.year}年"
    if not isinstance(value, str) or not value:
        return value
    if key == "id_number":
        return value[:6] + "*" * (len(value) - 10) + value[-4:]
    if key in {"address", "hukou_address", "door"}:
        return re.sub(r"[0-9A-Za-z-]+(?=\D*$)", "***", value)
    return phone.mask_phone(value) if key == "phone" else "***"


def fits_mask(masked: str, whole: str) -> bool:
    """Return whether a text masked with asterisks could stand for a full text.

    >>> fits_mask("990101********0248", "990101194607010248"), fits_mask("顾*珍", "顾秀英")
    (True, False)
    """
    first, *middle, last = re.split(r"[*×]+|x{2,}", _simplify(masked) + "*" * (not is_masked(masked)))
    text = _simplify(whole)
    return text.startswith(first) and text.endswith(last) and all(part in text for part in middle)


def is_masked(text: str) -> bool:
    """Return whether part of a text is masked with asterisks or crosses."""
    return re.search(r"[*×]|x{2,}", _simplify(text)) is not None


def agrees(theirs: object, ours: object, key: str = "") -> bool:
    """Return whether a pre-filled cell means the same as the roll's value, however it is spelt."""
    if isinstance(ours, bool):
        return strip_code(str(theirs)) in (YES if ours else NO)
    if isinstance(ours, date):
        found = _DAY.match(_simplify(str(theirs)))
        parts = zip(found.groups(), (ours.year, ours.month, ours.day), strict=True) if found else None
        return parts is not None and all(part is None or int(part) == own for part, own in parts)
    one, other = _simplify(str(theirs)), _simplify(str(ours))
    if is_masked(one):
        return fits_mask(one, other)
    if key == "phone":
        return phone.extract_phone_digits(one) == phone.extract_phone_digits(other)
    if key in {"address", "door", "building"}:
        return is_same_door(one, other)
    return _loosen(strip_code(one)) == _loosen(strip_code(other))


def is_same_door(theirs: str, ours: str) -> bool:
    """Return whether two addresses end in the same numbers and do not name different compounds.

    >>> is_same_door("3-301", "桂花新村3幢301"), is_same_door("北院3栋301室", "桂花新村3幢301")
    (True, False)
    """
    one, other = (re.findall(r"\d+", normalize_input(text)) for text in (theirs, ours))
    shorter = min(len(one), len(other))
    first, second = (re.split(r"\d", _simplify(text))[0] for text in (theirs, ours))
    if not shorter:
        return _simplify(theirs) == _simplify(ours)
    same_compound = first.endswith(second) or second.endswith(first)
    return (shorter > 1 or len(one) == len(other)) and one[-shorter:] == other[-shorter:] and same_compound
