"""Models of circulars, the communities' answers, and the files of both."""

from __future__ import annotations

import uuid
from datetime import date

from django.db import models
from django.urls import reverse
from django.utils.translation import gettext_lazy as _
from django.utils.translation import pgettext_lazy

from mulin.core.db.choices import CurrentChoices
from mulin.core.places.models import Place
from mulin.core.places.queries import find_latest_successor


class Circular(models.Model):
    """Something that the office has sent to some communities.

    It runs until it is ended by hand, and at the latest through `last_day`. A notice has no deadline, and neither may a
    table that an earlier version gave out. The two counts of columns are those that the office saw before sending.
    """

    class Kind(models.TextChoices):
        """What the communities are to do."""

        NOTICE = "notice", _("知道就行")
        TASK = "task", _("办完回复")
        FORM = "form", pgettext_lazy("circular", "填表")
        TABLE = "table", pgettext_lazy("circular", "填登记表")

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    place_path = models.CharField(max_length=120, db_index=True)
    kind = models.CharField(max_length=10, choices=CurrentChoices(Kind))
    title = models.CharField(max_length=120)
    text = models.TextField(blank=True)
    due_on = models.DateField(null=True, blank=True)
    last_day = models.DateField(_("自动结束日期"))
    filled_column_count = models.PositiveSmallIntegerField(_("自动填好的列数"), default=0)
    added_column_count = models.PositiveSmallIntegerField(_("要补的列数"), default=0)
    sent_by = models.CharField(_("下发人"), max_length=60)
    sent_at = models.DateTimeField()
    corrected_at = models.DateTimeField(_("修改时间"), null=True, blank=True)
    reminded_on = models.DateField(_("提醒日期"), null=True, blank=True)
    downloaded_at = models.DateTimeField(_("汇总时间"), null=True, blank=True)
    ended_at = models.DateTimeField(null=True, blank=True)
    is_withdrawn = models.BooleanField(_("已撤销"), default=False)

    def __str__(self) -> str:
        return self.title

    @property
    def url(self) -> str:
        """The office's page, which leads a community's staff to their own."""
        return reverse("circulars:circular", args=[self.uuid])

    @property
    def is_notice(self) -> bool:
        """Whether reading it is all that is asked."""
        return self.kind == self.Kind.NOTICE

    @property
    def asks_for_rows(self) -> bool:
        """Whether a form or a table is to be filled."""
        return self.kind in {self.Kind.FORM, self.Kind.TABLE}

    def is_running(self, today: date) -> bool:
        """Return whether it has not ended, by hand or by itself."""
        return self.ended_at is None and today <= self.last_day


class Answer(models.Model):
    """One community's answer to a circular. Who has read it, and when, is not stored.

    `due_on` is the circular's deadline, or a later one after a return. `changed_by` last submitted the answer, took it
    back or returned it, and each of these raises its `version`. `told_by` is who gave it, if the office recorded it.
    """

    class State(models.TextChoices):
        """How far an answer has come."""

        UNREAD = "unread", pgettext_lazy("circular", "未读")
        READ = "read", pgettext_lazy("circular", "已读")
        SUBMITTED = "submitted", _("已报送")
        RETURNED = "returned", pgettext_lazy("circular", "退回")

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    circular = models.ForeignKey(Circular, models.CASCADE, related_name="answers", verbose_name=_("报表"))
    place = models.ForeignKey(Place, models.CASCADE, related_name="+")
    place_path = models.CharField(max_length=120, db_index=True)
    state = models.CharField(max_length=10, choices=CurrentChoices(State), default=State.UNREAD)
    due_on = models.DateField(null=True, blank=True)
    first_row_count = models.PositiveIntegerField(_("下发时的行数"), default=0)
    is_nil = models.BooleanField(_("无此情况"), default=False)
    words = models.CharField(_("想说明的"), max_length=500, blank=True)
    told_by = models.CharField(_("告知人"), max_length=40, blank=True)
    returned_for = models.CharField(max_length=200, blank=True)
    changed_by = models.CharField(_("经办人"), max_length=60, blank=True)
    changed_at = models.DateTimeField(_("变动时间"), null=True, blank=True)
    version = models.PositiveIntegerField(default=0)
    reminded_on = models.DateField(_("提醒日期"), null=True, blank=True)

    class Meta:
        constraints = (models.UniqueConstraint(fields=["circular", "place"], name="one_answer_to_a_circular"),)

    def __str__(self) -> str:
        return self.place.title

    @property
    def url(self) -> str:
        """The page on which the community answers."""
        return reverse("circulars:answer", args=[self.uuid])

    @property
    def is_submitted(self) -> bool:
        """Whether the office has the answer."""
        return self.state == self.State.SUBMITTED

    @property
    def has_unseen_correction(self) -> bool:
        """Whether the circular was corrected after the community last read it, or after its answer was returned."""
        corrected_at = self.circular.corrected_at
        if corrected_at is None:
            return False
        if self.state == self.State.RETURNED:
            return self.changed_at is None or self.changed_at < corrected_at
        return self.state == self.State.UNREAD

    @property
    def community(self) -> Place:
        """The community that was asked, or the one into which it has since been merged."""
        return find_latest_successor(self.place)


class File(models.Model):
    """A file of a circular or of an answer. One that belongs to neither waits for its form to be sent."""

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    circular = models.ForeignKey(Circular, models.CASCADE, null=True, related_name="files", verbose_name=_("街道下发"))
    answer = models.ForeignKey(Answer, models.CASCADE, null=True, related_name="files")
    name = models.CharField(max_length=120)
    content = models.BinaryField()
    made_by = models.CharField(max_length=60)
    made_at = models.DateTimeField()

    def __str__(self) -> str:
        return self.name

    @property
    def url(self) -> str:
        """The address of the download."""
        return reverse("circulars:file", args=[self.uuid])
