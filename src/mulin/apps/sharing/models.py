"""Models of lending: stations, items, copies and loans."""

from __future__ import annotations

from datetime import date
from functools import cached_property
from uuid import UUID, uuid4

from django.db import models
from django.utils.translation import gettext, pgettext_lazy
from django.utils.translation import gettext_lazy as _

from mulin.core.dates import end_of_day, to_local_date
from mulin.core.db.choices import CurrentChoices


class ItemKind(models.TextChoices):
    """The kinds of lendable items: book, tool, vehicle and room."""

    BOOK = "book", _("图书")
    TOOL = "tool", _("工具")
    VEHICLE = "vehicle", _("车辆")
    ROOM = "room", _("场地")


class Station(models.Model):
    """A reading room or counter that lends items, run by the officers of a group.

    Its `uuid` is that of its facility. Its barcodes begin with `number`; `labels` counts those issued.
    """

    uuid = models.UUIDField(unique=True)
    facility = models.OneToOneField("places.Facility", on_delete=models.PROTECT, related_name="+")
    group = models.ForeignKey("groups.Group", on_delete=models.PROTECT, related_name="+")
    place_path = models.CharField(max_length=120, db_index=True)
    number = models.PositiveSmallIntegerField(unique=True)
    labels = models.PositiveIntegerField(default=0)

    def __str__(self) -> str:
        return self.facility.title


class Item(models.Model):
    """A catalogue record of a book, tool, vehicle or room, of which there may be several copies.

    `station` catalogued it; a book may have copies of other stations too. `key` identifies duplicates,
    `shelf` sorts books in shelf order, and `facility` is set for a room.
    """

    uuid = models.UUIDField(unique=True, default=uuid4)
    kind = models.CharField(max_length=8, choices=CurrentChoices(ItemKind))
    station = models.ForeignKey(Station, on_delete=models.PROTECT, related_name="+")
    place_path = models.CharField(max_length=120)
    title = models.CharField(max_length=200)
    author = models.CharField(max_length=120, blank=True)
    publisher = models.CharField(max_length=120, blank=True)
    year = models.PositiveSmallIntegerField(null=True, blank=True)
    isbn = models.CharField(max_length=13, blank=True, db_index=True)
    call_number = models.CharField(max_length=40, blank=True)
    about = models.CharField(max_length=300, blank=True)
    key = models.CharField(max_length=32, db_index=True)
    shelf = models.CharField(max_length=160, blank=True, db_index=True)
    picture = models.ForeignKey("records.Attachment", on_delete=models.SET_NULL, null=True, related_name="+")
    facility = models.OneToOneField("places.Facility", on_delete=models.PROTECT, null=True, related_name="+")

    def __str__(self) -> str:
        """Return the title in the quotation marks that suit a book or a thing."""
        pattern = gettext("《%(title)s》") if self.is_book else gettext("“%(title)s”")
        return pattern % {"title": self.title}

    @property
    def is_book(self) -> bool:
        """Return whether the item is a book, which is queued for; everything else is reserved by date."""
        return self.kind == ItemKind.BOOK


class Box(models.Model):
    """A box of books that moves between stations; it is at `station`, or left for `target` at `sent_at`."""

    uuid = models.UUIDField(unique=True, default=uuid4)
    barcode = models.CharField(max_length=40, unique=True)
    station = models.ForeignKey(Station, on_delete=models.PROTECT, related_name="+")
    target = models.ForeignKey(Station, on_delete=models.PROTECT, null=True, related_name="+")
    sent_at = models.DateTimeField(null=True)


class Copy(models.Model):
    """One physical copy of an item, with a barcode; it belongs to `home` and is at `station`.

    Whether it is out follows from its loans. Barcodes that came from elsewhere may be duplicated. `seen_at`
    is when it was last put on its shelf.
    """

    class State(models.TextChoices):
        """The physical states of a copy, which decide whether it can be lent."""

        KEPT = "kept", _("可借")  # in stock and in good order, whether on the shelf or on loan
        TRAVELLING = "travelling", _("随书箱运送中")
        BROKEN = "broken", _("已损坏，待修")
        LOST = "lost", _("已遗失")
        WITHDRAWN = "withdrawn", _("已剔除")

    uuid = models.UUIDField(unique=True, default=uuid4)
    item = models.ForeignKey(Item, on_delete=models.PROTECT, related_name="copies")
    barcode = models.CharField(max_length=40, db_index=True)
    home = models.ForeignKey(Station, on_delete=models.PROTECT, related_name="+")
    station = models.ForeignKey(Station, on_delete=models.PROTECT, related_name="+")
    place_path = models.CharField(max_length=120)
    state = models.CharField(max_length=10, choices=CurrentChoices(State), default=State.KEPT)
    box = models.ForeignKey(Box, on_delete=models.SET_NULL, null=True, related_name="copies")
    added_at = models.DateTimeField()
    seen_at = models.DateTimeField()
    imported = models.BooleanField(default=False, db_default=False)  # so `added_at` is not when it came

    def __str__(self) -> str:
        return f"{self.item} {self.barcode}"


