"""Actions that record a resident's personal details and identity number. They write no register entry."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import date, datetime

from django.utils.translation import gettext as _

from mulin.core.gate import Viewer
from mulin.core.parsing.identity_numbers import extract_birth_date, parse_identity_number
from mulin.core.people import encryption, facts, journal
from mulin.core.people.changes import reviews
from mulin.core.people.changes.households import require_no_other_head
from mulin.core.people.models import SENSITIVE, Edit, IdentityNumber, Person
from mulin.core.people.queries.identity_numbers import find_people_by_identity_numbers
from mulin.core.people.queries.personal_details import (
    clean_birth_date,
    clean_detail,
    clean_ethnicity,
    parse_sex_from_identity_number,
)
from mulin.core.people.rules.choices import HukouArea, Sex
from mulin.core.places.optimistic_locking import compute_row_fingerprint
from mulin.core.places.permission import require_permission_at
from mulin.core.places.queries import format_full_address
from mulin.core.refusals import Refusal

# Values of `right`: which is right where the identity number and the record disagree.
NUMBER = "number"
RECORD = "record"


class Disagreement(Refusal):
    """The identity number and the record differ in birth date or sex, and neither was chosen as right."""


def compute_personal_details_version(person: Person) -> str:
    """Return a fingerprint of a person's details, used to detect concurrent edits."""
    return compute_row_fingerprint(person, "birth_year", *facts.list_detail_columns())


def _lock_person(person: Person, by: Viewer, verb: str) -> Person:
    resident = Person.objects.select_for_update(no_key=True).filter(pk=person.pk).first()
    if resident is None:
        raise Refusal(_("该档案已合并或删除，请刷新页面。"))
    require_permission_at(by, verb, resident.place_path)
    return resident


def _describe_identity_number_conflicts(number: str, born: date | int | None, sex: str) -> list[str]:
    """Return a sentence for each conflict between an identity number and a birth date, year or sex."""
    date_in_number = extract_birth_date(number)
    conflicts = []
    if born not in {None, date_in_number, date_in_number.year}:
        conflicts.append(
            _("身份证号中的出生日期为 %(number)s，档案中为 %(record)s。") % {"number": date_in_number, "record": born}
        )
    if sex not in {"", parse_sex_from_identity_number(number)}:
        sex_labels = {"number": Sex(parse_sex_from_identity_number(number)).label, "record": Sex(sex).label}
        conflicts.append(_("身份证号中的性别为%(number)s，档案中为%(record)s。") % sex_labels)
    return conflicts


def _require_agreement_with_number(resident: Person, changed: list[str], stored_number: IdentityNumber) -> None:
    """Refuse a changed birth date or sex that contradicts the identity number, if that can be decrypted."""
    number = encryption.decrypt_identity_number(stored_number)
    if not number:
        return

    born = resident.birth_date if "birth_date" in changed else None
    sex = resident.sex if "sex" in changed else ""
    if _describe_identity_number_conflicts(number, born, sex):
        raise Disagreement(_("出生日期或性别与已登记的身份证号不一致，请核对。"))


def _apply_detail_values(resident: Person, values: Mapping[str, str | date | None], now: datetime) -> list[str]:
    """Set the detail values that differ on a resident, without saving; return their columns."""
    changed = [
        name for name in facts.list_detail_columns() if name in values and values[name] != getattr(resident, name)
    ]
    for name in changed:
        setattr(resident, name, values[name])

    # These two are called only to refuse an invalid value.
    if "birth_date" in changed:
        clean_birth_date(resident.birth_date, now)
    clean_ethnicity(resident.ethnicity)
    return changed


