"""Formatting values as a form wants them, judging by its drop-downs, code lists and example row.

The values come from the roll, which is the community's own list of residents. A `Slot` is the place to fill in: a
`column` of a table, or a single `blank`, which may be a set of boxes to tick.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date
from decimal import Decimal

from mulin.apps.sheets.rules.setup import Slot, SlotAssignment
from mulin.core.parsing import normalize_input
from mulin.core.parsing.masks import is_masked, matches_masked_text
from mulin.core.people.rules import phone

_CODE_FIRST = re.compile(r"[(\[]?[0-9a-z]{1,12}(?:[-._:=、)\]|]+|(?=[^\x00-\x7f]))(.+)")  # 2-女; the group is 女
_CODE_LAST = re.compile(r"(.+?)[-:=(\[][0-9a-z]{1,12}[)\]]?")  # 户主(02); the group is 户主
_GENERIC_ENDING = re.compile("(?<=.)(?:社区居委会|居委会|村委会|社区|人员|对象|家庭|户口|户籍|[族户性人])$")
_NUMERALS = {word: str(number) for number, word in enumerate("一二三四五六七八九", 1)}
# 1946, 1946-07 or 1946年7月1日; the groups are the year, the month and the day.
_FULL_OR_PARTIAL_DATE = re.compile(r"(\d{4})[-./年]?(?:(\d{1,2})[-./月]?(?:(\d{1,2})日?)?)?")
_PLAIN_NUMBER = re.compile(r"(?:0|[1-9]\d{0,8})(?:\.\d{0,1}[1-9])?")  # 12 or 12.5, but no leading or trailing zero
# 12 to 30 digits, perhaps with spaces; the groups are the first four, the middle and the last four.
_ACCOUNT_NUMBER = re.compile(r"(?<![\d*])(\d{4})((?: ?\d){4,22}?) ?((?:\d ?){3}\d)(?! ?\d)")
# Some of a word's spellings are more specific than the word. For example, 长子 (eldest son) is a spelling of "son", but
# the roll does not know whether a son is the eldest. Such a spelling is therefore never written into a form.
_NARROWER_SPELLING = re.compile(
    "[长次三养继][子女]|独生.|妻(?:子)?|丈?夫|[兄弟姐妹哥]{1,2}|外?祖[父母]|租客|保姆|.在.不在|人户一致|外籍"
)
YES = ("是", "有", "√", "✓", "y", "yes")
NO = ("否", "无", "×", "n", "no")


@dataclass(frozen=True)
class Word:
    """A value that forms spell in several ways. `label` is the roll's spelling."""

    label: str
    spellings: tuple[str, ...] = ()
    precise: tuple[str, ...] = ()  # narrower words that are true of this resident, such as 妻 for 配偶


@dataclass(frozen=True)
class NotRecorded:
    """A detail of a status, such as disability, that the resident does not have; written as the form's "none"."""


Value = str | int | Decimal | bool | date | Word | tuple[Word, ...] | NotRecorded | None
WrittenValue = str | int | Decimal | bool | date | list[str] | None


@dataclass(frozen=True)
class FormattedValue:
    """A value to write into a form.

    If `value` is the form's code or choice for a word of the roll, `word` is that word's label, such as 女 for the
    value "2-女". With `needs_confirmation`, a worker has yet to approve the value, or to supply it if it is None.
    """

    value: WrittenValue
    word: str = ""
    needs_confirmation: bool = False

    @property
    def code(self) -> str:
        """Return what stands for the word; of boxes to tick, one word ticks exactly one."""
        return self.value[0] if isinstance(self.value, list) else str(self.value or "")


def _normalize_text(text: str) -> str:
    return "".join(normalize_input(text).casefold().split())


def strip_choice_code(choice: str) -> str:
    """Return a code list's entry without its code.

    >>> [strip_choice_code(one) for one in ("2-女", "01 汉族", "户主(02)", "1级", "女")]
    ['女', '汉族', '户主', '1级', '女']
    """
    text = _normalize_text(choice)
    match = _CODE_FIRST.fullmatch(text) or _CODE_LAST.fullmatch(text)
    is_figure_with_unit = re.fullmatch(r"\d+[级岁类人]", text)
    if match and not is_figure_with_unit:
        return match[1]
    return text


def _normalize_for_loose_match(text: str) -> str:
    stem = _GENERIC_ENDING.sub("", text).removeprefix("第")
    return "".join(_NUMERALS.get(character, character) for character in stem)