class Loan(models.Model):
    """A request for an item, a current loan, or a finished one.

    A queueing reader has no copy yet; the queue is ordered by `asked_at` and primary key. Things are
    reserved from `starts_at` to `ends_at`, and the dates of one request share a `series`. `due_on` is the
    last day of the current stage: queueing, collection or loan. `from_path` and `to_path` are the lending
    and the borrowing community, which stay when `person` is erased.

    A request may be for a `quantity` of a thing. Each piece that is handed over becomes a loan of its own in the
    `series`, with its copy. Without a `person`, an open loan is in the name of its `group`.
    """

    class State(models.TextChoices):
        """The states of a loan, from requested to returned, lost, missed or cancelled."""

        ASKED = "asked", _("排队中")
        READY = "ready", _("已预留")  # a book is held for collection, or a reservation is approved
        OUT = "out", _("已借出")
        BACK = "back", _("已归还")
        LOST = "lost", _("已遗失")
        MISSED = "missed", _("预约未成功")
        DROPPED = "dropped", pgettext_lazy("loan", "已取消")

    class Why(models.TextChoices):
        """The reasons why a loan request ended without a loan."""

        TAKEN = "taken", _("该时段已被预约")
        TURN = "turn", _("多人预约同一天，今年借用较少者优先")
        EARLIER = "earlier", _("多人预约同一天，今年借用次数相同，先预约者优先")
        DECLINED = "declined", _("管理员未同意")
        LAPSED = "lapsed", _("已过期")
        SILENT = "silent", _("未按季度确认续用，场地预约已取消")
        LEFT = "left", _("已不在本地居住")

    class Reminder(models.IntegerChoices):
        """The latest reminder queued for a loan's current due day."""

        NONE = 0
        MOVED = 1  # the due day was moved
        BEFORE = 2  # shortly before the due day
        AFTER = 3  # the day after it
        AGAIN = 4  # two weeks after it

    uuid = models.UUIDField(unique=True, default=uuid4)
    series = models.UUIDField(default=uuid4, db_index=True)
    item = models.ForeignKey(Item, on_delete=models.PROTECT, related_name="loans")
    copy = models.ForeignKey(Copy, on_delete=models.PROTECT, null=True, related_name="loans")
    station = models.ForeignKey(Station, on_delete=models.PROTECT, related_name="+")
    person = models.ForeignKey("people.Person", on_delete=models.SET_NULL, null=True, related_name="+")
    group = models.ForeignKey("groups.Group", on_delete=models.SET_NULL, null=True, related_name="+")
    quantity = models.PositiveSmallIntegerField(_("数量"), default=1, db_default=1)
    from_path = models.CharField(max_length=120)
    to_path = models.CharField(max_length=120)
    state = models.CharField(max_length=8, choices=CurrentChoices(State))
    why = models.CharField(max_length=8, choices=CurrentChoices(Why), blank=True)
    asked_at = models.DateTimeField()
    starts_at = models.DateTimeField(null=True)
    ends_at = models.DateTimeField(null=True)
    out_at = models.DateTimeField(null=True)
    closed_at = models.DateTimeField(null=True)
    due_on = models.DateField()
    confirm_by = models.DateField(null=True)  # a weekly reservation lapses unless confirmed by then
    reminded = models.BooleanField(default=False)  # the borrower was asked for that confirmation
    # The notice has not reached the borrower yet, so the time to collect or confirm has not begun.
    untold = models.BooleanField(default=False, db_default=False)
    fetch_on = models.DateField(null=True)  # the open day on which a tool or vehicle is handed over
    reminder = models.PositiveSmallIntegerField(choices=CurrentChoices(Reminder), default=0, db_default=0)
    renewals = models.PositiveSmallIntegerField(default=0)
    to_door = models.BooleanField(default=False)  # a neighbour delivers or collects the book
    overruled = models.BooleanField(default=False)  # a keeper overrode an objection
    words = models.CharField(max_length=200, blank=True)  # the borrower's note on the request
    answer = models.CharField(max_length=200, blank=True)  # the keeper's reason for declining
    look_out = models.CharField(max_length=200, blank=True)  # condition when handed over
    look_back = models.CharField(max_length=200, blank=True)  # condition when returned
    photo = models.ForeignKey("records.Attachment", on_delete=models.SET_NULL, null=True, related_name="+")

    class Meta:
        indexes = [models.Index(fields=["state", "due_on"], name="loan_due")]
        constraints = [models.UniqueConstraint(fields=["copy"], condition=models.Q(state="out"), name="copy_out_once")]

    @cached_property
    def piece_count(self) -> int:
        """Return how many pieces it stands for in a list; `merge_pieces` adds those that went out with it."""
        return self.quantity

    def describe_pieces(self) -> str:
        """Return the item's title, with the number of pieces if there are several."""
        return f"{self.item} ×{self.piece_count}" if self.piece_count > 1 else str(self.item)

    @property
    def borrower(self) -> tuple[str, int | None]:
        """Return who answers for this loan: the person if any, else the group."""
        return ("person", self.person_id) if self.person_id else ("group", self.group_id)

    @property
    def occasion(self) -> tuple[UUID, date | None]:
        """Return what the pieces of one use have in common: the request and the day."""
        return self.series, to_local_date(self.starts_at) if self.starts_at else None

    @property
    def has_other_days(self) -> bool:
        """Return whether collection is earlier or return later than requested because the station is shut."""
        if not (self.fetch_on and self.starts_at and self.ends_at):
            return False
        is_fetched_on_other_day = self.fetch_on != to_local_date(self.starts_at)
        return is_fetched_on_other_day or end_of_day(self.due_on) > self.ends_at

    @property
    def taker(self) -> tuple[str, int | None]:
        """Return whose use of the item this loan counts as, for fair sharing: the group if any, else the person."""
        return ("group", self.group_id) if self.group_id else ("person", self.person_id)


