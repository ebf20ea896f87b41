"""Spreadsheet exports of care; those of households and helpers can be imported again unchanged."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator

from django.db.models import QuerySet

from mulin.apps.care.models import Ask, Assessment, Contact, Helper, Pair, Visit
from mulin.apps.care.queries.pairs import load_current_assessments
from mulin.apps.care.rules.codes import DIALECTS, NEEDS, SLOTS, TIPS, VISIT_INTERVALS, Text, list_code_labels
from mulin.core.people.models import Person
from mulin.core.people.table import PERSON_HEADINGS, PersonColumns

LABEL_SEPARATOR = "；"  # some of the words have a comma in them


def _join_code_labels(codes: str, known: dict[str, Text]) -> str:
    return LABEL_SEPARATOR.join(str(word) for word in list_code_labels(codes, known))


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
    homes = defaultdict[Person, list[Pair | Assessment]](list)
    where = PersonColumns()
    for row in rows:
        homes[row.person].append(row)
    known = load_current_assessments(person.pk for person in homes)
    for person, about in homes.items():
        stands = known.get(person.pk)
        needs: tuple[object, ...] = ("",) * 7
        if stands:
            needs = (
                _join_code_labels(stands.needs, NEEDS),
                stands.get_risk_display(),
                VISIT_INTERVALS.get(stands.every, stands.every),
                _join_code_labels(stands.tips, TIPS),
                _join_code_labels(stands.slots, SLOTS),
                stands.expires_on,
                "是",
            )
        yield *where.get_cells(person), *needs, *_get_helpers_and_visit_deadline(about)


def export_helper_rows(rows: QuerySet[Helper]) -> Iterator[tuple[object, ...]]:
    """Yield a header and one row per helper, with skills and available times."""
    yield *PERSON_HEADINGS, "身份", "最多结对几户", "会帮什么", "会说", "什么时候有空", "男女", "培训管到哪天"
    where = PersonColumns()
    for row in rows.select_related("person__place"):
        codes = (
            _join_code_labels(row.skills, NEEDS),
            _join_code_labels(row.dialects, DIALECTS),
            _join_code_labels(row.slots, SLOTS),
        )
        yield (
            *where.get_cells(row.person),
            row.get_kind_display(),
            row.capacity,
            *codes,
            row.get_sex_display(),
            row.trained_until,
        )


def export_visit_rows(rows: QuerySet[Visit]) -> Iterator[tuple[object, ...]]:
    """Yield a header and one row per visit, latest first."""
    yield "去谁家", "社区", "门牌", "谁去", "去做什么", "约在", "几点到", "几点走", "到哪一步", "怎么样"
    rows = rows.select_related("pair__person__place", "pair__helper__person").order_by("-starts_at", "pk")
    where = PersonColumns()
    for row in rows.iterator(chunk_size=500):
        what = row.pair.helper.person.name, row.get_service_display(), row.starts_at, row.began_at, row.ended_at
        yield *where.get_cells(row.pair.person), *what, row.get_state_display(), row.get_outcome_display()


def export_contact_rows(rows: QuerySet[Contact]) -> Iterator[tuple[object, ...]]:
    """Yield a header and one row per household contact, as residents see it."""
    yield "哪里", "身份", "姓名", "电话", "什么时候", "从哪天起"
    for row in rows:
        yield row.place.title, row.get_role_display(), row.name, row.phone, row.hours, row.starts_on


def export_contact_request_rows(rows: QuerySet[Ask]) -> Iterator[tuple[object, ...]]:
    """Yield a header and one row per resident who is waiting to be contacted."""
    yield *PERSON_HEADINGS, "请谁联系", "什么时候请的"
    where = PersonColumns()
    for row in rows:
        yield *where.get_cells(row.person), row.contact.name, row.asked_at