def update_personal_details(
    *,
    person: Person,
    values: Mapping[str, str | date | None],
    by: Viewer,
    now: datetime,
    on: date | None = None,
    despite_number: bool = False,
) -> Person:
    """Update the personal detail fields named in `values`; those that change in life hold from the day `on`.

    `Person.save` sets `birth_year` from a birth date, and leaves it as it is if the date is emptied. A new birth date
    or sex that contradicts the identity number is accepted only with `despite_number`.
    """
    # Older forms and callers send "rural" or "urban" as `hukou_kind`. These values now belong in `hukou_area`.
    if values.get("hukou_kind") in HukouArea.values:
        values = {**values, "hukou_kind": "", "hukou_area": values["hukou_kind"]}

    with journal.record_edit(Edit.Source.FORM, [person], by=by, now=now, on=on):
        resident = _lock_person(person, by, "people.edit")
        detail_facts = facts.list_detail_facts()
        for fact in detail_facts:
            if fact.verb and fact.column in values:
                require_permission_at(by, fact.verb, resident.place_path)

        changed = _apply_detail_values(resident, values, now)
        # Every detail is cleaned, which refuses an invalid choice in any of them. Only the changed ones are saved.
        for fact in detail_facts:
            setattr(resident, fact.column, clean_detail(fact, getattr(resident, fact.column)))

        if "relation" in changed:
            require_no_other_head(resident)

        stored_number = IdentityNumber.objects.filter(person=resident).first()
        if stored_number and not despite_number:
            _require_agreement_with_number(resident, changed, stored_number)

        resident.save(update_fields=changed)
        if "relation" in changed:
            # With no reasons, no review is opened; those that have lapsed are closed.
            reviews.review_households([resident.household_id], now, reasons=())
    return resident


def _require_number_not_registered(number: str, resident: Person, by: Viewer) -> None:
    """Refuse an identity number that is on another person's record."""
    holder_ids = find_people_by_identity_numbers([number], viewer=by).get(number, [])
    other_ids = [person_id for person_id in holder_ids if person_id != resident.pk]
    other = Person.objects.filter(pk__in=other_ids).select_related("place").order_by("pk").first()
    if other:
        message = _("该身份证号已登记在%(name)s（%(home)s）名下。如为同一人，请合并档案；否则请核对号码。")
        raise Refusal(message % {"name": other.name, "home": format_full_address(other.place)})


def set_identity_number(*, person: Person, number: str, by: Viewer, now: datetime, right: str = "") -> list[str]:
    """Record or replace a person's identity number, and fill in a missing birth date and sex from it.

    Where the two disagree, `right` says which is right: `NUMBER` or `RECORD`. Returns the columns that were set.
    """
    with journal.record_edit(Edit.Source.FORM, [person], by=by, now=now):
        resident = _lock_person(person, by, SENSITIVE)
        clean_number = parse_identity_number(number)
        born = clean_birth_date(extract_birth_date(clean_number), now)
        sex = parse_sex_from_identity_number(clean_number)
        _require_number_not_registered(clean_number, resident, by)

        recorded_birth = resident.birth_date or resident.birth_year
        conflicts = _describe_identity_number_conflicts(clean_number, recorded_birth, resident.sex)
        if conflicts and right not in {NUMBER, RECORD}:
            raise Disagreement(" ".join(conflicts))

        set_columns = []
        trusts_number = right == NUMBER
        birth_conflicts = _describe_identity_number_conflicts(clean_number, recorded_birth, sex="")
        takes_birth_date = trusts_number or not birth_conflicts
        takes_sex = trusts_number or not resident.sex
        if takes_birth_date and resident.birth_date != born:
            resident.birth_date = born
            set_columns.append("birth_date")
        if takes_sex and resident.sex != sex:
            resident.sex = sex
            set_columns.append("sex")
        resident.save(update_fields=set_columns)

        # A new row: a restore then knows that the old number was removed.
        IdentityNumber.objects.filter(person=resident).delete()
        identity_number = IdentityNumber(person=resident, recorded_at=now, recorded_by=by.ref)
        encryption.encrypt_identity_number(identity_number, clean_number).save()
    return set_columns


def remove_identity_number(*, person: Person, by: Viewer, now: datetime) -> None:
    """Delete a person's identity number, also from records merged into theirs; birth date and sex stay."""
    with journal.record_edit(Edit.Source.FORM, [person], by=by, now=now):
        resident = _lock_person(person, by, SENSITIVE)
        IdentityNumber.objects.filter(person__in=[resident, *Person.records.filter(merged_into=resident)]).delete()
