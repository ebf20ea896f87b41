"""Models of past imports and of the rows each one wrote, kept so that it can be undone."""

from __future__ import annotations

import uuid

from django.db import models
from django.utils.translation import gettext_lazy as _

from mulin.core.db.choices import CurrentChoices


class Import(models.Model):
    """One imported list: who imported it, the outcome of its rows, and whether it was undone.

    `place_path` is the common ancestor of everything it wrote. `upload` names the uploaded file while its
    rejected rows can still be downloaded. Earlier versions remembered a user's `choices` here,
    under a digest of the `headings`; `remembered_choices.py` still reads them.
    """

    class State(models.TextChoices):
        """The states of an import."""

        WRITING = "writing", _("导入中")
        DONE = "done", _("已导入")
        UNDOING = "undoing", _("撤销中")
        PARTLY = "partly", _("部分撤销")
        UNDONE = "undone", _("已全部撤销")

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    kind = models.CharField(max_length=20)
    name = models.CharField(max_length=120, blank=True)  # the file's name
    sheet = models.CharField(max_length=120, blank=True)  # the worksheet's name
    sha256 = models.CharField(max_length=64, db_index=True)
    place_path = models.CharField(max_length=120, blank=True, db_index=True)
    upload = models.UUIDField(null=True, blank=True)
    by = models.CharField(max_length=60)
    at = models.DateTimeField(db_index=True)
    rows = models.PositiveIntegerField(default=0)  # all rows of the list; the next four fields count them by outcome
    new = models.PositiveIntegerField(default=0)
    changed = models.PositiveIntegerField(default=0)
    same = models.PositiveIntegerField(default=0)
    left_out = models.PositiveIntegerField(default=0)
    state = models.CharField(max_length=10, choices=CurrentChoices(State), default=State.WRITING)
    undone_by = models.CharField(max_length=60, blank=True)
    undone_at = models.DateTimeField(null=True, blank=True)
    headings = models.CharField(max_length=64, blank=True)
    choices = models.TextField(blank=True)

    def __str__(self) -> str:
        return self.name or self.kind


class Made(models.Model):
    """A batch of rows of one table that an import created.

    `rows` is JSON that maps each row's key to a short checksum of its values and the reason, if any, why
    it could not be removed. `tried` is set once an undo has processed the batch.
    """

    source = models.ForeignKey(Import, on_delete=models.CASCADE, related_name="made")
    model = models.CharField(max_length=60)
    rows = models.TextField()
    tried = models.BooleanField(default=False)


class Changed(models.Model):
    """A row that an import changed: old and new values as JSON, and why an undo could not restore them.

    Changes of residents' records, tags, households and flats are in the roll's journal, except a day of arrival.
    `person` is the person the values are about; they appear in that person's data export and are erased
    with the person.
    """

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    source = models.ForeignKey(Import, on_delete=models.CASCADE, related_name="changes")
    model = models.CharField(max_length=60)
    key = models.BigIntegerField()  # the changed row's primary key
    person = models.ForeignKey("people.Person", on_delete=models.CASCADE, null=True, related_name="+")
    old = models.TextField()
    new = models.TextField()
    why = models.CharField(max_length=200, blank=True)


class RememberedLayout(models.Model):
    """The choices made in a place for a file with certain headings; see `choice_memory.py`.

    `headings` is a digest, and `choices` is JSON whose keys are digests. Undoing `source` deletes the row.
    """

    purpose = models.CharField(max_length=60)
    place_path = models.CharField(max_length=120, blank=True)
    headings = models.CharField(max_length=64)
    choices = models.TextField()
    at = models.DateTimeField()
    source = models.ForeignKey(Import, on_delete=models.SET_NULL, null=True, related_name="layouts")
