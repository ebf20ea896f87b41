"""Recognising a danger to life in what somebody wrote.

A sign (`words.SIGNS`) or a hint (`words.HINTS`) counts unless the words around it deny it, suppose it, make it a topic,
or place it in the past. A sign in a short text is sure. A hint, a mere `resemblance` and most signs in a long
letter are only possible.

A sign is the matched words, such as 煤气味 in 楼道里煤气味很重; `before` (楼道里) and `after` (很重) are the text
around it in its sentence. A slice such as `before[-20:]` limits how far from the sign a word may stand.
"""

from __future__ import annotations

import re
from dataclasses import dataclass
from enum import StrEnum
from functools import cache

from mulin.core.danger import words
from mulin.core.danger.resemblance import resembles_danger
from mulin.core.danger.words import Danger
from mulin.engines.text import normal

CONTEXT = 60  # characters on each side of a sign that can take it back; some people write a page without a full stop
MAX_SHORT_TEXT = 150  # characters; somebody in a hurry writes little, and seldom in the textbook's words
BLANK = "□"
SENTENCE_END = r"[。!?;\n]+|\.(?: |$)"
CHINESE = "[一-鿿]"


class Level(StrEnum):
    SURE = "sure"  # raises the alarm
    POSSIBLE = "possible"  # somebody is asked


@dataclass(frozen=True)
class DangerSign:
    kind: Danger
    level: Level

    @property
    def is_sure(self) -> bool:
        return self.level is Level.SURE


@cache
def _compile(*patterns: str) -> re.Pattern[str]:
    """Compile alternatives on first use; a command that reads no report should not pay for them."""
    return re.compile("|".join(patterns))


def _has(text: str, *patterns: str) -> bool:
    return _compile(*patterns).search(text) is not None


def _standardise(text: str) -> str:
    """Return a text in simplified characters and standard spelling, with harmless look-alikes blanked."""
    text = normal(text.replace("\n", ",")).translate(words.SIMPLIFIED)
    text = re.sub(f"(?<={CHINESE}) (?={CHINESE})", ",", text)  # a space between Chinese characters ends a clause
    for pattern, standard in words.SPELLINGS:
        text = _compile(pattern).sub(standard, text)
    return _compile(words.HARMLESS).sub(BLANK, text)


def _get_last_clause(text: str) -> str:
    _earlier_clauses, _comma, last_clause = text.rpartition(",")
    return last_clause


def _is_denied(clause_before: str, sign: str) -> bool:
    # The lookbehinds spare the questions 有没有 and 是不是, which deny nothing.
    is_not_noticed = _has(clause_before, "(?<!有)没有?(?:闻到|发现|看到).{0,4}$")  # 没闻到煤气味
    if is_not_noticed:
        return True
    if _has(clause_before, f"(?<!有)(?<!是){words.DENIAL}$") or _has(sign, words.DENIAL_INSIDE):
        return True
    return _has(clause_before[-20:], words.ENGLISH_DENIAL)


def _is_supposed(kind: Danger, clause_before: str, after: str) -> bool:
    if _has(clause_before[-24:], words.SUPPOSITION, words.ENGLISH_SUPPOSITION):
        return True
    # Fear of a fire is no fire, but fear that a wall falls reports a loose wall.
    if kind in {Danger.FIRE, Danger.ELECTRIC, Danger.MISSING} and _has(clause_before[-8:], words.FEAR):
        return True
    return _has(after, f"^{words.TOPIC_AFTER}")


def _is_present(text: str) -> bool:
    """Return whether a text has a word for "happening now", such as 正在, 又 or "hurry"."""
    return _has(text, words.PRESENT, words.ENGLISH_PRESENT)


def _has_happened(clause_before: str, sign: str, after: str) -> bool:
    """Return whether a sign is told as a fact (着火了) or as happening now; 着火了怎么逃生 only asks what to do."""
    asks_what_to_do = _has(after, "^了?(?:[应]?该怎|怎么[报处急自逃])")  # such as 应该怎么办 or 怎么报警
    is_being_taught = _has(clause_before, "教")  # "to teach"
    has_completed_marker = "了" in sign or after.startswith("了")  # 了 says that something has taken place
    is_told_as_fact = has_completed_marker and not (asks_what_to_do or is_being_taught)
    return is_told_as_fact or _is_present(clause_before[-4:] + sign + after)


def _is_real_during_talk(clause_before: str, after: str) -> bool:
    """Return whether a sign is real although its own clause names a talk: a lecture, drill, film or claim.

    The 了 of a fact proves nothing here, as a film's plot has it too (电影里房子着火了). The sign only counts with a
    word of surprise or a cry for help (培训时突然着火了).
    """
    return _has(clause_before[-6:] + after, "突然|真的|快来|救命")


