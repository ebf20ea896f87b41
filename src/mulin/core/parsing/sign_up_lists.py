"""Parsing a chat sign-up list (接龙), the numbered list that members of a group extend one after another."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass, replace
from itertools import islice, pairwise
from typing import NamedTuple

from django.utils.translation import gettext as _

from mulin.core.parsing import chats, numerals
from mulin.core.parsing.sign_up_lines import LONGEST_LINE, SPOKEN, SignUpParty, looks_like_full_name, parse_sign_up_line
from mulin.core.parsing.text import normalize_input
from mulin.core.refusals import require

LONGEST = 30_000
MOST_LINES = 300

# Runs of circled numbers in Unicode: the first code point, its number, and the length of the run.
_CIRCLED_RUNS = (
    (0x2460, 1, 20),  # ①
    (0x2474, 1, 20),  # ⑴
    (0x2488, 1, 20),  # ⒈
    (0x2776, 1, 10),  # ❶
    (0x2780, 1, 10),  # ➀
    (0x278A, 1, 10),  # ➊
    (0x3220, 1, 10),  # ㈠
    (0x24EB, 11, 10),  # ⓫
    (0x3251, 21, 15),  # ㉑
    (0x32B1, 36, 15),  # ㊱
    (0x1F51F, 10, 1),  # 🔟
)
_CIRCLED_TO_PLAIN = {
    code_point + offset: f" {value + offset}、" for code_point, value, count in _CIRCLED_RUNS for offset in range(count)
}
# The number at the start of an entry, in digits (group 1) or in Chinese numerals (group 2).
_LIST_NUMBER = re.compile(
    r"[(\[【]?(\d{1,3})(?:"
    r"\u20e3|[.、。,:)\]】]|$"  # with a keycap, a punctuation mark or nothing after it: "1.", "(2)", "7"
    r"|\s(?![\d\s]*$|[幢栋号楼])"  # with a space: "3 张三", but not the doors "3 201" and "3 幢201"
    r"|(?=[一-鿿])(?![幢栋号楼座组队单室月点人位]|一\d)"  # with no gap: "4张三", but not "3幢201", "2人" or "3一201"
    r")"
    rf"|({SPOKEN}{{1,3}})[、.]"  # "五、"
)
_TIME_OR_DATE = re.compile(r"\d{1,2}(?::\d\d(?!\d*[幢栋号-])|\.\d{1,2}(?:日|号(?!楼)| |$))")  # 9:30 and 10.1
_NUMBER_OR_DOOR = re.compile(r"\d{1,2}[. ]\d{3,4}(?!\d)|\d{3}(?![\d.、])")  # "5 201", "5.201", "302"
# The 2 of "张三 2.李四" (group 1, after a gap) or of "张三2.李四" (group 2, straight after a character)
_LIST_NUMBER_WITHIN_LINE = re.compile(
    r"(?<=[\s,，;；])(\d{1,3})(?:、|[.．](?!\d)|[.．](?=\d{1,3}(?:[幢栋#-]|号楼)))|(?<=[一-鿿])(\d{1,3})[.．](?!\d)"
)
# A line that shows how to sign up: "例 3-201 张三", "姓名+电话", "XXX"
_EXAMPLE = re.compile(
    r"(?:例如?|示例|举例|比如|(?:接龙|报名)?格式|e\.?g\.?)(?:[\s:\d]|$)|如:|.*[(【]示?例[)】]"
    r"|\D*姓名\D*(?:电话|门牌|房号|人数)\D*$|[xX×\s]+$"
)
_ANNOUNCEMENT_WORDS = re.compile(
    r"接龙|请(?!假)|须|务必|自带|不得|禁止|谢绝|为止|先到先得|名额|限报?\d|仅限|每[户人位家]|免费|截止|集合|签到|欢迎|大家"
    r"|各位|注意|以上|以下|联系人|负责人|咨询|[上下]午场|^(?:周|星期)[一二三四五六日天]\S{2}|^[今明后]天|^[本下]周|活动|报名(?:表|啦|开始)"
    r"|\S{2}[课班]报名|名单|:$"
)
_RULES_HEADING = re.compile(r"(?:注意|须知|要求|规则|说明|提示|提醒|事项|安排|流程|内容)(?:如下)?\W*$")
_MEDIA_PLACEHOLDER = re.compile(r"\[[^\]]{1,4}\][\d\s\"′]*")  # "[图片]", "[语音] 5"
_SAYS_COMING = re.compile(r"报名|参加|我也?[去来]|\+1|算我")
# Such as "#接龙", "活动时间:"
_HEADING = re.compile(
    r"#|(?:活动|报名|上课|集合|截止)?(?:时间|地点|地址|内容|对象|名额|要求|费用|日期|注意事项|备注|说明) ?:"
)


@dataclass(frozen=True)
class SignUpLine:
    """One line of a sign-up list, with its running `number` split off (None if it has none)."""

    number: int | None
    text: str
    party: SignUpParty
    begins_list: bool = False  # the numbers start again here
    may_be_note: bool = False  # it reads like a title or an instruction


@dataclass(frozen=True)
class SignUpList:
    """A parsed sign-up list: its entries, and the `other` lines (headings, examples, empty numbers)."""

    entries: tuple[SignUpLine, ...]
    other: tuple[str, ...]


@dataclass
class _PastedLine:
    """A pasted line as `written`, and as `text` without its number; the steps of the parsing set its two flags."""

    written: str
    number: int | None
    text: str
    is_set_aside: bool = False  # it is no sign-up, and goes to the list's `other` lines
    needs_checking: bool = False  # it is kept as a sign-up, but a worker is asked to check it

    @property
    def is_sentence(self) -> bool:
        """Whether the line reads like a heading or a rule rather than a sign-up."""
        reads_like_announcement = bool(_ANNOUNCEMENT_WORDS.search(self.text) or _HEADING.match(self.text))
        return reads_like_announcement and not self.has_door

    @property
    def is_personal(self) -> bool:
        """Whether the line has a door, a telephone number, or little more than a name."""
        party = parse_sign_up_line(self.text)
        is_just_a_name = len(party.words) < 3 and any(map(looks_like_full_name, party.words))
        return self.has_door or bool(party.phone) or is_just_a_name

    @property
    def has_door(self) -> bool:
        """Whether the line has a building and a door; a number alone may be a sum or a year."""
        return bool(re.search(r"\d\D+\d{3}", parse_sign_up_line(self.text).door))


class _Run(NamedTuple):
    """One numbered list within the paste, which may hold several, such as a list of rules and a list of sign-ups.

    `lines` run from its first numbered line to its last, including the unnumbered ones in between, and for the last run
    on to the end of the paste. `lines_above` are the unnumbered lines before it. A paste without any numbers is one run
    with no lines above.
    """

    lines_above: list[_PastedLine]
    lines: list[_PastedLine]


def _split_sign_ups_on_one_line(line: str) -> list[str]:
    """Split a line that holds several entries, as when line breaks were lost: 1.张三 2.李四 3.王五."""
    leading_match = _LIST_NUMBER.match(normalize_input(line))
    last_number = 0
    if leading_match and leading_match[1]:
        last_number = int(leading_match[1])

    inner_cuts: list[int] = []
    for match in _LIST_NUMBER_WITHIN_LINE.finditer(line):
        number = int(match[1] or match[2])
        is_next = number == last_number + 1
        # Only the very next number shows that the line holds several entries. Once that is known, a number that was
        # doubled or skips a few is accepted too.
        is_nearly_next = last_number <= number <= last_number + 3
        if is_next or (inner_cuts and is_nearly_next):
            inner_cuts.append(match.start())
            last_number = number

    if not leading_match and len(inner_cuts) < 2:  # a heading may mention one number
        return [line]

    return [line[start:end].strip() for start, end in pairwise([0, *inner_cuts, len(line)])]


def _split_off_line_numbers(raw_lines: list[str]) -> list[_PastedLine]:
    """Split the list number off each line; in "5 201" the 5 is a building unless the previous number is 4."""
    lines = []
    last_number = 0
    for raw_line in raw_lines:
        text = normalize_input(raw_line)
        match = None if _TIME_OR_DATE.match(text) else _LIST_NUMBER.match(text)
        if match is None:
            lines.append(_PastedLine(raw_line, number=None, text=text))
            continue

        number = int(numerals.convert_chinese_numerals(match[1] or match[2]))
        if _NUMBER_OR_DOOR.match(text) and number != last_number + 1:
            lines.append(_PastedLine(raw_line, number=None, text=text))
        else:
            lines.append(_PastedLine(raw_line, number, text[match.end() :].lstrip(" .、,")))
            last_number = number

    return lines


def strip_list_numbers(lines: Sequence[str]) -> list[str]:
    """Return each line without its running numbers; 、 parts the entries that shared a line.

    >>> strip_list_numbers(["①张三", "2.李四 3.王五", "3 幢 201 赵六"])
    ['张三', '李四、王五', '3 幢 201 赵六']
    """
    entries_by_line = [_split_sign_ups_on_one_line(line.translate(_CIRCLED_TO_PLAIN).strip()) for line in lines]
    bare_entries = iter(_split_off_line_numbers([entry for entries in entries_by_line for entry in entries]))
    return ["、".join(entry.text for entry in islice(bare_entries, len(entries))) for entries in entries_by_line]


def _find_names_before_colon(unnumbered_lines: dict[int, _PastedLine]) -> dict[int, str]:
    """Return the speakers of message headers such as "张三:" by position."""
    names = {
        index: line.text.removesuffix(":")
        for index, line in unnumbered_lines.items()
        if line.text.endswith(":") and not _ANNOUNCEMENT_WORDS.search(line.text.removesuffix(":"))
    }
    # Such lines name speakers only if the paste starts with one and has more of them.
    has_speaker_lines = 0 in names and len(names) > 1
    return names if has_speaker_lines else {}


def _find_message_speakers(lines: list[_PastedLine]) -> dict[int, str]:
    """Return speakers' names by the position of their message header, and mark headers as no sign-ups.

    A header may take two lines, the name and then the time. The position is then that of the time, so the message is
    always the next line.
    """
    unnumbered_lines = {index: line for index, line in enumerate(lines) if line.number is None}
    speakers = _find_names_before_colon(unnumbered_lines)

    for index, line in unnumbered_lines.items():
        name = chats.parse_speaker_name(line.text)
        is_timestamp = chats.is_timestamp_line(line.text)
        if not name and is_timestamp and index - 1 in unnumbered_lines:
            # The desktop program writes the name on the line above the time.
            name = chats.parse_speaker_name(f"{lines[index - 1].text} {line.text}")
            if name:
                lines[index - 1].is_set_aside = True

        if name:
            speakers[index] = name
        if index in speakers or is_timestamp:
            line.is_set_aside = True

    return speakers


def _classify_pasted_chat_messages(lines: list[_PastedLine]) -> None:
    """Mark system notices as no sign-ups, and prefix a message such as 我也去 with its speaker's name."""
    speakers = _find_message_speakers(lines)
    for index, line in enumerate(lines):
        if line.number is not None or line.is_set_aside:
            continue
        if chats.is_system_line(line.written) or _MEDIA_PLACEHOLDER.fullmatch(line.text):
            line.is_set_aside = True
        elif index - 1 in speakers and not line.is_sentence:
            line.needs_checking = not _SAYS_COMING.search(line.text)
            line.text = f"{speakers[index - 1]} {line.text}"


