"""Models of the register."""

from __future__ import annotations

import hashlib
import uuid

from django.db import models
from django.db.models.functions import Coalesce
from django.utils import timezone
from django.utils.translation import pgettext

from mulin import canon
from mulin.core.i18n.date_formats import format_full_moment
from mulin.core.records.terms import TermsField


class Series(models.Model):
    """The counter of register numbers for one place and year."""

    place_code = models.CharField(max_length=8)
    year = models.PositiveSmallIntegerField()
    last = models.PositiveIntegerField(default=0)  # how many were allocated; `Restore.skipped` is added

    class Meta:
        constraints = [models.UniqueConstraint(fields=["place_code", "year"], name="series_of_place_and_year")]


class Restore(models.Model):
    """A restore from a backup, which lost whatever was entered after `backed_up_at`.

    Counters add `skipped`, which includes the skips of earlier restores, to the numbers that they give out. Register
    numbers begin at 1 again after `last_year`.
    """

    backed_up_at = models.DateTimeField()
    restored_at = models.DateTimeField()  # by a clock that may have been wrong
    seq = models.PositiveBigIntegerField()  # the register's length when the restore ended
    skipped = models.PositiveIntegerField()
    last_year = models.PositiveSmallIntegerField()

    @property
    def lost_hours(self) -> str:
        """Return the lost period in words, without an end that cannot be true."""
        moments = {"start": format_full_moment(self.backed_up_at), "end": format_full_moment(self.restored_at)}
        if self.backed_up_at <= self.restored_at <= timezone.now():
            return pgettext("lost hours", "%(start)s 至 %(end)s 之间") % moments
        return pgettext("lost hours", "%(start)s 至恢复之前") % moments


class Thread(models.Model):
    """The summary row of anything that has a register number, read by other apps and the newspaper.

    `title`, `state`, `holder` and `due` are what its app wants shown; `holder_ref` is the uuid of the group
    that must act next; `public` says whether anonymous visitors may see it; `continues_in` is the number
    under which it goes on.
    """

    number = models.CharField(max_length=24, unique=True)
    kind = models.CharField(max_length=20)
    title = models.CharField(max_length=200, blank=True)
    place_path = models.CharField(max_length=120, db_index=True)
    state = models.CharField(max_length=20)
    holder = models.CharField(max_length=80, blank=True)
    holder_ref = models.CharField(max_length=36, blank=True, db_index=True)
    due = models.DateTimeField(null=True, blank=True)
    public = models.BooleanField(default=False)
    continues_in = models.CharField(max_length=24, blank=True)
    opened_at = models.DateTimeField()
    changed_at = models.DateTimeField()

    class Meta:
        indexes = [
            models.Index(fields=["kind", "state", "due"]),
            models.Index(fields=["public", "-changed_at"]),
            models.Index(fields=["continues_in"], name="thread_continues_in"),
        ]

    def __str__(self) -> str:
        return self.number


class Chain(models.Model):
    """The latest hash of one hash chain (register, access log, ledger); this row is locked last."""

    name = models.CharField(max_length=20, unique=True)
    seq = models.PositiveBigIntegerField(default=0)  # the sequence number of the chain's last entry
    head = models.CharField(max_length=64)  # the hash of that entry


class EntryManager(models.Manager["Entry"]):
    """The manager of entries, which loads each one's mask with it, so that showing entries costs no more queries."""

    def get_queryset(self) -> models.QuerySet[Entry]:
        """Return the entries joined with their masks."""
        return super().get_queryset().select_related("mask")


class Entry(models.Model):
    """One entry of the hash-chained register, which the database refuses to change or delete.

    `actor` and `on_behalf_of` are references (login, unit, slip, system; a person's uuid), never names.
    """

    seq = models.PositiveBigIntegerField(unique=True)
    thread = models.ForeignKey(Thread, on_delete=models.PROTECT, related_name="entries")
    verb = models.CharField(max_length=30)  # the event type, such as "accepted"
    actor = models.CharField(max_length=60)
    on_behalf_of = models.CharField(max_length=60, blank=True)
    at = models.DateTimeField()
    payload = models.TextField()
    previous = models.CharField(max_length=64)  # the hash of the entry before this one
    hash = models.CharField(max_length=64)

    objects = EntryManager()

    class Meta:
        indexes = [models.Index(fields=["thread", "seq"]), models.Index(fields=["verb", "at"])]

    @property
    def shown_payload(self) -> str:
        """Return the payload without the words that were taken down; `payload` is what the hash covers."""
        mask: EntryMask | None = getattr(self, "mask", None)
        return mask.payload if mask else self.payload


