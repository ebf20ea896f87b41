"""Other editions of a newspaper issue: large print, e-mail, and a script to read aloud."""

from __future__ import annotations

import re
from collections.abc import Sequence
from datetime import date

from mulin.apps.press.rules.issue_composition import CHECK_CODE_KEY, ComposedPiece
from mulin.core.i18n.date_formats import format_chinese_date, format_full_chinese_date
from mulin.core.publications.news import ensure_full_stop
from mulin.engines import typeset
from mulin.engines.typeset.large_print import Heading, LargePrint, Paragraph

DIGITS = "零一二三四五六七八九"
PHONE_DIGITS = "零幺二三四五六七八九"  # as one reads a telephone number aloud
# The ways of writing a number, each of which is read aloud differently. The first alternative that matches wins.
NUMBER = re.compile(
    r"(?P<code>[A-Z]{2,}(?:-[0-9A-Z]+)+)"  # a register number: GH-2026-000020-3
    r"|(?P<phone>"
    r"\d{3,4}(?:[- ]\d{3,8}){1,3}"  # in groups: 0571-8800 1234, 0571-88001234
    r"|\d{7,}"  # seven or more digits in a row
    # A service number (110 to 129, or 12xxx) looks like any other. It counts as one only after 打 (dial), 电话
    # (telephone) or 热线 (hotline), and not before a further digit or a unit: 打110 is one, but 打120次 is "120 times".
    r"|(?<=[打话线])(?:1[12]\d|12\d{3})(?![\d次个米])"
    r")"
    r"|(?<=\d)\.(?P<fraction>\d+)"  # the .25 of 12.25
    r"|(?P<year>\d{4})(?=年)"  # 2026年
    r"|(?P<plain>\d+)"
)
# Sixteen hexadecimal digits, or a check code of four characters.
HASH = re.compile(r"(?=[0-9a-f]*[a-f])[0-9a-f]{16}|(?:校验码|末尾是)\W*[0-9A-Z]{4}")
SPEECH_REPLACEMENTS = (  # how it is written, and how it is said
    (r"https?://[!-~]+", "纸上印的网址"),
    (r"(?<![\d-])(\d{4})-(\d\d?)-(\d\d?)(?![\d-])", r"\1年\2月\3日"),  # 2026-10-9
    (r"(:\d\d) ?[-–—~] ?(?=\d)", r"\1到"),  # the dash in 8:00-11:30
    (r"(\d):00", r"\1点"),  # 8:00
    (r"(\d):(\d\d)", r"\1点\2分"),  # 11:30
    (r"([\d.]+) ?[%％]", r"百分之\1"),  # 12.25%
    (r"(?<![\d.第])2(?=[件次个位户天点家处]|小时)", "两"),  # 2次, but not 12次 or 第2次
)
PACE = 200  # characters a minute over a loudspeaker
UNITS = ("", "十", "百", "千")
_LONGEST_SPELLED_NUMBER = 8  # digits
_LONGEST_HEADING = 120  # characters; the typesetter refuses more


def spell_chinese_number(number: int) -> str:
    """Spell out an integer in Chinese words.

    >>> [spell_chinese_number(n) for n in (0, 8, 10, 15, 105, 230, 2002, 48620)]
    ['零', '八', '十', '十五', '一百零五', '二百三十', '二千零二', '四万八千六百二十']
    """
    if number >= 10_000:
        high, low = divmod(number, 10_000)
        zero = "零" if 0 < low < 1_000 else ""
        low_words = spell_chinese_number(low) if low else ""
        return f"{spell_chinese_number(high)}万{zero}{low_words}"

    words = ""
    skipped_zero = False
    for power in (3, 2, 1, 0):  # from the thousands to the ones
        digit = number // 10**power % 10
        if digit:
            if skipped_zero and words:
                words += "零"
            words += DIGITS[digit] + UNITS[power]
        skipped_zero = not digit

    if words.startswith("一十"):
        words = words.removeprefix("一")
    return words or "零"


def _spell_digits(digits: str, names: str = DIGITS) -> str:
    return "".join(names[int(digit)] for digit in digits)


