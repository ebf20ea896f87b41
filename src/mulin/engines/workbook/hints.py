"""Parsing a form's wording: bare headings, date patterns, choices, length limits and the reference date."""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Iterable
from contextlib import suppress
from datetime import date

_BRACKETS = re.compile(r"[(\[【]([^()\[\]【】]*)[)\]】]")
_STARS = "*★☆※"
_QUALIFIER = re.compile(
    r"[男女]性?|\d+(?:[-~至—]\d+)?周?岁(?:[及含]?以[上下])?|户籍|常住|现住|本人|配偶|子女|监护人|[农阴公阳]历"
    r"|虚岁|拼音|[前后末][\d四六八]位|固话|固定电话|座机|宅电"
)
_PLACES = re.compile(r"社区|居|居委|居委会|村|镇|乡|乡镇|街道|区|市|县")  # 村（社区） is one word
_BOUND = re.compile(r"不?含\d*(?:周?岁)?")  # says on which side of a band its last year falls
_NUMBERING = re.compile(r"^(?:\([一二三四五六七八九十]\)|[一二三四五六七八九十]{1,3}[、.]|\d{1,2}(?:、|\.(?!\d)))")
_CODE = re.compile(r"(?<![\d.-])(\d{1,3}|[A-Z])\s*([-.、=:)]|为|表示|代表)?\s*([\u4e00-\u9fff]{1,12})")
_WORD_FIRST = re.compile(
    r"(?:^|(?<=[\s,;、:]))([\u4e00-\u9fff]{1,4}?)(?:的?[填写]写?|=)[“\"]?(\d{1,2})[”\"]?(?=$|[\s,;、。])"
)
_PATTERN = re.compile(r"Y{4}([-/.年]?)M{1,2}(?:[-/.月]?D{1,2}日?|月)?|X{4}([-/.年])X{1,2}(?:[-/.月]X{1,2}日?|月)?")
_SAMPLE = re.compile(
    r"(?<!\d)(?:19|20)\d\d(?:([-/.年])(\d\d?)(?:([-/.月])(\d\d?)(日?)|(月))?|([01]\d)([0-3]\d)?)(?!\d)"
)
_DAY = r"(20\d\d)[-/.年](\d\d?)(?:[-/.月](\d\d?)|月[底末]|月)|(20\d\d)年[底末]"
_COUNTED_TO = re.compile(rf"(?:截[至止]到?|(?:算|统计)[到至]|时点为?|基准日为?)(?:日期|时间)?为?:?(?:{_DAY})")
_HAND_IN = re.compile(r"(?:报送|上报|提交|报名|反馈|填报|公示|申报)$")
_LIMIT = re.compile(r"(?:不超过|不得超过|不多于|最多|限|≤)(\d+)个?字|(\d+)个?字符?(?:以内|之内|内|以下)")
_NOTHING = re.compile(
    r"(?:没有|[如若]无|无此|无则|无的|不涉及|空项)[^。;,]{0,8},?[^。;,]{0,3}[填写划画打]写?[“\"「']?([/\\—-]|无|0)"
)
DATE_HEADING = re.compile(r"日期|时间|年月|生日|期限|时限|出生(?!地)")
TICK = re.compile(r"[打划画填][“\"]?[√✓✔勾钩]|勾选")
NO_CHOICE = re.compile(r"^(?:[元人户个家次岁年月日天位字]|周岁|万元|平方米|公斤)$")


def remove_spaces_nfkc(text: str) -> str:
    """Return a text in NFKC (half-width) form, with all whitespace removed."""
    return "".join(unicodedata.normalize("NFKC", text).split())


def measure_text_width(text: str) -> int:
    """Return a text's width in digit widths; a Chinese character counts two."""
    return (len(text) + len(text.encode(errors="replace"))) // 2


def split_column_heading_and_notes(text: str, *, asides: bool = False) -> tuple[str, str, bool]:
    """Split a column heading into its bare text, its bracketed notes and whether it is starred.

    With `asides`, the brackets stay in place.

    Examples
    --------
    >>> split_column_heading_and_notes("*出生 日期（YYYYMMDD）"), split_column_heading_and_notes("人数（80岁以上）")
    (('出生日期', 'YYYYMMDD', True), ('人数80岁以上', '', False))

    """
    hints: list[str] = []

    def extract_bracketed_note(match: re.Match[str]) -> str:
        note = remove_spaces_nfkc(match[1])
        if _QUALIFIER.fullmatch(note):
            return note
        if asides or _PLACES.fullmatch(note) or _BOUND.fullmatch(note):
            return f"({note})"
        hints.append(" ".join(match[1].split()))
        return ""

    normalized = unicodedata.normalize("NFKC", text).strip()
    heading = _BRACKETS.sub(extract_bracketed_note, normalized)
    first_code = _CODE.search(heading)
    if first_code and first_code.start() and parse_numbered_choice_list(heading[first_code.start() :]):
        hints.append(" ".join(heading[first_code.start() :].split()))
        heading = heading[: first_code.start()]

    heading = _NUMBERING.sub("", remove_spaces_nfkc(heading).strip(f"{_STARS}:"))
    starred = any(
        star in normalized[:2] + normalized[-2:] or f"{star}(" in remove_spaces_nfkc(normalized) for star in _STARS
    )
    return heading or remove_spaces_nfkc(normalized).strip(_STARS), " ".join(hints), starred


