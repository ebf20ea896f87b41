"""Models for the books of a collective or estate, their assets and statements, and the local thresholds."""

from __future__ import annotations

import hashlib
import uuid
from datetime import date
from typing import ClassVar

from django.db import models
from django.utils.translation import gettext_lazy as _
from django.utils.translation import pgettext_lazy

from mulin import canon
from mulin.core.db.choices import CurrentChoices
from mulin.core.groups.models import GroupKind
from mulin.core.records import money

RENT = "rent"
SHARED = "shared"
OPENING = "opening"
REFUND = "refund"
RETURNED = "returned"
KINDS = {
    RENT: money.MoneyCategory(_("租金"), incoming=True),
    "yield": money.MoneyCategory(_("经营、投资和利息"), incoming=True),
    "subsidy": money.MoneyCategory(_("补助和补偿"), incoming=True),
    "other_in": money.MoneyCategory(_("其他收入"), incoming=True),
    OPENING: money.MoneyCategory(_("建账结余"), incoming=True),
    RETURNED: money.MoneyCategory(_("退回的分红"), incoming=True),
    "repairs": money.MoneyCategory(_("维修和建设"), incoming=False),
    "welfare": money.MoneyCategory(_("公益和福利"), incoming=False),
    "wages": money.MoneyCategory(_("报酬和补贴"), incoming=False),
    "running": money.MoneyCategory(_("办公和管理"), incoming=False),
    "tax": money.MoneyCategory(_("税费"), incoming=False),
    "other_out": money.MoneyCategory(_("其他支出"), incoming=False),
    SHARED: money.MoneyCategory(_("成员分红"), incoming=False),
    REFUND: money.MoneyCategory(_("退还租金"), incoming=False),
}
# Lines of these kinds belong to a contract or a payout.
CONTRACT_AND_PAYOUT_KINDS = frozenset({RENT, REFUND, SHARED, RETURNED})


class Entered(models.Model):
    """An abstract row whose essential fields (`FACTS`) are hashed into the register on every change.

    Both `FACTS` and `OPTIONAL` are field names separated by spaces.
    `OPTIONAL` fields count only when set, so that rows from releases without them keep their hashes.
    """

    FACTS: ClassVar[str]
    OPTIONAL: ClassVar[str] = ""

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)

    class Meta:
        abstract = True

    def compute_digest(self) -> str:
        """Return the SHA-256 hash of the row's essential fields (`FACTS`) and of any optional ones that are set."""
        facts = [str(getattr(self, name)) for name in ("uuid", *self.FACTS.split())]
        optional_values = [(name, getattr(self, name)) for name in self.OPTIONAL.split()]
        facts += [f"{name}={value}" for name, value in optional_values if value]
        return hashlib.sha256(canon.encode_json_unchecked(facts).encode()).hexdigest()


class Books(Entered):
    """One group's public accounts. `next_on` is the last day of the first period not yet posted."""

    FACTS = "group_id months opened_on next_on"

    thread = models.OneToOneField("records.Thread", on_delete=models.PROTECT, related_name="books")
    group = models.OneToOneField("groups.Group", on_delete=models.PROTECT, related_name="books")
    place_path = models.CharField(max_length=120, db_index=True)
    # The length of a posting period.
    months = models.PositiveSmallIntegerField(
        choices=CurrentChoices([(3, _("每季度")), (1, _("每月（收支较多时）"))]), default=3
    )
    opened_on = models.DateField()
    next_on = models.DateField()

    @property
    def has_members(self) -> bool:
        """Return whether the group is a collective with shareholding members, unlike a housing estate's owners."""
        return self.group.kind == GroupKind.COLLECTIVE