def _is_real_beside_talk(before: str, clause: str, *, has_happened: bool) -> bool:
    """Return whether a sign is real although another clause names a talk.

    A sign that has happened is a separate event (刚听完讲座,楼道着火了); one that has not is the topic
    (想办个讲座,说说煤气泄漏). After a drill or a story, it takes "really" or "suddenly" in the sign's own clause.
    """
    if _has(clause, "真的|突然"):
        return True
    follows_drill_or_story = _has(before, "演[练习]|模拟|电影|电视[里上剧]|新闻")  # 今天消防演练,楼道着火了
    return has_happened and not follows_drill_or_story


def _is_real_in_question(clause: str, *, has_happened: bool) -> bool:
    """Return whether a general question also reports a danger, as 请问我家有煤气味应该找谁 does."""
    is_first_hand = _has(clause, "我家|家里有|一股|很[重浓大]")
    return has_happened or is_first_hand


def _is_only_talked_about(before: str, sign: str, after: str) -> bool:
    """Return whether a sign is the subject of a lecture, a film, a claim or a general question.

    `words.TALK` has words such as 讲座 (lecture), 电影 (film) and 理赔 (claim). The nearer one stands to the sign, the
    more it takes for the sign to count as a real danger.
    """
    clause_before = _get_last_clause(before)
    clause_after, _comma, _later_clauses = after.partition(",")
    clause = clause_before + sign + clause_after
    has_happened = _has_happened(clause_before, sign, after)

    if _has(clause, words.TALK, words.ENGLISH_TALK):
        return not _is_real_during_talk(clause_before, after)
    if _has(before + after, words.TALK, words.ENGLISH_TALK):
        return not _is_real_beside_talk(before, clause, has_happened=has_happened)

    # A general question opens like a question (请问) and asks who, how or where (应该找谁): 请问有人晕倒应该找谁.
    is_general_question = _has(before, words.QUESTION) and _has(before + after, words.GENERAL_QUESTION)
    return is_general_question and not _is_real_in_question(clause, has_happened=has_happened)


def _find_text_after_remedy(text: str) -> str | None:
    """Return what follows the first word for "put right", such as 扑灭 (put out), or None if nothing was put right."""
    remedy = _compile(words.SETTLED, words.ENGLISH_SETTLED).search(text)
    if remedy is None:
        return None

    # For example, 请快扑灭 (please put it out) only asks for the remedy.
    before_remedy = text[: remedy.start()]
    is_only_wished_or_denied = _has(before_remedy[-6:], "[请快望求能没未要]|什么时候|帮忙")
    return None if is_only_wished_or_denied else text[remedy.end() :]


def _is_told_with_relief(before: str, sign: str, after: str) -> bool:
    """Return whether the writer gives thanks for help with a sign that no longer goes on: 感谢社区处理煤气泄漏."""
    shows_relief = _has(before[-20:], "[谢感]谢|多亏|虚惊")
    return shows_relief and not _is_present(before[-8:] + sign + after)


def _is_dated_in_past(before: str, sign: str, after: str) -> bool:
    """Return whether a sign has a past date (去年楼道着火了) and does not go on (去年就有煤气味,越来越重)."""
    past_markers = list(_compile(words.PAST, words.ENGLISH_PAST).finditer(before))
    if not past_markers:
        # In English the word for the past often follows the sign.
        return _has(after, words.ENGLISH_PAST) and not _has(after, words.ENGLISH_PRESENT)

    since_marker = before[past_markers[-1].end() :]
    goes_on = _is_present(since_marker + sign) or _has(after, "还在|还没|仍|越来越|至今|到现在|又")
    return not goes_on


def _is_over(before: str, sign: str, after: str, rest: str) -> bool:
    """Return whether a sign lies in the past or was put right, and nothing later says that it is back.

    `rest` is the text that follows the sign's sentence.
    """
    text_after_remedy = _find_text_after_remedy((after + rest)[:CONTEXT])
    if text_after_remedy is not None:
        is_back = _has(text_after_remedy, "又|还是|还在|还有|仍|again|still")  # 修好了,今天又漏 (mended, leaks again)
        return not is_back
    return _is_told_with_relief(before, sign, after) or _is_dated_in_past(before, sign, after)


def _shows_danger(kind: Danger, patterns: tuple[str, ...], sentence: str, rest: str) -> bool:
    """Return whether a sentence has one of these signs and it stands; `rest` is the text that follows it."""
    for pattern in patterns:
        for match in _compile(pattern).finditer(sentence):
            before = sentence[: match.start()][-CONTEXT:]
            after = sentence[match.end() :][:CONTEXT]
            sign = match.group()
            clause_before = _get_last_clause(before)

            if _is_denied(clause_before, sign) or _is_supposed(kind, clause_before, after):
                continue
            # A sign can span several words, so a "what if" may stand inside it, where `_is_supposed` does not look.
            # That does not cancel FALLING: in 广告牌松了万一砸到人, the harm is supposed, but the board is loose.
            is_supposed_within_sign = _has(sign, "万一|如果|一旦|防止|以免|避免")
            if is_supposed_within_sign and kind is not Danger.FALLING:
                continue
            if not (_is_only_talked_about(before, sign, after) or _is_over(before, sign, after, rest)):
                return True
    return False


