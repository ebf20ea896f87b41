"""Parsing one line of a chat sign-up list (接龙), or a group nickname, into names, door, phone and party size."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass, replace

from django.utils.translation import gettext as _

from mulin.core.parsing import numerals, phones
from mulin.core.parsing.sign_up_remarks import (
    EVERYDAY_SURNAMES,
    PLAIN_SURNAMES,
    PRIVATE_CHARACTERS,
    may_be_personal_name,
)
from mulin.core.parsing.text import normalize_input

LONGEST_LINE = 200
SPOKEN = "[零〇一二两三四五六七八九十]"  # one Chinese numeral; [一-鿿] below is any Chinese character

# Such as "+86 138 0000 1234", "0571-8888-1234", "88881234"
PHONE = re.compile(
    r"(?<![\d-])(?:\+?86[ -]?)?(?:1[3-9]\d[ -]?\d{4}[ -]?\d{4}|0\d{2,3}-?\d{3,4}-?\d{4}|[2-9]\d{6,7})(?!\d)"
)
# The gap before the mobile number in "30213800001234"
_GLUED_PHONE = re.compile(r"(?<=\d)(?=1[3-9]\d{9}(?!\d))")
# Such as "138****1234", "1380000123", "138..."
BROKEN_PHONE = re.compile(r"\d{7,}[\dxX*….]*|1[3-9]\d[\d ]*[*xX…]+[\d*xX….]*|1[3-9]\d\.{3,}")
_DOOR_PART = rf"(?:[A-Za-z]?\d{{1,4}}|{SPOKEN}{{1,4}})"
DOOR = re.compile(
    # A building with its word, as in "5幢" or "A座", and perhaps an entrance, as in "2单元",
    rf"(?:[A-Za-z]|{_DOOR_PART}) ?(?:号楼|[幢栋棟座组队#])(?: ?-?{_DOOR_PART} ?(?:单元|门))?"
    # and perhaps a flat: in digits that are no count or age ("302室"), or in Chinese numerals ("三零二").
    rf"(?: ?-?\d{{1,4}}(?:-\d{{2,4}})?(?![\d人位个大岁])[室号]?"
    rf"|{SPOKEN}{{1,4}}[室号]|{SPOKEN}{{1,2}}[零〇][一二三四五六七八九])?"
    r"|[A-Za-z]?\d{1,3}(?:[-/~_.]\d{1,2})?[-/~_.]\d{3,4}室?"  # Or "3-201" and "3-1-201",
    r"|\d{1,3}-\d{1,2}(?!\d)"  # or "3-12",
    r"|\d{1,2} \d{3,4}(?!\d)"  # or "5 201",
    r"|\d{3,5}(?!\d)室?"  # or a flat alone: "1201室".
)
_NOT_AFTER_FIRST_CHARACTER_OF_TEXT = "(?<!^[一-鿿])"
_NOT_AFTER_FIRST_CHARACTER_OF_WORD = "(?<![^一-鿿][一-鿿])"
# The first Chinese character of a word may be a surname, so no count begins directly after it. For example, 刘一名 and
# 杨加一 are names, and do not hold the counts 一名 ("one person") and 加一 ("plus one").
_NOT_IN_A_NAME = _NOT_AFTER_FIRST_CHARACTER_OF_TEXT + _NOT_AFTER_FIRST_CHARACTER_OF_WORD
# A number of people: one or two digits, or one Chinese numeral that is not followed by a space.
_COUNT = rf"(\d{{1,2}}|{SPOKEN}(?! ))"
AGE = re.compile(rf"(?:\d{{1,3}}|{SPOKEN}{{1,3}})(?:周岁|岁)半?")  # "5岁半", "七十周岁"
_MISTYPED_DASH = re.compile(r"(?<=\d)(?: ?[一﹣] ?|-{2,}| - ?|- )(?=\d)")  # in "3一201", "3--201", "3 - 201"
# A number with its unit is a time, a date or a measure, and so neither a door nor a count of people.
MEASURE = re.compile(
    r"(?<![\d幢栋楼元#-])(?:"  # not in the middle of a door
    r"\d{1,2}:\d\d(?!\d)(?:[-~]\d{1,2}:\d\d)?"  # "9:30-11:00"
    r"|(?:19|20)\d\d年(?:\d{1,2}月)?|\d{1,2}月\d{1,2}[日号]?"  # "2026年3月", "10月1日"
    r"|\d{1,2}点(?:\d{1,2}分?(?![\d人位个-])|半)?"  # "9点半"
    r"|\d{1,3}(?:\.\d{1,2})?(?:个?(?:小时|月)|分钟|年级?|公斤|[元块斤码日]|cm|kg)(?![a-z])"  # "50元", "3年级"
    r")"
    rf"|第(?:\d{{1,2}}|{SPOKEN}{{1,2}})[场期批班次节轮个天]|{SPOKEN}{{1,2}}个(?:小时|月)"  # "第二场", "两个小时"
    r"|(?<=[A-Za-z]{2})_?\d{1,6}(?![\d幢栋号#人位-])"  # the digits of a nickname such as "Lily_88"
)
_LONE_DIGIT = re.compile(r"(?<![\w.:-])([1-9])(?![\w.:-])")  # the 2 of "张三 2"
_BARE_AGE = re.compile(r"(?<![\w.:+×*-])[3-9]\d(?![\w.:-])")  # the 72 of "张三 72": no party is that large
_ADULT = "(?:大人|成人|老人|家长)"
_CHILD = "(?:小朋友|小孩子?|孩子|儿童|宝宝|娃)"
# In the next three patterns every group is a number of people.
# Such as "2大1小", "1个孩子2个大人", "大人2小孩1"
_ADULTS_AND_CHILDREN = re.compile(
    rf"{_COUNT} ?[个位名]?(?:{_ADULT}|[大老])[\s,、+和带加]*{_COUNT} ?[个位名]?(?:{_CHILD}|[小少孩])"
    rf"|{_COUNT} ?[个位名]?{_CHILD}[\s,、+和加]*{_COUNT} ?[个位名]?{_ADULT}"
    rf"|{_ADULT} ?{_COUNT}[个位名人]?[ ,、+]*{_CHILD} ?{_COUNT}[个位名人]?"
)
# Such as "+1", "带2个孩子"
_COMPANION_COUNT = re.compile(
    rf"(?:\+|{_NOT_IN_A_NAME}[加带]) ?{_COUNT} ?(?:[个位名]?(?:人|孩子|小孩|娃|朋友|家属)|[个位名]|(?![一-鿿\d]))"
)
# A total follows a word such as 共, or is in digits, or is a Chinese numeral that is not part of a name.
_START_OF_TOTAL = rf"(?:一?共 ?|一家|报名? ?|(?=\d)|{_NOT_IN_A_NAME})"
_UNIT_OF_TOTAL = r"(?:个?名额|个人|个?大人|[人位名口个]|张?票|张(?![一-鿿]))"  # people, places or tickets
_STATED_TOTAL = re.compile(
    rf"{_START_OF_TOTAL}{_COUNT} ?{_UNIT_OF_TOTAL}"  # "共3人", "一家三口", "2张票"
    r"|(?:[×xX*✖]|人数:?) ?(\d{1,2})(?!\d)"  # "×2", "人数:3"
)
# Such as "夫妻俩", "带孙子"
_ONE_COMPANION = re.compile(
    r"夫妻俩?|夫妇俩?|老?两口子?|(?:母女|母子|父女|父子|祖孙|姐妹)俩?|"
    r"(?:\+|[带和及与跟携]着?) ?"
    r"(?:小?外?孙[子女]?|孩子|小孩|娃|宝宝|老伴儿?|爱人|家属|老公|老婆|女儿|儿子|妈妈|爸爸|朋友)"
)
# In "替王阿姨", "代报", "小明妈妈"
_FOR_ANOTHER = re.compile(
    r"(?:^| )(?:[替帮给]|代(?![表步]))|[代帮替]报|代填"
    r"|的?(?:妈|爸|母亲|父亲|婆婆|公公|儿子|女儿|孙[子女]|老伴|爱人|老公|老婆|家属|家长)"
)
_WITHDRAWN = re.compile(
    r"取消|不去|不来|不参加|不报了?|[来去]不[了成]|参加不了|(?:不能|无法)(?:参加|来|去)|请假|退出|已退|退报|撤[销回]|放弃|没空"
    r"|没时间|下次|改天|待定|不一定|候补|作废|[❌❎🚫✘✗]"
    r"|[来去到赶]不[了成及上到]|没法|缺席|报错|写错|重复|删[除掉了]|划掉|退[了掉订费]|算了"
    r"|[让转换改][给成为]|(?i:cancel)|(?<![\d.-])[0零] ?[人位个名张]"
)
# These words leave open whether the writer comes; a negation counts only beside a word of coming, so 不吃辣 passes.
_HESITANT = re.compile(
    r"[不没无][一-鿿]{0,2}[来去到参报空]|未[报参到]|未来(?![一-鿿])|不[行了要]|不确定|未定|暂|有事|可能|也许|大概|尽量|再说|再定|看情况|如果|要是|考虑"
    r"|缺勤|[病事]假|已故|去世|迁出|搬走|(?<!\S)×$"
    r"|住院|出差|生病|在外地|回老家|(?<!\S)(?:不方便|不|否|退|删|(?i:no))(?!\S)|吗|\?"
)
_FILLER = re.compile(
    r"(?<!\S)我[也要]?(?:报名|参加|[去来]?(?!\S))|报名|(?:准时)?参加|已报名?|已[缴交付]费?|收到|谢谢|本人|联系电话|电话|手机号?|姓名"
    r"|门牌号?|房号|[住地]址|人数|\[[^\]]{1,4}\]|[\u115f\u1160]"  # the last two make a nickname look empty
)
_LETTER = rf"(?:[^\W\d_]|[{PRIVATE_CHARACTERS}])"
RUN_OF_LETTERS = re.compile(f"{_LETTER}+(?:[·•]{_LETTER}+)*")
_SPACED_NAME = re.compile(
    r"(?<!\S)([一-鿿]) ([一-鿿])(?: ([一-鿿]))?(?![一-鿿])"
)  # "王 桂 芳"; each character is a group
_PLACEHOLDER = re.compile(r"某某|(?<![\dA-Za-z×])[xX×]{2,}(?![A-Za-z\d])|同上|楼上")
# The commonest family names, to tell a second person on a line from a nickname or a remark.
_FULL_NAME = re.compile(f"(?:欧阳|司马|上官|诸葛|[{PLAIN_SURNAMES}{EVERYDAY_SURNAMES}])[一-鿿]{{1,2}}")
# Such as "老王", "何阿姨"
_FORM_OF_ADDRESS = re.compile(
    r"[老小阿].|.{1,3}(?:阿姨|大[妈爷叔伯姐哥]|奶奶|爷爷|师傅|老师|先生|女士|妈妈?|爸爸?|[叔伯姐哥姨婶])"
)
_NAME_SEPARATOR = re.compile(r"[、,/&+]|(?<=[一-鿿]{2}) ?[和与跟及] ?(?=[一-鿿]{2})")


@dataclass(frozen=True)
class SignUpParty:
    """The people signed up by one line; `words` are names and nicknames, and `doubt` is why to ask a worker.

    `names` are those of the words that the reader has taken for names, if there are several.
    """

    words: tuple[str, ...]
    door: str = ""
    phone: str = ""
    size: int = 1
    for_another: bool = False
    doubt: str = ""
    names: tuple[str, ...] = ()
    withdrawn: bool = False


def _split_off_first_regex_match(pattern: re.Pattern[str], text: str) -> tuple[re.Match[str] | None, str]:
    """Return a pattern's first match, and the text without it."""
    match = pattern.search(text)
    if match is None:
        return None, text
    return match, f"{text[: match.start()]} {text[match.end() :]}"


