"""The models of home visits, which a third person confirms, and of what helpers send about them."""

from __future__ import annotations

import uuid

from django.db import models
from django.db.models import F, Q
from django.utils.translation import gettext_lazy as _

from mulin.apps.care.rules import codes
from mulin.core.db.choices import CurrentChoices
from mulin.core.places.models import Place


class Visit(models.Model):
    """A helper's home visit to a resident.

    `began_by` recorded the arrival, `recorder` the departure, and `confirmer` confirmed the visit. Each is a
    person's uuid, or a login's for staff. `place` is where it was made, and is empty until it has ended.
    """

    class State(models.TextChoices):
        """The state of a visit."""

        PLANNED = "planned", _("已约好")
        BEGUN = "begun", _("正在走访")
        ENDED = "ended", _("待核实")
        CONFIRMED = "confirmed", _("已核实")
        DENIED = "denied", _("未上门")
        CANCELLED = "cancelled", _("走访未成")

    class How(models.TextChoices):
        """The channel by which a helper's arrival was reported."""

        CODE = "code", _("扫门卡二维码")
        PHONE = "phone", _("电话告知社区")
        SLIP = "slip", _("纸质回条")
        OWN = "own", _("帮扶人自己记录")  # without a check-in, so the hour is not known

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    pair = models.ForeignKey("care.Pair", on_delete=models.CASCADE, related_name="visits")
    place = models.ForeignKey("places.Place", on_delete=models.PROTECT, null=True, blank=True, related_name="+")
    service = models.CharField(max_length=20, choices=CurrentChoices(codes.NEEDS))
    state = models.CharField(max_length=10, choices=CurrentChoices(State), default=State.PLANNED)
    planned_at = models.DateTimeField()
    planned_by = models.CharField(max_length=60)
    starts_at = models.DateTimeField()
    ends_at = models.DateTimeField()
    how = models.CharField(max_length=10, choices=CurrentChoices(How), blank=True)  # how the arrival was reported
    began_at = models.DateTimeField(null=True, blank=True)
    ended_at = models.DateTimeField(null=True, blank=True)
    outcome = models.CharField(max_length=10, choices=CurrentChoices(codes.OUTCOMES), blank=True)
    began_by = models.CharField(max_length=36, blank=True)
    recorder = models.CharField(max_length=36, blank=True)
    confirmer = models.CharField(max_length=36, blank=True)
    confirmed_at = models.DateTimeField(null=True, blank=True)
    asked_at = models.DateTimeField(null=True, blank=True)  # when a worker asked about the problem found
    pair_ended_at = models.DateTimeField(null=True, blank=True)  # set when the end of the pair is what cancelled it
    unbooked = models.BooleanField(default=False, db_default=False)  # its hours go by its real times, not by a plan
    lapsed = models.BooleanField(default=False, db_default=False)  # cancelled only because no slip had come

    @property
    def home(self) -> Place:
        """Return where the visit was made, or until then where the resident lives."""
        return self.place or self.pair.person.place

    @property
    def left_open(self) -> bool:
        """Return whether the helper's arrival was recorded but no departure."""
        return self.began_at is not None and self.ended_at is None

    @property
    def minutes(self) -> int:
        """Return the length of the visit in minutes, or 0 if it has not ended."""
        if not (self.began_at and self.ended_at):
            return 0
        return int((self.ended_at - self.began_at).total_seconds()) // 60

    @property
    def to_ask(self) -> bool:
        """Return whether the visit found a problem that no worker has asked about yet."""
        return self.outcome in codes.FOLLOW_UP_OUTCOMES and self.asked_at is None

    class Meta:
        indexes = [models.Index(fields=["state", "starts_at"], name="care_visit_state")]
        constraints = [
            models.CheckConstraint(condition=Q(ends_at__gt=F("starts_at")), name="visit_ends_after_it_starts"),
            models.CheckConstraint(
                condition=Q(starts_at__gt=F("planned_at")) | Q(unbooked=True), name="visit_planned_before"
            ),
            models.CheckConstraint(
                condition=Q(ended_at=None) | Q(ended_at__gte=F("began_at")), name="visit_left_after_coming"
            ),
            models.CheckConstraint(
                condition=~Q(state="confirmed")
                | (~Q(confirmer="") & ~Q(confirmer=F("recorder")) & ~Q(confirmer=F("began_by"))),
                name="visit_confirmed_by_another",
            ),
        ]


class VisitReport(models.Model):
    """What a helper herself sent about a visit. She may send more about the same visit, and take each back.

    The visit's outcome is the gravest of the reports that stand. The resident reads the words only in her data copy.
    """

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    visit = models.ForeignKey(Visit, on_delete=models.CASCADE, related_name="reports")
    outcome = models.CharField(max_length=10, choices=CurrentChoices(codes.OUTCOMES))
    words = models.TextField(blank=True)
    sound = models.BinaryField(default=b"")
    content_type = models.CharField(max_length=60, blank=True)  # of the recording; empty if there is none
    sender = models.CharField(max_length=36)  # her uuid; a correction may give the visit to another helper
    sent_at = models.DateTimeField()
    withdrawn_at = models.DateTimeField(null=True, blank=True)

    @property
    def has_message(self) -> bool:
        """Return whether there are words or a recording."""
        return bool(self.words or self.content_type)

    @property
    def can_be_withdrawn(self) -> bool:
        """Return whether taking it back would change anything; a visit that somebody has answered for stands."""
        if self.withdrawn_at or self.visit.state == Visit.State.DENIED:
            return False
        says_only_that_she_came = self.outcome == codes.WELL and not self.has_message
        return not (says_only_that_she_came and self.visit.state == Visit.State.CONFIRMED)
