"""An in-memory index of registered residents, for matching import rows to people."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping

from django.utils.translation import gettext as _

from mulin.core.imports.roll.person_columns import PersonRowParser
from mulin.core.imports.row_numbers import compare_names_by_number, find_row_numbers
from mulin.core.people.matching.candidates import CandidateIndex
from mulin.core.people.matching.decision import is_institution_phone, match_row_to_person
from mulin.core.people.matching.evidence import NO_DOCUMENTS, Documents, MatchDoubt, MatchResult
from mulin.core.people.matching.registered_people import (
    COLUMNS,
    build_registered_person,
    list_former_entries,
    list_merged_entries,
    select_people_ever_named,
)
from mulin.core.people.matching.rows import ImportedListIndex, PersonInRow, RegisteredPerson
from mulin.core.people.models import Departure, Person
from mulin.core.people.queries.sensitive_reads import split_into_batches
from mulin.core.people.rules import phone as phones

_NAME_POSITION = COLUMNS.index("name")
_MAX_CANDIDATES_SHOWN = 5


class ResidentIndex:
    """An index of all registered residents, searched by the details in an import row."""

    def __init__(self, listed: ImportedListIndex) -> None:
        self._listed = listed
        self._candidates = CandidateIndex(listed)
        self._names: dict[int, str] = {}  # where a name is written otherwise than it is compared
        self._records: dict[int, RegisteredPerson] = {}

        names_by_phone: dict[str, list[str]] = defaultdict(list)
        for values in Person.objects.order_by("pk").values_list(*COLUMNS).iterator(chunk_size=5000):
            person = build_registered_person(values)
            self.add_resident(person)
            self._records[person.pk] = person
            if person.phone:
                names_by_phone[person.phone].append(person.name)
            written_name = values[_NAME_POSITION]
            if written_name != person.name:
                self._names[person.pk] = written_name

        self._shared_phones = {phone for phone, names in names_by_phone.items() if is_institution_phone(names)}

        # A list may still use old details, so those are indexed too, under the primary key of the present record.
        # A merged entry has the details of a duplicate record, which only `Person.records` still returns. A former
        # entry has a resident's earlier name, door or birth year.
        for entry in (*list_merged_entries(Person.records.all()), *list_former_entries(Person.objects.all())):
            self.add_resident(entry)

    def get_surviving_record(self, person: RegisteredPerson) -> RegisteredPerson:
        """Return the present record of a resident, who may have been found through a merged or former one."""
        return self._records.get(person.pk, person)

    def add_resident(self, person: RegisteredPerson) -> None:
        """Add a resident to the index."""
        self._candidates.add(person)

    def find_ids_by_name(self, names: Collection[str]) -> list[int]:
        """Return the primary keys of everybody with one of the given normalised names."""
        batches = split_into_batches(sorted(names))
        return [pk for batch in batches for pk in select_people_ever_named(batch).values_list("pk", flat=True)]

    def match_row(
        self, row: PersonInRow, *, has_left: bool = False, documents: Documents = NO_DOCUMENTS
    ) -> MatchResult:
        """Match a row to a resident; if the row says that the person has left, departed residents match too."""
        if row.phone in self._shared_phones:
            row = row._replace(shared_phone=True)
        if has_left:
            row = row._replace(has_left=True)
        return match_row_to_person(row, self._candidates.list_candidates(row), self._listed, documents)

    def list_records(self, person_ids: Iterable[int]) -> list[RegisteredPerson]:
        """Return the present records of those of some people who are residents."""
        return [self._records[person_id] for person_id in person_ids if person_id in self._records]

    def find_foreign_numbers(self, listed: Mapping[str, Mapping[str, str]]) -> set[str]:
        """Return the row numbers not to be matched to stored residents, as they seem to be from another list.

        Many lists just number their rows 1, 2, 3, so number 7 in this list need not be the resident stored under 7.
        The names under the numbers that both have show whether it is the same numbering.

        `listed` holds names by community path and row number. The result's numbers have the form `path#number`.
        """
        foreign_numbers: set[str] = set()
        for path, names in listed.items():
            listed_names = {f"{path}#{number}": names[number] for number in find_row_numbers(names)}
            stored_names = self._find_stored_names(listed_names)

            agreement = compare_names_by_number(listed_names, stored_names)
            has_single_comparison = agreement.same == 1 and agreement.different == 0
            if agreement.is_another_list:
                # At least half of the compared names differ, so none of this community's row numbers is used.
                foreign_numbers.update(listed_names.keys())
            elif has_single_comparison:
                # One name may agree by chance, so that number is not trusted. The other numbers belong to no resident
                # yet and cannot cause a wrong match, so they are kept.
                foreign_numbers.update(stored_names.keys())

        return foreign_numbers

    def _find_stored_names(self, listed_names: Mapping[str, str]) -> dict[str, str]:
        """Return the name stored under each listed number that is in use; of several, the listed name is preferred."""
        stored_names: dict[str, str] = {}
        for number, name in listed_names.items():
            holders = self._candidates.list_by_number(number)
            if holders:
                has_same_name = any(person.name == name for person in holders)
                stored_names[number] = name if has_same_name else holders[0].name
        return stored_names

    def has_only_unlisted_residents(self, path: str) -> bool:
        """Return whether a door already had residents and none of them appears in the list."""
        # People whom this import will register have negative keys.
        residents = [person for person in self._candidates.list_at_door(path) if person.pk > 0 and not person.left]
        return bool(residents) and not any(map(self._listed.has_name, residents))

    def get_display_name(self, person: RegisteredPerson) -> str:
        """Return a resident's name as written, rather than normalised."""
        return self._names.get(person.pk, person.name)

    def format_match_question(self, answer: MatchResult, name: str, reader: PersonRowParser) -> str:
        """Format the message that asks the user to settle an uncertain match, and says how to answer.

        `answer.ask` holds the candidates, and `answer.why` the reason for the doubt, which is always set with them.
        The user answers by typing 是 or 不是 in the list's 同一位 (same person) column and uploading it again.
        """
        shown_candidates = answer.ask[:_MAX_CANDIDATES_SHOWN]
        descriptions = _("；").join(self._describe_candidate(person, reader) for person in shown_candidates)
        params = {"name": name, "who": descriptions}
        # The user answered 不是 about one candidate, but the row fits another, about whom they were not asked.
        if answer.why is MatchDoubt.UNASKED:
            message = _(
                "本行填了“不是”，但与已登记的%(who)s一致。如为同一人，请改填“是”；如确为另一人，请在“居民档案”中登记。"
            )
            return message % params

        if len(answer.ask) > 1:
            text = _(
                "无法确定是哪位%(name)s，已登记的有：%(who)s。请填写出生年份、门牌或电话；如都不是，"
                "请在“同一人”列填“不是”。"
            )
            return text % params

        candidate = answer.ask[0]
        # A user who may not edit the candidate's record learns only that they left, not that they died.
        may_edit_candidate = reader.may_edit_at(self.get_surviving_record(candidate).path)
        deaths = Departure.objects.filter(person=candidate.pk, died=True)
        if answer.why is MatchDoubt.LEFT and may_edit_candidate and deaths.exists():
            text = _(
                "%(who)s已登记为去世，请删除此行。如为另一人，请在“同一人”列填“不是”；如登记有误，请在档案中撤销。"
            )
            return text % params

        texts_by_doubt = {
            MatchDoubt.SEVERAL: _("已有%(who)s的档案。"),
            MatchDoubt.MOVED: _("已有%(who)s的档案，但门牌不同。"),
            MatchDoubt.PHONE: _("已有%(who)s的档案，但电话不同。"),
            MatchDoubt.YEAR: _("已有%(who)s的档案，但出生年份不同。"),
            MatchDoubt.RENAMED: _("此处已登记%(who)s，仅姓名不同。"),
            MatchDoubt.NUMBER: _("该编号属于%(who)s。"),
            MatchDoubt.LEFT: _("%(who)s已登记为离开。"),
            MatchDoubt.ELSEWHERE: _("其他社区已登记%(who)s，电话或出生日期相同。"),
        }
        is_from_earlier_row = candidate.pk < 0  # people whom this import will register have negative keys
        doubt_text = texts_by_doubt[answer.why or MatchDoubt.MOVED]  # the fallback is only for the type checker
        if is_from_earlier_row:
            doubt_text = _("前面的行中已有%(who)s。")

        advice = _("%(asked)s如为同一人，请在“同一人”列填“是”，将按名单更新；如为另一人，请填“不是”。")
        return advice % {"asked": doubt_text % params}

    def _describe_candidate(self, person: RegisteredPerson, reader: PersonRowParser) -> str:
        """Describe a resident by name, with door, birth year and masked phone if the user may see them."""
        name = self.get_display_name(person)
        if person.is_former_entry:
            person = self.get_surviving_record(person)
        if not reader.may_edit_at(person.path):
            return name

        place = reader.place_index.by_path.get(person.path)
        birth_text = _("%(year)s 年生") % {"year": person.year} if person.year else ""
        details = [place.title if place else "", birth_text, phones.mask_phone(person.phone)]
        details_text = _("，").join(detail for detail in details if detail)
        return f"{name}（{details_text}）"