WAITING_STATES = (Loan.State.ASKED, Loan.State.READY)
HOLDING_STATES = (Loan.State.READY, Loan.State.OUT)
OPEN_STATES = (Loan.State.ASKED, *HOLDING_STATES)
LENT_STATES = (Loan.State.OUT, Loan.State.BACK, Loan.State.LOST)


class Turn(models.Model):
    """One use of a tool, vehicle or room by a person in a year, kept for fair turns after the loan is anonymised."""

    item = models.ForeignKey(Item, on_delete=models.CASCADE, related_name="+")
    person = models.ForeignKey("people.Person", on_delete=models.CASCADE, related_name="+")
    year = models.PositiveSmallIntegerField()


class Rule(models.Model):
    """A lending rule from a given day: how many of a kind one may have, for how long, and from what age.

    A change is a new row. A rule applies to one item at a station, to a station, or with neither to the
    whole sub-district.
    """

    kind = models.CharField(max_length=8, choices=CurrentChoices(ItemKind))
    station = models.ForeignKey(Station, on_delete=models.CASCADE, null=True, related_name="+")
    item = models.ForeignKey(Item, on_delete=models.CASCADE, null=True, related_name="+")
    most = models.PositiveSmallIntegerField()  # items of this kind that one borrower may have at a time
    days = models.PositiveSmallIntegerField()
    renewals = models.PositiveSmallIntegerField()
    least_age = models.PositiveSmallIntegerField()
    starts_on = models.DateField()
    source = models.CharField(max_length=200)  # the regulation or decision behind the rule
    set_by = models.CharField(max_length=60)


class Stocktake(models.Model):
    """One inventory of a station's shelves, possibly over several days; its figures are set at the end."""

    station = models.ForeignKey(Station, on_delete=models.CASCADE, related_name="+")
    begun_at = models.DateTimeField()
    ended_at = models.DateTimeField(null=True)
    seen = models.PositiveIntegerField(default=0)
    missing = models.PositiveIntegerField(default=0)


class Sighting(models.Model):
    """A barcode scanned during a stocktake, in scanning order; `copy` is empty if the barcode is unknown."""

    stocktake = models.ForeignKey(Stocktake, on_delete=models.CASCADE, related_name="sightings")
    barcode = models.CharField(max_length=40)
    copy = models.ForeignKey(Copy, on_delete=models.CASCADE, null=True, related_name="+")
