"""Models for the WeChat official account; an openid is stored only as a MAC."""

from __future__ import annotations

from django.db import models

from mulin.apps.voice.models.voices import Voice


class WeChatLink(models.Model):
    """A WeChat user's access to one card or receipt; issuing a new receipt ends the access to the old one."""

    sender_mac = models.CharField(max_length=64, db_index=True)
    card = models.OneToOneField("access.Card", on_delete=models.CASCADE, null=True, related_name="+")
    voice = models.OneToOneField(Voice, on_delete=models.CASCADE, null=True, related_name="+")
    slip_mac = models.CharField(max_length=64, blank=True)
    linked_at = models.DateTimeField()

    @classmethod
    def erase_for_voice(cls, voice: Voice) -> None:
        """Delete the links and messages that tie a voice to a WeChat user."""
        cls.objects.filter(voice=voice).delete()
        WeChatMessage.objects.filter(voice=voice).delete()


class WeChatMessage(models.Model):
    """A message to the WeChat account, stored without its text: only its voice and its community.

    `media_key` is WeChat's MediaId, until the file is fetched or given up.
    """

    sender_mac = models.CharField(max_length=64, db_index=True)
    voice = models.ForeignKey(Voice, on_delete=models.CASCADE, null=True, related_name="+")
    community_path = models.CharField(max_length=120, blank=True)
    media_type = models.CharField(max_length=10, blank=True)
    media_key = models.CharField(max_length=256, blank=True)
    at = models.DateTimeField()