def _sum_matched_numbers(match: re.Match[str] | None) -> int:
    if match is None:
        return 0
    return sum(int(numerals.convert_chinese_numerals(count)) for count in match.groups() if count)


def _extract_party_size(text: str) -> tuple[int, str]:
    """Return the party's size, including the writer, and the remaining text; a stated total wins over its parts."""
    family_match, text = _split_off_first_regex_match(_ADULTS_AND_CHILDREN, text)  # 2大1小: 3 with the writer
    companions_match, text = _split_off_first_regex_match(_COMPANION_COUNT, text)  # 带2个孩子: 2 besides the writer
    pair_match, text = _split_off_first_regex_match(_ONE_COMPANION, text)  # 带孙子: 1 besides the writer

    # The total is looked for last, or else the 2个 of 带2个孩子 would be taken for one.
    total_match, text = _split_off_first_regex_match(_STATED_TOTAL, text)  # 共3人
    if total_match is None:
        total_match, text = _split_off_first_regex_match(_LONE_DIGIT, text)  # 张三 2

    if stated_total := _sum_matched_numbers(total_match):
        return stated_total, text

    family_size = _sum_matched_numbers(family_match) or 1
    companion_count = _sum_matched_numbers(companions_match)
    if pair_match:
        companion_count += 1
    return family_size + companion_count, text


