"""Parsing of typed or pasted lines of communities, staff and units into import rows."""

from __future__ import annotations

import re
from collections.abc import Iterator

from django.utils.translation import gettext as _

from mulin.checklist.steps import list_places_missing_unit
from mulin.core.groups.committees import KINDS_BY_ENDING, build_committee_name, parse_community_name
from mulin.core.groups.models import GroupKind
from mulin.core.groups.queries import list_responsible_units
from mulin.core.imports.place_index import PlaceIndex
from mulin.core.imports.street.logins import UNIT, get_role_labels, is_role_name
from mulin.core.parsing import normalize_input
from mulin.core.places.codes import suggest_place_code
from mulin.core.places.models import Kind, Place
from mulin.core.places.normalization import build_name_key
from mulin.core.places.queries import COMMUNITIES
from mulin.core.refusals import Refusal

Cells = dict[str, str]  # by the codes of the list's fields

_QUOTED_LENGTH = 20  # of a word that a refusal quotes

_LINE_NUMBER = re.compile(r"^\s*(?:\(\d{1,3}\)|\d{1,3}\s*[.、)\t ])\s*(?=\D)")  # (2), 2. or 2、
# An optional label such as 值班电话, then the number with any extension.
_PHONE = re.compile(r"(?:(?:值班|联系)?电话:?\s*)?(?P<number>\+?\(?\d[\d ()-]{3,}\d(?:\s*(?:转|分机)\s*\d+)?)")
_WORD_SEPARATORS = re.compile(r"[\s,、;:]+")
_COMMUNITY_CODE = re.compile(r"[A-Za-z]{2,8}")
_USERNAME = re.compile(r"[A-Za-z0-9][A-Za-z0-9._-]*")
_UNIT_KINDS = (
    (re.compile("物业|物管|property", re.IGNORECASE), GroupKind.PROPERTY),
    (re.compile("(?:居|村)(?:民委员|委)会$"), GroupKind.COMMITTEE),
    (re.compile("办事处$|街道办$"), GroupKind.OFFICE),
    (re.compile("(?:科|办|办公室|股|执法队|中队)$"), GroupKind.BUREAU),
)


def split_words_and_phone(line: str) -> tuple[list[str], str]:
    """Split a typed line into its words and its phone number.

    >>> split_words_and_phone("2、桂花社区，电话：0571-8800 1234")
    (['桂花社区'], '0571-8800 1234')
    """
    text = _LINE_NUMBER.sub("", normalize_input(line))
    phone_matches = []
    for match in _PHONE.finditer(text):
        previous_character = text[: match.start()][-1:]
        # Digits that follow a Latin letter belong to a word, such as a username.
        follows_latin_letter = previous_character.isascii() and previous_character.isalpha()
        if not follows_latin_letter:
            phone_matches.append(match)
    if len(phone_matches) > 1:
        raise Refusal(_("每行只能填写一个电话。"))

    phone = ""
    if phone_matches:
        (match,) = phone_matches
        phone = match["number"]
        text = f"{text[: match.start()]} {text[match.end() :]}"

    words = [word for word in _WORD_SEPARATORS.split(text) if word.strip("()")]
    return words, phone


def _guess_unit_kind(name: str) -> GroupKind:
    for pattern, kind in _UNIT_KINDS:
        if pattern.search(name):
            return kind
    return GroupKind.UNIT


