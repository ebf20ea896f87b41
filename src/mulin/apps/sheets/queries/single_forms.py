"""Building the plan of a form for one person, household or record: a copy of the file for each.

A `CellFormatter` also holds the opened form and the plan being built. Such a form has single fields (blanks) rather
than a table, so each of `plan.rows` is one whole copy. `plan.blanks` has the values of the first copy, which the
preview shows. A copy may have a small table with a line for each member of the household.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from django.utils.translation import gettext as _

from mulin.apps.sheets.queries import row_subjects
from mulin.apps.sheets.queries.cell_formatting import CellFormatter
from mulin.apps.sheets.queries.form_loading import OpenForm
from mulin.apps.sheets.queries.initial_setup import find_printed_record_key
from mulin.apps.sheets.queries.plan import PlannedRow
from mulin.apps.sheets.queries.row_subjects import RowSubject
from mulin.apps.sheets.rules.setup import FACT, MEMBER
from mulin.core import gate
from mulin.core.exports.row_sources import RowSource
from mulin.core.parsing import parse_uuid
from mulin.core.people.facts import HouseholdRow
from mulin.core.people.models import Person
from mulin.core.refusals import Refusal, require

FOR_EACH = "for-each"  # the answer that a copy is wanted for everybody in the selection
RECORD = "record"  # the answer that holds a record's key
MOST_COPIES = 300
_MAX_QUOTED_LENGTH = 40  # characters of an unknown key that a refusal repeats


def find_resident_for_individual_form(opened: OpenForm) -> Person | None:
    """Return the resident that a one-person form is about, if chosen and visible to the viewer."""
    person_uuid = parse_uuid(opened.answers.get("person", ""))
    if person_uuid is None:
        return None

    people = Person.objects.filter(uuid=person_uuid, place_path__startswith=opened.place.path)
    return gate.filter_visible(people, opened.viewer, "read").select_related("place").first()


def _load_member_subjects(opened: OpenForm, households: list[HouseholdRow], *, log: bool) -> dict[Person, RowSubject]:
    """Return the values of every member of these households; there are none if the form has no table of members."""
    members = []
    if any(opened.setup.get(slot).source.startswith(MEMBER) for slot in opened.slots):
        members = [member for household in households for member in household.members]
    return dict(zip(members, row_subjects.load_member_rows(opened, members, log=log), strict=True))


def plan_forms_for_residents(formatter: CellFormatter, *, log: bool) -> None:
    """Plan a copy for the chosen resident, or for each one selected; a household's form is about its head.

    With `log`, the access to the residents' sensitive values is logged.
    """
    opened = formatter.opened
    plan = formatter.plan
    people = _select_people(formatter)
    households = row_subjects.group_by_household(opened, people)
    copy_count = len(households) if opened.setup.is_about_household else len(people)
    message = _("每次最多填写 %(most)s 份，当前为 %(n)s 份。请按网格或其他条件分批填写。")
    require(copy_count <= MOST_COPIES, message % {"most": MOST_COPIES, "n": copy_count})

    load_rows = row_subjects.load_household_rows if opened.setup.is_about_household else row_subjects.load_person_rows
    subjects = load_rows(opened, people, log=log)
    household_by_uuid = {member.uuid: household for household in households for member in household.members}
    subject_by_member = _load_member_subjects(opened, households, log=log)
    for subject in subjects:
        household = household_by_uuid[subject.people[0]]
        members = _list_members(opened, subject, household, subject_by_member)
        plan.rows += _plan_copies(formatter, subject, members)

        # `subject.people` are those whose data the copies disclose, which includes the members listed on them.
        member_uuids = [uuid for member in members for uuid in member.people]
        subject.people = tuple(dict.fromkeys((*subject.people, *member_uuids)))

    plan.blanks = plan.rows[0].cells  # `_select_people` refuses an empty selection
    plan.scope_description = plan.scope_description or subjects[0].label


def _select_people(formatter: CellFormatter) -> list[Person]:
    opened = formatter.opened
    if opened.answers.get(FOR_EACH) and opened.selection is not None:
        people, _undecided_people = formatter.plan.select_residents(opened)
        require(people, _("没有符合条件的居民，请修改筛选条件。"))
        return row_subjects.sort_in_roll_order(people)

    person = find_resident_for_individual_form(opened)
    if person is None:
        raise Refusal(_("请先选择居民。"))
    return [person]


def _is_subject_left_out_of_members(opened: OpenForm, household: HouseholdRow) -> bool:
    """Return whether the person whom a copy is about is named above its table of members, and so is not repeated."""
    setup = opened.setup
    # A household's form names its head, which it can only if the roll records one. Another form names its resident if
    # it has a field for the name.
    is_named_above = household.has_head if setup.is_about_household else setup.uses_source(FACT + "name")
    return is_named_above and not setup.lists_self


def _list_members(
    opened: OpenForm, subject: RowSubject, household: HouseholdRow, subject_by_person: dict[Person, RowSubject]
) -> list[RowSubject]:
    """Return the rows for a copy's small table of members, with their relations left empty where they are unknown."""
    members = [subject_by_person[person] for person in household.members if person in subject_by_person]
    if _is_subject_left_out_of_members(opened, household):
        members = [member for member in members if member.person != subject.person]

    # The roll knows only how members are related to the head (户主). A column such as "relation to the applicant" can
    # therefore be filled only if the applicant is the head: the head's son is not the son of the head's mother.
    asks_relation_to_head = any(
        "户主" in slot.label for slot in opened.slots if opened.setup.get(slot).source == MEMBER + "relation"
    )
    if asks_relation_to_head or subject.person == household.head:
        return members
    return [replace(member, values={**member.values, MEMBER + "relation": None}) for member in members]