def looks_like_full_name(word: str) -> bool:
    """Return whether a word is a common Chinese surname followed by one or two characters."""
    return _FULL_NAME.fullmatch(word) is not None


def starts_with_surname(word: str) -> bool:
    """Return whether a word begins with a common Chinese surname and at least one more character."""
    return _FULL_NAME.match(word) is not None


def _list_numbers_in_text(text: str) -> list[str]:
    return re.findall(r"\d+", numerals.convert_chinese_numerals(text))


def _extract_door_number(text: str) -> tuple[str, str]:
    """Return the door in a text and the remaining text, also removing a repetition of it from a nickname."""
    door_match, text = _split_off_first_regex_match(DOOR, text)
    if door_match is None:
        return "", text

    second_match, text_without_second = _split_off_first_regex_match(DOOR, text)
    if second_match and _list_numbers_in_text(door_match[0]) == _list_numbers_in_text(second_match[0]):
        text = text_without_second

    return door_match[0].strip(), text


def _split_name_words(text: str) -> tuple[tuple[str, ...], bool]:
    """Return a sign-up line's words, and whether they are several names joined by 、 or 和.

    和 means "and", but it also occurs within names. The text is therefore split at it only if that gives at least two
    full names: 张三和李四 is two words, and 李永和先生 stays one.
    """
    text = _SPACED_NAME.sub(r"\1\2\3", _FILLER.sub(" ", text))
    parts = [part.strip() for part in _NAME_SEPARATOR.split(text) if part.strip()]
    words_if_split = tuple(dict.fromkeys(RUN_OF_LETTERS.findall(" ".join(parts))))
    full_names = [word for word in words_if_split if _FULL_NAME.fullmatch(word)]
    if len(parts) > 1 and len(full_names) > 1:
        return words_if_split, True

    words_as_written = tuple(dict.fromkeys(RUN_OF_LETTERS.findall(text)))
    return words_as_written, False


