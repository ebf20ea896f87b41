"""Parsing a chat sign-up list (接龙), the numbered list that members of a group extend one after another."""

from __future__ import annotations

import re
from dataclasses import dataclass, replace
from itertools import pairwise

from django.utils.translation import gettext as _

from mulin.core.parsing import chats, numerals
from mulin.core.parsing.sign_up_lines import LONGEST_LINE, SPOKEN, SignUpParty, looks_like_full_name, parse_sign_up_line
from mulin.core.parsing.text import normalize_input
from mulin.core.refusals import require

LONGEST = 30_000
MOST_LINES = 300

_CIRCLED = {
    first + at: f" {value + at}、"
    for first, value, count in (
        *((first, 1, 20) for first in (0x2460, 0x2474, 0x2488)),  # ① ⑴ ⒈
        *((first, 1, 10) for first in (0x2776, 0x2780, 0x278A, 0x3220)),  # ❶ ➀ ➊ ㈠
        *((0x24EB, 11, 10), (0x3251, 21, 15), (0x32B1, 36, 15), (0x1F51F, 10, 1)),  # ⓫ ㉑ ㊱ 🔟
    )
    for at in range(count)
}
_NUMBER = re.compile(
    r"[(\[【]?(\d{1,3})(?:\u20e3|[.、。,:)\]】]|$|\s(?![\d\s]*$|[幢栋号楼])|(?=[一-鿿])(?![幢栋号楼座组队单室月点人位]|一\d))"
    rf"|({SPOKEN}{{1,3}})[、.]"
)
_NO_NUMBER = re.compile(r"\d{1,2}(?::\d\d(?!\d*[幢栋号-])|\.\d{1,2}(?:日|号(?!楼)| |$))")  # 9:30 and 10.1
_NUMBER_OR_DOOR = re.compile(r"\d{1,2}[. ]\d{3,4}(?!\d)|\d{3}(?![\d.、])")
_RUN_ON = re.compile(
    r"(?<=[\s,，;；])(\d{1,3})(?:、|[.．](?!\d)|[.．](?=\d{1,3}(?:[幢栋#-]|号楼)))|(?<=[一-鿿])(\d{1,3})[.．](?!\d)"
)
_EXAMPLE = re.compile(
    r"(?:例如?|示例|举例|比如|(?:接龙|报名)?格式|e\.?g\.?)(?:[\s:\d]|$)|如:|.*[(【]示?例[)】]"
    r"|\D*姓名\D*(?:电话|门牌|房号|人数)\D*$|[xX×\s]+$"
)
_SENTENCE = re.compile(
    r"接龙|请(?!假)|须|务必|自带|不得|禁止|谢绝|为止|先到先得|名额|限报?\d|仅限|每[户人位家]|免费|截止|集合|签到|欢迎|大家"
    r"|各位|注意|以上|以下|联系人|负责人|咨询|[上下]午场|^(?:周|星期)[一二三四五六日天]\S{2}|^[今明后]天|^[本下]周|活动|报名(?:表|啦|开始)"
    r"|\S{2}[课班]报名|名单|:$"
)
_RULES = re.compile(r"(?:注意|须知|要求|规则|说明|提示|提醒|事项|安排|流程|内容)(?:如下)?\W*$")
_MEDIA = re.compile(r"\[[^\]]{1,4}\][\d\s\"′]*")
_COMING = re.compile(r"报名|参加|我也?[去来]|\+1|算我")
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


@dataclass(frozen=True)
class SignUpList:
    """A parsed sign-up list: its entries, and the `other` lines (headings, examples, empty numbers)."""

    entries: tuple[SignUpLine, ...]
    other: tuple[str, ...]


@dataclass
class _PastedLine:
    """A pasted line as `written`, and as `text` without its number; `aside` marks one that is no sign-up."""

    written: str
    number: int | None
    text: str
    aside: bool = False
    unsure: bool = False

    @property
    def is_sentence(self) -> bool:
        """Whether the line reads like a heading or a rule rather than a sign-up."""
        return bool(_SENTENCE.search(self.text) or _HEADING.match(self.text)) and not self.has_door

    @property
    def is_personal(self) -> bool:
        """Whether the line has a door, a telephone number, or little more than a name."""
        party = parse_sign_up_line(self.text)
        return (
            self.has_door or bool(party.phone) or (len(party.words) < 3 and any(map(looks_like_full_name, party.words)))
        )

    @property
    def has_door(self) -> bool:
        """Whether the line has a building and a door; a number alone may be a sum or a year."""
        return bool(re.search(r"\d\D+\d{3}", parse_sign_up_line(self.text).door))


