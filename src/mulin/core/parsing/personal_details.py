"""Finding telephones, identity numbers, doors and given names in a text, and taking them out; no database.

`core.people.queries.details_in_text` adds what only the installation knows: the residents' names and the public
telephones.
"""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Iterable, Iterator, Sequence
from enum import StrEnum
from functools import lru_cache
from typing import NamedTuple

from mulin.core.parsing.sign_up_remarks import LIKELY_NAME


class DetailKind(StrEnum):
    """What a personal detail is."""

    NAME = "name"
    DOOR = "door"
    PHONE = "phone"
    IDENTITY_NUMBER = "identity_number"


class PersonalDetail(NamedTuple):
    """A personal detail in a text; `text` is what stands from `start` to `end`, as it was written."""

    kind: DetailKind
    start: int
    end: int
    text: str

    @property
    def key(self) -> str:
        """The detail without the differences of its spellings: width, case, blanks and hyphens."""
        folded_text = fold_characters(self.text)
        if self.kind == DetailKind.PHONE:
            return re.sub(r"\D", "", _COUNTRY_CODE.sub("", folded_text.translate(_SPOKEN_DIGITS)))
        return _NAME_GAPS.sub("", folded_text)


# What stands for a detail in a clause that stays. It is stored, so it is not translated.
_STAND_INS = {
    DetailKind.NAME: "某居民",
    DetailKind.DOOR: "某户",
    DetailKind.PHONE: "***",
    DetailKind.IDENTITY_NUMBER: "***",
}

_LOOKALIKES = str.maketrans(dict.fromkeys("—–―‐‑‒−─", "-") | dict.fromkeys("\u200b\u200c\u200d\u2060\ufeff\t", " "))
_SPOKEN_DIGITS = str.maketrans("零〇○一幺二三四五六七八九", "0001123456789")
_NAME_GAP = "[ .·•‧∙⋅・]"
_NAME_GAPS = re.compile(f"{_NAME_GAP}+")
# A name that tells nobody apart, such as 热心市民, an empty one, or a single character.
_GENERIC_NAME = re.compile(r"(?:匿名|保密|热心|某)?(?:用户|市民|群众|居民|村民|网友|业主|住户|邻居|先生|女士)?|.|\d+")
_INTRODUCED_NAME = re.compile(
    rf"(?:我叫|(?:联系人|反映人|姓名)[:是 ] ?|我是[^,。\n]{{0,12}}\d室?的)"
    rf"(?P<detail>{LIKELY_NAME})(?![一-鿿])"
)

# What makes the number before it a count, an amount, a time or a bus line.
_MEASURE = (
    r" ?(?:[%‰:/]|[.,]\d|多|余|元|块|万|亿|人(?!家)|名|位|个|件|次|票|份|张|本|册|台|辆|只|盏|根|条|棵|株|套|项|场|桌"
    r"|米|平|亩|吨|斤|公[里斤顷分]|千[克瓦米]|毫|厘|度|瓦|伏|升|年|月|日|天(?!花)|周|岁|小时|分|秒"
    r"|路|国道|省道|弄|号楼|幢|栋|期|班|热线|(?:k?[mgwv]|yuan)\b)"
)

_COUNTRY_CODE = re.compile(r"^\(?(?:\+|00)?86[ )-]*(?=1)")
_MOBILE = r"1[3-9](?:[ .-]{0,2}\d){9}"
_PHONES = (
    re.compile(rf"(?<!\d)(?P<detail>(?:\(?(?:\+|00)?86[ )-]*|0)?{_MOBILE})(?!\d)"),
    re.compile(r"(?<!\d)\d{3,4}(?P<detail>1[3-9]\d{9})(?!\d)"),  # straight after a flat's number
    re.compile(r"(?<![\da-z])(?<!\d[.-])(?P<detail>(?:\(0\d{2,3}\)|0\d{2,3})[ -]?\d{3,4}[ -]?\d{4})(?!\d)"),
    # Without an area code, a number is a telephone only where the words before it say so.
    re.compile(
        rf"(?:电话|座机|手机|号码|联系|致电|拨|打|tel|phone|call)[^\d,。\n]{{0,5}}"
        rf"(?P<detail>[2-9]\d{{2,3}}[ -]?\d{{4}})(?![\d-]|{_MEASURE})"
    ),
)
_DAY_OR_YEARS = re.compile(r"20\d\d(?:[01]\d[0-3]\d|-20\d\d)")  # 20261216 or 2026-2027
_BIRTH_DAY = r"(?:0[1-9]|1[0-2])[ -]?[0-3]\d"
_IDENTITY_NUMBER = re.compile(
    rf"(?<![\da-wyz])(?P<detail>[1-9]\d{{5}}[ -]?(?:(?:19|20)\d\d[ -]?{_BIRTH_DAY}[ -]?\d{{3}}[\dx×]"
    rf"|(?<!20\d{{4}})\d\d{_BIRTH_DAY}\d{{3}}))(?!\d)"  # the old form of 15 digits
)