def parse_numbered_choice_list(text: str) -> list[tuple[str, str, str]]:
    """Parse a list such as "1.男 2.女" into (code, separator, word); empty unless it has at least two items."""
    word_first_pairs = _WORD_FIRST.findall(text)
    if len(word_first_pairs) > 1:
        return [(code, "=", word) for word, code in word_first_pairs]

    text = re.sub(r"\d+(?:[或、/]\d+)+(?=[,;:]\s*\d)", "", text)  # 填1或2, before the list says what they mean
    choices = [
        (code, separator, word)
        for code, separator, word in _CODE.findall(text)
        if not re.match(r"周岁|岁|[位字年月日个人元级]$|位|字以|[年月]以", word)
    ]
    separators = {separator for _, separator, _ in choices}
    return choices if len(choices) > 1 and len(separators) == 1 else []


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
    if codes := parse_numbered_choice_list(hint):
        _code, separator, _word = codes[0]
        if separator == "-" and not re.search("代码|编码|数字|序号", hint):
            return tuple(f"{code}-{word}" for code, _, word in codes), {}
        return tuple(word for _, _, word in codes), {word: code for code, _, word in codes}

    for part in re.split(r"[ ,;。]", re.sub('[“”"]', "", hint)):
        words = re.split("[/、或]", re.sub(r"^.*(?:填写?|选择|可选|:)", "", part))
        is_word_list = len(words) > 1 and all(re.fullmatch(r"[\u4e00-\u9fff]{1,8}", word) for word in words)
        if is_word_list and not re.search("^如|^含|包括|等$|到", part) and not any(map(NO_CHOICE.match, words)):
            return tuple(words), {}

    return (), {}


def infer_date_pattern(text: str) -> str:
    """Return the date pattern, such as YYYY.MM, that a hint or a sample value implies.

    Examples
    --------
    >>> [infer_date_pattern(one) for one in ("写成1940.03的样子", "yyyy/m/d", "如1950年7月1日", "8位数字")]
    ['YYYY.MM', 'YYYY/M/D', 'YYYY年M月D日', 'YYYYMMDD']

    """
    text = unicodedata.normalize("NFKC", text).upper().replace("×", "X")
    if match := _PATTERN.search(text):
        letters = iter("YMD")
        return re.sub("X+", lambda run: next(letters) * len(run[0]), match[0])

    match = _SAMPLE.search(text)
    if not match:
        if re.search("[8八]位", text):
            return "YYYYMMDD"
        return "YYYYMM" if re.search("[6六]位", text) else ""

    year_separator, month, month_separator, day, day_suffix, month_suffix, packed_month, packed_day = match.groups("")
    if packed_month:
        return "YYYYMMDD" if packed_day else "YYYYMM"

    is_unpadded = 1 in {len(month), len(day)} or (year_separator == "年" and "0" not in {month[0], day[:1]})
    width = 1 if is_unpadded else 2
    pattern = f"YYYY{year_separator}{'M' * width}{month_suffix}"
    if day:
        pattern += f"{month_separator}{'D' * width}{day_suffix}"
    return pattern


def format_date_by_pattern(day: date, pattern: str) -> str:
    """Format a date by a pattern such as YYYY年M月."""
    text = pattern.replace("YYYY", f"{day.year:04}").replace("MM", f"{day.month:02}").replace("DD", f"{day.day:02}")
    return text.replace("M", str(day.month)).replace("D", str(day.day))


def parse_length_limit(text: str) -> int | None:
    """Return the maximum number of characters that a hint allows, or None."""
    match = _LIMIT.search(remove_spaces_nfkc(text))
    return int(match[1] or match[2]) if match else None


def split_sentences(notes: Iterable[str]) -> list[str]:
    """Split a form's notes into sentences, in NFKC (half-width) form."""
    texts = (unicodedata.normalize("NFKC", note) for note in notes)
    return [
        sentence.strip()
        for text in texts
        for sentence in re.split(r"[。\n]|;(?!\s*\d+[-=]?\w{1,6}(?:[;。]|$))", text)
        if sentence.strip()
    ]


def find_form_as_of_date(texts: Iterable[str]) -> date | None:
    """Return the date as of which a form counts ages and figures, ignoring submission deadlines."""
    for text in map(remove_spaces_nfkc, texts):
        for match in _COUNTED_TO.finditer(text):
            if _HAND_IN.search(text[: match.start()]):
                continue
            with suppress(ValueError):
                year_text, month_text, day_text, year_end_text = match.groups()
                year = int(year_text or year_end_text)
                month = int(month_text or 12)
                next_month = date(year + month // 12, month % 12 + 1, 1)
                if day_text:
                    return date(year, month, int(day_text))
                return date.fromordinal(next_month.toordinal() - 1)  # the last day of the month

    return None


def find_nothing_to_report_symbol(texts: Iterable[str]) -> str:
    """Return the marker, such as "/", that a form's notes ask for in cells with nothing to report."""
    for text in texts:
        if match := _NOTHING.search(remove_spaces_nfkc(text)):
            return match[1]
    return ""
