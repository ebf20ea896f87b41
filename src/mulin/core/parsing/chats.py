"""Parsing messages copied from a chat group, in the layouts of WeChat (phone and desktop), WeCom and QQ."""

from __future__ import annotations

import re
from dataclasses import dataclass, field
from datetime import date, datetime, time, timedelta
from itertools import pairwise

from django.utils.translation import gettext as _

from mulin.core.parsing.text import normalize_input
from mulin.core.refusals import require

LONGEST = 30_000
MOST_MESSAGES = 120
_MAX_HEADER_LENGTH = 240

# Such as 2026-12-20, 12月20日, 12/20/26 (with a `late_year`), 昨天 or 星期三.
_DAY = (
    r"(?:(?P<year>20\d\d)[-/.年])?(?P<month>\d{1,2})[-/.月](?P<day>\d{1,2})(?:日|/(?P<late_year>(?:20)?\d\d),?)?"
    r"|(?P<ago>今天|昨天|前天)|(?:星期|周)(?P<weekday>[一二三四五六日天])"
)
# Such as 09:12, 下午 3:05, 9:12:30 or 3:05 PM; `half` is the part of the day.
_TIME = (
    r"(?P<half>凌晨|早上|上午|中午|下午|傍晚|晚上)? ?"
    r"(?P<hour>[012]?\d):(?P<minute>[0-5]\d|\d(?=:))(?P<second>:[0-5]?\d)?(?: ?(?P<pm>[AP]M))?"
)
_STAMP = rf"[\[(]?(?:(?:{_DAY}) ?)?{_TIME}[\])]?"
_NAME = r"(?P<name>[^:,。!?]{1,40}?)"
_STAMP_ALONE = re.compile(_STAMP)
_DAY_ALONE = re.compile(rf"[-= ]*(?:{_DAY})(?: ?(?:星期|周).)?[-= ]*")  # ----- 2026-12-20 -----
_WECOM_NAME_SUFFIX = re.compile(r"@微信(?:@微信联系人)?$")
_MESSAGE_HEADERS = (
    re.compile(rf"{_NAME}(?::? |(?<=@微信)|(?<=@微信联系人)){_STAMP}:?"),  # 王阿姨 09:12
    re.compile(rf"{_STAMP} {_NAME}(?:\(\d{{5,}}\))?(?::(?P<words>.*))?"),  # 09:12 王阿姨(12345), perhaps with :words
    re.compile(rf"{_NAME} {_STAMP} ?:(?!\d\d?(?![\d幢栋号楼组单#-]))(?P<words>.+)"),  # 王阿姨 09:12:灯坏了
)
_ANY_NAME_HEADER = re.compile(rf"(?P<name>.{{1,40}}?) {_STAMP}")  # a nickname may be 。 or 加油!
_NAME_ALONE = re.compile(rf"{_NAME} ?:")
# The colon of 9:30. That of 李四3-201：12幢… follows no hour.
_COLON_OF_TIME = r"(?<=\d)(?<!\d{3})[:：][0-5]\d(?![\d幢栋]|号楼)"
# Such as 王阿姨：灯坏了, but not the colon of a URL or of a time.
_NAME_AND_WORDS = re.compile(
    rf"\s*(?P<name>[^:：，。！？「」]{{1,24}}?)\s*(?!{_COLON_OF_TIME})[:：](?!//)\s*(?P<words>\S.*)"
)
# What may stand before a colon without being a speaker's name, such as 电话 or 各位邻居.
_LABEL_OR_ADDRESS = re.compile(
    r"(?:联系)?(?:电话|手机|地址|地点|位置|时间|门牌|原因|问题|备注|注意|注|人)|.*(?:如下|问题|反映|说|时间|通知|提醒)"
    r"|各位.*|[“「\"].*|引用.*|这是一条引用.*"
)
_SYSTEM_NOTICE = re.compile(
    r"(?:你|[\"“].{1,40}[\"”] ?|\S{1,20} ?)(?:撤回了一条消息(?: ?重新编辑)?|拍了拍 ?(?:我|自己|[\"“]).*|修改群名为.*)"
    r"|(?:你|[\"“]).{1,200}(?:加入了?群聊|移出了群聊|都不是朋友关系.*)|以[上下]是?(?:历史|新)消息"
)
# All that a chat program copies of a voice message, such as [语音] 12".
_VOICE_MESSAGE = re.compile(r"\[(?:语音|語音|Voice|Audio)(?:消息| Message)?\][\d\s\"'′″”秒s]*")