def _list_sentences_with_sign(kind: Danger, patterns: tuple[str, ...], sentences: list[str]) -> list[str]:
    matching_sentences = []
    for index, sentence in enumerate(sentences):
        next_two_sentences = "," + ",".join(sentences[index + 1 : index + 3])
        if _shows_danger(kind, patterns, sentence, rest=next_two_sentences):
            matching_sentences.append(sentence)
    return matching_sentences


def _stands_out_in_letter(kind: Danger, sentence: str) -> bool:
    """Return whether a sentence with a sign reports an emergency although it is part of a long text.

    A letter mostly tells of what happened long ago. Gas is the exception: people live with its smell for days.
    """
    return kind is Danger.GAS or _has(sentence, words.HURRY, words.ENGLISH_HURRY)


def _is_of_yesterday(kind: Danger, sentence: str, sentences: list[str]) -> bool:
    """Return whether a danger that does not last for a day is told of yesterday, with no word that it goes on."""
    is_brief = kind in {Danger.FIRE, Danger.ATTACK}
    goes_on = _has(",".join(sentences), "现在|正在|刚[才刚]|今[天早晚]|还[在没]|一直|开始|快[来点]|救命")
    return is_brief and _has(sentence, "^[^,]{0,6}(?:昨[天晚日]|前天)") and not goes_on


def _find_sign(sentences: list[str], *, is_short: bool) -> DangerSign | None:
    possible_kinds = []
    for kind, patterns in words.SIGNS.items():
        for sentence in _list_sentences_with_sign(kind, patterns, sentences):
            is_prominent = is_short or _stands_out_in_letter(kind, sentence)
            if is_prominent and not _is_of_yesterday(kind, sentence, sentences):
                return DangerSign(kind, Level.SURE)
            possible_kinds.append(kind)
    return DangerSign(possible_kinds[0], Level.POSSIBLE) if possible_kinds else None


def _find_hint(sentences: list[str]) -> DangerSign | None:
    for kind, patterns in words.HINTS.items():
        if _list_sentences_with_sign(kind, patterns, sentences):
            return DangerSign(kind, Level.POSSIBLE)
    return None


def _resembles_present_danger(text: str) -> bool:
    is_past_or_talk = _has(text, words.PAST, words.TALK) or _find_text_after_remedy(text) is not None
    if is_past_or_talk and not _is_present(text):
        return False
    return resembles_danger(text)


def read_danger(text: str, *, by_resemblance: bool = True) -> DangerSign | None:
    """Return the danger that a text reports or may report; of several, the surest whose advice matters most.

    `by_resemblance` also takes a text that only reads like residents' messages of danger, as possible and of no kind.

    >>> read_danger("三楼着火了").level, read_danger("灶上的火灭了气还在跑").level, read_danger("路灯不亮")
    (<Level.SURE: 'sure'>, <Level.POSSIBLE: 'possible'>, None)
    """
    standard_text = _standardise(text)
    sentences = [sentence.strip() for sentence in re.split(SENTENCE_END, standard_text)]
    if len(text) > MAX_SHORT_TEXT:  # in a letter, the words of a hint would meet by chance
        return _find_sign(sentences, is_short=False)

    if sign := _find_sign(sentences, is_short=True) or _find_hint(sentences):
        return sign
    if by_resemblance and _resembles_present_danger(standard_text):
        return DangerSign(Danger.STATED, Level.POSSIBLE)
    return None


def tells_of_casualty(text: str) -> bool:
    """Return whether a text says that somebody is hurt, poisoned or unconscious, whatever the danger.

    >>> tells_of_casualty("有人触电了"), tells_of_casualty("电线冒火花，没有人晕倒")
    (True, False)
    """
    sentences = [sentence.strip() for sentence in re.split(SENTENCE_END, _standardise(text))]
    patterns = (*words.SIGNS[Danger.COLLAPSED], words.CASUALTY)
    return bool(_list_sentences_with_sign(Danger.COLLAPSED, patterns, sentences))


def detect_danger(text: str) -> Danger | None:
    """Return the kind of danger that a text surely reports, or None.

    >>> detect_danger("12幢楼道里煤气味很重"), detect_danger("想请消防员来讲讲着火了怎么逃生")
    (<Danger.GAS: 'gas'>, None)
    """
    sign = read_danger(text, by_resemblance=False)
    return sign.kind if sign and sign.is_sure else None
