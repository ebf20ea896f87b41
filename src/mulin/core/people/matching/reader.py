"""The reader: from typed or pasted lines to mentions of people.

A line is cut into pieces. Those that stand for somebody are its "heads", and each other piece goes to the head beside
it. Whatever may be a person and is not taken for one becomes a mention's `doubt`.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import date
from itertools import pairwise

from django.utils.translation import gettext as _

from mulin.core.parsing import sign_up_lines
from mulin.core.parsing.sign_up_lines import parse_party_wording, starts_with_surname
from mulin.core.parsing.sign_up_lists import strip_list_numbers
from mulin.core.parsing.sign_up_remarks import (
    may_be_personal_name,
    may_be_rare_name,
    mentions_company,
    mentions_outsider,
)
from mulin.core.people.matching.mention import Mention
from mulin.core.people.matching.partial_names import find_addressed_sex, find_addressed_surname
from mulin.core.people.matching.pieces import SEXES, CutLine, Piece, PieceKind, join_spaced_names
from mulin.core.people.matching.vocabulary import Vocabulary, list_word_ends
from mulin.core.places.past_addresses import add_former_paths
from mulin.core.refusals import require_max_length

LONGEST_LINE = 4000
_LONGEST_PLAIN_NAME = 4  # Chinese characters
_BRACKETS = re.compile(r"[(\[【][^()\[\]【】]*[)\]】]")
_DECORATION = re.compile(rf"{_BRACKETS.pattern}|[\u2600-\u27bf\U0001f000-\U0001faff]")  # a remark or an emoji
_SEPARATOR = re.compile(r"[、,;/+&。]")
_LABEL = re.compile(r"\w{1,8}: ?$")  # directly before a name
_YEAR = re.compile(r"(?:19|20)\d\d")
_IDENTIFYING_KINDS = (PieceKind.ADDRESS, PieceKind.PHONE, PieceKind.IDENTITY_NUMBER, PieceKind.CARD)


@dataclass(frozen=True, slots=True)
class TypedName:
    """A mention, with what a list says beside it. A unit is not looked up."""

    mention: Mention
    subgroup: str = ""
    is_unit: bool = False

    @property
    def is_unregistered(self) -> bool:
        """Whether the name is marked 不在册."""
        return self.mention.is_unregistered


@dataclass(frozen=True, slots=True)
class TypedLine:
    """Everybody whom a line names, which is nobody for a heading.

    `wording` is the line without its names, addresses and numbers.
    """

    names: tuple[TypedName, ...]
    wording: str = ""

    @property
    def mentions(self) -> list[Mention]:
        """The mention of each name."""
        return [name.mention for name in self.names]


def _join_words(line: CutLine, words: Sequence[Piece]) -> list[Piece]:
    """Return the first word and those that follow it after a blank as one, such as 阿依古丽 买买提."""
    if not words:
        return []

    start = words[0].start
    end = words[0].end
    for word in words[1:]:
        if line.text[end : word.start] == " ":
            end = word.end
    return [Piece(PieceKind.WORD, start, end, line.text[start:end])]


class _HeadFinder:
    """The choice of those pieces of a line that stand for somebody."""

    def __init__(self, line: CutLine) -> None:
        self.line = line
        self.plain_text = _DECORATION.sub(lambda match: " " * len(match[0]), line.text)
        bracketed = {position for match in _BRACKETS.finditer(line.text) for position in range(*match.span())}
        open_pieces = [piece for piece in line.pieces if piece.start not in bracketed]

        # Brackets hold a remark, unless they hold the only name, as in 开心果(王桂芳).
        open_names = [piece for piece in open_pieces if piece.kind == PieceKind.NAME]
        self.names = open_names or line.list_pieces(PieceKind.NAME)
        self.others = [piece for piece in open_pieces or line.pieces if not self._is_label(piece)]
        self.has_several_names = len({name.text for name in self.names}) > 1
        self.field_signs = self._find_field_signs()

    def _is_label(self, piece: Piece) -> bool:
        """Return whether a piece stands before a colon, unless it is all that could name somebody before a number."""
        if self.names and may_be_rare_name(piece.text):
            return False

        rest = self.line.text[piece.end :]
        return rest.startswith(":") and (bool(self.names) or not rest[1:].lstrip()[:1].isdigit())

    def list_heads(self) -> list[Piece]:
        """Return the heads from the left."""
        words = [piece for piece in self.others if piece.kind == PieceKind.WORD]
        people = [*self.names, *filter(self._is_word_a_person, words)]
        if not people:
            # The name is then the word that is most like one, or else the first.
            likely_names = [word for word in words if sign_up_lines.looks_like_full_name(word.text)]
            people = likely_names[:1] or _join_words(self.line, words)

        units_and_cards = [piece for piece in self.others if piece.kind in (PieceKind.UNIT, PieceKind.CARD)]
        heads = people + [piece for piece in units_and_cards if self._stands_for_itself(piece, people)]
        heads += self._list_nameless_heads(people)
        return sorted(heads, key=lambda piece: piece.start)

    def _list_nameless_heads(self, people: Sequence[Piece]) -> list[Piece]:
        """Return the telephones of a line without names, and the places that are listed like people.

        Such a place is an office, like 百果街道, or perhaps somebody who has the name of a hamlet.
        """
        if not people:
            has_unit_or_card = any(piece.kind in (PieceKind.UNIT, PieceKind.CARD) for piece in self.others)
            return [] if has_unit_or_card else self.line.list_pieces(PieceKind.PHONE)

        heads = []
        for area in filter(self._is_enumerated, self.line.list_pieces(PieceKind.ADDRESS)):
            if self.line.vocabulary.is_short_unit_name(area.text):
                heads.append(replace(area, kind=PieceKind.UNIT))
            elif self.has_several_names and self.line.vocabulary.is_area_name(area.text):
                heads.append(replace(area, kind=PieceKind.WORD))
        return heads

    def _find_field_signs(self) -> set[str]:
        """Return the signs that the writer puts between all her fields, as in 3-201+张三+上午; they list nobody."""
        if not self.names or self.has_several_names:
            return set()

        addresses = self.line.list_pieces(PieceKind.ADDRESS)
        address_signs = {sign for address in addresses for sign in self._get_neighbouring_signs(address)}
        return address_signs & self._get_neighbouring_signs(self.names[0])

    def _is_enumerated(self, piece: Piece) -> bool:
        """Return whether a piece stands alone between signs that list people."""
        signs = self._get_neighbouring_signs(piece)
        listing_signs = set("、+&;" if self.names else "、+&;,") - self.field_signs
        if piece.kind == PieceKind.WORD:
            signs = {sign for sign in signs if not sign.isdigit()}  # its own door or telephone may follow
        return bool(signs) and signs <= listing_signs

    def _get_neighbouring_signs(self, piece: Piece) -> set[str]:
        text = self.plain_text
        return {*text[: piece.start].rstrip()[-1:], *text[piece.end :].lstrip()[:1]}

    def _is_word_a_person(self, word: Piece) -> bool:
        if self._is_enumerated(word):
            return True
        if surname := find_addressed_surname(word.text):  # 老陶 beside 陶根发 is the same man
            return self.has_several_names or not any(surname in name.text for name in self.names)

        wording = parse_party_wording(word.text)
        if len(word.text) == 1 or wording.doubt or wording.for_another:
            return False
        return self.has_several_names or self._follows_bare_name(word) or self._is_like_second_name(word)

    def _is_like_second_name(self, word: Piece) -> bool:
        """Return whether a word is too like a name to pass for a remark, even beside a name with a door."""
        if not self.names or word.text in self.names[0].text:
            return False

        stands_apart = any(map(_SEPARATOR.match, self._get_neighbouring_signs(word) - self.field_signs))
        return may_be_rare_name(word.text, stands_apart=stands_apart)

    def _follows_bare_name(self, word: Piece) -> bool:
        """Return whether a line reads like two names, as 贺敏 逄博 does; beside a door, the word is a remark."""
        if not self.names or word.start < self.names[0].start or word.text in self.names[0].text:
            return False
        has_details = any(piece.kind in _IDENTIFYING_KINDS for piece in self.line.pieces)
        return not (has_details or mentions_company(word.text, follows_name=True) or mentions_outsider(word.text))

    def _stands_for_itself(self, piece: Piece, people: Sequence[Piece]) -> bool:
        """Return whether a unit or card is listed by itself, and is not that of the person beside it."""
        if not people or self._is_enumerated(piece):
            return True

        is_parted_by_blanks = not _SEPARATOR.search(self.line.text)
        touches_person = any(person.start == piece.end for person in people)
        stands_between_signs = all(map(_SEPARATOR.match, self._get_neighbouring_signs(piece)))
        return len(people) > 1 and not touches_person and (is_parted_by_blanks or stands_between_signs)


def _find_boundary(line: CutLine, head: Piece, next_head: Piece, *, doors_come_first: bool) -> int:
    """Return where the part of a line about one person ends, and that about the next begins."""
    addresses = [piece for piece in line.list_pieces(PieceKind.ADDRESS) if head.end <= piece.start < next_head.start]
    if doors_come_first and addresses:
        return addresses[-1].start

    gap = _BRACKETS.sub(lambda match: " " * len(match[0]), line.text[head.end : next_head.start])
    if label := _LABEL.search(gap):
        return head.end + label.start()

    separators = list(_SEPARATOR.finditer(gap))
    return head.end + separators[-1].start() if separators else next_head.start


def _intersect_places(paths: Sequence[str], other_paths: Sequence[str]) -> tuple[str, ...]:
    """Return the places that fit two parts of an address, such as an estate and a door."""
    inner_paths = [path for path in paths if path.startswith(tuple(other_paths))]
    inner_paths += [path for path in other_paths if path.startswith(tuple(paths))]
    return tuple(dict.fromkeys(inner_paths))


class _Passage:
    """The part of a line that is about one person; without a name, its head is empty."""

    def __init__(self, line: CutLine, head: Piece, start: int, end: int) -> None:
        self.line = line
        self.head = head
        self.name = "" if head.kind in _IDENTIFYING_KINDS else head.text
        name_parts = {self.name, *self.name.split()}
        self.pieces = [piece for piece in line.pieces if start <= piece.start < end and piece.text not in name_parts]
        self.wording = line.get_wording(start, end)
        self.pieces = [self._add_former_places(piece) for piece in self.pieces]
        self._join_unknown_areas()
        self.pieces = [self._interpret_bare_number(piece) for piece in self.pieces]

    def _list_pieces(self, *kinds: PieceKind) -> list[Piece]:
        return [piece for piece in self.pieces if piece.kind in kinds]

    def _get_text(self, kind: PieceKind) -> str:
        return next((piece.text for piece in self._list_pieces(kind)), "")

    def _add_former_places(self, piece: Piece) -> Piece:
        if piece.kind != PieceKind.ADDRESS:
            return piece
        return replace(piece, paths=add_former_paths(piece.paths, piece.text, self.line.vocabulary.former_gazetteers))

    def _join_unknown_areas(self) -> None:
        """Make one unknown address of the 阳光花园3幢201 after a name, which is not the 3幢201 of the tree."""
        for word, door in pairwise(self.pieces[:]):
            is_joined = word.kind == PieceKind.WORD and door.kind == PieceKind.ADDRESS and word.end == door.start
            if is_joined and word.start > self.head.end and len(word.text) > 2 and door.text[0].isdigit():
                self.pieces[self.pieces.index(door)] = replace(door, text=word.text + door.text, paths=())
                self.pieces.remove(word)

    def _interpret_bare_number(self, piece: Piece) -> Piece:
        """Read a number without a building as the flat of somebody so named, or else as a year of birth."""
        number = piece.text.removesuffix("室")
        if piece.kind != PieceKind.ADDRESS or not number.isdigit():
            return piece

        homes = self.line.vocabulary.list_numbered_homes(self.name, number)
        if not homes and _YEAR.fullmatch(piece.text):
            return replace(piece, kind=PieceKind.BIRTH_YEAR)
        return replace(piece, paths=tuple(homes))

    def _read_address(self) -> tuple[str, tuple[str, ...]]:
        addresses = self._list_pieces(PieceKind.ADDRESS)
        if not addresses:
            # 三组 is an address where the tree has such a group of houses.
            subgroup = self._get_text(PieceKind.SUBGROUP)
            places = self.line.vocabulary.gazetteer.find_places(subgroup) if subgroup[:1] not in {"", "第"} else []
            places = [place for place in places if place.name.endswith("组")]
            return subgroup if places else "", tuple(place.path for place in places)

        texts = [addresses[0].text]
        paths = addresses[0].paths
        for address in addresses[1:]:
            is_repeated = address.text in texts or (paths and address.paths == paths)
            if not is_repeated:
                texts.append(address.text)
                paths = _intersect_places(paths, address.paths)
        return " ".join(texts), paths

    def _may_mean_somebody_else(self, word: Piece) -> bool:
        """Return whether a word beside the name may be more than a remark or a nickname."""
        if word.text in self.name or word.kind == PieceKind.UNIT:
            return False
        if surname := find_addressed_surname(word.text):
            return surname not in self.name

        follows_name = word.start > self.head.start
        holds_name = any(self.line.vocabulary.list_bearers(part) for part in list_word_ends(word.text) if len(part) > 2)
        brings_in_another = mentions_company(word.text, follows_name=follows_name) or mentions_outsider(word.text)
        stands_in = word.text.endswith(("代", "代签"))
        if word.kind == PieceKind.NAME or holds_name or brings_in_another or stands_in:
            return True

        is_label = self.line.text.startswith(":", word.end)
        is_bracketed = any(match.start() < word.start < match.end() for match in _BRACKETS.finditer(self.line.text))
        is_remark = is_bracketed and len(word.text) > 1  # one character tells namesakes apart, as in 张伟(小)
        # WeChat puts a nickname, such as 岁月静好, before what the writer types.
        is_nickname = not follows_name and len(word.text) > 3 and not starts_with_surname(word.text)
        return not (is_label or is_remark or is_nickname or self._has_details_of_one_person())

    def _has_details_of_one_person(self) -> bool:
        addresses = self._list_pieces(PieceKind.ADDRESS)
        doors = {address.paths or address.text for address in addresses if re.search(r"\d{3}", address.text)}
        numbers = self._list_pieces(PieceKind.PHONE)
        return bool(self._list_pieces(*_IDENTIFYING_KINDS)) and len(doors) <= 1 and len(numbers) <= 1

    def _describe_doubt(self, remarks: Sequence[Piece], address: str) -> str:
        party = parse_party_wording(self.wording, door=address)
        if party.doubt:
            return party.doubt
        if party.for_another and not find_addressed_surname(self.wording):  # 王大妈 is nobody's mother
            return _("可能是代他人报名。")
        if word := next(filter(self._may_mean_somebody_else, remarks), None):
            return _("“%(word)s”可能指另一人。") % {"word": word.text}
        return _("请确认“%(word)s”是否为姓名。") % {"word": self.name} if self._is_unlike_name() else ""

    def _is_unlike_name(self) -> bool:
        """Return whether the head is an unknown word that is long, or that stands among names."""
        if self.head.kind != PieceKind.WORD or self.name.isascii() or find_addressed_surname(self.name):
            return False
        return len(self.name) > _LONGEST_PLAIN_NAME or bool(self.line.list_pieces(PieceKind.NAME))

    def build_name(self, line_doubt: str) -> TypedName:
        """Return what the passage says; `line_doubt` is what the rest of the line casts on it."""
        remarks = self._list_pieces(PieceKind.WORD, PieceKind.NAME, PieceKind.UNIT)
        address, paths = self._read_address()
        birth_year = self._get_text(PieceKind.BIRTH_YEAR)[:4]
        titled_sexes = (find_addressed_sex(word.text) for word in remarks)
        sex = SEXES.get(self._get_text(PieceKind.SEX)) or next(filter(None, titled_sexes), "")
        is_unregistered = bool(self._list_pieces(PieceKind.UNREGISTERED))

        mention = Mention(
            name=self.name,
            address=address,
            place_paths=paths,
            phone=self._get_text(PieceKind.PHONE),
            identity_number=self._get_text(PieceKind.IDENTITY_NUMBER),
            birth_year=int(birth_year) if birth_year else None,
            sex=sex,
            card=self._get_text(PieceKind.CARD),
            remark=" ".join(word.text for word in remarks),
            doubt="" if is_unregistered else line_doubt or self._describe_doubt(remarks, address),
            is_unregistered=is_unregistered and bool(self.name),
        )
        return TypedName(mention, subgroup=self._get_text(PieceKind.SUBGROUP), is_unit=self.head.kind == PieceKind.UNIT)


def _drop_repeated_head(line: CutLine, heads: list[Piece]) -> list[Piece]:
    """Count once a name that stands in the writer's nickname too, unless it comes with two doors or telephones."""
    doors = {piece.paths or piece.text for piece in line.list_pieces(PieceKind.ADDRESS)}
    numbers = {piece.text for piece in line.list_pieces(PieceKind.PHONE)}
    is_one_name = len({head.text for head in heads}) == 1 and not line.list_pieces(PieceKind.UNREGISTERED)
    return heads[:1] if is_one_name and len(doors) <= 1 and len(numbers) <= 1 else heads


