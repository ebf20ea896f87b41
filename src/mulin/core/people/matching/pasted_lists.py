"""Comparison of a pasted chat sign-up list (接龙) with a stored list: new, known and vanished lines.

A "party" is the people whom one line signs up. `entry.party` is what the line's text says about them:

- `words` are the line's names. "岁月静好 张三 3-201 2人" has the word 张三, the `door` "3-201" and the `size` 2.
- `names` is empty unless the line has at least two names, as "张三、李四 3-201" does.
- `for_another` is set by wording such as 替我妈报名 (signing up my mother), and `doubt` is a reason to ask the worker.
- `withdrawn` is set by wording that calls a sign-up off, such as 请假 (excused). Such a line always has a `doubt`.

A line's `LineMatch` has the `resident` whom it certainly means, if any, and the `candidates` whom it may mean.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import date
from typing import Any, NamedTuple, Protocol

from django.utils import timezone
from django.utils.crypto import salted_hmac
from django.utils.translation import gettext as _

from mulin.core.gate import Viewer
from mulin.core.parsing.sign_up_lines import parse_sign_up_line
from mulin.core.parsing.sign_up_lists import SignUpLine, parse_sign_up_list
from mulin.core.people.guests import LONGEST_NAME, GuestDetails
from mulin.core.people.matching.name_lists import (
    build_candidate_choice,
    find_chosen_candidate,
)
from mulin.core.people.matching.remarks import describe_remarks
from mulin.core.people.matching.resolver import Scope
from mulin.core.people.matching.sign_ups import LineMatch, match_sign_up_lines
from mulin.core.people.models import Person
from mulin.core.places.normalization import build_name_key

GUEST = "guest"
SKIP = "skip"
ALL_NAMED = "all"
_ORGANISERS = ("社工", "网格员", "居委", "村委", "社区")
_LONGEST_GUEST_NAME = LONGEST_NAME - 20  # leaves room for a suffix, as in the name of a guest's companion
_LINE_KEY_LENGTH = 32  # of the `line_key` columns


class SignUpListMember(NamedTuple):
    """A current or former member of a sign-up list; `line_key` is set only if added from a pasted line."""

    person: Person | None
    name: str
    line_key: str
    active: bool = True


class PasteTarget(Protocol):
    """A sign-up list that can be filled from a pasted chat list (接龙)."""

    @property
    def place_path(self) -> str:
        """The path of the place whose residents the pasted lines are matched to."""

    def list_members(self) -> Sequence[SignUpListMember]:
        """Return the current and former members of the list."""

    def add_party(self, party: Sequence[Person | GuestDetails], line_key: str, options: Mapping[str, Any]) -> None:
        """Append one pasted line's people to the list; `options` are the form's cleaned fields."""

    def remove_party(self, line_key: str) -> None:
        """Remove one pasted line's people from the list."""


