"""Models for telling a unit of a matter: each handing-over with its proof, and where the unit is reached."""

from __future__ import annotations

import hashlib
import uuid
from collections.abc import Mapping
from typing import Any

from django.db import models
from django.utils.translation import gettext_lazy as _

from mulin.apps.voice.models.matters import Matter
from mulin.apps.voice.rules.state import LIVE
from mulin.apps.voice.rules.unit_news import News, UnitFacts, list_news, parse_news, parse_unit_facts
from mulin.core.db.choices import CurrentChoices


class Dispatch(models.Model):
    """The handing of a matter to a unit (派单), and what the unit knows of it.

    The row ends when the matter is reassigned, returned, reopened, merged or closed, and runs again with the same link
    if the unit gets the matter back. It lasts while the result is evaluated, because the unit may still take its report
    back. The columns of facts and news are those of `rules/unit_news.py`.
    """

    NEWS_VERSION_LENGTH = 16

    class Proof(models.TextChoices):
        """How it is known that the unit has the matter."""

        RECEIPT = "receipt", _("短信已送达")
        ROBOT = "robot", _("已发到单位的工作群")
        OPENED = "opened", _("单位已打开")
        ANSWERED = "answered", _("单位已答复")
        RELAYED = "relayed", _("已代单位录入答复")
        TOLD = "told", _("已由社工告知")
        EARLIER = "earlier", _("系统升级前已派单")

    WORKERS_WORD = (Proof.RELAYED, Proof.TOLD)  # these can be taken back, and any other proof replaces them

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    matter = models.ForeignKey(Matter, on_delete=models.PROTECT, related_name="dispatches")
    unit = models.ForeignKey("groups.Group", on_delete=models.PROTECT, related_name="+")
    is_assisting = models.BooleanField(default=False)  # the unit does only a part (协办)
    created_at = models.DateTimeField()
    ended_at = models.DateTimeField(null=True)

    attempt = models.PositiveSmallIntegerField(default=1)  # counts the messages; the next seven are of the latest
    news = models.CharField(max_length=200, blank=True, default="", db_default="job")  # what it tells
    mobile = models.CharField(max_length=40, blank=True)  # where the SMS goes
    sent_ways = models.CharField(max_length=20, blank=True)  # the ways whose gateway accepted it, parted by spaces
    sent_at = models.DateTimeField(null=True)  # or of the one before, while `sent_ways` is empty
    failed_way = models.CharField(max_length=10, blank=True)
    failure = models.CharField(max_length=60, blank=True)  # the code of the cause
    call_from = models.DateTimeField()  # from then on, a worker must ring a unit that does not have it
    typed_mobile = models.CharField(max_length=40, blank=True, default="", db_default="")  # for this matter alone

    proof = models.CharField(max_length=10, choices=CurrentChoices(Proof), blank=True)
    delivered_at = models.DateTimeField(null=True)
    told_by = models.CharField(max_length=60, blank=True, default="", db_default="")  # who last pressed 我已告知
    told_recorded_at = models.DateTimeField(null=True)  # when it was pressed
    opened_at = models.DateTimeField(null=True)  # when the unit first opened the matter

    facts = models.JSONField(null=True)  # None on a row that ended before facts were kept
    told_facts = models.JSONField(null=True)  # as last sent or proved; None while the unit has heard nothing
    seen_facts = models.JSONField(null=True)  # when the unit last pressed a key
    changed_at = models.JSONField(null=True)  # when each kind of news last arose, and each of the words
    news_since = models.DateTimeField(null=True)  # while there is news without proof
    unproved_news = models.CharField(max_length=200, blank=True, default="", db_default="")  # sent, or told by a worker
    news_told_at = models.DateTimeField(null=True)  # when 我已告知 was pressed for it, which can be taken back
    remind_from = models.DateTimeField(null=True)  # when the unit is next reminded that it is overdue

    link_mac = models.CharField(max_length=64, blank=True, default="", db_index=True)
    link_serial = models.PositiveSmallIntegerField(default=1)
    link_revoked_at = models.DateTimeField(null=True)

    class Meta:
        constraints = [
            models.UniqueConstraint(
                fields=["matter", "unit"], condition=models.Q(ended_at=None), name="one_dispatch_at_a_time"
            )
        ]
        indexes = [
            models.Index(
                fields=["call_from"], condition=models.Q(ended_at=None, delivered_at=None), name="dispatch_undelivered"
            ),
            *(
                models.Index(
                    fields=[column], condition=models.Q((f"{column}__isnull", False)), name=f"dispatch_{column}"
                )
                for column in ("news_since", "remind_from")
            ),
        ]

    @property
    def present_facts(self) -> UnitFacts | None:
        """The facts that the unit would read now."""
        return parse_unit_facts(self.facts)

    def _list_news_since(self, stored_facts: Mapping[str, Any] | None) -> set[News]:
        known = parse_unit_facts(stored_facts)
        present = self.present_facts
        return list_news(known, present) if known and present else set()

    @property
    def pending_news(self) -> set[News]:
        """The news that the unit is not known to have; from `call_from` on, a worker must ring it."""
        if self.news_since is None:
            return set()
        return self._list_news_since(self.told_facts) | parse_news(self.unproved_news)

    @property
    def unseen_news(self) -> set[News]:
        """The news since the unit last pressed a key, which its page shows first."""
        return self._list_news_since(self.seen_facts)

    @property
    def news_version(self) -> str:
        """A name for the present facts, by which a form says which news its page showed."""
        return hashlib.sha256(repr(self.present_facts).encode()).hexdigest()[: self.NEWS_VERSION_LENGTH]

    @property
    def awaits_proof(self) -> bool:
        """Whether the unit is not known to have the matter, or the latest news of it, such as its end."""
        lacks_matter = self.ended_at is None and self.delivered_at is None and self.matter.phase in LIVE
        return lacks_matter or self.news_since is not None


class UnitContact(models.Model):
    """Where a unit is sent its matters. Unlike the unit's telephone, none of this is public.

    Its robot is a `notifications.SavedChannel`. The two columns hold an older release's until the next tick moves it.
    """

    unit = models.OneToOneField("groups.Group", on_delete=models.CASCADE, related_name="+")
    mobile = models.CharField(max_length=40, blank=True)
    email = models.EmailField(blank=True)
    robot_url = models.CharField(max_length=300, blank=True)
    robot_secret = models.CharField(max_length=120, blank=True)  # for DingTalk's signature (加签)
