"""Models of resolutions with their matters, duties and objections."""

from __future__ import annotations

from uuid import uuid4

from django.db import models
from django.utils.translation import gettext_lazy as _

from mulin.core.db.choices import CurrentChoices


class Resolution(models.Model):
    """A resolution under its own register number."""

    class State(models.TextChoices):
        """The state of a resolution."""

        PASSED = "passed", _("已通过，待公示")
        POSTED = "posted", _("已张贴公示")
        IN_FORCE = "in_force", _("已生效，办理中")
        DELIVERED = "delivered", _("已办结，待评议")
        EVALUATED = "evaluated", _("已评议")
        REVOKED = "revoked", _("已撤销")

    uuid = models.UUIDField(unique=True)
    thread = models.OneToOneField("records.Thread", on_delete=models.PROTECT, related_name="resolution")
    meeting = models.ForeignKey("meetings.Meeting", on_delete=models.PROTECT, related_name="resolutions")
    motion = models.OneToOneField("deliberation.Motion", on_delete=models.PROTECT, related_name="resolution")
    place_path = models.CharField(max_length=120, db_index=True)
    text = models.TextField()
    state = models.CharField(max_length=10, choices=CurrentChoices(State), db_index=True)
    passed_at = models.DateTimeField()
    posted_at = models.DateTimeField(null=True, blank=True)
    posted_where = models.CharField(max_length=200, blank=True)
    posted_until = models.DateField(null=True, blank=True)
    in_force_at = models.DateTimeField(null=True, blank=True)
    revoked_why = models.TextField(blank=True)

    def __str__(self) -> str:
        return self.text

    @property
    def question(self) -> str:
        """The title of the agenda item under which it was passed; its own text may be no more than 照此执行."""
        return next((item.title for item in self.meeting.agenda.all() if item.order == self.motion.order), "")

    @property
    def has_failed(self) -> bool:
        """Whether it has ended although a matter of it was given up."""
        has_ended = self.state in (self.State.DELIVERED, self.State.EVALUATED)
        return has_ended and any(matter.state == "explained" for matter in self.matters.all())

    @property
    def state_label(self) -> str:
        """Its state in words, which never call finished what was given up."""
        return str(_("有事项未能办成") if self.has_failed else self.get_state_display())


class ResolvedMatter(models.Model):
    """A link from a resolution to a matter that it settles, identified by its register number."""

    resolution = models.ForeignKey(Resolution, on_delete=models.CASCADE, related_name="matters")
    number = models.CharField(max_length=24, db_index=True)
    state = models.CharField(max_length=10, blank=True)  # how far the matter has come, such as reopened or explained

    class Meta:
        constraints = [models.UniqueConstraint(fields=["resolution", "number"], name="matter_resolved_once")]


class Duty(models.Model):
    """A task that a resolution gives a unit, with deadline and budget; `number` names its matter or draft.

    `told` is how the duty stood when its unit was last sent word; see `actions.duty_notices`.
    """

    uuid = models.UUIDField(unique=True)
    resolution = models.ForeignKey(Resolution, on_delete=models.CASCADE, related_name="duties")
    owner = models.ForeignKey("groups.Group", on_delete=models.PROTECT, related_name="duties")
    number = models.CharField(max_length=24, blank=True, db_index=True)
    what = models.CharField(max_length=300)
    due_on = models.DateField()
    budget = models.PositiveBigIntegerField(default=0)  # in fen
    done_at = models.DateTimeField(null=True, blank=True)
    done_text = models.TextField(blank=True)
    reminded_at = models.DateTimeField(null=True, blank=True)
    told = models.CharField(max_length=40, blank=True, default="", db_default="")


class ResolutionObjection(models.Model):
    """An objection to a posted resolution; its text and author are private, the answer is public.

    `name` and `phone` are for somebody who is not known as a resident.
    """

    class Channel(models.TextChoices):
        """The channel through which an objection arrived."""

        COUNTER = "counter", _("当面或电话")
        PAPER = "paper", _("书面")
        WEB = "web", _("网上提交")

    class Answer(models.TextChoices):
        """The outcome of an objection."""

        REJECTED = "rejected", _("维持原决议")
        UPHELD = "upheld", _("异议成立，撤销决议，开会重议")
        MOOT = "moot", _("决议已撤销")

    uuid = models.UUIDField(unique=True, default=uuid4)
    resolution = models.ForeignKey(Resolution, on_delete=models.CASCADE, related_name="objections")
    order = models.PositiveIntegerField()
    person = models.ForeignKey("people.Person", on_delete=models.SET_NULL, null=True, blank=True, related_name="+")
    name = models.CharField(max_length=120, blank=True)
    phone = models.CharField(max_length=40, blank=True)
    text = models.OneToOneField("records.Sealed", on_delete=models.PROTECT, related_name="+")
    channel = models.CharField(max_length=8, choices=CurrentChoices(Channel))
    at = models.DateTimeField()
    due_on = models.DateField()
    answer = models.CharField(max_length=8, choices=CurrentChoices(Answer), blank=True)
    reason = models.TextField(blank=True)
    answered_at = models.DateTimeField(null=True, blank=True)

    class Meta:
        constraints = [models.UniqueConstraint(fields=["resolution", "order"], name="objection_order")]