def _split_where_numbering_restarts(lines: list[_PastedLine]) -> list[_Run]:
    """Split the pasted lines into runs; a number 1 starts a new one, unless it directly follows a line with 0 or 1."""
    runs: list[_Run] = []
    unnumbered_lines: list[_PastedLine] = []  # those since the last numbered line
    last_number = 0
    for line in lines:
        if line.number is None:
            unnumbered_lines.append(line)
            continue

        restarts_numbering = line.number == 1 and (last_number > 1 or bool(unnumbered_lines))
        if not runs or restarts_numbering:
            runs.append(_Run(lines_above=unnumbered_lines, lines=[line]))
        else:
            runs[-1].lines.extend([*unnumbered_lines, line])

        unnumbered_lines = []
        last_number = line.number

    if not runs:
        return [_Run(lines_above=[], lines=unnumbered_lines)]

    runs[-1].lines.extend(unnumbered_lines)
    return runs


def _is_continuation(line: _PastedLine, line_above: _PastedLine) -> bool:
    """Return whether a line belongs to the one above: it fills its empty number, or only adds what that one lacks."""
    if line.number is not None or line.is_set_aside or line_above.is_set_aside or line.is_sentence:
        return False
    if not line_above.text:
        return True

    party_above = parse_sign_up_line(line_above.text)
    party = parse_sign_up_line(line.text)
    if party.words or party.doubt or line.text.startswith("+"):
        return False

    adds_detail = bool(party.door or party.phone) or party.size > 1
    repeats_detail = (party.door and party_above.door) or (party.phone and party_above.phone)
    return adds_detail and not repeats_detail


