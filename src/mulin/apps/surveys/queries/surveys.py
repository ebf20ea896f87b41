"""Queries of surveys: the visible ones, their questions, response counts and computed results.

The sample is drawn from groups of households called strata. An invitation or answer whose `stratum` is "" comes from
somebody outside the sample. An answer's `door` is the channel through which it arrived, such as web or paper.
"""

from __future__ import annotations

import json
import uuid
from collections.abc import Mapping
from dataclasses import dataclass, replace
from datetime import datetime
from typing import Any

from django.conf import settings
from django.db.models import Case, Count, Exists, IntegerField, OuterRef, Q, QuerySet, Value, When
from django.utils.translation import gettext
from django.utils.translation import gettext as _

from mulin.apps.surveys.models import CountingUnit, Invitation, PopulationFigure, Survey, SurveyAnswer, SurveyWords
from mulin.apps.surveys.rules import codes
from mulin.apps.surveys.rules import questions as rules
from mulin.apps.surveys.rules import results as survey_results
from mulin.apps.surveys.rules.results import CountedAnswer, PopulationTotals
from mulin.apps.voice.queries.emergency_phones import describe_unreported_danger
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.places.models import Place
from mulin.core.places.queries import list_permitted_communities
from mulin.core.questions import TEXT, Question, parse_stored_question
from mulin.core.records import undo_window
from mulin.core.refusals import Refusal
from mulin.engines import sample

FINALIZED_EVENT = "survey_final"


def list_visible_surveys(viewer: Viewer, purpose: str = "list") -> QuerySet[Survey]:
    """Return the surveys that a viewer may see, open ones first."""
    surveys = gate.filter_visible(Survey.objects.select_related("thread", "place"), viewer, purpose)
    order = {state: position for position, state in enumerate(("open", "draft", "closed", "published"))}
    return surveys.annotate(rank=_build_state_ordering(order)).order_by("rank", "-closes_on", "-pk")


def _build_state_ordering(order: Mapping[str, int]) -> Any:
    whens = [When(state=state, then=Value(position)) for state, position in order.items()]
    return Case(*whens, default=Value(9), output_field=IntegerField())  # any other state comes last


def list_survey_questions(survey: Survey) -> list[Question]:
    """Return a survey's questions, in order."""
    return [parse_stored_question(stored) for stored in json.loads(survey.questions)]


def list_localized_questions(survey: Survey) -> list[Question]:
    """Return a survey's questions for display; the yearly survey's fixed ones are translated."""
    if not survey.yearly:
        return list_survey_questions(survey)
    return [
        replace(question, label=gettext(question.label), options=tuple(map(gettext, question.options)))
        for question in list_survey_questions(survey)
    ]


@dataclass(frozen=True)
class ResponseCounts:
    """A survey's counts of invited households by outcome, and of answers by channel (`by_door`).

    The answers from outside the sample are those without a stratum.
    """

    invited: int
    answered: int
    refused: int
    away: int
    empty: int
    waiting: int
    outside_sample: int
    by_door: dict[str, int]

    @property
    def from_sample(self) -> int:
        """Return the number of answers from sampled households."""
        return sum(self.by_door.values()) - self.outside_sample

    @property
    def too_few(self) -> bool:
        """Return whether there are too few answers to show any result."""
        return max(self.from_sample, self.outside_sample) < survey_results.MIN_CELL_SIZE

    @property
    def too_few_for_all_results(self) -> bool:
        """Return whether there are too few answers to show all results of even a three-option question."""
        return max(self.from_sample, self.outside_sample) < 3 * survey_results.MIN_CELL_SIZE


def find_reopen_deadline(survey: Survey, now: datetime) -> datetime | None:
    """Return the time until which a closed survey can be reopened, or None.

    Nobody sees results meanwhile: two results, before and after one more form, would reveal that form.
    """
    if survey.state != Survey.State.CLOSED:
        return None

    deadline = undo_window.find_undo_deadline(survey.closed_at, now)
    if not deadline or survey.thread.entries.filter(verb=FINALIZED_EVENT).exists():
        return None
    return deadline


def awaits_publication(survey: Survey) -> bool:
    """Return whether a survey was closed in order to be published, and nobody has asked to see the results first."""
    if survey.state != Survey.State.CLOSED:
        return False

    last_step = survey.thread.entries.filter(verb__in=("survey_closed", FINALIZED_EVENT)).order_by("seq").last()
    return last_step is not None and "publishes" in json.loads(last_step.payload)


def list_valid_answers(survey: Survey) -> QuerySet[SurveyAnswer]:
    """Return a survey's answers that have not been replaced."""
    return SurveyAnswer.objects.filter(survey=survey, replaced_at__isnull=True)