def format_for_speech(text: str) -> str:
    """Rewrite text for reading aloud: numbers in words, phone numbers by digit, no register numbers.

    >>> format_for_speech("10月9日，176次。打0571-8800 1234。")
    '十月九日，一百七十六次。打零五七幺、八八零零、幺二三四。'
    >>> format_for_speech("0571-88001234")
    '零五七幺、八八零零幺二三四'
    >>> format_for_speech("2026年，见GH-2026-000020-3。")
    '二零二六年，见报上的编号。'
    >>> format_for_speech("8:00-11:30，2次，12.25%，打110。")
    '八点到十一点三十分，两次，百分之十二点二五，打幺幺零。'
    """

    def spell_out_matched_number(match: re.Match[str]) -> str:
        written = match[0]
        if match["code"]:
            return "报上的编号"
        if match["phone"]:
            return "、".join(_spell_digits(part, PHONE_DIGITS) for part in re.split("[- ]", written))
        if match["fraction"]:
            return "点" + _spell_digits(match["fraction"])
        if match["year"]:
            return _spell_digits(written)

        if len(written) > _LONGEST_SPELLED_NUMBER:
            return _spell_digits(written)
        return spell_chinese_number(int(written))

    for pattern, spoken in SPEECH_REPLACEMENTS:
        text = re.sub(pattern, spoken, text)
    return NUMBER.sub(spell_out_matched_number, text)


def format_table_sentences(piece: ComposedPiece) -> list[str]:
    """Return the rows of a table in a newspaper piece as sentences."""
    if not piece.table:
        return []
    return [f"{name}：{'，'.join(values)}。" for name, *values in piece.table.rows]


def format_read_aloud_script(name: str, issue: int, day: date, pieces: Sequence[ComposedPiece]) -> str:
    """Format an issue for a loudspeaker or speech synthesis, with pauses and timings but no check codes."""
    spoken_day = format_for_speech(format_chinese_date(day, seen_from=day))
    parts = [f"各位邻居好。这里是{name}，第{spell_chinese_number(issue)}期，{spoken_day}。"]

    spoken_pieces = (piece for piece in pieces if piece.key != CHECK_CODE_KEY)
    for order, piece in enumerate(spoken_pieces, 1):
        heading = format_for_speech(ensure_full_stop(piece.heading.replace("？", "？ ")))
        paragraphs = [
            format_for_speech(ensure_full_stop(text)) for _is_heading, text in piece.blocks if not HASH.search(text)
        ]
        table_sentences = map(format_for_speech, format_table_sentences(piece))
        script = "\n".join([heading, *paragraphs, *table_sentences])

        exact_seconds = 60 * len(script) / PACE
        seconds = max(10, 10 * round(exact_seconds / 10))  # to the nearest ten
        parts.append(f"【{order}，约{seconds}秒】\n{script}\n（停顿）")

    parts.append(f"本期内容播报完毕。如需再听一遍或有意见建议，请到社区窗口。{name}，下期再见。")
    return "\n\n".join(parts) + "\n"


def format_email_edition(name: str, issue: int, day: date, pieces: Sequence[ComposedPiece], *, link: str) -> str:
    """Format an issue as plain text for e-mail, with a table of contents first."""
    header = [f"{name}　第{issue}期　{format_full_chinese_date(day)}"]
    if link:
        header.append(f"网页版：{link}")
    contents = "\n".join(f"{order}. {piece.heading}" for order, piece in enumerate(pieces, 1))

    piece_texts = []
    for order, piece in enumerate(pieces, 1):
        paragraphs = [text for _is_heading, text in piece.blocks]
        lines = [f"{order}. {piece.heading}", piece.deck, piece.byline, "", *paragraphs, *format_table_sentences(piece)]
        piece_texts.append("\n".join(lines))

    return "\n\n".join(["\n".join(header), contents, *piece_texts]) + "\n"


def build_large_print_text(
    name: str, issue: int, day: date, pieces: Sequence[ComposedPiece], *, phone: str, publisher: str
) -> LargePrint:
    """Build the content of an issue's large-print edition, with a table of contents first."""
    blocks: list[Heading | Paragraph] = [Heading("本期目录")]
    blocks += [Paragraph(f"{order}. {piece.heading}") for order, piece in enumerate(pieces, 1)]
    for order, piece in enumerate(pieces, 1):
        blocks.append(Heading(f"{order}. {piece.heading}"[:_LONGEST_HEADING]))
        for is_heading, text in piece.blocks:
            block = Heading(text[:_LONGEST_HEADING]) if is_heading else Paragraph(text)
            blocks.append(block)
        blocks += [Paragraph(sentence) for sentence in format_table_sentences(piece)]

    return typeset.LargePrint(
        title=f"{name}第 {issue} 期", blocks=blocks, community=publisher, phone=phone, printed=day
    )
