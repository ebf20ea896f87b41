"""Parsing a form's wording: bare headings, date patterns, choices, length limits and the reference date."""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Iterable
from contextlib import suppress
from datetime import date, timedelta
from typing import NamedTuple

_BRACKETS = re.compile(r"[(\[【]([^()\[\]【】]*)[)\]】]")  # group 1 is the text inside
_STARS = "*★☆※"
# A word in brackets that belongs to the heading itself: "女", "80岁以上", "农历".
_QUALIFIER = re.compile(
    r"[男女]性?|\d+(?:[-~至—]\d+)?周?岁(?:[及含]?以[上下])?|户籍|常住|现住|本人|配偶|子女|监护人|[农阴公阳]历"
    r"|虚岁|拼音|[前后末][\d四六八]位|固话|固定电话|座机|宅电"
)
_PLACE_WORD = re.compile(r"社区|居|居委|居委会|村|镇|乡|乡镇|街道|区|市|县")  # 村（社区） is one word
_AGE_BAND_BOUND = re.compile(r"不?含\d*(?:周?岁)?")  # says on which side of a band its last year falls
# What a bare number counts or names, so that it belongs to the heading: 18岁以下, 3月份, 1号楼.
_COUNTED_WORD = (
    "[岁周天季号幢栋层队级档型期届批次位寸孩胎元万至到及以]|[年月日组类楼](?![龄收期别型栋号])"
    "|[人户](?:户|及|以|家庭)|个月|单元|网格|社区|小时|分钟"
)
# The number before a heading: with a mark, as in "(一)", "二、" and "3.", or bare, as in "01", "2.1" and "R3".
_NUMBERING = re.compile(
    r"^[*★☆※\s]*(?:"
    r"(?!一、二级|三、四级)"  # two grades, not a numbered one
    r"\(?(?:[一二三四五六七八九十]{1,3}|[A-Z]?\d{1,2}|[A-Z](?=.\s*[\u4e00-\u9fff]))\s*(?:[)、]|\.(?!\d))"
    rf"|[A-Z]?[0-4]?\d(?:\.\d\d?)?[-_:\s]*(?!{_COUNTED_WORD})(?=[\u4e00-\u9fff]\s*[\u4e00-\u9fff])"
    r")"
)
# "1.男", "A-是"; the groups are code, separator and word.
_CODE_THEN_WORD = re.compile(r"(?<![\d.-])(\d{1,3}|[A-Z])\s*([-.、=:)]|为|表示|代表)?\s*([\u4e00-\u9fff]{1,12})")
# "男填1", "是=1"; the groups are word and code.
_WORD_THEN_CODE = re.compile(
    r"(?:^|(?<=[\s,;、:]))([\u4e00-\u9fff]{1,4}?)(?:的?[填写]写?|=)[“\"]?(\d{1,2})[”\"]?(?=$|[\s,;、。])"
)
# "YYYY-MM-DD", "XXXX年XX月"
_DATE_PATTERN = re.compile(r"Y{4}([-/.年]?)M{1,2}(?:[-/.月]?D{1,2}日?|月)?|X{4}([-/.年])X{1,2}(?:[-/.月]X{1,2}日?|月)?")
_SAMPLE_DATE = re.compile(
    r"(?<!\d)(?:19|20)\d\d(?:"
    r"(?P<after_year>[-/.年])(?P<month>\d\d?)"
    r"(?:(?P<before_day>[-/.月])(?P<day>\d\d?)(?P<day_suffix>日?)|(?P<month_suffix>月))?"  # "1950年7月1日", "1940.03"
    r"|(?P<packed_month>[01]\d)(?P<packed_day>[0-3]\d)?"  # "19500701"
    r")(?!\d)"
)
# "2026年9月30日" or "2026年9月底" in groups 1 to 3, or "2026年底" in group 4.
_DAY = r"(20\d\d)[-/.年](\d\d?)(?:[-/.月](\d\d?)|月[底末]|月)|(20\d\d)年[底末]"
# "截至2026年9月底"
_AS_OF_DATE = re.compile(rf"(?:截[至止]到?|(?:算|统计)[到至]|时点为?|基准日为?)(?:日期|时间)?为?:?(?:{_DAY})")
_ENDS_IN_SUBMISSION_VERB = re.compile(r"(?:报送|上报|提交|报名|反馈|填报|公示|申报)$")
# "不超过200字", "200字以内"
_LENGTH_LIMIT = re.compile(r"(?:不超过|不得超过|不多于|最多|限|≤)(\d+)个?字|(\d+)个?字符?(?:以内|之内|内|以下)")
# "没有的填/"; group 1 is the marker.
_NOTHING_TO_REPORT_RULE = re.compile(
    r"(?:没有|[如若]无|无此|无则|无的|不涉及|空项)[^。;,]{0,8},?[^。;,]{0,3}[填写划画打]写?[“\"「']?([/\\—-]|无|0)"
)
# A number before one of these words is a quantity, not a code.
_UNIT_WORD = re.compile(r"周岁|岁|[位字年月日个人元级]$|位|字以|[年月]以")
# A full stop, a line break, or a semicolon unless it separates coded choices, as in 1-男;2-女.
_SENTENCE_END = re.compile(r"[。\n]|;(?!\s*\d+[-=]?\w{1,6}(?:[;。]|$))")
DATE_HEADING = re.compile(r"日期|时间|年月|生日|期限|时限|出生(?!地)")
TICK = re.compile(r"[打划画填][“\"]?[√✓✔勾钩]|勾选")
# A unit of measure. Units with a slash between them, as in 元/月, look like a list of choices but are none.
NO_CHOICE = re.compile(r"^(?:[元人户个家次岁年月日天位字]|周岁|万元|平方米|公斤)$")
# The "1或2" of "填1或2,1为男,2为女": codes that are only enumerated, before the list that explains them.
_CODES_BEFORE_LIST = re.compile(r"\d+(?:[或、/]\d+)+(?=[,;:]\s*\d)")


