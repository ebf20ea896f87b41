"""Models of motions and their vote counts."""

from __future__ import annotations

from django.db import models
from django.utils.translation import gettext_lazy as _

from mulin.core.db.choices import CurrentChoices


class Motion(models.Model):
    """A motion on an agenda item; `amends` is set on an amendment to another motion's text.

    The headcount and the verdict are those at the time of the vote. `rules.vote_counts.find_reason_vote_is_invalid`
    says whether facts learnt later, such as a departure recorded on another device, invalidate them.
    """

    class State(models.TextChoices):
        """The state of a motion."""

        MOVED = "moved", _("讨论中")
        CLOSED = "closed", _("待表决")
        PASSED = "passed", _("通过")
        FAILED = "failed", _("没有通过")
        WITHDRAWN = "withdrawn", _("已撤回")
        VOID = "void", _("表决无效，下次重议")

    uuid = models.UUIDField(unique=True)
    meeting = models.ForeignKey("meetings.Meeting", on_delete=models.PROTECT, related_name="motions")
    order = models.PositiveSmallIntegerField()  # the number of the agenda item
    text = models.TextField()
    mover = models.ForeignKey("meetings.Attendance", on_delete=models.PROTECT, related_name="moved")
    seconder = models.ForeignKey("meetings.Attendance", on_delete=models.PROTECT, null=True, related_name="seconded")
    amends = models.ForeignKey("self", on_delete=models.PROTECT, null=True, related_name="amendments")
    state = models.CharField(max_length=10, choices=CurrentChoices(State))
    moved_at = models.DateTimeField()
    counted_at = models.DateTimeField(null=True, blank=True)
    entitled = models.PositiveIntegerField(default=0)
    present = models.PositiveIntegerField(default=0)
    conflicted = models.PositiveIntegerField(default=0)  # those recused
    needed = models.PositiveIntegerField(default=0)  # the yes votes needed to pass
    of = models.PositiveIntegerField(default=0)  # the number of voters on which `needed` is based
    procedure = models.CharField(max_length=60, blank=True)

    @property
    def counted(self) -> int:
        """Return the number of voters present, less those recused."""
        return self.present - self.conflicted

    class Meta:
        indexes = [models.Index(fields=["meeting", "order", "moved_at"], name="motion_in_order")]

    def __str__(self) -> str:
        return self.text


class Count(models.Model):
    """The votes on a motion by one method: show of hands, paper ballot or secret ballot."""

    class Channel(models.TextChoices):
        """A voting method."""

        HAND = "hand", _("举手")
        PAPER = "paper", _("书面票")
        SECRET = "secret", _("无记名票")

    motion = models.ForeignKey(Motion, on_delete=models.CASCADE, related_name="counts")
    channel = models.CharField(max_length=8, choices=CurrentChoices(Channel))
    issued = models.PositiveIntegerField(null=True, blank=True)  # ballots handed out
    yes = models.PositiveIntegerField()
    no = models.PositiveIntegerField()
    abstain = models.PositiveIntegerField()
    invalid = models.PositiveIntegerField(default=0)

    class Meta:
        constraints = [models.UniqueConstraint(fields=["motion", "channel"], name="count_of_a_channel")]
