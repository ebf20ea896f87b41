"""Access policies for surveys and their answers."""

from __future__ import annotations

from django.db.models import Q, QuerySet

from mulin.apps.surveys.models import Survey, SurveyAnswer
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.places.queries import list_path_prefixes

_DRAFT = Q(state=Survey.State.DRAFT)


class SurveyPolicy:
    """The access policy for surveys: public once opened, prepared by those who run surveys at the place."""

    def visible(self, rows: QuerySet[Survey], viewer: Viewer, purpose: str) -> QuerySet[Survey]:
        """Return opened surveys; for staff pages those the viewer works on, for export published ones they run."""
        if purpose == "export":
            return rows.filter(viewer.build_scope_filter("survey.run"), state=Survey.State.PUBLISHED)

        if purpose == "desk":
            # A survey of the whole sub-district is also carried out by the workers of each community.
            encloses_own_place = Q(pk__in=[])  # matches nothing to begin with
            for grant in viewer.grants:
                if grant.verb == "voice.record":
                    encloses_own_place |= Q(place_path__in=list_path_prefixes(grant.path))

            collects_answers = (encloses_own_place | viewer.build_scope_filter("voice.record")) & ~_DRAFT
            return rows.filter(viewer.build_scope_filter("survey.run") | collects_answers)

        return rows.filter(thread__public=True)

    def may(self, viewer: Viewer, verb: str, row: Survey) -> bool:
        """Allow anybody to read an opened survey; anything else needs the permission at its place."""
        return row.thread.public if verb == "read" else viewer.can(verb, row.place_path)


class SurveyAnswerPolicy:
    """The access policy for answers: nobody reads or exports one; the worker who entered it sees it listed."""

    def visible(self, rows: QuerySet[SurveyAnswer], viewer: Viewer, purpose: str) -> QuerySet[SurveyAnswer]:
        """Return only the answers that the viewer entered."""
        return rows.filter(by=viewer.ref) if viewer.ref else rows.none()

    def may(self, viewer: Viewer, verb: str, row: SurveyAnswer) -> bool:
        """Allow an action if the viewer has the permission at the answer's place."""
        return viewer.can(verb, row.place_path)


def register_policies() -> None:
    gate.register(Survey, SurveyPolicy())
    gate.register(SurveyAnswer, SurveyAnswerPolicy())