def _split_sign_ups_on_one_line(line: str) -> list[str]:
    """Split a line that holds several entries, as when line breaks were lost: 1.张三 2.李四 3.王五."""
    first = _NUMBER.match(normalize_input(line))
    last = int(first[1]) if first and first[1] else 0
    cuts = [0]
    for found in _RUN_ON.finditer(line):
        number = int(found[1] or found[2])
        if number == last + 1 or (len(cuts) > 1 and last <= number <= last + 3):  # people double and skip numbers
            cuts.append(found.start())
            last = number
    if not first and len(cuts) < 3:  # a heading may mention one number
        return [line]
    return [line[start:end].strip() for start, end in pairwise([*cuts, len(line)])]


def _split_off_line_numbers(written: list[str]) -> list[_PastedLine]:
    """Split the list number off each line; in "5 201" the 5 is a building unless the previous number is 4."""
    lines = []
    last = 0
    for line in written:
        text = normalize_input(line)
        found = None if _NO_NUMBER.match(text) else _NUMBER.match(text)
        number = int(numerals.convert_chinese_numerals(found[1] or found[2])) if found else None
        if found is None or number is None or (_NUMBER_OR_DOOR.match(text) and number != last + 1):
            lines.append(_PastedLine(line, None, text))
        else:
            lines.append(_PastedLine(line, last := number, text[found.end() :].lstrip(" .、,")))
    return lines


def _find_message_speakers(lines: list[_PastedLine]) -> dict[int, str]:
    """Return speakers' names by the position of their message header, and mark headers as no sign-ups."""
    loose = {at: line for at, line in enumerate(lines) if line.number is None}
    named = {
        at: line.text[:-1]
        for at, line in loose.items()
        if line.text.endswith(":") and not _SENTENCE.search(line.text[:-1])
    }
    speakers = named if 0 in named and len(named) > 1 else {}
    for at, line in loose.items():
        if name := chats.parse_speaker_name(line.text):
            speakers[at] = name
        elif (
            at - 1 in loose
            and chats.is_timestamp_line(line.text)
            and (name := chats.parse_speaker_name(f"{lines[at - 1].text} {line.text}"))
        ):
            speakers[at] = name
            lines[at - 1].aside = True
        line.aside = at in speakers or chats.is_timestamp_line(line.text)
    return speakers


def _classify_pasted_chat_messages(lines: list[_PastedLine]) -> None:
    """Mark system notices as no sign-ups, and prefix a message such as 我也去 with its speaker's name."""
    speakers = _find_message_speakers(lines)
    for at, line in enumerate(lines):
        if line.number is not None or line.aside:
            continue
        if chats.is_system_line(line.written) or _MEDIA.fullmatch(line.text):
            line.aside = True
        elif at - 1 in speakers and not line.is_sentence:
            line.unsure = not _COMING.search(line.text)
            line.text = f"{speakers[at - 1]} {line.text}"


def _split_where_numbering_restarts(lines: list[_PastedLine]) -> list[tuple[list[_PastedLine], list[_PastedLine]]]:
    """Split pasted lines where the numbering restarts, pairing each numbered run with the lines above it."""
    runs: list[tuple[list[_PastedLine], list[_PastedLine]]] = []
    loose: list[_PastedLine] = []
    last = 0
    for line in lines:
        if line.number is None:
            loose.append(line)
            continue
        if not runs or (line.number == 1 and (last > 1 or loose)):
            runs.append((loose, [line]))
        else:
            runs[-1][1].extend([*loose, line])
        loose = []
        last = line.number
    if not runs:
        return [([], loose)]
    runs[-1][1].extend(loose)
    return runs


