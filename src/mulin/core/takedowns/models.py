"""Models of take-downs, and of the checks of public texts that an erasure asks for."""

from __future__ import annotations

import json

from django.db import models
from django.utils.translation import gettext_lazy as _

from mulin.core.db.choices import CurrentChoices
from mulin.core.records.models import Attachment, Sealed, Thread
from mulin.core.takedowns.masking import format_placeholder

KIND = "takedown"  # of the thread on which an office records its take-downs


class Ground(models.TextChoices):
    """The only grounds on which something public may be taken down."""

    PERSONAL_DATA = "personal_data", _("涉及个人信息")
    ABUSE = "abuse", _("有辱骂或人身攻击")
    WRONG_FILE = "wrong_file", _("误传内容")


class Takedown(models.Model):
    """One act of taking down words, photos or both; its primary key is the number in its placeholders."""

    thread = models.ForeignKey(Thread, on_delete=models.PROTECT, related_name="+")
    # Its own thread and those that held a copy; the public page of each says that something was hidden.
    affected_threads = models.ManyToManyField(Thread, related_name="+")
    ground = models.CharField(max_length=20, choices=CurrentChoices(Ground))
    office = models.ForeignKey("places.Place", on_delete=models.PROTECT, related_name="+")
    # The hidden words by placeholder, as JSON. Sealed, because they are usually personal data.
    words = models.ForeignKey(Sealed, null=True, on_delete=models.PROTECT, related_name="+")
    # Residents' own words from which some were cut; when one of these is erased, so is `words`.
    quotes = models.ManyToManyField(Sealed, related_name="+")
    photos = models.ManyToManyField(Attachment, related_name="+")
    photo_count = models.PositiveSmallIntegerField(default=0)  # stays when a photo is deleted later
    by = models.CharField(max_length=60)  # who took it down, as `Viewer.ref`
    at = models.DateTimeField()
    restored_by = models.CharField(max_length=60, blank=True)
    restored_at = models.DateTimeField(null=True)

    @property
    def placeholder(self) -> str:
        """Return the mark by which a reader finds this take-down in a text."""
        return format_placeholder(self.pk)

    @property
    def words_by_placeholder(self) -> dict[str, str]:
        """Return the hidden words by their placeholder; empty if only photos were hidden or the words are erased."""
        if not self.words or not self.words.text:
            return {}
        return dict(json.loads(self.words.text))

    @property
    def is_erased(self) -> bool:
        """Return whether the hidden words were erased, so that they cannot be restored."""
        return self.words is not None and self.words.shredded_at is not None


class TextReview(models.Model):
    """A request to read a thread's public texts for traces of somebody who was erased; it does not say who."""

    thread = models.ForeignKey(Thread, on_delete=models.PROTECT, related_name="+")
    asked_at = models.DateTimeField()
    done_by = models.CharField(max_length=60, blank=True)
    done_at = models.DateTimeField(null=True, db_index=True)
