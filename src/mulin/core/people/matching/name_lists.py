"""Reading a typed or pasted list of names, such as a sign-in sheet, and matching the names to residents."""

from __future__ import annotations

import hashlib
import re
import unicodedata
from collections import defaultdict
from collections.abc import Collection, Sequence
from dataclasses import dataclass, replace
from datetime import date, timedelta

from django import forms
from django.utils.translation import gettext as _

from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.parsing.sign_up_lines import looks_like_full_name
from mulin.core.parsing.sign_up_remarks import may_be_personal_name
from mulin.core.people.forms.disambiguation import describe_person_among_namesakes
from mulin.core.people.guests import LONGEST_NAME
from mulin.core.people.matching.registered_people import build_pasted_person, find_former_namesakes, find_typed_doors
from mulin.core.people.models import Person
from mulin.core.people.queries import build_namesake_details, list_current_residents, narrow_namesakes
from mulin.core.people.rules.phone import extract_phone_digits
from mulin.core.places.normalization import build_name_key, collapse_whitespace
from mulin.core.refusals import require, require_max_length

MAX_NAMES = 500
BY_NAME = "name"
SKIP = "skip"

_NUMBERING = re.compile(r"^\(?\d{1,3}(?:[.、)]\s*|\s+)(?=\D)")  # "1. ", "2、" or "(3)" at the start of a line
_ITEM_NUMBER = re.compile(r"\d{1,2}\.")  # "2." in the middle of a line
_MOBILE_OR_LANDLINE = re.compile(r"1\d{10}|0\d{2,3}-\d{7,8}")
_SEPARATORS = re.compile(r"[\s,、;:。()]+")
_NAME_THEN_DIGITS = re.compile(r"(?P<name>[^\W\d_a-zA-Z第]{2,}?)(\d.*)")  # 王桂芳3-201
_ADDRESS_WORD = re.compile(r".*(?:\d|[幢栋楼]|单元|小区|新村|花园).*")  # 3-201, 五号楼
_SUBGROUP = re.compile(r"第?[一二三四五六七八九十\d]+(?:党?小)?组")  # 三组, 第二党小组
_LATIN_WORD = re.compile(r"[A-Za-z.'-]+")
_NOT_NAMES = frozenset(
    {
        "男",
        "女",
        "党员",
        "中共党员",
        "预备党员",
        "居民",
        "序号",
        "姓名",
        "签名",
        "门牌",
        "住址",
        "电话",
        "参加人员",
        "等",
    }
)


@dataclass
class ListedName:
    """One name of a list, with what stands beside it and the people whom it may mean.

    `is_certain` says that `candidates` holds the one person meant, or nobody because the roll has no such name.
    `absence` says why a registered namesake is not offered: a departure, or a home in another community.
    """

    name: str
    address: str = ""
    phone: str = ""
    subgroup: str = ""
    candidates: tuple[Person, ...] = ()
    is_certain: bool = True
    absence: str = ""

    @property
    def label(self) -> str:
        """Return the name with the address that was written beside it."""
        return f"{self.name} {self.address}".strip()


def _join_name_parts(previous: str, word: str, line: str) -> str:
    """Return two neighbouring words as one name, such as 王 芳 or John Smith; "" if they are not parts of one."""
    spaced_pair = f"{previous} {word}"
    if spaced_pair not in line:  # something other than a space stands between them
        return ""
    if _LATIN_WORD.fullmatch(word) and _LATIN_WORD.fullmatch(previous.replace(" ", "")):
        return spaced_pair

    are_single_characters = len(previous) == len(word) == 1
    if are_single_characters and _NOT_NAMES.isdisjoint((previous, word)) and (previous + word).isalpha():
        return previous + word
    return ""


def _split_line_into_words(line: str) -> list[str]:
    """Split a line at its separators, rejoining the parts of a name, and parting a name from the door written on it."""
    words: list[str] = []
    for word in filter(None, _SEPARATORS.split(line)):
        previous = words[-1] if words else ""
        joined_name = _join_name_parts(previous, word, line)
        name_then_digits = _NAME_THEN_DIGITS.fullmatch(word)

        if joined_name:
            words[-1] = joined_name
        elif name_then_digits and not _ADDRESS_WORD.fullmatch(name_then_digits["name"]):
            words += name_then_digits.groups()
        else:
            words.append(word)

    return words


