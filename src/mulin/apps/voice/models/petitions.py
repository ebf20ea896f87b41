"""Formal complaints (信访), and local time limits for them."""

from __future__ import annotations

from django.db import models
from django.utils.translation import gettext_lazy as _

from mulin.apps.voice.models.voices import Voice
from mulin.apps.voice.rules import petition as rules
from mulin.core.db.choices import CurrentChoices


class Petition(models.Model):
    """A formal complaint: a voice that the office answers privately and in writing.

    `stage` and `due_on` are projected from its entries. `aside` holds the space-separated references of
    recused staff, who can open neither the petition nor its voice.
    """

    class Stage(models.TextChoices):
        """The latest decision on a petition."""

        RECEIVED = rules.RECEIVED, _("已登记，待告知是否受理")
        ACCEPTED = rules.ACCEPTED, _("已受理，办理中")
        EXTENDED = rules.EXTENDED, _("已延期，办理中")
        DECLINED = rules.DECLINED, _("不予受理")
        ANSWERED = rules.ANSWERED, _("已书面答复")

    voice = models.OneToOneField(Voice, on_delete=models.PROTECT, related_name="petition")
    stage = models.CharField(max_length=20, choices=CurrentChoices(Stage))
    due_on = models.DateField(null=True)
    aside = models.TextField(blank=True)

    @property
    def withdrawn(self) -> bool:
        """Return whether the speaker withdrew the petition or had it erased."""
        return self.voice.state == Voice.State.WITHDRAWN


class PetitionRule(models.Model):
    """Shorter time limits set by a province or city for petitions received from a date on; never edited."""

    tell_days = models.PositiveSmallIntegerField()  # to say whether it is accepted
    answer_days = models.PositiveSmallIntegerField()
    extra_days = models.PositiveSmallIntegerField()  # the longest extension
    source = models.CharField(max_length=200)
    starts_on = models.DateField()
    set_by = models.CharField(max_length=60)
    set_at = models.DateTimeField()
