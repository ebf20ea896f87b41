"""Starting the yearly survey: the whole sub-district, fixed questions, anonymous, sampled households only."""

from __future__ import annotations

from datetime import datetime, timedelta

from django.http import Http404
from django.utils.translation import gettext as _

from mulin.apps.surveys.actions import lifecycle
from mulin.apps.surveys.models import CountingUnit, Survey
from mulin.apps.surveys.rules import yearly
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.places.models import Place
from mulin.core.places.queries import find_subdistrict
from mulin.core.records.locking import lock_row
from mulin.core.records.writing import write_to_register
from mulin.core.refusals import Refusal

MIN_INTERVAL = timedelta(days=270)  # so that a result one dislikes cannot be asked again
SURVEY_DURATION = timedelta(days=21)


def prepare_yearly_survey(*, by: Viewer, now: datetime) -> Survey:
    """Create this year's survey as a draft, or return the one that is in preparation or running."""
    place = find_subdistrict()
    today = to_local_date(now)
    if place is None or not by.can(lifecycle.RUN_SURVEY_PERMISSION, place.path):
        raise Http404

    with write_to_register(by=by, now=now):
        # Lock the sub-district's row, so that two requests cannot both create this year's survey.
        lock_row(Place, pk=place.pk)
        # `yearly` is the edition of the fixed questions, and 0 for any other survey.
        last_survey = Survey.objects.filter(yearly__gt=0).order_by("pk").last()
        if last_survey is not None:
            is_running = last_survey.state == Survey.State.OPEN and today <= last_survey.closes_on
            if last_survey.opened_at is None or is_running:
                return last_survey

            earliest_start = last_survey.opened_at + MIN_INTERVAL
            if now < earliest_start:
                day = format_short_date(to_local_date(earliest_start), today)
                raise Refusal(_("本问卷每年一次，%(day)s以后才能再次发起。") % {"day": day})

        opens_on = today + timedelta(days=1)
        plan = lifecycle.SurveyPlan(
            title=yearly.TITLE,
            purpose=yearly.PURPOSE,
            place=place,
            opens_on=opens_on,
            closes_on=opens_on + SURVEY_DURATION,
            counting=CountingUnit.PERSON,
        )
        survey = lifecycle.create_survey(plan=plan, by=by, now=now)
        survey.yearly = yearly.EDITION
        survey.save(update_fields=["yearly"])
        lifecycle.save_survey_questions(survey, list(yearly.QUESTIONS))

    return survey
