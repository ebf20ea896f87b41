"""The models of the contact record, and of the days on which nobody need expect a resident at home."""

from __future__ import annotations

import uuid

from django.db import models
from django.utils.translation import gettext_lazy as _
from django.utils.translation import pgettext_lazy

from mulin.core.db.choices import CurrentChoices


class ContactRecord(models.Model):
    """One attempt to reach a resident: who, when, how, and with what result. It holds no words.

    `source` and `source_uuid` name the app and the row that it follows. `actor` is the reference of a login, or a
    helper's uuid. With `checks_safety` the attempt was made to learn whether the resident is safe. A `private` record
    stands for a diary note of an earlier version, and only its author sees it.

    `place` is where it happened, and stays when the resident moves. `recorded_at` is the time of typing, which earlier
    versions did not store.
    """

    class Channel(models.TextChoices):
        """The way in which a resident was contacted; the last two do not say that it was the resident in person."""

        VISIT = "visit", _("上门走访")
        CALL = "call", _("电话联系")
        CAME = "came", pgettext_lazy("contact", "来访")
        HELPER = "helper", _("帮扶人走访")
        MESSAGE = "message", _("本人填写")
        HOUSEHOLD = "home", _("走访本户")
        NOTED = "noted", _("仅登记情况")

    class Finding(models.TextChoices):
        """The result of an attempt to reach a resident."""

        REACHED = "reached", _("联系上本人")
        MISSED = "missed", _("未联系上")
        NEEDS_HELP = "help", _("急需帮助")

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    person = models.ForeignKey("people.Person", on_delete=models.CASCADE, related_name="+")
    at = models.DateTimeField(db_index=True)
    place = models.ForeignKey("places.Place", on_delete=models.PROTECT, null=True, blank=True, related_name="+")
    recorded_at = models.DateTimeField(null=True, blank=True)
    channel = models.CharField(max_length=8, choices=CurrentChoices(Channel))
    finding = models.CharField(max_length=8, choices=CurrentChoices(Finding))
    actor = models.CharField(max_length=60, blank=True)
    source = models.CharField(max_length=20)
    source_uuid = models.UUIDField()
    checks_safety = models.BooleanField(default=False)
    private = models.BooleanField(default=False)

    class Meta:
        constraints = [models.UniqueConstraint(fields=["source_uuid", "person"], name="one_contact_of_a_source")]

    @property
    def is_in_person(self) -> bool:
        """Whether the resident was reached in person."""
        return self.channel in PERSONAL_CHANNELS and self.finding != self.Finding.MISSED

    @property
    def finding_text(self) -> str:
        """The result in words, which say "reached" only of the resident in person."""
        if self.finding == self.Finding.REACHED and not self.is_in_person:
            return str(_("未确认联系上本人"))
        return self.get_finding_display()


class TimeAway(models.Model):
    """Days on which a resident is known not to be at home. It holds no words, so that no illness is recorded.

    `ended_at` is when she came back, as a worker said.
    """

    class Reason(models.TextChoices):
        """Why a resident is not at home."""

        HOSPITAL = "hospital", pgettext_lazy("time away", "住院")
        AWAY = "away", pgettext_lazy("time away", "外出")

    person = models.ForeignKey("people.Person", on_delete=models.CASCADE, related_name="+")
    reason = models.CharField(max_length=8, choices=CurrentChoices(Reason))
    starts_on = models.DateField()
    ends_on = models.DateField()
    ended_at = models.DateTimeField(null=True, blank=True)
    end_recorded_at = models.DateTimeField(null=True, blank=True)  # when the return was typed, if known
    recorded_at = models.DateTimeField()
    recorded_by = models.CharField(max_length=60)


# Only a contact by one of these ends an alarm or is the resident's own visit.
PERSONAL_CHANNELS = (
    ContactRecord.Channel.VISIT,
    ContactRecord.Channel.CALL,
    ContactRecord.Channel.CAME,
    ContactRecord.Channel.HELPER,
    ContactRecord.Channel.MESSAGE,
)