@dataclass
class ChatMessage:
    """One pasted chat message; `name` is empty and `at` is None if the paste does not give them."""

    name: str = ""
    at: datetime | None = None
    lines: list[str] = field(default_factory=list)

    @property
    def words(self) -> str:
        """Return the message's text as it was written."""
        return "\n".join(self.lines)

    @property
    def typed_lines(self) -> list[str]:
        """Return the lines other than the marks of voice messages."""
        return [line for line in self.lines if not _VOICE_MESSAGE.fullmatch(normalize_input(line))]

    @property
    def has_voice_message(self) -> bool:
        """Return whether something was spoken, which a paste does not bring."""
        return self.typed_lines != self.lines


def _parse_chat_date(match: re.Match[str], today: date) -> date | None:
    """Return the date in a regex match; for a weekday or a date without a year, the latest such day."""
    if match["ago"]:
        return today - timedelta(days=("今天", "昨天", "前天").index(match["ago"]))
    if match["weekday"]:
        weekday = min("一二三四五六日天".index(match["weekday"]), 6)  # 日 and 天 both mean Sunday
        days_ago = (today.weekday() - weekday) % 7
        return today - timedelta(days=days_ago or 7)
    if not match["month"]:
        return None

    month = int(match["month"])
    day = int(match["day"])
    if match["year"]:
        year = int(match["year"])
    elif match["late_year"]:
        year = 2000 + int(match["late_year"][-2:])  # written as 26 or 2026
    elif (month, day) > (today.month, today.day):
        year = today.year - 1
    else:
        year = today.year
    return date(year, month, day)


def _parse_chat_timestamp(match: re.Match[str], separator_day: date | None, now: datetime) -> datetime | None:
    """Return the datetime in a regex match, or None if invalid.

    A time without a date is on the day of the last separator line (--- 12月20日 ---), or else is the latest such time.
    """
    hour = int(match["hour"])
    part_of_day = match["half"] or match["pm"]
    is_early_afternoon = part_of_day == "中午" and hour < 3  # 中午 1:30, but not 中午 11:30
    if part_of_day in {"下午", "傍晚", "晚上", "PM"} or is_early_afternoon:
        hour = hour % 12 + 12
    elif part_of_day in {"凌晨", "AM"}:
        hour %= 12

    try:
        stated_day = _parse_chat_date(match, now.date()) or separator_day
        at = datetime.combine(stated_day or now.date(), time(hour, int(match["minute"])), now.tzinfo)
    except ValueError:
        return None

    if stated_day is None and at > now:
        return at - timedelta(days=1)
    return at


def is_system_line(line: str) -> bool:
    """Return whether a chat line is a system notice, such as a member joining or a message being recalled."""
    return _SYSTEM_NOTICE.fullmatch(line.strip()) is not None


def is_timestamp_line(line: str) -> bool:
    """Return whether a chat line holds only a time, with or without a date."""
    return _STAMP_ALONE.fullmatch(normalize_input(line)) is not None


def _is_machine_timestamp(match: re.Match[str]) -> bool:
    """Return whether a timestamp has a year or seconds, which chat programs write and people do not."""
    return bool(match["year"] or match["late_year"] or match["second"])


def _match_message_header(line: str, *, any_name: bool = False) -> re.Match[str] | None:
    """Match a line with a speaker and a time; with `any_name`, a name with punctuation too, if a program wrote it."""
    if len(line) > _MAX_HEADER_LENGTH or _STAMP_ALONE.fullmatch(line):
        return None

    for pattern in _MESSAGE_HEADERS:
        if match := pattern.fullmatch(line):
            # A label before a time that somebody typed, as in 时间 10:30, is not a speaker.
            is_label = not _is_machine_timestamp(match) and _LABEL_OR_ADDRESS.fullmatch(match["name"])
            return None if is_label else match

    any_name_match = _ANY_NAME_HEADER.fullmatch(line) if any_name else None
    if any_name_match and _is_machine_timestamp(any_name_match):
        return any_name_match
    return None


