"""Models of needs surveys (深入调研): questions, invited households, answers and population figures.

An answer is linked to its invitation only while the survey runs, so that a second answer is noticed and a
respondent's own can replace a proxy's. Once the closing is final, the link and the codes are destroyed;
stratum, place and age group remain.
"""

from __future__ import annotations

import json
import uuid
from datetime import date
from typing import Any

from django.db import models
from django.utils.translation import gettext_lazy as _

from mulin.core.dates import to_local_date
from mulin.core.db.choices import CurrentChoices


class CountingUnit(models.TextChoices):
    """The unit a survey counts, households or people, in its sample, weights and population figures."""

    HOUSEHOLD = "household", _("按户：每户填写一份")
    PERSON = "person", _("按人：每户一人作答，按户内适龄人数加权")


class Survey(models.Model):
    """A survey; `questions` is canonical JSON, fixed once open; `results` holds the published integers.

    `yearly` is the edition of the fixed questions that it asks (`rules.yearly`), 0 for any other survey.
    """

    class State(models.TextChoices):
        """The states of a survey: draft, open, closed and published."""

        DRAFT = "draft", _("准备中")
        OPEN = "open", _("调查中")
        CLOSED = "closed", _("统计中")
        PUBLISHED = "published", _("已公布")

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    thread = models.OneToOneField("records.Thread", on_delete=models.PROTECT, related_name="survey")
    title = models.CharField(max_length=120)
    purpose = models.TextField()
    place = models.ForeignKey("places.Place", on_delete=models.PROTECT, related_name="+")
    place_path = models.CharField(max_length=120, db_index=True)
    youngest = models.PositiveSmallIntegerField(default=18)  # the lowest age that is surveyed
    oldest = models.PositiveSmallIntegerField(default=120)
    opens_on = models.DateField()
    closes_on = models.DateField()
    counting = models.CharField(max_length=10, choices=CurrentChoices(CountingUnit), default=CountingUnit.HOUSEHOLD)
    named = models.BooleanField(default=False)  # respondents give their names
    open_door = models.BooleanField(default=False)  # people outside the sample may answer online
    questions = models.TextField(default="[]")
    yearly = models.PositiveSmallIntegerField(default=0)
    wording = models.PositiveSmallIntegerField(default=1)  # the version of the wording, raised by each correction
    state = models.CharField(max_length=10, choices=CurrentChoices(State), default=State.DRAFT)
    seed = models.CharField(max_length=120, blank=True)  # the announced phrase from which the sample is drawn
    seed_on = models.DateField(null=True, blank=True)
    sizes = models.TextField(blank=True)  # JSON: the sample size of each stratum
    frame = models.TextField(default="{}")  # JSON: the households of each stratum at the draw
    frame_last = models.BigIntegerField(default=0)  # the id of the last household when the method was announced
    results = models.TextField(blank=True)
    made_at = models.DateTimeField()
    opened_at = models.DateTimeField(null=True, blank=True)
    closed_at = models.DateTimeField(null=True, blank=True)
    published_at = models.DateTimeField(null=True, blank=True)

    class Meta:
        db_table = "voice_survey"
        indexes = [models.Index(fields=["state", "closes_on"], name="survey_state")]

    def __str__(self) -> str:
        return self.title

    @property
    def last_day(self) -> date:
        """Return the last day answers were accepted: the announced one, or that of an earlier closing."""
        if not self.closed_at:
            return self.closes_on
        return min(self.closes_on, to_local_date(self.closed_at))

    @property
    def frame_counts(self) -> dict[str, int]:
        """Return the number of households in each stratum when the sample was drawn."""
        counts: dict[str, int] = json.loads(self.frame)
        return counts

    @property
    def published_results(self) -> dict[str, Any]:
        """Return the survey's published results; empty before publication."""
        results: dict[str, Any] = json.loads(self.results) if self.results else {}
        return results