def _count_invitations_by_outcome(survey: Survey, *fields: str) -> list[dict[str, Any]]:
    """Count the sample's invitations, in all ("asked") and by outcome, with a row for each value of `fields`."""
    outcome_counts = {str(outcome): Count("pk", filter=Q(outcome=outcome)) for outcome in Invitation.Outcome.values}
    is_in_sample = ~Q(stratum="")
    invitations = survey.invitations.filter(is_in_sample).order_by(*fields)
    if fields:
        return list(invitations.values(*fields).annotate(asked=Count("pk"), **outcome_counts))
    return [invitations.aggregate(asked=Count("pk"), **outcome_counts)]


def count_survey_responses(survey: Survey) -> ResponseCounts:
    """Count a survey's sampled households by outcome, its answers by channel, and those outside the sample."""
    [outcome_counts] = _count_invitations_by_outcome(survey)  # without fields to group by, there is one row
    is_outside_sample = Q(stratum="")
    channel_counts = (
        list_valid_answers(survey)
        .order_by("door")
        .values_list("door")
        .annotate(n=Count("pk"), apart=Count("pk", filter=is_outside_sample))
    )
    return ResponseCounts(
        invited=outcome_counts["asked"],
        answered=outcome_counts["answered"],
        refused=outcome_counts["refused"],
        away=outcome_counts["away"],
        empty=outcome_counts["empty"],
        waiting=outcome_counts["waiting"],
        outside_sample=sum(outside_count for _channel, _count, outside_count in channel_counts),
        by_door={channel: count for channel, count, _outside_count in channel_counts},
    )


def count_outcomes_by_stratum(survey: Survey) -> list[dict[str, Any]]:
    """Count a survey's sampled households by outcome for each stratum."""
    return _count_invitations_by_outcome(survey, "stratum")


def count_answers_by_age(survey: Survey) -> dict[str, int]:
    """Count the answers from a survey's sample by age group, unweighted."""
    rows = list_valid_answers(survey).exclude(stratum="").order_by("age").values_list("age").annotate(n=Count("pk"))
    return dict(rows)


def list_population_figures(survey: Survey) -> list[PopulationFigure]:
    """Return the population figures for a survey's place, unit and ages, as valid on its closing day."""
    day = survey.closes_on
    ages = [""]  # figures of households have no age group
    if survey.counting == CountingUnit.PERSON:
        ages = rules.list_age_groups(survey.youngest, survey.oldest)

    figures = PopulationFigure.objects.filter(
        place_path__startswith=survey.place_path, counting=survey.counting, age__in=ages, starts_on__lte=day
    )
    latest_figures = {(figure.place_path, figure.age): figure for figure in figures.order_by("starts_on", "pk")}
    return [latest_figures[key] for key in sorted(latest_figures)]


def _build_answer_for_tabulation(answer: SurveyAnswer) -> CountedAnswer:
    return CountedAnswer(answer.place_path, answer.stratum, answer.age, json.loads(answer.values), answer.adults)


def weight_sample_answers(survey: Survey) -> tuple[list[CountedAnswer], sample.Weights]:
    """Return the answers from a survey's sample with their weights, and the weighting's diagnostics."""
    answers = [
        _build_answer_for_tabulation(answer)
        for answer in list_valid_answers(survey).exclude(stratum="").order_by("uuid")
    ]
    known_figures = {(figure.place_path, figure.age): figure.count for figure in list_population_figures(survey)}
    weighting, nonresponse_shares = survey_results.compute_answer_weights(
        answers, PopulationTotals(known_figures, survey.frame_counts)
    )
    weighted_answers = [
        replace(answer, weight=weight, nonresponse_share=share)
        for answer, weight, share in zip(answers, weighting.weights, nonresponse_shares, strict=True)
    ]
    return weighted_answers, weighting


def build_enough_answers_filter(survey: str = "pk") -> Q:
    """Return the condition that the survey in the column `survey` has enough answers to be published."""
    answers = SurveyAnswer.objects.filter(survey=OuterRef(survey), replaced_at=None)
    offset = survey_results.MIN_CELL_SIZE - 1
    # A row beyond the offset proves the minimum without counting. The sample and the other answers are published
    # separately, so either must reach it alone.
    return Q(Exists(answers.filter(stratum="")[offset:])) | Q(Exists(answers.exclude(stratum="")[offset:]))


def require_enough_answers(response_counts: ResponseCounts) -> None:
    """Refuse results from so few answers that they would show who answered what."""
    if response_counts.too_few:
        raise Refusal(
            _("答卷不足 %(n)s 份，为保护作答人隐私，不统计也不公布结果。") % {"n": survey_results.MIN_CELL_SIZE}
        )


