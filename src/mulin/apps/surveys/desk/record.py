"""Helpers for a survey's staff pages: lookup, state labels and links."""

from __future__ import annotations

from django.urls import reverse
from django.utils.translation import gettext_lazy as _
from django.utils.translation import pgettext_lazy

from mulin.apps.surveys.models import Invitation, Survey
from mulin.core import gate
from mulin.core.i18n.stored_titles import translate_stored_text
from mulin.core.places.queries import NAMES
from mulin.core.web.pages import Request
from mulin.core.workbench import Cell, Link

TITLE = pgettext_lazy("menu", "问卷调查")
STATES = {
    Survey.State.DRAFT.value: Cell(_("草稿"), style="tag"),
    Survey.State.OPEN.value: Cell(_("调查中"), style="tag tag--lake"),
    Survey.State.CLOSED.value: Cell(_("已截止，待公布"), style="tag tag--gold"),
    Survey.State.PUBLISHED.value: Cell(_("结果已公布"), style="tag"),
}
OUTCOMES = {
    Invitation.Outcome.WAITING.value: _("待回收"),
    Invitation.Outcome.ANSWERED.value: _("已回收"),
    Invitation.Outcome.REFUSED.value: _("拒访"),
    Invitation.Outcome.AWAY.value: _("多次未联系上"),
    Invitation.Outcome.EMPTY.value: _("空户"),
}


def get_staff_survey_or_404(request: Request, number: str, purpose: str = "desk") -> Survey:
    """Return the survey with a number, raising 404 unless the viewer works with it."""
    return gate.get_visible_or_404(
        Survey.objects.select_related("thread", "place"), request.viewer, purpose, thread__number=number
    )


def build_survey_link(survey: Survey) -> Link:
    """Return the link to a survey's staff page."""
    return Link(
        translate_stored_text(survey.title, NAMES.translate_name), reverse("surveys:desk", args=[survey.thread.number])
    )