@dataclass(frozen=True)
class NewPastedLine:
    """A pasted sign-up line not yet on the list; `answer` is preselected, or empty if the worker must choose."""

    position: int
    key: str
    entry: SignUpLine
    match: LineMatch
    answer: str
    remark: str = ""
    may_be_void: bool = False  # it may be no sign-up, or a second one of the same person

    @property
    def guest_name(self) -> str:
        """The name to store if the line is a guest: as written, plus the door to tell namesakes apart."""
        party = self.entry.party
        name = " ".join(party.words) or self.entry.text
        door = party.door if party.words else ""
        return f"{name} {door}".strip()[:_LONGEST_GUEST_NAME]

    @property
    def names(self) -> tuple[str, ...]:
        """The names on a line that has several."""
        return self.entry.party.names

    def _list_chosen_people(self, answer: str, size: int) -> list[Person | GuestDetails]:
        """Return the people for the worker's answer: `ALL_NAMED`, a candidate's uuid, or anything else for a guest."""
        if answer == ALL_NAMED:
            return list(self.match.everybody) or [self._build_guest_from_whole_line()]

        if resident := find_chosen_candidate(answer, self.match.candidates):
            return [resident]

        # "张三 李四 3-201" is one guest's name, unless the worker confirmed a head count (`size`) above 1.
        # Then 张三 is chosen here, and `build_party` adds 李四.
        is_party_of_named_guests = self.names and size > 1
        if is_party_of_named_guests:
            return [self._build_first_named_guest()]
        return [self._build_guest_from_whole_line()]

    def _build_guest_from_whole_line(self) -> GuestDetails:
        return GuestDetails(self.guest_name, self.entry.party.phone)

    def _build_first_named_guest(self) -> GuestDetails:
        """Return the first of several named guests, who gets the line's door and telephone: "张三 3-201"."""
        written = self.entry.party
        return GuestDetails(f"{self.names[0]} {written.door}".strip(), written.phone)

    def _list_names_besides(self, people: Sequence[Person | GuestDetails]) -> list[str]:
        # A guest's name may end in the door, as in "张三 3-201", while `self.names` has only 张三.
        name_keys = set()
        for person in people:
            name_without_door, _space, _door = person.name.partition(" ")
            name_keys.add(build_name_key(name_without_door))
        return [name for name in self.names if build_name_key(name) not in name_keys]

    def build_party(self, answer: str, size: int) -> list[Person | GuestDetails]:
        """Return the people a pasted line signs up: the worker's choice, then other names, then companions."""
        party = self._list_chosen_people(answer, size)

        other_names = self._list_names_besides(party)
        free_places = max(size - len(party), 0)
        party += [GuestDetails(name) for name in other_names[:free_places]]

        companion_count = size - len(party)
        companions = [GuestDetails(f"{party[0].name}的同行人{number}") for number in range(1, companion_count + 1)]
        return party + companions


@dataclass(frozen=True)
class PastePlan:
    """The changes that pasting would make to a sign-up list."""

    new: list[NewPastedLine]
    # The lines that were pasted before, each with whether its people are still on the list.
    earlier_lines: list[tuple[SignUpLine, bool]]
    vanished_names: dict[str, str]  # by line key, the names of the listed people whose line is missing from this paste
    other: tuple[str, ...]  # the pasted lines that are no sign-ups: headings, examples and empty numbers
    withdrawn: dict[str, str] = field(default_factory=dict)  # like `vanished_names`, for those who wrote 请假 (excused)
    lines: dict[str, SignUpLine] = field(default_factory=dict)  # every line of this paste, by its key


class _Preselection(NamedTuple):
    """The choice preselected for a pasted line, a remark, and whether it may not be a real sign-up.

    `answer` is a resident's uuid, `ALL_NAMED`, `GUEST` or `SKIP`, or "" if the worker has to choose.
    """

    answer: str
    remark: str
    may_be_void: bool


def _hash_pasted_lines(entries: Sequence[SignUpLine]) -> list[str]:
    """Return a keyed hash of each line's text; line numbers are ignored, as they shift when one is deleted.

    Lines with the same text are counted, so that each gets a key of its own.
    """
    seen: Counter[str] = Counter()
    keys = []
    for entry in entries:
        words = "".join(entry.text.split()).casefold()
        seen[words] += 1
        digest = salted_hmac("pasted line", f"{seen[words]} {words}", algorithm="sha256").hexdigest()
        keys.append(digest[:_LINE_KEY_LENGTH])
    return keys


def _describe_sign_up_doubt(entry: SignUpLine, *, numbered: bool) -> str:
    """Return why a pasted line may not be a sign-up for this list, or ""."""
    if entry.begins_list:
        return _("序号从此处重新开始。如以下是其他活动的名单，请在“修改粘贴的内容”中删除。") + entry.party.doubt
    if entry.party.doubt:
        return entry.party.doubt
    if numbered and entry.number is None:
        return _("该行没有序号，可能不是报名信息。")
    return ""


