"""Models of an election: voters, candidates, ballot boxes, counting tables and typed ballots."""

from __future__ import annotations

import uuid

from django.db import models
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from mulin.core.db.choices import CurrentChoices


class Election(models.Model):
    """One election of a group's officers; the columns from `starts_at` on are derived from its entries."""

    class Phase(models.TextChoices):
        """The phase of an election."""

        PREPARING = "preparing", _("筹备中")
        VOTING = "voting", _("投票中")
        COUNTING = "counting", _("计票中")
        OPEN = "open", _("待另行选举")
        ELECTED = "elected", _("已选出，待公告")
        DONE = "done", _("选举结束")
        CANCELLED = "cancelled", _("已取消")

    thread = models.OneToOneField("records.Thread", on_delete=models.PROTECT, related_name="+")
    place = models.ForeignKey("places.Place", on_delete=models.PROTECT, related_name="+")
    group = models.ForeignKey("groups.Group", on_delete=models.PROTECT, related_name="+")
    meeting = models.ForeignKey("meetings.Meeting", on_delete=models.PROTECT, null=True, related_name="+")
    starts_at = models.DateTimeField()
    room = models.CharField(max_length=80)
    phase = models.CharField(max_length=12, choices=CurrentChoices(Phase), default=Phase.PREPARING)
    listed_on = models.DateField(null=True, blank=True)  # the day on which the voter list was first posted
    due_on = models.DateField(null=True, blank=True)

    def __str__(self) -> str:
        return gettext("%(group)s换届选举") % {"group": self.group.title}


class Box(models.Model):
    """A polling station for the residents of its `places`, or a mobile ballot box carried to voters."""

    election = models.ForeignKey(Election, on_delete=models.CASCADE, related_name="boxes")
    order = models.PositiveSmallIntegerField()
    name = models.CharField(max_length=40)
    mobile = models.BooleanField(default=False)
    places = models.ManyToManyField("places.Place", related_name="+")

    class Meta:
        ordering = ["order"]
        constraints = [models.UniqueConstraint(fields=["election", "order"], name="election_box_order")]

    def __str__(self) -> str:
        return self.name


class Custody(models.Model):
    """The custodians of a ballot box from a given time, and the number they read on its seal."""

    box = models.ForeignKey(Box, on_delete=models.CASCADE, related_name="custody")
    vote = models.PositiveSmallIntegerField()  # the number of the vote within the election
    keepers = models.CharField(max_length=400)
    seal = models.CharField(max_length=40)
    at = models.DateTimeField()

    class Meta:
        ordering = ["pk"]


class Voter(models.Model):
    """A person on the voter register; `holder` is the proxy holder and `box` the assigned mobile box."""

    class Ground(models.TextChoices):
        """The legal ground on which a person may vote here."""

        HUKOU = "hukou", _("户籍在本社区（村）")
        RESIDENT = "resident", _("户籍不在本社区（村）的常住居民")
        WORKER = "worker", _("在本社区工作六个月以上的社区工作者")
        AWAY = "away", _("户籍在本村，不在本村居住，本人表示参加")
        ADMITTED = "admitted", _("在本村居住或者工作一年以上，村民（代表）会议同意")
        MEMBER = "member", _("有选举权的党员")

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    election = models.ForeignKey(Election, on_delete=models.CASCADE, related_name="voters")
    person = models.ForeignKey("people.Person", on_delete=models.SET_NULL, null=True, related_name="+")
    name = models.CharField(max_length=120)
    ground = models.CharField(max_length=10, choices=CurrentChoices(Ground))
    holder = models.ForeignKey("self", on_delete=models.SET_NULL, null=True, related_name="held")
    box = models.ForeignKey(Box, on_delete=models.SET_NULL, null=True, related_name="+")

    class Meta:
        constraints = [models.UniqueConstraint(fields=["election", "person"], name="election_voter_once")]


class Objection(models.Model):
    """An objection to the voter list or to a result, with the ruling on it."""

    election = models.ForeignKey(Election, on_delete=models.CASCADE, related_name="objections")
    order = models.PositiveSmallIntegerField()
    person = models.ForeignKey("people.Person", on_delete=models.SET_NULL, null=True, related_name="+")
    text = models.OneToOneField("records.Sealed", on_delete=models.PROTECT, related_name="+")
    ruling = models.OneToOneField("records.Sealed", on_delete=models.PROTECT, null=True, related_name="+")
    on = models.DateField()

    class Meta:
        ordering = ["order"]
        constraints = [models.UniqueConstraint(fields=["election", "order"], name="election_objection_order")]


