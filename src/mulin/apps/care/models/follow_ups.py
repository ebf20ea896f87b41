"""The model of follow-ups: urgent issues that a named worker must look into the same day."""

from __future__ import annotations

import uuid
from datetime import datetime
from typing import cast

from django.db import models
from django.utils.translation import gettext_lazy as _

from mulin.apps.care.rules.codes import NOT_MET
from mulin.core.dates import end_of_day, start_of_day, to_local_date
from mulin.core.db.choices import CurrentChoices
from mulin.core.people.models import ContactRecord, Person
from mulin.core.people.rules.presence import has_departed

ENDED_WITH_DEPARTURE_TITLE = _("结对一方已迁出或去世，需告知另一方")


class FollowUp(models.Model):
    """An issue that needs a worker on the day it was raised; it comes from a pair or from a contact record."""

    class Kind(models.TextChoices):
        """The cause of a follow-up."""

        DANGER = "danger", _("走访发现险情")
        NOT_MET = "nobody", _("帮扶人上门未联系上")
        UNREACHED = "unreached", _("未联系上")
        HELP = "help", _("急需帮助")
        MISSING = "missing", _("查找未果，已上报")
        LEFT_OPEN = "open", _("帮扶人到达后一直未签退")
        DENIED = "denied", _("本人反映无人上门")
        FOUND = "found", _("走访发现需社区处理的情况")
        WITHDRAWN = "withdrawn", _("帮扶人撤回了紧急反映")
        ENDED = "ended", _("结对已结束，需告知双方")
        RESUMED = "resumed", _("登记有误，结对照旧，需告知双方")

    class Result(models.TextChoices):
        """The result of a follow-up; codes only, so that no illness is recorded."""

        SPOKE = "spoke", _("已核实、已告知，无其他情况")
        WENT = "went", _("已上门查看，本人平安")
        FAMILY = "family", _("已由家属照料")
        RESCUE = "rescue", _("已联系急救、消防或公安")
        ARRANGED = "arranged", _("社区已另行安排")
        MISSING = "missing", _("未联系上，继续查找")
        ESCALATED = "escalated", _("未联系上，上报")
        HOSPITAL = "hospital", _("已住院，暂停走访")
        DIED = "died", _("已去世")
        REACHED = "reached", _("后续已联系上")
        MOOT = "moot", _("记录已更正，无需办理")

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    kind = models.CharField(max_length=10, choices=CurrentChoices(Kind))
    pair = models.ForeignKey("care.Pair", on_delete=models.CASCADE, null=True, blank=True, related_name="follow_ups")
    contact = models.ForeignKey(ContactRecord, on_delete=models.CASCADE, null=True, blank=True, related_name="+")
    visit = models.ForeignKey("care.Visit", on_delete=models.CASCADE, null=True, blank=True, related_name="follow_ups")
    owner = models.ForeignKey("access.Login", on_delete=models.SET_NULL, null=True, blank=True, related_name="+")
    raised_at = models.DateTimeField()
    done_at = models.DateTimeField(null=True, blank=True, db_index=True)
    done_on = models.DateField(null=True, blank=True)  # the day of the work, if before `done_at`, when it was typed
    done_by = models.CharField(max_length=60, blank=True)
    result = models.CharField(max_length=10, choices=CurrentChoices(Result), blank=True)

    @property
    def person(self) -> Person:
        """The resident whom the follow-up is about."""
        return self.pair.person if self.pair else cast("ContactRecord", self.contact).person

    @property
    def title(self) -> str:
        """The label of the kind, unless that asks to tell somebody who has died or moved away."""
        if self.kind == self.Kind.ENDED and self.pair and self.done_at is None:
            sides = (self.pair.person, self.pair.helper.person)
            if any(has_departed(side) for side in sides):
                return str(ENDED_WITH_DEPARTURE_TITLE)
        return self.get_kind_display()

    @property
    def caused_at(self) -> datetime:
        """The time of the visit, contact or end of a pair that raised the follow-up; it may have been typed later."""
        causes = [
            self.raised_at,
            self.contact.at if self.contact else None,
            self.visit.began_at if self.visit else None,
        ]
        if self.pair and self.kind == self.Kind.ENDED:
            causes.append(self.pair.ended_at)
        return min(at for at in causes if at)

    @property
    def missed_at(self) -> datetime:
        """The time at which a resident who is searched for was not found."""
        if self.contact and self.contact.finding == ContactRecord.Finding.MISSED:
            return self.contact.at
        if self.visit and self.visit.began_at and self.visit.outcome == NOT_MET:
            day = to_local_date(self.visit.began_at)
            if self.visit.began_at == start_of_day(day):  # the hour is not known, so it may have been the day's last
                return min(end_of_day(day), self.raised_at)
            return self.visit.began_at
        return self.raised_at


SEARCHES = (FollowUp.Kind.NOT_MET, FollowUp.Kind.UNREACHED, FollowUp.Kind.MISSING)  # the resident has not been found
URGENT = (*SEARCHES, FollowUp.Kind.DANGER, FollowUp.Kind.HELP, FollowUp.Kind.LEFT_OPEN)
# Results from which something follows; `actions.follow_up_outcomes` records them.
CONSEQUENTIAL = (FollowUp.Result.MISSING, FollowUp.Result.ESCALATED, FollowUp.Result.HOSPITAL, FollowUp.Result.DIED)
