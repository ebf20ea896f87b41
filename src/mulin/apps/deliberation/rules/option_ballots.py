"""Rules for polls on an agenda item's spending options, in which members tick the options they want.

An `OptionBallot` is the tuple of the ticked option numbers, which is empty for a blank ballot. It may instead be one of
two strings: `VOID` for a spoilt ballot, or `STRUCK` for one that was deleted because it had been typed twice.

The ticks decide nothing. They suggest the text of one motion, which is voted on like any other.
"""

from __future__ import annotations

import re
from dataclasses import replace
from typing import Any

from django.utils.translation import gettext as _

from mulin.apps.deliberation.rules import vote_counts
from mulin.apps.deliberation.rules.motions import require_votable_agenda_item
from mulin.apps.deliberation.rules.preconditions import get_meeting_action_time, require_agenda_item
from mulin.apps.deliberation.rules.state import STRUCK, VOID, OptionBallot, OptionPoll, Room
from mulin.core import parsing
from mulin.core.meetings.rules.state import MeetingEntry, MeetingState
from mulin.core.parsing import amounts
from mulin.core.refusals import Refusal, require
from mulin.engines import budget

SPECIAL_BALLOT_WORDS: dict[str, OptionBallot] = {
    **dict.fromkeys(("0", "空", "空白", "blank"), ()),
    **dict.fromkeys(("x", "×", "废", "废票", "void"), VOID),
    **dict.fromkeys(("删", "删掉", "remove"), STRUCK),
}


def _split_into_option_numbers(text: str, option_count: int) -> list[str]:
    pieces = [piece for piece in re.split(r"[\s,、.。;/+]+", text) if piece]
    numbers: list[str] = []
    for piece in pieces:
        if option_count < 10 and piece.isdecimal():
            numbers += list(piece)  # "135" means 1, 3 and 5
        else:
            numbers.append(piece)
    return [parsing.convert_chinese_numerals(number) for number in numbers]


def _put_spaces_around_numerals(line: str) -> str:
    """Separate numerals that each stand for one option: ①③ and 一三 both mean the options 1 and 3.

    十三 is the single number 13, so Chinese numerals are left as they are in a line with 十.
    """
    single_numerals = "[①-⑳]" if "十" in line else "[①-⑳一二三四五六七八九]"
    return re.sub(single_numerals, r" \g<0> ", line)


def _is_option_number(text: str, option_count: int) -> bool:
    return re.fullmatch("[0-9]{1,2}", text) is not None and 1 <= int(text) <= option_count


def parse_option_ballot(line: str, option_count: int) -> OptionBallot:
    """Parse a typed ballot into option numbers; digits may run together only if there are under ten options."""
    text = parsing.normalize_input(_put_spaces_around_numerals(line)).lower()
    if text in SPECIAL_BALLOT_WORDS:
        return SPECIAL_BALLOT_WORDS[text]

    numbers = _split_into_option_numbers(text, option_count)
    if not numbers or not all(_is_option_number(number, option_count) for number in numbers):
        message = _("无法识别“%(typed)s”。请填写 1 至 %(top)s 的序号，用空格分隔；空白票填 0，废票填 x。")
        raise Refusal(message % {"typed": line.strip()[:30], "top": option_count})

    return tuple(sorted(map(int, numbers)))


def get_spending_option_poll(room: Room, item: int) -> OptionPoll:
    """Return an agenda item's poll on spending options, refusing if it has none."""
    poll = room.option_polls.get(item)
    if poll is None:
        raise Refusal(_("该议题暂无选项，请先设置选项。"))
    return poll


def _require_open_agenda_item(meeting: MeetingState, entry: MeetingEntry) -> int:
    item: int = entry.payload["item"]
    require_agenda_item(meeting, item)
    require(not meeting.items[item].disposition, _("该议题已登记结果，不能再修改勾选票。"))
    require_votable_agenda_item(meeting, item, get_meeting_action_time(entry))
    return item


