"""The 22 main classes of the Chinese Library Classification (中图法), and the order in which call numbers stand."""

from __future__ import annotations

import re
from functools import cache

from django.utils.translation import get_language, gettext
from django.utils.translation import gettext_lazy as _

from mulin.core.parsing import normalize_input
from mulin.core.refusals import Refusal

CLASSES = {
    "A": _("马列主义、毛泽东思想、邓小平理论"),
    "B": _("哲学、宗教"),
    "C": _("社会科学总论"),
    "D": _("政治、法律"),
    "E": _("军事"),
    "F": _("经济"),
    "G": _("文化、科学、教育、体育"),
    "H": _("语言、文字"),
    "I": _("文学"),
    "J": _("艺术"),
    "K": _("历史、地理"),
    "N": _("自然科学总论"),
    "O": _("数理科学和化学"),
    "P": _("天文学、地球科学"),
    "Q": _("生物科学"),
    "R": _("医药、卫生"),
    "S": _("农业科学"),
    "T": _("工业技术"),
    "U": _("交通运输"),
    "V": _("航空、航天"),
    "X": _("环境科学、安全科学"),
    "Z": _("综合性图书"),
}
# The main class, the rest of the class number, and the book number after a slash: I, 247.5 and /12.
_CALL_NUMBER = re.compile(r"(T[A-Z]|[A-Z])([-0-9][-0-9.()=:+\"<>]*)?(/[!-~]+)?")
LONGEST = 40
_BOOK_NUMBER_DIGITS = 5
_LONGEST_SORT_KEY = 160  # of `Item.shelf`


@cache
def _map_library_classes_to_letters(_language: str) -> dict[str, str]:
    """Return a map from each accepted name of a main library class to its letter, cached per language."""
    letters = {}
    for letter, name in CLASSES.items():
        for word in (letter, f"{letter} {name}", str(name), *str(name).split("、")):
            letters[word.upper()] = letter
    return letters


def parse_call_number(text: str) -> str:
    """Normalise a book's typed call number; the name of a main library class stands for its letter.

    >>> parse_call_number("ｉ247.5 ／ 12")
    'I247.5/12'
    >>> parse_call_number("TP311 8")
    'TP311/8'
    >>> parse_call_number("医药")
    'R'
    >>> parse_call_number("I 文学")
    'I'
    """
    call_number = normalize_input(text).upper()
    if not call_number:
        return ""

    if not _CALL_NUMBER.fullmatch(call_number):
        class_name = call_number.removesuffix("类").strip()
        if letter := _map_library_classes_to_letters(get_language()).get(class_name):
            return letter

    # The first space after a digit separates the class from the book number.
    call_number = re.sub(r"(?<=\d) +(?=[0-9A-Z])", "/", call_number, count=1).replace(" ", "")
    if len(call_number) > LONGEST or call_number[0] not in CLASSES or not _CALL_NUMBER.fullmatch(call_number):
        message = gettext("无法识别分类“%(text)s”。请填写中图法类号或索书号，如 I 或 I247.5/12，也可留空。")
        raise Refusal(message % {"text": text[:LONGEST]})

    return call_number


def compute_shelf_sort_key(call: str) -> str:
    """Return a key that sorts call numbers in shelf order: class by character, then book number by value.

    It is all digits, so that every database sorts it alike.

    >>> sorted(["I25", "I247.5/12", "I247.5/9", "I247.57", "I-49", "I"], key=compute_shelf_sort_key)
    ['I', 'I-49', 'I247.5/9', 'I247.5/12', 'I247.57', 'I25']
    """
    class_number, _slash, book_number = call.partition("/")
    book_number = re.sub(r"\d+", lambda digits: digits.group().zfill(_BOOK_NUMBER_DIGITS), book_number)
    sort_text = f"{class_number.replace('.', '')} {book_number}".strip()

    # Counted from the space, every visible ASCII character fits into two digits.
    key = "".join(f"{ord(character) - ord(' '):02}" for character in sort_text)
    return key[:_LONGEST_SORT_KEY]