def _join_continuation_lines(run: list[_PastedLine]) -> None:
    """Join to a sign-up the lines below it that only add a door, phone or party size, or fill an empty number.

    A joined line is removed from `run`, and lives on only in the text of the line above.
    """
    kept_lines: list[_PastedLine] = []
    for line in run:
        if kept_lines and _is_continuation(line, line_above=kept_lines[-1]):
            kept_lines[-1].text = f"{kept_lines[-1].text} {line.text}".strip()
        else:
            kept_lines.append(line)
    run[:] = kept_lines


def _is_list_of_event_rules(lines_above: list[_PastedLine], run: list[_PastedLine]) -> bool:
    """Return whether a numbered run of lines lists an event's rules rather than sign-ups."""
    numbered_lines = [line for line in run if line.number is not None and line.text]
    if any(line.is_personal and not line.is_sentence for line in numbered_lines):
        return False

    sentence_count = sum(line.is_sentence for line in numbered_lines)
    if 2 * sentence_count >= len(numbered_lines):
        return True
    return bool(lines_above and _RULES_HEADING.search(lines_above[-1].text))


def _mark_sentences(lines: list[_PastedLine]) -> None:
    for line in lines:
        if line.is_sentence:
            line.is_set_aside = True


def _mark_title_of_first_list(run: _Run) -> None:
    """Set aside the lines above the first list that have no door, except those that may be sign-ups without a number.

    For example, in "剪纸课", "张三", "李四", "3. 王五", the numbers 1 and 2 are missing, so 张三 and 李四 are kept.
    """
    first_number = run.lines[0].number if run.lines else None
    missing_number_count = first_number - 1 if first_number else 0
    title_line_count = max(len(run.lines_above) - missing_number_count, 0)
    for line in run.lines_above[:title_line_count]:
        if not line.has_door:
            line.is_set_aside = True


