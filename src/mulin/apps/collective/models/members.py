"""Models for members' stakes, payouts and each stake's portion of a payout."""

from __future__ import annotations

from django.db import models
from django.utils.translation import gettext_lazy as _

from mulin.apps.collective.models.books import Books, Decided, Entered
from mulin.core.db.choices import CurrentChoices


class Stake(Entered):
    """A member's shareholding, in hundredths of a share, over a date range. A change starts a new row.

    The member need not be a registered resident. A household's money goes to the account of the member
    marked as `payee`.
    """

    # Each change writes a hash of these fields to the register (the audit log), so that a later edit of the row can be
    # detected. `compute_digest` of the base class always hashes the `FACTS`, and an `OPTIONAL` field only if it is set.
    FACTS = "books_id name shares starts_on ends_on why ended ended_why"
    OPTIONAL = "kind household payee"

    class Kind(models.TextChoices):
        """The holder of a stake: a member, a deceased member's household or the collective itself."""

        MEMBER = "", _("成员")
        KEPT = "kept", _("已故，份额留在户内")
        COLLECTIVE = "collective", _("集体股")

    books = models.ForeignKey(Books, on_delete=models.PROTECT, related_name="stakes")
    place_path = models.CharField(max_length=120)
    person = models.ForeignKey("people.Person", null=True, on_delete=models.SET_NULL, related_name="stakes")
    name = models.CharField(max_length=120)
    shares = models.PositiveBigIntegerField()
    starts_on = models.DateField()
    ends_on = models.DateField(null=True)
    why = models.CharField(max_length=120)  # the basis for the shares
    ended = models.CharField(max_length=16, blank=True)  # the code of the reason why it ended
    ended_why = models.CharField(max_length=120, blank=True)  # the evidence for that reason
    account = models.CharField(max_length=32, blank=True)  # the member's bank account
    kind = models.CharField(max_length=12, choices=CurrentChoices(Kind), blank=True, default="")
    household = models.CharField(max_length=40, blank=True, default="")
    payee = models.BooleanField(default=False)
    birth_year = models.PositiveSmallIntegerField(null=True)  # only for a member who is not a registered resident

    def __str__(self) -> str:
        return self.name

    @property
    def predates_books(self) -> bool:
        """Return whether the shareholding is older than the books, so that it may have begun before `starts_on`."""
        return self.starts_on == self.books.opened_on


class Payout(Decided):
    """A distribution of `fen`, less reserves, to a collective's members.

    `members`, `shares`, `odd` and `proof` summarise its portions. `retained` is the portion of the
    collective's own shares, which stays in the account; `unpaid` is the amount that some households have
    not received after payment has begun.
    """

    # The fields that are hashed into the register, as for `Stake`.
    FACTS = f"books_id state title fen reserve welfare pay_on members shares odd proof why {Decided.DECISION}"
    OPTIONAL = "source retained unpaid"

    class Source(models.TextChoices):
        """The origin of a payout's money, which determines the meeting that may decide it."""

        GAIN = "", _("经营收益等（成员大会或代表大会决定）")
        COMPENSATION = "compensation", _("土地补偿费（只能由成员大会决定）")

    class State(models.TextChoices):
        """The state of a payout."""

        DRAFT = "draft", _("方案待会议决定")
        DECIDED = "decided", _("已通过，待发放")
        PAID = "paid", _("已发放")
        DROPPED = "dropped", _("已作废")

    thread = models.OneToOneField("records.Thread", on_delete=models.PROTECT, related_name="payout")
    books = models.ForeignKey(Books, on_delete=models.PROTECT, related_name="payouts")
    state = models.CharField(max_length=8, choices=CurrentChoices(State), default=State.DRAFT)
    title = models.CharField(max_length=60)
    fen = models.PositiveBigIntegerField()
    reserve = models.PositiveBigIntegerField(default=0)  # the reserve fund (公积金), in fen
    welfare = models.PositiveBigIntegerField(default=0)  # the welfare fund (公益金), in fen
    pay_on = models.DateField()
    members = models.PositiveIntegerField(default=0)
    shares = models.PositiveBigIntegerField(default=0)
    odd = models.PositiveIntegerField(default=0)  # the fen left over after rounding every portion down
    proof = models.CharField(max_length=64, blank=True)  # a hash of the portions
    why = models.CharField(max_length=200, blank=True)
    source = models.CharField(max_length=12, choices=CurrentChoices(Source), blank=True, default="")
    retained = models.PositiveBigIntegerField(default=0)
    unpaid = models.PositiveBigIntegerField(default=0)

    @property
    def shared_fen(self) -> int:
        """Return the amount divided among the stakes: the total less reserves."""
        return self.fen - self.reserve - self.welfare

    @property
    def payable(self) -> int:
        """Return the total payable to members, without the collective's own portion."""
        return self.shared_fen - self.retained

    @property
    def paid(self) -> int:
        """Return the amount that members have received so far."""
        has_payment_begun = self.unpaid or self.state == self.State.PAID
        return self.payable - self.unpaid if has_payment_begun else 0


class Portion(models.Model):
    """One shareholding's part of a payout; `unpaid` marks a part that was left out of a payment or came back."""

    payout = models.ForeignKey(Payout, on_delete=models.PROTECT, related_name="portions")
    stake = models.ForeignKey(Stake, on_delete=models.PROTECT, related_name="portions")
    fen = models.PositiveBigIntegerField()
    unpaid = models.BooleanField(default=False)

    class Meta:
        constraints = [models.UniqueConstraint(fields=["payout", "stake"], name="one_portion_of_a_stake")]
