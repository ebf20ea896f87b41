"""Models of the data controller, and of the sheets that record assessments and audits."""

from __future__ import annotations

from uuid import uuid4

from django.db import models
from django.utils.translation import gettext_lazy as _

from mulin.core.db.choices import CurrentChoices


class Controller(models.Model):
    """The data controller named in the privacy notice; rows are never changed and the latest one applies."""

    name = models.CharField(_("负责单位"), max_length=80)
    address = models.CharField(_("地址"), max_length=200)
    contact = models.CharField(_("联系人及电话"), max_length=120)
    recipients = models.TextField(_("其他接收单位及用途"), max_length=1000, blank=True)
    set_by = models.CharField(max_length=60)
    set_at = models.DateTimeField()


class SheetKind(models.TextChoices):
    """The kinds of compliance sheets: impact assessment, approval of access to minors' data, annual audit."""

    IMPACT = "impact", _("个人信息保护影响评估")
    ACCESS = "access", _("查看未成年人信息的审批")
    AUDIT = "audit", _("未成年人个人信息年度审计")


class Sheet(models.Model):
    """A filled-in compliance sheet, which a second person approves or returns; its content never changes.

    `answers` is JSON by question, `facts` is JSON of the system's figures when it was filled in, and `staff`
    holds the references of those whom an access sheet names. An approved audit is filed with an authority.
    """

    uuid = models.UUIDField(unique=True, default=uuid4)
    kind = models.CharField(max_length=8, choices=CurrentChoices(SheetKind))
    subject = models.CharField(max_length=80)
    year = models.PositiveSmallIntegerField()
    answers = models.TextField()
    facts = models.TextField()
    staff = models.TextField(blank=True)
    made_by = models.CharField(max_length=60)
    made_at = models.DateTimeField()
    approved = models.BooleanField(null=True)  # null until it is decided
    note = models.CharField(max_length=300, blank=True)  # the approver's comment
    decided_by = models.CharField(max_length=60, blank=True)
    decided_at = models.DateTimeField(null=True)
    filed_with = models.CharField(max_length=80, blank=True)  # the authority that received the audit
    filed_on = models.DateField(null=True)

    @property
    def unfiled(self) -> bool:
        """Return whether the sheet is an approved audit that has yet to be submitted to an authority."""
        return self.kind == SheetKind.AUDIT and bool(self.approved) and self.filed_on is None

    @property
    def standing(self) -> str:
        """Return the compliance sheet's status as display text."""
        if self.unfiled:
            return str(_("已批准，待报送"))
        if self.approved is None:
            return str(_("待审批"))
        if self.approved:
            return str(_("已批准"))
        return str(_("已退回"))