def _is_heading(line: CutLine) -> bool:
    """Return whether a line without a name points to nobody either, as a building or an estate alone does not."""
    wide_places = line.vocabulary.gazetteer.places_by_path
    details = [piece for piece in line.pieces if piece.kind in _IDENTIFYING_KINDS]
    return all(piece.paths and piece.paths[0] in wide_places for piece in details)


def _read_heading(line: CutLine) -> TypedLine:
    """Return a line that names nobody. An estate named like a person stays in its wording, as it may be one."""
    areas = [piece.text for piece in line.list_pieces(PieceKind.ADDRESS) if may_be_personal_name(piece.text)]
    return TypedLine((), " ".join([line.get_wording(), *areas]).strip())


def _find_label_doubt(text: str, earlier_doubt: str) -> str:
    """Return the doubt that a text's last label, such as 请假:, casts on all who follow it."""
    labels = re.findall(r"([^\W\d]\w{0,7}):", text)
    party = parse_party_wording(re.sub(r"\d", "", labels[-1])) if labels else None
    return party.doubt if party else earlier_doubt


def _may_describe_neighbour(line: CutLine, head: Piece, heads: Sequence[Piece]) -> bool:
    """Return whether what looks like a name may be another person's estate, or her nickname in the chat."""
    if len(heads) == 1 or head.kind != PieceKind.NAME:
        return False
    if line.vocabulary.is_area_name(head.text):
        return True
    if len(heads) > 2 or line.vocabulary.list_bearers(head.text):
        return False

    # As in 张小宝 10-102 陶根发: an unknown name, a resident and one door, with only blanks between them.
    gap = line.text[heads[0].end : heads[1].start]
    is_listed = _SEPARATOR.search(gap) or gap.strip() in set("和与跟及")
    has_resident = any(line.vocabulary.list_bearers(neighbour.text) for neighbour in heads)
    return has_resident and not is_listed and len(line.list_pieces(PieceKind.ADDRESS)) == 1


