"""Spreadsheet exports of surveys and their sampled households."""

from __future__ import annotations

from collections.abc import Iterator

from django.db.models import QuerySet

from mulin.apps.surveys.models import Invitation, Survey
from mulin.core.places.queries import get_community_title


def build_survey_export_rows(rows: QuerySet[Survey]) -> Iterator[tuple[object, ...]]:
    """Yield the header and one spreadsheet row per survey; results are exported separately."""
    yield "台账号", "问卷", "哪里", "从哪天起", "到哪天截止", "到哪一步"
    for survey in rows:
        yield (
            survey.thread.number,
            survey.title,
            survey.place.title,
            survey.opens_on,
            survey.closes_on,
            survey.get_state_display(),
        )


def build_sample_export_rows(rows: QuerySet[Invitation]) -> Iterator[tuple[object, ...]]:
    """Yield the header and one spreadsheet row per sampled household, with the outcome of the visits."""
    yield "社区", "门牌", "怎么样", "去过几次"
    for invitation in rows:
        if invitation.household and invitation.household.door:
            door = invitation.household.door.title
        else:
            door = invitation.place_path
        yield get_community_title(invitation.place_path), door, invitation.get_outcome_display(), invitation.visits
