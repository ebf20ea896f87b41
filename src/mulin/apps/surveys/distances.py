"""Indicators from the yearly survey (认同、参与、尊重、幸福), whether or not the office has published it."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Sequence
from datetime import date, datetime, timedelta
from functools import partial
from typing import NamedTuple

from django.utils.translation import gettext_lazy as _

from mulin.apps.surveys.models import Invitation, Survey
from mulin.apps.surveys.queries import surveys as survey_queries
from mulin.apps.surveys.rules import yearly
from mulin.apps.surveys.rules.results import CountedAnswer
from mulin.core.indicators.queries import LANDLESS, NEWCOMERS
from mulin.core.records import indicator_definitions
from mulin.core.records.indicator_definitions import (
    Aggregation,
    IndicatorDefinition,
    IndicatorLink,
    MonthRange,
    Observation,
)

# `BURST` forms within an `HOUR`, from one worker or else from one community, are marked as rushed.
HOUR = timedelta(hours=1)
BURST = 30
SENTENCES = {
    "recognition": (_("有归属感的居民"), _("每 100 位成年居民中，有 %(n)s 位觉得自己是这里的人。")),
    "participation": (_("觉得说得上话的居民"), _("每 100 位成年居民中，有 %(n)s 位觉得自己对这里的事说得上话。")),
    "respect": (_("感到受尊重的居民"), _("每 100 位成年居民中，有 %(n)s 位觉得自己在这里受到尊重。")),
    "happiness": (_("感到幸福的居民"), _("每 100 位成年居民中，有 %(n)s 位觉得住在这里幸福。")),
}


def _find_yearly_survey(span: MonthRange) -> Survey | None:
    surveys = Survey.objects.filter(yearly=yearly.EDITION, opened_at__isnull=False).select_related("thread")

    def find_survey_ending_in_span() -> Survey | None:
        return next((survey for survey in surveys if span.first <= survey.last_day <= span.last), None)

    return span.memoize("yearly", find_survey_ending_in_span)


def _get_survey_period(span: MonthRange) -> tuple[str, date, date] | None:
    survey = _find_yearly_survey(span)
    if not survey:
        return None

    # A survey that was closed early may have a `last_day` before the day on which it was due to open.
    first_day = min(survey.opens_on, survey.last_day)
    return survey.thread.number, first_day, survey.last_day


def _find_suspiciously_rapid_answers(sources_and_times: Sequence[tuple[str, datetime]]) -> set[int]:
    """Return the indices of questionnaires that arrived in an hour with too many from one worker or place."""
    arrivals_by_source = defaultdict(list)
    for index, (source, arrived_at) in enumerate(sources_and_times):
        arrivals_by_source[source].append((arrived_at, index))

    rushed_indices = set[int]()
    for arrivals in arrivals_by_source.values():
        arrivals.sort()
        for start in range(len(arrivals) - BURST + 1):
            burst = arrivals[start : start + BURST]
            first_at, _first_index = burst[0]
            last_at, _last_index = burst[-1]
            if last_at - first_at <= HOUR:
                rushed_indices.update(index for _arrived_at, index in burst)

    return rushed_indices


class _AnswerOrigin(NamedTuple):
    """How an answer came in."""

    is_by_proxy: bool  # somebody else gave it on the respondent's behalf
    is_rushed: bool


def _list_weighted_answers_with_origins(survey: Survey) -> list[tuple[CountedAnswer, _AnswerOrigin]]:
    """Return the weighted answers of the sample, each with how it came in."""
    # Only the answers and invitations of the sample have a stratum.
    sample_answers = survey_queries.list_valid_answers(survey).exclude(stratum="").order_by("uuid")
    entries = list(sample_answers.values_list("by", "place_path", "at", "proxy"))
    if not entries:
        return []

    # The source of an answer is the worker who entered it or, without one, its community.
    sources_and_times = [(worker or path, at) for worker, path, at, _proxy in entries]
    rushed_indices = _find_suspiciously_rapid_answers(sources_and_times)
    origins = [
        _AnswerOrigin(is_by_proxy=proxy, is_rushed=index in rushed_indices)
        for index, (_worker, _path, _at, proxy) in enumerate(entries)
    ]

    # `weight_sample_answers` loads the same answers, also ordered by uuid.
    weighted_answers, _diagnostics = survey_queries.weight_sample_answers(survey)
    return [(answer, origins[index]) for index, answer in enumerate(weighted_answers)]


def _list_sampled_household_observations(survey: Survey) -> list[tuple[CountedAnswer | None, Observation]]:
    """Return each sampled household's answer, or None, with the observation that the four indicators share.

    An `Observation` is one item that an indicator counts. Its `good` says whether the household answered yes. That
    depends on the indicator's question, so it is None here and `_list_question_indicator_observations` sets it.
    """
    observations: list[tuple[CountedAnswer | None, Observation]] = [
        (answer, _build_answer_observation(answer, origin))
        for answer, origin in _list_weighted_answers_with_origins(survey)
    ]

    # A household that did not answer has no part in the percentage, so it needs no weight. It is listed so that the
    # page can say how many such households there were.
    unanswered = survey.invitations.exclude(stratum="").exclude(outcome=Invitation.Outcome.ANSWERED)
    unanswered_paths = unanswered.values_list("place_path", flat=True)
    observations.extend((None, Observation(path, good=None)) for path in unanswered_paths)
    return observations


def _build_answer_observation(answer: CountedAnswer, origin: _AnswerOrigin) -> Observation:
    """Return the observation of a household that answered, with `good` still to be set.

    `weight` is how much the answer counts in the percentage. `unseen`, the part of its sampling stratum that did not
    answer, only affects the confidence interval. The `noted` and `rushed` answers are also counted separately.
    """
    group_questions = ((NEWCOMERS, yearly.RESIDENCE_QUESTION), (LANDLESS, yearly.LAND_QUESTION))
    return Observation(
        path=answer.place,
        good=None,
        noted=origin.is_by_proxy,  # somebody noted it down for the respondent
        rushed=origin.is_rushed,
        weight=answer.weight,
        unseen=answer.nonresponse_share,
        groups=tuple(group for group, question in group_questions if _answered_yes(answer, question.key)),
    )


def _answered_yes(answer: CountedAnswer, key: str) -> bool:
    """Return whether a yearly question's first option was ticked: "yes", "under five years" or "no land left"."""
    return 1 in answer.values.get(key, ())