def _read_line(line: CutLine, heading_doubt: str) -> TypedLine:
    heads = _drop_repeated_head(line, _HeadFinder(line).list_heads())
    if not heads:
        if _is_heading(line):
            return _read_heading(line)
        heads = [Piece(PieceKind.NAME, 0, 0, "")]

    address_starts = [piece.start for piece in line.list_pieces(PieceKind.ADDRESS)]
    doors_come_first = (
        bool(address_starts) and address_starts[0] < heads[0].start and address_starts[-1] < heads[-1].start
    )
    boundaries = [_find_boundary(line, *pair, doors_come_first=doors_come_first) for pair in pairwise(heads)]
    spans = pairwise([0, *boundaries, len(line.text)])

    names = []
    label_doubt = heading_doubt
    previous_start = 0
    for head, span in zip(heads, spans, strict=True):
        label_doubt = _find_label_doubt(line.text[previous_start : head.start], label_doubt)
        previous_start = head.start

        doubt = label_doubt
        if not doubt and _may_describe_neighbour(line, head, heads):
            doubt = _("请确认“%(word)s”是否为姓名。") % {"word": head.text}
        names.append(_Passage(line, head, *span).build_name(doubt))
    return TypedLine(tuple(names), line.get_wording())


def read_lines(
    lines: Sequence[str], within: str = "", *, knows_residents: bool = True, on: date | None = None
) -> list[TypedLine]:
    """Read each line with the names and places of the installation; addresses are looked for below `within`.

    Where the writer may not learn who is on the roll, `knows_residents` must be false.
    With the day of an act as `on`, an address may have ended or been renumbered since.
    """
    for line in lines:
        require_max_length(line, LONGEST_LINE)

    texts = [join_spaced_names(sign_up_lines.normalize_sign_up_line(text)) for text in strip_list_numbers(lines)]
    if not any(texts):
        return [TypedLine(()) for _text in texts]

    vocabulary = Vocabulary(texts, within, knows_residents=knows_residents, on=on)
    typed_lines = []
    heading_doubt = ""
    for text in texts:
        typed_lines.append(_read_line(CutLine(text, vocabulary), heading_doubt))
        if not typed_lines[-1].names:
            heading_doubt = _find_label_doubt(text, heading_doubt)
    return typed_lines