_NUMERAL = r"[\d一二三四五六七八九十两]"
_FLAT = r"[1-9]\d?[0-2]\d(?<!00)"  # a floor and the flat's number on it
_LOW_FLAT = r"[1-9]\d?0[1-9]"  # the usual ones, which a count seldom looks like
_SPOKEN_FLAT = r"[一二三四五六七八九十]{1,3}[零〇○0][一二三四五六七八九]"
_FLAT_END = rf"(?![\d-]|{_MEASURE})(?:室|号?房间?|号|户(?!主))?"
_PUBLIC_HOUSE = re.compile(
    rf"(?:中心|大厅|办公楼|综合楼|居委会|村委会|办事处|服务站|馆|学校)的? ?(?:{_NUMERAL}+[楼层])? ?$"
)
_EMERGENCY_NUMBERS = frozenset({"110", "114", "119", "120", "122"})
_DOORS = (
    # 3幢201, 3号楼2单元的201室, 三幢二〇一, 3幢2-201: the building, entrance and floor are not part of the door.
    re.compile(
        rf"(?:{_NUMERAL}|[a-z]) ?(?:号楼|幢|栋|座|单元|门|楼|层|#)[ 的,-]{{0,3}}(?:\d{{1,2}}-)?"
        rf"(?P<detail>(?:{_LOW_FLAT}|{_FLAT}(?! ?户)|{_SPOKEN_FLAT}){_FLAT_END})"
    ),
    re.compile(rf"{_NUMERAL}[组队] ?(?P<detail>{_NUMERAL}{{1,4}}号)(?!楼)"),  # a house in a village
    re.compile(rf"(?<![\da-z.:-])(?P<detail>\d{{1,2}}-(?:\d{{1,2}}-)?{_FLAT}{_FLAT_END})"),  # 3-201 or 5-2-302
    re.compile(rf"(?<![\da-z.:-])(?P<detail>(?:{_FLAT}|{_SPOKEN_FLAT})(?:室|号房间?))"),
    re.compile(rf"(?<![\da-z.:-])(?P<detail>{_LOW_FLAT})(?=的|住户|业主|户主|租户|家(?![企商单店])|门口)"),
    re.compile(
        rf"(?:^|[,。;!?\n]|我是|住在?|我家[是在]?|楼[上下]的?|隔壁|对门|联系|[到去找和与跟])(?<!\d,) ?"
        rf"(?!200\d)(?P<detail>{_LOW_FLAT}(?! ?[户家]){_FLAT_END})"
    ),
    re.compile(rf"\b(?P<detail>(?:flat|apartment|apt\.?) ?{_FLAT})(?!\d)"),
)

_CLAUSE = re.compile(r"(?P<words>(?:[^，,。；;！!？?\n]|(?<=\d),(?=\d{3}))*)(?P<end>[，,。；;！!？?\n]*)")
_COMMAS = "，, "
# The words that only introduce a detail, and say nothing once it is gone.
_INTRODUCTION = re.compile(
    r"(?:[我他她]们?|本人|对方|[的是叫住在家为或和请可找打]|有事|如有[问疑][题问]|详情|咨询|[联反]系?映?人|联系|方式|姓名|名字|住户|业主|居民"
    r"|电话|手机|座机|号码?|微信|同号|身份证|门牌|地址|住址|致电|拨|回电|谢谢|tel|phone|call|[\W_])*+"
)
_EMPTY_BRACKETS = re.compile(r"[（(](?:电话|手机|身份证号?)?[:： ]*\*\*\*[）)]")


def fold_characters(text: str) -> str:
    """Return a text in one width and case with one kind of dash; every character keeps its position.

    >>> fold_characters("３幢２０１，Ｔel—１")
    '3幢201,tel-1'
    """
    return "".join(map(_fold_character, text.translate(_LOOKALIKES)))


@lru_cache(maxsize=8192)  # a year's summary has half a million characters, but few different ones
def _fold_character(character: str) -> str:
    folded = unicodedata.normalize("NFKC", character).lower()
    return folded if len(folded) == 1 else character


def squeeze_name(text: str) -> str:
    """Return a name, or a text that may hold one, folded and without blanks and dots."""
    return _NAME_GAPS.sub("", fold_characters(text))


def is_generic_name(name: str) -> bool:
    """Return whether a name tells nobody apart, such as 热心市民 or a single character."""
    return _GENERIC_NAME.fullmatch(name) is not None


def _match_details(
    kind: DetailKind, patterns: Iterable[re.Pattern[str]], text: str, folded_text: str
) -> Iterator[PersonalDetail]:
    for pattern in patterns:
        for match in pattern.finditer(folded_text):
            start, end = match.span("detail")
            yield PersonalDetail(kind, start, end, text[start:end])


