"""Models of the roll's journal: each act that wrote residents' records or flats, and what it changed."""

from __future__ import annotations

import uuid

from django.db import models
from django.utils.translation import pgettext_lazy

from mulin.core.db.choices import CurrentChoices


class Edit(models.Model):
    """One act that wrote the roll: who typed it, when and by which way. It holds nothing about residents.

    `by` is empty if an earlier version made the changes, which kept no more than the replaced values.
    """

    class Source(models.TextChoices):
        """The way in which the roll was written."""

        REGISTRATION = "registration", pgettext_lazy("edit source", "新增居民")
        FORM = "form", pgettext_lazy("edit source", "编辑档案")
        TABLE = "table", pgettext_lazy("edit source", "表格编辑")
        MOVE = "move", pgettext_lazy("edit source", "搬迁、分户或合户")
        DEPARTURE = "departure", pgettext_lazy("edit source", "迁出或去世登记")
        RETURN = "return", pgettext_lazy("edit source", "迁回登记")
        IMPORT = "import", pgettext_lazy("edit source", "导入")
        ROUND = "round", pgettext_lazy("edit source", "登记表")
        REQUEST = "request", pgettext_lazy("edit source", "本人申请更正")
        MERGE = "merge", pgettext_lazy("edit source", "合并档案")
        UNDO = "undo", pgettext_lazy("edit source", "撤销")
        UPGRADE = "upgrade", pgettext_lazy("edit source", "系统升级")  # has no changes: the journal began then

    at = models.DateTimeField()
    by = models.CharField(max_length=60, blank=True)
    source = models.CharField(max_length=12, choices=CurrentChoices(Source), db_index=True)


class ChangeQuerySet(models.QuerySet["Change"]):
    """Filters for the changes of residents' records."""

    def standing(self) -> ChangeQuerySet:
        """Return the changes that have not been undone."""
        return self.filter(undone=None)


class Change(models.Model):
    """The change of one fact in a resident's record.

    `on` is the first day of the new value, and empty for a correction, which was always so. With `day_unknown` it is
    the latest possible day. A fact's value on a day is `old` of the first standing change after it, or else today's.

    `old` and `new` are texts in which telephone numbers are masked; a home is in `old_place` and `new_place`.
    A return has the day of the departure as `old`, and as `new` whether that day was known.
    `old_key` recognises the replaced value in an outdated list (`changes.former_values`).
    `undo_values` is the JSON that an undo writes back; if it `keeps_phone`, it is emptied after a month.
    """

    # The values of `field` that are no column of `Person`.
    PLACE = "place"
    HOUSEHOLD = "household"
    HOUSEHOLD_NUMBER = "household_number"
    ID_NUMBER = "id_number"
    REGISTRATION = "registration"
    DEPARTURE = "departure"
    RETURN = "return"
    LATER_DEATH = "later_death"  # after a move away; its values are days
    MARK_PREFIX = "mark."

    # The number in a list of residents; only an import's change of it is recorded.
    LIST_NUMBER = "source_key"

    # The values of a departure and of a return.
    MOVED = "moved"
    DIED = "died"
    UNDATED = "undated"

    OLD_SIDE = ("old", "old_place_id", "old_key", "undo_values", "keeps_phone")
    is_history = True  # a row that only the journal names is unused (`records.references`)

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    edit = models.ForeignKey(Edit, on_delete=models.CASCADE, related_name="changes")
    person = models.ForeignKey("people.Person", on_delete=models.CASCADE, related_name="changes", db_index=False)
    field = models.CharField(max_length=60)
    old = models.TextField(blank=True)
    new = models.TextField(blank=True)
    old_place = models.ForeignKey("places.Place", on_delete=models.SET_NULL, null=True, blank=True, related_name="+")
    new_place = models.ForeignKey("places.Place", on_delete=models.SET_NULL, null=True, blank=True, related_name="+")
    on = models.DateField(null=True, blank=True)
    day_unknown = models.BooleanField(default=False)
    old_key = models.CharField(max_length=120, null=True, blank=True)  # noqa: DJ001 - None if nothing is to recognise
    undo_values = models.TextField(blank=True)
    keeps_phone = models.BooleanField(default=False)
    undone = models.ForeignKey(Edit, on_delete=models.PROTECT, null=True, blank=True, related_name="undone_changes")

    objects = ChangeQuerySet.as_manager()

    class Meta:
        indexes = [
            models.Index(fields=["person", "field", "on"], name="change_of_person"),
            models.Index(fields=["field", "on"], name="change_by_day"),
            models.Index(fields=["old_key"], name="change_old_key", condition=models.Q(old_key__isnull=False)),
        ]

    @property
    def mark_kind(self) -> str:
        """The code of the tag or column that was changed, or ""."""
        return self.field.removeprefix(self.MARK_PREFIX) if self.field.startswith(self.MARK_PREFIX) else ""


class DwellingChange(models.Model):
    """The change of a flat's use or owner; its day and its undo are as those of a `Change`.

    For an owner, `old` and `new` only say whether there was one, which stays known when she is erased.
    """

    USE = "use"
    OWNER = "owner"
    SOMEBODY = "somebody"

    OLD_SIDE = ("old", "old_owner_id", "was_corrected_by_hand")
    is_history = True

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    edit = models.ForeignKey(Edit, on_delete=models.CASCADE, related_name="dwelling_changes")
    dwelling = models.ForeignKey("people.Dwelling", on_delete=models.CASCADE, related_name="changes")
    field = models.CharField(max_length=8)
    old = models.CharField(max_length=8, blank=True)
    new = models.CharField(max_length=8, blank=True)
    old_owner = models.ForeignKey("people.Person", on_delete=models.SET_NULL, null=True, blank=True, related_name="+")
    new_owner = models.ForeignKey("people.Person", on_delete=models.SET_NULL, null=True, blank=True, related_name="+")
    on = models.DateField(null=True, blank=True)
    day_unknown = models.BooleanField(default=False)
    was_corrected_by_hand = models.BooleanField(default=False)
    undone = models.ForeignKey(
        Edit, on_delete=models.PROTECT, null=True, blank=True, related_name="undone_dwelling_changes"
    )

    def __str__(self) -> str:
        return str(self.dwelling)
