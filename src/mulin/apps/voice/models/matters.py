"""Models of matters. Matter's columns are a projection of its register entries; `mulin verify` compares them."""

from __future__ import annotations

import uuid

from django.db import models
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.voice.models.rules import FIRST_RULES
from mulin.apps.voice.models.voices import Voice
from mulin.apps.voice.rules.state import IN_THE_PLAN
from mulin.core.db.choices import CurrentChoices
from mulin.core.i18n.date_formats import format_short_date


class Matter(models.Model):
    """Something to be resolved, opened from one or more residents' reports (voices).

    The fields below `where` are written only from the fold of its entries. `where` is public, as a worker
    confirmed it; `place` goes no deeper than the building, because it may come from a speaker's door.
    """

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    thread = models.OneToOneField("records.Thread", on_delete=models.PROTECT, related_name="matter")
    title = models.CharField(max_length=60)
    description = models.TextField()
    category = models.CharField(max_length=40)
    problem_kind = models.CharField(max_length=40, blank=True, default="", db_default="")  # a `ProblemKind`'s code
    in_home = models.BooleanField(default=False, db_default=False)  # the work is inside somebody's flat
    has_standard_title = models.BooleanField(default=False, db_default=False)  # nobody wrote it, so it follows changes
    place = models.ForeignKey("places.Place", on_delete=models.PROTECT, related_name="matters")
    place_path = models.CharField(max_length=120, db_index=True)
    # What units typed where personal details were left out of the public text. Private, until a worker has read it.
    withheld_text = models.ForeignKey("records.Sealed", on_delete=models.PROTECT, null=True, related_name="+")
    withheld_since = models.DateTimeField(null=True, db_index=True)
    where = models.CharField(max_length=200, blank=True, default="")
    opened_at = models.DateTimeField()
    klass = models.CharField(max_length=12)  # the code of its `ResponseClass`
    klass_from = models.DateField(default=FIRST_RULES)  # `starts_on` of the version of that class
    phase = models.CharField(max_length=10, db_index=True)
    outcome = models.CharField(max_length=10, blank=True)
    level = models.PositiveSmallIntegerField()  # the escalation level
    round = models.PositiveSmallIntegerField(default=1)
    holder = models.ForeignKey("groups.Group", on_delete=models.PROTECT, related_name="matters")  # the responsible unit
    clock_start = models.DateTimeField()
    due_at = models.DateTimeField(null=True)
    ticket_due_at = models.DateTimeField(null=True)  # the earliest hotline deadline; `due_at` is never later
    # The uuid of the unit that is asked to take over.
    handover = models.CharField(max_length=36, blank=True, default="")
    told = models.PositiveSmallIntegerField(default=0)  # how many escalation steps were taken for being overdue
    paused_until = models.DateField(null=True)
    proposal = models.DateField(null=True)  # a later deadline that awaits approval
    milestone = models.CharField(max_length=300, blank=True)
    window_ends = models.DateTimeField(null=True)  # the end of the rating period
    closed_at = models.DateTimeField(null=True)
    # While a worker has to decide on the last speaker's withdrawal. With `ends_at` the matter is held back from its
    # units, has no `due_at`, and ends then by itself.
    withdrawn_at = models.DateTimeField(null=True)
    ends_at = models.DateTimeField(null=True)
    merged_into = models.CharField(max_length=24, blank=True)
    judged_yes = models.PositiveIntegerField(default=0)  # counted evaluations that say "solved"
    judged_count = models.PositiveIntegerField(default=0)
    voice_count = models.PositiveIntegerField(default=0)
    speaker_count = models.PositiveIntegerField(default=0)
    follower_count = models.PositiveIntegerField(default=0)
    version = models.PositiveIntegerField(default=0)  # raised by every save, to notice a concurrent edit

    class Meta:
        indexes = [
            models.Index(fields=["phase", "due_at"]),
            models.Index(fields=["place_path", "-opened_at"]),
            models.Index(fields=["holder", "phase", "outcome"], name="matter_held"),
            models.Index(fields=["-opened_at", "-id", "phase"], name="matter_latest"),  # any page of the list
            models.Index(fields=["phase", "outcome", "place_path"], name="matter_settled"),  # counts of what grows
            models.Index(fields=["closed_at"], name="matter_closed"),
            models.Index(fields=["ends_at"], condition=models.Q(ends_at__isnull=False), name="matter_held_back"),
            models.Index(fields=["handover"], condition=~models.Q(handover=""), name="matter_handover"),
            models.Index(
                fields=["withheld_since"], condition=models.Q(withheld_since__isnull=False), name="matter_withheld"
            ),
            models.Index(fields=["place_path", "phase", "outcome", "round", "due_at"], name="matter_standing"),
        ]

    @property
    def next_milestone(self) -> str:
        """Return the milestone that the matter is working towards, or "".

        A "planned" matter always has one. A "promised" matter has one only if a meeting's resolution imposed its
        commitments and the unit then named a step on the way. Such a milestone's text begins with `IN_THE_PLAN`.
        """
        is_step_towards_commitment = self.phase == "promised" and self.milestone.startswith(IN_THE_PLAN)
        if self.phase == "planned" or is_step_towards_commitment:
            return self.milestone
        return ""

    def __str__(self) -> str:
        return f"{self.thread.number} {self.title}"

    @property
    def reporter_count(self) -> int:
        """Return how many reported the matter or joined it, whether or not they may rate it."""
        return self.speaker_count + self.follower_count

    @property
    def is_due_by_hotline(self) -> bool:
        """Return whether the deadline is the hotline's, which binds staff and is no promise to the speaker."""
        return self.due_at is not None and self.due_at == self.ticket_due_at

    @property
    def details(self) -> str:
        """Return the description if it adds to the title; earlier versions stored the title in place of none."""
        return "" if self.description == self.title else self.description


