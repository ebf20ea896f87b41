"""Models for briefs (建议, 社情民意), monthly reports' comments and submissions, work summaries, and hot topics."""

from __future__ import annotations

import hashlib
import json
import uuid
from datetime import datetime
from typing import Any

from django.db import models
from django.utils.translation import gettext_lazy as _

from mulin.apps.reports.rules.brief import serialize_brief_content
from mulin.apps.voice.models.matters import Matter
from mulin.apps.voice.models.voices import Voice
from mulin.core.dates import to_act_moment
from mulin.core.db.choices import CurrentChoices
from mulin.core.places.queries import NAMES


class Brief(models.Model):
    """A written proposal to an authority, backed by matters. Its figures are counted, never typed.

    `figures` is canonical JSON of the counts at publication, when the register's head hash was `head`.
    """

    class State(models.TextChoices):
        """The state of a brief."""

        DRAFT = "draft", _("草稿")
        PUBLISHED = "published", _("已公布，待答复")
        ANSWERED = "answered", _("已答复")

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    thread = models.OneToOneField("records.Thread", on_delete=models.PROTECT, related_name="brief")
    title = models.CharField(max_length=80)
    asked = models.CharField(max_length=80)  # the authority it is addressed to
    ask = models.TextField()  # what it proposes
    place = models.ForeignKey("places.Place", on_delete=models.PROTECT, related_name="+")
    place_path = models.CharField(max_length=120, db_index=True)
    matters = models.ManyToManyField(Matter, related_name="briefs")
    state = models.CharField(max_length=10, choices=CurrentChoices(State), default=State.DRAFT)
    made_by = models.CharField(max_length=60)
    made_at = models.DateTimeField()
    version = models.PositiveIntegerField(default=1)
    figures = models.TextField(blank=True)
    head = models.CharField(max_length=64, blank=True)
    published_at = models.DateTimeField(null=True, blank=True)
    answer = models.TextField(blank=True)
    answered_on = models.DateField(null=True, blank=True)

    class Meta:
        db_table = "voice_brief"
        indexes = [models.Index(fields=["state", "-published_at"], name="brief_state")]

    def __str__(self) -> str:
        return self.title

    @property
    def counted(self) -> dict[str, Any]:
        """Return the figures frozen at publication, or an empty dict for a draft."""
        figures: dict[str, Any] = json.loads(self.figures) if self.figures else {}
        return figures

    @property
    def digest(self) -> str:
        """Return the SHA-256 of the brief's content, as recorded in its publication entry."""
        content = serialize_brief_content(
            number=self.thread.number,
            title=self.title,
            asked=self.asked,
            ask=self.ask,
            place=self.place_path,
            head=self.head,
            counted=self.figures,
        )
        return hashlib.sha256(content.encode()).hexdigest()


class MonthNote(models.Model):
    """A comment on one section of a place's monthly report. `month` is a number such as 202610."""

    month = models.PositiveIntegerField()
    place_path = models.CharField(max_length=120)
    section = models.CharField(max_length=12)
    text = models.TextField()
    by = models.CharField(max_length=60)
    at = models.DateTimeField()
    version = models.PositiveIntegerField(default=1)

    class Meta:
        db_table = "voice_monthnote"
        constraints = [models.UniqueConstraint(fields=["month", "place_path", "section"], name="note_of_section")]


class MonthSubmission(models.Model):
    """One handing in (上报) of a place's monthly report. `month` is a number such as 202610."""

    month = models.PositiveIntegerField()
    place_path = models.CharField(max_length=120)
    numbers = models.JSONField()  # by figure, the register numbers of the rows that it counted
    by = models.CharField(max_length=60)
    at = models.DateTimeField()  # when it was marked, and the numbers were taken
    submitted_on = models.DateField(null=True, blank=True)  # earlier versions did not ask for it

    @property
    def submitted_at(self) -> datetime:
        """Return when the report was handed in, as far as that is known."""
        return to_act_moment(self.submitted_on, self.at)


class SummaryDownload(models.Model):
    """One download of a finished period's work summary. `place_path` is empty for the worker's own work."""

    first_day = models.DateField()
    last_day = models.DateField()
    place_path = models.CharField(max_length=120, blank=True)
    sentences = models.JSONField()  # without typed words; see `summary_downloads`
    by = models.CharField(max_length=60)
    at = models.DateTimeField()


class SummaryOutline(models.Model):
    """The headings of a place's summaries, or with `author` of a worker's own, and what goes under each."""

    place_path = models.CharField(max_length=120)
    author = models.CharField("撰稿人", max_length=60, blank=True)
    text = models.TextField("提纲", blank=True)  # empty: the sub-district's, else Mulin's
    successors = models.JSONField("原标题对应的标题", default=dict)
    categories = models.JSONField("各类内容对应的标题", default=dict)
    signature = models.CharField("落款", max_length=40, blank=True)
    has_letterhead = models.BooleanField("加红头", default=False)

    class Meta:
        constraints = [models.UniqueConstraint(fields=["place_path", "author"], name="outline_of_place")]


class SummaryLine(models.Model):
    """What was decided about one line of a summary's draft. An empty column leaves the matter to Mulin."""

    place_path = models.CharField(max_length=120)
    author = models.CharField("撰稿人", max_length=60, blank=True)  # only in a worker's own summary
    first_day = models.DateField("开始日期")
    last_day = models.DateField("结束日期")
    key = models.CharField(max_length=16)
    is_ticked = models.BooleanField("写入总结", null=True)
    heading = models.CharField("标题", max_length=60, blank=True)
    position = models.PositiveIntegerField(null=True, blank=True)
    text = models.TextField(blank=True)
    former_text = models.TextField("上一次的文字", blank=True)
    wording = models.TextField("改写时的原文", blank=True)  # Mulin's, to tell whether the record has changed since
    continues = models.BooleanField("接续上一条", default=False)
    by = models.CharField(max_length=60)
    at = models.DateTimeField()

    class Meta:
        constraints = [
            models.UniqueConstraint(
                fields=["place_path", "author", "first_day", "last_day", "key"], name="line_of_summary"
            )
        ]


class Topic(models.Model):
    """A hot topic: one issue reported by at least three people. Office only; all rows are rebuilt together."""

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    rank = models.PositiveSmallIntegerField()
    place = models.CharField(max_length=80, blank=True)  # the place name that most reports mention
    place_path = models.CharField(max_length=120)  # the smallest place that contains all reports
    words = models.CharField(max_length=200)  # the shared keywords, separated by 、
    people = models.PositiveIntegerField()
    first_at = models.DateTimeField()
    last_at = models.DateTimeField()
    heat = models.PositiveIntegerField()  # in hundredths; one person reporting today counts 100
    made_at = models.DateTimeField()
    voices = models.ManyToManyField(Voice, related_name="topics")

    public_title: str  # annotated by `queries.topics.annotate_public_title`

    class Meta:
        db_table = "voice_topic"
        indexes = [models.Index(fields=["rank"], name="topic_rank")]

    @property
    def where(self) -> str:
        """Return the topic's place name in the current language."""
        return NAMES.translate_name(self.place)

    @property
    def warmth(self) -> str:
        """Return the topic's heat score formatted with one decimal."""
        whole, hundredths = divmod(self.heat, 100)
        return f"{whole}.{hundredths // 10}"
