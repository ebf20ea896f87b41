"""Models for remembered forms, fills and the office's form collections. No filled file is stored."""

from __future__ import annotations

import uuid

from django.db import models


class RememberedForm(models.Model):
    """A form's saved setup, reused across the sub-district.

    `headings_key` is a digest of its headings and `title_key` its title without dates. `setup` is a
    `rules.setup.FormSetup` without what holds for one community only. `blank` is empty if the file came
    with people in it.
    """

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    headings_key = models.CharField(max_length=64)
    title_key = models.CharField(max_length=120, blank=True)
    title = models.CharField(max_length=120)
    file_name = models.CharField(max_length=120, blank=True)
    blank = models.BinaryField(default=b"")
    one_person = models.BooleanField(default=False)  # a form about one resident, not a list
    setup = models.TextField()
    saved_by = models.CharField(max_length=60)
    saved_at = models.DateTimeField()

    class Meta:
        constraints = (models.UniqueConstraint(fields=["headings_key", "title_key"], name="form_remembered_once"),)

    def __str__(self) -> str:
        return self.title


class Collection(models.Model):
    """The blank form of a circular (街道下发), with its initial setup and reference date."""

    circular = models.OneToOneField("circulars.Circular", on_delete=models.CASCADE, related_name="+")
    form = models.ForeignKey(RememberedForm, on_delete=models.SET_NULL, null=True, related_name="+")
    file_name = models.CharField(max_length=120)
    blank = models.BinaryField()
    setup = models.TextField()
    day = models.DateField()

    def __str__(self) -> str:
        return self.file_name


class Fill(models.Model):
    """One filling of a form at a place: a draft at first, and after download the record that it was done.

    The `file`, and the residents to whom its rows refer in `answers`, are normally deleted a day after the upload.
    A file that names people is encrypted (`sealed`) with a key that only the worker's browser has.

    If the form asks for details that the records lack, staff can collect them from door to door in a round (see the
    rounds app). The file is then kept until `kept_until`, and encrypted with the server's key so that any colleague
    can open it.

    The server's key also encrypts an upload in an old format that waits to be converted (`unconverted`), and the rows
    of a completed file that a community submitted to the office (`submitted_rows`). `figures` are the cells of a
    submitted count table, and `gaps` counts what a submission leaves empty. `counted_changes` are the figures of
    population change that the downloaded file held (`queries.counted_changes`), and `handed_counts` all its counts
    (`queries.handed_counts`).
    """

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    form = models.ForeignKey(RememberedForm, on_delete=models.SET_NULL, null=True, related_name="fills")
    collection = models.ForeignKey(Collection, on_delete=models.SET_NULL, null=True, related_name="+")
    answer = models.OneToOneField(  # while it is a community's submission
        "circulars.Answer", on_delete=models.SET_NULL, null=True, related_name="+", verbose_name="报表上交记录"
    )
    place = models.ForeignKey("places.Place", on_delete=models.CASCADE, related_name="+")
    place_path = models.CharField(max_length=120, db_index=True)
    title = models.CharField(max_length=120)
    file_name = models.CharField(max_length=120, blank=True)
    file = models.BinaryField(default=b"")
    sealed = models.BooleanField(default=False)
    setup = models.TextField()
    answers = models.TextField(blank=True)
    figures = models.TextField(blank=True)
    day = models.DateField()  # the reference date of the data
    made_by = models.CharField(max_length=60)
    made_at = models.DateTimeField(db_index=True)
    done_at = models.DateTimeField(null=True, blank=True)
    rows = models.PositiveIntegerField(default=0)  # how many rows were filled in
    kept_until = models.DateField(null=True, blank=True)
    unconverted = models.BinaryField(default=b"")
    submitted_rows = models.BinaryField(default=b"")
    gaps = models.TextField(blank=True, default="")
    counted_changes = models.TextField(blank=True, default="", db_default="")
    handed_counts = models.TextField(blank=True, default="", db_default="")

    def __str__(self) -> str:
        return self.title


class Listed(models.Model):
    """The record that a filled form listed a person, so that next time it can show who is new or gone."""

    fill = models.ForeignKey(Fill, on_delete=models.CASCADE, related_name="listed")
    person = models.ForeignKey("people.Person", on_delete=models.CASCADE, related_name="+")
    written = models.TextField(blank=True, default="", db_default="")  # see `queries.written_cells`
    on_first_sheet = models.BooleanField(default=True, db_default=True)

    class Meta:
        constraints = (models.UniqueConstraint(fields=["fill", "person"], name="listed_once_in_a_fill"),)
