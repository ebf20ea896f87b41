"""Models of meetings, with their agenda, attendance, invitations, minutes and procedures."""

from __future__ import annotations

import uuid

from django.db import models
from django.utils.translation import gettext_lazy as _

from mulin.core.dates import start_of_day, to_local_date
from mulin.core.db.choices import CurrentChoices
from mulin.core.places.open_days import is_permanently_closed

ERASED_NAME = "（已删除）"


class Meeting(models.Model):
    """A meeting, identified by its thread's register number.

    `procedure` names the version of the rules it follows (`council@2000-01-01`); empty when it follows none.
    Everything else (notices, sittings, who left and came back) is in the entries: see `state`.
    """

    class Kind(models.TextChoices):
        """The customary kinds of meeting."""

        TALK = "talk", _("民生恳谈会")
        COUNCIL = "council", _("议事会")
        HEARING = "hearing", _("听证会")
        APPRAISAL = "appraisal", _("评议会")
        MEDIATION = "mediation", _("协调会")
        ASSEMBLY = "assembly", _("居民（村民）会议")
        DELEGATES = "delegates", _("居民（村民）代表会议")
        PARTY = "party", _("党员会议")
        GROUP = "group", _("村民小组会议")
        SUPERVISORS = "supervisors", _("监督委员会会议")
        OWNERS = "owners", _("业主大会")
        COLLECTIVE = "collective", _("集体经济组织的成员（代表）大会")
        WORK = "work", _("工作会议")

    class State(models.TextChoices):
        """The stages of a meeting, from requested to confirmed or cancelled."""

        WANTED = "wanted", _("待定时间")
        NOTICED = "noticed", _("已通知")
        OPEN = "open", _("进行中")
        INQUORATE = "inquorate", _("人数不足，改期")
        HELD = "held", _("已召开")
        MINUTES = "minutes", _("已召开，纪要已公布")
        CONFIRMED = "confirmed", _("已召开，纪要已确认")
        CANCELLED = "cancelled", _("已取消")

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    thread = models.OneToOneField("records.Thread", on_delete=models.PROTECT, related_name="meeting")
    kind = models.CharField(max_length=12, choices=CurrentChoices(Kind))
    title = models.CharField(max_length=120)
    place = models.ForeignKey("places.Place", on_delete=models.PROTECT, related_name="meetings")
    place_path = models.CharField(max_length=120, db_index=True)
    room = models.CharField(max_length=80, blank=True)
    facility = models.ForeignKey("places.Facility", on_delete=models.SET_NULL, null=True, blank=True, related_name="+")
    hours = models.PositiveSmallIntegerField(default=2, db_default=2)  # for how long it takes the facility
    starts_at = models.DateTimeField(null=True, blank=True)
    convenor = models.ForeignKey("groups.Group", on_delete=models.PROTECT, null=True, related_name="meetings")
    state = models.CharField(max_length=12, choices=CurrentChoices(State), default=State.WANTED)
    notice = models.TextField(blank=True)  # the text of the public notice
    summary = models.TextField(blank=True)
    procedure = models.CharField(max_length=60, blank=True)
    unnamed = models.PositiveIntegerField(default=0, db_default=0)  # attendees who were only counted
    prepare_by = models.DateField(null=True, blank=True)  # the last day for a notice or material that is not out yet

    class Meta:
        indexes = [models.Index(fields=["state", "-starts_at"])]

    def __str__(self) -> str:
        return self.title

    @property
    def has_time(self) -> bool:
        """Return whether the time of day is known; midnight means that only the day was written down."""
        return self.starts_at is not None and self.starts_at != start_of_day(to_local_date(self.starts_at))

    @property
    def has_closed_room(self) -> bool:
        """Return whether the meeting is still to be held, in a booked room that has closed for good before its day."""
        if self.state != self.State.NOTICED or self.starts_at is None or self.facility is None:
            return False
        return is_permanently_closed(self.facility, to_local_date(self.starts_at))

    @property
    def announced_room(self) -> str:
        """Return the room for whatever invites people to the meeting; it never sends them to a closed one."""
        return str(_("原定场地已停用，新地点待定")) if self.has_closed_room else self.room


class AgendaItem(models.Model):
    """An item on a meeting's agenda; `about` is a thread's register number, stored as plain text.

    `disposition` is the item's result; `postponed` means that it was left to another meeting.
    """

    meeting = models.ForeignKey(Meeting, on_delete=models.CASCADE, related_name="agenda")
    order = models.PositiveSmallIntegerField()
    title = models.CharField(max_length=120)
    about = models.CharField(max_length=24, blank=True, db_index=True)
    purpose = models.CharField(max_length=12, blank=True)  # inform, hear, decide or evaluate
    disposition = models.TextField(blank=True)
    postponed = models.BooleanField(default=False)

    class Meta:
        constraints = [models.UniqueConstraint(fields=["meeting", "order"], name="agenda_order")]


class Capacity(models.TextChoices):
    """The capacities in which a person attends a meeting."""

    RESIDENT = "resident", _("居民")
    REPRESENTATIVE = "representative", _("居民代表")
    UNIT = "unit", _("责任单位")
    OFFICE = "office", _("任职人员")
    WORKER = "worker", _("社区工作人员")
    MEMBER = "member", _("议事会成员")
    PARTY = "party", _("党员")
    AFFECTED = "affected", _("利害关系人")
    COMMITTEE = "committee", _("居（村）委会成员")
    SUPERVISOR = "supervisor", _("监督委员会成员")
    OWNER = "owner", _("业主")
    STAKEHOLDER = "stakeholder", _("集体经济组织成员")
    GUEST = "guest", _("列席")


