"""Which conditions of the whole form narrow the cells of a count table."""

from __future__ import annotations

import re
from collections.abc import Sequence

from mulin.apps.sheets.queries.form_loading import OpenForm
from mulin.apps.sheets.rules.labels import Measure

# "Total population" and the like: such a label means all residents, whatever the title says.
EVERYBODY = re.compile("总人口|实有人口|常住人口|(?:辖区|全村|全?社区|全街道)总?(?:人口|户数)")
# "Total number of people" and the like: such a label may mean all residents, or all of the group above it.
GRAND_TOTAL = re.compile("总[人户]数|(?:人口|居民|家庭|户)总数")


def get_title_measure(opened: OpenForm, measures: Sequence[Measure | None]) -> Measure:
    """Return the title's conditions that apply to the table's cells; `measures` are those of all its labels.

    Normally the title narrows every cell: under a title about people over 60, 女性 counts the women over 60.
    Some labels show that the table covers more people than that, and conditions are then dropped.
    """
    # The form's conditions are proposed from the title, and a worker may change them. Their area always holds.
    areas = Measure(opened.conditions).areas
    title_conditions = tuple(condition for condition in opened.conditions if condition not in areas)
    label_measures = [measure for measure in measures if measure is not None]

    # In the columns 总人数 | 60岁以上人数 (total | over 60), a title "over 60" describes only the second.
    has_grand_total = any(GRAND_TOTAL.fullmatch(slot.label) for slot in opened.main_slots)
    label_repeats_title = any(measure.conditions == title_conditions for measure in label_measures)
    if has_grand_total and label_repeats_title:
        return Measure(areas)

    if not any(EVERYBODY.search(slot.label) for slot in opened.main_slots):
        return Measure(opened.conditions)

    # In the columns 总人口 | 80岁以上 (population | over 80), the title's age must not narrow 总人口. An attribute
    # that any label tests is therefore dropped from the title for all cells. The title's other conditions still
    # narrow the cells, except those of a label that matches `EVERYBODY`.
    label_keys = {condition.key for measure in label_measures for condition in measure.conditions}
    return Measure((*areas, *(condition for condition in title_conditions if condition.key not in label_keys)))