def _plan_copies(formatter: CellFormatter, subject: RowSubject, members: Sequence[RowSubject]) -> list[PlannedRow]:
    """Return the copies for one person or household.

    The table of members has a fixed number of rows, and those who do not fit go onto a further copy. For example, five
    members on a form with three rows give two copies. Both have the same values outside that table.
    """
    opened = formatter.opened
    member_slots = [slot for slot in opened.slots if opened.setup.get(slot).source.startswith(MEMBER)]
    own_slots = [slot for slot in opened.slots if slot.writable and slot not in member_slots]
    own_cells = formatter.build_planned_row(subject, own_slots).cells
    members_per_copy = max((slot.line or 1 for slot in member_slots), default=1)

    copies = []
    for start in range(0, max(1, len(members)), members_per_copy):  # one copy even without members
        member_by_line = dict(enumerate(members[start : start + members_per_copy], start=1))
        cells = {
            slot.key: formatter.format_slot_value(member_by_line[slot.line or 1], slot)
            for slot in member_slots
            if (slot.line or 1) in member_by_line
        }
        copies.append(PlannedRow(subject, own_cells | cells))
    return copies


def plan_form_for_one_record(formatter: CellFormatter, record_type: RowSource) -> None:
    """Plan a form about one record, such as the reply to a hotline's ticket."""
    opened = formatter.opened
    key = opened.answers.get(RECORD) or find_printed_record_key(opened, record_type)
    require(key, _("请先填写该表对应的编号。"))
    records = row_subjects.load_non_resident_record_rows(opened, record_type, [key])
    require(records, _("未找到“%(key)s”，请核对编号。") % {"key": key[:_MAX_QUOTED_LENGTH]})

    record = records[-1]  # should several records have the key, the last one is used
    planned_row = formatter.build_planned_row(record, [slot for slot in opened.slots if slot.writable])
    formatter.plan.rows = [planned_row]
    formatter.plan.blanks = planned_row.cells
    formatter.plan.scope_description = planned_row.subject.label
