"""Actions that let a delegate act for a child or a person who cannot sign in. They write no register entry."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import date, datetime

from django.db import transaction
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_full_date
from mulin.core.people.changes.departures import has_died
from mulin.core.people.declarations.life_events import build_delegate_vacancy_key
from mulin.core.people.life_events import fill_vacancy
from mulin.core.people.models import Delegation, Person, Purpose
from mulin.core.people.rules.presence import describe_departure, require_present
from mulin.core.places.permission import require_permission_at
from mulin.core.refusals import Refusal

VOICE = "voice"
RIGHTS = "rights"
DELEGABLE_PURPOSES = [
    (VOICE, gettext_lazy("代为反映、查询和评价")),
    (RIGHTS, gettext_lazy("代为查阅、更正和删除资料")),
    *Purpose.choices,
]


def validate_date_range(starts_on: date, ends_on: date | None) -> None:
    """Refuse a year outside 1900 to 2100, or an end date before the start date."""
    for day in (starts_on, ends_on):
        if day is not None and not 1900 <= day.year <= 2100:
            raise Refusal(_("日期的年份有误：%(day)s。") % {"day": day})
    if ends_on is not None and ends_on < starts_on:
        raise Refusal(_("结束日期不能早于开始日期。"))


def _require_end_by_departure(person: Person, starts_on: date, ends_on: date | None) -> None:
    """Refuse a delegation that outlasts a departure which would have ended it, had it been recorded first."""
    if person.left_on is None:
        return

    last_day = max(starts_on, person.left_on)
    if ends_on is None or ends_on > last_day:
        message = _("%(departure)s请填写结束日期，最迟为%(day)s。如档案有误，请先更正。")
        raise Refusal(message % {"departure": describe_departure(person), "day": format_full_date(last_day)})


def create_delegation(
    *,
    principal: Person,
    delegate: Person,
    purposes: Iterable[str],
    starts_on: date,
    by: Viewer,
    now: datetime,
    ends_on: date | None = None,
) -> Delegation:
    """Record that one person may act for another, for the given purposes and dates."""
    require_permission_at(by, "people.edit", principal.place_path)
    delegable = [code for code, _label in DELEGABLE_PURPOSES]
    chosen = set(purposes)
    if principal.pk == delegate.pk:
        raise Refusal(_("不能委托本人。"))
    if not chosen or not chosen.issubset(delegable):
        raise Refusal(_("请选择委托事项。"))
    validate_date_range(starts_on, ends_on)
    require_present(principal, delegate, on=starts_on, by=by)
    _require_end_by_departure(delegate, starts_on, ends_on)
    if principal.left_on and has_died(principal):  # whoever has only moved away may still send a delegate
        _require_end_by_departure(principal, starts_on, ends_on)

    # If an earlier delegate died or moved away, staff were given a task to find a new one. This closes that task.
    fill_vacancy(build_delegate_vacancy_key(principal))
    return Delegation.objects.create(
        principal=principal,
        delegate=delegate,
        purposes=",".join(code for code in delegable if code in chosen),
        starts_on=starts_on,
        ends_on=ends_on,
        recorded_by=by.ref,
    )


def end_delegation(*, delegation: Delegation, by: Viewer, now: datetime, on: date | None = None) -> Delegation:
    """End a delegation on the given day: by default today, or its first day if it has not begun."""
    require_permission_at(by, "people.edit", delegation.principal.place_path)

    with transaction.atomic():
        current = Delegation.objects.select_for_update(of=("self",)).select_related("principal").get(pk=delegation.pk)
        last_day = on or max(to_local_date(now), current.starts_on)
        if current.ends_on is not None and current.ends_on <= last_day:
            raise Refusal(_("该委托已终止。"))
        validate_date_range(current.starts_on, last_day)

        current.ends_on = last_day
        current.end_recorded_at = now
        current.save(update_fields=["ends_on", "end_recorded_at"])
    return current
