"""Models of pairing runs and of the pairs that result from them."""

from __future__ import annotations

import uuid
from datetime import date, datetime

from django.db import models
from django.utils.translation import gettext_lazy as _

from mulin.core.dates import UNKNOWN, UNKNOWN_DAY, start_of_day, to_local_date, with_precision
from mulin.core.db.choices import CurrentChoices, build_precision_field


class Run(models.Model):
    """A computed proposal of pairs, which a worker reviews before anybody is asked.

    `found` is JSON (`rules.proposal`): references of assessments and helpers, never names.
    """

    class State(models.TextChoices):
        """The review state of a pairing run."""

        PROPOSED = "proposed", _("待审核")
        ADOPTED = "adopted", _("已采用")
        DROPPED = "dropped", _("未采用")

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    place_path = models.CharField(max_length=120, db_index=True)
    state = models.CharField(max_length=10, choices=CurrentChoices(State), default=State.PROPOSED)
    # The helper whose leaving caused this run.
    left = models.ForeignKey("care.Helper", on_delete=models.SET_NULL, null=True, blank=True, related_name="+")
    found = models.TextField()  # the proposal
    made_at = models.DateTimeField()
    made_by = models.CharField(max_length=60)
    settled_at = models.DateTimeField(null=True, blank=True)
    settled_by = models.CharField(max_length=60, blank=True)


class Pair(models.Model):
    """A helper and the resident being helped; both must agree before the pair begins.

    The resident's address is shown to the helper only while the pair lasts. `next_due` is the last day for
    the next visit; the pair in `replaces` ends when this one begins. A stand-in's pair `covers` that of an
    absent helper, from `first_on` to `last_on`. Two people who `parted` by the wish of either are not
    proposed to each other again.
    """

    class State(models.TextChoices):
        """The state of a pair."""

        PROPOSED = "proposed", _("待双方确认")
        ACTIVE = "active", _("结对中")
        ENDED = "ended", _("已结束")

    class End(models.TextChoices):
        """The reason why a pair ended."""

        DECLINED = "declined", _("一方不同意")
        REPLACED = "replaced", _("更换帮扶人")
        URGENT = "urgent", _("帮扶人调配给更急需的居民")
        HELPER = "helper", _("帮扶人已退出")
        HOME = "home", _("不再需要")
        CONSENT = "consent", _("本人撤回同意")
        BANNED = "banned", _("双方不再结对")
        COVERED = "covered", _("替班结束")
        WITHDRAWN = "withdrawn", _("社区取消邀请")
        ONCE = "once", _("单次走访")

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    helper = models.ForeignKey("care.Helper", on_delete=models.CASCADE, related_name="pairs")
    person = models.ForeignKey("people.Person", on_delete=models.CASCADE, related_name="care_pairs")
    run = models.ForeignKey(Run, on_delete=models.SET_NULL, null=True, blank=True, related_name="pairs")
    replaces = models.ForeignKey("self", on_delete=models.SET_NULL, null=True, blank=True, related_name="+")
    state = models.CharField(max_length=10, choices=CurrentChoices(State), default=State.PROPOSED)
    walk = models.PositiveIntegerField(default=0)  # seconds
    # Estimated from addresses; used for ranking, never shown.
    walk_guessed = models.BooleanField(default=False, db_default=False)
    made_at = models.DateTimeField()
    helper_yes_at = models.DateTimeField(null=True, blank=True)
    home_yes_at = models.DateTimeField(null=True, blank=True)  # when the resident agreed
    began_at = models.DateTimeField(null=True, blank=True)
    start_precision = build_precision_field()  # if the start is unknown, `began_at` is when the pair surely existed
    ended_at = models.DateTimeField(null=True, blank=True)
    end_recorded_at = models.DateTimeField(null=True, blank=True)  # when the end was typed, if on a later day
    end = models.CharField(max_length=10, choices=CurrentChoices(End), blank=True)  # why it ended
    next_due = models.DateField(null=True, blank=True)
    covers = models.ForeignKey("self", on_delete=models.SET_NULL, null=True, blank=True, related_name="stand_ins")
    first_on = models.DateField(null=True, blank=True)
    last_on = models.DateField(null=True, blank=True)
    extra = models.BooleanField(default=False)  # the stand-in's capacity is raised by one while this pair lasts
    pinned = models.BooleanField(default=False, db_default=False)  # entered as existing: no computed plan changes it
    parted = models.BooleanField(default=False)

    @property
    def is_entered(self) -> bool:
        """Return whether the pair existed before it was typed, so that nobody was asked through Mulin."""
        return self.pinned and self.run_id is None

    @property
    def start(self) -> date:
        """Return the day on which the pair began, or else was proposed, as far as it is known."""
        if self.start_precision == UNKNOWN:
            return UNKNOWN_DAY
        return with_precision(to_local_date(self.began_at or self.made_at), self.start_precision)

    @property
    def earliest_end(self) -> datetime:
        """Return the moment before which the pair cannot have ended."""
        return start_of_day(self.start) if self.start_precision else self.began_at or self.made_at

    def covers_day(self, day: date) -> bool:
        """Return whether a visit may fall on a day; a stand-in comes only during the absence."""
        if self.first_on and day < self.first_on:
            return False
        return self.last_on is None or day <= self.last_on

    def had_ended_by(self, moment: datetime) -> bool:
        """Return whether the pair was over at a moment; an end that was typed late has no hour, so its day is in."""
        if self.ended_at is None:
            return False
        if self.end_recorded_at:
            return to_local_date(moment) > to_local_date(self.ended_at)
        return moment >= self.ended_at

    class Meta:
        indexes = [models.Index(fields=["state", "next_due"], name="care_pair_due")]
        constraints = [
            models.UniqueConstraint(
                fields=["helper", "person"], condition=~models.Q(state="ended"), name="paired_once_at_a_time"
            ),
            models.CheckConstraint(
                condition=~models.Q(state="active")
                | models.Q(helper_yes_at__isnull=False, home_yes_at__isnull=False, next_due__isnull=False),
                name="active_pair_has_both_yes",
            ),
        ]


OPEN = (Pair.State.PROPOSED, Pair.State.ACTIVE)
ENTERED = models.Q(pinned=True, run=None)  # see `Pair.is_entered`