def find_matching_choice(word: Word, choices: Sequence[str]) -> str | None:
    """Return the one drop-down choice that means a value, or None; 其他 (other) is never used as a fallback.

    >>> find_matching_choice(Word("低保"), ["低保户", "特困户"])
    '低保户'
    >>> find_matching_choice(Word("孙"), ["01-户主", "99-其他"]) is None
    True
    """
    spellings = [spelling for spelling in word.spellings if not _NARROWER_SPELLING.fullmatch(spelling)]
    words = [_normalize_text(spelling) for spelling in (word.label, *spellings)]
    exact_label = words[0]
    entries = {choice: strip_choice_code(choice) for choice in choices}

    # The first way of matching that finds anything decides; if it finds several choices, there is no match at all.
    matches = [choice for choice, text in entries.items() if text == exact_label]
    if not matches:
        matches = [choice for choice, text in entries.items() if text in words]
    if not matches:
        loose_words = {_normalize_for_loose_match(wanted_word) for wanted_word in words}
        matches = [choice for choice, text in entries.items() if _normalize_for_loose_match(text) in loose_words]
    if not matches:
        matches = [choice for choice, text in entries.items() if set(words) & set(text.split("/"))]  # 户主/本人
    return matches[0] if len(matches) == 1 else None


def _refine_word(word: Word, choices: Sequence[str]) -> Word:
    """Return a more precise word if the choices divide this one, as 重度残疾 and 一般残疾 divide 残疾."""
    if not word.precise or find_matching_choice(word, choices):
        return word

    precise_words = [Word(label) for label in word.precise]
    is_divided = sum(word.label in choice for choice in choices) > 1
    offered_words = (precise for precise in precise_words if find_matching_choice(precise, choices))
    return next(offered_words, precise_words[0] if is_divided else word)


def has_code_in_example_row(slot: Slot) -> bool:
    """Return whether the example row shows a code although the form has no code list."""
    if slot.choices or not slot.column or slot.column.example is None:
        return False

    example = _normalize_text(str(slot.column.example))
    return example.isdigit() or strip_choice_code(example) != example


def _format_choice_value_for_form(word: Word, slot: Slot, assignment: SlotAssignment) -> FormattedValue:
    """Write a value as the code that a worker has confirmed, else as one of the form's choices, else in words."""
    # `assignment.codes` holds what a worker has confirmed for this field, by the word's label.
    if word.label in assignment.codes:
        code = assignment.codes[word.label]
        is_still_offered = not slot.choices or code in (*slot.choices, "")  # "" leaves the cell empty
        if is_still_offered:
            return FormattedValue(code or None, word=word.label)

    example = str(slot.column.example or "") if slot.column else ""
    if slot.choices or has_code_in_example_row(slot):
        # A form without a list may still show one code, such as 2-女, in its example row. That is then the only choice.
        return _propose_choice(word, slot, choices=slot.choices or [example])

    # A word with other spellings is one of few, so the page can offer to write each of them differently.
    follows_example = example and example in word.spellings and not _NARROWER_SPELLING.fullmatch(example)
    return FormattedValue(example if follows_example else word.label, word=word.label if word.spellings else "")


def _propose_choice(word: Word, slot: Slot, choices: Sequence[str]) -> FormattedValue:
    """Return the choice that means a word, or None; a worker must confirm it unless the cell will show that word."""
    choice = find_matching_choice(word, choices)
    # A heading may print a key such as "1.男 2.女" (`column.codes`). The workbook's writer later turns 女 into 2.
    will_be_written_as_code = slot.column and choice in slot.column.codes
    if choice == word.label and not will_be_written_as_code:
        return FormattedValue(choice)
    return FormattedValue(choice, word=word.label, needs_confirmation=True)


def _format_yes_no(slot: Slot, assignment: SlotAssignment, title: str, *, value: bool) -> FormattedValue:
    if slot.column and slot.column.tick:
        return FormattedValue(value)
    word = Word("是", (*YES, title)) if value else Word("否", (*NO, f"非{title}"))
    return _format_choice_value_for_form(word, slot, assignment)


def _format_resident_status_flags(words: tuple[Word, ...], slot: Slot, assignment: SlotAssignment) -> FormattedValue:
    """Write a resident's marks, such as 低保 and 残疾, as a list in words, as ticked boxes, or as one choice."""
    if not slot.choices:
        return FormattedValue("、".join(word.label for word in words) or None)

    if slot.blank and slot.blank.kind == "boxes":
        ticked_choices = [choice for word in words if (choice := find_matching_choice(word, slot.choices))]
        return FormattedValue(ticked_choices or None)

    # Marks that the form does not offer are left out. If it offers none of them, all are kept for a worker to map.
    offered_words = [word for word in words if find_matching_choice(word, slot.choices)]
    words_to_write = offered_words or list(words)
    if not words_to_write:
        return FormattedValue(None)

    # A cell holds only one choice. Several marks are therefore joined into one word, such as 低保、残疾, so that a
    # worker is asked which choice stands for that combination.
    word = words_to_write[0] if len(words_to_write) == 1 else Word("、".join(word.label for word in words_to_write))
    return _format_choice_value_for_form(word, slot, assignment)


