"""The model of working methods (工作法): cards that other communities or installations can copy."""

from __future__ import annotations

import hashlib
import json
import uuid

from django.db import models

from mulin.apps.press.rules import working_method_file
from mulin.apps.press.rules import working_methods as rules
from mulin.core.db.choices import CurrentChoices
from mulin.core.places.queries import find_subdistrict


class Method(models.Model):
    """A working method with a register number; `content` is canonical JSON of `rules.working_methods.MethodCard`.

    `uuid` is the same in every installation. `copied` is the source card as it was on the day of copying.
    For an imported method `home` names the place it belongs to and `brought` holds the figures that came
    with it; both are empty for a local one.
    """

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    thread = models.OneToOneField("records.Thread", on_delete=models.PROTECT, related_name="method")
    place = models.ForeignKey("places.Place", on_delete=models.PROTECT, related_name="+")
    place_path = models.CharField(max_length=120, db_index=True)
    came_from = models.ForeignKey("self", on_delete=models.PROTECT, null=True, blank=True, related_name="copies")
    content = models.TextField()
    copied = models.TextField(blank=True)
    revision = models.PositiveSmallIntegerField(default=1)
    state = models.CharField(max_length=10, choices=CurrentChoices(rules.STATES), default=rules.DRAFT)
    home = models.CharField(max_length=120, blank=True)
    brought = models.TextField(blank=True)

    def __str__(self) -> str:
        return self.card.title

    @property
    def card(self) -> rules.MethodCard:
        """Return the working method's stored content, parsed into a `MethodCard`."""
        return rules.parse_working_method_card(json.loads(self.content))

    @property
    def original(self) -> rules.MethodCard | None:
        """Return the content of the original working method as it was when copied, or None if this is no copy."""
        return rules.parse_working_method_card(json.loads(self.copied)) if self.copied else None

    @property
    def is_on_trial(self) -> bool:
        """Return whether this is an unpublished copy, which need not have a result of its own yet."""
        return bool(self.copied) and self.state == rules.DRAFT

    @property
    def figures(self) -> tuple[working_method_file.ExportedFigure, ...]:
        """Return the statistics that came with a working method imported from another installation."""
        return tuple(working_method_file.ExportedFigure(**values) for values in json.loads(self.brought or "[]"))

    @property
    def whose(self) -> str:
        """Return the name of the community or outside place that the working method belongs to."""
        return self.home or self.place.title

    @property
    def digest(self) -> str:
        """Return the SHA-256 of the working method's content, as recorded in its register entries."""
        return hashlib.sha256(self.content.encode()).hexdigest()

    @property
    def address(self) -> str:
        """Return the name of the working method's community for export, preceded by the sub-district's name."""
        subdistrict = find_subdistrict()
        if self.home:
            return self.home

        if subdistrict and subdistrict.pk != self.place_id:
            return subdistrict.name + self.place.name
        return self.place.name
