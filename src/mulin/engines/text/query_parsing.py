"""Parsing search box input into the words meant, each with the spellings that a text may use for it.

Only the question is rewritten, never the text, so a stored index stays as it is. Every word is a part of what was
typed, and is among its own spellings: whatever contains the question is still found.
"""

from __future__ import annotations

import re

from mulin.engines.text.tokens import normal

Spellings = tuple[str, ...]

_DIGITS = "零一二三四五六七八九"
_BUILDING = ("号楼", "幢", "栋")
_HAN = "\u3400-\u9fff\U00020000-\U0003ffff"
# Punctuation that parts words. Commas and colons between digits stay, and -.~/+ go only beside a Chinese character.
_PUNCTUATION = re.compile(
    rf"""[。、;?!"“”‘’()\[\]《》〈〉【】「」『』·•…—]|(?<![0-9])[,:]|[,:](?![0-9])"""
    rf"""|(?<=[{_HAN}])[-.~/+]+(?![0-9a-z])|(?<![0-9a-z])[-.~/+]+(?=[{_HAN}])"""
)
# Line by line, such as: 请问; 怎么办理; 在哪里申请; 需要带什么材料; a closing 吗; "how do i apply for a".
_QUESTION_WORDS = re.compile(
    r"请问|我想问?|我要|为什么|有没有|是不是|能不能|可不可以|多少钱|多久|几点"
    r"|(?:应?该|要)?(?:怎么样?|怎样|如何|咋)(?:办理|申请|办|弄|回事)?"
    r"|[在去到]?哪[里儿]?(?!些)(?:可以|能)?(?:办理|申请|办|有)?"
    r"|(?:需要|要|是)?(?:带|准备)?(?:什么|哪些|啥)(?:材料|资料|手续|证件|东西|条件|时候|时间)?"
    r"|[吗呢](?= |$)"
    r"|\b(?:how (?:do|can) i|how to|where (?:do|can) i|where is)(?: (?:get|find|apply for))?(?: (?:an?|the|my))?\b"
)
_LEADING_VERB = re.compile(rf"^(?:办理|申请|办)(?=[{_HAN}]{{2}})")  # 办 of 办居住证
# A number below 100 with what it counts, such as 7号楼, 二单元 or 第三组.
_NUMBERED_WORD = re.compile(
    r"(?<![0-9零一二两三四五六七八九十百千])第?"
    r"(?P<number>[1-9][0-9]?|[二三四五六七八九]?十[一二三四五六七八九]?|[一二两三四五六七八九])"
    r" ?(?P<what>号楼|#楼|幢|栋|棟|单元|楼|层|组|期|号)"
)
_COMPANY_SUFFIX = re.compile(rf"(?<=[{_HAN}]{{2}})(?:股份)?(?:有限)?(?:责任)?公司$")  # 有限公司 of 桂花物业有限公司
_EVEN_RUN_OF_HAN = re.compile(rf"(?:[{_HAN}]{{2}}){{2,}}")  # four, six or more Chinese characters


def parse_search_question(text: str) -> list[Spellings]:
    """Split a search question into words, each of which a matching text must contain in some spelling.

    Punctuation parts words, question words are dropped, and a number before 号楼, 单元 and the like may be written in
    either script. A question of nothing but punctuation or question words is taken literally.

    Parameters
    ----------
    text
        What was typed or dictated.

    Returns
    -------
    list of tuple of str
        For each word its spellings in normal form, the typed one first.

    Examples
    --------
    >>> parse_search_question("电梯，加装")
    [('电梯',), ('加装',)]
    >>> parse_search_question("请问居住证怎么办？")
    [('居住证',)]
    >>> parse_search_question("二单元漏水")
    [('二单元', '2单元', '2 单元'), ('漏水',)]

    """
    search_text = _strip_punctuation_and_question_words(normal(text))

    words: list[Spellings] = []
    end = 0
    for match in _NUMBERED_WORD.finditer(search_text):
        words += [(word,) for word in search_text[end : match.start()].split()]
        words.append(_list_number_spellings(match[0], match["number"], match["what"]))
        end = match.end()

    words += [(word,) for word in search_text[end:].split()]
    return list(dict.fromkeys(words))


