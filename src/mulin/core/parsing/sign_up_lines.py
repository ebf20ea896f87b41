"""Parsing one line of a chat sign-up list (接龙), or a group nickname, into names, door, phone and party size."""

from __future__ import annotations

import re
from dataclasses import dataclass

from django.utils.translation import gettext as _

from mulin.core.parsing import numerals, phones
from mulin.core.parsing.text import normalize_input

LONGEST_LINE = 200
SPOKEN = "[零〇一二两三四五六七八九十]"

_PHONE = re.compile(
    r"(?<![\d-])(?:\+?86[ -]?)?(?:1[3-9]\d[ -]?\d{4}[ -]?\d{4}|0\d{2,3}-?\d{3,4}-?\d{4}|[2-9]\d{6,7})(?!\d)"
)
_GLUED_PHONE = re.compile(r"(?<=\d)(?=1[3-9]\d{9}(?!\d))")
_BROKEN_PHONE = re.compile(r"\d{7,}[\dxX*….]*|1[3-9]\d[\d ]*[*xX…]+[\d*xX….]*|1[3-9]\d\.{3,}")
_PART = rf"(?:[A-Za-z]?\d{{1,4}}|{SPOKEN}{{1,4}})"
_DOOR = re.compile(
    rf"(?:[A-Za-z]|{_PART}) ?(?:号楼|[幢栋棟座组队#])(?: ?-?{_PART} ?(?:单元|门))?"
    rf"(?: ?-?\d{{1,4}}(?:-\d{{2,4}})?(?![\d人位个大岁])[室号]?"
    rf"|{SPOKEN}{{1,4}}[室号]|{SPOKEN}{{1,2}}[零〇][一二三四五六七八九])?"
    r"|[A-Za-z]?\d{1,3}(?:[-/~_.]\d{1,2})?[-/~_.]\d{3,4}室?"
    r"|\d{1,3}-\d{1,2}(?!\d)|\d{1,2} \d{3,4}(?!\d)|\d{3,5}(?!\d)室?"
)
_NOT_IN_A_NAME = "(?<!^[一-鿿])(?<![^一-鿿][一-鿿])"  # 刘一名 and 杨加一 are one person each
_COUNT = rf"(\d{{1,2}}|{SPOKEN}(?! ))"
_AGE = re.compile(rf"(?:\d{{1,3}}|{SPOKEN}{{1,3}})(?:周岁|岁)半?")
_ADULTS_AND_CHILDREN = re.compile(
    rf"{_COUNT} ?个?大人?[\s,+]*{_COUNT} ?个?小(?:孩|朋友)?|大人 ?{_COUNT}[ ,+]*(?:小孩|孩子|儿童) ?{_COUNT}"
)
_MORE = re.compile(
    rf"(?:\+|{_NOT_IN_A_NAME}[加带]) ?{_COUNT} ?(?:[个位名]?(?:人|孩子|小孩|娃|朋友|家属)|[个位名]|(?![一-鿿\d]))"
)
_TOTAL = re.compile(
    rf"(?:一?共 ?|一家|报名? ?|(?=\d)|{_NOT_IN_A_NAME}){_COUNT} ?(?:个人|[人位名口个])"
    r"|(?:[×xX*✖]|人数:?) ?(\d{1,2})(?!\d)"
)
_PAIR = re.compile(
    r"夫妻俩?|夫妇俩?|老?两口子?|(?:母女|母子|父女|父子|祖孙|姐妹)俩?|"
    r"(?:\+|[带和及与跟携]着?) ?"
    r"(?:小?外?孙[子女]?|孩子|小孩|娃|宝宝|老伴儿?|爱人|家属|老公|老婆|女儿|儿子|妈妈|爸爸|朋友)"
)
_FOR_ANOTHER = re.compile(
    r"(?:^| )[替代帮给]|代报|的?(?:妈|爸|母亲|父亲|婆婆|公公|儿子|女儿|孙[子女]|老伴|爱人|老公|老婆|家属|家长)"
)
_WITHDRAWN = re.compile(
    r"取消|不去|不来|不参加|不报了?|[来去]不[了成]|参加不了|(?:不能|无法)(?:参加|来|去)|请假|退出|已退|退报|撤[销回]|放弃|没空"
    r"|没时间|下次|改天|待定|不一定|候补|作废|[❌❎🚫]"
)
_FILLER = re.compile(
    r"(?<!\S)我[也要]?(?:报名|参加|[去来]?(?!\S))|报名|(?:准时)?参加|已报名?|已[缴交付]费?|收到|谢谢|本人|联系电话|电话|手机号?|姓名"
    r"|门牌号?|房号|[住地]址|人数|\[[^\]]{1,4}\]|[\u115f\u1160]"  # the last two make a nickname look empty
)
_WORD = re.compile(r"[^\W\d_]+(?:[·•][^\W\d_]+)*")
_SPACED_NAME = re.compile(r"(?<!\S)([一-鿿]) ([一-鿿])(?: ([一-鿿]))?(?![一-鿿])")
_PLACEHOLDER = re.compile(r"某某|(?<![\dA-Za-z×])[xX×]{2,}(?![A-Za-z\d])|同上|楼上")
# The commonest family names, to tell a second person on a line from a nickname or a remark.
_NAME = re.compile(
    "(?:欧阳|司马|上官|诸葛|[王李张刘陈杨黄赵吴周徐孙马朱胡郭何林高罗郑梁谢宋唐许韩邓冯曹彭曾肖田董潘袁蔡蒋余于杜叶程魏苏吕丁"
    "任卢姚沈钟姜崔谭陆范汪廖石金韦贾夏付傅方邹熊白孟秦邱侯江尹薛闫段雷龙黎史陶贺毛郝顾龚邵万覃武钱戴严莫孔向常汤康易乔赖文施"
    "洪辛柯庄俞章鲁葛倪温季樊殷颜齐伍庞邢翟聂蓝祝焦柳岳梅涂尚毕詹童沙盛裘楼])[一-鿿]{1,2}"
)
_AND = re.compile(r"[、,/&+]|(?<=[一-鿿]{2}) ?[和与跟及] ?(?=[一-鿿]{2})")