class EntryMask(models.Model):
    """The payload that is read in place of an entry's own after words in it were taken down (`core.takedowns`)."""

    entry = models.OneToOneField(Entry, on_delete=models.PROTECT, related_name="mask")
    payload = models.TextField()


SHOWN_PAYLOAD = Coalesce("mask__payload", "payload")  # `Entry.shown_payload`, for `values_list`


class Sealed(models.Model):
    """A personal text that entries refer to only by its MAC, so that erasing it leaves the chain intact."""

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    text = models.TextField(blank=True)
    shredded_at = models.DateTimeField(null=True)  # when the text and its key were erased


class SealKey(models.Model):
    """The MAC key of one erasable personal text, backed up separately and deleted when the text is erased."""

    sealed = models.OneToOneField(Sealed, on_delete=models.CASCADE, related_name="key")
    secret = models.BinaryField()


class Day(models.Model):
    """The heads of all hash chains at the end of a day, with the checksum that is posted publicly; append-only."""

    date = models.DateField(unique=True)
    heads = models.TextField()  # JSON: each chain's last sequence number and hash, by its name
    code = models.CharField(max_length=20)  # the checksum
    sealed_at = models.DateTimeField()


class Once(models.Model):
    """A used form token and its action's result, which a repeated submission returns."""

    key = models.CharField(max_length=80, unique=True)
    result = models.CharField(max_length=200, blank=True)
    at = models.DateTimeField()


class Attachment(models.Model):
    """A photo, document or recording of a thread, as stored after cleaning."""

    PUBLIC = "public"
    STAFF = "staff"
    WORDS = "words"  # somebody's own words or signatures, which only the app that stored them hands out
    HELD = "held"  # like those, until a worker has looked at it and passed it on
    KEPT_BY_APP = (WORDS, HELD)

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    thread = models.ForeignKey(Thread, on_delete=models.PROTECT, related_name="attachments")
    role = models.CharField(max_length=20)  # what the file is to its thread, such as "receipt"
    caption = models.CharField(max_length=200, blank=True)
    audience = models.CharField(max_length=10, default=STAFF)
    content_type = models.CharField(max_length=60)
    size = models.PositiveIntegerField()
    sha256 = models.CharField(max_length=64)
    width = models.PositiveIntegerField(null=True)
    height = models.PositiveIntegerField(null=True)
    path = models.CharField(max_length=120)
    at = models.DateTimeField()


class Money(models.Model):
    """An immutable line of income or expense of a thread, in fen, planned or actual; written by `records.money`.

    A reversal repeats the line it `counters` with a negative amount, so that plain sums come out right.
    `kind` and `about` (a due day, a stall) are codes of the thread's app.
    """

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    thread = models.ForeignKey(Thread, on_delete=models.PROTECT, related_name="money")
    incoming = models.BooleanField()
    planned = models.BooleanField(default=False)
    kind = models.CharField(max_length=20)
    fen = models.BigIntegerField()
    day = models.DateField()
    what = models.CharField(max_length=120, blank=True)  # the typed description, or the reason for a reversal
    about = models.CharField(max_length=40, blank=True)
    receipt = models.ForeignKey(Attachment, null=True, on_delete=models.SET_NULL, related_name="+")
    counters = models.OneToOneField("self", null=True, on_delete=models.PROTECT, related_name="countered_by")
    at = models.DateTimeField()

    class Meta:
        indexes = [models.Index(fields=["thread", "day"], name="money_of_thread")]

    @property
    def digest(self) -> str:
        """Return the SHA-256 of the line's typed texts, which its entry holds in their place."""
        return hashlib.sha256(canon.to_canonical_json([str(self.uuid), self.what, self.about]).encode()).hexdigest()


class RetentionRule(models.Model):
    """The retention period of a data category from a given day; never edited, only superseded by a later rule."""

    kind = models.CharField(max_length=40)
    days = models.PositiveIntegerField()
    starts_on = models.DateField()
    source = models.CharField(max_length=200)
    set_by = models.CharField(max_length=60)
    set_at = models.DateTimeField()

    class Meta:
        indexes = [models.Index(fields=["kind", "starts_on"])]


