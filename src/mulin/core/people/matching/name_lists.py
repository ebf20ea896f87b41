"""A typed or pasted list of names in a form, and the questions that the form asks about it."""

from __future__ import annotations

import hashlib
from collections.abc import Collection, Sequence
from dataclasses import dataclass
from datetime import date

from django import forms
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.core.gate import Viewer
from mulin.core.people.forms.disambiguation import (
    MOST,
    find_chosen_person,
    list_person_choices,
)
from mulin.core.people.guests import LONGEST_NAME
from mulin.core.people.matching.lines import resolve_lines
from mulin.core.people.matching.reader import TypedName
from mulin.core.people.matching.remarks import list_line_remarks, report_remarks
from mulin.core.people.matching.resolver import Resolution, Scope
from mulin.core.people.models import Person
from mulin.core.people.queries import build_namesake_details
from mulin.core.refusals import Refusal, require, require_max_length

MAX_NAMES = 500
MAX_ROLL_NAMES = 2000  # of a meeting's roll or a sheet of signatures
BY_NAME = "name"
SKIP = "skip"


@dataclass
class ListedName:
    """One name of a list, with what stands beside it and the people whom it may mean.

    `is_certain` says that `candidates` holds the one person meant, or nobody because the roll has no such name.
    Otherwise `question` says why the user is asked.
    """

    name: str
    address: str = ""
    phone: str = ""
    subgroup: str = ""
    candidates: tuple[Person, ...] = ()
    is_certain: bool = True
    question: str = ""
    is_unit: bool = False
    is_unregistered: bool = False

    @property
    def label(self) -> str:
        """Return the name with the address that was written beside it."""
        return f"{self.name} {self.address}".strip()


def _build_listed_name(name: TypedName, resolution: Resolution) -> ListedName:
    mention = name.mention
    entry = ListedName(
        name=mention.name or mention.label or mention.card[:LONGEST_NAME] or _("未填写姓名"),
        address=mention.address if mention.name else "",
        phone=mention.phone,
        subgroup=name.subgroup,
        candidates=resolution.candidates[:MOST],
        is_certain=not resolution.is_question,
        question=resolution.question,
        is_unit=name.is_unit,
        is_unregistered=name.is_unregistered,
    )
    require_max_length(entry.name, LONGEST_NAME)
    return entry


def match_name_list(
    text: str,
    viewer: Viewer,
    *,
    within: str,
    preferred: Collection[Person] = (),
    on: date | None = None,
    most: int = MAX_NAMES,
    with_guests: bool = False,
    with_moved: bool = False,
) -> list[ListedName]:
    """Return whom a list's names mean in a place on a day, by default today, and show the user its remarks.

    A repeated entry counts once. `with_moved` adds those who lived here on the day and have moved since.
    """
    too_many = _("每次最多 %(n)s 人，请分批登记。") % {"n": most}
    lines = [line for line in text.splitlines() if line.strip()]
    require(len(lines) <= 2 * most, too_many)  # some may be headings

    scope = Scope(viewer, within, preferred, with_guests, lived_here_on=on if with_moved else None)
    resolved_lines = resolve_lines(lines, scope, on=on or timezone.localdate())
    entries = {}
    for line in resolved_lines:
        for name, resolution in line.list_answers():
            entry = _build_listed_name(name, resolution)
            entries[entry.label, entry.phone, entry.candidates, entry.question] = entry

    require(len(entries) <= most, too_many)
    report_remarks(list_line_remarks(line.typed for line in resolved_lines))
    return list(entries.values())


def build_candidate_choice(person: Person) -> tuple[str, str]:
    """Return a candidate's form value and text; to choose somebody who is shown as gone is also to confirm her."""
    return list_person_choices([build_namesake_details(person)])[0]


def find_chosen_candidate(answer: str, candidates: Sequence[Person]) -> Person | None:
    """Return the candidate whom a form value selects, or None."""
    return find_chosen_person(answer, [build_namesake_details(person) for person in candidates])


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
        choices = list_person_choices([build_namesake_details(person) for person in entry.candidates])
        if choices:
            label = _("请选择“%(name)s”对应的居民")
            if not self.residents_only:
                choices.append((BY_NAME, _("以上都不是，仅登记姓名")))
            if len(self.entries) > 1:
                choices.append((SKIP, _("不登记此人")))
        else:
            label = _("是否登记“%(name)s”？")
            choices = [(BY_NAME, _("是，仅登记姓名")), (SKIP, _("否，跳过"))]

        return forms.ChoiceField(
            label=label % {"name": entry.label},
            help_text=entry.question,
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
            chosen = find_chosen_candidate(answer, entry.candidates)
            if answer != SKIP:
                people.append((entry, chosen))

        return people


def ask_about_names(
    form: forms.Form, field_name: str, entries: Sequence[ListedName], *, residents_only: bool = False
) -> list[tuple[ListedName, Person | None]]:
    """Return the people of a list in a form that is already validated, or put its questions below it and refuse."""
    earlier_fields = list(form.fields)
    questions = NameQuestions(form, entries, residents_only=residents_only)
    fields_through_list = earlier_fields[: earlier_fields.index(field_name) + 1]
    form.order_fields([*fields_through_list, *(question.name for question in questions.fields)])

    for question in questions.fields:
        try:
            form.cleaned_data[question.name] = question.field.clean(question.data)
        except forms.ValidationError as error:
            raise Refusal(_("部分姓名需要确认，请在下方选择。")) from error

    people = questions.list_people()
    # Callers pass the cleaned data on to their actions.
    for question in questions.fields:
        form.cleaned_data.pop(question.name, None)
    return people


def resolve_resident_list(form: forms.Form, field_name: str, viewer: Viewer, *, on: date | None = None) -> list[Person]:
    """Return the residents whom a valid form's field lists; ask about doubtful names, and refuse unknown ones."""
    entries = match_name_list(form.cleaned_data.get(field_name, ""), viewer, within="", on=on, most=MAX_ROLL_NAMES)
    if not entries:
        return []

    unknown_names = _("、").join(entry.label for entry in entries if not entry.candidates)
    require(not unknown_names, _("未找到“%(text)s”。请核对姓名和门牌，或先新增居民。") % {"text": unknown_names})
    return [person for _entry, person in ask_about_names(form, field_name, entries, residents_only=True) if person]
