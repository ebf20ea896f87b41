"""Models of activities: occasions, sign-ups and attendance."""

from __future__ import annotations

import uuid
from datetime import timedelta

from django.db import models
from django.utils.translation import gettext_lazy as _
from django.utils.translation import pgettext_lazy

from mulin.apps.culture.rules import kinds
from mulin.core.dates import to_local_date
from mulin.core.db.choices import CurrentChoices
from mulin.core.i18n.date_formats import format_time_range

UNKNOWN_LENGTH = timedelta(seconds=1)  # of a date that was recorded afterwards without its end


class Activity(models.Model):
    """A community activity, such as a course, a festival, a stall or a choir's practice.

    `group` organises it and `leader` signs its attendance lists. If `places` is set, sign-up ends at
    `closes_at`, and `kept` places are reserved for people who cannot sign up. The list is closed on
    `closed_on` for `drawn_for` places, and the draw is seeded with `words` and that day's code. `look_at`
    is when the periodic tick must next process the activity.
    """

    class Stage(models.TextChoices):
        """The progress of allotting an activity's seats, from open sign-up to the lottery draw."""

        OPEN = "open", _("报名中")
        CLOSED = "closed", _("报名截止，待抽签")
        DRAWN = "drawn", _("已抽签")
        FITS = "fits", _("无需抽签")

    thread = models.OneToOneField("records.Thread", on_delete=models.PROTECT, related_name="+")
    kind = models.CharField(max_length=12)  # a code of `rules.kinds`
    title = models.CharField(max_length=60)
    text = models.TextField(blank=True)
    place = models.ForeignKey("places.Place", on_delete=models.PROTECT, related_name="+")
    place_path = models.CharField(max_length=120, db_index=True)
    group = models.ForeignKey(
        "groups.Group", on_delete=models.PROTECT, null=True, blank=True, related_name="activities"
    )
    leader = models.ForeignKey("people.Person", on_delete=models.SET_NULL, null=True, blank=True, related_name="+")
    parent = models.ForeignKey("self", on_delete=models.PROTECT, null=True, blank=True, related_name="parts")
    needs = models.CharField(max_length=200, blank=True)  # supplies needed
    rain_plan = models.CharField(max_length=200, blank=True)
    hope = models.CharField(max_length=200, blank=True)  # the activity's goal
    hoped = models.PositiveIntegerField(null=True, blank=True)  # the expected attendance
    outcome = models.TextField(blank=True)

    stage = models.CharField(max_length=8, choices=CurrentChoices(Stage), default=Stage.FITS)
    places = models.PositiveIntegerField(null=True, blank=True)
    kept = models.PositiveIntegerField(default=0)
    closes_at = models.DateTimeField(null=True, blank=True)
    words = models.CharField(max_length=40, blank=True)
    closed_on = models.DateField(null=True, blank=True)
    drawn_for = models.PositiveIntegerField(default=0)
    day_code = models.CharField(max_length=20, blank=True)
    posted_on = models.DateField(null=True, blank=True)  # when the lottery result was put on the notice board
    look_at = models.DateTimeField(null=True, blank=True, db_index=True)

    def __str__(self) -> str:
        return self.title

    @property
    def number(self) -> str:
        """Return the activity's register number."""
        return self.thread.number

    @property
    def traits(self) -> kinds.ActivityKind:
        """Return the activity's kind, with flags such as whether sign-up is needed."""
        return kinds.KINDS[self.kind]


class Occasion(models.Model):
    """One date of an activity; `order` numbers the dates as they were announced.

    `spot` is the position within the room or ground, or the whole location if there is no `room`. `came`
    is the total attendance: the `Presence` rows plus the `guests` who were counted without names.
    `recorder` is a reference to whoever recorded the attendance.
    """

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    activity = models.ForeignKey(Activity, on_delete=models.CASCADE, related_name="occasions")
    order = models.PositiveSmallIntegerField()
    starts_at = models.DateTimeField(db_index=True)
    ends_at = models.DateTimeField()
    room = models.ForeignKey("places.Facility", on_delete=models.PROTECT, null=True, blank=True, related_name="+")
    spot = models.CharField(max_length=60, blank=True)
    helpers_wanted = models.PositiveSmallIntegerField(default=0)
    cancelled = models.BooleanField(default=False)
    why = models.CharField(max_length=120, blank=True)  # the reason for the last move or cancellation
    changed_at = models.DateTimeField()
    rolled_at = models.DateTimeField(null=True, blank=True)  # when attendance was recorded
    recorder = models.CharField(max_length=60, blank=True)
    came = models.PositiveIntegerField(default=0)
    guests = models.PositiveIntegerField(default=0)

    class Meta:
        constraints = [
            models.UniqueConstraint(fields=["activity", "order"], name="occasion_order"),
            models.CheckConstraint(condition=models.Q(ends_at__gt=models.F("starts_at")), name="occasion_has_length"),
        ]

    @property
    def was_entered_afterwards(self) -> bool:
        """Return whether the date was already past when it was entered, so that nobody owes its attendance."""
        return to_local_date(self.starts_at) < to_local_date(self.changed_at)

    @property
    def where(self) -> str:
        """Return the room and exact location in the visitor's language."""
        room_title = self.room.title if self.room else ""
        return f"{room_title} {self.spot}".strip()

    @property
    def hours(self) -> str:
        """Return the start and end times, such as 09:00–11:00, or "" if they were not recorded."""
        return format_time_range(self.starts_at, self.ends_at) if self.minutes else ""

    @property
    def minutes(self) -> int:
        """Return the length of this activity date in minutes."""
        return int((self.ends_at - self.starts_at).total_seconds()) // 60


