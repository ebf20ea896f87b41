"""Deciding into which part of a list, such as 90周岁以上, each row goes."""

from __future__ import annotations

from collections.abc import Sequence

from django.utils.translation import gettext as _

from mulin.apps.sheets.queries.count_labels import LabelReader
from mulin.apps.sheets.queries.form_loading import OpenForm
from mulin.apps.sheets.queries.plan import FillPlan
from mulin.apps.sheets.queries.row_subjects import RowSubject
from mulin.apps.sheets.rules.labels import trim_overlapping_age_bands
from mulin.apps.sheets.rules.setup import RowMode
from mulin.core.refusals import require


def assign_rows_to_sections(
    opened: OpenForm, plan: FillPlan, subjects: Sequence[RowSubject]
) -> list[tuple[int, RowSubject]]:
    """Pair each row with its section of the list (`Layout.parts`); a resident who fits two appears in both.

    The rows that fit no section are left in `plan.unplaced_subjects`.
    """
    parts = opened.layout.parts if opened.layout else ()
    if not parts:
        return [(0, subject) for subject in subjects]

    reader = LabelReader(opened)
    measures = trim_overlapping_age_bands([reader.parse_section_label(part.label) for part in parts])
    conditions_by_part = [measure.conditions if measure else () for measure in measures]
    require(opened.setup.mode == RowMode.PEOPLE and all(conditions_by_part), describe_ambiguous_form_sections(opened))

    placements: list[tuple[int, RowSubject]] = []
    for part_index, conditions in enumerate(conditions_by_part):
        if not opened.scope.is_elsewhere(conditions):
            residents = set(
                opened.select_residents(*conditions, *opened.conditions).run(opened.viewer, opened.now).people
            )
            placements += [(part_index, subject) for subject in subjects if subject.person in residents]

    placed_ids = {id(subject) for _part_index, subject in placements}
    plan.unplaced_subjects = [subject for subject in subjects if id(subject) not in placed_ids]
    return placements


def describe_ambiguous_form_sections(opened: OpenForm) -> str:
    """Return the refusal of a list whose parts are not understood."""
    message = _("该表格分为多个部分（%(parts)s），无法判断各行应填入哪一部分。请每次只保留一部分，另存后上传。")
    parts = opened.layout.parts if opened.layout else ()
    return message % {"parts": _("、").join(part.label for part in parts)}
