"""Actions that hand an absent worker's tasks to a stand-in. They write no entry: who is away is not public."""

from __future__ import annotations

from datetime import date, datetime, timedelta

from django.db import transaction
from django.http import Http404
from django.utils.translation import gettext as _

from mulin.core.access.absences import list_possible_stand_ins, list_staff_in_charge_of
from mulin.core.access.models import Absence, Login
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.refusals import Refusal, require

LONGEST = timedelta(days=366)  # enough for maternity leave; more is taken for a mistyped year


def _require_in_charge_of(login: Login, by: Viewer, today: date) -> None:
    if not list_staff_in_charge_of(by, today).filter(pk=login.pk).exists():
        raise Http404


def record_absence(
    *, login: Login, stand_in: Login, starts_on: date, ends_on: date, by: Viewer, now: datetime
) -> Absence:
    """Put a worker's tasks in a stand-in's name between two dates, both inclusive; she or her secretary does it."""
    today = to_local_date(now)
    _require_in_charge_of(login, by, today)
    require(starts_on <= ends_on, _("结束日期不能早于开始日期。"))
    require(today <= ends_on, _("所选日期已过，无需安排代岗。"))
    require(ends_on - starts_on <= LONGEST, _("代岗时间最长为一年，请核对年份。"))
    require(login != stand_in, _("请假人和代岗人不能是同一人，请重新选择。"))
    require(
        list_possible_stand_ins([login.pk], today).filter(pk=stand_in.pk).exists(),
        _("%(name)s在请假人负责的区域没有权限，请另选他人。") % {"name": stand_in.display_name},
    )

    with transaction.atomic():
        Login.objects.select_for_update().get(pk=login.pk)  # so that two presses cannot both find no overlap
        overlapping = Absence.objects.filter(login=login, starts_on__lte=ends_on, ends_on__gte=starts_on).first()
        if overlapping is None:
            return Absence.objects.create(login=login, stand_in=stand_in, starts_on=starts_on, ends_on=ends_on)

    if (overlapping.stand_in, overlapping.starts_on, overlapping.ends_on) == (stand_in, starts_on, ends_on):
        return overlapping

    details = {
        "first": format_short_date(overlapping.starts_on),
        "last": format_short_date(overlapping.ends_on),
        "name": overlapping.stand_in.display_name,
    }
    raise Refusal(_("%(first)s至%(last)s已由%(name)s代岗。如需更换人员或日期，请先结束该次代岗。") % details)


def end_absence(*, absence: Absence, by: Viewer, now: datetime) -> None:
    """End an absence early or cancel it; the tasks go back at once, and nothing of it is kept."""
    _require_in_charge_of(absence.login, by, to_local_date(now))
    Absence.objects.filter(pk=absence.pk).delete()
