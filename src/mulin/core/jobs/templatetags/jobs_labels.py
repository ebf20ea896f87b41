"""The sentences that the page of a background job chooses by its state."""

from __future__ import annotations

from django import template
from django.utils.translation import gettext as _

from mulin.core.jobs.models import Job

register = template.Library()


@register.filter
def job_activity(job: Job) -> str:
    """Say whether an unfinished job waits or runs."""
    if job.state != "waiting":
        return _("正在做")
    if job.failures:
        return _("出了一点问题，过一会儿自动再试")
    return _("排着队，马上开始")


@register.filter
def job_failure(job: Job) -> str:
    """Say why a job failed."""
    if job.failure == "killed":
        return _("做的时候电脑几次中断，先停下了。请告诉管系统的人。")
    if job.failure == "Http404":
        return _("要用的东西已经不在了，或者不再归您办。")
    if job.refused:
        return job.failure
    return _("系统出了问题，不是您填错了。请把编号 %(id)s 告诉管系统的人。") % {"id": job.uuid}