def _starts_with_label(line: _PastedLine) -> bool:
    """Return whether a line starts with "#" or a label such as "时间:"; 地址: may give a door, so it is none."""
    return bool(_HEADING.match(line.text)) and not line.text.startswith("地址")


def _mark_labelled_headings(lines: list[_PastedLine]) -> None:
    """Set aside unnumbered lines such as "时间: 周六"; a numbered one may be a sign-up that begins with a remark."""
    for line in lines:
        if line.number is None and _starts_with_label(line):
            line.is_set_aside = True


def _mark_event_details_at_top(lines: list[_PastedLine]) -> None:
    """Set aside lines such as "1. 时间: 周六" that come before the first sign-up, even though they are numbered."""
    for line in lines:
        if line.is_set_aside:
            continue

        is_event_detail = _starts_with_label(line) and not line.text.startswith("#")  # "1. #张三#" is a sign-up
        if not is_event_detail:
            return  # the sign-ups have begun
        line.is_set_aside = True


def _question_possible_title(lines: list[_PastedLine]) -> None:
    """Have a worker check the first remaining line if it may be the title of a list without numbers."""
    first_line = next((line for line in lines if not line.is_set_aside), None)
    if first_line and first_line.number is None and not first_line.is_personal:
        first_line.needs_checking = True


def _mark_examples_and_repeated_headings(lines: list[_PastedLine], heading_texts: set[str]) -> None:
    for line in lines:
        repeats_heading = line.number is None and line.text in heading_texts
        if repeats_heading or _EXAMPLE.match(line.text):
            line.is_set_aside = True


def _mark_event_rules(run: list[_PastedLine]) -> None:
    """Mark a numbered run of an event's rules as no sign-ups, except lines with a door."""
    for line in run:
        if not line.has_door:
            line.is_set_aside = True


def _build_sign_up_lines(lines: list[_PastedLine]) -> list[SignUpLine]:
    entries = []
    for line in lines:
        if not line.is_set_aside:
            party = parse_sign_up_line(line.text)
            may_be_note = (line.needs_checking or line.is_sentence) and not party.withdrawn
            if may_be_note:
                party = replace(party, doubt=_("疑似说明文字，可能不是报名。"))
            entries.append(SignUpLine(line.number, line.text[:LONGEST_LINE], party, may_be_note=may_be_note))
    return entries


