"""Names that are not written as on the roll: 王阿姨, wgf, 桂芳, 王*芳, or joined to a nickname. All take name keys."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Collection, Iterable

from mulin.core.parsing.masks import is_masked, matches_masked_text
from mulin.core.parsing.sign_up_remarks import EVERYDAY_SURNAMES, PLAIN_SURNAMES
from mulin.core.people.rules.choices import Sex
from mulin.engines.text.initials import matches_pinyin_initials

_MALE_TITLES = "大爷|大叔|大伯|大哥|叔叔|叔|伯伯|伯|爷爷|阿公|先生|哥"
_FEMALE_TITLES = "阿姨|大妈|大姐|奶奶|阿婆|女士|姐姐|姐|姨|婶"
_FORM_OF_ADDRESS = re.compile(
    rf"[老小阿](?P<after_prefix>.)|(?P<before_title>.)"
    rf"(?:(?P<male>{_MALE_TITLES})|(?P<female>{_FEMALE_TITLES})|(?:师傅|老师|医生))"
)
_LONGEST_JOINED_NAME = 4


def find_addressed_character(written: str) -> str:
    """Return the character that stands for the name in a form of address, or "" for any other text.

    >>> [find_addressed_character(written) for written in ("老王", "芳姐", "王桂芳")]
    ['王', '芳', '']
    """
    match = _FORM_OF_ADDRESS.fullmatch(written)
    if match is None:
        return ""
    return match["after_prefix"] or match["before_title"]


def find_addressed_surname(written: str) -> str:
    """Return the common surname in a form of address, or "", also for an ordinary word such as 小区."""
    character = find_addressed_character(written)
    return character if character in PLAIN_SURNAMES + EVERYDAY_SURNAMES else ""


def find_addressed_sex(written: str) -> str:
    """Return the sex that the title after a surname gives, as in 何叔叔, or ""."""
    match = _FORM_OF_ADDRESS.fullmatch(written)
    if match is None or not find_addressed_surname(written):
        return ""
    if match["male"]:
        return Sex.MALE.value
    return Sex.FEMALE.value if match["female"] else ""


def is_own_form_of_address(written: str, name: str, sex: str) -> bool:
    """Return whether a form of address suits a person herself; 小何 may be her child, and 何叔叔 her brother."""
    match = _FORM_OF_ADDRESS.fullmatch(written)
    if match is None or written.startswith("小") or not name.startswith(find_addressed_character(written)):
        return False
    if match["male"]:
        return sex == Sex.MALE
    return not match["female"] or sex == Sex.FEMALE


def may_be_initials(written: str) -> bool:
    """Return whether a text may be a name's pinyin initials, such as wgf."""
    return written.isascii() and written.isalpha()


def matches_masked_name(written: str, name: str) -> bool:
    """Return whether a written name is masked and may stand for a name."""
    return is_masked(written) and matches_masked_text(written, name)


def fits_partial_name(written: str, name: str) -> bool:
    """Return whether a text may be a short or a lengthened way to write a name."""
    if not written:
        return False
    if character := find_addressed_character(written):
        return character in name
    if may_be_initials(written) and matches_pinyin_initials(name, written):
        return True
    return written in name or name in written or matches_masked_name(written, name)


def _list_parts(text: str, longest: int) -> set[str]:
    return {text[start : start + length] for start in range(len(text)) for length in range(1, longest + 1)}


def _list_joined_names(written: str) -> set[str]:
    """Return the names that a text may hold beside other words; 高明亮 is a name of its own, and does not hold 高明."""
    if written.isascii() or len(written) < _LONGEST_JOINED_NAME:
        return set()
    return {part for part in _list_parts(written, _LONGEST_JOINED_NAME) if len(part) > 1}


def complete_names(written_names: Iterable[str], names: Collection[str]) -> dict[str, set[str]]:
    """Return, for each text, the names that it may stand for even if no door or telephone is given.

    >>> sorted(complete_names(["桂芳", "wgf", "岁月静好王桂芳", "王*芳", "李明"], {"王桂芳"}))
    ['wgf', '岁月静好王桂芳', '桂芳', '王*芳']
    """
    names_by_character = defaultdict(list)
    for name in names:
        for character in name:
            names_by_character[character].append(name)

    completions = {}
    for written in written_names:
        fitting_names = {name for name in _list_joined_names(written) if name in names}
        fitting_names.update(name for name in names_by_character[written[-1]] if written in name)
        if may_be_initials(written):
            fitting_names.update(name for name in names if matches_pinyin_initials(name, written))
        elif is_masked(written):
            # Only the names with the rarest of the characters that are shown need to be compared.
            shown_characters = [character for character in written if character.isalpha() and not character.isascii()]
            likely_names = min((names_by_character[character] for character in shown_characters), key=len, default=[])
            fitting_names.update(name for name in likely_names if matches_masked_text(written, name))

        if fitting_names:
            completions[written] = fitting_names
    return completions