@dataclass(frozen=True)
class SignUpParty:
    """The people signed up by one line; `words` are names and nicknames, and `doubt` is why to ask a worker.

    `names` are those of the words that look like whole names, if there are several.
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
    found = pattern.search(text)
    return found, f"{text[: found.start()]} {text[found.end() :]}" if found else text


def _sum_matched_numbers(found: re.Match[str] | None) -> int:
    return sum(int(numerals.convert_chinese_numerals(count)) for count in found.groups() if count) if found else 0


def _extract_party_size(text: str) -> tuple[int, str]:
    """Return the party's size and the remaining text; a stated total wins over the sum of its parts."""
    family, text = _split_off_first_regex_match(_ADULTS_AND_CHILDREN, text)
    more, text = _split_off_first_regex_match(_MORE, text)
    pair, text = _split_off_first_regex_match(_PAIR, text)
    total, text = _split_off_first_regex_match(_TOTAL, text)
    if total is None:
        total, text = _split_off_first_regex_match(re.compile(r"(?<![\w.:-])([1-9])(?![\w.:-])"), text)
    return _sum_matched_numbers(total) or _sum_matched_numbers(family) or 1 + _sum_matched_numbers(more) + bool(
        pair
    ), text


def looks_like_full_name(word: str) -> bool:
    """Return whether a word is a common Chinese surname followed by one or two characters."""
    return _NAME.fullmatch(word) is not None


def starts_with_surname(word: str) -> bool:
    """Return whether a word begins with a common Chinese surname and at least one more character."""
    return _NAME.match(word) is not None


def _extract_door_number(text: str) -> tuple[str, str]:
    """Return the door in a text and the remaining text, also removing a repetition of it from a nickname."""
    door, text = _split_off_first_regex_match(_DOOR, text)
    again, rest = _split_off_first_regex_match(_DOOR, text)
    if (
        door
        and again
        and re.findall(r"\d+", numerals.convert_chinese_numerals(door[0]))
        == re.findall(r"\d+", numerals.convert_chinese_numerals(again[0]))
    ):
        text = rest
    return door[0].strip() if door else "", text


def _split_name_words(text: str) -> tuple[tuple[str, ...], bool]:
    """Return a sign-up line's words, and whether they are several names joined by 、 or 和."""
    text = _SPACED_NAME.sub(r"\1\2\3", _FILLER.sub(" ", text))
    parts = [part.strip() for part in _AND.split(text) if part.strip()]
    words = tuple(dict.fromkeys(_WORD.findall(" ".join(parts))))
    if len(parts) > 1 and sum(bool(_NAME.fullmatch(word)) for word in words) > 1:
        return words, True
    return tuple(dict.fromkeys(_WORD.findall(text))), False


def parse_sign_up_line(line: str) -> SignUpParty:
    """Parse one line of a chat sign-up list, or a group nickname.

    >>> party = parse_sign_up_line("5幢302 王阿姨🌹 2人 138 0000 1234")
    >>> party.words, party.door, party.phone, party.size
    (('王阿姨',), '5幢302', '13800001234', 2)
    """
    text = normalize_input(line.replace("➕", "+"))[:LONGEST_LINE]
    phone, text = _split_off_first_regex_match(
        _PHONE, _GLUED_PHONE.sub(" ", text) if re.search(r"(?<!\d)\d{14,15}(?!\d)", text) else text
    )
    number = phones.extract_phone_digits(phone[0]) if phone and phones.looks_like_phone_number(phone[0]) else ""
    door, text = _extract_door_number(_AGE.sub(" ", _BROKEN_PHONE.sub(" ", _PHONE.sub(" ", text))))
    size, text = _extract_party_size(re.sub(r"(?<!\d)1[3-9]\d$", "", text))  # what is left of 138…
    withdrawn, text = _split_off_first_regex_match(_WITHDRAWN, text)
    words, listed = _split_name_words(text)
    names = tuple(word for word in words if _NAME.fullmatch(word))
    doubt = ""
    if said := withdrawn or _PLACEHOLDER.search(text):
        doubt = _("写着“%(word)s”。") % {"word": said[0]}
    elif re.search(r"(?<![A-Za-z\d])\d", text):
        doubt = _("有数字没有看懂，请核对门牌和人数。")
    return SignUpParty(
        words,
        door,
        number,
        max(size, len(names)) if listed else size,
        bool(_FOR_ANOTHER.search(" ".join(words))),
        doubt,
        names if len(names) > 1 else (),
        bool(withdrawn),
    )
