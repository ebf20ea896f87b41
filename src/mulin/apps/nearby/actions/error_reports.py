"""Residents' reports of mistakes about a facility, and the result of checking them."""

from __future__ import annotations

from datetime import date, datetime

from django.utils.translation import gettext as _

from mulin.apps.nearby.actions.map_thread import map_transaction
from mulin.apps.nearby.models import Report, ReportedProblem
from mulin.core.dates import end_of_day, to_local_date
from mulin.core.gate import Viewer
from mulin.core.places.models import Facility
from mulin.core.places.normalization import collapse_whitespace
from mulin.core.places.permission import require_permission_at
from mulin.core.records import idempotency
from mulin.core.records.act_days import build_day_fact, compute_act_moment
from mulin.core.refusals import Refusal

MAX_OPEN_REPORTS = 5  # per facility; more open reports would add nothing


def report_facility_error(
    *, facility: Facility, what: str, words: str, by: Viewer, now: datetime, key: str = ""
) -> None:
    """Record a resident's report that a facility's page is wrong; a repeat without text is ignored.

    `what` is the kind of problem, `words` the resident's own description and `key` the form's token.
    """
    if what not in ReportedProblem.values:
        raise Refusal(_("请选择问题类型。"))

    # A report changes nothing on the map, so the map keeps its version (`moves=False`).
    with map_transaction(facility.place_path, by=by, now=now, moves=False) as entry_writer:
        is_resubmitted = idempotency.claim_form_token(key, now=now) is not None
        if is_resubmitted:
            return

        open_reports = Report.objects.filter(facility=facility, looked_at=None)
        if open_reports.filter(what=what, words="").exists() and not words.strip():
            return
        if open_reports.count() >= MAX_OPEN_REPORTS:
            raise Refusal(_("已有多位居民反映此问题，社区将尽快核实。谢谢您。"))

        Report.objects.create(
            facility=facility, place_path=facility.place_path, what=what, words=collapse_whitespace(words)[:200], at=now
        )
        entry_writer.add_entry("place_reported", place=str(facility.uuid), name=facility.name, what=what)


def record_facility_error_check(
    *, facility: Facility, right: bool, by: Viewer, now: datetime, on: date | None = None
) -> None:
    """Record whether the open reports on a facility proved right on site, and erase their text.

    Reports made after the day of the check stay open.
    """
    require_permission_at(by, "map.edit", facility.place_path)
    with map_transaction(facility.place_path, by=by, now=now) as entry_writer:
        open_reports = Report.objects.filter(facility=facility, looked_at=None)
        day = on or to_local_date(now)
        if first_report := open_reports.order_by("at").first():
            checked_at = compute_act_moment(on, since=first_report.at, now=now)
            open_reports.filter(at__lt=end_of_day(day)).update(looked_at=checked_at, right=right, words="")
            entry_writer.add_entry(
                "report_looked_at", place=str(facility.uuid), name=facility.name, right=right, **build_day_fact(on, now)
            )

        Facility.objects.filter(pk=facility.pk).exclude(checked_on__gt=day).update(checked_on=day)