class Appraisal(models.Model):
    """A disposal list of archives that had expired at `until`, drawn up by one person and decided by another.

    `listed` is JSON: each row's key and what it is called, a register number for instance. The row is never deleted.
    """

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    kind = models.CharField(max_length=40)
    days = models.PositiveIntegerField()  # the retention period when the list was drawn up
    until = models.DateTimeField()
    listed = models.TextField()
    size = models.PositiveIntegerField()  # the number of rows listed
    reason = models.CharField(max_length=300)
    asked_by = models.CharField(max_length=60)  # the reference of whoever drew up the list
    agreed = models.BooleanField(null=True)  # None until it is approved or rejected
    decided_by = models.CharField(max_length=60, blank=True)
    decided_at = models.DateTimeField(null=True, blank=True)
    gone = models.PositiveIntegerField(default=0)  # the number of rows destroyed so far
    ended_at = models.DateTimeField(null=True, blank=True)

    class Meta:
        indexes = [models.Index(fields=["kind", "agreed"], name="appraisal_open")]


class ArchivesDue(models.Model):
    """An archive category with expired rows that are on no disposal list; maintained by the nightly job."""

    kind = models.CharField(max_length=40, unique=True)
    since = models.DateField()


class CalendarDay(models.Model):
    """A holiday or make-up working day; rows are never changed, and the latest one for a date applies.

    `year` is the year whose notice names it; a year nobody entered is missing, not free of holidays.
    A row without a `source` withdraws its day, which is then an ordinary one again.
    """

    year = models.PositiveSmallIntegerField(db_index=True)
    day = models.DateField(db_index=True)
    works = models.BooleanField()  # True for a make-up working day, False for a holiday
    name = models.CharField(max_length=40, blank=True)
    source = models.CharField(max_length=200)
    set_by = models.CharField(max_length=60)
    set_at = models.DateTimeField()


class Measured(models.Model):
    """The stored value of one indicator of `records.indicator_definitions` for one month and place; append-only.

    `place` is a place's path, or else a kind of estate or a group of a survey's respondents. `first` and `last` are the
    first and last day of the period that was measured. `number` is the survey's register number, if there is one.

    `turn` is a revision number. The first count of a month is stored as 0. If the month is counted again later, the
    figures that differ are added with the next number, and `erased` says whether somebody's data was erased in between.

    A simple share is `good` out of `n`, and has no `value`. For a median, `value` is in the indicator's own unit. For a
    survey, it is the weighted share in percent, and `low` and `high` are its confidence interval in percent, if there
    were enough answers.
    """

    month = models.DateField()
    turn = models.PositiveSmallIntegerField(default=0)
    key = models.CharField(max_length=30)
    version = models.PositiveSmallIntegerField(default=1)
    place = models.CharField(max_length=120)
    first = models.DateField()
    last = models.DateField()
    number = models.CharField(max_length=24, blank=True)
    good = models.PositiveIntegerField(default=0)  # the numerator
    n = models.PositiveIntegerField(default=0)  # the denominator
    silent = models.PositiveIntegerField(default=0)  # those who did not answer
    noted = models.PositiveIntegerField(default=0)  # answers that a worker wrote down for somebody
    noted_good = models.PositiveIntegerField(default=0)  # those of `noted` that count as `good`
    rushed = models.PositiveIntegerField(default=0)  # answers that came in a burst
    value = models.PositiveIntegerField(null=True)
    low = models.PositiveSmallIntegerField(null=True)
    high = models.PositiveSmallIntegerField(null=True)
    erased = models.BooleanField(default=False)
    counted_at = models.DateTimeField()

    class Meta:
        constraints = [models.UniqueConstraint(fields=["key", "month", "turn", "place"], name="measured_once")]
        indexes = [models.Index(fields=["month", "turn"], name="measured_month")]


class Findable(models.Model):
    """One object's row in the search index, which all searchable types share.

    Each type has its own range of ids, so a row's id is the start of that range plus the object's primary key
    (`search.kinds`).

    `text` is usually empty. PostgreSQL cannot store all term positions of a very long or repetitive text, so for such
    a text it holds a normalised copy, which is searched with LIKE.
    """

    terms = TermsField()
    text = models.TextField(blank=True, default="")


class DayCorrection(models.Model):
    """A correction of a typed date or datetime: both values in ISO form, and who made it.

    `record` names the row on whose page it is shown, as `app.model:key`. `label` is the field's, in Chinese.
    """

    record = models.CharField(max_length=80, db_index=True)
    label = models.CharField(max_length=60)
    was = models.CharField(max_length=40)
    value = models.CharField(max_length=40)
    by = models.CharField(max_length=60)
    at = models.DateTimeField()