def _preselect_choice_for_pasted_line(
    entry: SignUpLine,
    match: LineMatch,
    *,
    numbered: bool,
    listed_people: set[Person],
    listed_name_keys: set[str],
    viewer: Viewer,
) -> _Preselection:
    """Preselect the choice for a pasted line, given who is on the list already."""
    written = entry.party
    name = build_name_key("".join(written.words))
    names_organiser = any(word and word in name for word in (build_name_key(viewer.name), *_ORGANISERS))

    if entry.number == 1 and names_organiser and not written.door:
        return _Preselection(answer=SKIP, remark=_("可能是接龙发起人。"), may_be_void=True)
    if doubt := _describe_sign_up_doubt(entry, numbered=numbered):
        return _Preselection(answer="", remark=doubt, may_be_void=True)
    if match.resident in listed_people:
        return _Preselection(answer=SKIP, remark=_("该居民已在名单中，或与上文重复。"), may_be_void=True)

    if match.resident:
        return _Preselection(answer=build_candidate_choice(match.resident)[0], remark="", may_be_void=False)

    repeats_somebody = any(build_name_key(member.name) in listed_name_keys for member in match.everybody)
    if repeats_somebody or _is_guest_name_listed(name, written.door, match, listed_name_keys):
        return _Preselection(answer="", remark=_("已有同名人员报名。"), may_be_void=True)

    answer = ALL_NAMED if match.everybody else GUEST
    return _Preselection(answer="" if match.question else answer, remark=match.question, may_be_void=False)


def _is_guest_name_listed(name: str, door: str, match: LineMatch, listed_name_keys: set[str]) -> bool:
    """Return whether the list already has the name on a line that was not matched to a resident.

    A guest is listed under the name and any door, such as "张三" or "张三 3-201". A name key has no spaces, so the
    second is found as `name + door`.
    """
    if not name:
        return False
    if build_name_key(name + door) in listed_name_keys:
        return True

    # A line with `candidates` may mean a resident, and already has a `match.question` for the worker.
    is_plainly_guest = not match.candidates
    return is_plainly_guest and name in listed_name_keys


def _could_line_mean_list_member(member: SignUpListMember, entry: SignUpLine, match: LineMatch) -> bool:
    """Return whether a pasted line may refer to this member of the sign-up list."""
    words = {build_name_key(word) for word in entry.party.words}
    named = [person for person in match.candidates if person.name_key in words]
    likely_people = named or match.candidates
    if member.person in likely_people:
        return True

    name_words = member.name.split()  # a guest's name may be followed by a door
    return bool(name_words) and build_name_key(name_words[0]) in words


def _is_line_for_same_people(members: Sequence[SignUpListMember], entry: SignUpLine, match: LineMatch) -> bool:
    """Return whether an edited line, say with a telephone added, still means exactly these listed members.

    An edit is accepted without asking the worker, so the answer is False whenever the line leaves any doubt.
    """
    written = entry.party
    first_member = members[0]
    has_several_names_and_no_resident = written.names and not match.resident
    is_unclear = written.doubt or written.for_another or has_several_names_and_no_resident
    if is_unclear or written.size != len(members):
        return False
    if match.resident:
        return match.resident == first_member.person
    if match.candidates:  # it may mean one of these residents, which only the worker can decide
        return False
    return _is_line_for_same_guest(first_member, entry)


def _is_line_for_same_guest(guest: SignUpListMember, entry: SignUpLine) -> bool:
    written = entry.party
    # Another telephone number suggests another guest of the same name.
    stored_phone = guest.person.phone if guest.person else ""
    if written.phone and stored_phone and written.phone != stored_phone:
        return False

    # A guest's stored name is the words and the door of the earlier line (see `guest_name`), so parsing it recovers
    # both. The words must be the same; a door may have been added, but not changed.
    if build_name_key(guest.name) == build_name_key("".join(written.words) + written.door):
        return True
    earlier = parse_sign_up_line(guest.name)
    return bool(written.words) and written.words == earlier.words and earlier.door in {"", written.door}


