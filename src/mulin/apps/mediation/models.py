"""Models of a mediation: the case, its parties and its notes."""

from __future__ import annotations

from django.db import models
from django.utils.translation import gettext_lazy as _

from mulin.apps.mediation.rules import PHASES
from mulin.core.db.choices import CurrentChoices


class Case(models.Model):
    """One dispute in mediation. `phase` and `due_on` derive from its entries; `meeting` is its public session."""

    thread = models.OneToOneField("records.Thread", on_delete=models.PROTECT, related_name="+")
    place = models.ForeignKey("places.Place", on_delete=models.PROTECT, related_name="+")
    mediator = models.CharField(max_length=40)
    meeting = models.OneToOneField("meetings.Meeting", on_delete=models.PROTECT, null=True, related_name="+")
    phase = models.CharField(max_length=12, choices=CurrentChoices(PHASES))
    due_on = models.DateField(null=True, blank=True)


class Party(models.Model):
    """A resident, a guest, or a firm or outsider known by name only."""

    case = models.ForeignKey(Case, on_delete=models.CASCADE, related_name="parties")
    order = models.PositiveSmallIntegerField()
    person = models.ForeignKey("people.Person", on_delete=models.SET_NULL, null=True, related_name="+")
    name = models.CharField(max_length=120)

    class Meta:
        ordering = ["order"]
        constraints = [models.UniqueConstraint(fields=["case", "order"], name="party_order")]

    def __str__(self) -> str:
        return f"{self.name} · {self.person.place.title}" if self.person and not self.person.guest else self.name


class Note(models.Model):
    """An erasable private text of a mediation case. Notes are never edited: a new draft is a new note."""

    class Kind(models.TextChoices):
        """The subject of a mediation note."""

        DISPUTE = "dispute", _("纠纷登记")
        SESSION = "session", _("调解记录")
        TERMS = "terms", _("协议内容")
        OUTCOME = "outcome", _("结果")

    case = models.ForeignKey(Case, on_delete=models.CASCADE, related_name="notes")
    kind = models.CharField(max_length=8, choices=CurrentChoices(Kind))
    text = models.OneToOneField("records.Sealed", on_delete=models.PROTECT, related_name="+")
    on = models.DateField()

    class Meta:
        ordering = ["pk"]