class Asset(Entered):
    """A jointly owned asset. `area` is in hundredths of a square metre; `fen` is the book value."""

    FACTS = "books_id code name kind area fen where state keeper note missing_on"

    class Kind(models.TextChoices):
        """The category of an asset; lease prices are compared within a category."""

        LAND = "land", _("土地")
        BUILDING = "building", _("房屋、厂房")
        SHOP = "shop", _("店面")
        POND = "pond", _("水面")
        MACHINE = "machine", _("机器设备")
        INVESTMENT = "investment", _("对外投资")
        PARKING = "parking", _("车位")
        ADVERT = "advert", _("广告位")
        OTHER = "other", _("其他资产")

    class State(models.TextChoices):
        """An asset's use as reported by the accountant."""

        USED = "used", _("自用")
        IDLE = "idle", _("闲置")
        LET = "let", _("出租")
        GONE = "gone", _("已处置")

    books = models.ForeignKey(Books, on_delete=models.PROTECT, related_name="assets")
    place_path = models.CharField(max_length=120)
    code = models.CharField(max_length=40, blank=True)
    name = models.CharField(max_length=80)
    kind = models.CharField(max_length=12, choices=CurrentChoices(Kind))
    area = models.PositiveBigIntegerField(default=0)
    fen = models.PositiveBigIntegerField(default=0)
    where = models.CharField(max_length=80, blank=True)  # the asset's location
    state = models.CharField(max_length=8, choices=CurrentChoices(State), blank=True)
    keeper = models.CharField(max_length=40, blank=True)  # the custodian (保管人)
    note = models.CharField(max_length=200, blank=True)
    missing_on = models.DateField(null=True)  # the day an imported list no longer contained it

    def __str__(self) -> str:
        return self.name


class Decided(Entered):
    """An abstract row that needs a resolution, with its number, meeting, and dates passed and in force."""

    DECISION = "resolution meeting item decided_on in_force_on revoked"

    resolution = models.CharField(max_length=24, blank=True, db_index=True)
    meeting = models.CharField(max_length=24, blank=True)
    item = models.PositiveSmallIntegerField(default=0)  # the item of the meeting's agenda
    decided_on = models.DateField(null=True)
    in_force_on = models.DateField(null=True)
    revoked = models.BooleanField(default=False)

    class Meta:
        abstract = True


class Statement(Entered):
    """An account or member statement frozen as JSON for public posting; `upto` is its last money line's key."""

    FACTS = "books_id kind first last content upto posted_on where objections_on"

    class Kind(models.TextChoices):
        """The content of a statement: accounts or the member list."""

        ACCOUNT = "account", _("资产和收支公布")
        MEMBERS = "members", pgettext_lazy("collective", "成员名单公示")

    thread = models.OneToOneField("records.Thread", on_delete=models.PROTECT, related_name="statement")
    books = models.ForeignKey(Books, on_delete=models.PROTECT, related_name="statements")
    kind = models.CharField(max_length=8, choices=CurrentChoices(Kind))
    first = models.DateField()  # the first day of the period
    last = models.DateField()  # the last day of the period
    content = models.TextField()
    upto = models.PositiveBigIntegerField(default=0)
    posted_on = models.DateField(null=True)
    where = models.CharField(max_length=80, blank=True)  # where it was posted
    photo = models.ForeignKey("records.Attachment", null=True, on_delete=models.SET_NULL, related_name="+")
    objections_on = models.DateField(null=True)  # the last day for objections

    @property
    def sha256(self) -> str:
        """Return the content hash that is printed on the statement and stored in the register."""
        return hashlib.sha256(self.content.encode()).hexdigest()


class LocalRule(models.Model):
    """Dated thresholds set by the province or sub-district. Rows never change; the latest started applies.

    A contract of at most `small_fen` in total and `small_years` needs only the board's minutes. A money
    line of `large_fen` or more must be posted within `large_days`.
    """

    starts_on = models.DateField()
    small_fen = models.PositiveBigIntegerField(default=0)
    small_years = models.PositiveSmallIntegerField(default=1)
    large_fen = models.PositiveBigIntegerField(default=50_000_00)
    large_days = models.PositiveSmallIntegerField(default=5)
    objection_days = models.PositiveSmallIntegerField(default=15)
    source = models.CharField(max_length=200)
    set_by = models.CharField(max_length=60)

    @classmethod
    def list_started_by(cls, day: date) -> models.QuerySet[LocalRule]:
        """Return the rules that have started by a day, the one in force first."""
        return cls.objects.filter(starts_on__lte=day).order_by("-starts_on", "-pk")

    @classmethod
    def get_in_force(cls, day: date) -> LocalRule:
        """Return the rule in force on a day, or the defaults if none was entered."""
        return cls.list_started_by(day).first() or cls()
