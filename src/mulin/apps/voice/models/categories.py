"""Models for dated categories, their kinds, workers' category decisions, and trained classifier versions."""

from __future__ import annotations

from django.db import models
from django.utils.translation import gettext_lazy as _

from mulin.apps.voice.models.matters import Matter
from mulin.core.db.choices import CurrentChoices
from mulin.core.i18n.language import choose_localized_name


class Category(models.Model):
    """A dated version of a matter category with its keywords; each change is a new row."""

    code = models.CharField(max_length=40)
    name = models.CharField(max_length=40)
    name_en = models.CharField(max_length=60, blank=True)
    words = models.TextField(blank=True)  # keywords, separated by spaces
    order = models.PositiveSmallIntegerField(default=0)
    starts_on = models.DateField()
    ends_on = models.DateField(null=True, blank=True)
    set_by = models.CharField(max_length=60, blank=True)
    set_at = models.DateTimeField(null=True, blank=True)

    class Meta:
        constraints = [models.UniqueConstraint(fields=["code", "starts_on"], name="category_version")]

    def __str__(self) -> str:
        return f"{self.code} {self.name}"


class ProblemKind(models.Model):
    """A kind of problem within a category (小类), such as 下水道堵塞; with the place, it makes a matter's title.

    It is not dated, because a matter keeps the title that it was given.
    """

    code = models.CharField(max_length=40, unique=True)
    category = models.CharField(max_length=40)
    name = models.CharField(max_length=20)
    name_en = models.CharField(max_length=60, blank=True)
    words = models.TextField(blank=True)  # phrases, separated by spaces; see `rules/kinds.py`
    is_private = models.BooleanField(default=False)
    in_use = models.BooleanField(default=True)
    set_by = models.CharField(max_length=60, blank=True)
    set_at = models.DateTimeField(null=True, blank=True)

    def __str__(self) -> str:
        return f"{self.code} {self.name}"

    @property
    def title(self) -> str:
        """Return the kind's name in the active language."""
        return choose_localized_name(self.name, self.name_en)


class Decision(models.Model):
    """A worker's choice of a matter's category, used as a training example."""

    class Kind(models.TextChoices):
        """The way a category was decided: suggestion accepted, another chosen, or corrected later."""

        ACCEPTED = "accepted", _("采用推荐")
        CHOSEN = "chosen", _("手动选择")
        CORRECTED = "corrected", _("事后修改")

    matter = models.ForeignKey(Matter, on_delete=models.CASCADE, related_name="decisions")
    kind = models.CharField(max_length=10, choices=CurrentChoices(Kind))
    category = models.CharField(max_length=40)
    was = models.CharField(max_length=40, blank=True)  # what was suggested first, or what stood there before
    by = models.CharField(max_length=60)
    at = models.DateTimeField()

    class Meta:
        indexes = [models.Index(fields=["kind", "-at"], name="decision_kind")]


class Learnt(models.Model):
    """A trained version of the category classifier, with its quality figures.

    The figures stay; the model's bytes are deleted once newer versions replace it or its training words are
    erased. Shares are in thousandths. `table` is the confusion matrix as JSON, measured with models that had
    not seen the example.
    """

    version = models.PositiveIntegerField(unique=True)
    made_at = models.DateTimeField()
    examples = models.PositiveIntegerField()  # how many it was trained on
    last_decision = models.PositiveBigIntegerField()  # the pk of the newest `Decision` at the time
    sha256 = models.CharField(max_length=64)
    data = models.BinaryField()
    in_use = models.BooleanField(default=False)
    held_by = models.CharField(max_length=60, blank=True)  # who pinned this older version; newer ones stay inactive
    forgotten_at = models.DateTimeField(null=True, blank=True)  # since then the bytes are gone
    measured = models.PositiveIntegerField(default=0)  # how many examples the shares below were measured on
    right = models.PositiveSmallIntegerField(default=0)  # share of first suggestions that were right
    right_of_three = models.PositiveSmallIntegerField(default=0)  # share with the right category among the first three
    sure = models.PositiveSmallIntegerField(default=0)  # share at or above the margin
    sure_right = models.PositiveSmallIntegerField(default=0)  # share of the sure ones that were right
    margin = models.IntegerField(null=True)  # thousandths of a decision value; None if no suggestion is ever sure
    table = models.TextField(default="{}")

    class Meta:
        indexes = [models.Index(fields=["in_use"], name="learnt_in_use")]

    @property
    def right_share(self) -> str:
        """Return, as a percentage, how often the first suggestion was right."""
        return _format_thousandths(self.right)

    @property
    def three_share(self) -> str:
        """Return, as a percentage, how often the right category was among the first three suggestions."""
        return _format_thousandths(self.right_of_three)

    @property
    def sure_share(self) -> str:
        """Return, as a percentage, how often the first suggestion led by the confidence margin."""
        return _format_thousandths(self.sure)

    @property
    def sure_right_share(self) -> str:
        """Return, as a percentage, how often a confident suggestion was right."""
        return _format_thousandths(self.sure_right)


def _format_thousandths(thousandths: int) -> str:
    return f"{thousandths // 10}.{thousandths % 10} %"