def _join_continuation_lines(run: list[_PastedLine]) -> None:
    """Join to a sign-up the lines below it that only add a door, phone or party size, or fill an empty number."""
    above = None
    for line in list(run):
        if above and line.number is None and not (line.aside or above.aside or line.is_sentence):
            said = parse_sign_up_line(above.text)
            more = parse_sign_up_line(line.text)
            adds = (more.door or more.phone or more.size > 1) and not (more.words or more.doubt)
            repeats = (more.door and said.door) or (more.phone and said.phone) or line.text.startswith("+")
            if not above.text or (adds and not repeats):
                above.text = f"{above.text} {line.text}".strip()
                run[:] = [one for one in run if one is not line]
                continue
        above = line


def _is_list_of_event_rules(above: list[_PastedLine], run: list[_PastedLine]) -> bool:
    """Return whether a numbered run of lines lists an event's rules rather than sign-ups."""
    numbered = [line for line in run if line.number is not None and line.text]
    if any(line.is_personal and not line.is_sentence for line in numbered):
        return False
    return 2 * sum(line.is_sentence for line in numbered) >= len(numbered) or bool(
        above and _RULES.search(above[-1].text)
    )


def _mark_heading_lines(above: list[_PastedLine], run: list[_PastedLine], *, first: bool) -> None:
    """Mark the heading of a numbered run as no sign-up; a line with a door may be a sign-up anywhere."""
    missing = (run[0].number or 1) - 1 if run else 0  # whoever wrote above number 3 may be 1 and 2
    for at, line in enumerate(reversed(above)):
        line.aside |= line.is_sentence or (first and at >= missing and not line.has_door)
    for line in [*above, *run]:
        if _HEADING.match(line.text) and not line.text.startswith("地址"):
            line.aside |= line.number is None or (first and line.text[0] != "#")
        if first and not line.aside:
            line.unsure |= line.number is None and not line.is_personal  # the title of a list without numbers
            first = False


def _build_sign_up_lines(lines: list[_PastedLine]) -> list[SignUpLine]:
    entries = []
    for line in lines:
        if not line.aside:
            party = parse_sign_up_line(line.text)
            if (line.unsure or line.is_sentence) and not party.withdrawn:
                party = replace(party, doubt=_("疑似说明文字，可能不是报名。"))
            entries.append(SignUpLine(line.number, line.text[:LONGEST_LINE], party))
    return entries


def parse_sign_up_list(text: str) -> SignUpList:
    r"""Parse a pasted chat sign-up list; without numbers, every line that is not a heading is an entry.

    A line that a later copy of the list repeats counts once.

    >>> read = parse_sign_up_list("#接龙\n剪纸课\n例 3-201 张三\n\n1. 王桂芳\n2. 李志强+1\n3.")
    >>> [(entry.number, entry.party.words, entry.party.size) for entry in read.entries], read.other
    ([(1, ('王桂芳',), 1), (2, ('李志强',), 2)], ('#接龙', '剪纸课', '例 3-201 张三', '3.'))
    """
    require(len(text) <= LONGEST, _("每次最多粘贴 %(n)s 个字。") % {"n": LONGEST})
    written = [
        part
        for line in text.translate(_CIRCLED).splitlines()
        if normalize_input(line)
        for part in _split_sign_ups_on_one_line(line.strip())
    ]
    require(len(written) <= MOST_LINES, _("每次最多粘贴 %(n)s 行。") % {"n": MOST_LINES})
    lines = _split_off_line_numbers(written)
    _classify_pasted_chat_messages(lines)
    entries: list[SignUpLine] = []
    runs = _split_where_numbering_restarts(lines)
    heading = set[str]()
    for at, (above, run) in enumerate(runs):
        for line in [*above, *run]:
            line.aside |= bool(_EXAMPLE.match(line.text)) or (line.number is None and line.text in heading)
        _join_continuation_lines(run)
        _mark_heading_lines(above, run, first=not entries)
        rules = at + 1 < len(runs) and _is_list_of_event_rules(above, run)
        heading |= {line.text for line in above if line.aside}
        earlier = {entry.text for entry in entries}
        is_copy = 2 * sum(line.text in earlier for line in run) > len(earlier)
        for line in run:
            line.aside |= not line.text or (is_copy and line.text in earlier) or (rules and not line.has_door)
        further = _build_sign_up_lines(run)
        if earlier and further and not is_copy:
            further[0] = replace(further[0], begins_list=True)
        entries += [*_build_sign_up_lines(above), *further]
    return SignUpList(tuple(entries), tuple(line.written for line in lines if line.aside))
