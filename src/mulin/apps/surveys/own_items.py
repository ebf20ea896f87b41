"""The surveys for which a resident's household was drawn, under 我的事."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.apps.surveys.models import Invitation, Survey
from mulin.core import gate
from mulin.core.access.own_items import OwnItem, Stage
from mulin.core.dates import to_local_date
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.web.pages import Request


def list_own_survey_items(request: Request, now: datetime) -> Iterator[OwnItem]:
    """List the running surveys that the signed-in resident's household has yet to answer."""
    viewer = request.viewer
    if not viewer.person:
        return

    today = to_local_date(now)
    invitations = Invitation.objects.filter(household__people__uuid=viewer.person, outcome=Invitation.Outcome.WAITING)
    running_surveys = Survey.objects.filter(state=Survey.State.OPEN, opens_on__lte=today, closes_on__gte=today)
    surveys = running_surveys.filter(pk__in=invitations.values("survey")).select_related("thread")
    for survey in gate.filter_visible(surveys, viewer, "read"):
        title = _("%(day)s前请您家填问卷") % {"day": format_short_date(survey.closes_on)}
        url = reverse("surveys:survey", args=[survey.thread.number])
        yield OwnItem(Stage.WAITING, title, survey.title, url, "clipboard-list", survey.closes_on)