def choose_written_name(party: SignUpParty, known_names: Sequence[str] = ()) -> str:
    """Return the name on a sign-up line as its writer put it, without door, telephone or remark.

    `known_names` only help to find it; nothing is returned that the line does not hold.

    >>> choose_written_name(parse_sign_up_line("5幢302 何阿姨 坐轮椅 13800001234"), ["何秀英"])
    '何阿姨'
    """
    if party.for_another:
        return " ".join(party.words)

    matching_names = [name for name in known_names if any(name in word for word in party.words)]
    if matching_names:
        return "、".join(dict.fromkeys(matching_names))

    likely_names = [word for word in party.words if may_be_personal_name(word) or _FORM_OF_ADDRESS.fullmatch(word)]
    if likely_names:
        return "、".join(dict.fromkeys(likely_names))
    return party.words[0] if party.words else ""


def _extract_phone(text: str) -> tuple[str, str]:
    """Return the digits of a text's first phone number, and the text without any phone number, whole or broken."""
    phone_match, text = _split_off_first_regex_match(PHONE, text)
    phone = ""
    if phone_match and phones.looks_like_phone_number(phone_match[0]):
        phone = phones.extract_phone_digits(phone_match[0])

    text = PHONE.sub(" ", text)
    return phone, BROKEN_PHONE.sub(" ", text)