def _join_member_names(party: Sequence[SignUpListMember]) -> str:
    return _("、").join(member.name for member in party)


def _find_withdrawn_parties(
    parties: Mapping[str, Sequence[SignUpListMember]], new_lines: Sequence[NewPastedLine], skipped: Collection[str]
) -> dict[str, str]:
    """Return, by line key, the names of the parties whose sign-up one of the new lines may call off."""
    withdrawals = [line for line in new_lines if line.entry.party.withdrawn and line.key not in skipped]
    return {
        key: _join_member_names(party)
        for key, party in parties.items()
        if any(_could_line_mean_list_member(party[0], line.entry, line.match) for line in withdrawals)
    }


def _group_active_members_by_line_key(members: Sequence[SignUpListMember]) -> dict[str, list[SignUpListMember]]:
    parties: dict[str, list[SignUpListMember]] = {}
    for member in members:
        if member.active and member.line_key:
            parties.setdefault(member.line_key, []).append(member)
    return parties


def _find_edited_lines(
    entries: Sequence[SignUpLine], matches: Mapping[int, LineMatch], vanished: Mapping[str, list[SignUpListMember]]
) -> dict[int, str]:
    """Return, by position, the key of the vanished line of which a seemingly new line is only an edit."""
    unclaimed_keys = list(vanished)
    old_keys = {}
    for position, match in matches.items():
        for key in unclaimed_keys:
            if _is_line_for_same_people(vanished[key], entries[position], match):
                old_keys[position] = key
                unclaimed_keys.remove(key)
                break
    return old_keys


def _preselect_for_possible_rewording(
    entry: SignUpLine, match: LineMatch, vanished_first_members: Sequence[SignUpListMember]
) -> _Preselection | None:
    """Leave the choice to the worker if a new line may be a rewording of one that has vanished; else return None.

    Rewordings that leave no doubt were already recognised by `_find_edited_lines`, and do not count as new lines.
    """
    if entry.party.withdrawn:  # a line that calls a sign-up off cannot take that sign-up's place
        return None
    if not any(_could_line_mean_list_member(member, entry, match) for member in vanished_first_members):
        return None
    remark = _("该行可能由原报名修改而来。如以此行为准，请同时在下方勾选取消原报名。")
    return _Preselection(answer="", remark=remark, may_be_void=True)


def _build_new_lines(
    entries: Sequence[SignUpLine],
    keys: Sequence[str],
    matches: Mapping[int, LineMatch],
    *,
    staying: Sequence[SignUpListMember],
    vanished_first_members: Sequence[SignUpListMember],
    skipped: Collection[str],
    viewer: Viewer,
) -> list[NewPastedLine]:
    """Preselect a choice for each new line of a paste.

    `entries` and `keys` cover the whole paste, and `matches` has the new lines by their position in it. `staying` are
    the listed members except those whose line has vanished from the paste.
    """
    listed_people = {member.person for member in staying if member.person}
    listed_name_keys = {build_name_key(member.name) for member in staying}
    numbered = any(entry.number is not None for entry in entries)

    new_lines = []
    for position, match in matches.items():
        entry = entries[position]
        key = keys[position]
        if key in skipped:
            choice = _Preselection(answer=SKIP, remark=_("上次已选择“不加入”。"), may_be_void=True)
        elif rewording_choice := _preselect_for_possible_rewording(entry, match, vanished_first_members):
            choice = rewording_choice
        else:
            choice = _preselect_choice_for_pasted_line(
                entry,
                match,
                numbered=numbered,
                listed_people=listed_people,
                listed_name_keys=listed_name_keys,
                viewer=viewer,
            )

        remark = f"{choice.remark} {describe_remarks(match.remarks)}".strip()
        new_line = NewPastedLine(
            position, key, entry, match, answer=choice.answer, remark=remark, may_be_void=choice.may_be_void
        )
        new_lines.append(new_line)

        # Count this line's person as listed, so that a later line for the same person is noticed as a repeat.
        if new_line.answer != SKIP:
            if match.resident or new_line.answer == ALL_NAMED:
                listed_people.update(match.candidates)
                listed_name_keys.update(map(build_name_key, entry.party.words))
            else:
                listed_name_keys.add(build_name_key(new_line.guest_name))
    return new_lines