class HeadingParts(NamedTuple):
    """The parts of a header cell: *出生日期(YYYYMMDD) has the heading 出生日期, the note YYYYMMDD and a star."""

    heading: str
    note: str
    is_starred: bool


def remove_spaces_nfkc(text: str) -> str:
    """Return a text in NFKC (half-width) form, with all whitespace removed."""
    return "".join(unicodedata.normalize("NFKC", text).split())


def strip_heading_number(heading: str) -> str:
    """Return a heading in NFKC form, without the number that a form puts before it.

    Examples
    --------
    >>> [strip_heading_number(heading) for heading in ("01姓名", "（二）性别", "③住址", "18岁以下")]
    ['姓名', '性别', '住址', '18岁以下']

    """
    return _NUMBERING.sub("", unicodedata.normalize("NFKC", heading))


def measure_text_width(text: str) -> int:
    """Return a text's width in digit widths; a Chinese character counts two."""
    # In UTF-8 a digit takes one byte and a Chinese character three, so the mean of the two lengths is the width.
    return (len(text) + len(text.encode(errors="replace"))) // 2


def _split_off_bracketed_notes(text: str, *, keep_brackets: bool) -> tuple[str, list[str]]:
    """Return a heading without the notes that it has in brackets, and those notes."""
    heading = ""
    notes = []
    position = 0
    for match in _BRACKETS.finditer(text):
        heading += text[position : match.start()]
        position = match.end()

        bracketed = remove_spaces_nfkc(match[1])
        if _QUALIFIER.fullmatch(bracketed):
            heading += bracketed
        elif keep_brackets or _PLACE_WORD.fullmatch(bracketed) or _AGE_BAND_BOUND.fullmatch(bracketed):
            heading += f"({bracketed})"
        else:
            notes.append(" ".join(match[1].split()))
    return heading + text[position:], notes


def _is_starred(text: str) -> bool:
    """Return whether a heading has a star near either end, or directly before a bracket."""
    both_ends = text[:2] + text[-2:]
    compact_text = remove_spaces_nfkc(text)
    return any(star in both_ends or f"{star}(" in compact_text for star in _STARS)