def _find_phones(text: str, folded_text: str) -> Iterator[PersonalDetail]:
    # A number may be dictated, but a numeral may also be the start of the next word: 13900001234一直不通.
    for spelling in (folded_text, folded_text.translate(_SPOKEN_DIGITS)):
        for phone in _match_details(DetailKind.PHONE, _PHONES, text, spelling):
            if not _DAY_OR_YEARS.fullmatch(spelling[phone.start : phone.end]):
                yield phone


def _find_doors(text: str, folded_text: str) -> Iterator[PersonalDetail]:
    for door in _match_details(DetailKind.DOOR, _DOORS, text, folded_text):
        words_before = folded_text[max(0, door.start - 12) : door.start]
        if door.key not in _EMERGENCY_NUMBERS and not _PUBLIC_HOUSE.search(words_before):
            yield door


def find_names(text: str, names: Iterable[str]) -> Iterator[PersonalDetail]:
    """Yield every place where one of these names stands in a text, however it is spaced."""
    folded_text = fold_characters(text)
    squeezed_text = _NAME_GAPS.sub("", folded_text)
    for name in {squeeze_name(name) for name in names}:
        if is_generic_name(name) or name not in squeezed_text:
            continue

        pattern = f"{_NAME_GAP}*".join(map(re.escape, name))
        if name.isascii():  # Li Na is not in Carolina
            pattern = rf"(?<![a-z]){pattern}(?![a-z])"
        for match in re.finditer(pattern, folded_text):
            yield PersonalDetail(DetailKind.NAME, match.start(), match.end(), text[match.start() : match.end()])


def find_written_details(text: str, names: Iterable[str] = ()) -> list[PersonalDetail]:
    """Return the details that their form or these names give away, in order and without overlap.

    >>> [detail.text for detail in find_written_details("3幢302的王秀兰，１３９ 0000 1234，已打110", ["王秀兰"])]
    ['302', '王秀兰', '１３９ 0000 1234']
    """
    folded_text = fold_characters(text)
    candidates = [
        *_match_details(DetailKind.IDENTITY_NUMBER, [_IDENTITY_NUMBER], text, folded_text),
        *_find_phones(text, folded_text),
        *_find_doors(text, folded_text),
        *find_names(text, names),
        *_match_details(DetailKind.NAME, [_INTRODUCED_NAME], text, folded_text),
    ]

    details: list[PersonalDetail] = []
    for candidate in sorted(candidates, key=lambda detail: (detail.start, -detail.end)):
        if not details or candidate.start >= details[-1].end:
            details.append(candidate)
    return details


def _rewrite_clause(text: str, start: int, end: int, details: Sequence[PersonalDetail]) -> str:
    """Return a clause with stand-ins for its details, or "" if it says nothing else."""
    gap_starts = [start, *(detail.end for detail in details)]
    gap_ends = [*(detail.start for detail in details), end]
    gaps = [text[gap_start:gap_end] for gap_start, gap_end in zip(gap_starts, gap_ends, strict=True)]
    if _INTRODUCTION.fullmatch(fold_characters("".join(gaps))):
        return ""

    clause = gaps[0]
    for detail, gap in zip(details, gaps[1:], strict=True):
        clause += _STAND_INS[detail.kind] + gap

    clause = re.sub("某户[的 ]?(?=某居民)", "", clause)
    clause = re.sub("(?:居民|业主|住户)某居民", "某居民", clause)
    return _EMPTY_BRACKETS.sub("", clause)


def remove_details(text: str, details: Sequence[PersonalDetail]) -> str:
    """Return a text without these details of it; a clause that only gave them goes too, so the result may be empty.

    >>> text = "楼下陆文华家也返水。我是302的王秀兰，电话13900001234。"
    >>> remove_details(text, find_written_details(text, ["陆文华", "王秀兰"]))
    '楼下某居民家也返水。'
    """
    if not details:
        return text

    result = ""
    for clause in _CLAUSE.finditer(text):
        start, end = clause.span("words")
        clause_details = [detail for detail in details if start <= detail.start < end]
        if not clause_details:
            result += clause[0]
            continue

        rewritten_clause = _rewrite_clause(text, start, end, clause_details)
        if rewritten_clause:
            result += rewritten_clause + clause["end"]
        elif result.endswith(tuple(_COMMAS)):  # the sentence now ends as the dropped clause did
            result = result.rstrip(_COMMAS) + clause["end"]
        elif "\n" in clause["end"] and not result.endswith("\n"):
            result += "\n"
    return result.strip()


def is_shortened_from(text: str, original: str) -> bool:
    """Return whether a text says nothing but what the original does, in its order, apart from stand-ins.

    >>> [is_shortened_from(text, "楼下陆文华家返水了") for text in ("楼下某居民家返水。", "楼下没有返水")]
    [True, False]
    """
    for stand_in in _STAND_INS.values():
        text = text.replace(stand_in, "")
    remaining_characters = iter(original)
    return all(character in remaining_characters for character in text if character.isalnum())