def _build_new_entries_of_run(run: list[_PastedLine], earlier_entries: list[SignUpLine]) -> list[SignUpLine]:
    """Return a run's entries; empty numbers, and what a copy of the list repeats, are marked as no sign-ups."""
    earlier_texts = {entry.text for entry in earlier_entries}
    repeated_count = sum(line.text in earlier_texts for line in run)
    is_copy = repeated_count > len(earlier_texts) / 2  # it repeats most of the entries so far
    for line in run:
        is_copied = is_copy and line.text in earlier_texts
        if not line.text or is_copied:
            line.is_set_aside = True

    entries = _build_sign_up_lines(run)
    if earlier_texts and entries and not is_copy:
        entries[0] = replace(entries[0], begins_list=True)
    return entries


def _split_into_raw_lines(text: str) -> list[str]:
    """Return the non-empty lines of a paste, with one entry a line; refuse a paste that is too long."""
    require(len(text) <= LONGEST, _("每次最多粘贴 %(n)s 个字。") % {"n": LONGEST})
    raw_lines = []
    for pasted_line in text.translate(_CIRCLED_TO_PLAIN).splitlines():
        if normalize_input(pasted_line):
            raw_lines += _split_sign_ups_on_one_line(pasted_line.strip())
    require(len(raw_lines) <= MOST_LINES, _("每次最多粘贴 %(n)s 行。") % {"n": MOST_LINES})
    return raw_lines


def _set_aside_headings(run: _Run, *, is_first_list: bool) -> None:
    """Set aside the organiser's title and details of the event, above a run or within it."""
    all_lines = [*run.lines_above, *run.lines]
    _mark_sentences(run.lines_above)
    _mark_labelled_headings(all_lines)
    if is_first_list:
        _mark_title_of_first_list(run)
        _mark_event_details_at_top(all_lines)
        _question_possible_title(all_lines)


def _set_aside_organisers_lines(run: _Run, earlier_headings: set[str], *, is_first_list: bool, is_last: bool) -> None:
    """Set aside a run's examples, headings and rules, and join the sign-ups that take several lines.

    The steps only ever set lines aside, and never take one back. Examples go first, so that no line is joined to one.
    Headings and rules go last, because a door or a telephone number on a joined line shows that it is a sign-up.
    """
    _mark_examples_and_repeated_headings([*run.lines_above, *run.lines], earlier_headings)
    _join_continuation_lines(run.lines)
    _set_aside_headings(run, is_first_list=is_first_list)

    # An organiser may number the event's rules too. Members add themselves at the end of the message, so the last run
    # is always taken for the sign-ups.
    if not is_last and _is_list_of_event_rules(run.lines_above, run.lines):
        _mark_event_rules(run.lines)


def parse_sign_up_list(text: str) -> SignUpList:
    r"""Parse a pasted chat sign-up list; without numbers, every line that is not a heading is an entry.

    A line that a later copy of the list repeats counts once.

    >>> read = parse_sign_up_list("#接龙\n剪纸课\n例 3-201 张三\n\n1. 王桂芳\n2. 李志强+1\n3.")
    >>> [(entry.number, entry.party.words, entry.party.size) for entry in read.entries], read.other
    ([(1, ('王桂芳',), 1), (2, ('李志强',), 2)], ('#接龙', '剪纸课', '例 3-201 张三', '3.'))
    """
    lines = _split_off_line_numbers(_split_into_raw_lines(text))
    _classify_pasted_chat_messages(lines)
    runs = _split_where_numbering_restarts(lines)

    entries: list[SignUpLine] = []
    earlier_headings = set[str]()  # a later copy of the list repeats them
    for run in runs:
        # Numbered rules may come before the first list of sign-ups, so that is not always the first run.
        is_first_list = not entries
        _set_aside_organisers_lines(run, earlier_headings, is_first_list=is_first_list, is_last=run is runs[-1])
        earlier_headings |= {line.text for line in run.lines_above if line.is_set_aside}

        run_entries = _build_new_entries_of_run(run.lines, earlier_entries=entries)
        entries += [*_build_sign_up_lines(run.lines_above), *run_entries]

    other_lines = tuple(line.written for line in lines if line.is_set_aside)
    return SignUpList(entries=tuple(entries), other=other_lines)