class VoiceLink(models.Model):
    """The link between a voice and a matter; it is marked as undone, never deleted.

    If the speaker has several voices in the matter, `same_as` is the one through which they are asked. A
    follower does not evaluate. `tries`, `ring_at` and `declined_at` record the follow-up calls made in round
    `rung_round`.
    """

    voice = models.ForeignKey(Voice, on_delete=models.PROTECT, related_name="links")
    matter = models.ForeignKey(Matter, on_delete=models.PROTECT, related_name="links")
    at = models.DateTimeField()
    by = models.CharField(max_length=60)
    reason = models.CharField(max_length=200, blank=True)
    undone_at = models.DateTimeField(null=True)
    same_as = models.ForeignKey(Voice, on_delete=models.PROTECT, null=True, related_name="+")
    judges = models.BooleanField(default=True)  # whether its speaker may evaluate
    rung_round = models.PositiveSmallIntegerField(null=True)
    tries = models.PositiveSmallIntegerField(null=True)
    rung_at = models.DateTimeField(null=True)  # the last try
    rung_recorded_at = models.DateTimeField(null=True)  # when that was typed
    ring_at = models.DateTimeField(null=True)  # when to call again
    declined_at = models.DateTimeField(null=True)

    class Meta:
        constraints = [
            models.UniqueConstraint(
                fields=["voice", "matter"], condition=models.Q(undone_at__isnull=True), name="one_link_at_a_time"
            )
        ]


class PromisedManager(models.Manager["Commitment"]):
    """The commitments that were really made, without work that was finished unpromised."""

    def get_queryset(self) -> models.QuerySet[Commitment]:
        return super().get_queryset().filter(promised_at__isnull=False)


class Commitment(models.Model):
    """A unit's promise to do something by a date, with its delivery time; lateness is computed, never stored.

    `due_on` is the date in force, `first_on` the original date if it has changed, and `wanted_on` a later
    date that the owner has requested.

    Work that a unit finished without promising it has a row too, so that every 办结 is counted from one table.
    It has no `promised_at` and no `what`, and is due by the matter's deadline. `objects` leaves such rows out;
    `with_unpromised` and the related managers include them.
    """

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    matter = models.ForeignKey(Matter, on_delete=models.PROTECT, related_name="commitments")
    round = models.PositiveSmallIntegerField()
    owner = models.ForeignKey("groups.Group", on_delete=models.PROTECT, related_name="commitments")
    what = models.CharField(max_length=300)
    due_on = models.DateField()
    first_on = models.DateField(null=True)
    wanted_on = models.DateField(null=True)
    promised_at = models.DateTimeField(null=True)
    delivered_at = models.DateTimeField(null=True)
    dropped_at = models.DateTimeField(null=True)

    with_unpromised = models.Manager["Commitment"]()
    objects = PromisedManager()

    class Meta:
        indexes = [models.Index(fields=["owner", "delivered_at", "due_on"])]

    @property
    def subject(self) -> str:
        """Return what was promised or, for unpromised work, the matter's title."""
        return self.what or self.matter.title

    @property
    def asks(self) -> bool:
        """Return whether a requested extension awaits the community's approval."""
        return self.wanted_on is not None and self.delivered_at is None and self.dropped_at is None

    @property
    def staff_days(self) -> str:
        """Return the due, original and requested dates as text for staff, such as "12月20日前；原定 12月12日"."""
        parts = [_("%(day)s前") % {"day": format_short_date(self.due_on)}]
        if self.first_on:
            parts.append(_("原定 %(day)s") % {"day": format_short_date(self.first_on)})
        if self.wanted_on and self.asks:
            parts.append(_("申请延期到 %(due)s") % {"due": format_short_date(self.wanted_on)})
        return _("；").join(parts)

    @property
    def days(self) -> str:
        """Return the commitment's dates in order as public text, such as "原定 12月12日，现为 2027年1月20日".

        Unlike `staff_days`, it presents a requested date as the present one (现为) even before that is approved.
        """
        requested_on = self.wanted_on if self.asks else None
        days = [format_short_date(day) for day in (self.first_on, self.due_on, requested_on) if day]
        if len(days) == 1:
            return _("%(day)s前") % {"day": days[0]}
        if len(days) == 2:
            first, latest = days
            return _("原定 %(first)s，现为 %(now)s") % {"first": first, "now": latest}

        first, between, latest = days
        return _("原定 %(first)s，曾改为 %(between)s，现为 %(now)s") % {
            "first": first,
            "between": between,
            "now": latest,
        }