def _identify_pasted_lines(
    entries: Sequence[SignUpLine], matches: Sequence[LineMatch], members: Sequence[SignUpListMember]
) -> tuple[list[str], dict[int, LineMatch]]:
    """Return the key of every line, in order, and the matches of the new lines by their position.

    A line's key is a hash of its text, and each member stores the key of the line that added them. A line is new if no
    member, current or former, has its key. The exception is an edited line: its hash has changed, but it gets its old
    key back and so keeps its place on the list.
    """
    keys = _hash_pasted_lines(entries)
    stored_keys = {member.line_key for member in members}
    new_matches = {position: match for position, match in enumerate(matches) if keys[position] not in stored_keys}

    listed_parties = _group_active_members_by_line_key(members)
    parties_without_line = {key: party for key, party in listed_parties.items() if key not in keys}
    for position, old_key in _find_edited_lines(entries, new_matches, parties_without_line).items():
        keys[position] = old_key
        del new_matches[position]
    return keys, new_matches


def _adopt_party(entry: SignUpLine, match: LineMatch) -> SignUpLine:
    """Return a line with the reader's party in place of the one that its form alone suggested."""
    is_bare_resident = match.resident is not None and entry.text == match.resident.name
    doubt = entry.party.doubt if entry.may_be_note and not is_bare_resident else match.party.doubt
    return replace(entry, party=replace(match.party, doubt=doubt))


def plan_pasted_signups(
    text: str, target: PasteTarget, viewer: Viewer, skipped: Collection[str] = (), *, on: date | None = None
) -> PastePlan:
    """Compare a pasted chat sign-up list with the stored one; `skipped` are the keys of lines left out before.

    Names and doors are read as they were on the list's day, `on`.
    """
    pasted = parse_sign_up_list(text)
    members = target.list_members()
    texts = [entry.text for entry in pasted.entries]
    matches = match_sign_up_lines(texts, Scope(viewer, target.place_path), on=on or timezone.localdate())
    entries = list(map(_adopt_party, pasted.entries, matches, strict=True))
    keys, new_matches = _identify_pasted_lines(entries, matches, members)

    listed_parties = _group_active_members_by_line_key(members)
    vanished = {key: party for key, party in listed_parties.items() if key not in keys}

    new_lines = _build_new_lines(
        entries,
        keys,
        new_matches,
        staying=[member for member in members if member.active and member.line_key not in vanished],
        vanished_first_members=[party[0] for party in vanished.values()],
        skipped=skipped,
        viewer=viewer,
    )

    earlier_lines = []
    for position, entry in enumerate(entries):
        if position not in new_matches:
            is_still_listed = keys[position] in listed_parties
            earlier_lines.append((entry, is_still_listed))

    # A party whose line has vanished is offered for removal anyway, so only the others can count as withdrawn.
    parties_with_line = {key: party for key, party in listed_parties.items() if key not in vanished}
    return PastePlan(
        new=new_lines,
        earlier_lines=earlier_lines,
        vanished_names={key: _join_member_names(party) for key, party in vanished.items()},
        other=pasted.other,
        lines=dict(zip(keys, entries, strict=True)),
        withdrawn=_find_withdrawn_parties(parties_with_line, new_lines, skipped),
    )