class SetupLineParser:
    """A parser of the lines typed into one setup form, aware of the registered places and units."""

    def __init__(self, street: Place) -> None:
        self._street = street
        self._place_index = PlaceIndex(doors=False)
        self._homes = [place for place in self._place_index.by_path.values() if place.kind in COMMUNITIES]
        self._codes_by_name_key = {place.name_key: place.code for place in self._homes}
        self._unit_name_keys = {unit.name_key for unit in list_responsible_units()}

    def parse_community_line(self, line: str) -> Iterator[Cells]:
        """Parse a line with one community's name, optional code and phone number, or with several names."""
        words, phone = split_words_and_phone(line)
        codes = [word.upper() for word in words if _COMMUNITY_CODE.fullmatch(word)]
        names = [word for word in words if not _COMMUNITY_CODE.fullmatch(word)]

        typed_kind = None
        if len(names) == 2 and names[1] in KINDS_BY_ENDING:  # the kind follows the name after a space: 桂花 社区
            stem, ending = names
            typed_kind = KINDS_BY_ENDING[ending]
            names = [stem.removesuffix(ending) + ending]

        has_details_for_several = len(names) > 1 and (phone or codes)
        if not names or len(codes) > 1 or has_details_for_several:
            raise Refusal(_("每行填写一个社区或村的名称，名称后可加代号和电话。"))

        typed_code = codes[0] if codes else ""
        for written_name in names:
            name, named_kind = parse_community_name(written_name)
            place_kind = typed_kind or named_kind
            if place_kind is None:
                message = _("无法判断“%(name)s”是社区还是村。请在名称后加空格，注明“社区”或“村”。")
                raise Refusal(message % {"name": name[:_QUOTED_LENGTH]})

            yield {
                "name": name,
                "kind": str(place_kind.label),
                "code": self._choose_community_code(name, typed_code),
                "phone": phone,
            }

    def _choose_community_code(self, name: str, typed_code: str) -> str:
        """Return a community's existing, typed or suggested code, and reserve it against the following lines."""
        name_key = build_name_key(name)
        known_code = self._codes_by_name_key.get(name_key)
        if known_code and typed_code and typed_code != known_code:
            raise Refusal(_("%(name)s已存在，代号为 %(code)s，不可修改。") % {"name": name, "code": known_code})
        if not known_code and typed_code in self._codes_by_name_key.values():
            raise Refusal(_("代号 %(code)s 已被其他社区使用。") % {"code": typed_code})

        if known_code:
            code = known_code
        elif typed_code:
            code = typed_code
        else:
            code = suggest_place_code(name, {self._street.code, *self._codes_by_name_key.values()})
        self._codes_by_name_key[name_key] = code
        return code

    def parse_staff_line(self, line: str) -> Iterator[Cells]:
        """Parse a name followed by roles, community or unit, and username in any order; drop any phone number."""
        all_words, _phone = split_words_and_phone(line)
        name, *words = all_words or [""]
        if len(name) == 1 and words and len(words[0]) == 1:  # a two-character name, typed with a space in it
            name += words.pop(0)

        cells = {"name": name}
        roles = []
        for word in words:
            field_code = "role" if is_role_name(word) else self._classify_staff_word(word)
            if field_code == "role":
                roles.append(word)
            elif field_code not in cells:
                cells[field_code] = word
            elif cells[field_code] != word:
                raise Refusal(_("每行填写一人。如一人兼管两个社区，请分两行填写，并使用相同的登录名。"))

        has_unit = "group" in cells
        if not roles and not has_unit:
            raise Refusal(_("请在姓名后填写角色，如社工、书记、街道办。"))

        has_street_role = "街道办" in roles or "管理员" in roles
        works_in_community = roles and not has_street_role and not has_unit
        if works_in_community and len(self._homes) == 1:
            cells.setdefault("community", self._homes[0].name)

        cells["role"] = "、".join(roles) if roles else get_role_labels()[UNIT]
        yield cells

    def _classify_staff_word(self, word: str) -> str:
        """Return the code of the field that a word belongs in; "group" is the field for a unit."""
        if self._place_index.find_place_by_name(word, (Kind.STREET, *COMMUNITIES)) or word in {"街道", "全街道"}:
            return "community"
        if build_name_key(word) in self._unit_name_keys:
            return "group"
        if _USERNAME.fullmatch(word):
            return "username"
        raise Refusal(_("无法识别“%(word)s”：不是角色，也不是已登记的社区或单位。") % {"word": word[:_QUOTED_LENGTH]})

    def parse_unit_line(self, line: str) -> Iterator[Cells]:
        """Parse a line with a unit's name and, optionally, its kind, the places served and its phone number."""
        words, phone = split_words_and_phone(line)
        if not words:
            raise Refusal(_("请填写名称。"))

        name, *other_words = words
        kind = _guess_unit_kind(name)
        cells = {"name": name, "kind": str(kind.label), "phone": phone}

        places = []
        if kind == GroupKind.COMMITTEE:
            named_community = self._place_index.find_place_by_name(name, COMMUNITIES)
            if named_community:
                places.append(named_community)

        kind_labels = {str(group_kind.label) for group_kind in GroupKind}
        for word in other_words:
            if word in kind_labels:
                cells["kind"] = word
            elif place := self._place_index.find_place_by_name(word):
                places.append(place)
            else:
                message = _("无法识别“%(word)s”：不是已登记的社区或小区。每行填写一家单位，名称中请勿加空格。")
                raise Refusal(message % {"word": word[:_QUOTED_LENGTH]})

        if kind == GroupKind.COMMITTEE and not places:
            raise Refusal(_("请填写所属社区。"))

        yield cells | {"community": self._find_common_place(places).path}

    def _find_common_place(self, places: list[Place]) -> Place:
        """Return the lowest place containing all the given places; a unit serves only its place and those below."""
        if not places:
            return self._street

        ancestors = (
            candidate
            for candidate in self._place_index.by_path.values()
            if all(place.path.startswith(candidate.path) for place in places)
        )
        return max(ancestors, key=lambda ancestor: len(ancestor.path))

    def list_missing_units(self, typed: list[Cells]) -> Iterator[Cells]:
        """Yield rows for the sub-district office and the committees that are neither registered nor typed."""
        typed_units = {(cells["kind"], cells["community"]) for cells in typed}
        for place in list_places_missing_unit(self._street, self._homes):
            if place.kind == Kind.STREET:
                kind = GroupKind.OFFICE
                name = f"{place.name.removesuffix('办事处')}办事处"
            else:
                kind = GroupKind.COMMITTEE
                name = build_committee_name(place)
            if (str(kind.label), place.path) not in typed_units:
                yield {"name": name, "kind": str(kind.label), "community": place.path, "phone": place.phone}

    def format_preview_cell(self, code: str, text: str) -> str:
        """Format a cell for the preview, replacing a place's path with its name."""
        if code != "community" or not text:
            return text
        place = self._place_index.find_place_by_name(text)
        return place.title if place else text
