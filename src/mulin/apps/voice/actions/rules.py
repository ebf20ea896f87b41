"""New versions of dated rules: response classes and the minimum sample for rates.

No register entry is written: a version is only ever ended, and records who set it and when.
"""

from __future__ import annotations

from dataclasses import asdict, dataclass
from datetime import date, datetime, timedelta

from django.db import transaction
from django.http import Http404
from django.utils.translation import gettext as _

from mulin.apps.voice.models import RateRule, ResponseClass
from mulin.apps.voice.queries import rates
from mulin.apps.voice.queries.response_classes import KEY
from mulin.core.dates import to_local_date
from mulin.core.db import shared_cache
from mulin.core.gate import Viewer
from mulin.core.records.calendar import VERB
from mulin.core.refusals import Refusal

_RULES_PERMISSION = VERB  # "rules.set", which also covers the calendar of working days
LONGEST_HOURS = 24 * 31
LONGEST_DAYS = 366
MAX_MINIMUM_SAMPLE = 1000


@dataclass(frozen=True)
class ResponseClassValues:
    """The values of a new version of a response class.

    A response class is a level of urgency for residents' matters, such as "danger" or "ordinary". It sets the time
    within which the responsible unit must respond. Only one of `hours`, `days` and `working_days` is set.
    """

    name: str
    name_en: str
    hours: int
    days: int
    working_days: int
    pause_days: int  # how long a matter's deadline may be paused in all
    # The hours overdue after which the community, the subdistrict office and its leaders are notified.
    tell_community: int
    tell_office: int
    tell_leaders: int
    promise_days: int = 60  # how far ahead a unit may promise a result without approval


def add_response_class_version(
    *, code: str, version: ResponseClassValues, starts_on: date, source: str, by: Viewer, now: datetime
) -> ResponseClass:
    """Add a version of a response class from a date on; matters opened earlier keep their version."""
    if not by.can_somewhere(_RULES_PERMISSION):
        raise Http404
    filled_units = [count for count in (version.hours, version.days, version.working_days) if count]
    if len(filled_units) != 1:
        raise Refusal(_("小时、天、工作日只需填写一项，其余填 0。"))
    if version.hours > LONGEST_HOURS or max(version.days, version.working_days) > LONGEST_DAYS:
        raise Refusal(_("时限过长，请核对。"))
    if not version.promise_days:
        raise Refusal(_("最长承诺天数不能小于 1。"))
    if not version.tell_community <= version.tell_office <= version.tell_leaders:
        raise Refusal(_("上报街道的时间不能早于上报社区，上报领导班子的时间不能早于上报街道。"))
    if not version.name.strip() or not source.strip():
        raise Refusal(_("请填写名称和依据（相关规定或决定）。"))
    if starts_on < to_local_date(now):
        raise Refusal(_("新时限的生效日期不能早于今天。"))

    with transaction.atomic():
        latest = ResponseClass.objects.select_for_update().filter(code=code).order_by("-starts_on").first()
        if latest is None:
            raise Http404
        if latest.starts_on >= starts_on:
            raise Refusal(_("已有 %(day)s 起生效的版本，新版本的生效日期须晚于该日。") % {"day": latest.starts_on})

        latest.ends_on = starts_on - timedelta(days=1)
        latest.save(update_fields=["ends_on"])

        response_class = ResponseClass.objects.create(
            code=code,
            **asdict(version),
            source=source.strip()[:200],
            starts_on=starts_on,
            order=latest.order,
            set_by=by.ref,
            set_at=now,
        )
        transaction.on_commit(lambda: shared_cache.drop_cached_value(KEY))
    return response_class


def set_minimum_sample_size(*, least: int, starts_on: date, source: str, by: Viewer, now: datetime) -> RateRule:
    """Set, from a date on, the smallest number of matters for which a percentage is shown."""
    if not by.can_somewhere(_RULES_PERMISSION):
        raise Http404
    if not 1 <= least <= MAX_MINIMUM_SAMPLE:
        raise Refusal(_("件数须在 1 到 %(most)s 之间。") % {"most": MAX_MINIMUM_SAMPLE})
    if not source.strip():
        raise Refusal(_("请填写依据（相关规定或决定）。"))
    if starts_on < to_local_date(now):
        raise Refusal(_("生效日期不能早于今天。"))

    with transaction.atomic():
        if RateRule.objects.filter(starts_on=starts_on).exists():
            raise Refusal(_("该日期已有设置，请选择其他日期。"))
        rule = RateRule.objects.create(
            least=least, starts_on=starts_on, source=source.strip()[:200], set_by=by.ref, set_at=now
        )
        transaction.on_commit(lambda: shared_cache.drop_cached_value(rates.KEY))
    return rule