def _describe_doubt(remaining_text: str, withdrawal_match: re.Match[str] | None) -> str:
    """Return why a worker should check a line, or ""; `remaining_text` is what no step of the parsing took."""
    doubt_match = withdrawal_match or _PLACEHOLDER.search(remaining_text) or _HESITANT.search(remaining_text)
    if doubt_match:
        return _("内容含“%(word)s”。") % {"word": doubt_match[0]}
    if re.search(r"(?<![A-Za-z\d])\d", remaining_text):  # a number that no step has explained
        return _("有数字无法识别，请核对门牌和人数。")
    return ""


def _remove_stray_numbers(text: str, door: str) -> str:
    """Remove a bare age and the start of a mobile number that was cut off, such as 138."""
    # In "3-201 张三 72" the door is complete, so 72 is an age. In "3组 张三 45" the number may be the rest of the door,
    # so it stays in the text, where it makes the line doubtful.
    has_flat_number = re.search(r"\d{3}", door)
    if has_flat_number:
        text = _BARE_AGE.sub(" ", text)
    return re.sub(r"(?<!\d)1[3-9]\d$", "", text)


def normalize_sign_up_line(line: str) -> str:
    """Normalise a line's characters and dashes, and part a door from a mobile number that is written on to it."""
    text = _MISTYPED_DASH.sub("-", normalize_input(line.replace("➕", "+")))
    return re.sub(r"(?<!\d)\d{14,15}(?!\d)", lambda digits: _GLUED_PHONE.sub(" ", digits[0]), text)


def parse_sign_up_line(line: str) -> SignUpParty:
    """Parse one line of a chat sign-up list, or a group nickname, by its form alone.

    That is enough to tell a sign-up from a heading. Whom a line names is read by `people.matching.reader`.

    >>> party = parse_sign_up_line("5幢302 王阿姨🌹 2人 138 0000 1234")
    >>> party.words, party.door, party.phone, party.size
    (('王阿姨',), '5幢302', '13800001234', 2)
    """
    line = normalize_sign_up_line(line)[:LONGEST_LINE]

    # Each step takes what it recognises out of `text`. The steps with the most distinctive forms go first, so that
    # the digits of a telephone number, an age or a price are not taken for a door, nor a door for a party size.
    phone, text = _extract_phone(line)
    text = AGE.sub(" ", text)
    text = MEASURE.sub(" ", text)
    door, text = _extract_door_number(text)
    return replace(parse_party_wording(text, door), phone=phone)


def parse_party_wording(text: str, door: str = "") -> SignUpParty:
    """Parse what is left of a line once its telephone, age and `door` are taken out."""
    withdrawal_match, text = _split_off_first_regex_match(_WITHDRAWN, text)
    text = _remove_stray_numbers(text, door)
    size, text = _extract_party_size(text)

    # What is left are names and remarks. A list of names, such as 王桂芳、李志强, signs up at least that many people.
    words, lists_several_names = _split_name_words(text)
    if lists_several_names:
        # A word that only begins with a surname, such as 方便 (convenient), adds nobody.
        likely_names = [word for word in words if may_be_personal_name(word)]
        size = max(size, len(likely_names))

    return SignUpParty(
        words=words,
        door=door,
        size=size,
        for_another=bool(_FOR_ANOTHER.search(" ".join(words))),
        doubt=_describe_doubt(text, withdrawal_match),
        withdrawn=bool(withdrawal_match),
    )