class Assistance(models.Model):
    """A second unit's part in a matter (协办), for its list and tasks; what it is asked to do is in the register."""

    matter = models.ForeignKey(Matter, on_delete=models.PROTECT, related_name="assistance")
    unit = models.ForeignKey("groups.Group", on_delete=models.PROTECT, related_name="+")
    done = models.BooleanField(default=False)

    class Meta:
        constraints = [models.UniqueConstraint(fields=["matter", "unit"], name="assists_once")]


class Evaluation(models.Model):
    """One speaker's evaluation of one round's result; its comment is sealed, like a voice's words.

    `for_unit` means the speaker knew that the unit reads the comment, without the name. `heard` and `satisfied` are
    None where the speaker left the question out; `rated_at` is set if `satisfied` was given afterwards.
    """

    class How(models.TextChoices):
        """The channel through which an evaluation was given."""

        SLIP = "slip", gettext_lazy("凭回执")
        CARD = "card", gettext_lazy("凭邻里卡")
        PHONE = "phone", gettext_lazy("电话回访")
        COUNTER = "counter", gettext_lazy("到窗口")
        PAPER = "paper", gettext_lazy("凭纸质表格")
        MEETING = "meeting", gettext_lazy("在评议会上")

    SELF_GIVEN = (How.SLIP, How.CARD)  # nobody stood between the speaker and the record

    matter = models.ForeignKey(Matter, on_delete=models.PROTECT, related_name="evaluations")
    voice = models.ForeignKey(Voice, on_delete=models.PROTECT, related_name="evaluations")
    round = models.PositiveSmallIntegerField()
    heard = models.BooleanField(null=True)
    solved = models.BooleanField()
    satisfied = models.PositiveSmallIntegerField(null=True)
    rated_at = models.DateTimeField(null=True)
    comment = models.ForeignKey("records.Sealed", on_delete=models.PROTECT, null=True, related_name="+")
    for_unit = models.BooleanField(default=False)
    how = models.CharField(max_length=10, choices=CurrentChoices(How))
    by = models.CharField(max_length=60)
    at = models.DateTimeField()

    class Meta:
        constraints = [models.UniqueConstraint(fields=["matter", "voice", "round"], name="one_judgement_a_round")]

    @property
    def shown_comment(self) -> str:
        """Return the comment, masked as its voice's words are; "" if there is none."""
        return self.voice.hide_caller_details(self.comment.text) if self.comment else ""


class CallRequest(models.Model):
    """A unit's request to reach a speaker; the counter makes the call, so the unit never sees the number."""

    matter = models.ForeignKey(Matter, on_delete=models.PROTECT, related_name="calls")
    unit = models.ForeignKey("groups.Group", on_delete=models.PROTECT, related_name="+")
    text = models.CharField(max_length=300)
    asked_at = models.DateTimeField()
    done_at = models.DateTimeField(null=True)
    outcome = models.CharField(max_length=300, blank=True)

    class Meta:
        indexes = [models.Index(fields=["done_at"], name="call_open")]


class Round(models.Model):
    """One cycle of a matter being answered and evaluated.

    `due_month` and `end_month` are the months (202611) of the answer deadline and of the end, or 0 for none.
    """

    matter = models.ForeignKey(Matter, on_delete=models.PROTECT, related_name="rounds")
    number = models.PositiveSmallIntegerField()
    unit = models.ForeignKey("groups.Group", on_delete=models.PROTECT, related_name="+", db_index=False)
    place_path = models.CharField(max_length=120)
    started_at = models.DateTimeField()
    answer_due = models.DateTimeField(null=True)
    answered_at = models.DateTimeField(null=True)
    ended_at = models.DateTimeField(null=True)
    result = models.CharField(max_length=10, blank=True)
    asked = models.PositiveIntegerField(default=0)  # speakers who could evaluate
    judged = models.PositiveIntegerField(default=0)  # those who did
    yes = models.PositiveIntegerField(default=0)  # those who said "solved"
    pleased = models.PositiveIntegerField(default=0)  # those who were satisfied
    unrated = models.PositiveIntegerField(default=0, db_default=0)  # judged, without saying how satisfied
    due_month = models.PositiveIntegerField(default=0)
    end_month = models.PositiveIntegerField(default=0)

    class Meta:
        constraints = [models.UniqueConstraint(fields=["matter", "number"], name="round_of_matter")]
        indexes = [
            models.Index(
                fields=["due_month", "place_path", "unit", "result", "answered_at", "answer_due"], name="round_answered"
            ),
            models.Index(
                fields=["end_month", "place_path", "unit", "result", "judged", "pleased", "unrated"],
                name="round_judged",
            ),
            models.Index(fields=["unit", "due_month", "result", "answered_at", "answer_due"], name="round_of_unit"),
            models.Index(
                fields=["unit", "end_month", "result", "judged", "pleased", "unrated"], name="round_judged_of_unit"
            ),
        ]