def _parse_line(line: str) -> list[ListedName]:
    """Return the names of one line. A door or telephone belongs to the name before it, or else to the first."""
    names: list[ListedName] = []
    pending = ListedName("")  # collects what stands before the first name

    for word in _split_line_into_words(_NUMBERING.sub("", line)):
        current = names[-1] if names else pending
        if word in _NOT_NAMES or _ITEM_NUMBER.fullmatch(word):
            continue
        if _SUBGROUP.fullmatch(word):
            current.subgroup = word
        elif _MOBILE_OR_LANDLINE.fullmatch(word):
            current.phone = word
        elif _ADDRESS_WORD.fullmatch(word) and not looks_like_full_name(word):
            current.address = f"{current.address} {word}".strip()
        elif names:
            names.append(ListedName(word))
        else:
            names.append(replace(pending, name=word))

    if not names and (pending.address or pending.phone):
        return [ListedName(line)]  # shown as a question, because dropping it would lose somebody
    return names


def parse_name_list(text: str) -> list[ListedName]:
    r"""Return the names of a list, one or several to a line; a repeated entry counts once.

    >>> [entry.label for entry in parse_name_list("1. 王桂芳 3-201\n2、李 明，赵强（党员）\n王桂芳 3-201")]
    ['王桂芳 3-201', '李明', '赵强']
    """
    lines = (collapse_whitespace(unicodedata.normalize("NFKC", line)) for line in text.splitlines())
    entries = {(entry.label, entry.phone): entry for line in lines for entry in _parse_line(line)}

    require(len(entries) <= MAX_NAMES, _("每次最多 %(n)s 人，请分批登记。") % {"n": MAX_NAMES})
    for entry in entries.values():
        require_max_length(entry.name, LONGEST_NAME)
    return list(entries.values())


def _match_listed_name(entry: ListedName, namesakes: list[Person], preferred: Collection[Person]) -> ListedName:
    """Return the entry with its candidates, narrowed by its address, its telephone and the `preferred` people.

    A telephone or a preference that fits none of the namesakes is ignored. An address that fits none of them
    makes the entry a question about all the namesakes, even if there is only one.
    """
    if not namesakes:
        is_plausible = looks_like_full_name(entry.name) or may_be_personal_name(entry.name)
        return replace(entry, is_certain=is_plausible)

    fitting = namesakes
    if entry.address:
        # The address is the only step that can leave nobody.
        fitting = narrow_namesakes(fitting, entry.address)
        if not fitting:
            return replace(entry, candidates=tuple(namesakes), is_certain=False)
    if entry.phone and len(fitting) > 1:
        fitting = [person for person in fitting if person.phone == entry.phone] or fitting
    fitting = [person for person in fitting if person in preferred] or fitting

    return replace(entry, candidates=tuple(fitting), is_certain=len(fitting) == 1)


def match_name_list(
    text: str, viewer: Viewer, *, within: str, preferred: Collection[Person] = (), on: date | None = None
) -> list[ListedName]:
    """Match a list's names to the residents of a place; among namesakes, one of `preferred` is taken.

    A list of a past day `on` also matches those who moved away or died on that day or later.
    """
    entries = parse_name_list(text)
    name_keys = {build_name_key(entry.name) for entry in entries}
    day_before = None
    if on and on > date.min:  # `date.min` has no day before it
        day_before = on - timedelta(days=1)
    residents = list_current_residents(day_before)
    residents = residents.filter(place_path__startswith=within, name_key__in=name_keys)
    residents = residents.select_related("place__parent__parent__parent__parent").order_by("place_path", "pk")

    people_by_name = defaultdict(list)
    for person in dict.fromkeys([*gate.filter_visible(residents, viewer, "search"), *preferred]):
        people_by_name[person.name_key].append(person)

    matched = [_match_listed_name(entry, people_by_name[build_name_key(entry.name)], preferred) for entry in entries]
    return _ask_about_absent_namesakes(matched, viewer, within)


