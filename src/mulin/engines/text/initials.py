"""Pinyin initials of Chinese names, so that a few keystrokes find a name: 王桂芳 is wgf.

GB 2312 orders its 3,755 everyday characters by their reading, so that the letter follows from the place alone and no
table of readings is needed. A character outside that part (rarer ones, ordered by radical) may begin with any letter.
The place gives one reading only; `_OTHER_READINGS` adds those that begin with another letter.
"""

from __future__ import annotations

from bisect import bisect_right
from functools import lru_cache

ANY = "?"
# No everyday reading begins with i, u or v. The codes are those of each letter's first character in GB 2312.
_LETTERS = "abcdefghjklmnopqrstwxyz"
_LETTER_START_CODES = (
    *(0xB0A1, 0xB0C5, 0xB2C1, 0xB4EE, 0xB6EA, 0xB7A2, 0xB8C1, 0xB9FE, 0xBBF7, 0xBFA6, 0xC0AC, 0xC2E8),
    *(0xC4C3, 0xC5B6, 0xC5BE, 0xC6DA, 0xC8BB, 0xC8F6, 0xCBFA, 0xCDDA, 0xCEF4, 0xD1B9, 0xD4D1),
)
_EVERYDAY_END_CODE = 0xD7FA
_SURNAME_INITIALS = {
    "单": "s",
    "曾": "z",
    "解": "x",
    "仇": "q",
    "朴": "p",
    "查": "z",
    "翟": "z",
    "乐": "y",
    "盖": "g",
    "区": "o",
}
_OTHER_READINGS = {  # by first letter, the everyday characters that may be read so in a name
    "b": "秘泊便扁辟费佛蕃",
    "c": "长朝重传曾单仇查种藏参禅乘盛沈澄车畜幢涌",
    "d": "单翟调弹石澄提",
    "f": "繁番冯",
    "g": "句贾合红纶芥",
    "h": "行会",
    "j": "解降校系奇圈强茄车期其齐见将祭",
    "k": "会适",
    "l": "乐率",
    "m": "万秘无",
    "o": "区",
    "p": "泊便扁辟繁番冯卜",
    "q": "仇区奇圈强茄将",
    "s": "单召折省厦参禅乘盛率汤宿",
    "t": "调弹",
    "w": "尉蔚",
    "x": "解行降校系省厦宿叶见畜",
    "y": "乐尉蔚陶尾说谷",
    "z": "长朝重传曾查翟种藏召折识属术祭幢",
}


@lru_cache(maxsize=8192)
def _get_pinyin_initial(character: str) -> str:
    if character.isascii():
        return character.lower()

    try:
        code = int.from_bytes(character.encode("gb2312"), "big")
    except UnicodeEncodeError:
        return ANY

    if not _LETTER_START_CODES[0] <= code < _EVERYDAY_END_CODE:
        return ANY

    return _LETTERS[bisect_right(_LETTER_START_CODES, code) - 1]


def get_pinyin_initials(name: str) -> str:
    """Return a name's pinyin initials, with `ANY` for a character whose reading is unknown.

    Parameters
    ----------
    name
        A name as it is written. The first character is read as a family name.

    Returns
    -------
    str
        One sign for each character.

    Examples
    --------
    >>> get_pinyin_initials("王桂芳"), get_pinyin_initials("曾志强"), get_pinyin_initials("王鑫")
    ('wgf', 'zzq', 'w?')

    """
    initials = "".join(map(_get_pinyin_initial, name))
    surname_initial = _SURNAME_INITIALS.get(name[:1], initials[:1])
    return surname_initial + initials[1:]


def matches_pinyin_initials(name: str, typed: str) -> bool:
    """Return whether typed letters can be the start of a name's pinyin initials, in any reading.

    Examples
    --------
    >>> matches_pinyin_initials("王桂芳", "wg")
    True
    >>> matches_pinyin_initials("王鑫", "wx")
    True
    >>> matches_pinyin_initials("李志强", "wg")
    False
    >>> matches_pinyin_initials("王", "wg")
    False
    >>> matches_pinyin_initials("乐一心", "lyx")
    True
    >>> matches_pinyin_initials("乐一心", "yyx")
    True
    >>> matches_pinyin_initials("尉迟一心", "ycyx")
    True
    >>> matches_pinyin_initials("甄朝霞", "zzx")
    True

    """
    if len(typed) > len(name):
        return False
    return all(
        _get_pinyin_initial(character) in (ANY, letter) or character in _OTHER_READINGS.get(letter, "")
        for character, letter in zip(name, typed.casefold(), strict=False)
    )


def names_sound_alike(name: str, other: str) -> bool:
    """Return whether two names may sound alike: one character is the same and the rest have the same initials.

    Examples
    --------
    >>> names_sound_alike("王桂芳", "王贵方"), names_sound_alike("张鑫", "章鑫"), names_sound_alike("张新", "张鑫")
    (True, True, True)
    >>> names_sound_alike("王桂芳", "王桂兰"), names_sound_alike("王桂", "王桂芳"), names_sound_alike("张三", "周四")
    (False, False, False)

    """
    if len(name) != len(other):
        return False
    if not any(character == other_character for character, other_character in zip(name, other, strict=True)):
        return False

    initial_pairs = zip(get_pinyin_initials(name), get_pinyin_initials(other), strict=True)
    return all(initial == other_initial or ANY in (initial, other_initial) for initial, other_initial in initial_pairs)
