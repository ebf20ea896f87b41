"""The requirements of the national volunteering regulations for the time bank, with their sources."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import date

from django.utils.translation import gettext as _

from mulin.core.records.calendar import get_cached_calendar

RECORD_DAYS = 10  # working days


def compute_deadline_to_record_help(ended: date) -> date:
    """Return the last day for recording a session of help that ended on a given day."""
    return get_cached_calendar().add_working_days(ended, RECORD_DAYS)


@dataclass(frozen=True)
class LegalRequirement:
    """A binding rule with its legal source and effective date."""

    rule: str
    source: str
    since: date


def list_legal_requirements() -> list[LegalRequirement]:
    """Return the legal requirements that the time bank's pages display."""
    regulations_since = date(2017, 12, 1)
    measures_since = date(2021, 2, 1)
    return [
        LegalRequirement(
            _("服务结束后 %(n)s 个工作日内须完成记录。") % {"n": RECORD_DAYS},
            _("志愿服务记录与证明出具办法第十一条"),
            measures_since,
        ),
        LegalRequirement(
            _("证明须载明服务时间、服务内容和记录单位。"), _("志愿服务记录与证明出具办法第十五条"), measures_since
        ),
        LegalRequirement(
            _("可能发生人身危险的，须事先购买人身意外伤害保险。"), _("志愿服务条例第十七条"), regulations_since
        ),
        LegalRequirement(_("服务时间须录入全国志愿服务信息系统。"), _("志愿服务条例第十九条"), regulations_since),
    ]
