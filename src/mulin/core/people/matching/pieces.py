"""Cutting a typed line into pieces: names, units, addresses, numbers and other words."""

from __future__ import annotations

import re
from dataclasses import dataclass
from enum import Enum, auto

from mulin.core.parsing import phones, sign_up_lines
from mulin.core.parsing.sign_up_remarks import HANZI, may_be_personal_name
from mulin.core.people.matching.partial_names import find_addressed_surname
from mulin.core.people.matching.vocabulary import Vocabulary, list_possible_name_spans, list_word_ends
from mulin.core.people.rules.choices import Sex
from mulin.core.people.search import find_card_holder
from mulin.core.places.mentions import find_places_in_line
from mulin.core.places.normalization import clean_typed_name

UNREGISTERED = "不在册"  # typed after a name: this person is not the resident of that name
SEXES = {"男": Sex.MALE.value, "女": Sex.FEMALE.value}

_LONGEST_BUILDING = 12  # characters
_NAME_REACH = 20  # characters by which a name may go on
_TAKEN = "|"  # stands for each character of a piece, so that the rest of the line keeps its positions
_WORD_START = r"(?<![^\W\d_])"
_WORD_END = r"(?![^\W\d_])"
_UNREGISTERED_MARK = re.compile(f"{UNREGISTERED}|not registered")
_IDENTITY_NUMBER = re.compile(r"(?<![\d-])\d{6}(?:(?:1[89]|20)\d{6}|\*{8})\d{3}[\dXx](?!\d)")
_PRINTED_CARD = re.compile(r"\w+://\S+|(?<![\w-])(?=\S{0,8}[A-Z])[A-Z\d]{4}-[A-Z\d]{4}(?![\w-])", re.ASCII)
# A card's number alone between separators. It may as well be a landline or a Latin name.
_POSSIBLE_CARD = re.compile(r"(?<![^、,;]) ?(?:\d{6,9}|[A-Za-z\d]{4}[ -]?[A-Za-z\d]{4}) ?(?![^、,;])")
_BIRTH_YEAR = re.compile(r"(?<![\d-])(?:19|20)\d\d ?年?出?生")
_DATE = re.compile(r"(?<![\d-])(?:19|20)\d\d(?:[-/.年]\d{1,2}[-/.月]\d{1,2}日?|\.\d{1,2})(?!\d)")
_SUBGROUP = re.compile(r"(?<!\w)第?[一二三四五六七八九十\d]{1,3}(?:党小组|小?组(?![\w-]| \d{1,3}(?![\d幢栋-])))")
_SEX = re.compile(f"{_WORD_START}[男女]{_WORD_END}")
_FORM_WORD = re.compile(
    f"{_WORD_START}(?:(?:中共|预备)?党员|群众|居民|序号|姓名|签名|性别|年龄|门牌号?|住址|(?:联系)?电话|身份证号?|时间|备注|合计|以上"
    f"|(?:参加|参会|出席|列席)(?:人员?)?(?:名单|如下)?|名单|签到表?){_WORD_END}"
)
# Two or three single characters, as in 王 桂 芳; the 女 of 王 芳 女 is none of them.
_SPACED_NAME = re.compile(
    rf"{_WORD_START}(?<!\d)(?<!{_WORD_START}[{HANZI}] )(?![男女])[{HANZI}]"
    rf"(?: (?![男女])[{HANZI}]{_WORD_END}){{1,2}}"
    rf"(?! (?![男女])[{HANZI}]{_WORD_END})"
)
_SPACED_DOT = re.compile(f"(?<=[{HANZI}]) ?· ?(?=[{HANZI}])")
# What a spreadsheet makes of a long number: 1.39E+10, or the .0 after a telephone.
_SPREADSHEET_NUMBER = re.compile(r"(?<![\d.])\d\.\d+E\+\d\d|(?<=\d{11})\.0+(?!\d)")
_LATIN_NAME = re.compile(r"(?<!\w)[A-Za-z]+(?:(?:[ '-]|\. ?)[A-Za-z]+)+(?!\w)")
_MASKED_NAME = re.compile(rf"{_WORD_START}[一-鿿]\*{{1,2}}[一-鿿]?(?!\w)")
_DOTTED_NAME = re.compile(r"(?<![一-鿿])[一-鿿]+(?:[.・‧][一-鿿]+)+")
_WHOLE_WORD = re.compile(r"(?<![\w+·•])[一-鿿]{3}(?![\w·•])")
_AND_OTHERS = re.compile(
    r"(?<=[一-鿿]{2})等(?= ?\d+ ?[人位名]$)"
    r"|(?:(?<=[、 ][一-鿿]{2})|(?<=[、 ][一-鿿]{3})|(?<=^[一-鿿]{2})|(?<=^[一-鿿]{3}))等人?$"
)
_HOUSE_ELSEWHERE = re.compile(r"(?<=[ ,(|])[一-鿿]{2,12}\d{1,4}号(?!楼)")  # after a name: a road that the tree lacks
_TWO_NAMES = re.compile("(.{2,4})([和与跟及])(.{2,4})")
_NUMBERED_WORD = re.compile(r"([一-鿿]{2})\d{1,2}")  # 代表1