def _list_question_indicator_observations(key: str, span: MonthRange) -> Iterator[Observation]:
    """Yield an observation for each sampled household: `good` is 1 for yes, 0 for another answer, None for none."""
    survey = _find_yearly_survey(span)
    observations = span.memoize("yearly forms", lambda: _list_sampled_household_observations(survey) if survey else [])
    for answer, observation in observations:
        if answer and answer.values.get(key):
            yield observation._replace(good=int(_answered_yes(answer, key)), silent=False)
        else:
            yield observation._replace(good=None, silent=True)


def _list_unreached_household_observations(span: MonthRange) -> Iterator[Observation]:
    """Yield an observation for each sampled household that is not an empty dwelling.

    An indicator is the share of observations with `good=1`, whether or not that is desirable. This one measures the
    households that were not reached, so those are the ones that get 1.
    """
    survey = _find_yearly_survey(span)
    if not survey:
        return

    invitations = Invitation.objects.filter(survey=survey).exclude(stratum="").exclude(outcome=Invitation.Outcome.EMPTY)
    for path, outcome in invitations.values_list("place_path", "outcome"):
        is_unreached = outcome in {Invitation.Outcome.WAITING, Invitation.Outcome.AWAY}
        yield Observation(path, good=int(is_unreached), weight=1)


def register_survey_indicators() -> None:
    """Register the four yearly survey indicators, and the share of sampled households never reached."""
    for heading, (title, sentence) in SENTENCES.items():
        indicator_definitions.register(
            IndicatorDefinition(
                key=heading,
                heading=heading,
                lead=True,  # it is the first sentence under its heading
                title=title,
                sentence=sentence,
                of=_("%(n)s 人作答，其中 %(good)s 人回答“是”。"),  # how many out of how many
                silent=_("另有 %(n)s 户被抽中，但未访问到或未作答。"),
                nobody=_("无人作答。"),
                how=_(
                    "每年的问题相同。住户随机抽取，任何人都可以重复抽样过程进行核对。"
                    "每户由下一个过生日的成年人作答，纸质和手机答卷同等有效。“说不好”不计为“是”。"
                    "答卷按当地户数和家中成年人数加权，因此与直接计算的比例略有不同。"
                ),
                count=partial(_list_question_indicator_observations, yearly.OUTCOMES[heading].key),
                shape=Aggregation.ASKED,  # a survey's figure, kept in the month in which the survey ended
                chance=True,  # it comes from a random sample, so it has an interval
                about=_get_survey_period,  # the number and dates of the survey that it comes from
                version=yearly.EDITION,
                # Links to something to do about the figure; the first that the visitor may open is offered.
                # `name` is a URL name, and `verb` the permission that the link needs.
                doors=(
                    IndicatorLink(_("就此召开恳谈会"), name="meetings:new", verb="meeting.call", query="way=talk"),
                    IndicatorLink(_("说说您的看法"), name="voice:say"),
                ),
            )
        )

    indicator_definitions.register(
        IndicatorDefinition(
            key="not-asked",
            heading="happiness",
            title=_("未访问到的样本户"),
            sentence=_("一年一问抽中的住户中，每 100 户有 %(n)s 户未访问到。"),
            of=indicator_definitions.DOORS,  # the standard wording for "so many out of so many households"
            nobody=_("暂无样本户。"),
            how=_("“未访问到”包括未上门和多次未联系上的住户，不含空户。如果只访问容易配合的住户，该比例会升高。"),
            count=_list_unreached_household_observations,
            caveat=True,  # it is shown beside the survey's other figures, as a warning of how they could be biased
            shape=Aggregation.ASKED,
            about=_get_survey_period,
            version=yearly.EDITION,
        )
    )