def _strip_punctuation_and_question_words(typed: str) -> str:
    """Return a question without its punctuation and question words, keeping them if nothing else would be left."""
    without_punctuation = _PUNCTUATION.sub(" ", typed)
    without_question_words, question_word_count = _QUESTION_WORDS.subn(" ", without_punctuation)
    # In a question such as 办居住证要什么材料 the verb is part of the asking, so it goes too. Input without a
    # question word is taken as keywords, in which the same characters may begin a word: 办公室.
    if question_word_count:
        without_question_words = " ".join(_LEADING_VERB.sub("", word) for word in without_question_words.split())

    if without_question_words.strip():
        return without_question_words
    if without_punctuation.strip():
        return without_punctuation
    return typed


def _parse_number_below_100(number: str) -> int:
    """Return the value of a number in digits or in Chinese numerals, such as 7, 两, 十二 or 二十."""
    if number.isascii():
        return int(number)

    tens, ten_sign, ones = number.replace("两", "二").rpartition("十")
    value = _DIGITS.index(ones or "零")
    if ten_sign:
        value += 10 * _DIGITS.index(tens or "一")
    return value


def _format_chinese_numeral(value: int) -> str:
    """Return a number from 1 to 99 in Chinese numerals: 10 is 十, not 一十零."""
    tens_digit, ones_digit = divmod(value, 10)
    tens = _DIGITS[tens_digit] if tens_digit > 1 else ""
    ten_sign = "十" if tens_digit else ""
    ones = _DIGITS[ones_digit] if ones_digit else ""
    return tens + ten_sign + ones


def _list_number_spellings(typed: str, number: str, unit: str) -> Spellings:
    value = _parse_number_below_100(number)
    numerals = (_format_chinese_numeral(value), f"{value}", f"{value} ")
    unit_names = _BUILDING if unit in {*_BUILDING, "#楼", "棟"} else (unit,)
    spellings = (f"{numeral}{unit_name}" for unit_name in unit_names for numeral in numerals)
    return tuple(dict.fromkeys((typed, *spellings)))


def build_numbered_word_regex(spellings: Spellings) -> str:
    """Build a regular expression for a numbered word such as 7号楼 that does not match inside a longer number.

    Parameters
    ----------
    spellings
        One word of `parse_search_question`.

    Returns
    -------
    str
        A pattern that Python and PostgreSQL read alike; empty if the word holds no counted number.

    Examples
    --------
    >>> pattern = build_numbered_word_regex(parse_search_question("7号楼")[0])
    >>> [bool(re.search(pattern, text)) for text in ("7幢", "17幢", "二十七号楼", "周一7号楼", "十七号楼和七号楼")]
    [True, False, False, True, True]
    >>> build_numbered_word_regex(("电梯",))
    ''

    """
    if len(spellings) == 1:
        return ""

    # The spellings, by the characters that would make them part of a longer number.
    by_forbidden_prefix: dict[str, list[str]] = {}
    for spelling in spellings:
        if spelling[0].isascii():
            forbidden = "0-9"
        elif spelling[0] == "十":
            forbidden = _DIGITS[2:]  # 二十 to 九十
        else:
            forbidden = "十百零"
        by_forbidden_prefix.setdefault(forbidden, []).append(spelling)

    # Such as (^|[^0-9])(7号楼|7幢): the start of the text or a harmless character, then one of the spellings.
    return "|".join(f"(^|[^{forbidden}])({'|'.join(group)})" for forbidden, group in by_forbidden_prefix.items())


def broaden_search_question(text: str) -> str:
    """Split a search question into shorter words, for a retry when nothing matched.

    Most Chinese words have two characters, so a run of even length is cut into pairs, which may then stand in any
    order. A firm's legal form is dropped.

    Parameters
    ----------
    text
        What was typed or dictated.

    Returns
    -------
    str
        A question that finds at least what the first one does.

    Examples
    --------
    >>> broaden_search_question("电梯加装")
    '电梯 加装'
    >>> broaden_search_question("桂花物业有限公司")
    '桂花 物业'
    >>> broaden_search_question("居住证")
    '居住证'

    """
    words: list[str] = []
    for typed, *other_spellings in parse_search_question(text):
        if other_spellings:  # a numbered word stays whole
            words.append(typed)
            continue

        word = _COMPANY_SUFFIX.sub("", typed)
        if _EVEN_RUN_OF_HAN.fullmatch(word):
            words += re.findall("..", word)
        else:
            words.append(word)

    return " ".join(words)
