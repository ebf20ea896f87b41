"""A matter's next steps as rows, for 待办 and the pages; `mulin verify` computes them again."""

from __future__ import annotations

from django.db import models

from mulin.apps.voice.models.matters import Commitment, Matter


class NextStep(models.Model):
    """One `rules.next_steps.Step`. It names its unit and commitment by uuid, as the matter's state does."""

    matter = models.ForeignKey(Matter, on_delete=models.CASCADE, related_name="next_steps")
    party = models.CharField(max_length=10)
    act = models.CharField(max_length=10)
    task = models.CharField(max_length=30, blank=True, db_index=True)
    due_at = models.DateTimeField(null=True)
    since = models.DateTimeField(null=True)
    unit = models.ForeignKey("groups.Group", to_field="uuid", on_delete=models.PROTECT, null=True, related_name="+")
    commitment = models.ForeignKey(Commitment, to_field="uuid", on_delete=models.CASCADE, null=True, related_name="+")
    barred = models.TextField(blank=True)  # parted by spaces
