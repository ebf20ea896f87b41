"""Actions that record a resident's personal details and identity number. They write no register entry."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import date, datetime

from django.db import transaction
from django.utils.translation import gettext as _

from mulin.core.gate import Viewer
from mulin.core.parsing.identity_numbers import extract_birth_date, parse_identity_number
from mulin.core.people import encryption, facts, former_values, reviews
from mulin.core.people.choices import HukouArea, Sex
from mulin.core.people.identity_numbers import find_people_by_identity_numbers
from mulin.core.people.models import SENSITIVE, IdentityNumber, Person
from mulin.core.people.personal_details import (
    clean_birth_date,
    clean_detail,
    clean_ethnicity,
    parse_sex_from_identity_number,
)
from mulin.core.places.optimistic_locking import compute_row_fingerprint
from mulin.core.places.permission import require_permission_at
from mulin.core.places.queries import format_full_address
from mulin.core.refusals import Changed, Refusal

# which of the two is right where they disagree
NUMBER = "number"
RECORD = "record"


class Disagreement(Refusal):
    """The identity number and the record differ in birth date or sex, and neither was chosen as right."""


def compute_personal_details_version(person: Person) -> str:
    """Return a fingerprint of a person's details, used to detect concurrent edits."""
    return compute_row_fingerprint(person, "birth_year", *facts.list_detail_columns())


def _lock_person(person: Person, by: Viewer, verb: str) -> Person:
    row = Person.objects.select_for_update(no_key=True).filter(pk=person.pk).first()
    if row is None:
        raise Refusal(_("该档案已合并或删除，请刷新页面。"))
    require_permission_at(by, verb, row.place_path)
    return row


def _describe_identity_number_conflicts(number: str, born: date | int | None, sex: str) -> list[str]:
    """Return a sentence for each conflict between an identity number and a birth date, year or sex."""
    day = extract_birth_date(number)
    said = []
    if born not in {None, day, day.year}:
        said.append(_("身份证号中的出生日期为 %(number)s，档案中为 %(record)s。") % {"number": day, "record": born})
    if sex not in {"", parse_sex_from_identity_number(number)}:
        both = {"number": Sex(parse_sex_from_identity_number(number)).label, "record": Sex(sex).label}
        said.append(_("身份证号中的性别为%(number)s，档案中为%(record)s。") % both)
    return said


def update_personal_details(
    *,
    person: Person,
    values: Mapping[str, str | date | None],
    by: Viewer,
    now: datetime,
    based_on: str = "",
    despite_number: bool = False,
) -> Person:
    """Update the personal detail fields named in `values`; without a birth date, the birth year stays.

    A new birth date or sex that contradicts the identity number is accepted only with `despite_number`.
    """
    if values.get("hukou_kind") in HukouArea.values:  # as older forms and callers send it
        values = {**values, "hukou_kind": "", "hukou_area": values["hukou_kind"]}

    with transaction.atomic():
        row = _lock_person(person, by, "people.edit")
        details = facts.list_detail_facts()
        for fact in details:
            if fact.verb and fact.column in values:
                require_permission_at(by, fact.verb, row.place_path)
        if based_on and compute_personal_details_version(row) != based_on:
            raise Changed(_("该档案已被他人修改。您填写的内容已保留，请核对最新内容后重新保存。"))
        changed = [
            name for name in facts.list_detail_columns() if name in values and values[name] != getattr(row, name)
        ]
        before = former_values.read_tracked_values(row)
        for name in changed:
            setattr(row, name, values[name])
        clean_birth_date(row.birth_date if "birth_date" in changed else None, now)
        clean_ethnicity(row.ethnicity)
        for fact in details:
            setattr(row, fact.column, clean_detail(fact, getattr(row, fact.column)))
        stored = IdentityNumber.objects.filter(person=row).first()
        if stored and not despite_number and (number := encryption.decrypt_identity_number(stored)):
            born = row.birth_date if "birth_date" in changed else None
            sex = row.sex if "sex" in changed else ""
            if _describe_identity_number_conflicts(number, born, sex):
                raise Disagreement(_("出生日期或性别与已登记的身份证号不一致，请核对。"))
        row.save(update_fields=changed)
        former_values.record_corrections(row, before, now)
        if "relation" in changed:
            reviews.review_households([row.household_id], now, reasons=())
    return row


def set_identity_number(*, person: Person, number: str, by: Viewer, now: datetime, right: str = "") -> list[str]:
    """Record or replace a person's identity number, and fill in a missing birth date and sex from it.

    Where the two disagree, `right` says which is right: `NUMBER` or `RECORD`. Returns the columns that were set.
    """
    with transaction.atomic():
        row = _lock_person(person, by, SENSITIVE)
        read = parse_identity_number(number)
        born = clean_birth_date(extract_birth_date(read), now)
        sex = parse_sex_from_identity_number(read)
        others = [key for key in find_people_by_identity_numbers([read], viewer=by).get(read, []) if key != row.pk]
        if other := Person.objects.filter(pk__in=others).select_related("place").order_by("pk").first():
            said = _("该身份证号已登记在%(name)s（%(home)s）名下。如为同一人，请合并档案；否则请核对号码。")
            raise Refusal(said % {"name": other.name, "home": format_full_address(other.place)})
        if (
            differences := _describe_identity_number_conflicts(read, row.birth_date or row.birth_year, row.sex)
        ) and right not in {NUMBER, RECORD}:
            raise Disagreement(" ".join(differences))
        taken = []
        if row.birth_date != born and (
            right == NUMBER or not _describe_identity_number_conflicts(read, row.birth_date or row.birth_year, "")
        ):
            row.birth_date = born
            taken.append("birth_date")
        if row.sex != sex and (right == NUMBER or not row.sex):
            row.sex = sex
            taken.append("sex")
        row.save(update_fields=taken)
        # A new row: a restore then knows that the old number was removed.
        IdentityNumber.objects.filter(person=row).delete()
        encryption.encrypt_identity_number(IdentityNumber(person=row, recorded_at=now, recorded_by=by.ref), read).save()
    return taken


def remove_identity_number(*, person: Person, by: Viewer, now: datetime) -> None:  # noqa: ARG001
    """Delete a person's identity number, also from records merged into theirs; birth date and sex stay."""
    with transaction.atomic():
        row = _lock_person(person, by, SENSITIVE)
        IdentityNumber.objects.filter(person__in=[row, *Person.records.filter(merged_into=row)]).delete()
