"""Models of everyday needs, and of the facilities that meet them."""

from __future__ import annotations

import uuid
from datetime import date

from django.db import models
from django.utils.translation import gettext_lazy as _

from mulin.core.db.choices import CurrentChoices
from mulin.core.i18n import language


class Need(models.Model):
    """A dated version of an everyday need, such as a pharmacy; `counts` includes it in the ten-minute area."""

    code = models.CharField(max_length=20)
    name = models.CharField(max_length=40)
    name_en = models.CharField(max_length=60, blank=True)
    counts = models.BooleanField(default=True)
    order = models.PositiveSmallIntegerField(default=0)
    source = models.CharField(max_length=200)  # the standard or decision that defines the need
    starts_on = models.DateField()
    ends_on = models.DateField(null=True, blank=True)
    set_by = models.CharField(max_length=60, blank=True)
    set_at = models.DateTimeField(null=True, blank=True)

    class Meta:
        constraints = [models.UniqueConstraint(fields=["code", "starts_on"], name="need_version")]

    def __str__(self) -> str:
        return self.title

    @property
    def title(self) -> str:
        """Return the need's name in the visitor's language."""
        return language.choose_localized_name(self.name, self.name_en)


class StepFree(models.TextChoices):
    """The wheelchair accessibility of a facility's entrance."""

    UNKNOWN = "", _("未核实")
    YES = "yes", _("轮椅可通行")
    NO = "no", _("门口有台阶")


class Facility(models.Model):
    """A facility that meets one everyday need; a centre with a library and a canteen is two rows at one point.

    `hours` are in the short form of `places.opening_hours`, empty if unknown. `key` identifies the row in
    the list or map it came from. It exists from `starts_on` to `ends_on`. It has no coordinates until
    somebody places it.
    """

    PUBLIC_PHONE_FIELDS = ("phone",)  # see `core.people.queries.details_in_text`

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    need = models.CharField(max_length=20)
    name = models.CharField(max_length=80)
    name_en = models.CharField(max_length=120, blank=True)
    place_path = models.CharField(max_length=120, db_index=True)
    lat_e7 = models.IntegerField(null=True, blank=True)
    lon_e7 = models.IntegerField(null=True, blank=True)
    phone = models.CharField(max_length=40, blank=True)
    hours = models.CharField(max_length=200, blank=True)
    capacity = models.PositiveIntegerField(null=True, blank=True)
    step_free = models.CharField(max_length=3, choices=CurrentChoices(StepFree), blank=True)
    key = models.CharField(max_length=80, blank=True, db_index=True)
    source = models.CharField(max_length=200)  # where the data comes from
    checked_on = models.DateField(null=True, blank=True)  # when the data was last checked
    opened_on = models.DateField(null=True, blank=True)  # only if staff say that it is new; most are merely listed
    starts_on = models.DateField()
    ends_on = models.DateField(null=True, blank=True)
    closed_from = models.DateField(_("暂停开放起始日期"), null=True, blank=True)
    closed_to = models.DateField(_("暂停开放截止日期"), null=True, blank=True)

    class Meta:
        indexes = [models.Index(fields=["need", "place_path"], name="facility_need")]

    def __str__(self) -> str:
        return self.title

    @property
    def title(self) -> str:
        """Return the facility's name in the visitor's language, if it has one."""
        return language.choose_localized_name(self.name, self.name_en)

    @property
    def point(self) -> tuple[int, int] | None:
        """Return the facility's longitude and latitude, or None if it is not on the map."""
        if self.lon_e7 is None or self.lat_e7 is None:
            return None
        return self.lon_e7, self.lat_e7

    def is_temporarily_closed(self, first: date, last: date | None = None) -> bool:
        """Return whether a day, or any day up to `last`, falls within its latest temporary closure."""
        if self.closed_from is None or self.closed_to is None:
            return False
        return self.closed_from <= (last or first) and first <= self.closed_to


class FormerHours(models.Model):
    """The opening hours that a facility had until they were changed."""

    facility = models.ForeignKey(Facility, on_delete=models.CASCADE, related_name="+")
    hours = models.CharField(max_length=200, blank=True)
    replaced_at = models.DateTimeField()