class Candidate(models.Model):
    """A nominated or write-in candidate; `note` tells namesakes apart."""

    class Proposer(models.TextChoices):
        """The kind of proposer who nominated a candidate."""

        PARTY = "party", _("党组织提名")
        VOTERS = "voters", _("选民联名提名")
        MEMBERS = "members", _("党员推荐")
        RESIDENTS = "residents", _("居民推荐")
        SELF = "self", _("本人自荐")
        BALLOT = "ballot", _("另选他人")

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    election = models.ForeignKey(Election, on_delete=models.CASCADE, related_name="candidates")
    order = models.PositiveSmallIntegerField()
    person = models.ForeignKey("people.Person", on_delete=models.SET_NULL, null=True, related_name="+")
    name = models.CharField(max_length=120)
    note = models.CharField(max_length=30, blank=True)
    proposer = models.CharField(max_length=10, choices=CurrentChoices(Proposer))
    proposers = models.PositiveSmallIntegerField(default=0)  # the number of people who signed the nomination
    checker = models.CharField(max_length=80, blank=True)  # who checked the candidate's eligibility
    speech = models.TextField(blank=True)  # the candidate's public statement
    withdrawn = models.BooleanField(default=False)
    office = models.OneToOneField("groups.Office", on_delete=models.SET_NULL, null=True, related_name="+")

    class Meta:
        ordering = ["order"]
        constraints = [models.UniqueConstraint(fields=["election", "order"], name="election_candidate_order")]

    def __str__(self) -> str:
        if not self.note:
            return self.name
        return gettext("%(name)s（%(note)s）") % {"name": self.name, "note": self.note}

    @property
    def stands(self) -> bool:
        """Return whether the candidacy is active; a write-in's is active only after an eligibility check."""
        is_unchecked_write_in = self.proposer == self.Proposer.BALLOT and not self.checker
        return not self.withdrawn and not is_unchecked_write_in


class Pledge(models.Model):
    """A candidate's pledge; if it has a deadline and the candidate wins, it becomes the matter `number`."""

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    candidate = models.ForeignKey(Candidate, on_delete=models.CASCADE, related_name="pledges")
    text = models.CharField(max_length=120)
    due_on = models.DateField(null=True, blank=True)
    number = models.CharField(max_length=24, blank=True)

    class Meta:
        ordering = ["pk"]


class Table(models.Model):
    """A counting table in one vote; `salt` keeps the digest of its ballots from revealing them."""

    election = models.ForeignKey(Election, on_delete=models.CASCADE, related_name="tables")
    vote = models.PositiveSmallIntegerField()  # the number of the vote within the election
    order = models.PositiveSmallIntegerField()
    salt = models.UUIDField(default=uuid.uuid4)

    class Meta:
        ordering = ["vote", "order"]
        constraints = [models.UniqueConstraint(fields=["election", "vote", "order"], name="election_table_order")]


class Seat(models.Model):
    """One of a counting table's four members; the access code derives from `uuid` and only its MAC is stored.

    `device` is a random marker of the one browser that has used the code, so that nobody else can type
    under the same seat unnoticed.
    """

    class Role(models.TextChoices):
        """A member's role at a counting table."""

        CALLER = "caller", _("唱票人")
        FIRST = "first", _("计票人甲")
        SECOND = "second", _("计票人乙")
        SCRUTINEER = "scrutineer", _("监票人")

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    table = models.ForeignKey(Table, on_delete=models.CASCADE, related_name="seats")
    role = models.CharField(max_length=10, choices=CurrentChoices(Role))
    person = models.ForeignKey("people.Person", on_delete=models.SET_NULL, null=True, related_name="+")
    name = models.CharField(max_length=120)
    code_mac = models.CharField(max_length=64, db_index=True)
    relieved = models.BooleanField(default=False)  # replaced by another person
    device = models.CharField(max_length=32, blank=True, default="")

    class Meta:
        ordering = ["pk"]


class Sheet(models.Model):
    """One paper ballot's marks as each of two typists entered them, and the agreed version that counts.

    The marks are stored in the form of `rules.ballot_marks`.
    """

    table = models.ForeignKey(Table, on_delete=models.CASCADE, related_name="sheets")
    number = models.PositiveIntegerField()
    first = models.TextField(blank=True)
    second = models.TextField(blank=True)
    agreed = models.TextField(blank=True)
    decided = models.BooleanField(default=False)  # the scrutineer ruled on this ballot

    class Meta:
        constraints = [models.UniqueConstraint(fields=["table", "number"], name="election_sheet_number")]