def parse_speaker_name(line: str) -> str:
    """Return the speaker's name from a message header with a full timestamp, or "" for any other line."""
    match = _match_message_header(normalize_input(line))
    if match is None or not _is_machine_timestamp(match) or match.groupdict().get("words"):
        return ""
    return _WECOM_NAME_SUFFIX.sub("", match["name"])


def _has_plain_name_above_every_time(lines: list[str], stamps: dict[int, re.Match[str]]) -> bool:
    """Return whether each line that holds only a time stands below what looks like a name without punctuation."""
    return all(index > 0 and re.fullmatch(f"{_NAME}:?", normalize_input(lines[index - 1])) for index in stamps)


def _select_program_written_times(stamps: dict[int, re.Match[str]], follows_blank: list[bool]) -> set[int]:
    """Return the positions of the times that a program wrote, and above which a name can stand.

    For example, of the lines 加油!, 2026年12月18日 09:12, 我们等到, 10:30, only the second is such a time.
    """
    # A name usually begins a paragraph. A paste that opens with a name and a time is taken to have that layout
    # throughout, so its names need no blank line above them.
    second_line_index = 1
    opens_with_name_and_time = second_line_index in stamps
    positions = set()
    for index, stamp in stamps.items():
        name_index = index - 1
        if index == 0 or name_index in stamps:  # there is no name above it
            continue
        can_be_name_line = follows_blank[name_index] or opens_with_name_and_time
        if _is_machine_timestamp(stamp) and can_be_name_line:
            positions.add(index)
    return positions


def _find_detached_timestamps(lines: list[str], follows_blank: list[bool]) -> set[int]:
    """Return the positions of the lines that hold only the time of the speaker named on the line above.

    The desktop program copies a message as three lines: 王阿姨, then 2026年12月18日 09:12, then 灯坏了. But a line with
    only a time may also be part of a message's text. `follows_blank` says for each line whether it begins a paragraph.
    """
    stamps: dict[int, re.Match[str]] = {}
    for index, line in enumerate(lines):
        match = _STAMP_ALONE.fullmatch(normalize_input(line))
        if match:
            stamps[index] = match

    if _has_plain_name_above_every_time(lines, stamps):
        return set(stamps)

    # Some line above a time is no plain name. It may be a nickname with punctuation or part of a message's text, so
    # each time is judged by itself.
    return _select_program_written_times(stamps, follows_blank)


def _split_chat_lines(text: str) -> tuple[list[str], set[int]]:
    """Return a pasted chat's non-blank lines, and the positions of those that begin a paragraph.

    The desktop program puts the name on one line and the time on the next; these two are joined.
    """
    raw_lines = [line.strip() for line in text.splitlines()]
    lines = [line for line in raw_lines if line]
    follows_blank = [not line_above for line_above, line in pairwise(["", *raw_lines]) if line]
    stamp_positions = _find_detached_timestamps(lines, follows_blank)

    joined_lines: list[str] = []
    paragraph_starts = set()
    for index, line in enumerate(lines):
        if index in stamp_positions:
            continue
        if follows_blank[index]:
            paragraph_starts.add(len(joined_lines))
        is_above_stamp = index + 1 in stamp_positions
        joined_lines.append(f"{line} {lines[index + 1]}" if is_above_stamp else line)

    return joined_lines, paragraph_starts


def _parse_speaker_line(line: str, *, inline: bool) -> ChatMessage | None:
    """Return the message that a line with a speaker's name begins, or None, in a paste without timestamps."""
    match = _NAME_AND_WORDS.fullmatch(line) if inline else _NAME_ALONE.fullmatch(normalize_input(line))
    if match is None or _LABEL_OR_ADDRESS.fullmatch(match["name"]):
        return None
    first_lines = [match["words"]] if inline else []
    return ChatMessage(match["name"], lines=first_lines)


def _get_date_layout(match: re.Match[str]) -> str:
    """Return the layout of a message header's date with its digits zeroed: 0-0 or 0月0."""
    start = match.start("year" if match["year"] else "month")
    date_text = match.string[start : match.end("day")]
    return re.sub(r"\d+", "0", date_text)


def _has_same_date_layout(match: re.Match[str], header: re.Match[str]) -> bool:
    """Return whether both give a month and a day, and write them alike, as 12-18 and 12-19 do."""
    return bool(match["month"] and header["month"]) and _get_date_layout(match) == _get_date_layout(header)


