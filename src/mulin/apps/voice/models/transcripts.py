"""The model for the text of a resident's recording."""

from __future__ import annotations

from datetime import datetime, timedelta

from django.db import models
from django.utils.translation import gettext as _

from mulin.apps.voice.models.voices import Voice
from mulin.core.db.choices import CurrentChoices
from mulin.core.notifications.failures import Failure

LONGEST_WAIT = timedelta(minutes=10)  # after this a worker may ask again, as the job may have been given up


class Transcript(models.Model):
    """The text of one recording: a machine's `draft`, until a worker makes it the `confirmed_text`.

    The row is deleted with its recording, so whatever erases a recording erases its text, also after a restore.
    """

    recording = models.OneToOneField("records.Attachment", on_delete=models.CASCADE, related_name="transcript")
    voice = models.ForeignKey(Voice, on_delete=models.PROTECT, related_name="transcripts")
    asked_at = models.DateTimeField()
    draft = models.TextField(blank=True)
    failure = models.CharField(max_length=20, choices=CurrentChoices(Failure), blank=True)  # of the last attempt
    confirmed_text = models.TextField(blank=True)
    confirmed_at = models.DateTimeField(null=True)  # without a text: a worker found the draft useless
    confirmed_by = models.CharField(max_length=60, blank=True)

    def __str__(self) -> str:
        return f"{self.voice} {self.recording_id}"

    @property
    def is_answered(self) -> bool:
        """Return whether the server has given a text, whatever a worker made of it."""
        return bool(self.draft or self.confirmed_at)

    @property
    def shown_text(self) -> str:
        """Return the confirmed text or else the draft, masked as the report's words are; a draft is for staff alone."""
        return self.voice.hide_caller_details(self.confirmed_text or self.draft)

    @property
    def standing(self) -> str:
        """Return what the text is, or why there is none."""
        if self.confirmed_at:
            return _("录音文字，社工已核对") if self.confirmed_text else _("机器转写不可用，请收听录音。")
        if self.draft:
            return _("机器转写，未经核对")
        if self.failure:
            return _("语音转写未成功：%(reason)s。录音已保存，请直接收听。") % {"reason": self.get_failure_display()}
        return _("正在转写，稍后刷新即可看到文字。可先收听录音。")

    def can_be_asked_again(self, now: datetime) -> bool:
        """Return whether the transcription failed, or has taken too long."""
        return not self.is_answered and (bool(self.failure) or now - self.asked_at > LONGEST_WAIT)