class Invitation(models.Model):
    """An invitation for a household, or a counter visitor, to answer once; only its code's MAC is stored.

    `salt` is what the code is made from while the survey runs, so that it can be printed again; both are destroyed at
    the close.
    """

    class Outcome(models.TextChoices):
        """The outcome of asking a household: waiting, answered, refused, away or vacant."""

        WAITING = "waiting", _("未作答")
        ANSWERED = "answered", _("已作答")
        REFUSED = "refused", _("拒绝作答")
        AWAY = "away", _("多次未联系上")
        EMPTY = "empty", _("无人居住")

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    survey = models.ForeignKey(Survey, on_delete=models.CASCADE, related_name="invitations")
    household = models.ForeignKey("people.Household", on_delete=models.SET_NULL, null=True, related_name="+")
    place_path = models.CharField(max_length=120)
    stratum = models.CharField(max_length=80, blank=True)
    order = models.PositiveIntegerField(default=0)  # the position in the draw of its stratum
    salt = models.CharField(max_length=40, blank=True)
    code_mac = models.CharField(max_length=64, null=True, unique=True)  # noqa: DJ001 - unique where there is one
    outcome = models.CharField(max_length=10, choices=CurrentChoices(Outcome), default=Outcome.WAITING)
    visits = models.PositiveSmallIntegerField(default=0)
    visited_at = models.DateTimeField(null=True, blank=True)
    visited_by = models.CharField(max_length=60, blank=True)

    class Meta:
        db_table = "voice_invitation"
        indexes = [models.Index(fields=["survey", "outcome", "order"], name="invitation_list")]
        constraints = [
            models.UniqueConstraint(
                fields=["survey", "household"],
                condition=models.Q(household__isnull=False),
                name="household_asked_once",
            )
        ]


class SurveyAnswer(models.Model):
    """One completed questionnaire; `values` is canonical JSON by question, free text is in `SurveyWords`.

    The answer that counts has no `replaced_at`; those it replaced remain as history until the closing.
    Where people are counted, `adults` is the number of household members of the surveyed ages: the
    respondent was picked among them and represents them.
    """

    class Door(models.TextChoices):
        """The channel through which an answer arrived."""

        WEB = "web", _("网上填写")
        PAPER = "paper", _("纸质表")
        COUNTER = "counter", _("窗口")
        PHONE = "phone", _("电话")
        OPEN = "open", _("未抽中，自愿填写")

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    survey = models.ForeignKey(Survey, on_delete=models.CASCADE, related_name="answers")
    invitation = models.ForeignKey(Invitation, on_delete=models.SET_NULL, null=True, related_name="answers")
    door = models.CharField(max_length=8, choices=CurrentChoices(Door))
    place_path = models.CharField(max_length=120)
    stratum = models.CharField(max_length=80, blank=True)
    age = models.CharField(max_length=8)
    adults = models.PositiveSmallIntegerField(default=1)
    values = models.TextField()
    person = models.ForeignKey("people.Person", on_delete=models.SET_NULL, null=True, related_name="survey_answers")
    name = models.CharField(max_length=120, blank=True)
    proxy = models.BooleanField(default=False)  # somebody else answered for the respondent
    by = models.CharField(max_length=60, blank=True)  # the worker who entered it
    stack = models.UUIDField(null=True, blank=True)  # the stack of paper forms in which it was typed in
    at = models.DateTimeField()
    replaced_at = models.DateTimeField(null=True, blank=True)

    class Meta:
        db_table = "voice_surveyanswer"
        indexes = [models.Index(fields=["survey", "replaced_at", "door"], name="survey_counted")]
        constraints = [
            models.UniqueConstraint(
                fields=["invitation"],
                condition=models.Q(replaced_at__isnull=True, invitation__isnull=False),
                name="one_answer_counts",
            )
        ]


class SurveyWords(models.Model):
    """A free-text answer, erased earlier than the numeric ones; `voice` is the number of a voice made of it."""

    answer = models.ForeignKey(SurveyAnswer, on_delete=models.CASCADE, related_name="words")
    question = models.CharField(max_length=8)
    text = models.TextField()
    voice = models.CharField(max_length=24, blank=True)

    class Meta:
        db_table = "voice_surveywords"
        constraints = [models.UniqueConstraint(fields=["answer", "question"], name="words_once_a_question")]


class PopulationFigure(models.Model):
    """A community's number of people in an age group, or of households, with its source and start day.

    A row is superseded by later ones, never changed. Household figures have no age group.
    """

    place_path = models.CharField(max_length=120)
    counting = models.CharField(max_length=10, choices=CurrentChoices(CountingUnit), default=CountingUnit.PERSON)
    age = models.CharField(max_length=8, blank=True)
    count = models.PositiveIntegerField()
    starts_on = models.DateField()
    source = models.CharField(max_length=200)
    set_by = models.CharField(max_length=60)
    set_at = models.DateTimeField()

    class Meta:
        db_table = "voice_populationfigure"
        constraints = [
            models.UniqueConstraint(fields=["place_path", "counting", "age", "starts_on"], name="population_figure")
        ]