def format_value_for_form_field(
    value: Value, slot: Slot, assignment: SlotAssignment, *, title: str = ""
) -> FormattedValue:
    """Format a value as a form field expects; `title` serves lists that offer "Party member" instead of "yes"."""
    if isinstance(value, bool):
        formatted = _format_yes_no(slot, assignment, title, value=value)
    elif isinstance(value, Word):
        formatted = _format_choice_value_for_form(_refine_word(value, slot.choices), slot, assignment)
    elif isinstance(value, tuple):
        words = tuple(_refine_word(word, slot.choices) for word in value)
        formatted = _format_resident_status_flags(words, slot, assignment)
    elif isinstance(value, NotRecorded) or value == "":
        return FormattedValue(None)
    else:
        return FormattedValue(value)

    if slot.blank and slot.blank.kind == "boxes" and isinstance(formatted.value, str):
        return FormattedValue([formatted.value], formatted.word, formatted.needs_confirmation)

    return formatted


def parse_typed_cell_value(text: str) -> str | Decimal | None:
    """Parse typed text as a number, so that sums include it; texts like 007 and 1940.10 stay texts."""
    if _PLAIN_NUMBER.fullmatch(text):
        return Decimal(text)
    return text or None


def mask_account_numbers(text: str) -> str:
    """Hide the middle of every number in a text that is long enough for a bank account.

    >>> mask_account_numbers("农行 6200 0000 0000 0000 123"), mask_account_numbers("13800000001")
    ('农行 6200********0123', '13800000001')
    """

    def mask_middle(match: re.Match[str]) -> str:
        first_four, _middle, last_four = match.groups()
        return f"{first_four}********{last_four.replace(' ', '')}"

    return _ACCOUNT_NUMBER.sub(mask_middle, text)


def _matches_date(text: str, day: date) -> bool:
    """Return whether a text names a day, or only its month or year."""
    match = _FULL_OR_PARTIAL_DATE.match(_normalize_text(text))
    if match is None:
        return False

    parts = zip(match.groups(), (day.year, day.month, day.day), strict=True)
    return all(written_part is None or int(written_part) == day_part for written_part, day_part in parts)


def matches_cell(slot: Slot, cell_value: object, ours: object, key: str = "") -> bool:
    """Return whether a pre-filled cell says the roll's value, whether in words or as a code."""
    # A heading may print codes, as in 性别（1.男 2.女）. A cell that says 1 then agrees with the roll's 男.
    code = slot.column.codes.get(str(ours), ours) if slot.column else ours
    return any(matches_resident_roll_value(cell_value, value, key) for value in (ours, code))


def matches_resident_roll_value(cell_value: object, ours: object, key: str = "") -> bool:
    """Return whether a pre-filled cell means the same as the roll's value, however it is spelt."""
    if isinstance(ours, bool):
        return strip_choice_code(str(cell_value)) in (YES if ours else NO)

    if isinstance(ours, date):
        return _matches_date(str(cell_value), ours)

    their_text = _normalize_text(str(cell_value))
    our_text = _normalize_text(str(ours))
    if is_masked(their_text):
        return matches_masked_text(their_text, our_text)
    if key == "phone":
        return phone.extract_phone_digits(their_text) == phone.extract_phone_digits(our_text)
    if key in {"address", "door", "building"}:
        return is_same_address(their_text, our_text)

    their_word = _normalize_for_loose_match(strip_choice_code(their_text))
    our_word = _normalize_for_loose_match(strip_choice_code(our_text))
    return their_word == our_word


def is_same_address(cell_text: str, ours: str) -> bool:
    """Return whether two addresses end in the same numbers and do not name different compounds.

    >>> is_same_address("3-301", "桂花新村3幢301"), is_same_address("北院3栋301室", "桂花新村3幢301")
    (True, False)
    """
    their_numbers = re.findall(r"\d+", normalize_input(cell_text))
    our_numbers = re.findall(r"\d+", normalize_input(ours))
    common_count = min(len(their_numbers), len(our_numbers))
    if not common_count:
        return _normalize_text(cell_text) == _normalize_text(ours)

    # One address may leave out leading numbers, but a single number is too little to match a longer address:
    # 301 does not match 3幢301, as it could be in any building.
    has_enough_numbers = common_count > 1 or len(their_numbers) == len(our_numbers)
    has_same_numbers = their_numbers[-common_count:] == our_numbers[-common_count:]

    # The compound is the text before the first digit. It may be shortened at the front, or be left out as in 3-301.
    their_compound = re.split(r"\d", _normalize_text(cell_text))[0]
    our_compound = re.split(r"\d", _normalize_text(ours))[0]
    is_same_compound = their_compound.endswith(our_compound) or our_compound.endswith(their_compound)
    return has_enough_numbers and has_same_numbers and is_same_compound