class SignUp(models.Model):
    """One person's sign-up to attend an activity, or to help at one `occasion`.

    The rows of a party share their `code`. `name` is set if the person was known only by a written name.
    `slips` is the number of lottery tickets, set when the list is closed and 0 for anybody not on it.
    `rank` is the position in the draw, and `lost` stays true until the person gets a place after all.
    `excused` lists the numbers of the occasions from which the person was excused.

    A sign-up made without a card is `unchecked` until a worker confirms it. It has a receipt
    (`secret_mac`), and the typed address (`door`) is kept while the person is a guest.
    """

    FIRST_IN_LINE = 0  # the rank of somebody whose place was given away through a mistake in the records

    class State(models.TextChoices):
        """The states of a sign-up."""

        ENTERED = "entered", _("已报名，待截止")
        IN = "in", _("报名成功")
        WAITING = "waiting", pgettext_lazy("sign-up", "候补")
        OFFERED = "offered", _("已递补，待确认")
        GONE = "gone", pgettext_lazy("sign-up", "已退出")
        LAPSED = "lapsed", _("逾期未确认，名额已顺延")
        PENDING = "pending", _("已提交，待社区核对")
        DECLINED = "declined", _("核对未通过，报名未成功")
        DOUBLE = "double", _("重复报名，以另一次为准")
        FULL = "full", _("名额已满，报名未成功")

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    activity = models.ForeignKey(Activity, on_delete=models.CASCADE, related_name="sign_ups")
    occasion = models.ForeignKey(Occasion, on_delete=models.CASCADE, null=True, blank=True, related_name="helpers")
    code = models.CharField(max_length=8)
    person = models.ForeignKey("people.Person", on_delete=models.SET_NULL, null=True, blank=True, related_name="+")
    name = models.CharField(max_length=120, blank=True)
    first = models.BooleanField(default=True)  # this person speaks for the party
    state = models.CharField(max_length=8, choices=CurrentChoices(State))
    kept = models.BooleanField(default=False)  # has a reserved place
    slips = models.PositiveSmallIntegerField(default=0)
    rank = models.PositiveIntegerField(null=True, blank=True)
    lost = models.BooleanField(default=False)
    offer_until = models.DateTimeField(null=True, blank=True)
    # Not yet told of the offer, so the time to answer has not begun.
    untold = models.BooleanField(default=False, db_default=False)
    excused = models.TextField(blank=True)
    # The key of the line in a pasted 接龙 from which this sign-up came.
    line_key = models.CharField(max_length=32, blank=True, default="")
    line_number = models.PositiveSmallIntegerField(null=True, blank=True)  # that line's number at the latest paste
    line_name = models.CharField(max_length=60, blank=True, default="", db_default="")  # the name as written there
    door = models.CharField(max_length=60, blank=True, default="", db_default="")
    secret_mac = models.CharField(max_length=64, blank=True, default="", db_default="")
    unchecked = models.BooleanField(default=False, db_default=False)
    signed_at = models.DateTimeField()
    recorded_at = models.DateTimeField(null=True, blank=True)  # when it was typed, if known
    recorded_by = models.CharField(max_length=60)

    class Meta:
        indexes = [models.Index(fields=["activity", "code"], name="sign_up_code")]

    @property
    def who(self) -> str:
        """Return the person's name, or a placeholder if it was erased."""
        if self.person:
            return self.person.name
        return self.name or str(_("已删除"))

    @property
    def has_ended(self) -> bool:
        """Return whether the sign-up was cancelled, has lapsed or was never admitted."""
        states = self.State
        return self.state in (states.GONE, states.LAPSED, states.DECLINED, states.DOUBLE, states.FULL)

    @property
    def is_resident(self) -> bool:
        """Return whether the sign-up is linked to a resident's record."""
        return self.person is not None and not self.person.guest


class Presence(models.Model):
    """One person's attendance at an activity date; `helped` marks a shift done, vouched for by `confirmer`."""

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    occasion = models.ForeignKey(Occasion, on_delete=models.CASCADE, related_name="presences")
    person = models.ForeignKey("people.Person", on_delete=models.SET_NULL, null=True, blank=True, related_name="+")
    name = models.CharField(max_length=120, blank=True)
    sign_up = models.ForeignKey(SignUp, on_delete=models.SET_NULL, null=True, blank=True, related_name="presences")
    helped = models.BooleanField(default=False)
    confirmer = models.CharField(max_length=60, blank=True)

    class Meta:
        constraints = [models.UniqueConstraint(fields=["occasion", "person"], name="present_once")]

    @property
    def who(self) -> str:
        """Return the attendee's name, or a placeholder if it was erased."""
        if self.person:
            return self.person.name
        return self.name or str(_("已删除"))