def compute_survey_results(survey: Survey) -> dict[str, Any]:
    """Compute a survey's publishable results: the sample with margins of error, other answers separately."""
    response_counts = count_survey_responses(survey)
    require_enough_answers(response_counts)

    sample_answers, weighting = weight_sample_answers(survey)
    other_answers = [_build_answer_for_tabulation(answer) for answer in list_valid_answers(survey).filter(stratum="")]
    questions = [question for question in list_survey_questions(survey) if question.kind != TEXT]
    groups = {"age": lambda answer: answer.age, "place": lambda answer: answer.place}
    sources = sorted({f"{figure.source}（{figure.starts_on}）" for figure in list_population_figures(survey)})
    apart_count = len(other_answers)
    if 0 < apart_count < survey_results.MIN_CELL_SIZE:
        apart_count = -1  # there are answers outside the sample, but too few even to say how many

    return {
        "counting": survey.counting,
        "whole": sum(survey.frame_counts.values()),  # all the households from which the sample was drawn
        "n": len(sample_answers),
        "apart": apart_count,
        "asked": response_counts.invited,
        "empty": response_counts.empty,
        "refused": response_counts.refused,
        "away": response_counts.away,
        # Weighted answers are only as precise as a smaller number of unweighted ones: the effective sample size.
        "effective_tenths": weighting.effective_tenths,  # that size, in tenths of an answer
        "design_permille": weighting.design_permille,  # the answers needed for one effective answer, in thousandths
        "trimmed": weighting.trimmed,  # how many extreme weights were capped
        "off_permille": weighting.off_permille,  # the largest gap left to a known population share, in thousandths
        "sources": sources,
        "questions": survey_results.tabulate_all_questions(questions, sample_answers, groups, weighted=True),
        "others": survey_results.tabulate_all_questions(questions, other_answers, {}, weighted=False),
    }


def get_invitation_code(invitation: Invitation) -> str:
    """Return an invitation's printable code; empty once the code has been destroyed."""
    if not invitation.salt:
        return ""

    # Only the code whose MAC is stored is accepted, and the secret key may have been changed since it was stored.
    for former_key in map(str, settings.SECRET_KEY_FALLBACKS):
        code = codes.derive_invitation_code(invitation.salt, former_key)
        if codes.compute_code_mac(code, former_key) == invitation.code_mac:
            return code
    return codes.derive_invitation_code(invitation.salt, settings.SECRET_KEY)


def list_paper_batch_answers(viewer: Viewer, survey: Survey, stack: uuid.UUID) -> QuerySet[SurveyAnswer]:
    """Return the answers that the viewer entered in one stack of paper forms, newest first."""
    return survey.answers.filter(stack=stack, by=viewer.ref).order_by("-pk")


def find_latest_paper_batch_answer(viewer: Viewer, survey: Survey, *, since: datetime) -> SurveyAnswer | None:
    """Return the answer that the viewer last typed in from a stack of paper forms since a given time, or None."""
    answers = survey.answers.filter(by=viewer.ref, stack__isnull=False, at__gte=since)
    return answers.order_by("-pk").first()


def get_answer_voice_number(answer: SurveyAnswer | None) -> str:
    """Return the number of the resident's report (voice) made from an answer's free text; empty if none."""
    if not answer:
        return ""
    return answer.words.exclude(voice="").values_list("voice", flat=True).first() or ""


def describe_danger_in_answer(answer: SurveyAnswer | None) -> str:
    """Say whom to ring if an answer that made no report speaks of a danger; else return ""."""
    if not answer:
        return ""
    free_words = "\n".join(answer.words.values_list("text", flat=True))
    return describe_unreported_danger(free_words, answer.place_path)


def list_readable_comments(viewer: Viewer, survey: Survey) -> QuerySet[SurveyWords]:
    """Return a survey's free-text answers that the viewer may read."""
    comments = SurveyWords.objects.filter(answer__survey=survey, answer__replaced_at__isnull=True)
    return (
        comments.filter(viewer.build_scope_filter("voice.read", "answer__place_path"))
        .select_related("answer")
        .order_by("pk")
    )


def list_fieldwork_communities(viewer: Viewer, survey: Survey) -> list[Place]:
    """Return the communities in which a worker may hand out and enter questionnaires."""
    return list(list_permitted_communities(viewer, "voice.record").filter(path__startswith=survey.place_path))


def list_withdrawable_answers(viewer: Viewer, survey: Survey) -> QuerySet[SurveyAnswer]:
    """Return the answers in the viewer's own batches, or in all batches for those who run the survey."""
    answers = survey.answers.filter(stack__isnull=False)
    if viewer.can("survey.run", survey.place_path):
        return answers
    return answers.filter(viewer.build_scope_filter("voice.record"), by=viewer.ref)
