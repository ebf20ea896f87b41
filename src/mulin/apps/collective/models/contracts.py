"""Models for leases and their amendments."""

from __future__ import annotations

import json
from datetime import date
from typing import Any

from django.db import models
from django.utils.translation import gettext_lazy as _

from mulin.apps.collective.models.books import Asset, Books, Decided
from mulin.apps.collective.rules import rent
from mulin.core.db.choices import CurrentChoices
from mulin.core.records.models import Thread

TERMS = ("starts_on", "ends_on", "yearly", "months", "rise", "rise_years", "rise_fen", "adjustments", "first_due_on")


def build_rent_terms(*columns: Any) -> rent.RentTerms:
    """Build `rent.RentTerms` from the values of a contract's `TERMS` columns."""
    starts_on, ends_on, yearly, months, rise, rise_years, rise_fen, adjustments_json, first_due_on = columns
    stored_adjustments = json.loads(adjustments_json) if adjustments_json else ()
    adjustments = tuple(
        rent.RentAdjustment(kind, date.fromisoformat(day), fen) for kind, day, fen in stored_adjustments
    )
    return rent.RentTerms(starts_on, ends_on, yearly, months, rise, rise_years, rise_fen, adjustments, first_due_on)


class Contract(Decided):
    """A lease of collective assets. `what`, `kind` and `area` are copied from the assets at creation.

    Rent is tracked from `counts_from`; `next_due` is the first due date not paid in full. `insider` names
    the board member behind the tenant. `adjustments` caches, as JSON, the rent changes of applied
    amendments. `agreed_until` is the end date before an early termination; `arrears` were carried over
    from the old books on `arrears_on`.
    """

    # Each change writes a hash of these fields to the register (the audit log), so that a later edit of the row can be
    # detected. `compute_digest` of the base class always hashes the `FACTS`, and an `OPTIONAL` field only if it is set.
    FACTS = (
        "books_id state ground code what kind area tenant insider found because starts_on ends_on yearly months rise "
        f"rise_years signed_on counts_from minutes why proposed_on {Decided.DECISION}"
    )
    OPTIONAL = "rise_fen adjustments agreed_until called_off_on arrears arrears_on first_due_on"

    class State(models.TextChoices):
        """The state of a contract."""

        DRAFT = "draft", _("草案，未生效")
        SIGNED = "signed", _("已签订")
        DROPPED = "dropped", _("已作废")

    class Ground(models.TextChoices):
        """The legal basis of a contract."""

        RESOLUTION = "resolution", _("决议")
        MINUTES = "minutes", _("理事会或业委会的纪要")
        BEFORE = "before", _("此前签订，无决议记录")
        HOUSEHOLDS = "households", _("家庭承包，仅登记")

    class Found(models.TextChoices):
        """How the tenant was found."""

        TENDER = "tender", _("公开招标、竞价")
        PLATFORM = "platform", _("产权交易平台")
        AGREED = "agreed", _("协商")
        RENEWED = "renewed", _("续租")

    MONTHS = ((12, _("每年交")), (6, _("每半年交")), (3, _("每季度交")), (1, _("每月交")), (rent.ONCE, _("一次交清")))

    thread = models.OneToOneField("records.Thread", on_delete=models.PROTECT, related_name="contract")
    books = models.ForeignKey(Books, on_delete=models.PROTECT, related_name="contracts")
    place_path = models.CharField(max_length=120, db_index=True)
    assets = models.ManyToManyField(Asset, related_name="contracts")
    state = models.CharField(max_length=8, choices=CurrentChoices(State), default=State.DRAFT)
    ground = models.CharField(max_length=12, choices=CurrentChoices(Ground), default=Ground.RESOLUTION)
    code = models.CharField(max_length=40, blank=True)
    what = models.CharField(max_length=120)
    kind = models.CharField(max_length=12, choices=CurrentChoices(Asset.Kind), blank=True)
    area = models.PositiveBigIntegerField(default=0)
    tenant = models.CharField(max_length=80)
    insider = models.CharField(max_length=120, blank=True)
    found = models.CharField(max_length=10, choices=CurrentChoices(Found), blank=True)  # how the tenant was selected
    # The number of the record that led to it, such as the contract it renews.
    because = models.CharField(max_length=24, blank=True)
    starts_on = models.DateField()
    ends_on = models.DateField()
    yearly = models.PositiveBigIntegerField()  # the first year's rent, in fen
    months = models.PositiveSmallIntegerField(choices=CurrentChoices(MONTHS), default=12)  # between payments
    rise = models.PositiveSmallIntegerField(default=0)  # the rent increase, in hundredths of a per cent
    rise_years = models.PositiveSmallIntegerField(default=1)  # years between increases
    signed_on = models.DateField(null=True)
    counts_from = models.DateField(null=True)
    next_due = models.DateField(null=True)
    minutes = models.CharField(max_length=120, blank=True)  # the board's minutes that approved it
    # The signed original.
    paper = models.ForeignKey("records.Attachment", null=True, on_delete=models.SET_NULL, related_name="+")
    why = models.CharField(max_length=200, blank=True)  # why it was dropped or ended early
    proposed_on = models.DateField(null=True)  # when its expiry was proposed for a meeting's agenda
    rise_fen = models.PositiveBigIntegerField(default=0)  # a fixed rent increase, instead of `rise`
    adjustments = models.TextField(blank=True, default="")
    agreed_until = models.DateField(null=True)
    called_off_on = models.DateField(null=True)
    arrears = models.PositiveBigIntegerField(default=0)
    arrears_on = models.DateField(null=True)
    # When the first period's rent is due. Empty if rent is due on each period's first day.
    first_due_on = models.DateField(_("首期交租日期"), null=True)

    def __str__(self) -> str:
        return self.what

    @property
    def terms(self) -> rent.RentTerms:
        """Return the terms from which the rent is computed."""
        return build_rent_terms(*(getattr(self, name) for name in TERMS))

    @property
    def earns_rent(self) -> bool:
        """Return whether rent is tracked: the contract is signed and is not household land."""
        return self.state == self.State.SIGNED and self.ground != self.Ground.HOUSEHOLDS


