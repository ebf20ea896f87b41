"""Spreadsheet exports of care; those of households and helpers can be imported again unchanged."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator

from django.db.models import QuerySet

from mulin.apps.care.models import Ask, Assessment, Contact, Helper, Pair, Visit
from mulin.apps.care.queries.pairs import load_current_assessments
from mulin.apps.care.rules.codes import DIALECTS, EXPORTED_NEEDS, SLOTS, TIPS, VISIT_INTERVALS, Text, list_code_labels
from mulin.core.people.models import Person
from mulin.core.people.table import PERSON_HEADINGS, PersonColumns

LABEL_SEPARATOR = "；"  # some of the words have a comma in them


def _join_code_labels(codes: str, labels: dict[str, Text]) -> str:
    return LABEL_SEPARATOR.join(str(label) for label in list_code_labels(codes, labels))


def _get_helpers_and_visit_deadline(rows: list[Pair | Assessment]) -> tuple[str, object]:
    """Return a household's helpers' names and the due date of its next visit."""
    pairs = [row for row in rows if isinstance(row, Pair)]
    days = [pair.next_due for pair in pairs if pair.next_due]
    return "、".join(pair.helper.person.name for pair in pairs), min(days, default="")


def export_household_rows(rows: Iterable[Pair | Assessment]) -> Iterator[tuple[object, ...]]:
    """Yield a header and one row per household, with its needs, helpers and next visit."""
    yield (
        *PERSON_HEADINGS,
        "需要帮什么",
        "有多要紧",
        "多久去一次",
        "上门要注意",
        "什么时候方便",
        "哪天以前要重新看过",
        "本人签了字",
        "帮扶人",
        "下一次",
    )

    rows_by_person = defaultdict[Person, list[Pair | Assessment]](list)
    person_columns = PersonColumns()
    for row in rows:
        rows_by_person[row.person].append(row)

    assessments = load_current_assessments(person.pk for person in rows_by_person)
    for person, person_rows in rows_by_person.items():
        assessment = assessments.get(person.pk)
        assessment_cells: tuple[object, ...] = ("",) * 7  # from 需要帮什么 to 本人签了字
        if assessment:
            assessment_cells = (
                _join_code_labels(assessment.needs, EXPORTED_NEEDS),
                assessment.get_risk_display() if assessment.expires_on else "",
                VISIT_INTERVALS.get(assessment.every, assessment.every),
                _join_code_labels(assessment.tips, TIPS),
                _join_code_labels(assessment.slots, SLOTS),
                assessment.expires_on,
                "是",
            )

        yield *person_columns.get_cells(person), *assessment_cells, *_get_helpers_and_visit_deadline(person_rows)


def export_helper_rows(rows: QuerySet[Helper]) -> Iterator[tuple[object, ...]]:
    """Yield a header and one row per helper, with skills and available times."""
    yield *PERSON_HEADINGS, "身份", "最多结对几户", "会帮什么", "会说", "什么时候有空", "男女", "培训管到哪天"
    person_columns = PersonColumns()
    for helper in rows.select_related("person__place"):
        label_cells = (
            _join_code_labels(helper.skills, EXPORTED_NEEDS),
            _join_code_labels(helper.dialects, DIALECTS),
            _join_code_labels(helper.slots, SLOTS),
        )
        yield (
            *person_columns.get_cells(helper.person),
            helper.get_kind_display(),
            helper.capacity,
            *label_cells,
            helper.get_sex_display(),
            helper.trained_until or "不详",
        )


def export_visit_rows(rows: QuerySet[Visit]) -> Iterator[tuple[object, ...]]:
    """Yield a header and one row per visit, latest first."""
    yield "去谁家", "社区", "门牌", "谁去", "去做什么", "约在", "几点到", "几点走", "到哪一步", "怎么样"
    rows = rows.select_related("place", "pair__person__place", "pair__helper__person").order_by("-starts_at", "pk")
    person_columns = PersonColumns()
    for visit in rows.iterator(chunk_size=500):
        visit_cells = (
            visit.pair.helper.person.name,
            str(EXPORTED_NEEDS.get(visit.service, visit.service)),
            visit.starts_at,
            visit.began_at,
            visit.ended_at,
        )
        yield (
            *person_columns.get_cells(visit.pair.person, visit.home),
            *visit_cells,
            visit.get_state_display(),
            visit.get_outcome_display(),
        )


def export_contact_rows(rows: QuerySet[Contact]) -> Iterator[tuple[object, ...]]:
    """Yield a header and one row per household contact, as residents see it."""
    yield "哪里", "身份", "姓名", "电话", "什么时候", "从哪天起"
    for contact in rows:
        yield (
            contact.place.title,
            contact.get_role_display(),
            contact.name,
            contact.phone,
            contact.hours,
            contact.starts_on,
        )


def export_contact_request_rows(rows: QuerySet[Ask]) -> Iterator[tuple[object, ...]]:
    """Yield a header and one row per resident who is waiting to be contacted."""
    yield *PERSON_HEADINGS, "请谁联系", "什么时候请的"
    person_columns = PersonColumns()
    for ask in rows:
        yield *person_columns.get_cells(ask.person), ask.contact.name, ask.asked_at