def _is_typed_time_a_header(
    match: re.Match[str], last_header: re.Match[str], *, is_below_last_header: bool, starts_paragraph: bool
) -> bool:
    """Return whether a line is a header although a person could have typed its time, as in 我们等到 10:30.

    The caller has found that the line has no year or seconds, and no date in the same layout as `last_header`.
    """
    # A header without words on its own line needs the next line as its text.
    is_first_line_of_message = is_below_last_header and not last_header.groupdict().get("words")
    if is_first_line_of_message:
        return False
    if starts_paragraph:  # a blank line above it is taken to part two messages
        return True

    # A program that wrote the year in the last header is taken to write it in all of them, and this line has none.
    if last_header["year"]:  # 我们等到 10:30 after 小李 2026-12-18 09:11
        return False
    # Two dates in different layouts do not come from one program: 停水是从 12月16日 08:00 after 小李 12-18 09:11.
    # Without two dates to compare, the line is accepted. 王阿姨 09:12 after that header may be today's message.
    has_other_date_layout = match["month"] and last_header["month"]
    return not has_other_date_layout


def _is_header_rather_than_text(
    match: re.Match[str],
    last_header: re.Match[str] | None,
    *,
    is_below_last_header: bool,
    starts_paragraph: bool,
    is_last_line: bool,
) -> bool:
    """Return whether a line that reads like a header is one, and not a line of text that ends in a time.

    `last_header` is the nearest header above the line, if there is one.
    """
    # A chat program writes all its dates alike, so 王阿姨 12-18 09:12 after 小李 12-18 09:11 is a header. This holds
    # even if no text follows, which happens when the message was a picture.
    if last_header and _has_same_date_layout(match, last_header):
        return True

    # Any other header must have a text, on its own line or below.
    has_text = bool(match.groupdict().get("words")) or not is_last_line
    if not has_text:
        return False

    # The first header is always accepted, and so is one whose time a program wrote, such as 王阿姨 09:12:30.
    if last_header is None or _is_machine_timestamp(match):
        return True

    return _is_typed_time_a_header(
        match, last_header, is_below_last_header=is_below_last_header, starts_paragraph=starts_paragraph
    )


def _find_message_headers(lines: list[str], paragraph_starts: set[int]) -> dict[int, re.Match[str]]:
    """Return the chat lines that give a speaker and a time, by position."""
    headers: dict[int, re.Match[str]] = {}
    last_header: re.Match[str] | None = None
    for index, line in enumerate(lines):
        starts_paragraph = index in paragraph_starts
        # A nickname may have punctuation (加油!), but so may a sentence that ends in a time. Such a name is accepted
        # only where a header is likely: after a blank line, or when the last header's time was written by a program.
        any_name = starts_paragraph or bool(last_header and _is_machine_timestamp(last_header))
        match = _match_message_header(normalize_input(line), any_name=any_name)
        if match is None:
            continue

        is_header = _is_header_rather_than_text(
            match,
            last_header,
            is_below_last_header=index - 1 in headers,
            starts_paragraph=starts_paragraph,
            is_last_line=index + 1 == len(lines),
        )
        if is_header:
            headers[index] = match
            last_header = match

    return headers


def _parse_chat_date_separator_line(line: str, now: datetime) -> date | None:
    """Return the date on a line that holds nothing else, or None."""
    match = _DAY_ALONE.fullmatch(normalize_input(line))
    try:
        return _parse_chat_date(match, now.date()) if match else None
    except ValueError:
        return None


def _append_message_text(messages: list[ChatMessage], line: str, at: datetime | None = None) -> None:
    """Append a line to the last speaker's message; a system notice becomes a message without a speaker."""
    last_message = messages[-1] if messages else None
    if last_message and last_message.name:
        is_first_line = not last_message.lines  # it is the speaker's, even if it reads like a system notice
        if is_first_line or not is_system_line(line):
            last_message.lines.append(line)
            return

    messages.append(ChatMessage(at=at, lines=[line]))


def _extract_words_as_written(line: str, header: re.Match[str]) -> str:
    """Return the words on a header's line; the header matched the normalised line, so cut at the same colon."""
    colon_count = header.string.count(":", 0, header.start("words"))
    return re.split("[:：]", line, maxsplit=colon_count)[-1].strip()