def _may_mean_absent_namesake(entry: ListedName) -> bool:
    """Return whether no resident has an entry's name, or none of them has the telephone that stands beside it."""
    if not entry.candidates:
        return True

    phones = {extract_phone_digits(person.phone) for person in entry.candidates}
    return bool(entry.phone) and extract_phone_digits(entry.phone) not in phones


def _ask_about_absent_namesakes(entries: list[ListedName], viewer: Viewer, within: str) -> list[ListedName]:
    """Return the entries, with a question for each that may mean somebody whom the search by name has missed.

    That search finds only the present names of the place's residents. It misses a person who has since been
    renamed, who has left, or who lives in another community.
    """
    # Each doubtful entry as a `PersonInRow`, the form in which the matcher for imported lists reads a person.
    rows_by_position = {}
    for position, entry in enumerate(entries):
        if _may_mean_absent_namesake(entry):
            doors = find_typed_doors(entry.address, within)
            rows_by_position[position] = build_pasted_person(entry.name, doors, entry.phone, within)
    former_namesakes = find_former_namesakes(list(rows_by_position.values()), viewer, within)

    checked_entries = list(entries)
    for position, former in zip(rows_by_position, former_namesakes, strict=True):
        renamed_residents = former.renamed  # they once had the entry's name, and can be chosen
        if renamed_residents or former.absence:
            entry = entries[position]
            candidates = (*entry.candidates, *renamed_residents)
            checked_entries[position] = replace(entry, candidates=candidates, is_certain=False, absence=former.absence)
    return checked_entries


class NameQuestions:
    """The fields with which a form asks about the doubtful names of a list, and their answers."""

    def __init__(
        self, form: forms.Form, entries: Sequence[ListedName], prefix: str = "who", *, residents_only: bool = False
    ) -> None:
        self.residents_only = residents_only
        self.form = form
        self.entries = entries
        self.prefix = prefix
        for entry in entries:
            if not entry.is_certain:
                form.fields[self._get_field_name(entry)] = self._build_field(entry)

    def _get_field_name(self, entry: ListedName) -> str:
        """Return a field name made from the entry, so that an answer stays with it when the list is edited."""
        digest = hashlib.sha256(f"{entry.label} {entry.phone}".encode()).hexdigest()
        return f"{self.prefix}-{digest[:12]}"

    def _build_field(self, entry: ListedName) -> forms.ChoiceField:
        choices = [
            (str(person.uuid), describe_person_among_namesakes(build_namesake_details(person)))
            for person in entry.candidates
        ]
        if choices:
            label = _("请选择“%(name)s”对应的居民")
            if not self.residents_only:
                choices.append((BY_NAME, _("以上都不是，仅登记姓名")))
        elif entry.absence:
            label = _("档案显示“%(name)s”%(absence)s，是否仍要登记？")
            choices = [(BY_NAME, _("是，仅登记姓名")), (SKIP, _("否，跳过"))]
        else:
            label = _("档案中没有“%(name)s”，请确认是否为姓名")
            choices = [(BY_NAME, _("是，仅登记姓名")), (SKIP, _("否，跳过"))]

        return forms.ChoiceField(
            label=label % {"name": entry.label, "absence": entry.absence},
            choices=choices,
            widget=forms.RadioSelect(attrs={"data-draft-skip": True}),
            error_messages={"required": _("请选择一项。")},
        )

    def find_field(self, entry: ListedName) -> forms.BoundField | None:
        """Return the question about an entry, or None if it needs none."""
        return None if entry.is_certain else self.form[self._get_field_name(entry)]

    @property
    def fields(self) -> list[forms.BoundField]:
        """Return all questions, in the order of the list."""
        return [field for entry in self.entries if (field := self.find_field(entry)) is not None]

    def list_people(self) -> list[tuple[ListedName, Person | None]]:
        """Return each entry of a valid form with the person meant, or None for a name that is not on the roll."""
        people = []
        for entry in self.entries:
            if entry.is_certain:
                person_meant = entry.candidates[0] if entry.candidates else None
                people.append((entry, person_meant))
                continue

            answer = self.form.cleaned_data[self._get_field_name(entry)]
            chosen = next((person for person in entry.candidates if str(person.uuid) == answer), None)
            if answer != SKIP:
                people.append((entry, chosen))

        return people