class Attendance(models.Model):
    """One person's attendance at a meeting, with times of arrival and leaving.

    `office` is set for an office holder, whose name is public; `unit` for a unit's representative, where
    the unit is public.
    """

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    meeting = models.ForeignKey(Meeting, on_delete=models.CASCADE, related_name="attendance")
    person = models.ForeignKey("people.Person", on_delete=models.SET_NULL, null=True, blank=True, related_name="+")
    office = models.ForeignKey("groups.Office", on_delete=models.PROTECT, null=True, blank=True, related_name="+")
    unit = models.ForeignKey("groups.Group", on_delete=models.PROTECT, null=True, blank=True, related_name="+")
    name = models.CharField(max_length=120)
    capacity = models.CharField(max_length=20, choices=CurrentChoices(Capacity), default=Capacity.RESIDENT)
    came_at = models.DateTimeField()
    left_at = models.DateTimeField(null=True, blank=True)


class Listed(models.Model):
    """A line on a meeting's roll of entitled people; `named` is consent to be named publicly, as at a hearing."""

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    meeting = models.ForeignKey(Meeting, on_delete=models.CASCADE, related_name="roll")
    person = models.ForeignKey("people.Person", on_delete=models.SET_NULL, null=True, blank=True, related_name="+")
    name = models.CharField(max_length=120)
    capacity = models.CharField(max_length=20, choices=CurrentChoices(Capacity))
    affected = models.BooleanField(default=False)  # the agenda affects the person's interests
    named = models.BooleanField(default=False)
    # Identifies the line of a pasted 接龙 that added this person.
    line_key = models.CharField(max_length=32, blank=True, default="")


class Answer(models.TextChoices):
    """The possible answers to a meeting invitation."""

    COMES = "comes", _("参加")
    SENDS = "sends", _("派人参加")
    DECLINES = "declines", _("不参加")


class Invitation(models.Model):
    """An invitation of an office holder or a unit to a meeting; the answer is public."""

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    meeting = models.ForeignKey(Meeting, on_delete=models.CASCADE, related_name="invitations")
    office = models.ForeignKey("groups.Office", on_delete=models.PROTECT, null=True, blank=True, related_name="+")
    unit = models.ForeignKey("groups.Group", on_delete=models.PROTECT, null=True, blank=True, related_name="+")
    answer = models.CharField(max_length=12, choices=CurrentChoices(Answer), blank=True)
    # The wording of the answer.
    words = models.ForeignKey("records.Sealed", on_delete=models.PROTECT, null=True, blank=True, related_name="+")


class Minutes(models.Model):
    """One version of the minutes; its entry holds the SHA-256 of the text."""

    meeting = models.ForeignKey(Meeting, on_delete=models.CASCADE, related_name="minutes")
    version = models.PositiveSmallIntegerField()
    text = models.TextField()
    posted_at = models.DateTimeField()

    class Meta:
        constraints = [models.UniqueConstraint(fields=["meeting", "version"], name="minutes_version")]


class Objection(models.Model):
    """An attendee's objection to one version of a meeting's minutes."""

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    meeting = models.ForeignKey(Meeting, on_delete=models.CASCADE, related_name="objections")
    seat = models.ForeignKey(Attendance, on_delete=models.PROTECT, related_name="+")
    version = models.PositiveSmallIntegerField()
    text = models.ForeignKey("records.Sealed", on_delete=models.PROTECT, related_name="+")
    at = models.DateTimeField()


class ProcedureVersion(models.Model):
    """One dated version of a meeting procedure, with its rule values and the basis of each as canonical JSON.

    A row without a `kind` holds the rules of an app; see `rule_kinds.py`.
    """

    code = models.CharField(max_length=30)
    starts_on = models.DateField()
    ends_on = models.DateField(null=True, blank=True)
    title = models.CharField(max_length=60)
    title_en = models.CharField(max_length=80)
    kind = models.CharField(max_length=12, choices=CurrentChoices(Meeting.Kind))
    # `facts` holds the rule values and `sources` the basis of each, both by the rule's name.
    facts = models.TextField()
    sources = models.TextField()
    order = models.PositiveSmallIntegerField(default=0)
    set_by = models.CharField(max_length=60, blank=True)
    set_at = models.DateTimeField(null=True)

    class Meta:
        constraints = [models.UniqueConstraint(fields=["code", "starts_on"], name="procedure_version")]


class LocalFigures(models.Model):
    """One community's overrides of the sub-district's meeting procedure, from a given day until its next row.

    `figures` and `sources` are canonical JSON by the figure's name. The other figures follow the sub-district.
    """

    place = models.ForeignKey("places.Place", on_delete=models.PROTECT, related_name="+")
    code = models.CharField(max_length=30)
    starts_on = models.DateField()
    figures = models.TextField()
    sources = models.TextField()
    set_by = models.CharField(max_length=60)
    set_at = models.DateTimeField()

    class Meta:
        constraints = [models.UniqueConstraint(fields=["place", "code", "starts_on"], name="local_figures")]
