"""Models of residents' associations (社团), their posted annual accounts and dated filing requirements."""

from __future__ import annotations

from django.db import models
from django.utils.translation import gettext_lazy as _

from mulin.apps.culture.rules import associations
from mulin.core.db.choices import CurrentChoices


class Association(models.Model):
    """A residents' association (社团) and its filing status.

    Name, telephone, members and offices are those of its `group`. `state` follows from its register
    entries. `applied_at` is set while a filing request awaits the sub-district's answer; `why` is the
    reason it was sent back, suspended or closed.
    """

    class Kind(models.TextChoices):
        """The everyday categories of associations."""

        CULTURE = "culture", _("文化类")
        VOLUNTEER = "volunteer", _("志愿类")
        MANAGEMENT = "management", _("管理类")

    class Field(models.TextChoices):
        """The five fields of activity by which the civil affairs authorities classify associations."""

        SERVICE = "service", _("为民服务")
        CHARITY = "charity", _("公益慈善")
        AID = "aid", _("邻里互助")
        LEISURE = "leisure", _("文体娱乐")
        FARMING = "farming", _("农村生产技术服务")

    class State(models.TextChoices):
        """The states of an association, from idea to closed."""

        IDEA = associations.IDEA, _("未备案")
        FILED = associations.FILED, _("已在街道备案")
        REGISTERED = associations.REGISTERED, _("已在民政部门登记")
        ASLEEP = associations.ASLEEP, _("暂停活动")
        CLOSED = associations.CLOSED, _("已解散")

    thread = models.OneToOneField("records.Thread", on_delete=models.PROTECT, related_name="+")
    group = models.OneToOneField("groups.Group", on_delete=models.PROTECT, related_name="association")
    kind = models.CharField(max_length=10, choices=CurrentChoices(Kind))
    field = models.CharField(max_length=8, choices=CurrentChoices(Field))
    state = models.CharField(max_length=10, choices=CurrentChoices(State), default=State.IDEA)
    purpose = models.CharField(max_length=300)
    meets = models.CharField(max_length=120, blank=True)  # when and where it usually meets
    open_to = models.CharField(max_length=120, blank=True)  # who may join
    applied_at = models.DateTimeField(null=True, blank=True)
    filed_on = models.DateField(null=True, blank=True)
    registered_on = models.DateField(null=True, blank=True)
    credit_code = models.CharField(max_length=18, blank=True)
    why = models.CharField(max_length=200, blank=True)

    def __str__(self) -> str:
        return self.group.title

    @property
    def number(self) -> str:
        """Return the association's register number, which is also its filing number."""
        return self.thread.number


class YearAccount(models.Model):
    """An association's last published figures for a year, as JSON; `whole` says whether the year was over."""

    association = models.ForeignKey(Association, on_delete=models.CASCADE, related_name="accounts")
    year = models.PositiveSmallIntegerField()
    figures = models.TextField()
    whole = models.BooleanField()
    posted_on = models.DateField()

    class Meta:
        constraints = [models.UniqueConstraint(fields=["association", "year"], name="account_of_a_year")]


class FilingRule(models.Model):
    """The local requirements for filing or registering an association, in force from a given day.

    `papers` holds one document per line. A wrong row is overruled by a later one.
    """

    class Step(models.TextChoices):
        """The two steps: filing with the sub-district and registration with the civil affairs authority."""

        FILED = associations.FILED, _("在街道备案")
        REGISTERED = associations.REGISTERED, _("在民政部门登记")

    step = models.CharField(max_length=10, choices=CurrentChoices(Step))
    starts_on = models.DateField()
    members = models.PositiveIntegerField()  # the minimum number of members
    fen = models.PositiveBigIntegerField()  # the minimum funds
    papers = models.TextField()
    source = models.CharField(max_length=200)
    set_by = models.CharField(max_length=60)
    set_at = models.DateTimeField()

    @property
    def terms(self) -> associations.FilingRequirements:
        """Return the requirements as the value object that the pure rules use."""
        return associations.FilingRequirements(
            starts_on=self.starts_on,
            members=self.members,
            fen=self.fen,
            papers=tuple(self.papers.splitlines()),
            source=self.source,
        )