class Amendment(Decided):
    """A change to a lease: a rent waiver or new yearly rent (`fen`) from the due date `first`, or a new end.

    Its entries are on the contract's thread. `was` is the agreed end date before it took effect.
    """

    # The fields that are hashed into the register, as for `Contract`.
    FACTS = f"contract_id order kind state first fen ends_on was why dropped_why {Decided.DECISION}"

    class Kind(models.TextChoices):
        """The type of an amendment: a rent remission or new terms."""

        REMISSION = rent.REMISSION, _("减免租金")
        TERMS = rent.NEW_RENT, _("变更租金或租期")

    class State(models.TextChoices):
        """The state of an amendment."""

        DRAFT = "draft", _("草案，待会议决定")
        APPLIED = "applied", _("已生效")
        DROPPED = "dropped", _("已作废")

    contract = models.ForeignKey(Contract, on_delete=models.PROTECT, related_name="amendments")
    order = models.PositiveSmallIntegerField()  # its sequence number within the contract
    kind = models.CharField(max_length=12, choices=CurrentChoices(Kind))
    state = models.CharField(max_length=8, choices=CurrentChoices(State), default=State.DRAFT)
    first = models.DateField(null=True)
    fen = models.PositiveBigIntegerField(default=0)
    ends_on = models.DateField(null=True)
    was = models.DateField(null=True)
    why = models.CharField(max_length=120)
    dropped_why = models.CharField(max_length=120, blank=True)

    class Meta:
        constraints = [models.UniqueConstraint(fields=["contract", "order"], name="amendment_order")]

    @property
    def thread(self) -> Thread:
        """Return the thread of the amended contract."""
        return self.contract.thread

    @property
    def books(self) -> Books:
        """Return the books of the amended contract."""
        return self.contract.books