def split_column_heading_and_notes(text: str, *, asides: bool = False) -> HeadingParts:
    """Split a column heading into its bare text, its bracketed notes and whether it is starred.

    With `asides`, the brackets stay in place.

    Examples
    --------
    >>> [tuple(split_column_heading_and_notes(text)) for text in ("*出生 日期（YYYYMMDD）", "人数（80岁以上）")]
    [('出生日期', 'YYYYMMDD', True), ('人数80岁以上', '', False)]

    """
    whole_text = unicodedata.normalize("NFKC", text).strip()
    heading, notes = _split_off_bracketed_notes(whole_text, keep_brackets=asides)

    # A list of choices after the heading is a note too: "性别 1.男 2.女".
    first_code = _CODE_THEN_WORD.search(heading)
    if first_code and first_code.start() > 0:
        choice_list = heading[first_code.start() :]
        if parse_numbered_choice_list(choice_list):
            notes.append(" ".join(choice_list.split()))
            heading = heading[: first_code.start()]

    heading = strip_heading_number(remove_spaces_nfkc(heading)).strip(f"{_STARS}:")
    if not heading:  # nothing was left, so the whole text is the heading
        heading = remove_spaces_nfkc(whole_text).strip(_STARS)
    return HeadingParts(heading, " ".join(notes), _is_starred(whole_text))


def parse_numbered_choice_list(text: str) -> list[tuple[str, str, str]]:
    """Parse a list such as "1.男 2.女" into (code, separator, word); empty unless it has at least two items."""
    word_first_pairs = _WORD_THEN_CODE.findall(text)
    if len(word_first_pairs) > 1:
        return [(code, "=", word) for word, code in word_first_pairs]

    text = _CODES_BEFORE_LIST.sub("", text)
    choices = [
        (code, separator, word) for code, separator, word in _CODE_THEN_WORD.findall(text) if not _UNIT_WORD.match(word)
    ]
    separators = {separator for _, separator, _ in choices}
    is_list = len(choices) > 1 and len(separators) == 1
    return choices if is_list else []


def parse_choices_from_column_hint(hint: str) -> tuple[tuple[str, ...], dict[str, str]]:
    """Return the choices that a column's filling hint lists, and each one's code if the hint asks for codes.

    Examples
    --------
    >>> parse_choices_from_column_hint("是/否")
    (('是', '否'), {})
    >>> parse_choices_from_column_hint("1.男 2.女")
    (('男', '女'), {'男': '1', '女': '2'})
    >>> parse_choices_from_column_hint("元/月")
    ((), {})

    """
    if coded_choices := parse_numbered_choice_list(hint):
        _code, separator, _word = coded_choices[0]
        asks_for_codes = re.search("代码|编码|数字|序号", hint)  # the hint says "code" or "number"
        # With a hyphen, as in "1-男", the code is taken to be part of the value, unless the hint asks for codes.
        if separator == "-" and not asks_for_codes:
            return tuple(f"{code}-{word}" for code, _, word in coded_choices), {}
        return tuple(word for _, _, word in coded_choices), {word: code for code, _, word in coded_choices}

    return _find_word_list(hint), {}


def _find_word_list(hint: str) -> tuple[str, ...]:
    """Return the words of the first clause that lists choices without codes: 是 and 否 for "必填,请填写是或否"."""
    unquoted_hint = re.sub('[“”"]', "", hint)
    for clause in re.split(r"[ ,;。]", unquoted_hint):
        text_after_instruction = re.sub(r"^.*(?:填写?|选择|可选|:)", "", clause)  # 请填写是或否 becomes 是或否
        words = re.split("[/、或]", text_after_instruction)
        is_word_list = len(words) > 1 and all(re.fullmatch(r"[\u4e00-\u9fff]{1,8}", word) for word in words)
        # 如 (such as), 含 and 包括 (including) and 等 (etc.) mark examples, and 到 (to) marks a range.
        is_example_or_range = re.search("^如|^含|包括|等$|到", clause)
        if is_word_list and not is_example_or_range and not any(map(NO_CHOICE.match, words)):
            return tuple(words)
    return ()


