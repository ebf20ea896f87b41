"""The notice below a sum that a downloaded form has figures which have changed since."""

from __future__ import annotations

from typing import NamedTuple

from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.apps.sheets.models import Fill
from mulin.apps.sheets.queries.counted_changes import OutdatedFigure, list_outdated_figures
from mulin.core.dates import to_local_date
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.people.facts import Condition
from mulin.core.people.population import Balance, Population
from mulin.core.people.rules.population import Term


class FormNotice(NamedTuple):
    """What has changed in a form, and the address that fills it in again, if it is still remembered."""

    text: str
    url: str


def _describe_figure(figure: OutdatedFigure, population: Population, shown: Balance) -> str:
    fill = figure.fill
    placeholders = {
        "day": format_short_date(to_local_date(fill.done_at or fill.made_at)),
        "title": fill.title,
        "filled": figure.filled_number,
        "now": figure.number,
        "n": figure.number - figure.filled_number,
    }
    of_place = Condition("community", (fill.place_path,))
    conditions = (*figure.balance.area, *figure.balance.group)
    narrowing = [condition for condition in conditions if condition not in {of_place, *shown.area, *shown.group}]
    is_total = not narrowing and figure.terms == [Term.CLOSING]
    if is_total and figure.number > figure.filled_number:
        return _("%(day)s下载的《%(title)s》填的是 %(filled)s 人，此后补记了 %(n)s 人。") % placeholders

    whom = population.describe(narrowing)
    placeholders["figure"] = " ".join([whom, _("、").join(str(term.label) for term in figure.terms)]).strip()
    text = _("%(day)s下载的《%(title)s》中，“%(figure)s”填的是 %(filled)s 人，现为 %(now)s 人。") % placeholders
    if figure.balance.lacks_erased and figure.number < figure.filled_number:
        advice = _("如差额来自此后删除的档案或标签，原数字无误，无需更新。")
        return f"{text} {advice}"
    return text


def _build_refill_url(fill: Fill) -> str:
    return reverse("sheets:again", args=[fill.form.uuid], query={"fill": str(fill.uuid)}) if fill.form else ""


def list_form_notices(population: Population, shown: Balance) -> list[FormNotice]:
    """Return a notice for each form whose figures of this balance are no longer today's."""
    return [
        FormNotice(_describe_figure(figure, population, shown), _build_refill_url(figure.fill))
        for figure in list_outdated_figures(population, shown)
    ]
