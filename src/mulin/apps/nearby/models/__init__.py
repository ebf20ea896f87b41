"""Models of `nearby`: errands, photos, home services, error reports, siting studies and map files."""

from __future__ import annotations

import re
import uuid

from django.db import models
from django.utils.translation import gettext_lazy as _

from mulin.core.db.choices import CurrentChoices
from mulin.core.i18n import language
from mulin.core.places.opening_hours import describe_opening_hours
from mulin.core.places.opening_hours_parser import parse_opening_hours


class Errand(models.Model):
    """An errand that can be done at a facility, with the papers to bring, one a line."""

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    facility = models.ForeignKey("places.Facility", on_delete=models.CASCADE, related_name="errands")
    name = models.CharField(max_length=80)
    name_en = models.CharField(max_length=120, blank=True)
    other_names = models.CharField(max_length=200, blank=True, default="", db_default="")  # what residents call it
    papers = models.TextField(blank=True)
    papers_en = models.TextField(blank=True)
    order = models.PositiveSmallIntegerField(default=0)

    class Meta:
        ordering = ["order", "pk"]

    def __str__(self) -> str:
        return self.title

    @property
    def title(self) -> str:
        """Return the errand's name in the visitor's language, if there is a translation."""
        return language.choose_localized_name(self.name, self.name_en)

    def list_other_names(self) -> list[str]:
        """Return what else residents call the errand, for the search."""
        return [name for name in re.split(r"[\s,，、;；/]+", self.other_names) if name]

    @property
    def to_bring(self) -> list[str]:
        """Return the papers to bring, in the visitor's language."""
        papers = language.choose_localized_name(self.papers, self.papers_en)
        return [line for line in papers.splitlines() if line.strip()]


class Picture(models.Model):
    """A photo of a facility; the file is attached to the community's walking-circle thread."""

    facility = models.ForeignKey("places.Facility", on_delete=models.CASCADE, related_name="pictures")
    file = models.ForeignKey("records.Attachment", on_delete=models.CASCADE, related_name="+")


class HomeService(models.Model):
    """A service that visits homes between two dates, for people who cannot walk to one or have none near."""

    PUBLIC_PHONE_FIELDS = ("phone",)  # see `core.people.queries.details_in_text`

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    place_path = models.CharField(max_length=120, db_index=True)  # the place whose homes the service visits
    need = models.CharField(max_length=20, blank=True)  # the code of the need that it meets instead of a facility
    name = models.CharField(max_length=80)
    name_en = models.CharField(max_length=120, blank=True)
    does = models.CharField(max_length=200)  # a description of the service
    does_en = models.CharField(max_length=300, blank=True)
    phone = models.CharField(max_length=40, blank=True)
    hours = models.CharField(max_length=200, blank=True)
    fee = models.CharField(max_length=60, blank=True)
    source = models.CharField(max_length=200)
    starts_on = models.DateField()
    ends_on = models.DateField(null=True, blank=True)

    def __str__(self) -> str:
        return self.title

    @property
    def title(self) -> str:
        """Return the provider's name in the visitor's language, if there is a translation."""
        return language.choose_localized_name(self.name, self.name_en)

    @property
    def when(self) -> str:
        """Return the service hours in the visitor's language."""
        return describe_opening_hours(parse_opening_hours(self.hours))

    @property
    def work(self) -> str:
        """Return the description of the service in the visitor's language."""
        return language.choose_localized_name(self.does, self.does_en)


class ReportedProblem(models.TextChoices):
    """The kinds of error that residents can report about a facility."""

    CLOSED = "closed", _("已停业")
    HOURS = "hours", _("开放时间有误")
    MOVED = "moved", _("已搬迁")
    STEPS = "steps", _("轮椅无法进入")
    OTHER = "other", _("其他问题")


class Report(models.Model):
    """An anonymous report of an error about a facility; its text is erased once it has been checked."""

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    facility = models.ForeignKey("places.Facility", on_delete=models.CASCADE, related_name="reports")
    place_path = models.CharField(max_length=120, db_index=True)
    what = models.CharField(max_length=10, choices=CurrentChoices(ReportedProblem))
    words = models.CharField(max_length=200, blank=True)  # the resident's own description
    at = models.DateTimeField()  # when it was reported
    looked_at = models.DateTimeField(null=True, blank=True)  # when staff checked it
    right = models.BooleanField(null=True)  # whether the report proved true; null until checked

    class Meta:
        indexes = [models.Index(fields=["looked_at", "place_path"], name="report_waiting")]


class Study(models.Model):
    """A siting study or room plan: the question, the result and its proof.

    `asked` and `answer` are canonical JSON (`rules.siting`, `queries.siting`). The proof counts people by
    building, so nobody may download it: the page shows only its check code.
    """

    thread = models.OneToOneField("records.Thread", on_delete=models.PROTECT, related_name="+")
    place = models.ForeignKey("places.Place", on_delete=models.PROTECT, related_name="+")
    place_path = models.CharField(max_length=120, db_index=True)
    asked = models.TextField()
    answer = models.TextField(blank=True)
    proof = models.BinaryField(default=bytes)
    code = models.CharField(max_length=20, blank=True)  # the check code of the proof
    asked_at = models.DateTimeField()
    found_at = models.DateTimeField(null=True, blank=True)  # when the result was computed

    def __str__(self) -> str:
        return self.thread.number


class MapFile(models.Model):
    """An uploaded map file, which is in use only once it is linked to a walking network (`survey`).

    `data` holds the clipped paths in a survey's format, `settlements` the place names among them as JSON.
    `where` is the sub-district's location as entered: a name or a point in WGS-84.
    """

    READING = "reading"
    ASKING = "asking"
    BROKEN = "broken"
    READY = "ready"

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    place_path = models.CharField(max_length=120)
    name = models.CharField(max_length=200)
    state = models.CharField(max_length=10, default=READING)
    problem = models.CharField(max_length=300, blank=True)  # why the file could not be read
    where = models.CharField(max_length=80, blank=True)
    radius_km = models.PositiveSmallIntegerField(default=3)
    # How often the file was queued for reading; only the last job stores its result.
    readings = models.PositiveSmallIntegerField(default=0)
    settlements = models.TextField(default="[]")
    features = models.TextField(default="{}", db_default="{}")  # see `queries/map_features.py`
    data = models.BinaryField(default=bytes)
    credit = models.CharField(max_length=120, blank=True)  # the attribution of the map's source
    added_at = models.DateTimeField()
    survey = models.OneToOneField("places.Survey", on_delete=models.SET_NULL, null=True, blank=True, related_name="+")

    def __str__(self) -> str:
        return self.name

    @property
    def stored_as(self) -> str:
        """Return the file's storage name, among the uploads that are kept for a day and never backed up."""
        return f"imports/{self.uuid}.map"