class PieceKind(Enum):
    """What a piece of a line is."""

    NAME = auto()
    UNIT = auto()
    WORD = auto()  # a remark, a nickname, or a name that does not look like one
    ADDRESS = auto()
    PHONE = auto()
    IDENTITY_NUMBER = auto()
    CARD = auto()
    BIRTH_YEAR = auto()
    SEX = auto()
    SUBGROUP = auto()
    UNREGISTERED = auto()
    IGNORED = auto()


@dataclass(frozen=True, slots=True)
class Piece:
    """A part of a line; `paths` are the places that an address may mean."""

    kind: PieceKind
    start: int
    end: int
    text: str
    paths: tuple[str, ...] = ()


def join_spaced_names(line: str) -> str:
    """Remove the blanks with which a short name, or the dot in a long one, was padded.

    >>> join_spaced_names("王 桂 芳、李 明 男")
    '王桂芳、李明 男'
    """
    return _SPACED_NAME.sub(lambda match: match[0].replace(" ", ""), _SPACED_DOT.sub("·", line))


class CutLine:
    """A normalised line and its pieces, from the left."""

    def __init__(self, text: str, vocabulary: Vocabulary) -> None:
        self.text = text
        self.vocabulary = vocabulary
        self.pieces: list[Piece] = []
        self._rest = text

        if self._is_one_name():
            self._take(PieceKind.NAME, 0, len(text))
            return

        # The most distinctive forms go first, so that a telephone's digits are no door and a resident is no remark.
        self._take_matches(PieceKind.IGNORED, _AND_OTHERS)
        self._take_numbers()
        self._take_known_names()
        self._take_units()
        self._take_addresses()
        self._take_joined_names()
        self._take_words()
        self.pieces.sort(key=lambda piece: piece.start)

    def list_pieces(self, kind: PieceKind) -> list[Piece]:
        """Return the pieces of one kind."""
        return [piece for piece in self.pieces if piece.kind == kind]

    def get_wording(self, start: int = 0, end: int | None = None) -> str:
        """Return a part of the line without its names, addresses and numbers."""
        return " ".join(self._rest[start:end].replace(_TAKEN, " ").split())

    def _is_one_name(self) -> bool:
        numbered_word = _NUMBERED_WORD.fullmatch(self.text)
        if numbered_word and not sign_up_lines.starts_with_surname(self.text):
            return not self.vocabulary.list_bearers(numbered_word[1]) and not sign_up_lines.DOOR.match(self.text)
        return bool(self.vocabulary.list_bearers(self.text))

    def _take(self, kind: PieceKind, start: int, end: int, paths: tuple[str, ...] = ()) -> None:
        text = self.text[start:end].strip()
        self.pieces.append(Piece(kind, start, end, clean_typed_name(text) if kind == PieceKind.NAME else text, paths))
        self._rest = self._rest[:start] + _TAKEN * (end - start) + self._rest[end:]

    def _take_matches(self, kind: PieceKind, pattern: re.Pattern[str]) -> None:
        for match in pattern.finditer(self._rest):
            self._take(kind, *match.span())

    def _take_numbers(self) -> None:
        self._take_matches(PieceKind.UNREGISTERED, _UNREGISTERED_MARK)
        self._take_matches(PieceKind.CARD, _PRINTED_CARD)
        for match in _POSSIBLE_CARD.finditer(self._rest):
            if find_card_holder(match[0]):
                self._take(PieceKind.CARD, *match.span())

        self._take_matches(PieceKind.IGNORED, _SPREADSHEET_NUMBER)
        self._take_matches(PieceKind.IDENTITY_NUMBER, _IDENTITY_NUMBER)
        self._take_matches(PieceKind.IGNORED, _DATE)
        self._take_matches(PieceKind.BIRTH_YEAR, _BIRTH_YEAR)
        for match in sign_up_lines.PHONE.finditer(self._rest):
            if phones.looks_like_phone_number(match[0]):
                self._take(PieceKind.PHONE, *match.span())
        self._take_matches(PieceKind.IGNORED, sign_up_lines.BROKEN_PHONE)

    def _take_known_names(self) -> None:
        for start, end in list_possible_name_spans(self._rest):
            if self.vocabulary.list_bearers(self._rest[start:end]) and not self._begins_address(start, end):
                self._take(PieceKind.NAME, start, end)

        for word in sign_up_lines.RUN_OF_LETTERS.finditer(self._rest):
            pair = _TWO_NAMES.fullmatch(self._rest, *word.span())
            if pair and self.vocabulary.list_bearers(pair[1]) and self.vocabulary.list_bearers(pair[3]):
                self._take(PieceKind.NAME, *pair.span(1))
                self._take(PieceKind.IGNORED, *pair.span(2))
                self._take(PieceKind.NAME, *pair.span(3))

    def _begins_address(self, start: int, end: int) -> bool:
        """Return whether a resident's name is also an estate's, and a building of that estate follows."""
        if not self.vocabulary.is_area_name(self._rest[start:end]):
            return False

        spans = find_places_in_line(self._rest[start : end + _LONGEST_BUILDING], self.vocabulary.gazetteer)
        return any(span.start == 0 and span.buildings for span in spans)

    def _take_units(self) -> None:
        for name in self.vocabulary.unit_names.find_longest_names(self._rest):
            # The unit 物业 is not cut out of the remark 已交物业费.
            if self._rest[: name.start][-1:].isalpha():
                continue

            # 绿城物业代表 is the unit's seat, and 绿城物业王强 is a person.
            ending = sign_up_lines.RUN_OF_LETTERS.match(self._rest, name.end)
            is_title = ending and not any(map(self._looks_like_name, [ending[0], *list_word_ends(ending[0])]))
            self._take(PieceKind.UNIT, name.start, ending.end() if ending and is_title else name.end)

    def _take_addresses(self) -> None:
        self._take_matches(PieceKind.SUBGROUP, _SUBGROUP)
        for span in find_places_in_line(self._rest, self.vocabulary.gazetteer):
            if not self._is_inside_name(span.start, span.end):
                self._take(PieceKind.ADDRESS, span.start, span.end, span.paths)
        for area in self.vocabulary.outside_areas.find_longest_names(self._rest):
            if not self._is_inside_name(area.start, area.end):
                self._take(PieceKind.ADDRESS, area.start, area.end, tuple(area.bearers))
        self._take_own_door_names()

        self._take_matches(PieceKind.IGNORED, sign_up_lines.AGE)
        self._take_matches(PieceKind.IGNORED, sign_up_lines.MEASURE)
        self._take_matches(PieceKind.ADDRESS, sign_up_lines.DOOR)
        self._take_matches(PieceKind.ADDRESS, _HOUSE_ELSEWHERE)

    def _take_own_door_names(self) -> None:
        """Take a door such as 门卫室, which is written without a building and may have no number."""
        words = sign_up_lines.RUN_OF_LETTERS.findall(_FORM_WORD.sub(" ", self._rest))
        if all(len(word) == 1 or word.isascii() or self._looks_like_name(word) for word in words):
            return

        for door in self.vocabulary.own_door_names.find_longest_names(self._rest):
            is_whole = not door.splits_number and not self._rest[door.end : door.end + 1].isalpha()  # not 车库漏水
            if is_whole and not self._is_inside_name(door.start, door.end):
                self._take(PieceKind.ADDRESS, door.start, door.end, tuple(door.bearers))

    def _is_inside_name(self, start: int, end: int) -> bool:
        """Return whether a place's name is only part of a person's, as the hamlet 东山 is of 李东山."""
        nearby_words = sign_up_lines.RUN_OF_LETTERS.finditer(self._rest, max(start - _NAME_REACH, 0), end + _NAME_REACH)
        return any(
            word.start() <= start
            and end <= word.end()
            and word.span() != (start, end)
            and may_be_personal_name(word[0])
            for word in nearby_words
        )

    def _take_joined_names(self) -> None:
        """Cut a resident's name out of a longer word, such as 党员陶根发, if the line has her door or telephone."""
        paths = {path for piece in self.list_pieces(PieceKind.ADDRESS) for path in piece.paths}
        numbers = {phones.extract_phone_digits(piece.text) for piece in self.list_pieces(PieceKind.PHONE)}

        for word in sign_up_lines.RUN_OF_LETTERS.finditer(self._rest):
            if self.vocabulary.list_bearers(word[0]):
                self._take(PieceKind.NAME, *word.span())
                continue

            for name in list_word_ends(word[0]):
                rest = word[0].replace(name, "", 1)
                is_longer_name = "·" in rest or (len(rest) == 1 and rest not in SEXES)  # 高明亮 is not 高明
                bearers = self.vocabulary.list_bearers(name)
                if not is_longer_name and any(bearer.path in paths or bearer.phone in numbers for bearer in bearers):
                    start = word.start() + word[0].index(name)
                    self._take(PieceKind.NAME, start, start + len(name))
                    break

    def _take_words(self) -> None:
        self._take_matches(PieceKind.SEX, _SEX)
        self._take_matches(PieceKind.IGNORED, _FORM_WORD)
        self._take_matches(PieceKind.NAME, _MASKED_NAME)
        self._take_matches(PieceKind.WORD, _LATIN_NAME)
        self._take_matches(PieceKind.NAME, _DOTTED_NAME)
        # A name may hold what is otherwise a count or an excuse, as 林改成 holds "changed to".
        for match in _WHOLE_WORD.finditer(self._rest):
            if self._looks_like_name(match[0]):
                self._take(PieceKind.NAME, *match.span())

        words = sorted(sign_up_lines.parse_party_wording(self._rest).words, key=len, reverse=True)
        if not words:
            return

        any_word = "|".join(" ?".join(map(re.escape, word)) for word in words)
        for match in re.finditer(any_word, self._rest):
            self._take_word(*match.span())

    def _take_word(self, start: int, end: int) -> None:
        word = self.text[start:end].replace(" ", "")
        if self._looks_like_name(word):
            self._take(PieceKind.NAME, start, end)
        elif self.vocabulary.is_short_unit_name(word):
            self._take(PieceKind.UNIT, start, end)
        elif word[0] in "和与及" and self._looks_like_name(word[1:]):
            self._take(PieceKind.IGNORED, start, start + 1)
            self._take(PieceKind.NAME, start + 1, end)
        else:
            # It stays in the wording, where it may be part of a count or of a doubt.
            self.pieces.append(Piece(PieceKind.WORD, start, end, word))

    def _looks_like_name(self, word: str) -> bool:
        if self.vocabulary.list_bearers(word):
            return True
        return may_be_personal_name(word) and not find_addressed_surname(word)
