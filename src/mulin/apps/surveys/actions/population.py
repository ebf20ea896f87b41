"""Recording known population figures of people and households.

No register entry is written: a row is never changed, and itself records who set it and from what source.
"""

from __future__ import annotations

from datetime import date, datetime

from django.db import transaction
from django.http import Http404
from django.utils.translation import gettext as _

from mulin.apps.surveys.actions.lifecycle import RUN_SURVEY_PERMISSION
from mulin.apps.surveys.models import CountingUnit, PopulationFigure
from mulin.apps.surveys.rules import questions as rules
from mulin.core.gate import Viewer
from mulin.core.places.queries import list_communities
from mulin.core.questions import parse_natural_number
from mulin.core.refusals import Refusal

FIELDS_PER_LINE = 3
HOUSEHOLDS = "户"
_MAX_QUOTED_LENGTH = 40  # of a faulty line in a refusal


def set_population_figures(
    *, within: str, rows: str, starts_on: date, source: str, by: Viewer, now: datetime
) -> list[PopulationFigure]:
    """Store communities' population figures valid from a day; nothing is stored unless every line is valid.

    A line names a community, an age group (people) or 户 (households), and how many.
    """
    if not by.can(RUN_SURVEY_PERMISSION, within):
        raise Http404
    if not source.strip():
        raise Refusal(_("请填写数据来源。"))

    path_by_code = {place.code: place.path for place in list_communities().filter(path__startswith=within)}
    allowed_groups = {*rules.list_age_groups(youngest=0, oldest=120), HOUSEHOLDS}
    figures: dict[tuple[str, str], PopulationFigure] = {}
    for line_number, line in enumerate(rows.splitlines(), 1):
        parts = line.replace("\t", " ").replace(",", " ").replace("，", " ").split()  # such as "GH 60-74 812"
        if not parts:
            continue

        message = _("第 %(n)s 行格式有误：%(line)s") % {"n": line_number, "line": line.strip()[:_MAX_QUOTED_LENGTH]}
        if len(parts) != FIELDS_PER_LINE:
            raise Refusal(message)

        community_code, group, count_text = parts
        count = parse_natural_number(count_text)
        if count is None or community_code.upper() not in path_by_code or group not in allowed_groups:
            raise Refusal(message)

        path = path_by_code[community_code.upper()]
        is_households = group == HOUSEHOLDS
        figures[path, group] = PopulationFigure(
            place_path=path,
            counting=CountingUnit.HOUSEHOLD if is_households else CountingUnit.PERSON,
            age="" if is_households else group,
            count=count,
            starts_on=starts_on,
            source=source.strip(),
            set_by=by.ref,
            set_at=now,
        )

    with transaction.atomic():
        stored_figures = PopulationFigure.objects.filter(
            starts_on=starts_on, place_path__in=[path for path, _group in figures]
        )
        # A stored figure of households has no age group.
        stored_keys = {(figure.place_path, figure.age or HOUSEHOLDS) for figure in stored_figures}
        if not stored_keys.isdisjoint(figures):
            raise Refusal(_("已有 %(day)s 的数据。如需更新，请填写其他日期。") % {"day": starts_on})
        return PopulationFigure.objects.bulk_create(figures.values())