def _parse_timestamped_messages(
    lines: list[str], headers: dict[int, re.Match[str]], now: datetime
) -> list[ChatMessage]:
    messages: list[ChatMessage] = []
    day = None
    for index, line in enumerate(lines):
        header = headers.get(index)
        if header:
            name = _WECOM_NAME_SUFFIX.sub("", header["name"]).strip()
            message = ChatMessage(name, _parse_chat_timestamp(header, day, now))
            if header.groupdict().get("words"):
                message.lines.append(_extract_words_as_written(line, header))
            messages.append(message)
            continue

        separator_day = _parse_chat_date_separator_line(line, now) if line[0] in "-—=" else None
        if separator_day:
            day = separator_day
        else:
            _append_message_text(messages, line)

    return messages


def _are_names_inline(lines: list[str], lone_name_positions: list[int]) -> bool:
    """Return whether names share a line with the words (王阿姨：灯坏了) or stand alone above them (王阿姨：).

    An inline paste can have a line of text that looks like a lone name, such as 物业回复：, so the lines above the
    first lone name decide. If only one line is above it, that may be a title (群名：桂花苑) and is ignored.
    """
    if not lone_name_positions:
        return True

    opening_lines = lines[: lone_name_positions[0]]
    return len(opening_lines) > 1 and any(_parse_speaker_line(line, inline=True) for line in opening_lines)


def _find_names_within_text(lines: list[str], name_positions: list[int], paragraph_starts: set[int]) -> set[int]:
    """Return the positions of the lone names that are only text, such as 物业回复： in the middle of a message.

    They can be told apart only if blank lines part the messages. Every real name but the first then follows a blank
    line or a time.
    """
    later_positions = name_positions[1:]
    is_spaced = any(index in paragraph_starts for index in later_positions)
    if not is_spaced:
        return set()
    return {
        index for index in later_positions if index not in paragraph_starts and not is_timestamp_line(lines[index - 1])
    }


def _parse_untimed_messages(lines: list[str], paragraph_starts: set[int], now: datetime) -> list[ChatMessage]:
    """Parse messages headed by a name alone; a line with a time applies to the messages below it."""
    name_positions = [index for index, line in enumerate(lines) if _parse_speaker_line(line, inline=False)]
    inline = _are_names_inline(lines, name_positions)
    names_within_text = set() if inline else _find_names_within_text(lines, name_positions, paragraph_starts)

    messages: list[ChatMessage] = []
    current_time = None
    for index, line in enumerate(lines):
        if messages and not messages[-1].lines:  # the line below a name is its text, whatever it looks like
            messages[-1].lines.append(line)
            continue

        stamp = _STAMP_ALONE.fullmatch(normalize_input(line))
        if stamp:
            current_time = _parse_chat_timestamp(stamp, separator_day=None, now=now)
            continue

        new_message = _parse_speaker_line(line, inline=inline)
        if new_message and index not in names_within_text:
            new_message.at = current_time
            messages.append(new_message)
        else:
            _append_message_text(messages, line, current_time)

    return messages


def parse_chat_messages(text: str, now: datetime) -> list[ChatMessage]:
    r"""Parse pasted chat messages; `now` is local time, and without speakers' names each line is a message.

    >>> chat = parse_chat_messages("王阿姨  09:12\n灯坏了\n三天了\n\n小李 09:15\n收到", datetime(2026, 12, 20, 10, 0))
    >>> [(message.name, f"{message.at:%d %H:%M}", message.words) for message in chat]
    [('王阿姨', '20 09:12', '灯坏了\n三天了'), ('小李', '20 09:15', '收到')]
    """
    require(len(text) <= LONGEST, _("每次最多粘贴 %(n)s 个字。") % {"n": LONGEST})

    lines, paragraph_starts = _split_chat_lines(text)
    headers = _find_message_headers(lines, paragraph_starts)
    if headers:
        messages = _parse_timestamped_messages(lines, headers, now)
    else:
        messages = _parse_untimed_messages(lines, paragraph_starts, now)

    require(len(messages) <= MOST_MESSAGES, _("每次最多粘贴 %(n)s 条消息。") % {"n": MOST_MESSAGES})
    return [message for message in messages if message.lines]