def infer_date_pattern(text: str) -> str:
    """Return the date pattern, such as YYYY.MM, that a hint or a sample value implies.

    Examples
    --------
    >>> [infer_date_pattern(one) for one in ("写成1940.03的样子", "yyyy/m/d", "如1950年7月1日", "8位数字")]
    ['YYYY.MM', 'YYYY/M/D', 'YYYY年M月D日', 'YYYYMMDD']

    """
    text = unicodedata.normalize("NFKC", text).upper().replace("×", "X")
    if match := _DATE_PATTERN.search(text):
        # XXXX-XX-XX: the runs of X stand for the year, the month and the day in turn.
        letters = iter("YMD")
        return re.sub("X+", lambda run: next(letters) * len(run[0]), match[0])

    match = _SAMPLE_DATE.search(text)
    if not match:
        if re.search("[8八]位", text):
            return "YYYYMMDD"
        return "YYYYMM" if re.search("[6六]位", text) else ""

    sample = match.groupdict(default="")
    if sample["packed_month"]:
        return "YYYYMMDD" if sample["packed_day"] else "YYYYMM"

    # A sample such as 12月25日 does not show whether small numbers are padded. A date with 年 is usually written
    # without zeros, and one such as 2020-12-25 with them.
    month = sample["month"]
    day = sample["day"]
    has_single_digit = len(month) == 1 or len(day) == 1
    has_leading_zero = month.startswith("0") or day.startswith("0")
    is_unpadded = has_single_digit or (sample["after_year"] == "年" and not has_leading_zero)
    width = 1 if is_unpadded else 2
    pattern = "YYYY" + sample["after_year"] + "M" * width + sample["month_suffix"]
    if day:
        pattern += sample["before_day"] + "D" * width + sample["day_suffix"]
    return pattern


def format_date_by_pattern(day: date, pattern: str) -> str:
    """Format a date by a pattern such as YYYY年M月."""
    text = pattern.replace("YYYY", f"{day.year:04}").replace("MM", f"{day.month:02}").replace("DD", f"{day.day:02}")
    return text.replace("M", str(day.month)).replace("D", str(day.day))


def parse_length_limit(text: str) -> int | None:
    """Return the maximum number of characters that a hint allows, or None."""
    match = _LENGTH_LIMIT.search(remove_spaces_nfkc(text))
    if not match:
        return None
    count_after_limit_word, count_before_limit_word = match.groups()
    return int(count_after_limit_word or count_before_limit_word)


def split_sentences(notes: Iterable[str]) -> list[str]:
    """Split a form's notes into sentences, in NFKC (half-width) form."""
    sentences = []
    for note in notes:
        pieces = _SENTENCE_END.split(unicodedata.normalize("NFKC", note))
        sentences += [piece.strip() for piece in pieces if piece.strip()]
    return sentences


def _read_as_of_date(match: re.Match[str]) -> date:
    """Return the day of an `_AS_OF_DATE` match, or the last of its month or year; may raise ValueError."""
    year_text, month_text, day_text, year_end_text = match.groups()
    year = int(year_text or year_end_text)
    month = int(month_text or 12)
    if day_text:
        return date(year, month, int(day_text))

    first_of_next_month = date(year + month // 12, month % 12 + 1, 1)
    return first_of_next_month - timedelta(days=1)


def find_form_as_of_date(texts: Iterable[str]) -> date | None:
    """Return the date as of which a form counts ages and figures, ignoring submission deadlines."""
    for text in map(remove_spaces_nfkc, texts):
        for match in _AS_OF_DATE.finditer(text):
            if _ENDS_IN_SUBMISSION_VERB.search(text[: match.start()]):
                continue
            with suppress(ValueError):
                return _read_as_of_date(match)

    return None


def find_nothing_to_report_symbol(texts: Iterable[str]) -> str:
    """Return the marker, such as "/", that a form's notes ask for in cells with nothing to report."""
    for text in texts:
        if match := _NOTHING_TO_REPORT_RULE.search(remove_spaces_nfkc(text)):
            return match[1]
    return ""
