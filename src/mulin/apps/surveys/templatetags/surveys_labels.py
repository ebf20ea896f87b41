"""The sentences that a survey's staff pages choose by its state."""

from __future__ import annotations

from django import template
from django.utils.translation import gettext as _

from mulin.apps.surveys.models import Survey

register = template.Library()


@register.simple_tag
def sampling_next_step(survey: Survey, *, sealed: object) -> str:
    """Say where the drawing of a survey's sample stands.

    The method is announced first, with a `seed` phrase. The sample can be drawn once the register's checksum for that
    day exists, which is what `sealed` says. Drawing it stores the `frame_counts`.
    """
    is_sample_drawn = bool(survey.frame_counts)
    is_method_announced = bool(survey.seed)
    if is_sample_drawn:
        return _("抽样已完成，名单不能更换。")
    if sealed:
        return _("校验码已封存，现在可以抽样。")
    if is_method_announced:
        return _("今天的校验码今晚封存，请明天抽样。")
    return _("请先公布抽样办法，次日抽样；也可在“更多操作”中选择“调查全部住户”。")
