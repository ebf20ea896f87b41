"""Models of self-government; each change writes the row's `facts` to the register, where `checks` compares them."""

from __future__ import annotations

from typing import Any

from django.db import models
from django.utils.translation import gettext_lazy as _

from mulin.apps.governance import rules
from mulin.core.db.choices import CurrentChoices
from mulin.core.meetings.rules.powers import SUBJECTS
from mulin.core.records.models import Thread


class Registered(models.Model):
    """An abstract base for a community's record that has a register number."""

    thread = models.OneToOneField("records.Thread", on_delete=models.PROTECT, related_name="+")
    place = models.ForeignKey("places.Place", on_delete=models.PROTECT, related_name="+")

    class Meta:
        abstract = True

    def facts(self) -> dict[str, Any]:
        """Return the payload that the row's latest entry must hold; it names nobody."""
        raise NotImplementedError


class Demand(Registered):
    """Residents' signed demand for a meeting; `area` is the community or, for owners, a compound or building."""

    class Body(models.TextChoices):
        """The kinds of meeting that can be demanded."""

        ASSEMBLY = "assembly", _("居民（村民）会议")
        DELEGATES = "delegates", _("居民（村民）代表会议")
        OWNERS = "owners", _("业主大会")

    class State(models.TextChoices):
        """The state of a demand for a meeting."""

        OPEN = "open", _("联名中")
        REACHED = "reached", _("已达法定人数，须召开会议")
        CLOSED = "closed", _("联名已终止")

    body = models.CharField(max_length=12, choices=CurrentChoices(Body))
    area = models.ForeignKey("places.Place", on_delete=models.PROTECT, related_name="+")
    topic = models.CharField(max_length=120)
    state = models.CharField(max_length=8, choices=CurrentChoices(State), default=State.OPEN)
    counts = models.JSONField(default=list)  # the fields of each `rules.DemandSupport`
    due_on = models.DateField(null=True, blank=True)
    reason = models.CharField(max_length=200, blank=True)

    @property
    def procedure(self) -> str:
        """Return the code of the procedure that sets the number of signatures needed."""
        return rules.PROCEDURES[self.body][self.place.kind]

    @property
    def support(self) -> list[rules.DemandSupport]:
        """Return the demand's signature counts as of its last change, one per way of counting signers."""
        return [rules.DemandSupport(**values) for values in self.counts]

    def facts(self) -> dict[str, Any]:
        """Return the demand's entry payload, without the topic, so that an abusive topic can be erased."""
        payload = {name: getattr(self, name) for name in ("body", "state", "counts", "reason")}
        return payload | {"area": self.area.path, "due": str(self.due_on or ""), "signatures": self.signatures.count()}


class Signature(models.Model):
    """A signature on a demand; `recorded_by` is the signer's login, or that of the worker who entered it."""

    demand = models.ForeignKey(Demand, on_delete=models.CASCADE, related_name="signatures")
    person = models.ForeignKey("people.Person", on_delete=models.SET_NULL, null=True, related_name="+")
    first = models.BooleanField(default=False)  # the initiator's signature
    recorded_by = models.CharField(max_length=60)
    at = models.DateTimeField()

    @property
    def thread(self) -> Thread:
        """Return the thread of the signed demand, whose number identifies the signature in archive lists."""
        return self.demand.thread


class Mandate(Registered):
    """An assembly's mandate to the representatives; `record` is a resolution's number or a paper file reference."""

    subjects = models.JSONField()
    record = models.CharField(max_length=120)
    starts_on = models.DateField()
    ends_on = models.DateField()
    ended_why = models.CharField(max_length=200, blank=True)

    @property
    def subject_titles(self) -> list[str]:
        """Return the titles of the topics on which the mandate lets the representatives decide."""
        return [str(SUBJECTS[subject]) for subject in self.subjects]

    def facts(self) -> dict[str, Any]:
        """Return the mandate's entry payload; all of a mandate is public."""
        days = {"starts_on": str(self.starts_on), "ends_on": str(self.ends_on)}
        return {"subjects": self.subjects, "record": self.record, "reason": self.ended_why, **days}


class Review(Registered):
    """The committee's appraisal (民主评议) at one meeting."""

    meeting = models.OneToOneField("meetings.Meeting", on_delete=models.PROTECT, related_name="committee_review")
    present = models.PositiveIntegerField()  # the number of voters present

    def facts(self) -> dict[str, Any]:
        """Return the appraisal's entry payload: each member's votes, in the order of the published list."""
        votes = self.ratings.values("fit", "fair", "unfit", "dismissed")
        return {"meeting": self.meeting.thread.number, "present": self.present, "votes": list(votes)}


class Rating(models.Model):
    """The appraisal votes for one committee member; `dismissed` is true if they ended the member's office."""

    review = models.ForeignKey(Review, on_delete=models.CASCADE, related_name="ratings")
    person = models.ForeignKey("people.Person", on_delete=models.SET_NULL, null=True, related_name="+")
    name = models.CharField(max_length=120)
    fit = models.PositiveIntegerField()
    fair = models.PositiveIntegerField()
    unfit = models.PositiveIntegerField()
    dismissed = models.BooleanField(default=False)

    class Meta:
        ordering = ["pk"]

    @property
    def grade(self) -> str:
        """Return the member's grade, as a key of `rules.GRADES`."""
        return rules.compute_appraisal_grade(self.fit, self.unfit, self.review.present)

    @property
    def result(self) -> str:
        """Return the member's grade, or the dismissal, in words."""
        if self.dismissed:
            return str(_("连续两次不称职，职务终止"))
        return str(rules.GRADES[self.grade])
