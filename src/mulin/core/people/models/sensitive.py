"""Models for identity numbers, marks, mark kinds and data handovers."""

from __future__ import annotations

import uuid
from datetime import date

from django.db import models
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from mulin.core.db.choices import CurrentChoices

SENSITIVE = "people.sensitive"  # the verb for marks, 民族 and identity numbers
APPROVE = "marks.approve"


class IdentityNumber(models.Model):
    """A person's encrypted identity number; see `people.encryption`.

    It is no column of `Person`, because merges and imports keep plain copies of what they change there.
    """

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    person = models.OneToOneField("people.Person", on_delete=models.CASCADE, related_name="identity_number")
    ciphertext = models.CharField(max_length=80)
    mac = models.CharField(max_length=64, db_index=True)  # a keyed hash, to find a number without decrypting
    under_key = models.CharField(max_length=16, db_index=True)  # the encryption key's name; empty if damaged
    recorded_at = models.DateTimeField()
    recorded_by = models.CharField(max_length=60)


class MarkKind(models.Model):
    """A kind of tag (mark) on residents' records: its name, purpose, legal ground and review period in months.

    Rows are a community's own columns. The shipped kinds are unsaved instances in `people.queries.mark_kinds`, so every
    installation has them. A kind with a ready-made purpose is in use at once: it has `approved_at`, and gets
    `approved_by` when a secretary has seen it.
    """

    class Type(models.TextChoices):
        """The value type of a kind of resident tag: a flag, or a column with a text or a telephone number."""

        FLAG = "flag", _("是 / 否")
        TEXT = "text", _("文字")
        PHONE = "phone", _("电话号码")

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    code = models.CharField(max_length=40, unique=True)
    place_path = models.CharField(max_length=120, db_index=True)
    name = models.CharField(max_length=20)
    type = models.CharField(max_length=8, choices=CurrentChoices(Type), default=Type.FLAG)
    purpose = models.CharField(max_length=200)
    ground = models.CharField(max_length=200)
    months = models.PositiveSmallIntegerField()
    proposed_at = models.DateTimeField()
    proposed_by = models.CharField(max_length=60)
    approved_at = models.DateTimeField(null=True, blank=True)
    approved_by = models.CharField(max_length=60, blank=True)
    retired_at = models.DateTimeField(null=True, blank=True)

    def __str__(self) -> str:
        return self.title

    @property
    def is_shipped(self) -> bool:
        """Whether this kind of resident tag is built into Mulin and applies everywhere."""
        return self.pk is None

    @property
    def is_flag(self) -> bool:
        """Whether a resident just has this tag or not; any other kind is a column with a value."""
        return self.type == self.Type.FLAG

    @property
    def title(self) -> str:
        """The name of this kind of resident tag in the user's language, if it is ready-made."""
        return gettext(self.name)

    @property
    def purpose_text(self) -> str:
        """The purpose of this kind of resident tag, in the user's language."""
        return gettext(self.purpose)

    @property
    def ground_text(self) -> str:
        """The legal ground for recording this kind of resident tag, in the user's language."""
        return gettext(self.ground)


class MarkQuerySet(models.QuerySet["Mark"]):
    """Filters for residents' tags by date and community."""

    def in_force_on(self, on: date) -> MarkQuerySet:
        """Return the residents' tags in force on a day, even if their review is overdue."""
        begun = models.Q(starts_on=None) | models.Q(starts_on__lte=on)
        return self.filter(begun, models.Q(ends_on=None) | models.Q(ends_on__gte=on))

    def in_use(self) -> MarkQuerySet:
        """Exclude tags of one community's custom kind if the resident now lives in another community."""
        # The resident's path is given an alias in the subquery, so that it can stand on the left of `startswith`.
        home = models.ExpressionWrapper(models.OuterRef("person__place_path"), models.CharField())
        kinds = MarkKind.objects.filter(code=models.OuterRef("kind")).alias(home=home)
        kinds_of_other_places = kinds.exclude(home__startswith=models.F("place_path"))
        return self.filter(~models.Exists(kinds_of_other_places))


class Mark(models.Model):
    """A dated tag on a resident's record; `kind` is a `MarkKind`'s code, `value` a detail such as a grade (二级).

    Both days are included. `starts_on` is empty when nobody knows since when it holds.
    """

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    person = models.ForeignKey("people.Person", on_delete=models.CASCADE, related_name="marks")
    kind = models.CharField(max_length=40, db_index=True)
    value = models.CharField(max_length=200, blank=True)
    starts_on = models.DateField(null=True, blank=True)
    ends_on = models.DateField(null=True, blank=True)
    checked_on = models.DateField()
    checked_by = models.CharField(max_length=60)
    check_due_on = models.DateField(db_index=True)

    objects = MarkQuerySet.as_manager()

    class Meta:
        constraints = [
            models.UniqueConstraint(
                fields=["person", "kind"], condition=models.Q(ends_on=None), name="one_open_mark_of_a_kind"
            ),
        ]


class Handover(models.Model):
    """A transfer of residents' data to another body: recipient, purpose and column headings (a JSON list)."""

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    recipient = models.CharField(max_length=120)
    purpose = models.CharField(max_length=200)
    columns = models.TextField()
    count = models.PositiveIntegerField()  # how many residents were included
    made_at = models.DateTimeField(db_index=True)
    made_by = models.CharField(max_length=60)


class HandoverSubject(models.Model):
    """One resident included in a data handover; deleted on erasure, while the handover keeps its count."""

    handover = models.ForeignKey(Handover, on_delete=models.CASCADE, related_name="subjects")
    person = models.ForeignKey("people.Person", on_delete=models.CASCADE, related_name="+")
