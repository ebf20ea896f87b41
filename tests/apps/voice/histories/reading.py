"""What a unit and a speaker understand of a text message. They know only its words."""

from __future__ import annotations

import re
from dataclasses import replace

from tests.apps.voice.histories.facts import Job, Progress

_DAY = r"(\d+月\d+日)"
AT_ONCE = "at once"  # the day of a unit that is sent to a danger

# What happened to a unit and is no standing fact of its job, with the words that say so.
GRANTED = "that it was given more time"
REFUSED = "that it was refused more time"
URGED = "that it was urged"
REJECTED = "that she says it is not solved"
_NEWS = {GRANTED: "(?<!不)同意延期", REFUSED: "不同意延期", URGED: "催办", REJECTED: "没解决"}

_NEW_JOB = re.compile("派单：|协办：")
_MORE_ON_THE_LINK = re.compile("派单：|协办：|补充|合并")
_PLACE = re.compile("地点：桂花新村社区 ([^。]+)")
_UNITS_DAY = re.compile(rf"[请应]于{_DAY}[ \d:]*前办理")

_HER_DAY = re.compile(rf"(?:承诺|同意延到|期限仍?是|期限改为|应在|已超过){_DAY}")
_HER_DAY_IS_VOID = re.compile("重新安排|重新办理|提交会议|暂停计时|时间取消")


def find_passage(text: str, title: str) -> str:
    """Return what a text says of the matter with this title: its line, under the heading if the text is a list."""
    heading, *lines = text.splitlines()
    if title in heading:
        return heading
    return next((heading + line for line in lines if title in line), "")


def find_link(passage: str) -> str:
    link = re.search(r"/j/\w{8}", passage)
    return link[0] if link else ""


def find_news(passage: str) -> set[str]:
    return {news for news, words in _NEWS.items() if re.search(words, passage)}


def says_stop(passage: str, title: str) -> bool:
    return "不用去" in passage or f"“{title}”是同一件事" in passage


def read_as_unit(known: Job, passage: str, *, title: str, words_on_link: frozenset[str]) -> Job:
    """Return what a unit knows after a text. It opens the link only if the text says that there is more."""
    if says_stop(passage, title):
        return replace(known, is_wanted=False)

    if _NEW_JOB.search(passage):
        known = Job()
    if _MORE_ON_THE_LINK.search(passage):
        known = replace(known, words=words_on_link)
    if place := _PLACE.search(passage):
        known = replace(known, place=place[1])
    if day := _UNITS_DAY.search(passage):
        known = replace(known, is_wanted=True, day=day[1], is_overdue="逾期" in passage)
    if "请立即办理" in passage:
        known = replace(known, is_wanted=True, day=AT_ONCE, is_overdue=known.is_overdue or "逾期" in passage)
    if re.search("紧急|危险", passage):
        known = replace(known, is_dangerous=True)
    return known


def _read_her_news(known: Progress, line: str) -> Progress:
    if _HER_DAY_IS_VOID.search(line):
        known = Progress(is_overdue=known.is_overdue)
    if days := _HER_DAY.findall(line):
        known = Progress(day=days[-1], is_overdue=known.is_overdue and days[-1] == known.day)
    if re.search("逾期|已超过", line):
        known = replace(known, is_overdue=True)
    if "说已办好" in line:
        known = Progress("reported")
    if "结案" in line:
        known = Progress("ended")
    return known


def read_as_speaker(beliefs: tuple[Progress, ...], text: str) -> tuple[Progress, ...]:
    """Return all that she has believed in turn, after a text; a correction makes her forget the last message."""
    for line in text.splitlines():
        is_correction = "有误" in line
        beliefs = beliefs[:-1] if is_correction else (*beliefs, _read_her_news(beliefs[-1], line))
    return beliefs
