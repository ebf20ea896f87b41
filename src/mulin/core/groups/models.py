"""Models for groups, memberships and offices."""

from __future__ import annotations

import uuid
from datetime import date

from django.db import models
from django.utils.translation import gettext_lazy as _

from mulin.core.dates import to_period_end, with_precision
from mulin.core.db.choices import CurrentChoices, build_precision_field
from mulin.core.i18n import language


class GroupKind(models.TextChoices):
    """The type of a group: committee, Party branch, association, property manager and so on."""

    COMMITTEE = "committee", _("居（村）委会")
    BRANCH = "branch", _("党支部")
    ASSOCIATION = "association", _("社团")
    TEAM = "team", _("义工队")
    PROPERTY = "property", _("物业")
    UNIT = "unit", _("辖区单位")
    BUREAU = "bureau", _("街道科室")
    OFFICE = "office", _("街道办事处")
    SUPERVISORS = "supervisors", _("居（村）务监督委员会")
    DELEGATES = "delegates", _("居民（村民）代表")
    OWNERS = "owners", _("业主委员会")
    COLLECTIVE = "collective", _("集体经济组织")


OPEN_TO_GUESTS = (GroupKind.BRANCH, GroupKind.ASSOCIATION, GroupKind.TEAM)  # their members need not live here


class EscalationLevel(models.IntegerChoices):
    """The level at which a group answers when a matter is escalated."""

    UNIT = 0, _("责任单位")
    COMMUNITY = 1, _("社区")
    STREET = 2, _("街道")
    MEETING = 3, _("会议协商")


class Group(models.Model):
    """An organisation; `answers` says it can be responsible for matters, `level` is its rank in escalation."""

    PUBLIC_PHONE_FIELDS = ("phone",)  # see `core.people.queries.details_in_text`

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    key = models.CharField(max_length=60, unique=True)  # a short unique code, such as GH:property
    kind = models.CharField(max_length=12, choices=CurrentChoices(GroupKind))
    name = models.CharField(max_length=80)
    name_key = models.CharField(max_length=80, db_index=True)  # the name, normalised for matching
    name_en = models.CharField(max_length=120, blank=True)
    place = models.ForeignKey("places.Place", on_delete=models.PROTECT, related_name="groups")
    place_path = models.CharField(max_length=120, db_index=True)
    parent = models.ForeignKey("self", on_delete=models.PROTECT, null=True, blank=True, related_name="parts")
    answers = models.BooleanField(default=False)
    level = models.PositiveSmallIntegerField(choices=CurrentChoices(EscalationLevel), default=EscalationLevel.UNIT)
    phone = models.CharField(max_length=40, blank=True)
    hours = models.CharField(max_length=80, blank=True)  # opening hours, as free text
    ended_on = models.DateField(null=True, blank=True)
    end_recorded_at = models.DateTimeField(null=True, blank=True)  # when the dissolution was typed, if known

    def __str__(self) -> str:
        return self.title

    @property
    def title(self) -> str:
        """The group's name in the user's language, if it has one in that language."""
        return language.choose_localized_name(self.name, self.name_en)


class Membership(models.Model):
    """A person's membership of a group between two dates; a member who lives elsewhere is a guest.

    With `start_unknown`, `starts_on` is the day of typing and the person is taken to have belonged before it.
    `added_at` then says which meetings had been written up without the member; earlier versions did not store it.
    `subgroup` is a branch's 党小组. `lesson_bringer` is the member who brings the lessons to somebody who cannot come.
    `former_statuses` keeps the reasons that have ended, so that an earlier meeting's absentees keep theirs.
    """

    class Status(models.TextChoices):
        """The reason why a member cannot come to meetings."""

        AWAY = "away", _("外出")
        HOUSEBOUND = "housebound", _("行动不便")

    group = models.ForeignKey(Group, on_delete=models.CASCADE, related_name="memberships")
    person = models.ForeignKey("people.Person", on_delete=models.CASCADE, related_name="memberships")
    starts_on = models.DateField()
    ends_on = models.DateField(null=True, blank=True)
    start_unknown = models.BooleanField(default=False, db_default=False)
    start_precision = build_precision_field()
    added_at = models.DateTimeField(null=True, blank=True)
    end_recorded_at = models.DateTimeField(null=True, blank=True)  # when `ends_on` was typed, if known
    subgroup = models.CharField(max_length=20, blank=True, default="", db_default="")
    status = models.CharField(max_length=12, choices=CurrentChoices(Status), blank=True, default="", db_default="")
    status_since = models.DateField(null=True, blank=True)
    status_recorded_at = models.DateTimeField(null=True, blank=True)  # when the status last changed, if known
    status_until = models.DateField(null=True, blank=True)
    former_statuses = models.JSONField(default=list, blank=True)  # [status, first day or None, last day], days in ISO
    lesson_bringer = models.ForeignKey("self", on_delete=models.SET_NULL, null=True, blank=True, related_name="+")

    class Meta:
        constraints = [
            models.CheckConstraint(
                condition=models.Q(ends_on__isnull=True) | models.Q(ends_on__gte=models.F("starts_on")),
                name="membership_ends_after_it_starts",
            )
        ]

    @property
    def known_starts_on(self) -> date | None:
        """Return the day of joining if one was stated, for display."""
        return None if self.start_unknown else with_precision(self.starts_on, self.start_precision)

    def describe_status_on(self, day: date) -> str:
        """Return why the member cannot come on a day, or ""."""
        for status, since, until in self.list_status_periods():
            if (since or date.min) <= day <= (until or date.max):
                return str(self.Status(status).label)
        return ""

    def list_status_periods(self) -> list[tuple[str, date | None, date | None]]:
        """Return each reason for not coming with its first and last day, if known; the present one comes last."""
        periods: list[tuple[str, date | None, date | None]] = [
            (status, date.fromisoformat(since) if since else None, date.fromisoformat(until))
            for status, since, until in self.former_statuses
        ]
        if self.status:
            periods.append((self.status, self.status_since, self.status_until))
        return periods


class Office(models.Model):
    """An office (书记, 主任, 理事) held between dates. `holder_name` is who is shown when there is no person row."""

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    group = models.ForeignKey(Group, on_delete=models.CASCADE, related_name="offices")
    title = models.CharField(max_length=40)
    person = models.ForeignKey(
        "people.Person", on_delete=models.SET_NULL, null=True, blank=True, related_name="offices"
    )
    holder_name = models.CharField(max_length=120)
    starts_on = models.DateField()
    ends_on = models.DateField(null=True, blank=True)
    start_precision = build_precision_field()  # an unknown start is `UNKNOWN_DAY`, so the office was held before
    end_precision = build_precision_field()
    recorded_at = models.DateTimeField(null=True, blank=True)  # the time of typing; earlier versions did not store it
    end_recorded_at = models.DateTimeField(null=True, blank=True)  # when an early end was typed, if known

    class Meta:
        constraints = [
            models.CheckConstraint(
                condition=models.Q(ends_on__isnull=True) | models.Q(ends_on__gt=models.F("starts_on")),
                name="office_ends_after_it_starts",
            )
        ]

    def __str__(self) -> str:
        return f"{self.title} {self.holder_name}"

    @property
    def start(self) -> date:
        """Return the term's beginning as far as it is known, for display."""
        return with_precision(self.starts_on, self.start_precision)

    @property
    def end(self) -> date | None:
        """Return the term's end for display: the month or year that was given, unless it was cut short."""
        if self.ends_on is None:
            return None
        given_end = to_period_end(with_precision(self.ends_on, self.end_precision))
        return given_end if given_end == self.ends_on else self.ends_on