def _clean_option_ballot(poll: OptionPoll, ticks: Any) -> OptionBallot:
    if ticks in (VOID, STRUCK):
        return str(ticks)

    message_values = {"typed": " ".join(map(str, ticks)), "most": poll.max_ticks}
    option_numbers = set(range(1, len(poll.options) + 1))
    require(set(ticks) <= option_numbers, _("“%(typed)s”包含不存在的选项序号。") % message_values)
    require(len(set(ticks)) == len(ticks), _("“%(typed)s”中有重复的序号。") % message_values)
    require(
        not poll.max_ticks or len(ticks) <= poll.max_ticks,
        _("“%(typed)s”超过 %(most)s 项。如票面确实如此，请填 x，计为废票。") % message_values,
    )
    return tuple(ticks)


def _store_spending_option_poll(room: Room, meeting: MeetingState, entry: MeetingEntry, poll: OptionPoll) -> Room:
    """Store a poll, refusing more ballots than voters; voters who left since the options were listed still count."""
    item = entry.payload["item"]
    stored_poll = get_spending_option_poll(room, item)
    require(stored_poll.at <= get_meeting_action_time(entry), _("选项已重新设置，按原选项填写的勾选票无效。"))

    headcount = vote_counts.compute_agenda_item_headcount(meeting, item, get_meeting_action_time(entry))
    voters = max(stored_poll.voters, headcount.counted)
    require(
        poll.returned <= voters,
        _("未保存：录入后共 %(n)s 张，多于有表决权的 %(voters)s 人。请核对是否重复录入。")
        % {"n": poll.returned, "voters": voters},
    )
    return replace(room, option_polls={**room.option_polls, item: replace(poll, voters=voters)})


def apply_spending_options_listed(room: Room, meeting: MeetingState, entry: MeetingEntry) -> Room:
    """Start a poll with a budget and options; replacing a poll that has ballots requires `anew`."""
    payload = entry.payload
    item = _require_open_agenda_item(meeting, entry)
    options = [(name, cost) for name, cost in payload["options"]]
    amounts.validate_costed_options(options, payload["money"])
    require(0 <= payload["most"] <= len(options), _("最多可选项数不能超过选项总数。"))

    previous_poll = room.option_polls.get(item)
    has_ballots = previous_poll and previous_poll.returned
    require(payload["anew"] or not has_ballots, _("已录入勾选票。如需重设选项，请勾选“作废已录入的票，重新勾选”。"))

    at = get_meeting_action_time(entry)
    voters = vote_counts.compute_agenda_item_headcount(meeting, item, at).counted
    poll = OptionPoll(money=payload["money"], options=tuple(options), max_ticks=payload["most"], at=at, voters=voters)
    return replace(room, option_polls={**room.option_polls, item: poll})


def apply_option_ballots_entered(room: Room, meeting: MeetingState, entry: MeetingEntry) -> Room:
    """Append ballots to a poll on spending options; each gets the next number."""
    poll = get_spending_option_poll(room, _require_open_agenda_item(meeting, entry))
    slips = [_clean_option_ballot(poll, ticks) for ticks in entry.payload["slips"]]
    require(slips, _("请填写勾选的选项。"))
    require(STRUCK not in slips, _("如需删除，请使用“更正勾选票”。"))
    return _store_spending_option_poll(room, meeting, entry, replace(poll, slips=(*poll.slips, *slips)))


def apply_option_ballot_corrected(room: Room, meeting: MeetingState, entry: MeetingEntry) -> Room:
    """Correct or delete one ballot of a poll; the other ballots keep their numbers."""
    poll = get_spending_option_poll(room, _require_open_agenda_item(meeting, entry))
    number = entry.payload["slip"]
    require(1 <= number <= len(poll.slips), _("第 %(n)s 张不存在。") % {"n": number})

    slips = list(poll.slips)
    slips[number - 1] = _clean_option_ballot(poll, entry.payload["ticks"])
    return _store_spending_option_poll(room, meeting, entry, replace(poll, slips=tuple(slips)))


def compute_spending_poll_outcome(poll: OptionPoll) -> budget.Outcome:
    """Compute which options the budget pays for under the ballots so far, most ticks first."""
    prices = {str(number): cost for number, (_name, cost) in enumerate(poll.options, 1)}
    ballots = [map(str, slip) for slip in poll.slips if not isinstance(slip, str)]  # neither void nor deleted
    return budget.most_ticks(prices, ballots, poll.money)
