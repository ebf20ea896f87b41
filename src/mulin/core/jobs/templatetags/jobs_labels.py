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
        return _("进行中")
    if job.failures:
        return _("执行出错，稍后自动重试")
    return _("排队中，即将开始")


@register.filter
def job_failure(job: Job) -> str:
    """Say why a job failed."""
    if job.failure == "killed":
        return _("任务多次中断，已停止。请联系管理员。")
    if job.failure == "Http404":
        return _("所需记录已不存在，或您已无权处理。")
    if job.refused:
        return job.failure
    return _("系统出错，与您填写的内容无关。请联系管理员并提供编号 %(id)s。") % {"id": job.uuid}
